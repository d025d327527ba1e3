"""Rendering a case into snapshot files."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Any, NamedTuple
lazy from hashlib import sha256

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.masks import masked, matching_paths
from chartproof.chart.rendering.pinning import Draw, render_pinned
from chartproof.chart.rendering.render import render
from chartproof.errors import ChartproofError
from chartproof.kubernetes.crds import CRD
from chartproof.paths import dig, map_scalars
from chartproof.testing.snapshots.downloads import Downloads
from chartproof.testing.snapshots.files import CRDS, NOTES, Text, Texts
from chartproof.testing.snapshots.identity import Identity, group_by_file
from chartproof.testing.snapshots.versions import without_app_version_label, without_version_labels
from chartproof.testing.snapshots.writer import to_yaml

_MAX_SCHEMA_LINES = 200

Reread = Callable[[Manifest], Manifest]
"""Replaces a rendered document before it is serialized."""


def render_case(
    chart: Chart,
    case: Case,
    app_version: str = "",
    draw: Draw | None = None,
    downloads: Downloads | None = None,
    reread: Reread | None = None,
) -> Texts:
    """Return a case's snapshots by file name. A case that fails as expected has none.

    Objects with the same file name become documents in that file. A version label that equals
    `app_version` becomes a placeholder, and a `draw` gives random functions fixed results. The
    long files and version labels of `downloads` become placeholders too. Raises the same errors as
    `render`, ManifestError, or ChartproofError if an expected failure doesn't occur.
    """
    if case.expected_failure is not None:
        _check_failure(chart, case)
        return {}

    if draw:
        release = render_pinned(chart, case.values, case.options, draw)
    else:
        release = render(chart, case.values, case.options)

    def serialize(documents: Sequence[Manifest]) -> list[_Serialized]:
        read = map(reread, documents) if reread else documents
        return [
            entry for it in read for entry in _serialize(it, case.masks, app_version, downloads)
        ]

    objects = serialize(release.documents)
    files = group_by_file(objects, [entry.identity for entry in objects])
    snapshots = {
        f"{name}.yaml": _snapshot("---\n".join(entry.text for entry in group), group)
        for name, group in files.items()
    }
    if crds := serialize(release.crds):
        snapshots[CRDS] = _digests(crds)
    if notes := release.notes.strip():
        snapshots[NOTES] = Text("\n".join([*notes.splitlines(), ""]), ["NOTES.txt"])
    return snapshots


def _check_failure(chart: Chart, case: Case) -> None:
    """Raise ChartproofError unless a case fails as it expects."""
    failure = None
    try:
        render_case(chart, replace(case, expected_failure=None, masks=()))
    except ChartproofError as error:
        failure = str(error)

    if mismatch := case.failure_mismatch(failure):
        raise ChartproofError(mismatch)


class _Serialized(NamedTuple):
    identity: Identity
    template: str
    text: str
    masked: Sequence[tuple[Mask, str]]


def _snapshot(text: str, objects: Sequence[_Serialized]) -> Text:
    paths = [path for entry in objects for path in entry.masked]
    return Text(text, [entry.template for entry in objects], paths)


def _digests(crds: Sequence[_Serialized]) -> Text:
    """List the CRDs in crds/ by digest. A full snapshot would only copy these static files."""
    lines = {f"{crd.identity.name} {sha256(crd.text.encode()).hexdigest()}\n" for crd in crds}
    return _snapshot("".join(sorted(lines)), crds)


@lru_cache(maxsize=16_384)
def _serialize(
    document: Manifest, masks: tuple[Mask, ...], app_version: str, downloads: Downloads | None
) -> tuple[_Serialized, ...]:
    """Serialize a document's objects. Cached, because cases render mostly the same documents."""
    serialized = []
    for manifest in document.objects():
        body = masked(manifest, masks)
        if downloads:
            body = map_scalars(body, downloads.abbreviate)

        if downloads and (metadata := downloads.metadata_of(manifest)):
            body = without_version_labels(body, metadata)
        elif app_version:
            body = without_app_version_label(body, app_version)

        if manifest.kind == CRD and isinstance(versions := dig(body, "spec", "versions"), list):
            body = {**body, "spec": {**body["spec"], "versions": [*map(_shortened, versions)]}}
        if body:
            identity = Identity.from_manifest(manifest, masks)
            paths = [*matching_paths(manifest, masks)]
            serialized.append(_Serialized(identity, manifest.template, to_yaml(body), paths))
    return tuple(serialized)


def _shortened(version: Any) -> Any:
    """Return a CRD's version, with a digest in place of a schema that is too long to review."""
    schema = dig(version, "schema", "openAPIV3Schema")
    text = to_yaml(schema) if isinstance(schema, dict) else ""
    if text.count("\n") <= _MAX_SCHEMA_LINES:
        return version

    digest = f"sha256:{sha256(text.encode()).hexdigest()}"
    return {**version, "schema": {**version["schema"], "openAPIV3Schema": digest}}
