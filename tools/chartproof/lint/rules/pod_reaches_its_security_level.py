"""Every pod meets the PodSecurity level that its namespace enforces.

A namespace labeled `pod-security.kubernetes.io/enforce` accepts the workload but rejects its pods,
and only the events show why. If the chart renders such a namespace, each violation is an error.
Otherwise, a pod below `restricted` gets a note with its level and what blocks the next one.
"""

from collections.abc import Iterator

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.release import Release
from chartproof.kubernetes.pod_security import LEVELS, Obstacle, level_of, obstacles
from chartproof.kubernetes.pods import Pod, pods
from chartproof.paths import dig

SEVERITIES = (Severity.ERROR, Severity.NOTE)

_ENFORCE = "pod-security.kubernetes.io/enforce"


def check(release: Release) -> Iterator[Finding]:
    """Check pods against their namespace's level, or else against `restricted`."""
    enforced = {
        namespace.name: dig(namespace.body, "metadata", "labels", _ENFORCE)
        for namespace in release.of_kind("Namespace")
    }
    for pod in pods(release):
        found = obstacles(pod)
        enforced_level = enforced.get(pod.owner.namespace)
        if enforced_level in LEVELS:
            yield from _refused(pod, found, str(enforced_level))
        elif found:
            yield _noted(pod, found)


def _refused(pod: Pod, found: list[Obstacle], enforced_level: str) -> Iterator[Finding]:
    for obstacle in found:
        if LEVELS.index(obstacle.level) <= LEVELS.index(enforced_level):
            where = f"namespace {pod.owner.namespace} enforces PodSecurity {enforced_level}"
            yield Finding.at(pod.owner, obstacle.path, f"{where}, but {obstacle.problem}")


def _noted(pod: Pod, found: list[Obstacle]) -> Finding:
    reached = level_of(found)
    next_level = LEVELS[LEVELS.index(reached) + 1]
    first = next(obstacle for obstacle in found if obstacle.level == next_level)
    problems = dict.fromkeys(it.problem for it in found if it.level == next_level)
    return Finding.at(
        pod.owner,
        first.path,
        f"the pod reaches PodSecurity {reached}, not {next_level}: {', '.join(problems)}",
        severity=Severity.NOTE,
    )
