"""Probes and lifecycle handlers use a port that their container declares.

With an unknown port name, the probe always fails, so the pod never becomes ready or keeps
restarting.

A port number that no container in the pod declares can still work, so it is a warning. It isn't
reported if the container declares no ports, or if the number appears in an argument, a variable, a
config file or the probe's own values. Probes of other hosts are skipped.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import HANDLERS, Pod, pods
from chartproof.kubernetes.ports import is_configured
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, each, fields

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find probes of ports that are not declared."""
    for pod in pods(release):
        for container, _ in pod.containers():
            yield from _check_container(release, pod, container)


def _check_container(release: Release, pod: Pod, container: FieldPath) -> Iterator[Finding]:
    # A port's name is valid only in its container, but its number works in the whole pod.
    container_ports = [port for _, port in each(pod.owner.body, *container, "ports")]
    names = [str(port["name"]) for port in container_ports if "name" in port]
    numbers = [port.get("containerPort") for port in pod.ports()]

    for path, port in _probed_ports(pod, container):
        if isinstance(port, str) and not port.isdecimal():
            if port in names:
                continue
            declared = ", ".join(names) or "no named ports"
        else:
            number = int(port)
            if not container_ports or number in numbers or is_configured(release, number, "probe"):
                continue
            declared = ", ".join(map(str, numbers))

        yield Finding.at(
            pod.owner,
            path,
            f"the probe uses port {port!r}; declared: {declared}",
            hint=nearest(str(port), names),
            severity=Severity.ERROR if isinstance(port, str) else Severity.WARNING,
        )


def _probed_ports(pod: Pod, container: FieldPath) -> Iterator[tuple[FieldPath, str | int]]:
    """Yield the path and port of every probe and handler of a container that calls its own pod."""
    for handler in HANDLERS:
        for action in ("httpGet", "tcpSocket", "grpc"):
            call: dict[str, Any] = fields(pod.owner.body, *container, *handler, action)
            port = call.get("port")
            if isinstance(port, str | int) and not call.get("host"):
                yield (*container, *handler, action, "port"), port
