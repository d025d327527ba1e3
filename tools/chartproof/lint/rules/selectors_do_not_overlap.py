"""No workload selects another workload's pods.

Kubernetes doesn't check this. The controllers can fight over the pods, a HorizontalPodAutoscaler
counts both sets, and `kubectl rollout` shows the wrong ones. Give each workload a distinct label,
such as `app.kubernetes.io/component`.
"""

from collections.abc import Iterator
from itertools import permutations

from chartproof.chart.findings import Finding
from chartproof.chart.release import Release
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.selectors import matches
from chartproof.paths import fields

_CONTROLLERS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")


def check(release: Release) -> Iterator[Finding]:
    """Report each pair of overlapping workloads once."""
    told = set()
    workloads = [pod for pod in pods(release) if pod.owner.kind in _CONTROLLERS]
    for one, other in permutations(workloads, 2):
        owner, victim = one.owner, other.owner
        pair = frozenset((owner, victim))
        if owner.namespace != victim.namespace or pair in told:
            continue
        if matches(fields(owner.body, "spec", "selector"), other.labels):
            told.add(pair)
            yield Finding.at(
                owner,
                ("spec", "selector"),
                f"the selector matches the pods of {victim.kind}/{victim.name} as well",
            )
