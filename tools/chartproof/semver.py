"""Chart versions. The `semver` package validates and orders them."""

import re

import semver


class Version(semver.Version):
    """A Semantic Versioning 2.0.0 version."""

    @classmethod
    def read(cls, text: str) -> Version | None:
        """Parse a version like Helm, which also accepts `v1` and `1.02`. Return None if invalid."""
        match = re.fullmatch(r"v?(\d+)(?:\.(\d+))?(?:\.(\d+))?((?:[-+].*)?)", text)
        if not match:
            return None

        *numbers, suffix = match.groups("0")
        normalized = ".".join(str(int(number)) for number in numbers) + suffix
        return cls.parse(normalized) if cls.is_valid(normalized) else None

    @property
    def numbers(self) -> tuple[int, int, int]:
        """Major, minor and patch."""
        return self.major, self.minor, self.patch
