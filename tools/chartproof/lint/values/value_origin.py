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
    given = dict(_strings(release.values))
    origins = {mention: _containing(given, mention[2]) for mention in mentions}
    if unexplained := [mention for mention, paths in origins.items() if not paths]:
        origins |= _trace(release, unexplained)
    return {mention: format_path(paths[0]) for mention, paths in origins.items() if paths}


def _trace(release: Release, mentions: list[Mention]) -> dict[Mention, list[FieldPath]]:
    """Add a marker to each value that may supply a name, and see which shows in the field."""
    sources = _possible_sources(release, [name for _, _, name in mentions])
    # If the chart refuses the marked values, fall back to the values that contain the name.
    origins = {mention: _containing(sources[mention[2]], mention[2]) for mention in mentions}

    marked: dict[FieldPath, str] = {}
    for manifest, field, name in mentions:
        for path, text in sources[name].items():
            if path in origins[manifest, field, name]:
                marked[path] = marked.get(path, text).replace(name, name + _marker(path))
            elif name and "{{" in text and "\n" not in text.strip():
                marked.setdefault(path, text + _marker(path))
    if not marked:
        return {}

    with suppress(ChartproofError, LookupError):
        values = map_scalars(merge(release.all_values, release.values), marked.get)
        changed = render(release.chart.without_schema, values, release.options)
        for manifest, field, name in mentions:
            text = text_at(changed.get(manifest.kind, manifest.name), field)
            shown = [path for path in marked if path in sources[name] and _marker(path) in text]
            origins[manifest, field, name] = shown
    return origins


def _possible_sources(release: Release, names: list[str]) -> dict[str, dict[FieldPath, str]]:
    """Return the values that may supply each name.

    A name that contains the release name belongs to the chart, even if a default builds it. So only
    the case's own values are searched for such a name, unless a default spells the name out.
    """
    given, merged = dict(_strings(release.values)), dict(_strings(release.all_values))
    built = {it for it in names if release.options.release in it and not _containing(merged, it)}
    return {name: given if name in built else merged for name in names}


def _containing(strings: Mapping[FieldPath, str], name: str) -> list[FieldPath]:
    """Return the paths of the strings that have `name` as a whole word."""
    word = rf"(?<![\w-]){re.escape(name)}(?![\w-])"
    candidates = [path for path, text in strings.items() if name and name in text]
    return [path for path in candidates if re.search(word, strings[path])]


def _strings(values: Mapping[str, Any]) -> Iterator[tuple[FieldPath, str]]:
    """Yield each string value with its path, except `nameOverride` and `fullnameOverride`.

    Those two name the chart's own objects, not objects outside the release.
    """
    for path, text in leaves(values):
        if isinstance(text, str) and path != ("nameOverride",) and path[-1] != "fullnameOverride":
            yield path, text


def _marker(path: FieldPath) -> str:
    return f"-given{crc32(format_path(path).encode()):08x}"
