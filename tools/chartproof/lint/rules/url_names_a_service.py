"""In-cluster addresses match a Service and port in the release.

The rule finds URLs, `host:port` strings and pairs such as DB_HOST and DB_PORT in environment
variables, arguments, ConfigMaps, decoded Secrets and KEDA triggers.

It checks hosts with no dot or with a cluster suffix (`name.namespace`, `name.namespace.svc...`). It
skips external hosts, unrelated Services in other namespaces, and names that a file defines itself,
such as an nginx `upstream`. Ambiguous text such as `web:8080` counts only if the name belongs to a
Service or to the release.

A missing Service is an error if a rendered one has its port, and its name starts with the release
name or looks like a typo. Any other name that the templates hard-code is a warning, because a
sibling chart may provide it. You get only a note for:

- a name from the values, or a full name such as `db.namespace.svc`: another release may provide it
- the bare release name, with a port that no rendered Service has
- a name that starts with that of a custom resource, whose operator may create the Service
- an address in a branch or function of a shell script, which may never run
- a token's issuer or audience, which may only be compared
"""

import re
from collections.abc import Iterator

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import is_typo, nearest
from chartproof.kubernetes.addresses import Address, addresses, has_release_prefix, service_of
from chartproof.kubernetes.generated import operator_resource_for
from chartproof.kubernetes.scope import exists_in_every_cluster
from chartproof.kubernetes.services import format_ports, is_alias, reachable
from chartproof.kubernetes.texts import is_conditional, name_of, text_at
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.value_origin import Mention, origins_of

SEVERITIES = (Severity.ERROR, Severity.WARNING, Severity.NOTE)

_IDENTIFIER = r"""(?:issuer|audience)(?:[_-]?ur[il])?["']?[ =:]+["']?https?://"""


def check(release: Release) -> Iterator[Finding]:
    """Find addresses that match no Service or port."""
    services = {
        (service.namespace, service.name): service for service in release.of_kind("Service")
    }
    noted = set()
    missing: list[tuple[Address, Mention]] = []
    for address in addresses(release):
        target = service_of(release, address)
        if target is None or target in noted or exists_in_every_cluster("Service", *target):
            continue

        name = target[1]
        if target in services:
            yield from _check_port(release, address, services[target])
        elif "." in address.host and not _belongs_to_release(release, name):
            if address.is_certain or ".svc" in address.host:
                noted.add(target)
                yield _note(address, f"host {address.host} must come from another release")
        elif address.is_certain or has_release_prefix(release, name) or ".svc" in address.host:
            missing.append((address, (address.manifest, address.path, name)))

    origins = origins_of(release, *(mention for _, mention in missing))
    for address, mention in missing:
        yield _missing_service(release, address, mention[2], origins.get(mention))


def _belongs_to_release(release: Release, name: str) -> bool:
    """Return whether a name has the release's prefix, or resembles a rendered Service's name."""
    services = release.of_kind("Service")
    names = [service.name for service in services]
    unprefixed = [other.removeprefix(f"{release.options.release}-") for other in names]
    return has_release_prefix(release, name) or name in unprefixed or is_typo(name, names)


def _missing_service(release: Release, address: Address, name: str, value: str | None) -> Finding:
    if value:
        origin = f"comes from the values ({value})"
        return _note(address, f"host {address.host} {origin} and is not in the release")
    if resource := operator_resource_for(release, address.host.partition(".")[0]):
        operator = f"the operator of {resource.kind} {resource.name}"
        return _note(address, f"Service {address.host} may be created by {operator}")
    if name == release.options.release and not _any_service_exposes(release, address.port):
        # No rendered Service has this port, so the host is probably outside the release, such as
        # the program that an exporter watches.
        return _note(address, f"host {address.host} must come from another release")

    is_certain = _belongs_to_release(release, name) and _any_service_exposes(release, address.port)
    severity = Severity.ERROR if is_certain else Severity.WARNING
    return Finding.at(
        address.manifest,
        address.path,
        f"{address.label} points to {address.host}, but the release renders no such Service",
        hint=nearest(name, [service.name for service in release.of_kind("Service")]),
        severity=Severity.NOTE if _may_be_unused(address, address.host) else severity,
    )


def _check_port(release: Release, address: Address, service: Manifest) -> Iterator[Finding]:
    """Report a port that the Service doesn't expose."""
    if is_alias(service) or address.port is None or address.port in reachable(release, service):
        return
    may_be_unused = _may_be_unused(address, address.host, str(address.port))
    yield Finding.at(
        address.manifest,
        address.path,
        f"{address.label} points to port {address.port} of Service {service.name}, "
        f"which has {format_ports(service)}",
        severity=Severity.NOTE if may_be_unused else Severity.ERROR,
    )


def _any_service_exposes(release: Release, port: int | None) -> bool:
    services = release.of_kind("Service")
    return port is None or any(port in reachable(release, service) for service in services)


def _may_be_unused(address: Address, *words: str) -> bool:
    text = text_at(address.manifest, address.path)
    return _is_identifier(address) or is_conditional(text, *words)


def _is_identifier(address: Address) -> bool:
    """Return whether only settings such as `issuer_url` mention the host."""
    place = address.manifest, address.path
    setting = f"{name_of(*place)}={text_at(*place)}"

    host = re.escape(address.host)
    identifiers = re.findall(rf"{_IDENTIFIER}{host}\b", setting, re.IGNORECASE)
    return 0 < len(identifiers) == setting.count(address.host)


def _note(address: Address, message: str) -> Finding:
    return Finding.at(address.manifest, address.path, message, severity=Severity.NOTE)
