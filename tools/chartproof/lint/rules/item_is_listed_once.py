"""Lists that Kubernetes treats as maps have no duplicate keys.

The API server rejects duplicate containers, volumes, mount paths and Service ports. Duplicate
variables and container ports are warnings: server-side apply, which Helm 4 uses, rejects them, and
other methods silently drop the first.

Port names must be unique too, and a Service with several ports must name them all. The lists and
their keys come from the Kubernetes schemas.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.keyed_lists import duplicates_of
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.schemas import schemas_of
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, dig, each, leaves

SEVERITIES = (Severity.ERROR, Severity.WARNING)

_REFUSED = {"containers", "initContainers", "volumes", "volumeMounts", "volumeDevices"}


def check(release: Release) -> Iterator[Finding]:
    """Find duplicate list items, and ports without a unique name."""
    schemas = schemas_of(release)
    for manifest in release.manifests:
        for duplicate in duplicates_of(manifest, schemas.version):
            is_refused = duplicate.list in _REFUSED or manifest.kind == "Service"
            yield Finding.at(
                manifest,
                duplicate.path,
                f"{duplicate.list} already has an item with {duplicate.key}",
                severity=Severity.ERROR if is_refused else Severity.WARNING,
            )

    for service in release.of_kind("Service"):
        yield from _duplicate_port_names(service, ("spec", "ports"))
        yield from _unnamed_ports(service)

    for pod in pods(release):
        for container, _ in pod.containers():
            yield from _duplicate_port_names(pod.owner, (*container, "ports"))
        for at, volume in each(pod.owner.body, *pod.spec, "volumes"):
            yield from _duplicate_files(pod.owner, at, volume)


def _duplicate_port_names(manifest: Manifest, path: FieldPath) -> Iterator[Finding]:
    seen = set()
    for at, port in each(manifest.body, *path):
        name = port.get("name")
        if isinstance(name, str) and name in seen:
            yield Finding.at(manifest, (*at, "name"), f"another port is already named {name!r}")
        seen.add(str(name))


def _duplicate_files(
    manifest: Manifest, at: FieldPath, volume: dict[str, Any]
) -> Iterator[Finding]:
    """Find files of a projected volume that two of its sources write."""
    seen = set()
    for source, _ in each(volume, "projected", "sources"):
        for path, value in leaves(dig(volume, *source)):
            if path[-1:] != ("path",):
                continue
            if str(value) in seen:
                message = f"another source of the volume already writes {value}"
                yield Finding.at(manifest, (*at, *source, *path), message)
            seen.add(str(value))


def _unnamed_ports(service: Manifest) -> Iterator[Finding]:
    ports = list(each(service.body, "spec", "ports"))
    for at, port in ports:
        if len(ports) > 1 and not port.get("name"):
            yield Finding.at(service, at, "the port has no name, and the Service has several ports")
