"""The targets of Prometheus monitors."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import pods, selected
from chartproof.kubernetes.selectors import matches
from chartproof.kubernetes.services import ports
from chartproof.paths import fields

ENDPOINTS = {"ServiceMonitor": "endpoints", "PodMonitor": "podMetricsEndpoints"}
"""For each kind of monitor, the spec field that lists its endpoints."""


@dataclass(frozen=True)
class Target:
    """A Service or workload that a monitor can scrape."""

    manifest: Manifest
    labels: dict[str, Any]
    ports: Sequence[Any]
    pod_ports: Sequence[Any]


def watched_targets(release: Release, monitor: Manifest) -> list[Target]:
    """Return the Services or pods in the namespaces that a monitor watches."""
    return [target for target in _targets(release, monitor.kind) if _watches(monitor, target)]


def selected_targets(monitor: Manifest, targets: Sequence[Target]) -> list[Target]:
    """Return the targets that match a monitor's selector."""
    selector = fields(monitor.body, "spec", "selector")
    return [target for target in targets if matches(selector, target.labels)]


def _targets(release: Release, kind: str) -> Iterator[Target]:
    if kind == "PodMonitor":
        for pod in pods(release):
            names = [port.get("name") for port in pod.ports()]
            yield Target(pod.owner, pod.labels, names, names)
        return

    for service in release.of_kind("Service"):
        pod_ports = [port for pod in selected(release, service) for port in pod.ports()]
        yield Target(
            service,
            fields(service.metadata, "labels"),
            [port.get("name") for port in ports(service)],
            [port.get(field) for port in pod_ports for field in ("name", "containerPort")],
        )


def _watches(monitor: Manifest, target: Target) -> bool:
    namespace_selector = fields(monitor.body, "spec", "namespaceSelector")
    if namespace_selector.get("any") is True:
        return True

    names = namespace_selector.get("matchNames")
    if isinstance(names, list) and names:
        return target.manifest.namespace in names
    return target.manifest.namespace == monitor.namespace
