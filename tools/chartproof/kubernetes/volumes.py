"""A pod's volumes, and the files that ConfigMaps and Secrets put in them."""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import Pod
from chartproof.kubernetes.reference_fields import CONFIG_MAP, SECRET
from chartproof.paths import FieldPath, dig, each, fields

_FILLED_IN = {"kubernetes.io/service-account-token": ["token", "ca.crt", "namespace"]}


def volumes(pod: Pod) -> dict[str, dict[str, Any]]:
    """Return the pod's volumes by name; a StatefulSet's claims are volumes too."""
    body = pod.owner.body
    by_name: dict[str, dict[str, Any]] = {}
    for _, claim in each(body, "spec", "volumeClaimTemplates"):
        by_name[str(dig(claim, "metadata", "name"))] = {}
    for _, volume in each(body, *pod.spec, "volumes"):
        by_name[str(volume.get("name"))] = volume
    return by_name


def mounts(pod: Pod) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield the path and body of every volume mount of the pod's containers."""
    for container, _ in pod.containers():
        yield from each(pod.owner.body, *container, "volumeMounts")


def files(release: Release, pod: Pod, volume: dict[str, Any]) -> set[str] | None:
    """Return the paths of the files in a volume, or None if they are unknown."""
    sources = [source for _, source in each(volume, "projected", "sources")]
    all_paths = set()
    for source in sources or [volume]:
        paths = _source_files(release, pod, source)
        if paths is None:
            return None
        all_paths |= paths
    return all_paths


def has_path(paths: set[str], relative_path: str) -> bool:
    """Return whether `relative_path` is one of a volume's files, or a folder that contains one."""
    return any(path == relative_path or path.startswith(f"{relative_path}/") for path in paths)


def _source_files(release: Release, pod: Pod, source: dict[str, Any]) -> set[str] | None:
    for kind, field in ((CONFIG_MAP, "configMap"), (SECRET, "secret")):
        reference = fields(source, field)
        if not reference:
            continue

        items = {str(item.get("path")) for _, item in each(reference, "items")}
        if items:
            return items

        name = reference.get("name") or reference.get("secretName")
        for manifest in release.of_kind(kind):
            if (manifest.name, manifest.namespace) == (name, pod.owner.namespace):
                return set(keys_of(manifest))

    for field in ("serviceAccountToken", "clusterTrustBundle"):
        if field in source:
            return {str(dig(source, field, "path"))}
    if "downwardAPI" in source:
        return {str(item.get("path")) for _, item in each(source, "downwardAPI", "items")}
    return None


def keys_of(manifest: Manifest) -> list[str]:
    """Return the keys of a ConfigMap or Secret, with those that Kubernetes fills in."""
    declared = [
        str(key)
        for field in ("data", "stringData", "binaryData")
        for key in fields(manifest.body, field)
    ]
    return declared + _FILLED_IN.get(str(manifest.body.get("type")), [])
