"""The fields that Kubernetes refuses to change in an existing object.

Sources: the API reference, and the `Validate...Update` functions in Kubernetes'
pkg/apis/{apps,batch,core,rbac,scheduling,storage,networking,node}/validation and in
apiextensions-apiserver.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from chartproof.chart.rendering.manifest import Manifest
from chartproof.comparison import FieldChange
from chartproof.kubernetes.scope import api_group
from chartproof.paths import dig, pattern


@dataclass(frozen=True)
class Immutable:
    """An immutable part of an object.

    `mutable` lists the exceptions, relative to `within`, with `*` for any list item.
    """

    within: tuple[str, ...]
    mutable: tuple[str, ...] = ()


_SELECTOR = Immutable(("spec", "selector"))
_ROLE = Immutable(("roleRef",))
_IMMUTABLE: Mapping[tuple[str, str], tuple[Immutable, ...]] = {
    ("apps", "Deployment"): (_SELECTOR,),
    ("apps", "DaemonSet"): (_SELECTOR,),
    ("apps", "ReplicaSet"): (_SELECTOR,),
    ("apps", "StatefulSet"): (
        _SELECTOR,
        Immutable(("spec", "serviceName")),
        Immutable(("spec", "podManagementPolicy")),
        Immutable(("spec", "volumeClaimTemplates")),
    ),
    ("batch", "Job"): (
        _SELECTOR,
        Immutable(("spec", "template")),
        Immutable(("spec", "completions")),
        Immutable(("spec", "completionMode")),
        Immutable(("spec", "podFailurePolicy")),
        Immutable(("spec", "successPolicy")),
        Immutable(("spec", "backoffLimitPerIndex")),
        Immutable(("spec", "managedBy")),
    ),
    ("", "Pod"): (
        Immutable(
            ("spec",),
            mutable=(
                "containers.*.image",
                "initContainers.*.image",
                "activeDeadlineSeconds",
                "tolerations",
                "terminationGracePeriodSeconds",
            ),
        ),
    ),
    ("", "PersistentVolumeClaim"): (
        Immutable(
            ("spec",),
            mutable=("resources", "volumeAttributesClassName"),
        ),
    ),
    ("", "PersistentVolume"): (
        Immutable(
            ("spec",),
            mutable=(
                "accessModes",
                "capacity",
                "claimRef",
                "mountOptions",
                "nodeAffinity",
                "persistentVolumeReclaimPolicy",
                "storageClassName",
                "volumeAttributesClassName",
            ),
        ),
    ),
    ("", "Secret"): (Immutable(("type",)),),
    ("rbac.authorization.k8s.io", "RoleBinding"): (_ROLE,),
    ("rbac.authorization.k8s.io", "ClusterRoleBinding"): (_ROLE,),
    ("storage.k8s.io", "StorageClass"): (
        Immutable(("provisioner",)),
        Immutable(("parameters",)),
        Immutable(("reclaimPolicy",)),
        Immutable(("volumeBindingMode",)),
    ),
    ("scheduling.k8s.io", "PriorityClass"): (
        Immutable(("value",)),
        Immutable(("preemptionPolicy",)),
    ),
    ("networking.k8s.io", "IngressClass"): (Immutable(("spec", "controller")),),
    ("node.k8s.io", "RuntimeClass"): (Immutable(("handler",)),),
    ("apiextensions.k8s.io", "CustomResourceDefinition"): (
        Immutable(("spec", "scope")),
        Immutable(("spec", "group")),
        Immutable(("spec", "names", "kind")),
        Immutable(("spec", "names", "plural")),
    ),
}
"""The immutable parts of objects, by API group and kind."""
KINDS = frozenset(kind for _, kind in _IMMUTABLE)
"""The kinds that have immutable fields."""


def is_immutable(manifest: Manifest, change: FieldChange) -> bool:
    """Return whether `change` touches a field of the object that Kubernetes doesn't let change."""
    for part in _IMMUTABLE.get((api_group(manifest), manifest.kind), ()):
        depth = len(part.within)
        if change.path[:depth] == part.within:
            below = pattern(change.path[depth:])
            return not any(f"{below}.".startswith(f"{path}.") for path in part.mutable)
    return False


def immutable_parts(manifest: Manifest) -> Iterator[object]:
    """Yield the parts of an object that hold its immutable fields."""
    for part in _IMMUTABLE.get((api_group(manifest), manifest.kind), ()):
        value = dig(manifest.body, *part.within)
        if isinstance(value, dict):
            value = {key: inner for key, inner in value.items() if key not in part.mutable}
        yield value


def deletes_itself(manifest: Manifest) -> bool:
    """Return whether a Job is deleted after it finishes, so an upgrade recreates it."""
    return dig(manifest.body, "spec", "ttlSecondsAfterFinished") is not None
