"""Explaining why a selector matches no pod."""

from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.generated import may_create_pods, operator_resource_for
from chartproof.kubernetes.pods import may_await_pods, pods_in
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, fields


class Miss(NamedTuple):
    """Why a selector matches no pod, and how serious that is."""

    reason: str
    severity: Severity


def report_miss(
    release: Release, owner: Manifest, path: FieldPath, selector: Mapping[str, Any]
) -> Finding:
    """Report that the selector at `path` of a Service or a policy matches no pod."""
    reason, severity = nearest_miss(release, owner, selector)
    message = f"the {owner.kind} selects no pod of the release: {reason}"
    return Finding.at(owner, path, message, severity=severity)


def nearest_miss(release: Release, owner: Manifest, selector: Mapping[str, Any]) -> Miss:
    """Explain why the closest pod in the namespace of `owner` doesn't match its selector.

    The miss is an error if a label looks misspelled. Otherwise it is a note if the release or an
    operator may create the pods at runtime, and a warning if the chart renders no pod at all.
    """
    labels = fields(selector, "matchLabels")
    severity = Severity.NOTE if may_create_pods(release) else missing_pods_severity(release, owner)
    candidates = pods_in(release, owner.namespace)
    closest = min(candidates, key=lambda pod: len(pod.lacks(labels)), default=None)
    if not closest:
        reason = f"there are no pods in namespace {owner.namespace}"
        return _operator_miss(release, labels, labels) or Miss(reason, severity)

    workload = f"{closest.owner.kind}/{closest.owner.name}"
    missing = closest.lacks(labels)
    if not missing:
        return Miss(f"the pods of {workload} don't satisfy its matchExpressions", severity)

    label = missing[0]
    if label in closest.labels:
        values = {str(pod.labels[label]) for pod in candidates if label in pod.labels}
        actual = f"{label}={closest.labels[label]}"
        similar = nearest(str(labels[label]), values)
    else:
        actual = f"no {label}"
        similar = nearest(str(label), map(str, closest.labels))

    reason = f"it requires {label}={labels[label]}, but the pods of {workload} have {actual}"
    miss = Miss(reason, Severity.ERROR if similar and len(missing) == 1 else severity)
    # A selector's value that resembles a pod's is a typo. Don't attribute it to an operator, even
    # if it starts with the name of a custom resource.
    if similar and label in closest.labels:
        return miss
    return _operator_miss(release, labels, missing) or miss


def missing_pods_severity(release: Release, owner: Manifest) -> Severity:
    """Rate an object whose pods are missing. A chart without any pod may be waiting for a value."""
    return Severity.WARNING if may_await_pods(release, owner) else Severity.ERROR


def _operator_miss(
    release: Release, labels: Mapping[str, Any], missing: Iterable[str]
) -> Miss | None:
    """Return a note if an operator may create pods with the missing labels."""
    for label in missing:
        if resource := operator_resource_for(release, str(labels[label])):
            reason = f"its pods may be created by the operator of {resource.kind} {resource.name}"
            return Miss(reason, Severity.NOTE)
    return None
