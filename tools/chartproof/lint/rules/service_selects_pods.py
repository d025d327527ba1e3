"""Every Service selects at least one pod in the release.

A Service that selects nothing looks healthy but refuses all connections, and no event explains why.
Services in kube-system, and those for the cluster's own pods, are skipped.

This is only a warning if the chart renders no pod at all, as some do until you accept a license.

This is only a note if the pods may be created at runtime: a role in the release can create pods and
no label looks misspelled, or a label names a rendered custom resource.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import selected
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, selects_cluster_component
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.nearest_pods import report_miss
from chartproof.paths import dig, fields

SEVERITIES = (Severity.ERROR, Severity.WARNING, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find Services whose selector matches no pod."""
    for service in release.of_kind("Service"):
        selector = fields(service.body, "spec", "selector")
        if not selector or dig(service.body, "spec", "type") == "ExternalName":
            continue
        if selects_cluster_component(selector):
            continue
        if not selected(release, service) and service.namespace not in SYSTEM_NAMESPACES:
            yield report_miss(release, service, ("spec", "selector"), {"matchLabels": selector})
