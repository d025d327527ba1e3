"""Finds the objects, volumes and pods that an upgrade removes."""

from collections.abc import Iterator
from typing import NamedTuple

from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, Level, immutable_field
from chartproof.diff.checks.restarts import WORKLOAD_TEMPLATE
from chartproof.diff.pairing import Pair, Resource
from chartproof.kubernetes.pods import TEMPLATE
from chartproof.paths import dig, each


class Loss(NamedTuple):
    """The level and effect of deleting an object."""

    level: Level
    effect: str


_WORKLOADS = ("Deployment", "DaemonSet", "StatefulSet", "ReplicaSet", "Pod")
_DELETIONS = (
    "kind-changes",
    "object-becomes-hook",
    "object-deleted",
    "object-renamed",
    "volumes-deleted",
)
"""The rules that, as a major change, mean that an object or its claims are deleted."""
_ROUTE = Loss(Level.MAJOR, "its hosts and paths stop working")
_PERMISSIONS = Loss(Level.MINOR, "its permissions are revoked")
_MONITORING = Loss(Level.MINOR, "its metrics or alerts stop")
LOSSES = {
    "PersistentVolumeClaim": Loss(
        Level.MAJOR, "its data is deleted too, unless the volume's reclaim policy is Retain"
    ),
    "PersistentVolume": Loss(Level.MAJOR, "claims lose the volume"),
    "Namespace": Loss(Level.MAJOR, "everything in it is deleted too"),
    "CustomResourceDefinition": Loss(Level.MAJOR, "all its custom resources are deleted too"),
    "Service": Loss(Level.MAJOR, "its name stops resolving"),
    "Secret": Loss(Level.MAJOR, "references to it break"),
    "ConfigMap": Loss(Level.MINOR, "references to it break"),
    "ServiceAccount": Loss(Level.MINOR, "pods and bindings that use it break"),
    **dict.fromkeys(_WORKLOADS, Loss(Level.MAJOR, "its pods stop")),
    "CronJob": Loss(Level.MAJOR, "it no longer runs"),
    "Job": Loss(Level.PATCH, "it has already run"),
    **dict.fromkeys(("Ingress", "Gateway"), _ROUTE),
    **dict.fromkeys(("HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"), _ROUTE),
    **dict.fromkeys(("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"), _PERMISSIONS),
    **dict.fromkeys(("ServiceMonitor", "PodMonitor", "PrometheusRule", "Probe"), _MONITORING),
    "NetworkPolicy": Loss(Level.MINOR, "its rules no longer apply"),
    "PodDisruptionBudget": Loss(Level.MINOR, "a drain may stop all its pods at once"),
    "HorizontalPodAutoscaler": Loss(Level.MINOR, "the number of pods no longer follows the load"),
    "ScaledObject": Loss(Level.MINOR, "the number of pods no longer follows the load"),
}


def deletes_storage(change: Change) -> bool:
    """Return whether a change deletes a PersistentVolumeClaim or a StatefulSet."""
    is_storage = change.subject.startswith(("PersistentVolumeClaim/", "StatefulSet/"))
    return is_storage and change.rule in _DELETIONS and change.level is Level.MAJOR


def find_removed_objects(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the objects that are deleted, renamed or replaced by another kind."""
    new_kinds = {
        resource.manifest.name: resource.kind
        for resource in upgrade.objects.added
        if resource.kind in _WORKLOADS
    }
    hooks = {resource.label: resource for resource in upgrade.hooks.added}

    for resource in upgrade.objects.removed:
        becomes = new_kinds.get(resource.manifest.name)
        level, effect = _rate_deletion(resource)
        if resource.kind in _WORKLOADS and becomes:
            message = f"becomes {becomes}/{resource.manifest.name}: {effect}, and new pods start"
            yield Change("kind-changes", Level.MAJOR, resource.label, message)
        elif resource.label in hooks:
            yield _becomes_hook(resource, hooks[resource.label])
        elif resource.manifest.is_kept:
            message = "leaves the release but stays in the cluster: resource-policy keep"
            yield Change("object-left-behind", Level.MINOR, resource.label, message)
        else:
            message = f"is deleted: {effect}" if effect else "is deleted"
            yield Change("object-deleted", level, resource.label, message)

    for pair in upgrade.objects.renamed:
        yield _rate_rename(pair)


def _becomes_hook(resource: Resource, hook: Resource) -> Change:
    """Rate an ordinary object that becomes a hook.

    Helm deletes the object because it has left the release's manifest. That happens after the
    pre-upgrade hooks and before the post-upgrade hooks, so only a post-upgrade hook restores it.
    """
    level, effect = _rate_deletion(resource)
    survives = resource.manifest.is_kept or "post-upgrade" in hook.manifest.hook_events
    if survives or level < Level.MAJOR:
        return Change("object-becomes-hook", Level.MINOR, resource.label, "becomes a hook")
    message = f"becomes a hook, so the upgrade deletes it: {effect}"
    return Change("object-becomes-hook", level, resource.label, message)


def _rate_rename(pair: Pair) -> Change:
    resource, new = pair
    if resource.label == new.label:
        action = f"moves to namespace {new.key.namespace}"
    else:
        action = f"is renamed {new.label}"

    if resource.manifest.is_kept:
        message = f"{action}, and the old one stays in the cluster: resource-policy keep"
        return Change("object-left-behind", Level.MAJOR, resource.label, message)

    level, effect = _rate_deletion(resource)
    message = f"{action}: {effect}" if effect else action
    if resource.kind == "Job":
        level, message = Level.PATCH, f"runs again, as {new.label}"
    elif resource.kind in ("ConfigMap", "Secret") and _differs_only_in_suffix(resource, new):
        level = Level.PATCH
        message = f"is now {new.label}: its name includes a checksum or version"

    fields = tuple(
        change for change in pair.significant_changes if change.path != ("metadata", "name")
    )
    return Change("object-renamed", level, resource.label, message, fields=fields)


def _differs_only_in_suffix(old: Resource, new: Resource) -> bool:
    """Return whether two names differ only in a checksum or version suffix."""
    old_stem, _, old_suffix = old.manifest.name.rpartition("-")
    new_stem, _, new_suffix = new.manifest.name.rpartition("-")
    if not old_stem or old_stem != new_stem:
        return False
    return any(map(str.isdigit, old_suffix)) and any(map(str.isdigit, new_suffix))


def _rate_deletion(resource: Resource) -> Loss:
    """Rate the deletion of an object. For a StatefulSet, also say what happens to its PVCs."""
    group = resource.key.group
    if resource.kind in LOSSES:
        level, effect = LOSSES[resource.kind]
    elif "." in group and not group.endswith(".k8s.io"):
        level, effect = Level.MAJOR, "its operator removes the resources behind it"
    else:
        level, effect = Level.MINOR, ""

    if claims := ", ".join(_claim_names(resource)):
        policy = dig(resource.body, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted")
        outcome = "are deleted with their data" if policy == "Delete" else "are left unused"
        effect = f"{effect}, and its claims {claims} {outcome}"
    return Loss(level, effect)


def _claim_names(workload: Resource) -> list[str]:
    """List a StatefulSet's PersistentVolumeClaims, with `*` for the pod's ordinal."""
    name = workload.manifest.name
    templates = each(workload.body, "spec", "volumeClaimTemplates")
    return [f"{dig(claim, 'metadata', 'name')}-{name}-*" for _, claim in templates]


def find_removed_claim_templates(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the StatefulSets that no longer ask for one of their claims.

    Kubernetes refuses that, so `find_immutable_changes` finds it too, among changes of the size.
    """
    for old, new in upgrade.objects.same:
        if lost := [claim for claim in _claim_names(old) if claim not in _claim_names(new)]:
            message = f"drops its claims {', '.join(lost)}, so the upgrade fails"
            yield immutable_field(old.label, message, "spec.volumeClaimTemplates")


def find_abandoned_claims(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the PersistentVolumeClaims that pods stop using."""
    for pair in upgrade.objects.same:
        label = pair.old.label
        before, after = (_claims(side) for side in pair)
        for name, claim in before.items():
            if claim not in after.values():
                outcome = f"use {after[name]} instead" if name in after else "no longer use it"
                message = f"its data is in the claim {claim}, and its new pods {outcome}"
                yield Change("volume-exchanged", Level.MAJOR, label, message, f"volumes[{name}]")


def _claims(workload: Resource) -> dict[str, str]:
    """Return a workload's claim names, by volume name."""
    if workload.kind not in WORKLOAD_TEMPLATE:
        return {}

    claims = {}
    for _, volume in each(workload.body, *TEMPLATE[workload.kind], "spec", "volumes"):
        if claim := dig(volume, "persistentVolumeClaim", "claimName"):
            claims[str(volume.get("name"))] = str(claim)
    return claims


def find_scale_downs(upgrade: Upgrade) -> Iterator[Change]:
    """Yield scale-downs that delete volumes, or that come from `replicas` defaulting to 1."""
    for pair in upgrade.objects.same:
        label, kind = pair.old.label, pair.old.kind
        old, new = _replicas(pair.old), _replicas(pair.new)
        if new >= old or kind not in ("Deployment", "StatefulSet", "ReplicaSet"):
            continue

        if dig(pair.new.body, "spec", "replicas") is None:
            message = f"is no longer set: {old} pods drop to 1 until an autoscaler adds more"
            yield Change("replicas-reset", Level.MINOR, label, message, "spec.replicas")

        policy = dig(pair.new.body, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled")
        if policy == "Delete" and (claims := ", ".join(_claim_names(pair.new))):
            message = (
                f"drops from {old} to {new}, which deletes the removed pods' claims {claims}"
                " and their data (whenScaled: Delete)"
            )
            yield Change("volumes-deleted", Level.MAJOR, label, message, "spec.replicas")


def _replicas(workload: Resource) -> int:
    count = dig(workload.body, "spec", "replicas")
    return count if isinstance(count, int) else 1
