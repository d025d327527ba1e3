"""Ingresses, routes and webhooks use a port that their Service has.

A backend with the wrong port returns 503 or is ignored. An Ingress refers to the port by `number`
or `name`. Gateway API routes, webhooks and APIServices use a number, and the last two default
to 443. Missing Services are reported by reference-names-an-object.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.references import backend_port, find, is_backend, references
from chartproof.kubernetes.services import format_ports, is_alias, ports
from chartproof.lint.findings import Finding


def check(release: Release) -> Iterator[Finding]:
    """Find backends that name a port their Service does not have."""
    for reference in references(release):
        if not is_backend(reference):
            continue

        service = find(release, reference)
        path, port = backend_port(reference)
        if service is None or port is None or is_alias(service):
            continue
        names = [str(declared.get("name")) for declared in ports(service)]
        numbers = [declared.get("port") for declared in ports(service)]
        if port not in names and port not in numbers:
            message = f"Service {service.name} has no port {port!r}, it has {format_ports(service)}"
            yield Finding.at(reference.manifest, path, message, hint=nearest(str(port), names))
