"""Immutable fields.

Sources: the API reference, and the `Validate...Update` functions in Kubernetes'
pkg/apis/{apps,batch,core,rbac,scheduling,storage,networking,node}/validation and in
apiextensions-apiserver.
"""

from collections.abc import Mapping
from dataclasses import dataclass

from chartproof.chart.manifest import Manifest
from chartproof.comparison import FieldChange
from chartproof.kubernetes.scope import api_group
from chartproof.paths import dig, pattern


@dataclass(frozen=True)
class Fixed:
    """An immutable part of an object.

    `but` lists its mutable fields, relative to `within`, with `*` for any list item.
    """

    within: tuple[str, ...]
    but: tuple[str, ...] = ()


_SELECTOR = Fixed(("spec", "selector"))
_ROLE = Fixed(("roleRef",))
_FIXED: Mapping[tuple[str, str], tuple[Fixed, ...]] = {
    **dict.fromkeys(
        (("apps", kind) for kind in ("Deployment", "DaemonSet", "ReplicaSet")), (_SELECTOR,)
    ),
    ("apps", "StatefulSet"): (
        Fixed(
            ("spec",),
            but=(
                "replicas",
                "ordinals",
                "template",
                "updateStrategy",
                "revisionHistoryLimit",
                "persistentVolumeClaimRetentionPolicy",
                "minReadySeconds",
            ),
        ),
    ),
    ("batch", "Job"): (
        _SELECTOR,
        Fixed(("spec", "template")),
        Fixed(("spec", "completions")),
        Fixed(("spec", "completionMode")),
        Fixed(("spec", "podFailurePolicy")),
        Fixed(("spec", "successPolicy")),
        Fixed(("spec", "backoffLimitPerIndex")),
        Fixed(("spec", "managedBy")),
    ),
    ("", "Pod"): (
        Fixed(
            ("spec",),
            but=(
                "containers.*.image",
                "initContainers.*.image",
                "activeDeadlineSeconds",
                "tolerations",
                "terminationGracePeriodSeconds",
            ),
        ),
    ),
    ("", "PersistentVolumeClaim"): (
        Fixed(
            ("spec",),
            but=("resources", "volumeAttributesClassName"),
        ),
    ),
    ("", "PersistentVolume"): (
        Fixed(
            ("spec",),
            but=(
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
    ("", "Secret"): (Fixed(("type",)),),
    ("rbac.authorization.k8s.io", "RoleBinding"): (_ROLE,),
    ("rbac.authorization.k8s.io", "ClusterRoleBinding"): (_ROLE,),
    ("storage.k8s.io", "StorageClass"): (
        Fixed(("provisioner",)),
        Fixed(("parameters",)),
        Fixed(("reclaimPolicy",)),
        Fixed(("volumeBindingMode",)),
    ),
    ("scheduling.k8s.io", "PriorityClass"): (
        Fixed(("value",)),
        Fixed(("preemptionPolicy",)),
    ),
    ("networking.k8s.io", "IngressClass"): (Fixed(("spec", "controller")),),
    ("node.k8s.io", "RuntimeClass"): (Fixed(("handler",)),),
    ("apiextensions.k8s.io", "CustomResourceDefinition"): (
        Fixed(("spec", "scope")),
        Fixed(("spec", "group")),
        Fixed(("spec", "names", "kind")),
        Fixed(("spec", "names", "plural")),
    ),
}
"""Parts by API group and kind."""
KINDS = frozenset(kind for _, kind in _FIXED)
"""The kinds with such fields."""


def is_immutable(manifest: Manifest, change: FieldChange) -> bool:
    """Return whether Kubernetes refuses such a change of an object."""
    for fixed in _FIXED.get((api_group(manifest), manifest.kind), ()):
        depth = len(fixed.within)
        if change.path[:depth] == fixed.within:
            below = pattern(change.path[depth:])
            return not any(f"{below}.".startswith(f"{path}.") for path in fixed.but)
    return False


def deletes_itself(manifest: Manifest) -> bool:
    """Return whether a Job is deleted after it finishes, so an upgrade recreates it."""
    return dig(manifest.body, "spec", "ttlSecondsAfterFinished") is not None
