"""Finding out whether a name comes from the values or from the chart.

A name from the values, such as an existing Secret, may refer to something outside the release.
To trace it, we append a marker to each candidate value, render again, and look at the field.
A default that builds a name from the release name with `tpl` counts as the chart's own.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release, cached_per_release
from chartproof.chart.render import render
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
    candidates = {it: dict(_candidates(release, it[2])) for it in mentions}
    changes = {at: text for own_changes in candidates.values() for at, text in own_changes.items()}
    marked_release = _render(release, changes) if changes else None
    origins = {}
    for mention, own_changes in candidates.items():
        at = _marked_path(release, _text(marked_release, mention))
        if not own_changes:
            continue
        if at not in own_changes:
            at = _trace(release, mention, own_changes)
        if not at:
            continue
        is_default = dig(release.values, *at) is None
        if not (is_default and release.options.release in mention[2]):
            origins[mention] = format_path(at)
    return origins


def _trace(release: Release, mention: Mention, changes: Changes) -> FieldPath | None:
    for attempt in (changes, *({at: text} for at, text in changes.items())):
        text = _text(_render(release, attempt), mention)
        if at := _marked_path(release, text):
            return at
        if attempt is changes and text == text_at(*mention[:2]):
            break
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
    return dig([at for at, _ in _strings(release)], int(marker[1])) if marker else None


def _render(release: Release, changes: Changes) -> Release | None:
    values = _with_changes(merge(release.all_values, release.values), changes)
    with suppress(ChartproofError):
        return render(release.chart.without_schema, values, release.options)
    return None


def _text(release: Release | None, mention: Mention) -> str:
    manifest, path, _ = mention
    with suppress(ChartproofError, LookupError):
        return text_at(release.get(manifest.kind, manifest.name), path) if release else ""
    return ""


def _with_changes(values: Any, changes: Changes, path: FieldPath = ()) -> Any:
    """Return a copy of `values` with the changes applied."""
    if isinstance(values, dict):
        return {key: _with_changes(it, changes, (*path, key)) for key, it in values.items()}
    if isinstance(values, list):
        return [_with_changes(it, changes, (*path, index)) for index, it in enumerate(values)]
    return changes.get(path, values)
