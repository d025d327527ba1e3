"""Experiments that tell whether lint has caused a problem itself, by misreading a value."""

from collections.abc import Callable, Iterator
from dataclasses import replace

from chartproof.chart.case_generation.changes import Kind, ValueChange, ValueChanges
from chartproof.chart.case_generation.search import Search
from chartproof.chart.rendering.release import Release
from chartproof.errors import ChartproofError, ProblemKind
from chartproof.lint.findings import Finding
from chartproof.lint.rules import RULES
from chartproof.lint.synthetic.made_up import is_named_like_a_switch
from chartproof.paths import dig, fields

_TEXT = "stand-in"
_STAND_INS = (_TEXT, [_TEXT], {_TEXT: _TEXT}, [{_TEXT: _TEXT}], 2)
"""A value of each shape that a user may put in place of `false`."""


def sets_a_false_switch(
    search: Search,
    changes: ValueChanges,
    has_problem: Callable[[Release], bool] = lambda _: False,
    skipped: frozenset[str] = frozenset(),
) -> bool:
    """Return whether a problem comes from setting `true` where `false` only stands for "unset".

    An example is `storageClassName: false`. Such a value is no switch, because a text or a list in
    its place has an effect and avoids the problem. Without `has_problem`, the problem is a crash.
    Previews without the `skipped` templates rule out the stand-ins that keep the problem.
    """

    def is_sound(result: Release | ChartproofError) -> bool:
        return isinstance(result, Release) and not has_problem(result)

    return any(
        is_sound(search.preview(tried, skipped))
        and is_sound(search.result(tried))
        and _has_fitting_effect(search, changes, change, tried)
        for change in changes
        if change.kind is Kind.SWITCH and change.value and not _is_surely_a_switch(search, change)
        for tried in _with_stand_ins(changes, change)
    )


def is_copied_guess(search: Search, changes: ValueChanges, finding: Finding) -> bool:
    """Return whether an unknown field is a guessed key that a template copies, as `toYaml` does.

    To find out, rename the key in the guesses, and see whether the field gets the new name.
    """
    if finding.kind is not ProblemKind.UNKNOWN_FIELD:
        return False

    *parent, key = finding.path

    def renamed(guess: ValueChange) -> ValueChange:
        path = tuple(_TEXT if step == key else step for step in guess.path)
        return replace(guess, path=path, text=guess.text.replace(f'"{key}":', f'"{_TEXT}":'))

    release = search.result(tuple(renamed(it) if it.kind is Kind.GUESS else it for it in changes))
    manifests = release.manifests if isinstance(release, Release) else ()
    return any(_TEXT in fields(manifest.body, *parent) for manifest in manifests)


def _is_surely_a_switch(search: Search, change: ValueChange) -> bool:
    compared_with = search.choices.usage.literals.get(change.path, ())
    return is_named_like_a_switch(change.path) or "true" in compared_with


def _with_stand_ins(changes: ValueChanges, switch: ValueChange) -> Iterator[ValueChanges]:
    """Yield `changes` with each stand-in for `switch`."""
    others = tuple(change for change in changes if change != switch)
    for stand_in in _STAND_INS:
        yield (*others, ValueChange.to(switch.path, stand_in, Kind.GUESS))


def _has_fitting_effect(
    search: Search, changes: ValueChanges, switch: ValueChange, tried: ValueChanges
) -> bool:
    """Return whether the stand-in for `switch` in `tried` has an effect, and fits its fields."""
    release = search.result(tried)
    turned_off = search.result(tuple(change for change in changes if change != switch))
    if not isinstance(release, Release) or str(release) == str(turned_off):
        return False

    turned_on = search.result(changes)
    return not isinstance(turned_on, Release) or _fits_in_place_of_true(release, turned_on)


def _fits_in_place_of_true(release: Release, turned_on: Release) -> bool:
    """Return whether Kubernetes accepts a stand-in in each field that is `true` in `turned_on`."""
    refused = RULES["object-fits-its-schema"].findings(release)
    return all(dig(one.body, *it.path) is not True for it in refused for one in turned_on.manifests)
