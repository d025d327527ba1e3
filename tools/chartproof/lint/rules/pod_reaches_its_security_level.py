"""Every pod meets the PodSecurity level that its namespace enforces.

A namespace labeled `pod-security.kubernetes.io/enforce` accepts the workload but rejects its pods,
and only the events show why. If the chart renders such a namespace, each violation is an error.
Otherwise, a pod below `restricted` gets a note with its level and what blocks the next one.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pod_security import (
    LEVELS,
    SecurityViolation,
    level_of,
    security_violations,
)
from chartproof.kubernetes.pods import Pod, pods
from chartproof.lint.findings import Finding, Severity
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
        violations = security_violations(pod)
        enforced_level = enforced.get(pod.owner.namespace)
        if enforced_level in LEVELS:
            yield from _report_enforced(pod, violations, str(enforced_level))
        elif violations:
            yield _note_level(pod, violations)


def _report_enforced(
    pod: Pod, violations: list[SecurityViolation], enforced_level: str
) -> Iterator[Finding]:
    for violation in violations:
        if LEVELS.index(violation.level) <= LEVELS.index(enforced_level):
            where = f"namespace {pod.owner.namespace} enforces PodSecurity {enforced_level}"
            yield Finding.at(pod.owner, violation.path, f"{where}, but {violation.problem}")


def _note_level(pod: Pod, violations: list[SecurityViolation]) -> Finding:
    reached = level_of(violations)
    next_level = LEVELS[LEVELS.index(reached) + 1]
    blocking = [violation for violation in violations if violation.level == next_level]
    problems = dict.fromkeys(violation.problem for violation in blocking)
    return Finding.at(
        pod.owner,
        blocking[0].path,
        f"the pod reaches PodSecurity {reached}, not {next_level}: {', '.join(problems)}",
        severity=Severity.NOTE,
    )
