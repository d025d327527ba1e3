"""A workload's selector matches its own pod template.

Kubernetes rejects a Deployment, StatefulSet, DaemonSet or ReplicaSet whose pod template lacks the
selector's labels. Define the labels in a named template and include it in both places.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import pods, unmatched
from chartproof.kubernetes.selectors import unsatisfied_expressions
from chartproof.lint.findings import Finding
from chartproof.paths import fields

_SELECTOR = ("spec", "selector")
_LABELS = (*_SELECTOR, "matchLabels")


def check(release: Release) -> Iterator[Finding]:
    """Find selectors that don't match their pod template."""
    for pod in pods(release):
        if not pod.path:
            continue

        selector = fields(pod.owner.body, *_LABELS)
        for label in unmatched(selector, pod.labels):
            has_label = label in pod.labels
            actual = f"{label}={pod.labels[label]}" if has_label else "no such label"
            yield Finding.at(
                pod.owner,
                (*_LABELS, label),
                f"the selector requires {label}={selector[label]}, but the pods have {actual}",
                hint=None if has_label else nearest(str(label), map(str, pod.labels)),
            )

        whole_selector = fields(pod.owner.body, *_SELECTOR)
        for at, expression in unsatisfied_expressions(whole_selector, pod.labels):
            yield Finding.at(
                pod.owner,
                (*_SELECTOR, *at),
                f"the selector requires {expression}, which the pods' labels do not match",
            )
