"""Finds a release's wires: the individual connections between its objects."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from ipaddress import ip_address
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.docs.graph.model import Key, key_of
from chartproof.kubernetes.addresses import Address, addresses, is_own, service_of
from chartproof.kubernetes.monitors import ENDPOINTS, selected_targets, watched_targets
from chartproof.kubernetes.pods import Pod, selected
from chartproof.kubernetes.reference_fields import SERVICE
from chartproof.kubernetes.references import Reference, backend_port, is_backend, references
from chartproof.kubernetes.scope import is_everywhere
from chartproof.kubernetes.selectors import POLICIES, is_empty, policy_pods
from chartproof.kubernetes.services import is_alias
from chartproof.paths import FieldPath, dig, each, fields

HOST, CLAIM = "Host", "PersistentVolumeClaim"
"""Kinds for targets that no template renders: external hosts and per-pod claims."""
_DESCRIPTIVE_FIELDS = {
    "env",
    "envFrom",
    "volumes",
    "imagePullSecrets",
    "subjects",
    "tls",
    "tlsConfig",
    "defaultBackend",
    "triggers",
    "listeners",
    "requestMirror",
}
_FIELD_LABELS = {"serviceAccountName": "runs as", "volumes": "volume", "triggers": "trigger"}


@dataclass(frozen=True)
class Wire:
    """One connection from an object to `target`, defined by the fields in `paths`."""

    manifest: Manifest
    target: Key
    label: str
    paths: tuple[FieldPath, ...]

    @property
    def source(self) -> Key:
        """The key of the object where the wire starts."""
        return key_of(self.manifest)


def wires(release: Release) -> Iterator[Wire]:
    """Yield all wires of a release."""
    for find in (_of_routes, _of_services, _of_policies, _of_monitors, _of_claims, _of_addresses):
        yield from (wire for wire in find(release) if wire.source != wire.target)
    yield from (_of_reference(reference) for reference in references(release) if reference.name)


def _of_reference(reference: Reference) -> Wire:
    paths = tuple(path for path in (reference.path, reference.key_path) if path)
    label = _field(reference.path)
    if is_backend(reference):
        at, port = backend_port(reference)
        paths = (*paths, at)
        label = f"port {port}" if port is not None else label
    return Wire(reference.manifest, reference.target, label, paths)


def _field(path: FieldPath) -> str:
    """Return the field name that best describes a reference."""
    steps = [step for step in path if isinstance(step, str)]
    descriptive = next((step for step in steps if step in _DESCRIPTIVE_FIELDS), None)
    last = next((step for step in reversed(steps) if step != "name"), "")
    field = descriptive or last
    return _FIELD_LABELS.get(field, field)


def _of_routes(release: Release) -> Iterator[Wire]:
    """Connect Gateways to their routes, in the direction of requests."""
    gateways = {key_of(gateway): gateway for gateway in release.of_kind("Gateway")}
    for route in release.manifests:
        for at, parent in each(route.body, "spec", "parentRefs"):
            kind = str(parent.get("kind") or "Gateway")
            namespace = str(parent.get("namespace") or route.namespace)
            key = kind, namespace, str(parent.get("name"))
            if key in gateways:
                yield Wire(gateways[key], key_of(route), "parentRefs", ())
            else:
                yield Wire(route, key, "parentRefs", ((*at, "name"),))


def _of_services(release: Release) -> Iterator[Wire]:
    for service in release.of_kind(SERVICE):
        selector = fields(service.body, "spec", "selector")
        if is_alias(service) or not selector:
            continue
        found = selected(release, service)
        for pod in found:
            yield from _to_pod(service, pod)
        if not found:
            yield _to_placeholder(service, ("spec", "selector"), selector)


def _to_pod(service: Manifest, pod: Pod) -> Iterator[Wire]:
    """Yield a wire for each Service port, or a single one if it has no ports."""
    target = key_of(pod.owner)
    by_name = {str(port.get("name")): port.get("containerPort") for port in pod.ports()}
    ports = list(each(service.body, "spec", "ports"))
    for at, port in ports:
        number, target_port = port.get("port"), port.get("targetPort", port.get("port"))
        container_port = by_name.get(str(target_port), target_port)
        name = f"{port['name']} " if port.get("name") else ""
        label = (
            f"{name}{number}" if container_port == number else f"{name}{number} → {container_port}"
        )
        yield Wire(service, target, label, ((*at, "targetPort"), (*at, "port")))
    if not ports:
        yield Wire(service, target, "selects", (("spec", "selector"),))


def _to_placeholder(
    manifest: Manifest, path: FieldPath, selector: Mapping[str, Any], kind: str = "Pod"
) -> Wire:
    """Connect a selector that matches nothing to a placeholder."""
    # Drop label prefixes to keep the name short.
    labels = ", ".join(f"{str(key).rpartition('/')[2]}={selector[key]}" for key in selector)
    return Wire(manifest, (kind, manifest.namespace, labels), "selects none", (path,))


def _of_policies(release: Release) -> Iterator[Wire]:
    for policy in release.of_kind(*POLICIES):
        path = ("spec", POLICIES[policy.kind])
        selector = fields(policy.body, *path)
        found = [] if is_empty(selector) else policy_pods(release, policy)
        for pod in found:
            yield Wire(policy, key_of(pod.owner), "selects", (path,))
        if not found and not is_empty(selector):
            yield _to_placeholder(policy, path, fields(selector, "matchLabels"))


def _of_monitors(release: Release) -> Iterator[Wire]:
    for monitor in release.of_kind(*ENDPOINTS):
        path = ("spec", "selector")
        found = selected_targets(monitor, watched_targets(release, monitor))
        for target in found:
            for at, endpoint in each(monitor.body, "spec", ENDPOINTS[monitor.kind]):
                port = endpoint.get("port") or endpoint.get("targetPort")
                paths = ((*at, "port"), (*at, "targetPort"))
                yield Wire(monitor, key_of(target.manifest), f"scrapes {port}", paths)
        if not found and not fields(monitor.body, "spec", "namespaceSelector"):
            labels = fields(monitor.body, *path, "matchLabels")
            yield _to_placeholder(monitor, path, labels, monitor.kind.removesuffix("Monitor"))


def _of_claims(release: Release) -> Iterator[Wire]:
    """Connect a StatefulSet to its per-pod claims."""
    for workload in release.of_kind("StatefulSet"):
        for at, _ in each(workload.body, "spec", "volumeClaimTemplates"):
            name = f"{dig(workload.body, *at, 'metadata', 'name')}-{workload.name}"
            yield Wire(workload, (CLAIM, workload.namespace, name), "per pod", (at,))


def _of_addresses(release: Release) -> Iterator[Wire]:
    services = {(service.namespace, service.name) for service in release.of_kind(SERVICE)}
    for address in addresses(release):
        service = service_of(release, address)
        if service in services:
            key: Key = (SERVICE, *service)
        elif service is None:
            if not _is_external(address):
                continue
            key = HOST, "", address.host
        elif is_everywhere(SERVICE, *service):
            continue
        elif address.is_certain or is_own(release, service[1]) or ".svc" in address.host:
            key = (SERVICE, *service)
        else:
            continue
        called = address.label if address.label.endswith("://") else "host"
        label = f"{called} {address.port}" if address.port else called
        yield Wire(address.manifest, key, label, (address.path,))


def _is_external(address: Address) -> bool:
    """Return whether an address is an external host."""
    if not address.is_certain or address.host == "localhost" or address.host.isdecimal():
        return False
    try:
        ip = ip_address(address.host)
    except ValueError:
        return True
    return not (ip.is_loopback or ip.is_unspecified)
