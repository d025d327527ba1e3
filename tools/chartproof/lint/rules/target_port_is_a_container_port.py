"""A Service's targetPort is a port that the selected pods declare.

With an unknown port name, the Service has no endpoints. An undeclared number can work but is
usually a typo, so it is a warning, unless it appears in an argument, a variable, a config file or a
value called targetPort.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import selected
from chartproof.kubernetes.ports import format_port, is_configured
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import each

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find target ports that no selected pod declares."""
    for service in release.of_kind("Service"):
        findings = list(_check_service(release, service))
        yield from (finding for finding in findings if finding.severity is Severity.ERROR)

        # Merge a Service's undeclared port numbers into one warning: they tend to have one cause.
        if numbers := [finding for finding in findings if finding.severity is Severity.WARNING]:
            first, *others = numbers
            more = "".join(f"; nor port {other.value}" for other in others)
            yield replace(first, message=first.message + more)


def _check_service(release: Release, service: Manifest) -> Iterator[Finding]:
    declared = [port for pod in selected(release, service) for port in pod.ports()]
    if not declared:
        return

    for at, port in each(service.body, "spec", "ports"):
        field = "targetPort" if "targetPort" in port else "port"
        target = port.get(field)
        reachable = [other for other in declared if _protocol(other) == _protocol(port)]
        names = [str(other["name"]) for other in reachable if "name" in other]
        numbers = [other.get("containerPort") for other in reachable]
        if target in names or target in numbers:
            continue
        if isinstance(target, int) and is_configured(release, target, "targetport"):
            continue

        yield Finding.at(
            service,
            (*at, field),
            f"no container of the selected pods declares port {target!r}, "
            f"they declare {', '.join(map(format_port, declared))}",
            hint=nearest(str(target), names),
            severity=Severity.ERROR if isinstance(target, str) else Severity.WARNING,
        )


def _protocol(port: dict[str, Any]) -> str:
    return str(port.get("protocol", "TCP"))
