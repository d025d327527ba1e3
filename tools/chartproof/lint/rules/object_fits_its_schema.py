"""Every object matches the Kubernetes schema for its kind.

The rule finds unknown fields (which the API server drops or rejects), missing fields, and wrong
types such as a number in an environment variable. It uses `--kube-version` or Helm's default, skips
custom resources, and works offline.
"""

from collections.abc import Iterator

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.release import Release
from chartproof.kubernetes.served import schema_violations, schemas_of

SEVERITIES = (Severity.ERROR, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find what an API server would refuse, drop or misread."""
    schemas, note = schemas_of(release)
    if note:
        yield Finding(note, Severity.NOTE)

    for manifest in release.manifests:
        for violation in schema_violations(manifest, schemas.version):
            yield Finding.at(
                manifest, violation.path, violation.describe(manifest), hint=violation.hint
            )
