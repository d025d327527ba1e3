"""The Services of a release and their ports."""

import re
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import selected
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import dig, each


def ports(service: Manifest) -> list[dict[str, Any]]:
    """Return a Service's `spec.ports`."""
    return [port for _, port in each(service.body, "spec", "ports")]


def is_headless(service: Manifest) -> bool:
    """Return whether a Service's name resolves directly to its pods."""
    return bool(dig(service.body, "spec", "clusterIP") == "None")


def is_alias(service: Manifest) -> bool:
    """Return whether a Service is a DNS alias for another host.

    A Knative Service counts, because Knative creates such an alias for it.
    """
    is_knative = service.api_version.startswith("serving.knative.dev/")
    return is_knative or dig(service.body, "spec", "type") == "ExternalName"


def needs_pod_dns(release: Release, stateful_set: Manifest) -> bool:
    """Return whether a StatefulSet has several pods, or the release uses its pod's DNS name."""
    if dig(stateful_set.body, "spec", "replicas") not in (None, 0, 1):
        return True

    service = dig(stateful_set.body, "spec", "serviceName")
    pod_name = re.compile(
        rf"{re.escape(stateful_set.name)}-0\.|[\w)}}]\.{re.escape(str(service))}\b"
    )
    return any(pod_name.search(text_at(*place)) for place in texts(release))


def reachable(release: Release, service: Manifest) -> list[Any]:
    """Return a Service's port numbers, plus those of its pods if it is headless."""
    numbers = [port.get("port") for port in ports(service)]
    if is_headless(service):
        pods = selected(release, service)
        numbers += [port.get("containerPort") for pod in pods for port in pod.ports()]
    return numbers


def format_ports(service: Manifest) -> str:
    """Format a Service's ports: `amqp 5672, metrics 15692`."""
    labels = [f"{port.get('name', 'port')} {port.get('port')}" for port in ports(service)]
    return ", ".join(labels) or "none"
