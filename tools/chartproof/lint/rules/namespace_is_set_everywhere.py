"""If nearly all of a chart's objects name their namespace, all do.

`helm install` fills in the release's namespace. But with a `namespaceOverride`, or with
`helm template | kubectl apply`, an object without one lands apart from the others.

Each subchart is judged alone. The rule skips test hooks, objects that come from the values, and
kinds that it doesn't know to be namespaced.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, Severity

SEVERITIES = (Severity.WARNING,)

_NAMESPACED = (
    "Certificate",
    "ConfigMap",
    "CronJob",
    "DaemonSet",
    "Deployment",
    "Endpoints",
    "HTTPRoute",
    "HorizontalPodAutoscaler",
    "Ingress",
    "Issuer",
    "Job",
    "LimitRange",
    "NetworkPolicy",
    "PersistentVolumeClaim",
    "Pod",
    "PodDisruptionBudget",
    "PodMonitor",
    "PrometheusRule",
    "ResourceQuota",
    "Role",
    "RoleBinding",
    "ScaledObject",
    "Secret",
    "Service",
    "ServiceAccount",
    "ServiceMonitor",
    "StatefulSet",
    "VerticalPodAutoscaler",
)
_MIN_MAJORITY = 2
"""How many objects must name the namespace for each one that doesn't."""


def check(release: Release) -> Iterator[Finding]:
    """Find the few objects that lack the namespace of the others."""
    by_chart: dict[str, list[Manifest]] = {}
    for manifest in filter(_is_judged, release.of_kind(*_NAMESPACED)):
        by_chart.setdefault(manifest.source.partition("/templates/")[0], []).append(manifest)

    for manifests in by_chart.values():
        yield from _check_one_chart(manifests)


def _is_judged(manifest: Manifest) -> bool:
    if manifest.is_hook and manifest.hook_events[0].startswith("test"):
        return False

    template = manifest.chart.files.get(manifest.chart.stored(manifest.source), "")
    return manifest.kind in template


def _check_one_chart(manifests: Sequence[Manifest]) -> Iterator[Finding]:
    lacking = [manifest for manifest in manifests if not manifest.metadata.get("namespace")]
    named = Counter(other.namespace for other in manifests if other.metadata.get("namespace"))
    if max(named.values(), default=0) < _MIN_MAJORITY * len(lacking):
        return

    for manifest in lacking:
        message = "it has no namespace, unlike the chart's other objects: add metadata.namespace"
        yield Finding.at(manifest, ("metadata",), message, severity=Severity.WARNING)
