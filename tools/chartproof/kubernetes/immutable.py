"""The fields that Kubernetes refuses to change in an existing object.

Sources: the API reference, and the `Validate...Update` functions in Kubernetes'
pkg/apis/{apps,batch,core,rbac,scheduling,storage,networking,node}/validation and in
apiextensions-apiserver.
"""

from collections.abc import Iterator, Mapping

from chartproof.chart.rendering.manifest import Manifest
from chartproof.comparison import FieldChange
from chartproof.kubernetes.scope import api_group
from chartproof.paths import dig, pattern

_IMMUTABLE: Mapping[tuple[str, str], tuple[str, ...]] = {
    ("apps", "Deployment"): ("spec.selector",),
    ("apps", "DaemonSet"): ("spec.selector",),
    ("apps", "ReplicaSet"): ("spec.selector",),
    ("apps", "StatefulSet"): (
        "spec.selector",
        "spec.serviceName",
        "spec.podManagementPolicy",
        "spec.volumeClaimTemplates",
    ),
    ("batch", "Job"): (
        "spec.selector",
        "spec.template",
        "spec.completions",
        "spec.completionMode",
        "spec.podFailurePolicy",
        "spec.successPolicy",
        "spec.backoffLimitPerIndex",
        "spec.managedBy",
    ),
    ("", "Pod"): ("spec",),
    ("", "PersistentVolumeClaim"): ("spec",),
    ("", "PersistentVolume"): ("spec",),
    ("", "Secret"): ("type",),
    ("rbac.authorization.k8s.io", "RoleBinding"): ("roleRef",),
    ("rbac.authorization.k8s.io", "ClusterRoleBinding"): ("roleRef",),
    ("storage.k8s.io", "StorageClass"): (
        "provisioner",
        "parameters",
        "reclaimPolicy",
        "volumeBindingMode",
    ),
    ("scheduling.k8s.io", "PriorityClass"): ("value", "preemptionPolicy"),
    ("networking.k8s.io", "IngressClass"): ("spec.controller",),
    ("node.k8s.io", "RuntimeClass"): ("handler",),
    ("apiextensions.k8s.io", "CustomResourceDefinition"): (
        "spec.scope",
        "spec.group",
        "spec.names.kind",
        "spec.names.plural",
    ),
}
"""The immutable parts of objects, by API group and kind."""
_MUTABLE_IN_SPEC = {
    "Pod": (
        "containers.*.image",
        "initContainers.*.image",
        "activeDeadlineSeconds",
        "tolerations",
        "terminationGracePeriodSeconds",
    ),
    "PersistentVolumeClaim": ("resources", "volumeAttributesClassName"),
    "PersistentVolume": (
        "accessModes",
        "capacity",
        "claimRef",
        "mountOptions",
        "nodeAffinity",
        "persistentVolumeReclaimPolicy",
        "storageClassName",
        "volumeAttributesClassName",
    ),
}
"""The exceptions in the kinds whose whole `spec` is immutable. `*` is any item of a list."""
KINDS = frozenset(kind for _, kind in _IMMUTABLE)
"""The kinds that have immutable fields."""


def is_immutable(manifest: Manifest, change: FieldChange) -> bool:
    """Return whether `change` touches a field of the object that Kubernetes doesn't let change."""
    below = pattern(change.path[1:])
    if any(f"{below}.".startswith(f"{it}.") for it in _MUTABLE_IN_SPEC.get(manifest.kind, ())):
        return False
    return any(change.path[: len(path)] == path for path in _immutable_paths(manifest))


def immutable_parts(manifest: Manifest) -> Iterator[object]:
    """Yield the parts of an object that hold its immutable fields."""
    mutable = _MUTABLE_IN_SPEC.get(manifest.kind, ())
    for path in _immutable_paths(manifest):
        value = dig(manifest.body, *path)
        if isinstance(value, dict):
            value = {key: inner for key, inner in value.items() if key not in mutable}
        yield value


def _immutable_paths(manifest: Manifest) -> list[tuple[str, ...]]:
    parts = _IMMUTABLE.get((api_group(manifest), manifest.kind), ())
    return [tuple(part.split(".")) for part in parts]


def deletes_itself(manifest: Manifest) -> bool:
    """Return whether a Job is deleted after it finishes, so an upgrade recreates it."""
    return dig(manifest.body, "spec", "ttlSecondsAfterFinished") is not None
