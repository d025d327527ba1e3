"""Changes to a chart's values: applying them, printing them, and finding which cause a failure."""

import json
import re
import shlex
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Any

from chartproof.chart.values import with_values

FEATURE_SWITCHES = ("enabled", "enable", "create")
"""The keys that, by convention, turn a feature on, as in `ingress.enabled`."""

_TYPED_BY_HELM = re.compile(r"true|false|null|0|-?[1-9]\d*", re.IGNORECASE)


class Kind(IntEnum):
    """How a new value was chosen. The higher the kind, the likelier that the value is invalid."""

    SWITCH = 1
    """The opposite of a boolean."""
    CHOICE = 2
    """Another known option, such as a member of the schema's enum."""
    RENAME = 3
    """Another name, or another port number."""
    SAMPLE = 4
    """A made-up value, shaped like the Kubernetes field that it is named after."""
    GUESS = 5
    """A made-up value whose shape may be wrong."""


@dataclass(frozen=True)
class ValueChange:
    """A new value for one path in a chart's values. `text` is the value as JSON."""

    path: tuple[str, ...]
    text: str
    kind: Kind = field(compare=False)

    @classmethod
    def to(cls, path: tuple[str, ...], value: Any, kind: Kind) -> ValueChange:
        return cls(path, json.dumps(value, separators=(",", ":")), kind)

    @property
    def value(self) -> Any:
        """A copy of the value."""
        return json.loads(self.text)


ValueChanges = tuple[ValueChange, ...]


def apply(values: Mapping[str, Any], changes: Iterable[ValueChange]) -> dict[str, Any]:
    """Return a copy of `values` with the changes merged in, parents first."""
    parents_first = sorted(changes, key=lambda change: len(change.path))
    return with_values(values, ((change.path, change.value) for change in parents_first))


def format_options(changes: Iterable[ValueChange]) -> str:
    """Return the options that make Helm apply the changes.

    Example:
        >>> format_options([ValueChange.to(("tls", "enabled"), True, Kind.SWITCH)])
        '--set tls.enabled=true'
    """
    options: dict[str, list[str]] = {"--set": [], "--set-string": [], "--set-json": []}
    for change in sorted(changes, key=lambda change: len(change.path)):
        key = ".".join(re.sub(r"[.,=\[\\]", r"\\\g<0>", step) for step in change.path)
        value = change.value
        if isinstance(value, bool | None):
            options["--set"].append(f"{key}={change.text}")
        elif not isinstance(value, str) or "\n" in value:
            # `--set-json` turns numbers into floats, as a values file does.
            options["--set-json"].append(f"{key}={change.text}")
        elif _TYPED_BY_HELM.fullmatch(value):
            options["--set-string"].append(f"{key}={value}")
        else:
            options["--set"].append(f"{key}=" + re.sub(r"[,{\\]", r"\\\g<0>", value))

    return " ".join(
        f"{option} {shlex.quote(','.join(items))}" for option, items in options.items() if items
    )


def is_generated(case: str) -> bool:
    """Return whether a case name, or a waiver's pattern for one, refers to a generated case."""
    return "--set" in case


def without_guesses(changes: Iterable[ValueChange]) -> ValueChanges:
    """Return the changes whose values are known to have the right shape."""
    return tuple(change for change in changes if change.kind is not Kind.GUESS)


def fewest(
    changes: ValueChanges, suspects: Collection[ValueChange], fails: Callable[[ValueChanges], bool]
) -> ValueChanges:
    """Return a minimal subset of `changes` for which `fails` is still true.

    Try the `suspects` first, together with the switches above them, such as `ingress.enabled` for
    `ingress.host`. Prefer subsets without guesses.
    """
    if fails(()):
        return ()

    suspects = set(suspects)
    parents = {change.path[:depth] for change in suspects for depth in range(len(change.path))}
    likely = [
        change
        for change in changes
        if change in suspects
        or (change.path[-1] in FEATURE_SWITCHES and change.path[:-1] in parents)
    ]
    subsets = (without_guesses(likely), without_guesses(changes), likely)
    return shrink(changes, fails, subsets)


def shrink[Item](
    items: Sequence[Item],
    still_fails: Callable[[tuple[Item, ...]], bool],
    suspects: Iterable[Sequence[Item]] = (),
) -> tuple[Item, ...]:
    """Return a minimal subset of `items` that still fails, by dropping ever smaller chunks.

    `suspects` are subsets to try first.

    Example:
        >>> shrink(range(100), lambda numbers: 7 in numbers and 70 in numbers)
        (7, 70)
    """
    kept = tuple(items)
    for subset in map(tuple, suspects):
        if 0 < len(subset) < len(kept) and still_fails(subset):
            kept = subset
            break

    size = len(kept)
    while size > 1:
        size = (min(size, len(kept)) + 1) // 2
        # Drop chunks from the end first: the switches come first, and other changes depend on them.
        for start in reversed(range(0, len(kept), size)):
            rest = kept[:start] + kept[start + size :]
            if rest and still_fails(rest):
                kept = rest
    return kept
