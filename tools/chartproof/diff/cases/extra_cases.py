"""Finds extra cases, which reveal changes that the charts' own cases don't.

Extra cases are generated, or come from helm-unittest suites. There can be hundreds, so only those
that show a new difference are compared in full.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from chartproof.chart.case_generation.changes import (
    Kind,
    ValueChange,
    ValueChanges,
    fewest,
    without_guesses,
)
from chartproof.chart.case_generation.goals import changes_for, combine
from chartproof.chart.case_generation.search import Search, failure_key, generate, render_error
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case, with_options
from chartproof.chart.config.unittest_suites import suite_cases
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.reach import Reach
from chartproof.chart.rendering.template_selection import is_selected, skipping
from chartproof.diff.cases.changed_lines import ChangedLines, Lines
from chartproof.diff.cases.unaffected import unaffected_templates
from chartproof.diff.cases.upgrade import render_parsed
from chartproof.diff.change import is_digest
from chartproof.errors import ChartproofError, InputError
from chartproof.paths import name_of

_FAILURE = ""
"""Stands for the object's kind in `_Difference.place` when the new chart fails to render."""
_MAX_SHRUNK = 5
"""How many generated cases to shrink to their fewest values.

Any further case keeps its values, except for made-up object names that it doesn't need.
"""
_MAX_NAME = 300


class ExtraCase(NamedTuple):
    """A case to compare. `is_realistic` means that a running release could have its values."""

    case: Case
    is_realistic: bool
    made_up_names: Sequence[str] = ()


class _Difference(NamedTuple):
    """A field value that only one chart renders. `place` is (kind, template, *field path)."""

    place: tuple[str, ...]
    value: str


def find_extra_cases(
    old: Chart, new: Chart, written: Sequence[Case]
) -> tuple[ExtraCases, list[ExtraCase]]:
    """Return a finished search, and the cases that it found. Raises InputError.

    First search without the templates that the change can't affect. If the whole old chart fails
    with one of the resulting cases, search again with all templates.
    """
    suites = _suite_cases(old, new)
    if skipped := unaffected_templates(old, new, [*written, *(it.case for it in suites)]):
        search = ExtraCases(skipping(old, skipped), skipping(new, skipped), written, suites)
        found = [*search.find()]
        if not any(render_error(old, it.case.values, it.case.options) for it in found):
            return search, found

    search = ExtraCases(old, new, written, suites)
    return search, [*search.find()]


def _suite_cases(old: Chart, new: Chart) -> list[ExtraCase]:
    """Return the cases of both charts' suites. Raises InputError if a new suite is invalid."""
    try:
        old_cases = suite_cases(old.path)
    except InputError:  # The new chart may fix the invalid suite.
        old_cases = []

    old_values = [case.values for case in old_cases]
    added = [case for case in suite_cases(new.path) if case.values not in old_values]
    cases = (case for case in (*old_cases, *added) if case.expected_failure is None)
    return [ExtraCase(case, is_realistic=case.values in old_values) for case in cases]


class ExtraCases:
    """Finds the cases that show differences which the charts' own (`written`) cases don't."""

    def __init__(
        self, old: Chart, new: Chart, written: Sequence[Case], suites: Sequence[ExtraCase]
    ) -> None:
        self.old, self.new, self.written, self.suites = old, new, written, suites
        self._old_lines = ChangedLines(old, new, is_old=True)
        self._new_lines = ChangedLines(new, old, is_old=False)
        self._tried: list[Case] = []
        self._known: set[object] = set()
        self._shrunk = 0

    def changed_lines(self) -> list[Lines]:
        return [*self._new_lines.ranges(), *self._old_lines.ranges()]

    def unreached(self) -> list[Lines]:
        """Return the changed lines that none of the cases tried so far reaches."""
        upgrades = [with_options(case, is_upgrade=True) for case in self._tried]
        return [*self._new_lines.unreached(upgrades), *self._old_lines.unreached(self._tried)]

    def find(self) -> Iterator[ExtraCase]:
        """Yield the extra cases."""
        for case in self.written:
            self._record_differences(case)

        yield from self._from_suites()
        yield from self._generated()

    def _from_suites(self) -> Iterator[ExtraCase]:
        templates = self._affected_templates()
        for extra in self.suites:
            is_affected = any(is_selected(self.new, extra.case, template) for template in templates)
            if is_affected and self._record_differences(extra.case):
                yield extra

    def _affected_templates(self) -> list[str]:
        """Return the changed templates and those that include them.

        Return all templates if the defaults changed, or if only other files did.
        """
        old, new = self.old.templates, self.new.templates
        changed = {name for name in {*old, *new} if old.get(name) != new.get(name)}
        if not changed or self.old.values != self.new.values:
            return [*new]
        return [*changed, *(name for name in new if changed & self.new.includes.partials(name))]

    def _generated(self) -> Iterator[ExtraCase]:
        """Yield cases generated from the old chart, since running releases use its values."""
        before = generate(self.old, self.written, Reach(self.old, self._old_lines.branches))
        after = Search(self.new, before.case(()))
        if isinstance(after.result(()), ChartproofError):
            return

        candidates = [*before.accepted, *self._changes_reaching_new_lines(before, after)]
        accepted = [after.fit(changes) for changes in candidates]

        failures = {failure_key(failure.error): failure.changes for failure in after.failures}
        for changes in failures.values():
            if not after.choices.schema_errors(changes):  # `schema_changes` reports schema errors.
                yield from self._smallest_cases(after, without_guesses(changes))
        for changes in accepted:
            yield from self._smallest_cases(after, without_guesses(changes))
            yield from self._smallest_cases(after, changes)

    def _changes_reaching_new_lines(self, before: Search, after: Search) -> Iterator[ValueChanges]:
        known = set(before.choices.paths)
        goals = after.goals(self._new_lines.branches)
        for goal in combine(goal for goal in goals if goal.keys() <= known):
            yield before.fit(changes_for(goal))

    def _smallest_cases(self, search: Search, changes: ValueChanges) -> Iterator[ExtraCase]:
        """Yield a minimal case for each new difference that these changed values reveal."""
        differences = self._try(search.case(changes))
        while new := self._new_differences(differences):
            smallest = self._shrink(search, changes, min(new).place)
            case = search.case(smallest)
            if len(case.name) > _MAX_NAME:
                case = replace(case, name=f"generated-{self._shrunk}")
            self._record_differences(case)
            self._known.add(min(new).place)
            is_realistic = all(change.kind is not Kind.GUESS for change in smallest)
            yield ExtraCase(case, is_realistic, [name.value for name in _name_changes(smallest)])

    def _shrink(
        self, search: Search, changes: ValueChanges, place: tuple[str, ...]
    ) -> ValueChanges:
        def differs(subset: ValueChanges) -> bool:
            differences = self._differences(search.case(subset)) or ()
            return any(found.place == place for found in differences)

        self._shrunk += 1
        if self._shrunk > _MAX_SHRUNK:
            names = _name_changes(changes)
            with_real_names = tuple(change for change in changes if change not in names)
            return with_real_names if differs(with_real_names) else changes
        return fewest(changes, search.suspects(changes, self._new_lines.places), differs)

    def _record_differences(self, case: Case) -> bool:
        """Record the differences that a case shows, and return whether any of them is new."""
        differences = self._try(case)
        is_new = bool(self._new_differences(differences))
        for place, value in differences:
            self._known |= {place, (place[-1], value)}
        return is_new

    def _try(self, case: Case) -> set[_Difference]:
        """Return a case's differences, and count the case as tried if both charts render it."""
        differences = self._differences(case)
        if differences is not None and all(place[0] != _FAILURE for place, _ in differences):
            self._tried.append(case)
        return differences or set()

    def _new_differences(self, differences: set[_Difference]) -> list[_Difference]:
        """Return the differences that no earlier case has shown.

        A difference counts as shown if the same field differed before. It also counts if the same
        key and value differed elsewhere, as when several workloads get the same new image.
        """
        return [
            found
            for found in differences
            if self._known.isdisjoint({found.place, (found.place[-1], found.value)})
        ]

    def _differences(self, case: Case) -> set[_Difference] | None:
        """Return how the charts differ in a case, or None if the old one rejects it."""
        try:
            old = render_parsed(self.old, case.values, case.options).manifests
        except ChartproofError:
            return None
        try:
            new = render_parsed(self.new, case.values, case.options).manifests
        except ChartproofError as error:
            return {_Difference((_FAILURE, failure_key(error)), "")}

        same = set(old) & set(new)
        before = Counter(_fields([each for each in old if each not in same], self.old))
        after = Counter(_fields([each for each in new if each not in same], self.new))
        return {*(before - after), *(after - before)}


def _name_changes(changes: ValueChanges) -> list[ValueChange]:
    """Return the changes that may give an object a made-up name."""
    return [
        change
        for change in changes
        if change.kind >= Kind.RENAME
        and isinstance(change.value, str)
        and change.path[-1].lower().endswith(("name", "nameoverride"))
    ]


def _fields(manifests: Sequence[Manifest], chart: Chart) -> Iterator[_Difference]:
    """Yield every field. Leave out the chart's version, which any object may have in a label."""
    for manifest in manifests:
        body = {**manifest.body, "metadata": {**manifest.metadata, "namespace": manifest.namespace}}
        for place, value in _leaves(body, (manifest.kind or "object", manifest.template)):
            yield _Difference(place, value.replace(chart.version, ""))


def _leaves(body: Any, place: tuple[str, ...]) -> Iterator[_Difference]:
    if body and isinstance(body, Mapping):
        for key, child in body.items():
            yield from _leaves(child, (*place, str(key)))
    elif body and isinstance(body, list):
        # Identify containers by index. Generated values can rename them, which would make a known
        # difference look new.
        is_named = place[-1] not in ("containers", "initContainers")
        for index, item in enumerate(body):
            name = name_of(item) if is_named else None
            yield from _leaves(item, (*place, name or str(index)))
    elif not is_digest(body):  # Skip checksums: the hashed content shows the difference itself.
        yield _Difference(place, repr(body))
