"""A workload that an autoscaler scales has no `replicas`.

Otherwise an upgrade or a sync resets the number of pods, whatever the load, or fails with a
conflict under server-side apply. The rule knows HorizontalPodAutoscalers and KEDA's ScaledObjects.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import dig, fields

SEVERITIES = (Severity.WARNING,)


def check(release: Release) -> Iterator[Finding]:
    """Find workloads whose replicas both the chart and an autoscaler set."""
    for scaler in release.of_kind("HorizontalPodAutoscaler", "ScaledObject"):
        target = fields(scaler.body, "spec", "scaleTargetRef")
        for workload in release.of_kind(str(target.get("kind") or "Deployment")):
            if (workload.namespace, workload.name) != (scaler.namespace, target.get("name")):
                continue

            if dig(workload.body, "spec", "replicas") is not None:
                yield Finding.at(
                    workload,
                    ("spec", "replicas"),
                    f"{scaler.kind} {scaler.name} scales it, but an upgrade resets replicas:"
                    " leave the field out while autoscaling is on",
                    severity=Severity.WARNING,
                )
