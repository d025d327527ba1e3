"""Finding the values that no template mentions, and that change no output."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import chain
from typing import Any

from chartproof.chart.case_generation.changes import FEATURE_SWITCHES
from chartproof.chart.config.cases import Case
from chartproof.chart.values import merge, paths, with_values
from chartproof.lint.values.context import LintContext
from chartproof.lint.values.effects import NewValues, Trial
from chartproof.lint.values.mentions import Mentions
from chartproof.paths import FieldPath, fields


def leaf_paths(values: Mapping[str, Any]) -> list[FieldPath]:
    """Return the path of every value that isn't a map with keys."""
    return [path for path, value in paths(values) if not (value and isinstance(value, dict))]


def find_unread(
    context: LintContext, cases: Sequence[Case], leaves: Collection[FieldPath]
) -> set[FieldPath]:
    """Return the `leaves` that no template mentions, and whose change alters no case's output."""
    mentions = context.mentions
    pending = [path for path in leaves if not mentions.has_value(path)]

    # The case with the most output is the most likely to use a value.
    by_size = sorted(cases, key=lambda case: -context.sizes.get(case.name, 0))
    defaults = merge(context.subchart_defaults, context.chart.own_values)
    trials = [Trial(context.chart, defaults, case.values, case.options) for case in by_size]

    unread: list[FieldPath] = []
    for trial in trials:
        present = _present_in(trial, pending)
        if not present or trial.lines is None:
            continue

        suspects = _without_effect(trial, trial.markers(present), mentions)
        undecided = _switched_off(trial, suspects, mentions)
        decided = {*present} - undecided
        pending = [path for path in pending if path not in decided]

        suspects = [path for path in suspects if path not in undecided]
        suspects = _without_effect(trial, trial.alternatives(suspects), mentions)
        read = _read_behind_flags(trial, suspects, mentions)
        unread += [path for path in suspects if path not in read]

    # Confirm the result with the smaller cases. This renders every case, so it is done only for the
    # few values that would be reported.
    for trial in trials[1:]:
        present = _present_in(trial, unread)
        read = {*present} - {*_without_effect(trial, trial.markers(present), mentions)}
        unread = [path for path in unread if path not in read]
    return set(unread)


def _switched_off(trial: Trial, suspects: list[FieldPath], mentions: Mentions) -> set[FieldPath]:
    """Return the seemingly unread values that this case can't judge, as it ignores their map.

    A template names the map, but none of its values has an effect in this case. Another case may
    turn on the feature that uses the map.
    """
    maps = {path[:-1] for path in suspects if mentions.has_parent(path)}
    siblings = [path for path in leaf_paths(trial.all_values) if path[:-1] in maps]
    return {*suspects} & {*_without_effect(trial, trial.markers(siblings), mentions)}


def _without_effect(trial: Trial, changes: NewValues, mentions: Mentions) -> list[FieldPath]:
    """Return the paths whose change has no effect.

    A template that names a map may read its keys without naming them. So the keys of such a map
    are changed as one group: if one has an effect, all count as read.
    """
    groups: dict[FieldPath, dict[FieldPath, Any]] = {}
    for path, value in changes.items():
        group = path[:-1] if mentions.has_parent(path) else path
        groups.setdefault(group, {})[path] = value
    return [path for group in trial.without_effect([*groups.values()]) for path in group]


def _present_in(trial: Trial, suspects: Sequence[FieldPath]) -> list[FieldPath]:
    return [path for path in suspects if path[-1] in fields(trial.all_values, *path[:-1])]


def _read_behind_flags(
    trial: Trial, suspects: Sequence[FieldPath], mentions: Mentions
) -> set[FieldPath]:
    """Return the values that may have an effect once nearby `false` values are set to true."""
    by_parent: dict[FieldPath, list[FieldPath]] = {}
    for path in suspects:
        by_parent.setdefault(path[:-1], []).append(path)

    flags_in = cache(partial(_flags_off, trial.all_values))
    by_flags: dict[tuple[FieldPath, ...], list[FieldPath]] = {}
    for parent, siblings in by_parent.items():
        maps = (parent[:depth] for depth in range(len(parent) + 1))
        nearby = tuple(chain.from_iterable(map(flags_in, maps)))
        # Also try with only flags such as `enabled` and `create` on, because an unrelated flag may
        # make the chart refuse the values.
        switches = tuple(flag for flag in nearby if flag[-1] in FEATURE_SWITCHES)
        for flags in filter(None, dict.fromkeys([switches, nearby])):
            by_flags.setdefault(flags, []).extend(siblings)

    read: set[FieldPath] = set()
    for flags, group in by_flags.items():
        values = with_values(trial.values, ((flag, True) for flag in flags))
        switched = replace(trial, values=values)
        if switched.lines is None and all(flag[-1] in FEATURE_SWITCHES for flag in flags):
            # The feature doesn't render without further values, so assume that it reads its maps.
            read.update(filter(mentions.has_parent, group))

        unread = [path for path in group if path not in read]
        unread = _without_effect(switched, switched.markers(unread), mentions)
        unread = _without_effect(switched, switched.alternatives(unread), mentions)
        read |= {*group} - {*unread}
    return read


def _flags_off(values: Mapping[str, Any], path: FieldPath) -> list[FieldPath]:
    """Return the disabled flags in the map at `path`."""
    return [(*path, key) for key, value in fields(values, *path).items() if value is False]
