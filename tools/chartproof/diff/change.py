"""One effect of an upgrade, and the SemVer bump that it needs."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Any

from chartproof.comparison import FieldChange
from chartproof.diff.redaction import redacted
from chartproof.semver import Version

VALUES, CHART_YAML = "values", "Chart.yaml"
"""Subjects of changes that don't concern an object."""
_DIGEST = re.compile(r"[0-9a-f]{32,}")
_DATED = re.compile(r"v?(?:\d{3}|(?:\d+\.)*0\d)")


class Level(IntEnum):
    """The size of a version bump."""

    NONE = 0
    PATCH = 1
    MINOR = 2
    MAJOR = 3

    def __str__(self) -> str:
        return self.name.lower()


def bump_between(old: str, new: str) -> Level | None:
    """Return the bump between two versions, in either direction, or None if one isn't SemVer.

    A major of 100 or more, or a leading zero as in 24.04, means a date or build number.
    A change in the suffix alone is a patch.
    """
    before, after = Version.read(old), Version.read(new)
    if before is None or after is None or _DATED.match(old) or _DATED.match(new):
        return None

    levels = (Level.MAJOR, Level.MINOR, Level.PATCH)
    for level, old_number, new_number in zip(levels, before.numbers, after.numbers, strict=True):
        if old_number != new_number:
            return level
    return Level.NONE if old == new else Level.PATCH


def needed_version(old: Version, level: Level) -> Version:
    """Return the release that SemVer asks for after `old`. Below 1.0.0, bumps shift down by one.

    A pre-release has announced its bump already, so 2.0.0 may break what 2.0.0-rc.1 did.
    """
    if level is Level.NONE:
        return Version(*old.numbers)
    if old.major == 0:
        level = max(Level(level - 1), Level.PATCH)
    return old.replace(build=None).next_version(str(level))


@dataclass(frozen=True)
class Change:
    """A change, its level and the cases it affects.

    `subject` is `Kind/name`, `values` or `Chart.yaml`, and `field` is a path in it. `fields` and
    `notes` give details. `is_refused` means that the upgrade fails. `is_routine` means that every
    upgrade of the old chart does this, even to the same version.
    """

    rule: str
    level: Level
    subject: str
    message: str
    field: str = ""
    fields: tuple[FieldChange, ...] = ()
    notes: tuple[str, ...] = ()
    cases: tuple[str, ...] = ()
    is_refused: bool = False
    is_routine: bool = False

    def as_routine(self) -> "Change":
        """Return the change as information. Its values vary, so only name the fields."""
        notes = (*(field.name for field in self.fields), *self.notes)
        return replace(self, level=Level.NONE, fields=(), notes=notes, is_routine=True)


def is_digest(value: Any) -> bool:
    """Return whether a value is a checksum in hexadecimal."""
    return isinstance(value, str) and _DIGEST.fullmatch(value) is not None


def merge_cases(by_case: Iterable[tuple[str, Iterable[Change]]]) -> list[Change]:
    """Redact changes, merge them across cases, and sort by severity. The case "" means none."""
    merged: dict[tuple[str, ...], Change] = {}
    for case, changes in by_case:
        for change in changes:
            kind = change.subject.partition("/")[0]

            hidden = replace(change, fields=tuple(redacted(kind, field) for field in change.fields))
            key = merge_key(hidden)
            first = merged.setdefault(key, hidden)
            if case and case not in first.cases:
                merged[key] = replace(first, cases=(*first.cases, case))

    return sorted(merged.values(), key=_sort_key)


def _sort_key(change: Change) -> tuple[object, ...]:
    location = change.subject, change.field
    return not change.is_refused, -change.level, change.rule, location, change.message


def merge_key(change: Change) -> tuple[str, ...]:
    """Return what identifies a change across cases."""
    rule = f"routine {change.rule}" if change.is_routine else change.rule
    return rule, change.subject, change.field, change.message, *differences_of(change)


def differences_of(change: Change) -> Iterator[str]:
    """Yield a change's fields for comparison, without checksums, which differ in every case."""
    for field in change.fields:
        if not is_digest(field.new):
            yield f"{field.name} {field.old!r} {field.new!r}"
