"""The switches (booleans) and enums among a chart's values, and how to flip each."""

import re
import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.values import paths
from chartproof.chart.values_schema import known_keys, node_at
from chartproof.paths import FieldPath, dig, fields

Choice = bool | int | str
Flip = tuple[tuple[FieldPath, Choice], ...]
"""Assignments: the switches of a value's parents, outermost first, and then the value itself."""

FEATURE_SWITCHES = ("enabled", "enable", "create")
"""The keys that, by convention, turn on the map that they are in."""

_VALUE = r"\(?\s*[$\w.]{0,40}?\.Values\.(?P<path>[\w.]+)(?:\s*\|[^()}]{0,80}\)|\s*\))?"
_COMPARISONS = (
    re.compile(rf'\b(?:eq|ne)\s+{_VALUE}(?P<literals>(?:\s+"[^"\\\n]*")+)'),
    re.compile(rf'\b(?:eq|ne)\s+(?P<literals>"[^"\\\n]*")\s+{_VALUE}'),
)
_LITERAL = re.compile(r'"([^"]*)"')
_TYPED_BY_HELM = re.compile(r"true|false|null|0|-?[1-9]\d*", re.IGNORECASE)


def flips_of(chart: Chart, values: Mapping[str, Any]) -> list[Flip]:
    """Return a flip for each other choice of each switch and enum, shortest first.

    `values` are the chart's own defaults, merged with those of a case.
    """
    flips = [
        (*_parent_switches(values, path), (path, choice))
        for path, choice in _choices(chart, values)
        if choice != dig(values, *path)
    ]
    return sorted(dict.fromkeys(flips), key=len)


def format_flip(flip: Flip) -> str:
    """Return the options that make Helm apply a flip, such as `--set tls.enabled=true`."""
    plain: list[str] = []
    strings: list[str] = []
    for path, choice in flip:
        key = ".".join(re.sub(r"[.,=\[\\]", r"\\\g<0>", str(step)) for step in path)
        if not isinstance(choice, str):
            plain.append(f"{key}={str(choice).lower()}")
        elif _TYPED_BY_HELM.fullmatch(choice):
            strings.append(f"{key}={choice}")
        else:
            plain.append(f"{key}=" + re.sub(r"[,{\\]", r"\\\g<0>", choice))

    options = {"--set": plain, "--set-string": strings}
    return " ".join(
        f"{option} {shlex.quote(','.join(items))}" for option, items in options.items() if items
    )


def own_templates(chart: Chart) -> list[str]:
    """Return the source of the chart's templates, without those of its subcharts."""
    folder = f"{chart.name}/templates/"
    return [text for name, text in chart.templates.items() if name.startswith(folder)]


def _choices(chart: Chart, values: Mapping[str, Any]) -> Iterator[tuple[FieldPath, Choice]]:
    for path, value in paths(values):
        if isinstance(value, bool):
            yield path, not value
    yield from _schema_choices(chart.schema or {}, values)
    for path, literal in _compared_literals(chart):
        # Only a value that users can discover: `eq` also guards against obsolete keys.
        is_declared = path[-1] in fields(values, *path[:-1])
        if is_declared and isinstance(dig(values, *path), str | None):
            yield path, literal


def _schema_choices(
    schema: Mapping[str, Any], values: Mapping[str, Any]
) -> Iterator[tuple[FieldPath, Choice]]:
    maps = [path for path, value in paths(values) if isinstance(value, dict)]
    for parent in [(), *maps]:
        for key in known_keys(schema, parent):
            path = (*parent, key)
            node = node_at(schema, path)
            if node.get("type") == "boolean":
                yield path, not dig(values, *path)
            if isinstance(enum := node.get("enum"), list):
                yield from ((path, choice) for choice in enum if isinstance(choice, Choice))


def _compared_literals(chart: Chart) -> Iterator[tuple[FieldPath, str]]:
    """Yield each value that a template compares with a string, and that string."""
    source = "\n".join(own_templates(chart))
    for pattern in _COMPARISONS:
        for comparison in pattern.finditer(source):
            path = tuple(comparison["path"].split("."))
            for literal in filter(None, _LITERAL.findall(comparison["literals"])):
                yield path, literal


def _parent_switches(
    values: Mapping[str, Any], path: FieldPath
) -> Iterator[tuple[FieldPath, bool]]:
    for depth in range(len(path)):
        for key in FEATURE_SWITCHES:
            switch = (*path[:depth], key)
            if switch != path and dig(values, *switch) is False:
                yield switch, True
