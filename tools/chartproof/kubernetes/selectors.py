"""Label selectors, and the pods that they select."""

from collections.abc import Iterator, Mapping
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import Pod, pods_with, unmatched
from chartproof.paths import FieldPath, each, fields, list_at

Labels = Mapping[str, Any]

POLICIES = {"PodDisruptionBudget": "selector", "NetworkPolicy": "podSelector"}
"""For each kind of policy, the spec field that selects its pods."""


def matches(selector: Labels, labels: Labels) -> bool:
    """Return whether labels satisfy a selector's matchLabels and matchExpressions."""
    missed = unmatched(fields(selector, "matchLabels"), labels)
    return not (missed or any(unsatisfied_expressions(selector, labels)))


def selects(selector: Labels, pod: Pod) -> bool:
    """Return whether a selector matches a pod, including the labels that Kubernetes adds."""
    missed = pod.lacks(fields(selector, "matchLabels"))
    return not (missed or any(unsatisfied_expressions(selector, pod.labels)))


def unsatisfied_expressions(selector: Labels, labels: Labels) -> Iterator[tuple[FieldPath, str]]:
    """Yield the path and description of each expression that the labels don't satisfy."""
    for at, expression in each(selector, "matchExpressions"):
        if not _satisfies(expression, labels):
            values = expression.get("values")
            listed = f" {', '.join(map(str, values))}" if isinstance(values, list) else ""
            yield at, f"{expression.get('key')} {expression.get('operator')}{listed}"


def is_empty(selector: Labels) -> bool:
    """Return whether a selector is empty, and so matches everything."""
    return not (selector.get("matchLabels") or selector.get("matchExpressions"))


def policy_pods(release: Release, policy: Manifest) -> list[Pod]:
    """Return the pods that a PodDisruptionBudget or NetworkPolicy selects."""
    selector = fields(policy.body, "spec", POLICIES[policy.kind])
    return selected_by(release, policy.namespace, selector)


def selected_by(release: Release, namespace: str, selector: Labels) -> list[Pod]:
    """Return the pods in a namespace that a selector matches."""
    labeled = pods_with(release, namespace, fields(selector, "matchLabels"))
    return [pod for pod in labeled if selects(selector, pod)]


def _satisfies(expression: Labels, labels: Labels) -> bool:
    """Evaluate one item of matchExpressions."""
    key, values = str(expression.get("key")), list_at(expression, "values")
    match expression.get("operator"):
        case "In":
            return labels.get(key) in values
        case "NotIn":
            return labels.get(key) not in values
        case "Exists":
            return key in labels
        case "DoesNotExist":
            return key not in labels
    return False
