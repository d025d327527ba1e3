"""One effect of an upgrade, and the SemVer bump that it needs."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from enum import IntEnum
from typing import Any

from chartproof.comparison import FieldChange
from chartproof.kubernetes.redaction import Secrets, redacted
from chartproof.semver import Version

VALUES, CHART_YAML = "values", "Chart.yaml"
"""The `Change.subject` of changes that don't concern a Kubernetes object."""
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

    Dates and build numbers don't count as SemVer. They are recognized by a major of 100 or more, or
    by a leading zero as in 24.04. A change in the suffix alone is a patch.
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
    """Return the version that SemVer requires after `old` for a change of this level.

    Below 1.0.0, a major change needs only a minor bump, and a minor change only a patch. A
    pre-release already includes its bump, so 2.0.0 may break compatibility with 2.0.0-rc.1.
    """
    if level is Level.NONE:
        return Version(*old.numbers)
    if old.major == 0:
        level = max(Level(level - 1), Level.PATCH)

    bumped = old.replace(build=None).next_version(str(level))
    return Version(*bumped.to_tuple())  # Before semver 3.0.2, `bumped` has semver's own class.


def is_bumped_to(needed: Version, old: Version, new: Version) -> bool:
    """Return whether `new` is above `old`, and is at least `needed` or a pre-release of it."""
    return new > old and new.numbers >= needed.numbers


@dataclass(frozen=True)
class Change:
    """A change, its level and the cases it affects.

    `subject` is `Kind/name`, `values` or `Chart.yaml`, and `field` is a path in it. `fields` and
    `notes` give details. `is_refused` means that the upgrade fails. `is_routine` means that every
    upgrade of the old chart does this, even to the same version. `is_from_version` means that the
    chart's new version number is enough to cause it.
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
    is_from_version: bool = False

    def as_routine(self) -> Change:
        """Mark the change as routine, so that it needs no version bump.

        Its changed fields are listed by name only, because their values vary between upgrades.
        """
        notes = (*(field.name for field in self.fields), *self.notes)
        return replace(self, level=Level.NONE, fields=(), notes=notes, is_routine=True)

    def without(self, secrets: Secrets) -> Change:
        """Hide the known `secrets`, and whatever looks like one in the changed fields."""
        kind = self.subject.partition("/")[0]
        fields = tuple(redacted(kind, field, secrets) for field in self.fields)
        notes = tuple(map(secrets.hide, self.notes))
        return replace(self, message=secrets.hide(self.message), fields=fields, notes=notes)


def immutable_field(subject: str, message: str, field: str, *fields: FieldChange) -> Change:
    """Return the change to a field that can't change, which fails the upgrade."""
    return Change("immutable-field", Level.MAJOR, subject, message, field, fields, is_refused=True)


def is_digest(value: Any) -> bool:
    """Return whether a value is a checksum in hexadecimal."""
    return isinstance(value, str) and _DIGEST.fullmatch(value) is not None


def merge_cases(by_case: Iterable[tuple[str, Iterable[Change]]]) -> list[Change]:
    """Merge equal changes from different cases, and sort them by severity.

    Changes that belong to no case, such as those to Chart.yaml, have the case name "".
    """
    merged: dict[tuple[str, ...], Change] = {}
    for case, changes in by_case:
        for change in changes:
            key = merge_key(change)
            first = merged.setdefault(key, change)
            if case and case not in first.cases:
                merged[key] = replace(first, cases=(*first.cases, case))

    return sorted(merged.values(), key=_sort_key)


def _sort_key(change: Change) -> tuple[object, ...]:
    location = change.subject, change.field
    importance = not change.is_refused, -change.level, change.is_from_version
    return importance, change.rule, location, change.message


def merge_key(change: Change) -> tuple[str, ...]:
    """Return what identifies a change across cases."""
    rule = f"routine {change.rule}" if change.is_routine else change.rule
    cause = "version" if change.is_from_version else ""
    return rule, cause, change.subject, change.field, change.message, *differences_of(change)


def differences_of(change: Change) -> Iterator[str]:
    """Yield each changed field as text to compare. Skip checksums, which differ in every case."""
    for field in change.fields:
        if not is_digest(field.new):
            yield f"{field.name} {_without_common_items(field.old, field.new)!r}"


def _without_common_items(old: Any, new: Any) -> tuple[Any, Any]:
    """Reduce two lists to the removed and the added items, since the rest varies with the case."""
    if not (isinstance(old, list) and isinstance(new, list)):
        return old, new

    removed = [item for item in old if item not in new]
    added = [item for item in new if item not in old]
    return (removed, added) if removed or added else (old, new)
