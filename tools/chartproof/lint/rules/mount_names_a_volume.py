"""Every volumeMount refers to a volume in its pod, and its subPath exists in that volume.

Kubernetes rejects a pod that mounts an undefined volume. It accepts a `subPath` that isn't a key in
the ConfigMap or Secret, but the program then finds an empty folder instead of its file. That is
an error if the subPath looks misspelled or the container's arguments or variables name the file.
Otherwise it is a warning, because the program may never open it.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.errors import is_typo, nearest
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.texts import text_at, texts_of
from chartproof.kubernetes.volumes import files, has_path, mounts, volumes
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find mounts of undefined volumes or missing subPaths."""
    for pod in pods(release):
        pod_volumes = volumes(pod)
        for at, mount in mounts(pod):
            name = str(mount.get("name"))
            if name in pod_volumes:
                yield from _check_sub_path(release, pod, at, mount, pod_volumes[name])
                continue
            yield Finding.at(
                pod.owner,
                (*at, "name"),
                f"the pod has no volume {name!r}, it has {', '.join(pod_volumes) or 'none'}",
                hint=nearest(name, pod_volumes),
                names=[name, *pod_volumes],
            )


def _check_sub_path(
    release: Release, pod: Pod, at: FieldPath, mount: dict[str, Any], volume: dict[str, Any]
) -> Iterator[Finding]:
    sub_path = str(mount.get("subPath") or "").removeprefix("./").rstrip("/")
    available = files(release, pod, volume)

    if not sub_path or available is None or has_path(available, sub_path):
        return

    mount_path = str(mount.get("mountPath"))
    is_opened = any(mount_path in text_at(*place) for place in texts_of(pod, at[:-2]))
    yield Finding.at(
        pod.owner,
        (*at, "subPath"),
        f"volume {mount['name']} has no file {sub_path!r}, "
        f"it has {', '.join(sorted(available)) or 'none'}",
        hint=nearest(sub_path, available),
        severity=Severity.ERROR if is_opened or is_typo(sub_path, available) else Severity.WARNING,
        names=[str(mount["name"]), sub_path, *available],
    )
