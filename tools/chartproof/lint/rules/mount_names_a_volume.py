"""Every volumeMount refers to a volume in its pod, and its subPath exists in that volume.

Kubernetes rejects a pod that mounts an undefined volume. It accepts a `subPath` that isn't a key in
the ConfigMap or Secret, but the program then finds an empty folder instead of its file.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.findings import Finding
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.volumes import files, has_path, mounts, volumes
from chartproof.paths import FieldPath


def check(release: Release) -> Iterator[Finding]:
    """Find mounts of undefined volumes or missing subPaths."""
    for pod in pods(release):
        there = volumes(pod)
        for at, mount in mounts(pod):
            name = str(mount.get("name"))
            if name in there:
                yield from _check_sub_path(release, pod, at, mount, there[name])
                continue
            yield Finding.at(
                pod.owner,
                (*at, "name"),
                f"the pod has no volume {name!r}, it has {', '.join(there) or 'none'}",
                hint=nearest(name, there),
            )


def _check_sub_path(
    release: Release, pod: Pod, at: FieldPath, mount: dict[str, Any], volume: dict[str, Any]
) -> Iterator[Finding]:
    wanted = str(mount.get("subPath") or "").removeprefix("./").rstrip("/")
    there = files(release, pod, volume)
    if not wanted or there is None:
        return
    if not has_path(there, wanted):
        yield Finding.at(
            pod.owner,
            (*at, "subPath"),
            f"volume {mount['name']} has no file {wanted!r}, "
            f"it has {', '.join(sorted(there)) or 'none'}",
            hint=nearest(wanted, there),
        )
