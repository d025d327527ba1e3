"""Custom resources and their CustomResourceDefinitions."""

from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any

from chartproof.chart.rendering.manifest import Manifest, ManifestError
from chartproof.chart.rendering.release import Release, cached_per_release
from chartproof.errors import nearest
from chartproof.paths import dig, each, fields
lazy from chartproof.kubernetes.schemas import Violation, group_of, schemas_of
lazy from chartproof.kubernetes.structural import validate_structural

CRD = "CustomResourceDefinition"
Definition = dict[str, Any]
"""The `spec` of a CRD."""


@cached_per_release
def custom_resources(release: Release) -> Iterator[Manifest]:
    """Yield the objects whose API group isn't built in."""
    schemas = schemas_of(release)
    for manifest in release.manifests:
        if manifest.kind and not schemas.is_built_in(manifest.api_version):
            yield manifest


def definition_of(release: Release, resource: Manifest) -> Definition | None:
    """Return a resource's CRD from the templates, crds/ or the chart's `extra_crds`, or None."""
    group = group_of(resource.api_version)
    extra = (Manifest("--crds", text, release.chart) for text in release.chart.extra_crds)
    for document in (*release.of_kind(CRD), *release.crds, *extra):
        if not _may_define(document.text, group, resource.kind):
            continue
        for spec in _definitions(document):
            if spec.get("group") == group and dig(spec, "names", "kind") == resource.kind:
                return spec
    return None


@lru_cache(maxsize=4096)
def _may_define(text: str, group: str, kind: str) -> bool:
    """CRDs are large, so parse only those that can match, and search each of them only once."""
    return group in text and kind in text


def parsed_objects(document: Manifest) -> list[Manifest]:
    """Parse a document. Raises ManifestError."""
    return _parse(document, document.chart.path)


@lru_cache(maxsize=256)
def _parse(document: Manifest, _chart: Path) -> list[Manifest]:
    """Parse a document once, although every case's release has its own copy of crds/.

    `_chart` is only part of the cache key. An equal document of another chart needs its own entry,
    because it points to a different file.
    """
    return [manifest for manifest in document.objects() if manifest.body]


def _definitions(document: Manifest) -> list[Definition]:
    try:
        bodies = [manifest.body for manifest in parsed_objects(document) if manifest.kind == CRD]
    except ManifestError:
        return []  # Skip an invalid CRD. `unchecked_kinds` then reports its kinds.
    current = (body for body in bodies if body.get("apiVersion") == "apiextensions.k8s.io/v1")
    return [fields(body, "spec") for body in current]


def validate_resource(definition: Definition, resource: Manifest) -> Iterator[Violation]:
    """Validate a custom resource against its CRD."""
    name = resource.api_version.rpartition("/")[2]
    served = {
        str(version.get("name")): version
        for _, version in each(definition, "versions")
        if version.get("served")
    }
    if name not in served:
        problem = f"is {resource.api_version}, but the CRD serves {', '.join(served) or 'nothing'}"
        yield Violation(("apiVersion",), problem, nearest(name, served))
        return

    version = served[name]
    # With this subresource, the API server discards a new object's status.
    drops_status = dig(version, "subresources", "status") is not None
    schema = fields(version, "schema", "openAPIV3Schema")
    for violation in validate_structural(schema, resource.body):
        if not (drops_status and violation.path[:1] == ("status",)):
            yield violation


def unchecked_kinds(release: Release) -> set[str]:
    """Return the custom kinds that have no CRD, as `ServiceMonitor.monitoring.coreos.com`."""
    return {
        f"{resource.kind}.{group_of(resource.api_version)}"
        for resource in custom_resources(release)
        if definition_of(release, resource) is None
    }
