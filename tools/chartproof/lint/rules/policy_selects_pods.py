"""Every PodDisruptionBudget and NetworkPolicy selects at least one pod in the release.

Otherwise it does nothing: a drain can evict all pods at once, or the pods accept all traffic. Empty
selectors match the whole namespace and are skipped.

This is only a warning if the chart renders no pod at all, as some do until you accept a license.

This is only a note if the pods may be created at runtime: a role in the release can create pods and
no label looks misspelled, or a label names a rendered custom resource.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES
from chartproof.kubernetes.selectors import POLICIES, is_empty, policy_pods
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.nearest_pods import report_miss
from chartproof.paths import fields

SEVERITIES = (Severity.ERROR, Severity.WARNING, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find policies that select no pod."""
    for policy in release.of_kind(*POLICIES):
        path = ("spec", POLICIES[policy.kind])
        selector = fields(policy.body, *path)
        if policy.namespace in SYSTEM_NAMESPACES or is_empty(selector):
            continue
        if not policy_pods(release, policy):
            yield report_miss(release, policy, path, selector)
