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

    @property
    def spellings(self) -> list[str]:
        """The usual ways to write it: `3.0.0`, `v3.0.0`, `3.0` and so on."""
        suffix = str(self).removeprefix(str(self.finalize_version()))
        kept = [self.numbers[:count] for count in (3, 2, 1) if not any(self.numbers[count:])]
        return [f"{v}{'.'.join(map(str, numbers))}{suffix}" for numbers in kept for v in ("", "v")]


def normalize(version: str) -> str:
    """Return the standard spelling of a version, such as `3.0.0` for `v3.0`, if it is valid."""
    return str(Version.read(version) or version)
