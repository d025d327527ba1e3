"""A release's pods and pod templates."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, cached_per_release, indexed_per_release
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
_WORKLOAD_KIND = re.compile(r"^kind:.*(Deployment|StatefulSet|DaemonSet|\{\{)", re.MULTILINE)
"""The line of a template that renders a workload, or whose values choose the kind."""
HANDLERS = (
    ("startupProbe",),
    ("livenessProbe",),
    ("readinessProbe",),
    ("lifecycle", "postStart"),
    ("lifecycle", "preStop"),
)
"""The paths of a container's probes and lifecycle handlers."""
# The labels that each controller adds to its pods, with a regex for their values, in which `*`
# stands for the workload's name. Source: "Well-Known Labels, Annotations and Taints" in the
# Kubernetes documentation.
_CONTROLLER_LABELS = {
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
_ADDED_LABELS = {label for labels in _CONTROLLER_LABELS.values() for label in labels}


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
        return [
            label for label in missed if not self._controller_may_add(label, str(selector[label]))
        ]

    def _controller_may_add(self, label: str, value: str) -> bool:
        pattern = _CONTROLLER_LABELS.get(self.owner.kind, {}).get(label)
        if pattern is None:
            return False
        return bool(re.fullmatch(pattern.replace("*", re.escape(self.owner.name)), value))


@cached_per_release
def pods(release: Release) -> list[Pod]:
    """Return all pods and pod templates, including those in custom resources."""
    found = [Pod(manifest, TEMPLATE[manifest.kind]) for manifest in release.of_kind(*TEMPLATE)]

    # Custom workloads, such as Argo's Rollout, keep their template where a Deployment does.
    path = TEMPLATE["Deployment"]
    for manifest in release.manifests:
        if manifest.kind in TEMPLATE or "containers:" not in manifest.text:
            continue
        if any(each(manifest.body, *path, "spec", "containers")):
            found.append(Pod(manifest, path))
    return found


@indexed_per_release
def pods_in(release: Release) -> Iterator[tuple[str, Pod]]:
    """Look up the pods and pod templates in a namespace."""
    return ((pod.owner.namespace, pod) for pod in pods(release))


@indexed_per_release
def _pods_labeled(release: Release) -> Iterator[tuple[tuple[str, str, str], Pod]]:
    for pod in pods(release):
        for label, value in pod.labels.items():
            if isinstance(value, str):
                yield (pod.owner.namespace, label, value), pod


def pods_with(release: Release, namespace: str, labels: Mapping[str, Any]) -> list[Pod]:
    """Return the pods in a namespace that have these labels, or get them from Kubernetes."""
    candidates: list[Sequence[Pod]] = [
        _pods_labeled(release, (namespace, label, value))
        for label, value in labels.items()
        if isinstance(value, str) and label not in _ADDED_LABELS
    ]
    fewest = min([pods_in(release, namespace), *candidates], key=len)
    return [pod for pod in fewest if not pod.lacks(labels)]


def may_await_pods(release: Release, manifest: Manifest) -> bool:
    """Return whether the chart of an object may render no pod only until its user sets a value.

    For example, the user may have to accept a license. Hooks don't count as pods. If the chart has
    no template for a workload, as is usual for a wrapper chart, the release's other pods count.
    """
    folder = manifest.source.partition("/templates/")[0] + "/templates/"
    sources = [pod.owner.source for pod in pods(release) if not pod.owner.is_hook]
    if any(source.startswith(folder) for source in sources):
        return False

    stored = release.chart.stored(manifest.source).partition("/templates/")[0] + "/templates/"
    own = (text for name, text in release.chart.templates.items() if name.startswith(stored))
    return not sources or any(map(_WORKLOAD_KIND.search, own))


def unmatched(selector: Mapping[str, Any], labels: Mapping[str, Any]) -> list[str]:
    """Return the keys of `selector` that are missing or different in `labels`."""
    return [label for label, wanted in selector.items() if labels.get(label) != wanted]


def selected(release: Release, service: Manifest) -> list[Pod]:
    """Return the pods that a Service sends traffic to."""
    selector = fields(service.body, "spec", "selector")
    if not selector:
        return []
    return pods_with(release, service.namespace, selector)
