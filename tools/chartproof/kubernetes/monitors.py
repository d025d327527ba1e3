"""The targets of Prometheus monitors."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, indexed_per_release
from chartproof.kubernetes.pods import pods, selected
from chartproof.kubernetes.selectors import matches
from chartproof.kubernetes.services import ports
from chartproof.paths import fields, list_at

ENDPOINTS = {"ServiceMonitor": "endpoints", "PodMonitor": "podMetricsEndpoints"}
"""For each kind of monitor, the spec field that lists its endpoints."""


@dataclass(frozen=True)
class Target:
    """A Service or workload that a monitor can scrape."""

    manifest: Manifest
    labels: dict[str, Any]
    ports: Sequence[Any]
    pod_ports: Sequence[Any]


def watches_any_target(release: Release, monitor: Manifest) -> bool:
    """Return whether the namespaces that a monitor watches have any Service or pod for it."""
    return any(_watches(monitor, target) for target in _targets(release, monitor.kind))


def selected_targets(release: Release, monitor: Manifest) -> list[Target]:
    """Return the watched targets that match a monitor's selector."""
    selector = fields(monitor.body, "spec", "selector")
    labeled = (
        _targets_labeled(release, (monitor.kind, label, value))
        for label, value in fields(selector, "matchLabels").items()
        if isinstance(value, str)
    )
    fewest = min([_targets(release, monitor.kind), *labeled], key=len)
    return [it for it in fewest if _watches(monitor, it) and matches(selector, it.labels)]


@indexed_per_release
def _targets_labeled(release: Release) -> Iterator[tuple[tuple[str, str, str], Target]]:
    for kind in ENDPOINTS:
        for target in _targets(release, kind):
            for label, value in target.labels.items():
                if isinstance(value, str):
                    yield (kind, label, value), target


@indexed_per_release
def _targets(release: Release) -> Iterator[tuple[str, Target]]:
    """Look up the targets for a kind of monitor."""
    for pod in pods(release):
        names = [port.get("name") for port in pod.ports()]
        yield "PodMonitor", Target(pod.owner, pod.labels, names, names)

    for service in release.of_kind("Service"):
        pod_ports = [port for pod in selected(release, service) for port in pod.ports()]
        target = Target(
            service,
            fields(service.metadata, "labels"),
            [port.get("name") for port in ports(service)],
            [port.get(field) for port in pod_ports for field in ("name", "containerPort")],
        )
        yield "ServiceMonitor", target


def _watches(monitor: Manifest, target: Target) -> bool:
    namespace_selector = fields(monitor.body, "spec", "namespaceSelector")
    if namespace_selector.get("any") is True:
        return True

    names = list_at(namespace_selector, "matchNames") or [monitor.namespace]
    return target.manifest.namespace in names
