"""No workload selects another workload's pods.

Kubernetes doesn't check this. The controllers can fight over the pods, a HorizontalPodAutoscaler
counts both sets, and `kubectl rollout` shows the wrong ones. Give each workload a distinct label,
such as `app.kubernetes.io/component`.

Workloads that never exist together, such as a DaemonSet and a post-delete hook, may overlap.
"""

from collections.abc import Iterator
from itertools import permutations

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.hooks import exist_together
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.selectors import matches
from chartproof.lint.findings import Finding
from chartproof.paths import fields

_CONTROLLERS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")


def check(release: Release) -> Iterator[Finding]:
    """Report each pair of overlapping workloads once."""
    reported = set()
    workloads = [pod for pod in pods(release) if pod.owner.kind in _CONTROLLERS]
    for one, other in permutations(workloads, 2):
        owner, other_owner = one.owner, other.owner
        pair = frozenset((owner, other_owner))
        if owner.namespace != other_owner.namespace or pair in reported:
            continue
        selector = fields(owner.body, "spec", "selector")
        if matches(selector, other.labels) and exist_together(owner, other_owner):
            reported.add(pair)
            yield Finding.at(
                owner,
                ("spec", "selector"),
                f"the selector matches the pods of {other_owner.kind}/{other_owner.name} as well",
            )
