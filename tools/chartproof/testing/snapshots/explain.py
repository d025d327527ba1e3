"""Explaining why a case doesn't match its snapshots."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from os.path import relpath
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.names import without_checksum
from chartproof.kubernetes.redaction import collect_secrets
from chartproof.paths import FieldPath, format_path, indexed
from chartproof.testing.snapshots.files import CRDS, Texts
from chartproof.testing.snapshots.hidden_lines import find_hidden, with_hidden
from chartproof.testing.snapshots.identity import by_file_name
from chartproof.testing.snapshots.report import SnapshotChange
from chartproof.text_diff import NEW, OLD, Line, cut_long_lines, edits

_MAX_CAUSES = 5
_MAX_TRACED_LINES = 1000
"""The longest object whose changed fields are traced to their template lines.

Tracing parses the object many times, which takes minutes for a large CRD.
"""
_CRD_ADVICE = ("To see how, run git diff. For a packaged subchart, compare `helm show crds`.",)
_CHECKSUM = re.compile(r"(?<=: )'?[0-9a-f]{16,}'?$")
_CHECKSUM_VARIABLE = re.compile(r"\benv\[\w*checksum\w*\]\.value$", re.IGNORECASE)
_OBJECT_NAME = re.compile(r"^metadata:\n  name: (.+)", re.MULTILINE)
_VALUE = re.compile(r"\.Values((?:\.\w+)+)")


def explain(
    chart: Chart, case: Case, approved: Mapping[str, bytes], rendered: Texts, start: Path
) -> Iterator[SnapshotChange]:
    """Yield each difference between the `approved` and the `rendered` snapshots.

    For the first few differences in a file, also name the template line that renders the field.
    """
    # This render only locates the fields, so it needs no real keys, which take seconds to generate.
    release = render_pinned(chart, case.values, case.options, FIXED)
    manifests = by_file_name(release.manifests, case.masks)
    renames = dict(_renames(approved, rendered))
    written_masks = [mask for mask in case.masks if mask.node]
    secrets = collect_secrets(
        [release], written_masks, [case.values] if case.is_environment else ()
    )

    for file, new in rendered.items():
        old = approved.get(file, b"").decode(errors="replace")
        if not old:
            yield SnapshotChange("no snapshot yet", (file,), file, new.templates)
            continue
        if file == CRDS:
            yield from _crd_changes(old, new.text, release)
            continue

        objects = manifests.get(file.removesuffix(".yaml"), [])
        is_traceable = len(objects) == 1 and objects[0].text.count("\n") <= _MAX_TRACED_LINES
        found = [
            (path, diff, _identify(path, diff, renames)) for path, diff in edits(old, new.text)
        ]
        places = Counter(edit for _, _, edit in found)

        kind = objects[0].kind if objects else ""
        shown = {line.text for _, diff, _ in found for line in diff}
        hidden = find_hidden(kind, old, shown, secrets)
        hidden |= find_hidden(kind, new.text, shown, secrets)
        for number, (path, diff, edit) in enumerate(found):
            lines = [*map(str, cut_long_lines([*with_hidden(diff, hidden)]))]
            adds_lines = any(line.mark == NEW for line in diff)
            is_traced = adds_lines and is_traceable and number < _MAX_CAUSES
            if is_traced and (source := cause(objects[0], path, start)):
                lines.append(f"{format_path(path)} is from {source}")
            yield SnapshotChange("changed", edit, file, new.templates, lines, places[edit])


def _crd_changes(old: str, new: str, release: Release) -> Iterator[SnapshotChange]:
    """Yield a change for each CRD in crds/ that is added, removed or has another digest."""
    old_lines, new_lines = set(old.splitlines()), set(new.splitlines())
    before = {line.rpartition(" ")[0] for line in old_lines - new_lines}
    after = {line.rpartition(" ")[0] for line in new_lines - old_lines}

    for name in sorted(after):
        files = [crd.template for crd in release.crds if crd.name == name]
        if name in before:
            yield SnapshotChange("changed CRD", (), name, files, _CRD_ADVICE)
        else:
            yield SnapshotChange("new CRD", (), name, files)
    yield from (SnapshotChange("removed CRD", (), name) for name in sorted(before - after))


def _renames(approved: Mapping[str, bytes], rendered: Texts) -> Iterator[tuple[str, str]]:
    """Yield the old and the new name of each object whose name ends in a new checksum."""
    for file, snapshot in rendered.items():
        old_names = _OBJECT_NAME.findall(approved.get(file, b"").decode(errors="replace"))
        new_names = _OBJECT_NAME.findall(snapshot.text)
        for old, new in zip(old_names, new_names, strict=False):
            # A date or an account number has only digits, and the log must show each such change.
            are_numbers = all(name.rpartition("-")[2].isdigit() for name in (old, new))
            if old != new and without_checksum(old) == without_checksum(new) and not are_numbers:
                yield old, new


def _only_renames(diff: Sequence[Line], renames: Mapping[str, str]) -> bool:
    """Return whether an edit only replaces old names of objects with their new names."""
    removed = [line.text for line in diff if line.mark == OLD]
    for old, new in renames.items():
        removed = [text.replace(old, new) for text in removed]
    return removed == [line.text for line in diff if line.mark == NEW]


def _identify(path: FieldPath, diff: Sequence[Line], renames: Mapping[str, str]) -> tuple[str, ...]:
    """Return a key that is equal for the same edit in two objects: its field and changed lines.

    All edits that only apply `renames` get one key, because one changed value renames many hooks.
    """
    if "image" not in path and _only_renames(diff, renames):
        return ("a checksum in a name",)

    lines = [str(line) for line in diff if line.mark in (OLD, NEW)]
    # Ignore checksums: one edit of a ConfigMap gives each case a different checksum.
    if "annotations" in path or _CHECKSUM_VARIABLE.search(format_path(path)):
        lines = [_CHECKSUM.sub("", line) for line in lines]

    # Ignore a container's name, which often differs between objects. Keep the names of other list
    # items, such as environment variables.
    steps = [step for parent, step in pairwise(("", *path)) if parent != "containers"]
    return (format_path(tuple(steps)), *lines)


def cause(manifest: Manifest, path: FieldPath, start: Path) -> str | None:
    """Describe the template line that renders a field and the values it reads, or return None.

    `path` is the field's path, with list items by name. The file is shown relative to `start`.
    """
    if not path or path[0] not in manifest.body:
        return None

    file, line = manifest.origin(indexed(path, manifest.body))
    if line is None:
        return None

    lines = manifest.chart.template_at(file).splitlines()
    text = lines[line - 1] if line <= len(lines) else ""

    values = dict.fromkeys(match.removeprefix(".") for match in _VALUE.findall(text))
    reads = f", reads values at {', '.join(values)}" if values else ""
    return f"{relpath(file, start)}:{line}{reads}"
