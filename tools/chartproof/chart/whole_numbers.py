"""Passing `--set` integers to templates as int64, like the Helm CLI.

The SDK takes values as JSON, which makes every number a float64. We add a template that runs first
and converts them back.
"""

import json
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Any

from chartproof.chart.archive import pack_files, unpack_files
from chartproof.paths import fields, leaves

# Helm renders the deepest path first: see sortTemplates in pkg/engine/engine.go.
_FILE = "templates/" + "0/" * 30 + "int64.txt"

# Every subchart has its own copy of the global values.
_GLOBAL = """
{{ define "chartproof.global" }}%s{{ range . }}{{ if kindIs "map" . }}{{ if hasKey . "global" }}
{{ template "chartproof.global" . }}{{ end }}{{ end }}{{ end }}{{ end }}
{{ template "chartproof.global" .Values }}"""


class Int64(int):
    """An integer from `--set`."""


def typed(found: Any) -> Any:
    """Convert every integer in a parsed `--set` expression to Int64."""
    if isinstance(found, dict):
        return {key: typed(value) for key, value in found.items()}
    if isinstance(found, list):
        return [typed(value) for value in found]
    return Int64(found) if type(found) is int else found


def holds_int64(values: Any) -> bool:
    """Return whether `values` contain an Int64."""
    return any(isinstance(value, Int64) for _, value in leaves(values))


def keeping(archive: bytes, values: Mapping[str, Any]) -> bytes:
    """Add the conversion template to an archive, if `values` need it."""
    if not holds_int64(values):
        return archive
    script = "".join(_settings(values, ".Values"))
    if shared := "".join(_settings(fields(values, "global"), '(index . "global")')):
        script += _GLOBAL % shared
    return _with(archive, script)


def own(name: str) -> bool:
    """Return whether `name` is the conversion template."""
    return name.endswith(f"/{_FILE}")


@lru_cache(maxsize=16)
def _with(archive: bytes, script: str) -> bytes:
    files = unpack_files(archive)
    top = next(iter(files)).partition("/")[0]
    return pack_files([*files.items(), (f"{top}/{_FILE}", script.encode())])


def _settings(value: Any, place: str) -> Iterator[str]:
    """Yield an action that sets each integer, or the list that contains it."""
    inner = value.items() if isinstance(value, Mapping) else enumerate(value)
    for key, item in inner:
        at = f"(index {place} {json.dumps(key, ensure_ascii=False)})"
        if isinstance(item, Mapping | list):
            yield from _settings(item, at)
        if isinstance(value, Mapping) and isinstance(item, Int64 | list) and holds_int64(item):
            name = json.dumps(key, ensure_ascii=False)
            yield f"{{{{ $_ := set {place} {name} {_written(item, at)} }}}}"


def _written(value: Any, place: str) -> str:
    if isinstance(value, Int64):
        return f"(int64 {value})"
    if isinstance(value, list):
        items = (_written(item, f"(index {place} {at})") for at, item in enumerate(value))
        return f"(list {' '.join(items)})"
    return place
