"""Every custom resource matches the schema in its CRD.

The rule finds unknown fields, missing fields, wrong types, values out of range, and versions that
the CRD doesn't serve. It takes CRDs from the templates and the crds/ folders of the chart and its
subcharts, and from `--crds DIR`. The summary names the kinds that have none. Formats and CEL rules
are left to `kubectl apply --dry-run=server`.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.crds import custom_resources, definition_of, validate_resource
from chartproof.kubernetes.schemas import schemas_of
from chartproof.lint.findings import Finding


def check(release: Release) -> Iterator[Finding]:
    """Find custom resources that the API server would refuse or prune."""
    schemas = schemas_of(release)
    for resource in custom_resources(release):
        # All kinds share one schema for metadata, whatever their CRD says.
        violations = schemas.validate("v1", "ConfigMap", {"metadata": resource.metadata})
        if definition := definition_of(release, resource):
            violations += validate_resource(definition, resource)

        for violation in violations:
            yield Finding.from_violation(resource, violation)
