"""Spread constraints and anti-affinity rules select the pods they should spread.

`topologySpreadConstraints` do nothing if their labelSelector doesn't match the pod itself. Neither
does a `podAntiAffinity` that matches no pod in the release. No event reports this. Both are
warnings, because the selector may target another release.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.reference_fields import mappings_at
from chartproof.kubernetes.selectors import selected_by, selects
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.nearest_pods import nearest_miss
from chartproof.paths import FieldPath, fields

SEVERITIES = (Severity.WARNING,)

_SPREAD = "topologySpreadConstraints.*"
_ANTI_AFFINITY = (
    "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution.*",
    "affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution.*.podAffinityTerm",
)


def check(release: Release) -> Iterator[Finding]:
    """Find constraints and anti-affinity terms that match no pod."""
    for pod in pods(release):
        for path, selector in _selectors(pod, _SPREAD):
            if not selects(selector, pod):
                yield _warn(release, pod, path, selector, "constraint does not count its own pods")

        for terms in _ANTI_AFFINITY:
            for path, selector in _selectors(pod, terms):
                if not selected_by(release, pod.owner.namespace, selector):
                    yield _warn(release, pod, path, selector, "term selects no pod of the release")


def _selectors(pod: Pod, within: str) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield (path, selector) for the terms at `within` that apply to the pod's namespace."""
    spec = fields(pod.owner.body, *pod.spec)
    for at, term in mappings_at(spec, within):
        selector = fields(term, "labelSelector")
        # An empty namespaceSelector means all namespaces. A missing one means the pod's own.
        if not term.get("namespaces") and term.get("namespaceSelector") is None:
            yield (*pod.spec, *at, "labelSelector"), selector


def _warn(
    release: Release, pod: Pod, path: FieldPath, selector: dict[str, Any], problem: str
) -> Finding:
    reason = nearest_miss(release, pod.owner, selector).reason
    return Finding.at(pod.owner, path, f"the {problem}: {reason}", severity=Severity.WARNING)
