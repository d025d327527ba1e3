"""In-cluster addresses match a Service and port in the release.

The rule finds URLs, `host:port` strings and pairs such as DB_HOST and DB_PORT in environment
variables, arguments, ConfigMaps, decoded Secrets and KEDA triggers.

It checks hosts with no dot or with a cluster suffix (`name.namespace`, `name.namespace.svc...`). It
skips external hosts, unrelated Services in other namespaces, and names that a file defines itself,
such as an nginx `upstream`. Ambiguous text such as `web:8080` counts only if the name belongs to a
Service or to the release.

A missing host is only a note if it comes from the values, or is named after a rendered custom
resource whose operator may create the Service.
"""

from collections.abc import Iterator

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.addresses import Address, addresses, is_own, service_of
from chartproof.kubernetes.operators import maker_of
from chartproof.kubernetes.scope import is_everywhere
from chartproof.kubernetes.services import described, is_alias, reachable
from chartproof.lint.value_origin import origins_of

SEVERITIES = (Severity.ERROR, Severity.NOTE)

_Services = dict[tuple[str, str], Manifest]


def check(release: Release) -> Iterator[Finding]:
    """Find addresses that match no Service or port."""
    services: _Services = {
        (service.namespace, service.name): service for service in release.of_kind("Service")
    }
    for address in addresses(release):
        target = service_of(release, address)
        if target is None or is_everywhere("Service", *target):
            continue
        service = services.get(target)
        if service:
            yield from _check_port(release, address, service)
        elif address.is_certain or is_own(release, target[1]) or ".svc" in address.host:
            yield _missing(release, address, nearest(target[1], [name for _, name in services]))


def _missing(release: Release, address: Address, near: str | None) -> Finding:
    mention = address.manifest, address.path, address.host
    if value := origins_of(release, mention).get(mention):
        return Finding.at(
            address.manifest,
            address.path,
            f"host {address.host} comes from the values ({value}) and is not in the release",
            severity=Severity.NOTE,
        )
    if source := maker_of(release, address.host.partition(".")[0]):
        return Finding.at(
            address.manifest,
            address.path,
            f"Service {address.host} may be created by the operator of {source.kind} {source.name}",
            severity=Severity.NOTE,
        )
    return Finding.at(
        address.manifest,
        address.path,
        f"{address.called} points to {address.host}, but the release renders no such Service",
        hint=near,
    )


def _check_port(release: Release, address: Address, service: Manifest) -> Iterator[Finding]:
    """Report a port that the Service doesn't expose."""
    known = is_alias(service) or address.port is None
    if not known and address.port not in reachable(release, service):
        yield Finding.at(
            address.manifest,
            address.path,
            f"{address.called} points to port {address.port} of Service {service.name}, "
            f"which has {described(service)}",
        )
