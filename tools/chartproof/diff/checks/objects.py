"""Finds new and changed objects and hooks, and changes to immutable fields."""

from collections.abc import Iterator

from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, Level, immutable_field, is_digest
from chartproof.diff.checks.restarts import template_changes
from chartproof.diff.pairing import Pair, Resource
from chartproof.kubernetes.crds import CRD
from chartproof.kubernetes.hooks import events
from chartproof.kubernetes.immutable import deletes_itself, is_immutable
from chartproof.kubernetes.quantities import quantity
from chartproof.paths import dig


def find_immutable_changes(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the changes that Kubernetes rejects."""
    for pair in upgrade.objects.same:
        yield from immutable_fields(pair)


def immutable_fields(pair: Pair) -> Iterator[Change]:
    """Yield the changes that Kubernetes rejects, and a PVC's growth, which it may reject."""
    if deletes_itself(pair.old.manifest):
        return

    label = pair.old.label
    for change in pair.changes:
        growth = _growth(pair, change)
        if growth > 0:
            message = "the claim grows: the upgrade fails unless its class has allowVolumeExpansion"
            yield Change("claim-grows", Level.MINOR, label, message, change.name, (change,))
        elif growth < 0:
            message = "a claim cannot shrink, so the upgrade fails"
            yield immutable_field(label, message, change.name, change)
        elif is_immutable(pair.old.manifest, change) or _is_locked(pair, change):
            yield immutable_field(label, "is immutable, so the upgrade fails", change.name, change)


def _is_locked(pair: Pair, change: FieldChange) -> bool:
    """Return whether a change hits a field that the object's other fields make immutable."""
    if pair.old.kind in ("Secret", "ConfigMap") and pair.old.body.get("immutable") is True:
        return change.path[0] in ("immutable", "data", "binaryData")
    return pair.old.kind == "Service" and _is_locked_in_service(pair, change)


def _is_locked_in_service(pair: Pair, change: FieldChange) -> bool:
    old_type, new_type = (dig(side.body, "spec", "type") for side in pair)
    was_set, is_set = (value not in (MISSING, None, "") for value in (change.old, change.new))

    if change.path == ("spec", "loadBalancerClass"):
        return old_type == new_type == "LoadBalancer" and (was_set or is_set)
    if change.path != ("spec", "clusterIP") or "ExternalName" in (old_type, new_type):
        return False

    # A Service keeps its clusterIP even if the field is removed, so a headless one stays headless.
    needs_address = new_type in ("LoadBalancer", "NodePort")
    return is_set or (change.old == "None" and needs_address)


def _growth(pair: Pair, change: FieldChange) -> int:
    """Return 1 if a claim grows, -1 if it shrinks, and otherwise 0."""
    is_size = change.path == ("spec", "resources", "requests", "storage")
    old, new = quantity(change.old), quantity(change.new)
    if pair.old.kind != "PersistentVolumeClaim" or not is_size or old is None or new is None:
        return 0
    return 1 if new > old else -1


def find_changed_objects(upgrade: Upgrade) -> Iterator[Change]:
    """Yield new objects, and in-place changes that no other check reports."""
    for resource in upgrade.objects.added:
        yield Change("object-added", Level.MINOR, resource.label, "is new")

    for pair in upgrade.objects.same:
        old, new = (side.manifest.api_version for side in pair)
        if old != new:
            message = f"is {new} instead of {old}"
            yield Change("api-version-changes", Level.MINOR, pair.old.label, message, "apiVersion")
        yield from _changed_in_place(pair)

    for pair in upgrade.objects.recreated:
        if fields := pair.significant_changes:
            message = "changes, and is created by the upgrade"
            yield Change("object-changes", Level.PATCH, pair.new.label, message, fields=fields)


def _changed_in_place(pair: Pair) -> Iterator[Change]:
    reported = {change.field for change in immutable_fields(pair)}
    in_template = {change.path for change in template_changes(pair)}
    changes = tuple(
        change
        for change in pair.significant_changes
        # Paired objects are in the same namespace, even if only one of them states it.
        if change.path not in (("apiVersion",), ("metadata", "namespace"))
        and change.name not in reported
        and change.path not in in_template
    )

    if pair.old.kind == CRD:  # `find_crd_changes` rates the schemas, which are too long to show.
        changes = tuple(change for change in changes if change.path[:2] != ("spec", "versions"))

    if changes:
        message = "changes in place"
        # `immutable_fields` has reported all immutable changes, unless this is a Job that deletes
        # itself.
        if any(is_immutable(pair.old.manifest, change) for change in changes):
            message = "runs again if it has deleted itself by then; otherwise the upgrade fails"
        yield Change("object-changes", Level.PATCH, pair.old.label, message, fields=changes)


def find_changed_hooks(upgrade: Upgrade) -> Iterator[Change]:
    """Yield added, removed and changed hooks. A change to a `helm test` hook is only a patch."""
    for resource in upgrade.hooks.added:
        message = f"runs at {_format_events(resource)}"
        yield Change("hook-added", _hook_level(resource), resource.label, message)

    for resource in upgrade.hooks.removed:
        message = f"no longer runs at {_format_events(resource)}"
        yield Change("hook-removed", _hook_level(resource), resource.label, message)

    for pair in upgrade.hooks.same:
        before, after = (_format_events(side) for side in pair)
        if before != after:
            message = f"runs at {after} instead of {before}"
            yield Change("hook-moves", max(map(_hook_level, pair)), pair.old.label, message)

        # The names of paired hooks differ only in a checksum, and a checksum explains nothing.
        fields = tuple(
            change
            for change in pair.significant_changes
            if change.path != ("metadata", "name") and not is_digest(change.new)
        )
        if fields:
            message = f"changes, and runs at {after}"
            yield Change("hook-changes", Level.PATCH, pair.old.label, message, fields=fields)


def _format_events(resource: Resource) -> str:
    return ", ".join(sorted(resource.manifest.hook_events))


def _hook_level(resource: Resource) -> Level:
    return Level.PATCH if events(resource.manifest) == {"test"} else Level.MINOR
