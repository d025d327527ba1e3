"""Every object matches the Kubernetes schema for its kind.

The rule finds unknown fields (which the API server drops or rejects), missing fields, and wrong
types such as a number in an environment variable. It uses `--kube-version` or Helm's default, skips
custom resources, and works offline.
"""

from collections.abc import Iterator

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.release import Release
from chartproof.kubernetes.served import faults_of, schemas_of

SEVERITIES = (Severity.ERROR, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find what an API server would refuse, drop or misread."""
    schemas, reservation = schemas_of(release)
    if reservation:
        yield Finding(reservation, Severity.NOTE)
    for manifest in release.manifests:
        for fault in faults_of(manifest, schemas.version):
            field = manifest.field_name(fault.path) or manifest.kind
            problem = fault.problem
            message = problem if problem.startswith("unknown") else f"{field} {problem}"
            yield Finding.at(manifest, fault.path, message, hint=fault.hint)
