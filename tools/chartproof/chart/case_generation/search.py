"""Combining changes into a few cases that a chart accepts.

The first cases change many values at once. If the chart refuses a case or crashes, the search finds
the change at fault (the culprit) and tries again without it. Later cases aim at the template
branches that no case has reached yet.
"""

import re
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, lru_cache
from typing import Any, NamedTuple

from chartproof.chart.case_generation.changes import (
    FEATURE_SWITCHES,
    Kind,
    ValueChange,
    ValueChanges,
    apply,
    format_options,
    shrink,
)
from chartproof.chart.case_generation.choices import Choices
from chartproof.chart.case_generation.goals import Goal, changes_for, combine, goal_for
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import DEFAULTS
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.fake_keys import with_fake_keys
from chartproof.chart.rendering.manifest import ManifestError
from chartproof.chart.rendering.pinning import FIXED, pin, render_pinned
from chartproof.chart.rendering.reach import Reach
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import ValuesError, as_release, render, render_files
from chartproof.chart.rendering.template_selection import skipping
from chartproof.chart.templates.branches import Branch
from chartproof.chart.templates.includes import is_partial
from chartproof.chart.templates.lexer import DEFINE
from chartproof.errors import ChartproofError, Place

NAMESPACES = (("namespaceOverride",), ("global", "namespaceOverride"), ("global", "namespace"))
"""The values that, by convention, move a release to another namespace."""

WORTH_SKIPPING = 500_000
"""Skipping fewer characters of templates can cost more than it saves."""

_MAX_SUSPECTS = 2
"""How many suspected changes to leave out one at a time, before bisecting for the culprit."""
_MAX_REFUSALS = 10
"""After this many refusals in one case, `fit` also drops changes that it hasn't tested yet."""
_MAX_TRACED_REFUSALS = 10
"""After this many refusals in all, a new case loses every suspect of a refusal at once."""
_REPLACES_AN_OBJECT = re.compile(r"existing|^namespace|namespaceOverride$|versionOverride$", re.I)
"""Matches values such as `existingSecret`, which hide the chart's own objects.

`_everything` leaves these values out, so that its case renders those objects.
"""


class Failure(NamedTuple):
    """Changes that the chart refuses or crashes with, and the `culprit` among them."""

    changes: ValueChanges
    culprit: ValueChange
    error: ChartproofError


@dataclass
class Search:
    """The search for a chart's generated cases, and its results.

    Each case changes the values of the case `base`, and keeps its render options.
    """

    chart: Chart
    base: Case
    accepted: dict[ValueChanges, Release] = field(default_factory=dict)
    failures: list[Failure] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.choices = Choices(self.chart, self.base.values)
        self._checked_chart = with_fake_keys(self.chart)
        self._fast_chart = self._checked_chart.without_schema
        # A large release takes several MB, so keep only the latest.
        self._render_cached = lru_cache(maxsize=16)(self._render)
        self._preview_cached = lru_cache(maxsize=64)(self._render)
        self._skipping = lru_cache(maxsize=2)(skipping)
        self.is_confirmed = cache(self._is_confirmed)
        """Tells whether a case also renders with the chart's schemas and its random functions."""
        self._files = {self.chart.locate(name): name for name in self.chart.templates}
        self._skippable = frozenset(
            name
            for name, text in self.chart.templates.items()
            if not (is_partial(name) or DEFINE.search(text))
        )
        self._culprits = set(self._refused_guesses())
        self._refusals = 0
        self.needed = self._needed_changes()
        """The changes without which the chart refuses the base case. Every case gets them."""
        self.switches_on: ValueChanges = ()
        """The switches that can all be turned on at once without the chart failing."""

    def case(self, changes: ValueChanges) -> Case:
        """Return the case for some changes, named after the `--set` options that reproduce it."""
        changes = self._with_needed(changes)
        options = format_options(changes)
        name = f"{self.base.name} {options}".strip() if self.base.values else options
        return Case(name, options=self.base.options, inline=apply(self.base.values, changes))

    def run(self, reach: Reach) -> None:
        """Generate the cases, and record in `reach` which branches they take."""
        if isinstance(self.result(()), ChartproofError):
            return
        if self.needed:
            self._accept((), reach)

        everything = self._add(self._without_culprits(self._everything()), reach)
        self.switches_on = self._add(_switches(everything), reach)
        for changes in self._variations(everything):
            self._add(self._without_culprits(changes), reach)

        # The conditions of a branch in a named template don't cover the `include` that leads there.
        # So try each goal alone, and then on top of `everything`, which may reach that `include`.
        for start in ((), everything):
            for goal in combine(self.goals(reach.missing)):
                self._add(changes_for(goal, start), reach)

    def goals(self, branches: Iterable[Branch]) -> Iterator[Goal]:
        """Yield a goal for each branch, unless it changes nothing or is known to fail."""
        for branch in branches:
            conditions = self.choices.usage.conditions.get((branch.file, branch.start), ())
            goal = goal_for(conditions, self.choices)
            if goal and not self._is_hopeless(changes_for(goal)):
                yield goal

    def fit(self, changes: ValueChanges, *, is_new: bool = False) -> ValueChanges:
        """Drop culprits from `changes` until the chart accepts the rest, and return the rest.

        The chart must accept the base case. If the case `is_new`, an empty value that the chart's
        error message names gets a sample first, and `failures` may lack some refusals.
        """
        tried = {*changes, *self._culprits}
        refusals = 0
        while changes and isinstance(error := self.result(changes), ChartproofError):
            if is_new and (needed := self._requested_sample(error, tried)):
                tried.add(needed)
                changes = (*changes, needed)
                continue

            if is_new and (suspects := self._untraced_suspects(changes, error)):
                changes = tuple(change for change in changes if change not in suspects)
                continue

            culprit, failing = self._culprit(changes, error)
            if isinstance(failure := self.result(failing), ChartproofError):
                self.failures.append(Failure(failing, culprit, failure))
            self._culprits.add(culprit)

            if isinstance(failure, ValuesError) and not self._breaks_schema(failing):
                refusals += 1
                self._refusals += 1
            # After many refusals, expect more. Keep only the rest of `failing`, which may be a
            # short prefix of `changes`.
            changes = _without(failing if refusals > _MAX_REFUSALS else changes, culprit)
        return changes

    def result(self, changes: ValueChanges) -> Release | ChartproofError:
        """Render with some changes. A ValuesError means that the chart refuses them."""
        return self.accepted.get(changes) or self._render_cached(changes)

    def preview(self, changes: ValueChanges, skipped: frozenset[str]) -> Release | ChartproofError:
        """Like `result`, but faster, because the `skipped` templates render nothing.

        Those templates may refuse the values or change them, so only `result` proves anything.
        """
        return self._preview_cached(changes, skipped) if skipped else self.result(changes)

    def unrelated(self, wanted: Iterable[str]) -> frozenset[str]:
        """Return the templates that a preview of the `wanted` ones skips: none in a small chart."""
        skipped = self._skippable - {*map(self.chart.stored, wanted)}
        size = sum(len(self.chart.templates[name]) for name in skipped)
        return skipped if size >= WORTH_SKIPPING else frozenset()

    def suspects(
        self, changes: ValueChanges, places: Iterable[Place], text: str = ""
    ) -> list[ValueChange]:
        """Return the changes to values that `text` names, or that the lines at `places` use."""
        found = [change for change in reversed(changes) if _mentions(text, change)]

        # A path can overlap only with those that have the same first key.
        by_first_key: dict[str, list[ValueChange]] = {}
        for change in changes:
            by_first_key.setdefault(change.path[0], []).append(change)
        for path in dict.fromkeys(path for place in places for path in self._paths_at(place)):
            found += (it for it in by_first_key.get(path[0], ()) if _overlap(it.path, path))
        return [*dict.fromkeys(found)]

    def _paths_at(self, place: Place) -> Iterator[tuple[str, ...]]:
        """Yield the values that the lines of a template depend on."""
        file = self._files.get(place.file, "")
        for line in place.lines:
            yield from filter(None, self.choices.usage.paths_at(file, line))

    def _refused_guesses(self) -> Iterator[ValueChange]:
        """Yield the guesses that lead straight to a `fail`, such as setting an obsolete value."""
        for conditions in self.choices.usage.refusals:
            changes = changes_for(goal_for(conditions, self.choices) or {})
            if len(changes) == 1 and changes[0].kind is Kind.GUESS:
                yield changes[0]

    def _needed_changes(self) -> ValueChanges:
        """Return the changes without which the chart refuses the base case.

        Each sets a value that the chart's error message names, or that the refusal depends on.
        """

        def error_with(changes: ValueChanges) -> ChartproofError | None:
            values = apply(self.base.values, changes)
            return render_error(self._checked_chart, values, self.base.options)

        firsts = (others[0] for others in self.choices.alternatives.values())
        switches = (switch for switch in self.choices.switches if switch.value)
        unused = (*self.choices.samples.values(), *firsts, *switches)
        needed: ValueChanges = ()
        while isinstance(error := error_with(needed), ValuesError):
            suspects = self.suspects(unused, error.places, str(error))
            if not suspects:
                break
            change = min(suspects, key=self._intrusiveness)
            unused, needed = _without(unused, change), (*needed, change)
        return shrink(needed, lambda some: error_with(some) is None) if error is None else needed

    def _intrusiveness(self, change: ValueChange) -> tuple[bool, bool]:
        """Rank filling in an empty value first, then turning a switch on, then changing a value."""
        return bool(self.choices.current(change.path)), change.kind is Kind.SWITCH

    def _with_needed(self, changes: ValueChanges) -> ValueChanges:
        paths = {change.path for change in changes}
        return (*(change for change in self.needed if change.path not in paths), *changes)

    def _without_culprits(self, changes: ValueChanges) -> ValueChanges:
        return tuple(change for change in changes if change not in self._culprits)

    def _everything(self) -> ValueChanges:
        """Return the changes that turn every switch on and fill in the empty values."""
        switches = (switch for switch in self.choices.switches if switch.value)
        samples = (
            sample
            for sample in self.choices.samples.values()
            if not any(map(_REPLACES_AN_OBJECT.search, sample.path))
        )
        return (*switches, *samples)

    def _variations(self, everything: ValueChanges) -> Iterator[ValueChanges]:
        """Yield other combinations than `everything`. Each starts from its feature switches."""
        on = _switches(everything)
        samples = [change for change in everything if change not in on]
        features = tuple(switch for switch in on if switch.path[-1] in FEATURE_SWITCHES)

        # Set every second sample, to separate neighboring values. They often share a parent key in
        # the output, which the template may write for only one of them.
        yield (*features, *samples[0::2])
        yield (*features, *samples[1::2])
        namespaces = [
            self.choices.samples[path] for path in NAMESPACES if path in self.choices.samples
        ]
        if namespaces:
            yield (*features, *namespaces)
        if self.choices.renames:
            yield (*features, *self.choices.renames)

        off = [switch for switch in self.choices.switches if not switch.value]
        features_off = [switch for switch in off if switch.path[-1] in FEATURE_SWITCHES]
        options_off = [switch for switch in off if switch not in features_off]
        for group in filter(None, (options_off, features_off[0::2], features_off[1::2])):
            yield (*features, *group)

        alternatives = self.choices.alternatives.values()
        for index in range(max(map(len, alternatives), default=0)):
            yield (*features, *(others[index] for others in alternatives if index < len(others)))

    def _is_hopeless(self, changes: ValueChanges) -> bool:
        if any(change.kind is Kind.GUESS and change in self._culprits for change in changes):
            return True
        return not changes or self._breaks_schema(changes)

    def _add(self, changes: ValueChanges, reach: Reach) -> ValueChanges:
        """Add a case with as many of the changes as the chart accepts, and return its changes."""
        changes = self.fit(changes, is_new=True)
        if changes and all(set(changes) != set(other) for other in self.accepted):
            self._accept(changes, reach)
        return changes

    def _accept(self, changes: ValueChanges, reach: Reach) -> None:
        release = self.result(changes)
        if isinstance(release, Release):
            self.accepted[changes] = release
            reach.record_marks(self.case(changes), release.files)

    def _requested_sample(
        self, error: ChartproofError, tried: set[ValueChange]
    ) -> ValueChange | None:
        """Return an untried sample for a value that the chart's refusal names, or None."""
        if not isinstance(error, ValuesError):
            return None
        unused = (sample for sample in self.choices.samples.values() if sample not in tried)
        return next((sample for sample in unused if _mentions(str(error), sample)), None)

    def _untraced_suspects(
        self, changes: ValueChanges, error: ChartproofError
    ) -> list[ValueChange]:
        """Return a refusal's suspects, if the search has already traced enough culprits.

        If it names none, suspect the least trusted kind of change, but never all the switches.
        """
        is_capped = self._refusals >= _MAX_TRACED_REFUSALS and isinstance(error, ValuesError)
        if not is_capped or self._breaks_schema(changes):
            return []

        kind = max(change.kind for change in changes)
        riskiest = [change for change in changes if change.kind is kind and kind is not Kind.SWITCH]
        return self.suspects(changes, error.places, str(error)) or riskiest

    def _culprit(
        self, changes: ValueChanges, error: ChartproofError
    ) -> tuple[ValueChange, ValueChanges]:
        """Return a change that causes `error`, and a set of changes that fails with it.

        Among the suspects, blame a guess before a switch.
        """
        if self._breaks_schema(changes):
            return _first_failing(changes, self._breaks_schema)

        key = failure_key(error)
        suspects = self.suspects(changes, error.places, str(error))
        for suspect in sorted(suspects, key=lambda change: -change.kind)[:_MAX_SUSPECTS]:
            if failure_key(self.result(_without(changes, suspect))) != key:
                return suspect, changes

        return _first_failing(changes, lambda some: isinstance(self.result(some), ChartproofError))

    def _breaks_schema(self, changes: ValueChanges) -> bool:
        return bool(self.choices.schema_errors(self._with_needed(changes)))

    def _is_confirmed(self, changes: ValueChanges) -> bool:
        case = self.case(changes)
        return render_error(self._checked_chart, case.values, case.options) is None

    def _render(
        self, changes: ValueChanges, skipped: frozenset[str] = frozenset()
    ) -> Release | ChartproofError:
        changes = self._with_needed(changes)
        if errors := self.choices.schema_errors(changes):
            return ValuesError(f"schema: {errors[0]}")

        chart, options = self._fast_chart, self.base.options
        values = apply(self.base.values, changes)
        try:
            # Pin random values. Otherwise each case gets new checksums, and its workloads have to
            # be parsed and checked again.
            if skipped:
                part = self._skipping(pin(chart, values, FIXED), skipped)
                release = as_release(render_files(part, values, options), chart, values, options)
            else:
                release = render_pinned(chart, values, options, FIXED, trusts_refusals=True)
            release.parse()
        except ChartproofError as error:
            return error.with_traceback(None)
        return release


def generate(chart: Chart, cases: Sequence[Case], reach: Reach) -> Search:
    """Generate cases, based on the first of `cases` that renders, or on the first if none does.

    `reach` lists the branches to aim at, and records which of them the new cases take.
    """
    whole = [case for case in cases if not case.is_partial and case.expected_failure is None]
    fast = with_fake_keys(chart)
    base = next((case for case in whole if not render_error(fast, case.values, case.options)), None)
    search = Search(chart, base or next(iter(whole), Case(DEFAULTS)))
    search.run(reach)
    return search


def failure_key(result: Release | ChartproofError) -> str:
    """Return a key that identifies a failure, or "" for a successful render.

    A crash is identified by where it happens, because its message can vary with the values.
    """
    if isinstance(result, Release):
        return ""

    if isinstance(result, ValuesError) or not result.places:
        return str(result)

    place = result.places[0]
    return str(place.file) if isinstance(result, ManifestError) else f"{place.file}:{place.line}"


def render_error(
    chart: Chart, values: Mapping[str, Any], options: RenderOptions
) -> ChartproofError | None:
    """Return why a chart doesn't render valid YAML with these values, or None."""
    try:
        render(chart, values, options).parse()
    except ChartproofError as error:
        return error
    return None


def _first_failing(
    changes: ValueChanges, fails: Callable[[ValueChanges], bool]
) -> tuple[ValueChange, ValueChanges]:
    """Find the shortest failing prefix of `changes`. Return its last change and the prefix."""
    last = bisect_left(range(len(changes) - 1), 1, key=lambda index: fails(changes[: index + 1]))
    return changes[last], changes[: last + 1]


def _mentions(text: str, change: ValueChange) -> bool:
    """Return whether `text`, such as an error message, contains the path of a changed value."""
    path = ".".join(change.path)
    pattern = rf"(?:Values\.|(?<![\w./-])){re.escape(path)}(?!\.?\w)"
    return path in text and re.search(pattern, text) is not None


def _overlap(path: tuple[str, ...], other: tuple[str, ...]) -> bool:
    """Return whether one path is a prefix of the other."""
    return all(step == other_step for step, other_step in zip(path, other, strict=False))


def _switches(changes: ValueChanges) -> ValueChanges:
    return tuple(change for change in changes if change.kind is Kind.SWITCH)


def _without(changes: ValueChanges, change: ValueChange) -> ValueChanges:
    return tuple(other for other in changes if other != change)
