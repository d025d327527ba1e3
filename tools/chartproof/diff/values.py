"""Finds removed, renamed and added values, and changed defaults."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from difflib import SequenceMatcher
from functools import partial
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.values import paths
from chartproof.chart.values_schema import is_known
from chartproof.comparison import MISSING, FieldChange, changes, maps
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.restarts import image_step
from chartproof.diff.trial import Outcome, outcome, refuses
from chartproof.diff.upgrade import Upgrade
from chartproof.paths import FieldPath, dig, format_path

Given = tuple[FieldPath, Any]
"""A path and its value."""

_KINDS: Mapping[type, str] = {dict: "a map", list: "a list"}
RENAME_SIMILARITY = 0.7
"""The similarity, from 0 to 1, at which two values count as a rename."""
_TRIVIAL: tuple[Any, ...] = (None, "", 0, 1, True, False, {}, [])
"""Defaults too common to suggest a rename."""
_COMMON = {"enabled", "create", "name", "type", "annotations", "labels", "tag", "existingSecret"}


def value_changes(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> Iterator[Change]:
    """Compare the defaults of two charts and subcharts, testing removed values in `upgrades`."""
    found = list(changes(_own(old), _own(new), maps))
    added = tuple(it for it in found if it.old is MISSING)
    candidates = [candidate for it in added for candidate in _with_all_inside(it.path, it.new)]
    classify = partial(_outcome, old, new, upgrades)
    for change in found:
        if change.new is MISSING:
            yield from _removed(change, candidates, classify)
        elif change.old is not MISSING:
            yield _changed(change, upgrades)
    if added:
        count = sum(not (value and isinstance(value, Mapping)) for _, value in candidates)
        message = "one is new" if count == 1 else f"{count} are new"
        yield Change("value-added", Level.MINOR, VALUES, message, fields=added)


def _own(chart: Chart) -> Mapping[str, Any]:
    """Return the defaults without the copies of `global` that Helm gives to each subchart."""
    values = dict(chart.values)
    for key in chart.subcharts:
        inner = values.get(key)
        if isinstance(inner, Mapping):
            values[key] = {name: it for name, it in inner.items() if name != "global"}
    return values


def _with_all_inside(path: FieldPath, value: Any) -> Iterator[Given]:
    yield path, value
    if isinstance(value, Mapping):
        yield from paths(value, path)


def _outcome(
    old: Chart, new: Chart, upgrades: Sequence[Upgrade], path: FieldPath, default: Any
) -> Outcome:
    """Classify a removed value. If it affects no case, search the templates for its name."""
    found = Outcome.NEVER_READ
    for upgrade in upgrades:
        found = min(found, outcome(upgrade, path, default))
        if found is Outcome.REFUSED:  # No other case can change that.
            break
    if found is not Outcome.NEVER_READ:
        return found
    if _is_named(new, path[-2:]):
        return Outcome.READ
    keys = [path[-1:], *(inner[-1:] for inner, _ in _with_all_inside(path, default))]
    return Outcome.IGNORED if any(_is_named(old, key) for key in keys) else Outcome.NEVER_READ


def _is_named(chart: Chart, keys: FieldPath) -> bool:
    """Return whether any template contains this dotted path."""
    named = re.compile(rf"\.{re.escape('.'.join(map(str, keys)))}\b")
    return any(map(named.search, chart.templates.values()))


def _removed(
    change: FieldChange, candidates: Sequence[Given], classify: Callable[[FieldPath, Any], Outcome]
) -> Iterator[Change]:
    """Rate a value removed from the defaults. If a map is still read, rate each of its keys."""
    path, default = change.path, change.old
    found = classify(path, default)
    rule, level = "value-removed", Level.MAJOR
    if found is Outcome.READ:
        if isinstance(default, Mapping) and default:
            for key, inner in default.items():
                yield from _removed(
                    FieldChange((*path, str(key)), inner, MISSING), candidates, classify
                )
            return
        rule, level, message = "default-removed", Level.MINOR, "no longer has a default"
    elif found is Outcome.NEVER_READ:
        level, message = Level.PATCH, "is removed, and was unused"
    else:
        message = "is now rejected" if found is Outcome.REFUSED else "is now ignored"
        if near := new_name((path, default), candidates):
            rule, message = "value-renamed", f"{message}, probably renamed to {format_path(near)}"
    yield Change(rule, level, VALUES, message, format_path(path), (change,))


def new_name(removed: Given, candidates: Sequence[Given]) -> FieldPath | None:
    """Return the path of the added value most similar to a removed one, or None."""
    near = max(candidates, key=partial(_similarity, removed), default=None)
    return near[0] if near and _similarity(removed, near) >= RENAME_SIMILARITY else None


def _similarity(removed: Given, candidate: Given) -> float:
    """Score a possible rename by last key, full path and default."""
    (path, default), (other, other_default) = removed, candidate
    if isinstance(default, Mapping) is not isinstance(other_default, Mapping):
        return 0
    names = 0.4 * (_ratio(_distinctive_keys(path), _distinctive_keys(other)) + _ratio(path, other))
    beside = 0.1 if path[:-1] == other[:-1] != () else 0
    same = 0.05 if default in _TRIVIAL else 0.3
    return names + beside + (same if default == other_default else 0)


def _distinctive_keys(path: FieldPath) -> FieldPath:
    """Return the last key, plus its parent if the key is a common one."""
    return path[-2:] if path[-1] in _COMMON else path[-1:]


def _ratio(one: FieldPath, other: FieldPath) -> float:
    old, new = (".".join(map(str, path)).lower() for path in (one, other))
    return SequenceMatcher(None, old, new).ratio()


def _changed(change: FieldChange, upgrades: Sequence[Upgrade]) -> Change:
    path, sides = change.path, (change.old, change.new)
    kinds = [_KINDS.get(type(side), "a scalar") for side in sides]
    is_retyped = "a map" in kinds and None not in sides
    if is_retyped and (not upgrades or any(refuses(it, path, change.old) for it in upgrades)):
        message = f"is {kinds[1]} instead of {kinds[0]}"
        return Change("value-retyped", Level.MAJOR, VALUES, message, format_path(path), (change,))
    # Effects on objects are reported separately.
    level, key = Level.MINOR, str(path[-1])
    if key.lower().startswith("digest"):  # A digest just follows its tag.
        level = Level.PATCH
    elif key in ("tag", "image"):
        old, new = (f":{side}" if key == "tag" else str(side) for side in sides)
        level = min(level, image_step(old, new)[0])
    message = "has a new default"
    return Change("default-changes", level, VALUES, message, format_path(path), (change,))


def ignored_values(upgrade: Upgrade) -> Iterator[Change]:
    """Yield a case's undeclared values that only the old chart reads, outside free-form maps."""
    old, new = upgrade.old.chart, upgrade.new.chart
    for path, value in paths(upgrade.case.values):
        defaults = [dig(chart.values, *path[:-1]) for chart in (old, new)]
        is_declared = any(isinstance(it, Mapping) and path[-1] in it for it in defaults)
        is_free = any(it in ({}, None) for it in defaults) and len(path) > 1
        if is_declared or is_free or (new.schema and is_known(new.schema, path)):
            continue
        if outcome(upgrade, path, value) is Outcome.IGNORED:
            fields = (FieldChange(path, value, MISSING),)
            message = "is now ignored"
            yield Change("value-removed", Level.MAJOR, VALUES, message, format_path(path), fields)
