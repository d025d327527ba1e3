"""No workload selects another workload's pods.

Kubernetes doesn't check this. The controllers can fight over the pods, a HorizontalPodAutoscaler
counts both sets, and `kubectl rollout` shows the wrong ones. Give each workload a distinct label,
such as `app.kubernetes.io/component`.

Workloads that never exist together, such as a DaemonSet and a post-delete hook, may overlap.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.hooks import exist_together
from chartproof.kubernetes.pods import pods, pods_with
from chartproof.kubernetes.selectors import matches
from chartproof.lint.findings import Finding
from chartproof.paths import fields

_CONTROLLERS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")


def check(release: Release) -> Iterator[Finding]:
    """Report each pair of overlapping workloads once."""
    reported = set()
    for owner, other_owner in _overlaps(release):
        pair = frozenset((owner, other_owner))
        if pair not in reported and exist_together(owner, other_owner):
            reported.add(pair)
            yield Finding.at(
                owner,
                ("spec", "selector"),
                f"the selector matches the pods of {other_owner.kind}/{other_owner.name} as well",
            )


def _overlaps(release: Release) -> Iterator[tuple[Manifest, Manifest]]:
    """Yield each workload with each other workload whose pods it selects."""
    for owner in (pod.owner for pod in pods(release) if pod.owner.kind in _CONTROLLERS):
        selector = fields(owner.body, "spec", "selector")
        for other in pods_with(release, owner.namespace, fields(selector, "matchLabels")):
            is_other_workload = other.owner is not owner and other.owner.kind in _CONTROLLERS
            if is_other_workload and matches(selector, other.labels):
                yield owner, other.owner
