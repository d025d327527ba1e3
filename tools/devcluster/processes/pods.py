"""A release's pods and their host names."""

import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_network
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import ChartproofError, InputError
from chartproof.kubernetes.names import InvalidName, invalid_names, invalid_pod_names
from chartproof.kubernetes.pods import Pod as PodTemplate
from chartproof.kubernetes.pods import pods as pod_templates
from chartproof.kubernetes.pods import selected
from chartproof.paths import each, fields

WORKLOADS = ("StatefulSet", "Deployment")
COMPONENT = "app.kubernetes.io/component"


@dataclass(frozen=True)
class Pod:
    """One replica of a workload."""

    name: str
    address: IPv4Address | IPv6Address
    template: PodTemplate
    release: Release = field(repr=False)

    @property
    def workload(self) -> Manifest:
        """The StatefulSet or Deployment that owns it."""
        return self.template.owner

    @property
    def spec(self) -> dict[str, Any]:
        """The pod spec from the workload's template."""
        return fields(self.workload.body, *self.template.spec)

    @property
    def component(self) -> str:
        """The component label, or else the workload's short name."""
        return str(self.template.labels.get(COMPONENT) or self.workload.short_name)


def pod_network() -> IPv4Network | IPv6Network:
    """Return the pod network from $DEVCLUSTER_POD_NETWORK. Raises InputError if it is invalid."""
    given = os.environ.get("DEVCLUSTER_POD_NETWORK", "10.244.0.0/16")
    try:
        return ip_network(given)
    except ValueError as error:
        raise InputError(
            f"DEVCLUSTER_POD_NETWORK: found {given!r}, expected a network such as 10.244.0.0/16 or"
            f" fd00:244::/112: {error}"
        ) from error


def pods(release: Release) -> list[Pod]:
    """Return numbered pods for every StatefulSet and Deployment.

    Raises ChartproofError if a Service maps ports, or if a name is invalid: names become paths.
    """
    _check_release(release)

    templates = [
        template for template in pod_templates(release) if template.owner.kind in WORKLOADS
    ]
    counts = [fields(template.owner.body, "spec").get("replicas", 1) for template in templates]
    network = pod_network()
    # The network, bridge and broadcast addresses are reserved.
    if sum(counts) > network.num_addresses - 3:
        raise ChartproofError(
            f"{sum(counts):,} pods do not fit in {network}; widen DEVCLUSTER_POD_NETWORK"
        )

    replicas: list[Pod] = []
    for template, count in zip(templates, counts, strict=True):
        for number in range(count):
            address = network[2 + len(replicas)]
            replicas.append(Pod(f"{template.owner.name}-{number}", address, template, release))
    return replicas


def hosts(release: Release, running: Sequence[Pod]) -> str:
    """Return an /etc/hosts that lists every pod, and resolves each Service to its pods."""
    lines = ["127.0.0.1 localhost", "::1 localhost"]
    for pod in running:
        # A StatefulSet's pod has a name in its headless Service, too.
        service = fields(pod.workload.body, "spec").get("serviceName")
        names = _names(f"{pod.name}.{service}", pod.workload) if service else []
        lines.append(" ".join([str(pod.address), *names, pod.name]))

    for service in release.of_kind("Service"):
        behind = [template.owner for template in selected(release, service)]
        names = _names(service.name, service)
        lines += [" ".join([str(pod.address), *names]) for pod in running if pod.workload in behind]
    return "".join(f"{line}\n" for line in lines)


def _names(name: str, manifest: Manifest) -> list[str]:
    short = f"{name}.{manifest.namespace}"
    return [f"{short}.svc.cluster.local", f"{short}.svc", short, name]


def _check_release(release: Release) -> None:
    for manifest in release.manifests:
        _refuse(manifest, invalid_names(manifest))
    for template in pod_templates(release):
        _refuse(template.owner, invalid_pod_names(template))
    for service in release.of_kind("Service"):
        for template in selected(release, service):
            _check_ports(service, template)


def _refuse(manifest: Manifest, names: Iterable[InvalidName]) -> None:
    for _, problem in names:
        raise ChartproofError(f"{manifest.kind}/{manifest.name}: {problem}")


def _check_ports(service: Manifest, template: PodTemplate) -> None:
    """Reject a Service port that differs from its target, because nothing here maps ports."""
    named = {port.get("name"): port.get("containerPort") for port in template.ports()}
    for _, port in each(service.body, "spec", "ports"):
        target = port.get("targetPort", port.get("port"))
        if named.get(target, target) != port.get("port"):
            mapping = f"port {port.get('port')} targets port {target} of {template.owner.name}"
            raise ChartproofError(
                f"Service/{service.name}: {mapping}: on this engine, the port must be the "
                "container's own"
            )
