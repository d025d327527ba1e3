"""Finding out whether a name comes from the values or from the chart.

A name from the values, such as an existing Secret, may refer to something outside the release.
To trace it, we append a marker to each candidate value, render again, and look at the field.
A default that builds a name from the release name with `tpl` counts as the chart's own.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, cached_per_release
from chartproof.chart.rendering.render import render
from chartproof.chart.values import merge
from chartproof.errors import ChartproofError
from chartproof.kubernetes.texts import text_at
from chartproof.paths import FieldPath, dig, format_path, leaves

Mention = tuple[Manifest, FieldPath, str]
"""An object, one of its fields, and a name in that field."""
Changes = Mapping[FieldPath, str]

_MARKER = re.compile(r"-given(\d+)z")


def origins_of(release: Release, *mentions: Mention) -> dict[Mention, str]:
    """Return the path of the value behind each name that comes from the values.

    One render usually traces them all. Otherwise, retry name by name, then value by value.
    """
    candidates = {mention: dict(_candidates(release, mention[2])) for mention in mentions}
    all_changes = {at: text for changes in candidates.values() for at, text in changes.items()}
    if not all_changes:
        return {}

    marked_release = _render(release, all_changes)
    origins = {}
    for mention, changes in candidates.items():
        if not changes:
            continue

        path = _marked_path(release, _text_in(marked_release, mention))
        if path not in changes:
            path = _trace(release, mention, changes)
        if not path:
            continue

        _, _, name = mention
        is_default = dig(release.values, *path) is None
        if not (is_default and release.options.release in name):
            origins[mention] = format_path(path)
    return origins


def _trace(release: Release, mention: Mention, changes: Changes) -> FieldPath | None:
    """Mark all of one name's candidates at once, and then each one alone."""
    manifest, field, _ = mention
    text = _text_in(_render(release, changes), mention)
    if path := _marked_path(release, text):
        return path
    if text == text_at(manifest, field):
        return None

    for at, marked in changes.items():
        text = _text_in(_render(release, {at: marked}), mention)
        if path := _marked_path(release, text):
            return path
    return None


@cached_per_release
def _strings(release: Release) -> list[tuple[FieldPath, str]]:
    return [(at, text) for at, text in leaves(release.all_values) if isinstance(text, str)]


def _candidates(release: Release, name: str) -> Iterator[tuple[FieldPath, str]]:
    """Yield a marked copy of each value that contains the name or is a one-line template."""
    for index, (at, text) in enumerate(_strings(release) if name else ()):
        if name in text:
            yield at, text.replace(name, f"{name}-given{index}z")
        elif "{{" in text and "\n" not in text.strip():
            yield at, f"{text}-given{index}z"


def _marked_path(release: Release, text: str) -> FieldPath | None:
    """Return the path of the value whose marker is in `text`."""
    marker = _MARKER.search(text)
    if marker is None:
        return None
    paths = [path for path, _ in _strings(release)]
    index = int(marker[1])
    return paths[index] if index < len(paths) else None


def _render(release: Release, changes: Changes) -> Release | None:
    values = _with_changes(merge(release.all_values, release.values), changes)
    with suppress(ChartproofError):
        return render(release.chart.without_schema, values, release.options)
    return None


def _text_in(release: Release | None, mention: Mention) -> str:
    if release is None:
        return ""
    manifest, path, _ = mention
    with suppress(ChartproofError, LookupError):
        return text_at(release.get(manifest.kind, manifest.name), path)
    return ""


def _with_changes(values: Any, changes: Changes, path: FieldPath = ()) -> Any:
    """Return a copy of `values` with the changes applied."""
    if isinstance(values, dict):
        return {key: _with_changes(value, changes, (*path, key)) for key, value in values.items()}
    if isinstance(values, list):
        return [_with_changes(value, changes, (*path, index)) for index, value in enumerate(values)]
    return changes.get(path, values)
