"""Publishes charts to an OCI registry, like `helm push`.

Registries have no compare-and-swap for tags. So publishers on one machine take turns, and each
checks after its push that the tag still points to its content.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from chartproof.cache import cache_dir, locked
from chartproof.chart import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.publish.repository.archives import Archive
from chartproof.publish.repository.plan import ARTIFACT_HUB, Plan, Settings, Step, write_steps
from chartproof.registry_login import find_login, registry_config

if TYPE_CHECKING:
    from chartproof.publish.repository.registry import Manifest, Registry

SCHEME = "oci://"
CHART = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
PROVENANCE = "application/vnd.cncf.helm.chart.provenance.v1.prov"
HUB_TAG = "artifacthub.io"
HUB_CONFIG = "application/vnd.cncf.artifacthub.config.v1+yaml"
HUB_LAYER = "application/vnd.cncf.artifacthub.repository-metadata.layer.v1.yaml"
_ADDRESS = re.compile(r"oci://(?P<host>[^/\s]+)/(?P<path>[a-z0-9]+(?:[._/-]+[a-z0-9]+)*)/?")


def publish(to: str, archives: Sequence[Archive], settings: Settings, apply: bool) -> Plan:
    """Publish under oci://HOST/PATH, and verify the tags."""
    from chartproof.publish.repository.registry import Registry

    address = _ADDRESS.fullmatch(to)
    if not address:
        raise InputError(f"--to {to}: expected oci://HOST/PATH, without the chart's name and tag")

    host = address["host"]
    config = settings.registry_config or registry_config()
    registry = Registry(host, settings.plain_http, find_login(host, config))
    target = _Target(f"{SCHEME}{host}/{address['path']}", address["path"], registry)
    if not apply:
        return target.plan(archives, settings)

    # Two hex digits limit the lock files to 256.
    lock = hashlib.sha256(target.name.encode()).hexdigest()[:2]
    with locked(cache_dir() / "publish" / lock):
        plan = target.plan(archives, settings)
        by_reference = {target.reference(archive): archive for archive in archives}

        for step in plan.steps:
            archive = by_reference.get(step.name)
            if archive is None:
                title = {"org.opencontainers.image.title": ARTIFACT_HUB}
                registry.put(step.name, HUB_CONFIG, HUB_LAYER, step.content or b"", title)
                continue

            try:
                helm_sdk.push(archive.path, target.name, config, plain_http=settings.plain_http)
            except helm_sdk.SdkError as error:
                raise ChartproofError(f"{to}: {archive} was not pushed: {error}") from error
            _check_tag(registry.manifest(step.name), archive, step.name)

        done = [
            f"{SCHEME}{host}/{reference.rpartition(':')[0]}@{published.digest}"
            for reference in by_reference
            if (published := registry.manifest(reference))
        ]
    return replace(plan, done=done)


@dataclass(frozen=True)
class _Target:
    """A path in a registry, under which every chart has a repository of its own."""

    name: str
    path: str
    registry: Registry

    def reference(self, archive: Archive) -> str:
        """Return an archive's repository and tag. Like Helm, replace `+` with `_`."""
        return f"{self.path}/{archive.name}:{archive.version.replace('+', '_')}"

    def plan(self, archives: Sequence[Archive], settings: Settings) -> Plan:
        """Plan the changes without writing to the registry."""
        steps, kept = [], []
        for archive in archives:
            reference = self.reference(archive)
            published = self.registry.manifest(reference)
            lines = [f"sha256:{archive.digest}"]
            if archive.provenance is not None:
                lines.append(f"with {archive.file}.prov, {len(archive.provenance):,} bytes")

            if published is None:
                steps.append(Step("add", reference, archive.content, lines))
                continue

            digest = published.layers.get(CHART, "")
            differs = digest not in ("", f"sha256:{archive.digest}")
            if differs and archive.has_same_files(self.registry.blob(reference, digest)):
                kept.append(f"{archive}, published as {digest}")
                continue

            _check_tag(published, archive, reference)
            if archive.provenance is not None and PROVENANCE not in published.layers:
                # This adds a layer, which changes the manifest's digest but not the archive's.
                steps.append(Step("sign", reference, archive.content, lines))
            else:
                kept.append(f"{archive}, published as sha256:{archive.digest}")

        if settings.has_artifact_hub:
            for name in sorted({archive.name for archive in archives}):
                steps += self._artifact_hub_steps(name, settings)
        return Plan(self.name, steps, kept)

    def _artifact_hub_steps(self, chart: str, settings: Settings) -> list[Step]:
        reference = f"{self.path}/{chart}:{HUB_TAG}"
        published = self.registry.manifest(reference)
        layer = published.layers.get(HUB_LAYER) if published else None

        old = self.registry.blob(reference, layer) if layer else None
        new = settings.artifact_hub(old, f"{reference}/{ARTIFACT_HUB}")
        return write_steps(reference, new, old, by_line=True)


def _check_tag(published: Manifest | None, archive: Archive, reference: str) -> None:
    """Raise ChartproofError unless the tag names this archive."""
    found = published.layers.get(CHART) if published else None
    if found != f"sha256:{archive.digest}":
        found = found or f"no chart, but {published.kind if published else 'nothing'}"
        raise archive.conflict_error(f"{reference} is published", found)
