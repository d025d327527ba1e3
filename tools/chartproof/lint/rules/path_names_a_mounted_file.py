"""Paths under a mounted ConfigMap or Secret refer to files that it contains.

If a container gets `--config=/etc/app/app.yaml` but the ConfigMap at /etc/app has `app.yml`, you
find out only when the program starts. These mounts are read-only, so the file can't appear later.

The rule checks paths in commands, arguments, probes and variables against mounts whose contents are
rendered. It skips paths with wildcards or variables.
"""

import re
from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.texts import text_at, texts_of
from chartproof.kubernetes.volumes import files, has_path, volumes
from chartproof.lint.findings import Finding
from chartproof.paths import FieldPath, dig, each

_PATH = re.compile(r"(?<![\w./~$}*-])(?P<path>/[\w.@/-]*[\w@-])(?![\w./]*[$*{?\[<(%])")


def check(release: Release) -> Iterator[Finding]:
    """Find paths of files that are not mounted."""
    for pod in pods(release):
        pod_volumes = volumes(pod)
        for container, body in pod.containers():
            mounted = _mounted_files(release, pod, body, pod_volumes)
            if any(mounted.values()):
                yield from _check_paths(pod, container, mounted)


def _mounted_files(
    release: Release, pod: Pod, container: dict[str, Any], pod_volumes: dict[str, dict[str, Any]]
) -> dict[str, set[str] | None]:
    """Map a container's mount points to their files, or to None if those are unknown."""
    mounted: dict[str, set[str] | None] = {}
    for _, mount in each(container, "volumeMounts"):
        volume = pod_volumes.get(str(mount.get("name")))
        is_whole = not (mount.get("subPath") or mount.get("subPathExpr"))
        known = files(release, pod, volume) if volume and is_whole else None
        mounted[str(mount.get("mountPath")).rstrip("/")] = known
    return mounted


def _check_paths(
    pod: Pod, container: FieldPath, mounted: dict[str, set[str] | None]
) -> Iterator[Finding]:
    for manifest, path in texts_of(pod, container):
        for match in _PATH.finditer(text_at(manifest, path)):
            mount_point = _mount_point(match["path"], mounted)
            known = mounted.get(mount_point)
            relative_path = match["path"][len(mount_point) + 1 :]
            if not known or has_path(known, relative_path):
                continue

            name = dig(pod.owner.body, *container, "name")
            yield Finding.at(
                manifest,
                path,
                f"container {name} has no file {match['path']}: "
                f"{mount_point} contains {', '.join(sorted(known))}",
                hint=nearest(relative_path, known),
                names=[str(name), match["path"], *known],
            )


def _mount_point(path: str, mounted: dict[str, set[str] | None]) -> str:
    """Return the innermost mount point that contains a path, or ""."""
    return max((mount for mount in mounted if path.startswith(f"{mount}/")), key=len, default="")
