"""Which component each object of a release belongs to."""

import re
from collections.abc import Mapping, Sequence
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.docs.graph.model import Key, key_of
from chartproof.docs.graph.wires import Wire
from chartproof.kubernetes.pods import pods
from chartproof.paths import fields

_LABELS = ("app.kubernetes.io/component", "component", "app.kubernetes.io/name", "app", "k8s-app")
"""Labels that identify a component, best first. Older charts use the short ones."""
OUTSIDE = "outside the release"
"""The component of external objects that several components use."""
_POD_FRONTENDS = {
    "Service",
    "Ingress",
    "HTTPRoute",
    "GRPCRoute",
    "TLSRoute",
    "TCPRoute",
    "UDPRoute",
    "PodDisruptionBudget",
    "NetworkPolicy",
    "HorizontalPodAutoscaler",
    "ScaledObject",
    "VerticalPodAutoscaler",
    "ServiceMonitor",
    "PodMonitor",
}
"""Kinds that belong to their target's component, no matter who refers to them."""
_SUBCHART = re.compile(r"/charts/([^/]+)/")


def components(release: Release, wires: Sequence[Wire]) -> dict[Key, str]:
    """Return the component of every object and wire target.

    It comes from the labels of the object or its pods. Failing that, it is the component of its
    neighbors if they agree, or else the chart's name or OUTSIDE.
    """
    workloads = {key_of(pod.owner): pod.labels for pod in pods(release)}
    known: dict[Key, str] = {}
    for manifest in release.manifests:
        key = key_of(manifest)
        label = _label(fields(manifest.metadata, "labels")) or _label(workloads.get(key, {}))
        if key in workloads or label not in ("", *_charts(manifest)):
            known[key] = _qualified(manifest, label or manifest.short_name) or release.chart.name
    keys = [*map(key_of, release.manifests), *(wire.target for wire in wires)]
    frontend_wires = [wire for wire in wires if wire.manifest.kind in _POD_FRONTENDS]
    _propagate(known, {wire.source for wire in frontend_wires} - set(known), frontend_wires)
    _propagate(known, set(keys) - set(known), wires)
    for manifest in release.manifests:
        known.setdefault(key_of(manifest), _qualified(manifest, "") or release.chart.name)
    _propagate(known, set(keys) - set(known), wires)
    return dict.fromkeys(keys, OUTSIDE) | known


def _label(labels: Mapping[str, Any]) -> str:
    return next((str(labels[label]) for label in _LABELS if labels.get(label)), "")


def _qualified(manifest: Manifest, name: str) -> str:
    """Prefix a component's name with its subcharts, without repeating a name."""
    parts = _charts(manifest)[1:]
    if name and name not in parts:
        parts.append(name)
    return " / ".join(parts)


def _charts(manifest: Manifest) -> list[str]:
    """Return the names of the chart and of the subcharts that an object comes from."""
    return [manifest.chart.name, *_SUBCHART.findall(manifest.source)]


def _propagate(known: dict[Key, str], unknown: set[Key], wires: Sequence[Wire]) -> None:
    """Assign each unknown object to its neighbors' component, if they all share one."""
    while unknown:
        neighbors: dict[Key, set[str]] = {}
        for wire in wires:
            for key, other in ((wire.source, wire.target), (wire.target, wire.source)):
                if key in unknown and other in known:
                    neighbors.setdefault(key, set()).add(known[other])
        assigned = {key: found.pop() for key, found in neighbors.items() if len(found) == 1}
        if not assigned:
            return
        known.update(assigned)
        unknown -= set(assigned)
