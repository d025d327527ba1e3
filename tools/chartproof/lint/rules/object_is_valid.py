"""Workloads, Services and other built-in objects pass the API server's validation.

Examples are `Recreate` with `rollingUpdate`, a Job without `restartPolicy`, an invalid cron
schedule, and a `nodePort` in a ClusterIP Service. The rule also covers autoscalers, disruption
budgets, Ingresses, NetworkPolicies, claims, Secrets and roles.
`kubectl apply --dry-run=server` finds the rest.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.validation import networking, objects, workloads
from chartproof.lint.findings import Finding
from chartproof.lint.validation import findings_of


def check(release: Release) -> Iterator[Finding]:
    """Find objects that the API server refuses."""
    return findings_of(release, workloads.CHECKS, networking.CHECKS, objects.CHECKS)
