"""Finding out whether a name in a rendered object comes from the values or from the chart.

A name from the values, such as an existing Secret, may refer to something outside the release. If a
case's own values contain the name, it comes from there. The chart's defaults are less clear: one
may contain the name by chance, or build it with `tpl`. So we add a marker to each such value,
render again, and look for the marker in the field.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any
from zlib import crc32

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.chart.values import merge
from chartproof.errors import ChartproofError
from chartproof.kubernetes.texts import text_at
from chartproof.paths import FieldPath, format_path, leaves, map_scalars

Mention = tuple[Manifest, FieldPath, str]
"""An object, one of its fields, and a name in that field."""


def origins_of(release: Release, *mentions: Mention) -> dict[Mention, str]:
    """Return the path of the value behind each name that comes from the values."""
    paths = {mention: _value_containing(release.values, mention[2]) for mention in mentions}
    paths |= _trace(release, [mention for mention, path in paths.items() if not path])
    return {mention: format_path(path) for mention, path in paths.items() if path}


def _trace(release: Release, mentions: list[Mention]) -> dict[Mention, FieldPath | None]:
    """Add a marker to each value that may supply a name, and see which shows in the field."""
    marked: dict[FieldPath, str] = {}
    for _, _, name in mentions:
        for path, text in _strings(_possible_sources(release, name)):
            if _has_word(text, name):
                marked[path] = marked.get(path, text).replace(name, name + _marker(path))
            elif name and "{{" in text and "\n" not in text.strip():
                marked.setdefault(path, text + _marker(path))
    if not marked:
        return {}

    # If the chart refuses the marked values, fall back to the first value that contains the name.
    paths = {
        (manifest, field, name): _value_containing(_possible_sources(release, name), name)
        for manifest, field, name in mentions
    }
    with suppress(ChartproofError, LookupError):
        values = map_scalars(merge(release.all_values, release.values), marked.get)
        changed = render(release.chart.without_schema, values, release.options)
        for manifest, field, name in mentions:
            text = text_at(changed.get(manifest.kind, manifest.name), field)
            sources = dict(_strings(_possible_sources(release, name)))
            shown = (path for path in marked if path in sources and _marker(path) in text)
            paths[manifest, field, name] = next(shown, None)
    return paths


def _possible_sources(release: Release, name: str) -> Mapping[str, Any]:
    """Return the values that may supply `name`.

    A name that contains the release name belongs to the chart, even if a default builds it. So only
    the case's own values are searched for such a name, unless a default spells the name out.
    """
    is_built = release.options.release in name and not _value_containing(release.all_values, name)
    return release.values if is_built else release.all_values


def _value_containing(values: Mapping[str, Any], name: str) -> FieldPath | None:
    return next((path for path, text in _strings(values) if _has_word(text, name)), None)


def _strings(values: Mapping[str, Any]) -> Iterator[tuple[FieldPath, str]]:
    """Yield each string value with its path, except `nameOverride` and `fullnameOverride`.

    Those two name the chart's own objects, not objects outside the release.
    """
    for path, text in leaves(values):
        if isinstance(text, str) and path != ("nameOverride",) and path[-1] != "fullnameOverride":
            yield path, text


def _has_word(text: str, name: str) -> bool:
    return bool(name and name in text and re.search(rf"(?<![\w-]){re.escape(name)}(?![\w-])", text))


def _marker(path: FieldPath) -> str:
    return f"-given{crc32(format_path(path).encode()):08x}"
