"""Finds replaced pods, changed images, and pods left with stale configuration."""

import re
from collections.abc import Iterator, Mapping, Sequence

from chartproof.comparison import FieldChange
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, Level, bump_between, is_digest
from chartproof.diff.pairing import Pair, Resource, is_version_label
from chartproof.kubernetes.pods import Pod
from chartproof.kubernetes.references import Reference, Target, references
from chartproof.kubernetes.volumes import mounts
from chartproof.paths import Item, dig

WORKLOAD_TEMPLATE: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(
        ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"),
        ("spec", "template"),
    ),
    "CronJob": ("spec", "jobTemplate"),
}
"""The path of the pod or job template, by kind."""

IMAGE_CHANGES = "image-changes"
_GOES_STALE = "configuration-goes-stale"
_PODS_REPLACED, _FOLLOW_LATER = ROLLOUTS = "pods-replaced", "pods-follow-later"
_TAG_SUFFIX = re.compile(r"(?:[-_]|\.[A-Za-z]).*")
"""What follows the version in a tag, as in 15.4-alpine or 2.7.0.Final."""


def template_changes(pair: Pair) -> tuple[FieldChange, ...]:
    """Return the changes to a workload's pod template, with paths from the workload's root."""
    path = WORKLOAD_TEMPLATE.get(pair.old.kind)
    if path is None:
        return ()
    return tuple(change for change in pair.changes if change.path[: len(path)] == path)


def find_restarts(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the workloads whose pods are replaced, or keep running with stale configuration.

    Kubernetes updates mounted files, but not environment variables or `subPath` mounts.
    """
    changed = _changed_configuration(upgrade)
    for pair in upgrade.objects.same:
        label = pair.new.label
        read = [
            reference
            for reference in references(upgrade.new)
            if reference.target in changed
            and f"{reference.manifest.kind}/{reference.manifest.name}" == label
        ]

        if template_changes(pair):
            yield from _rollout_changes(pair, tuple(_describe_configuration(read, changed)))
        elif pair.new.kind in WORKLOAD_TEMPLATE and pair.new.kind != "CronJob":
            for reference in read:
                if changed[reference.target] and _is_read_once(reference):
                    message = (
                        f"{reference.kind}/{reference.name} changes, but the pods read it only at"
                        " startup and are not restarted"
                    )
                    yield Change(_GOES_STALE, Level.PATCH, label, message)


def is_refreshed(change: Change, upgrade: Upgrade) -> bool:
    """Return whether a change reports stale configuration in pods that the upgrade replaces.

    `find_restarts` sees the routine changes apart from the others, but pods get both at once.
    """
    if change.rule != _GOES_STALE:
        return False

    for pair in (*upgrade.routine.same, *upgrade.objects.same):
        if pair.new.label == change.subject and template_changes(pair):
            rule, _ = _describe_rollout(pair.new)
            return rule == _PODS_REPLACED
    return False


def _rollout_changes(pair: Pair, notes: tuple[str, ...]) -> Iterator[Change]:
    """Yield each new image, and then the pod template's changes that the images don't explain."""
    label, changes = pair.new.label, template_changes(pair)
    rule, rollout = _describe_rollout(pair.new)

    images = [(change.old, change.new) for change in changes if _is_image(change)]
    for old, new in images:
        level, is_from_tags = image_bump(old, new)
        bump = f", a {level} bump" if is_from_tags else ""
        fields = (FieldChange((), old, new),)
        yield Change(IMAGE_CHANGES, level, label, f"runs a new image{bump}", "", fields, (rollout,))

    # Show version labels only if nothing else changes: then they are why the pods are replaced.
    shown = [change for change in changes if not is_version_label(change)] or [*changes]
    if images:
        shown = [
            change
            for change in shown
            if (change.old, change.new) not in images and not is_digest(change.new)
        ]
    if shown:
        yield Change(rule, Level.PATCH, label, rollout, fields=tuple(shown), notes=notes)


def _is_image(change: FieldChange) -> bool:
    is_container_image = change.path[-1] == "image" and isinstance(change.path[-2], Item)
    return is_container_image and isinstance(change.old, str) and isinstance(change.new, str)


def _changed_configuration(upgrade: Upgrade) -> dict[Target, bool]:
    """Map each changed ConfigMap and Secret to whether more than its metadata changes."""
    changed = {}
    for pair in upgrade.objects.same:
        key = pair.old.key
        if key.kind in ("ConfigMap", "Secret") and pair.changes:
            has_new_content = any(change.path[0] != "metadata" for change in pair.changes)
            changed[key.kind, key.namespace, key.name] = has_new_content
    return changed


def _describe_rollout(workload: Resource) -> tuple[str, str]:
    """Return the `Change.rule` and the message that say how a workload's pods are replaced."""
    kind = workload.kind
    field = "strategy" if kind == "Deployment" else "updateStrategy"
    strategy = dig(workload.body, "spec", field, "type")

    if kind == "CronJob":
        return _FOLLOW_LATER, "its next run uses the new template"
    if kind in ("ReplicaSet", "ReplicationController"):
        return _FOLLOW_LATER, "its pods keep running; only new pods use the new template"
    if strategy == "OnDelete":
        return _FOLLOW_LATER, "its pods keep running until someone deletes them (OnDelete)"

    count = dig(workload.body, "spec", "replicas")
    if kind == "DaemonSet" or count is None:
        pods = "its pods are"
    elif count == 1:
        pods = "its pod is"
    else:
        pods = f"its {count} pods are"

    if strategy == "Recreate":
        how = "stopped before new ones start (Recreate)"
    elif count == 1:
        how = "replaced"
    elif kind == "StatefulSet" and count is not None:
        partition = dig(workload.body, "spec", "updateStrategy", "rollingUpdate", "partition")
        exception = f", except those below {partition}" if partition else ""
        how = f"replaced one at a time, highest ordinal first{exception}"
    else:
        how = "replaced in a rolling update"
    return _PODS_REPLACED, f"{pods} {how}"


def _describe_configuration(
    read: Sequence[Reference], changed: Mapping[Target, bool]
) -> Iterator[str]:
    """Name the changed ConfigMaps and Secrets that pods read, to explain a changed checksum."""
    for target in dict.fromkeys(reference.target for reference in read):
        kind, _, name = target
        how = "which changes" if changed[target] else "where only metadata changes"
        yield f"it reads {kind}/{name}, {how}"


def _is_read_once(reference: Reference) -> bool:
    """Return whether a reference is an environment variable or a `subPath` mount."""
    path, body = reference.path, reference.manifest.body
    if "env" in path or "envFrom" in path:
        return True
    if "volumes" not in path:
        return False

    at = path.index("volumes")
    volume = dig(body, *path[: at + 2], "name")
    pod = Pod(reference.manifest, path[: at - 1])
    return any(mount.get("name") == volume and mount.get("subPath") for _, mount in mounts(pod))


def image_bump(old: str, new: str) -> tuple[Level, bool]:
    """Return the level of an image change, and whether the tags' versions determined it.

    A new registry or organization is at least minor. If the last part of the name changes too, the
    image is another program, and its tag isn't compared.
    """
    old_name, old_tag = _split_image(old)
    new_name, new_tag = _split_image(new)
    lowest = Level.PATCH if old_name == new_name else Level.MINOR
    if old_tag == new_tag:
        return lowest, False

    is_same_program = old_name.rpartition("/")[2] == new_name.rpartition("/")[2]
    level = bump_between(_TAG_SUFFIX.sub("", old_tag), _TAG_SUFFIX.sub("", new_tag))
    if level is None or not is_same_program:
        return Level.MINOR, False
    return max(level, lowest), level >= lowest


def _split_image(image: str) -> tuple[str, str]:
    """Split an image reference into name and tag, dropping Docker Hub's default prefixes."""
    name = image.partition("@")[0]
    repository, colon, tag = name.rpartition(":")
    if not colon or "/" in tag:  # The colon belongs to a registry port.
        repository, tag = name, ""
    return repository.removeprefix("docker.io/").removeprefix("library/"), tag
