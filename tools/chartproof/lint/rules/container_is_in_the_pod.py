"""References to a container match a container in the target pod.

HorizontalPodAutoscaler metrics, VerticalPodAutoscaler policies (except `*`) and variables set from
resource limits all refer to containers by name. With a wrong name, there is nothing to measure or
the pod is rejected.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.reference_fields import mappings_at
from chartproof.kubernetes.references import find, references
from chartproof.lint.findings import Finding
from chartproof.paths import FieldPath, fields

_CONTAINER_FIELDS = {
    "HorizontalPodAutoscaler": ("spec.metrics.*.containerResource", "container"),
    "VerticalPodAutoscaler": ("spec.resourcePolicy.containerPolicies.*", "containerName"),
}
_VARIABLES = "env.*.valueFrom.resourceFieldRef"
_ALL_CONTAINERS = "*"


def check(release: Release) -> Iterator[Finding]:
    """Find names of containers that the pods do not have."""
    by_owner = {id(pod.owner): pod for pod in pods(release)}
    for reference in references(release):
        target = find(release, reference)
        if reference.manifest.kind in _CONTAINER_FIELDS and id(target) in by_owner:
            within, field = _CONTAINER_FIELDS[reference.manifest.kind]
            sources = mappings_at(reference.manifest.body, within)
            yield from _unknown_containers(reference.manifest, sources, field, by_owner[id(target)])

    for pod in by_owner.values():
        for container, body in pod.containers():
            sources = mappings_at(body, _VARIABLES, container)
            yield from _unknown_containers(pod.owner, sources, "containerName", pod)


def _unknown_containers(
    manifest: Manifest, sources: Iterator[tuple[FieldPath, dict[str, Any]]], field: str, pod: Pod
) -> Iterator[Finding]:
    names = [str(fields(body).get("name")) for _, body in pod.containers()]
    for at, source in sources:
        name = source.get(field)
        if name not in (None, _ALL_CONTAINERS, *names):
            yield Finding.at(
                manifest,
                (*at, field),
                f"the pods of {pod.owner.kind}/{pod.owner.name} have no container {name!r}, "
                f"they have {', '.join(names)}",
                hint=nearest(str(name), names),
            )
