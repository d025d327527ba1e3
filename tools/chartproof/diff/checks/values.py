"""Finds removed, renamed and added values, and changed defaults."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from rapidfuzz.distance import Indel

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.values import paths
from chartproof.comparison import MISSING, FieldChange, changes, maps
from chartproof.diff.aliases import aliased_defaults
from chartproof.diff.cases.trial import Outcome, refuses, try_value
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.checks.restarts import image_bump
from chartproof.paths import FieldPath, format_path

PathAndValue = tuple[FieldPath, Any]

_KINDS: Mapping[type, str] = {dict: "a map", list: "a list"}
RENAME_SIMILARITY = 0.7
"""The similarity, from 0 to 1, at which two values count as a rename."""
_TRIVIAL_DEFAULTS: tuple[Any, ...] = (None, "", 0, 1, True, False, {}, [])
"""Defaults too common to suggest a rename."""
_COMMON_KEYS = {
    "enabled",
    "create",
    "name",
    "type",
    "annotations",
    "labels",
    "tag",
    "existingSecret",
}


def value_changes(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> Iterator[Change]:
    """Compare two charts' defaults, with subcharts. Try each removed value in the `upgrades`."""
    differences = list(changes(_defaults(old), _defaults(new), maps))
    added = tuple(change for change in differences if change.old is MISSING)
    candidates = [item for change in added for item in _with_descendants(change.path, change.new)]

    classify = partial(_classify, old, new, upgrades)
    for change in differences:
        if change.new is MISSING:
            yield from _rate_removed(change, candidates, classify)
        elif change.old is not MISSING:
            yield _rate_changed(change, upgrades)

    if added:
        count = sum(not (value and isinstance(value, Mapping)) for _, value in candidates)
        message = "one is new" if count == 1 else f"{count} are new"
        yield Change("value-added", Level.MINOR, VALUES, message, fields=added)


def removed_values_in_use(rated: Iterable[Change], cases: Sequence[Case]) -> Iterator[Change]:
    """Narrow `value_changes` to the removed values that a case sets, and name those cases."""
    for change in rated:
        field = change.fields[0]
        if field.new is not MISSING:
            continue
        if names := tuple(case.name for case in cases if field.path in dict(paths(case.values))):
            yield replace(change, cases=names)


def _defaults(chart: Chart) -> Mapping[str, Any]:
    """Return the defaults without the copies of `global` that Helm gives to each subchart."""
    values = dict(aliased_defaults(chart))
    for key in chart.subcharts:
        child = values.get(key)
        if isinstance(child, Mapping):
            values[key] = {name: value for name, value in child.items() if name != "global"}
    return values


def _with_descendants(path: FieldPath, value: Any) -> Iterator[PathAndValue]:
    yield path, value
    if isinstance(value, Mapping):
        yield from paths(value, path)


def _classify(
    old: Chart, new: Chart, upgrades: Sequence[Upgrade], path: FieldPath, default: Any
) -> Outcome:
    """Find out what the new chart does with a removed value, by rendering with it.

    If the value has no effect in any case, search the templates for its name instead.
    """
    found = Outcome.NEVER_READ
    for upgrade in upgrades:
        found = min(found, try_value(upgrade, path, default))
        if found is Outcome.REFUSED:  # No other case can change that.
            break
    if found is not Outcome.NEVER_READ:
        return found

    if _is_named(new, path[-2:]):
        return Outcome.READ
    keys = [child[-1:] for child, _ in _with_descendants(path, default)]
    return Outcome.IGNORED if any(_is_named(old, key) for key in keys) else Outcome.NEVER_READ


def _is_named(chart: Chart, keys: FieldPath) -> bool:
    """Return whether any template contains this dotted path."""
    named = re.compile(rf"\.{re.escape('.'.join(map(str, keys)))}\b")
    return any(map(named.search, chart.templates.values()))


def _rate_removed(
    change: FieldChange,
    candidates: Sequence[PathAndValue],
    classify: Callable[[FieldPath, Any], Outcome],
) -> Iterator[Change]:
    """Rate a value removed from the defaults. If a map is still read, rate each of its keys."""
    path, default = change.path, change.old
    result = classify(path, default)
    if result is Outcome.READ and isinstance(default, Mapping) and default:
        for key, child in default.items():
            removed_key = FieldChange((*path, str(key)), child, MISSING)
            yield from _rate_removed(removed_key, candidates, classify)
        return

    if result is Outcome.READ:
        rule, level, message = "default-removed", Level.MINOR, "no longer has a default"
    elif result is Outcome.NEVER_READ:
        rule, level, message = "value-removed", Level.PATCH, "is removed, and was unused"
    else:
        rule, level = "value-removed", Level.MAJOR
        message = "is now rejected" if result is Outcome.REFUSED else "is now ignored"
        if successor := guess_new_name((path, default), candidates):
            rule = "value-renamed"
            message += f", probably renamed to {format_path(successor)}"
    yield Change(rule, level, VALUES, message, format_path(path), (change,))


def guess_new_name(removed: PathAndValue, candidates: Sequence[PathAndValue]) -> FieldPath | None:
    """Return the path of the added value most similar to a removed one, or None."""
    best = max(candidates, key=partial(_similarity, removed), default=None)
    if best is None or _similarity(removed, best) < RENAME_SIMILARITY:
        return None
    return best[0]


def _similarity(removed: PathAndValue, candidate: PathAndValue) -> float:
    """Score a possible rename by last key, full path and default."""
    path, default = removed
    other, other_default = candidate
    if isinstance(default, Mapping) is not isinstance(other_default, Mapping):
        return 0

    score = 0.4 * (_ratio(_distinctive_keys(path), _distinctive_keys(other)) + _ratio(path, other))
    if len(path) > 1 and path[:-1] == other[:-1]:
        score += 0.1
    if default == other_default:
        score += 0.05 if default in _TRIVIAL_DEFAULTS else 0.3
    return score


def _distinctive_keys(path: FieldPath) -> FieldPath:
    """Return the last key, plus its parent if the key is a common one."""
    return path[-2:] if path[-1] in _COMMON_KEYS else path[-1:]


def _ratio(one: FieldPath, other: FieldPath) -> float:
    old, new = (".".join(map(str, path)).lower() for path in (one, other))
    return Indel.normalized_similarity(old, new)


def _rate_changed(change: FieldChange, upgrades: Sequence[Upgrade]) -> Change:
    path, sides = change.path, (change.old, change.new)
    kinds = [_KINDS.get(type(side), "a scalar") for side in sides]
    is_retyped = dict in map(type, sides) and None not in sides
    if is_retyped and (
        not upgrades or any(refuses(upgrade, path, change.old) for upgrade in upgrades)
    ):
        message = f"is {kinds[1]} instead of {kinds[0]}"
        return Change("value-retyped", Level.MAJOR, VALUES, message, format_path(path), (change,))

    # This rates only the default. Other checks report what it does to the objects.
    level, key = Level.MINOR, str(path[-1])
    # An image's digest changes with its tag, which is rated separately.
    if key.lower().startswith("digest"):
        level = Level.PATCH
    elif key in ("tag", "image"):
        old, new = (f":{side}" if key == "tag" else str(side) for side in sides)
        level = min(level, image_bump(old, new)[0])

    message = "has a new default"
    return Change("default-changes", level, VALUES, message, format_path(path), (change,))
