"""Finds the passwords, keys and certificates that an upgrade replaces."""

import base64
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.comparison import MISSING, FieldChange, field_changes
from chartproof.diff.cases.upgrade import Upgrade, applied_objects, render_parsed
from chartproof.diff.change import Change, Level
from chartproof.diff.pairing import Key, Resource
from chartproof.errors import ChartproofError
from chartproof.kubernetes.redaction import hide_credentials, is_secret_name
from chartproof.paths import FieldPath, fields

RULE = "secret-replaced"
_WORD = re.compile(r"[A-Za-z0-9]+")
_VARIABLE = re.compile(r"\$[({A-Za-z_]")

Objects = Mapping[Key, Resource]
Differences = Mapping[tuple[Key, FieldPath], FieldChange]
"""Changed fields, by object and path."""


def find_replaced_secrets(upgrade: Upgrade) -> Iterator[Change]:
    """Yield each secret that is replaced, in a Secret or in a field named like `password`.

    Hooks that stay in the cluster are checked too. A replacement is routine if upgrading to the old
    chart again also makes it.
    """
    comparison = _Comparison(upgrade)
    for (key, path), change in comparison.changes_in(upgrade.new).items():
        label = comparison.installed[key].label
        routine = comparison.routine_changes.get((key, path))
        if routine and routine.new == change.new:
            if change.new is not MISSING:
                yield Change(RULE, Level.MAJOR, label, "is replaced", change.name).as_routine()
        elif reason := comparison.reason(key, change):
            message = f"{reason}: whatever stored the current value no longer matches"
            yield Change(RULE, Level.MAJOR, label, message, change.name)


@dataclass(frozen=True)
class _Comparison:
    """Compares the secrets before and after an upgrade.

    To recognize generated values, it renders the charts again with other random numbers. Those
    renders are lazy, so they happen only if a secret changes.
    """

    upgrade: Upgrade

    @cached_property
    def installed(self) -> Objects:
        return _objects_by_key(self.upgrade.old)

    @cached_property
    def routine_changes(self) -> Differences:
        return self.changes_in(self.upgrade.baseline)

    def reason(self, key: Key, change: FieldChange) -> str | None:
        """Say how a secret is replaced, or return None if only the text around it changes."""
        place = key, change.path
        generated = self._generated_words(key, change)
        routine = self.routine_changes.get(place)
        lost_anyway = generated - _words(key, routine.new) if routine else set()

        if change.new is MISSING:
            return "is removed" if generated - lost_anyway - self._new_secret_words else None

        lost = generated - _words(key, change.new)
        second_upgrade = self._second_upgrade_changes.get(place)
        is_generated_again = second_upgrade is not None and second_upgrade.new != change.new
        if is_generated_again:
            if lost - lost_anyway:
                return "was kept, and is now generated again"
            return None if lost_anyway else "was fixed, and is now generated"

        if lost:
            return "was generated, and is now replaced"
        if key.kind == "Secret" and is_secret_name(str(change.path[-1])):
            return "is replaced"
        return None

    def _generated_words(self, key: Key, change: FieldChange) -> set[str]:
        """Return the random words of an installed value: those that a second install lacks."""
        other = self._second_install_changes.get((key, change.path))
        return _words(key, change.old) - _words(key, other.new) if other else set()

    @cached_property
    def _second_install_changes(self) -> Differences:
        return self._changes_in_other_draw(self.upgrade.old)

    @cached_property
    def _second_upgrade_changes(self) -> Differences:
        return self._changes_in_other_draw(self.upgrade.new)

    def _changes_in_other_draw(self, release: Release) -> Differences:
        try:
            other = render_parsed(release.chart, release.values, release.options, variant=1)
        except ChartproofError:
            return {}
        return self.changes_in(other)

    @cached_property
    def _new_secret_words(self) -> set[str]:
        """Every word in the new release's Secrets, to recognize a value that only moves."""
        return {
            word
            for key, resource in _objects_by_key(self.upgrade.new).items()
            if key.kind == "Secret"
            for value in fields(resource.body, "data").values()
            for word in _words(key, value)
        }

    def changes_in(self, release: Release) -> Differences:
        """Return the secret fields that differ between the installed release and `release`."""
        objects = _objects_by_key(release)
        added = [resource for key, resource in objects.items() if key not in self.installed]

        differences: dict[tuple[Key, FieldPath], FieldChange] = {}
        for key, old in self.installed.items():
            new = objects.get(key) or _find_successor(old, added)
            if new is not None and old.body != new.body:
                differences |= {(key, change.path): change for change in _secret_changes(old, new)}
        return differences


def _objects_by_key(release: Release) -> Objects:
    resources = map(Resource.from_manifest, applied_objects(release))
    return {resource.key: resource for resource in resources}


def _find_successor(old: Resource, added: list[Resource]) -> Resource | None:
    """Return the added Secret that has all the keys of the removed Secret `old`, or None."""
    keys = fields(old.body, "data").keys()
    secrets = [secret for secret in added if secret.kind == old.kind == "Secret"]
    return next((secret for secret in secrets if fields(secret.body, "data").keys() >= keys), None)


def _secret_changes(old: Resource, new: Resource) -> Iterator[FieldChange]:
    """Yield the changes to strings that hold a secret."""
    if old.kind == "Secret":
        changes = field_changes(fields(old.body, "data"), fields(new.body, "data"), ("data",))
    else:
        changes = field_changes(old.body, new.body)
    for change in changes:
        if isinstance(change.old, str) and _changes_secret_line(old.kind, change):
            yield change


def _changes_secret_line(kind: str, change: FieldChange) -> bool:
    """Return whether a line with a secret changes or disappears, unless it has a `$VARIABLE`."""
    shown = "" if kind == "Secret" else hide_credentials(change.path, change.old)
    hidden = set(change.old.splitlines()) - set(shown.splitlines())
    gone = hidden - set(str(change.new).splitlines())
    return any(not _VARIABLE.search(line) for line in gone)


def _words(key: Key, value: Any) -> set[str]:
    """Split a value into words. Decode a Secret's value from base64 first."""
    text = value if isinstance(value, str) else ""
    if key.kind != "Secret":
        return set(_WORD.findall(text))
    try:
        return set(_WORD.findall(base64.b64decode(text, validate=True).decode("latin-1")))
    except ValueError:
        return {text}
