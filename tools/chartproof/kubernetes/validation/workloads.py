"""Checks of workloads, autoscalers and disruption budgets.

Sources: the validation packages of apps, batch, autoscaling and policy in pkg/apis.
"""

from collections.abc import Iterator

from chartproof.kubernetes.cron import schedule_problem
from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.checks import (
    at_most_one,
    between,
    count_or_percent,
    dns_label,
    forbidden,
    is_integer,
    not_above,
    not_empty,
    not_negative,
    one_of,
    required,
    when,
)
from chartproof.kubernetes.validation.nodes import Checks, Node

_RESTART_POLICY = "template.spec.restartPolicy"
_ZERO = (0, "0%")
_DEFAULT_PROGRESS_DEADLINE_SECONDS = 600
_METRIC_SOURCES = {
    "Resource": "resource",
    "ContainerResource": "containerResource",
    "Pods": "pods",
    "Object": "object",
    "External": "external",
}


def _pods_always_restart(node: Node) -> Iterator[Violation]:
    policy = node.get(_RESTART_POLICY)
    if policy in ("OnFailure", "Never"):
        yield node.violation(_RESTART_POLICY, f"is {policy!r}; expected Always, or use a Job")


def _pods_can_finish(node: Node) -> Iterator[Violation]:
    if node.get(_RESTART_POLICY) in (None, "", "Always"):
        problem = "must be OnFailure or Never in a Job; Always is the default"
        yield node.violation(_RESTART_POLICY, problem)


def _indexes_are_counted(node: Node) -> Iterator[Violation]:
    if node.has("parallelism"):  # Otherwise `completions` has the default 1.
        yield from required("completions")(node)


def _selector_is_not_empty(node: Node) -> Iterator[Violation]:
    has_terms = node.get("selector.matchLabels") or node.get("selector.matchExpressions")
    if node.has("selector") and not has_terms:
        yield node.violation("selector", "is empty; give it the pods' labels")


def _deadline_exceeds_min_ready(node: Node) -> Iterator[Violation]:
    deadline = node.get("progressDeadlineSeconds")
    ready = node.get("minReadySeconds") or 0
    if deadline is None:
        deadline = _DEFAULT_PROGRESS_DEADLINE_SECONDS
    if is_integer(deadline) and is_integer(ready) and deadline <= ready:
        problem = f"is {deadline}; expected more than minReadySeconds, which is {ready}"
        yield node.violation("progressDeadlineSeconds", problem)


def _deployment_can_roll(node: Node) -> Iterator[Violation]:
    if node.get("maxUnavailable") in _ZERO and node.get("maxSurge") in _ZERO:
        yield node.violation("maxUnavailable", "and maxSurge are both 0; raise one of them")


def _daemon_set_surges_or_replaces(node: Node) -> Iterator[Violation]:
    if node.get("type") == "OnDelete":
        return
    surges = node.get("rollingUpdate.maxSurge") not in (None, *_ZERO)
    replaces = node.get("rollingUpdate.maxUnavailable") not in _ZERO  # Unset means 1.
    if surges == replaces:
        problem = "needs exactly one of maxSurge and maxUnavailable to be 0"
        yield node.violation("rollingUpdate", problem)


def _schedule_parses(node: Node) -> Iterator[Violation]:
    schedule = node.get("schedule")
    if not isinstance(schedule, str):
        return
    if problem := schedule_problem(schedule):
        yield node.violation("schedule", f"is {schedule!r}; {problem}")


def _target_has_a_value(node: Node) -> Iterator[Violation]:
    if not any(map(node.has, ("value", "averageValue", "averageUtilization"))):
        yield node.violation("", "needs averageUtilization, averageValue or value")


_CONTROLLER = [
    not_negative("replicas", "minReadySeconds"),
    _selector_is_not_empty,
    _pods_always_restart,
    forbidden("template.spec.activeDeadlineSeconds", "in pods that always restart"),
]

CHECKS: Checks = {
    "apps.DeploymentSpec": [
        *_CONTROLLER,
        not_negative("revisionHistoryLimit"),
        _deadline_exceeds_min_ready,
    ],
    "apps.DeploymentStrategy": [
        one_of("type", "RollingUpdate", "Recreate"),
        when("type", ("Recreate",), forbidden("rollingUpdate", "with type: Recreate")),
    ],
    "apps.RollingUpdateDeployment": [
        count_or_percent("maxUnavailable"),
        count_or_percent("maxSurge", may_exceed_100=True),
        _deployment_can_roll,
    ],
    "apps.ReplicaSetSpec": _CONTROLLER,
    "apps.StatefulSetSpec": [
        *_CONTROLLER,
        one_of("podManagementPolicy", "OrderedReady", "Parallel"),
        dns_label("serviceName"),
        not_negative("ordinals.start"),
    ],
    "apps.StatefulSetUpdateStrategy": [
        one_of("type", "RollingUpdate", "OnDelete", "Recreate"),
        when("type", ("OnDelete",), forbidden("rollingUpdate", "with type: OnDelete")),
        not_negative("rollingUpdate.partition"),
    ],
    "apps.StatefulSetPersistentVolumeClaimRetentionPolicy": [
        one_of("whenDeleted", "Retain", "Delete"),
        one_of("whenScaled", "Retain", "Delete"),
    ],
    "apps.DaemonSetSpec": _CONTROLLER,
    "apps.DaemonSetUpdateStrategy": [
        one_of("type", "RollingUpdate", "OnDelete"),
        _daemon_set_surges_or_replaces,
    ],
    "batch.JobSpec": [
        _pods_can_finish,
        not_negative("parallelism", "completions", "backoffLimit"),
        not_negative("activeDeadlineSeconds", "ttlSecondsAfterFinished"),
        one_of("completionMode", "NonIndexed", "Indexed"),
        when("completionMode", ("Indexed",), _indexes_are_counted),
        when(
            "completionMode",
            (None, "NonIndexed"),
            forbidden("backoffLimitPerIndex", "without completionMode: Indexed"),
        ),
        one_of("podReplacementPolicy", "Failed", "TerminatingOrFailed"),
        not_empty("completionMode", "podReplacementPolicy", "managedBy"),
        when(
            _RESTART_POLICY,
            ("OnFailure",),
            forbidden("podFailurePolicy", "with restartPolicy: OnFailure"),
        ),
    ],
    "batch.CronJobSpec": [
        _schedule_parses,
        not_empty("timeZone"),
        one_of("concurrencyPolicy", "Allow", "Forbid", "Replace"),
        not_negative("startingDeadlineSeconds"),
        not_negative("successfulJobsHistoryLimit", "failedJobsHistoryLimit"),
        forbidden("jobTemplate.spec.selector", "in a CronJob, which generates it"),
    ],
    "autoscaling.HorizontalPodAutoscalerSpec": [
        between("maxReplicas", 1),
        not_negative("minReplicas"),  # a feature gate allows 0
        not_above("minReplicas", "maxReplicas"),
        between("targetCPUUtilizationPercentage", 1),
    ],
    "autoscaling.CrossVersionObjectReference": [required("kind", "name")],
    "autoscaling.MetricSpec": [
        required("type"),
        one_of("type", *_METRIC_SOURCES),
        *(when("type", (kind,), required(source)) for kind, source in _METRIC_SOURCES.items()),
    ],
    "autoscaling.MetricTarget": [
        required("type"),
        one_of("type", "Utilization", "Value", "AverageValue"),
        between("averageUtilization", 1),
        _target_has_a_value,
    ],
    "autoscaling.HPAScalingRules": [
        between("stabilizationWindowSeconds", 0, 3600),
        one_of("selectPolicy", "Max", "Min", "Disabled"),
        not_empty("selectPolicy"),
    ],
    "autoscaling.HPAScalingPolicy": [
        required("type"),
        one_of("type", "Pods", "Percent"),
        between("value", 1),
        between("periodSeconds", 1, 1800),
    ],
    "policy.PodDisruptionBudgetSpec": [
        at_most_one("minAvailable", "maxUnavailable"),
        count_or_percent("minAvailable"),
        count_or_percent("maxUnavailable"),
        one_of("unhealthyPodEvictionPolicy", "IfHealthyBudget", "AlwaysAllow"),
        not_empty("unhealthyPodEvictionPolicy"),
    ],
}
