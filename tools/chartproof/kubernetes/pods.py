"""A release's pods and pod templates."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release, cached_per_release
from chartproof.paths import FieldPath, each, fields

TEMPLATE: dict[str, FieldPath] = {
    "Pod": (),
    "PodTemplate": ("template",),
    "CronJob": ("spec", "jobTemplate", "spec", "template"),
    "ScaledJob": ("spec", "jobTargetRef", "template"),
    **dict.fromkeys(
        ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job"),
        ("spec", "template"),
    ),
}
HANDLERS = (
    ("startupProbe",),
    ("livenessProbe",),
    ("readinessProbe",),
    ("lifecycle", "postStart"),
    ("lifecycle", "preStop"),
)
"""The paths of a container's probes and lifecycle handlers."""
# "Well-Known Labels, Annotations and Taints" of the Kubernetes documentation; `*` is the owner.
_ADDED = {
    "StatefulSet": {
        "apps.kubernetes.io/pod-index": r"\d+",
        "controller-revision-hash": ".+",
        "statefulset.kubernetes.io/pod-name": r"*-\d+",
    },
    "DaemonSet": {"controller-revision-hash": ".+", "pod-template-generation": ".+"},
    "Deployment": {"pod-template-hash": ".+"},
    "Job": {"batch.kubernetes.io/job-name": "*", "job-name": "*"},
    "CronJob": {"batch.kubernetes.io/job-name": "*-.+", "job-name": "*-.+"},
}


@dataclass(frozen=True)
class Pod:
    """A pod or pod template, located at `path` in its owner."""

    owner: Manifest
    path: FieldPath

    @property
    def labels(self) -> dict[str, Any]:
        """The pod's labels, without those that Kubernetes adds."""
        return fields(self.owner.body, *self.path, "metadata", "labels")

    @property
    def spec(self) -> FieldPath:
        """The path of the pod's spec."""
        return (*self.path, "spec")

    def containers(self) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
        """Yield the path and body of every container, init containers first."""
        for kind in ("initContainers", "containers"):
            yield from each(self.owner.body, *self.spec, kind)

    def ports(self) -> Iterator[dict[str, Any]]:
        """Yield every port that a container declares."""
        for path, _ in self.containers():
            for _, port in each(self.owner.body, *path, "ports"):
                yield port

    def lacks(self, selector: Mapping[str, Any]) -> list[str]:
        """Return the labels in `selector` that the pod doesn't match.

        Labels that Kubernetes adds, such as a StatefulSet's pod name, match any plausible value.
        """
        missed = unmatched(selector, self.labels)
        return [label for label in missed if not self._may_carry(label, str(selector[label]))]

    def _may_carry(self, label: str, value: str) -> bool:
        form = _ADDED.get(self.owner.kind, {}).get(label)
        name = re.escape(self.owner.name)
        return form is not None and bool(re.fullmatch(form.replace("*", name), value))


@cached_per_release
def pods(release: Release) -> list[Pod]:
    """Return all pods and pod templates, including those in custom resources."""
    found = [Pod(manifest, TEMPLATE[manifest.kind]) for manifest in release.of_kind(*TEMPLATE)]
    usual = TEMPLATE["Deployment"]
    others = (
        it for it in release.manifests if it.kind not in TEMPLATE and "containers:" in it.text
    )
    return found + [
        Pod(it, usual) for it in others if any(each(it.body, *usual, "spec", "containers"))
    ]


def unmatched(selector: Mapping[str, Any], labels: Mapping[str, Any]) -> list[str]:
    """Return the keys of `selector` that are missing or different in `labels`."""
    return [label for label, required in selector.items() if labels.get(label) != required]


def selected(release: Release, service: Manifest) -> list[Pod]:
    """Return the pods that a Service sends traffic to."""
    required = fields(service.body, "spec", "selector")
    return [
        pod
        for pod in pods(release)
        if required and pod.owner.namespace == service.namespace and not pod.lacks(required)
    ]
