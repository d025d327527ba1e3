"""Finding the values that no template mentions, and that change no output."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.cases import Case
from chartproof.chart.generated.changes import FEATURE_SWITCHES
from chartproof.chart.values import paths, with_value
from chartproof.lint.context import LintContext
from chartproof.lint.effects import Trial
from chartproof.lint.mentions import Mentions
from chartproof.paths import FieldPath, dig, fields

_SERIALIZER = r'\b(?:to[A-Z]\w+|include "[^"]+")\s+'
_ANCHOR = re.compile(r"[^#]*:\s+&([\w.-]+)")


def leaf_paths(values: Mapping[str, Any]) -> list[FieldPath]:
    """Return the path of every value that isn't a map with keys."""
    return [path for path, value in paths(values) if not (value and isinstance(value, dict))]


def find_unread(
    context: LintContext, cases: Sequence[Case], leaves: Collection[FieldPath]
) -> set[FieldPath]:
    """Return those of the `leaves` that no template reads, as far as `cases` can show that."""
    mentions = context.mentions
    suspects = [path for path in leaves if not mentions.has_value(path)]

    # The case with the most output is the most likely to use a value.
    by_size = sorted(cases, key=lambda case: -context.sizes.get(case.name, 0))
    trials = [Trial(context.chart, case.values, case.options) for case in by_size]
    suspects = _without_marked_effect(trials, suspects, mentions)

    for trial in trials:
        read = trial.effective(trial.alternatives(_present_in(trial, suspects)))
        suspects = [path for path in suspects if path not in read]

    # Flags are tried once for each value, on the first case that has it.
    unread: set[FieldPath] = set()
    for trial in (trials[by_size.index(case)] for case in cases):
        present = _present_in(trial, suspects)
        if present and trial.lines is not None:
            unread |= set(present) - _read_behind_flags(trial, present, mentions)
            unread -= {path for path in present if _may_be_hidden(trial, path)}
            suspects = [path for path in suspects if path not in present]
    return unread


def is_anchored(text: str, path: FieldPath) -> bool:
    """Return whether a values file repeats a value, or a map around it, through a YAML alias."""
    if "&" not in text:
        return False

    lines = text.split("\n")
    for depth in range(1, len(path) + 1):
        anchor = _ANCHOR.match(lines[yamlio.line_of(text, path[:depth]) - 1])
        if anchor and f"*{anchor[1]}" in text:
            return True
    return False


def _without_marked_effect(
    trials: Sequence[Trial], suspects: list[FieldPath], mentions: Mentions
) -> list[FieldPath]:
    """Drop the values that have an effect, and those in a map that may just be switched off.

    If a template takes a whole map, only the effect of a sibling shows that the map is in use.
    """
    in_whole_map = set(filter(mentions.has_parent, suspects))
    used_maps: set[FieldPath] = set()

    for trial in trials:
        present = _present_in(trial, suspects)
        maps = dict.fromkeys(path[:-1] for path in present if path in in_whole_map)
        siblings = [
            (*parent, key)
            for parent in maps
            for key, value in fields(trial.all_values, *parent).items()
            if parent not in used_maps and not (value and isinstance(value, dict))
        ]

        read = trial.effective(trial.markers(dict.fromkeys([*present, *siblings])))
        used_maps |= {path[:-1] for path in read}
        suspects = [path for path in suspects if path not in read]

    return [path for path in suspects if path not in in_whole_map or path[:-1] in used_maps]


def _present_in(trial: Trial, suspects: Sequence[FieldPath]) -> list[FieldPath]:
    return [path for path in suspects if path[-1] in fields(trial.all_values, *path[:-1])]


def _read_behind_flags(
    trial: Trial, suspects: Sequence[FieldPath], mentions: Mentions
) -> set[FieldPath]:
    """Return the values that may have an effect once the flags around them are on."""
    by_flags: dict[tuple[FieldPath, ...], list[FieldPath]] = {}
    for path in suspects:
        nearby = tuple(_flags_off(trial.all_values, path))
        # Alone too, because an unrelated flag may make the chart refuse the values.
        switches = tuple(flag for flag in nearby if flag[-1] in FEATURE_SWITCHES)
        for flags in filter(None, dict.fromkeys([switches, nearby])):
            by_flags.setdefault(flags, []).append(path)

    read: set[FieldPath] = set()
    for flags, group in by_flags.items():
        values = trial.values
        for flag in flags:
            values = with_value(values, flag, True)

        switched = replace(trial, values=values)
        if switched.lines is None and all(flag[-1] in FEATURE_SWITCHES for flag in flags):
            read.update(filter(mentions.has_parent, group))  # the feature needs other values

        read |= switched.effective(switched.markers(path for path in group if path not in read))
        true = (path for path in group if dig(switched.all_values, *path) is True)
        read |= switched.effective({path: False for path in true if path not in read})
    return read


def _flags_off(values: Mapping[str, Any], path: FieldPath) -> Iterator[FieldPath]:
    """Yield the disabled flags next to a value or any of its ancestors."""
    for depth in range(len(path)):
        for key, value in fields(values, *path[:depth]).items():
            if value is False:
                yield (*path[:depth], key)


def _may_be_hidden(trial: Trial, path: FieldPath) -> bool:
    """Return whether a value may end up in a random line, such as an encoded config file."""
    templates = [text for text in trial.chart.templates.values() if "b64enc" in text]
    parents = (re.escape(".".join(map(str, path[:depth]))) for depth in range(1, len(path)))
    patterns = (rf"{_SERIALIZER}[$\w.]*\.Values\.{name}(?![\w.])[^}}]*b64enc" for name in parents)
    is_encoded = any(re.search(pattern, text) for pattern in patterns for text in templates)
    return is_encoded and trial.is_random
