"""Choosing the Kubernetes schemas for a release."""

from functools import lru_cache

from chartproof.chart.helm import kube_version
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.keyed_lists import Duplicate, duplicates
from chartproof.kubernetes.schemas import (
    Schemas,
    Version,
    Violation,
    parse_version,
    schemas_for,
    versions,
)


def version_of(release: Release) -> Version:
    """Return the Kubernetes version that a release is rendered for."""
    return parse_version(kube_version.resolved(release.options.kube_version))


def schemas_of(release: Release) -> tuple[Schemas, str | None]:
    """Return the schemas for a release's Kubernetes version, and an optional note.

    If that version has no schemas, use the closest one and say so in the note.
    """
    requested = version_of(release)
    available = versions()
    closest = min(max(requested, available[0]), available[-1])
    if closest == requested:
        return schemas_for(closest), None

    note = (
        f"there are no schemas for Kubernetes {format_version(requested)}: "
        f"validated objects against {format_version(closest)}"
    )
    return schemas_for(closest), note


@lru_cache(maxsize=1024)
def schema_violations(manifest: Manifest, version: Version) -> list[Violation]:
    """Validate an object. Cached, because cases render mostly the same documents."""
    return schemas_for(version).validate(manifest.api_version, manifest.kind, manifest.body)


@lru_cache(maxsize=1024)
def duplicates_of(manifest: Manifest, version: Version) -> list[Duplicate]:
    """Find an object's duplicate list items. Cached, because cases share most documents."""
    found = duplicates(schemas_for(version), manifest.api_version, manifest.kind, manifest.body)
    return list(found)


def format_version(version: Version) -> str:
    """Write a version as `1.36`."""
    return "{}.{}".format(*version)
