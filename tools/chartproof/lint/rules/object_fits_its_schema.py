"""Every object matches the Kubernetes schema for its kind.

The rule finds unknown fields (which the API server drops or rejects), missing fields, and wrong
types such as a number in an environment variable. It covers the CRDs in crds/ too. It uses
`--kube-version` or Helm's default, skips custom resources, and works offline.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.manifest import ManifestError
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.crds import parsed_objects
from chartproof.kubernetes.schemas import format_version, schema_violations, schemas_of, version_of
from chartproof.lint.findings import Finding, Severity

SEVERITIES = (Severity.ERROR, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find what an API server would refuse, drop or misread."""
    schemas = schemas_of(release)
    if schemas.version != version_of(release):
        wanted, used = format_version(version_of(release)), format_version(schemas.version)
        note = f"there are no schemas for Kubernetes {wanted}: validated objects against {used}"
        yield Finding(note, Severity.NOTE)

    manifests = list(release.manifests)
    for document in release.crds:
        try:
            manifests += parsed_objects(document)
        except ManifestError as error:
            yield Finding.from_error(error)

    for manifest in manifests:
        for violation in schema_violations(manifest, schemas.version):
            yield Finding.from_violation(manifest, violation)
