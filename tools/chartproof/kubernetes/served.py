"""Choosing the Kubernetes schemas for a release."""

from functools import lru_cache

from chartproof.chart.helm import kube_version
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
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


def schemas_of(release: Release) -> Schemas:
    """Return the schemas for a release's Kubernetes version, or the closest ones that we have."""
    available = versions()
    return schemas_for(min(max(version_of(release), available[0]), available[-1]))


@lru_cache(maxsize=1024)
def schema_violations(manifest: Manifest, version: Version) -> list[Violation]:
    """Validate an object. Cached, because cases render mostly the same documents."""
    return schemas_for(version).validate(manifest.api_version, manifest.kind, manifest.body)


def format_version(version: Version) -> str:
    """Write a version as `1.36`."""
    return "{}.{}".format(*version)
