"""Passing `--set` integers to templates as int64, like the Helm CLI.

The SDK takes values as JSON, which makes every number a float64. We add a template that runs first
and converts them back.
"""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from chartproof.chart.helm.archive import add_file
from chartproof.paths import fields, leaves, map_scalars

# Helm renders the deepest path first: see sortTemplates in pkg/engine/engine.go.
_FILE = "templates/" + "0/" * 30 + "int64.txt"

# Every subchart has its own copy of the global values, so this template converts each copy.
_GLOBAL = """
{{ define "chartproof.global" }}%s{{ range . }}{{ if kindIs "map" . }}{{ if hasKey . "global" }}
{{ template "chartproof.global" . }}{{ end }}{{ end }}{{ end }}{{ end }}
{{ template "chartproof.global" .Values }}"""


class Int64(int):
    """An integer from `--set`."""


def mark_integers(parsed: dict[str, Any]) -> dict[str, Any]:
    """Convert every integer in a parsed `--set` expression to Int64."""
    return dict(map_scalars(parsed, lambda _, value: Int64(value) if type(value) is int else value))


def contains_int64(values: Any) -> bool:
    """Return whether `values` contain an Int64."""
    return any(isinstance(value, Int64) for _, value in leaves(values))


def add_conversion(archive: bytes, values: Mapping[str, Any]) -> bytes:
    """Add the conversion template to an archive, if `values` need it."""
    if not contains_int64(values):
        return archive

    script = "".join(_set_actions(values, ".Values"))
    if shared := "".join(_set_actions(fields(values, "global"), '(index . "global")')):
        script += _GLOBAL % shared
    return add_file(archive, _FILE, script.encode())


def is_conversion(name: str) -> bool:
    """Return whether `name` is the conversion template."""
    return name.endswith(f"/{_FILE}")


def _set_actions(value: Any, parent: str) -> Iterator[str]:
    """Yield template actions that replace each Int64, or the whole list that contains it."""
    children = value.items() if isinstance(value, Mapping) else enumerate(value)
    for key, item in children:
        child = f"(index {parent} {json.dumps(key, ensure_ascii=False)})"
        if isinstance(item, Mapping | list):
            yield from _set_actions(item, child)
        if isinstance(value, Mapping) and isinstance(item, Int64 | list) and contains_int64(item):
            name = json.dumps(key, ensure_ascii=False)
            yield f"{{{{ $_ := set {parent} {name} {_as_expression(item, child)} }}}}"


def _as_expression(value: Any, parent: str) -> str:
    if isinstance(value, Int64):
        return f"(int64 {value})"
    if isinstance(value, list):
        items = (
            _as_expression(item, f"(index {parent} {index})") for index, item in enumerate(value)
        )
        return f"(list {' '.join(items)})"
    return parent
