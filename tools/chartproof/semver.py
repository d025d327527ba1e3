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


def is_same_version(one: str, other: str) -> bool:
    """Return whether Helm may install either version for a user who asks for one of them.

    That holds for `3.0.0` and `v3.0` or `3.0.0+b2`, but not for two different builds.
    """
    first, second = Version.read(one), Version.read(other)
    if not (first and second):
        return one == other
    return first == second and len({first.build, second.build} - {None}) < 2
