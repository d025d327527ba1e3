"""NetworkPolicy peers that use the release's labels match one of its pods.

A `podSelector` under `from` or `to` that matches no pod leaves the intended traffic silently
blocked. Without a `namespaceSelector`, it applies to the policy's own namespace.

This is a warning if the labels contain the release name. It isn't an error, because a peer for a
disabled component is harmless. Other peers get a note, since they may belong to another release,
such as an Ingress controller or Prometheus.

It is also a note if the pods may be created at runtime: a role in the release can create pods and
no label looks misspelled, or a label names a rendered custom resource.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES
from chartproof.kubernetes.selectors import is_empty, selected_by
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.nearest_pods import nearest_miss
from chartproof.paths import FieldPath, each, fields

SEVERITIES = (Severity.WARNING, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Find peers in the policy's namespace that match no pod in the release."""
    for policy in release.of_kind("NetworkPolicy"):
        if policy.namespace in SYSTEM_NAMESPACES:
            continue

        for path, selector in _peers(policy.body):
            if not selected_by(release, policy.namespace, selector):
                miss = nearest_miss(release, policy, selector)
                is_certain = miss.severity is Severity.ERROR and _names_release(release, selector)
                yield Finding.at(
                    policy,
                    path,
                    f"the peer selects no pod of the release: {miss.reason}",
                    severity=Severity.WARNING if is_certain else Severity.NOTE,
                )


def _peers(body: dict[str, Any]) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield (path, selector) for each peer that selects pods in the policy's namespace."""
    for rules, peers in (("ingress", "from"), ("egress", "to")):
        for rule, _ in each(body, "spec", rules):
            for at, peer in each(body, *rule, peers):
                selector = fields(peer, "podSelector")
                if "namespaceSelector" not in peer and not is_empty(selector):
                    yield (*at, "podSelector"), selector


def _names_release(release: Release, selector: dict[str, Any]) -> bool:
    labels = fields(selector, "matchLabels").values()
    return any(release.options.release in str(value) for value in labels)
