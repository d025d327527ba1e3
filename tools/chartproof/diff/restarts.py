"""Finds replaced pods, changed images, and pods left with stale configuration."""

import re
from collections.abc import Iterator, Mapping, Sequence

from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.change import Change, Level, step
from chartproof.diff.pairing import Pair, Resource
from chartproof.diff.upgrade import Upgrade
from chartproof.kubernetes.references import Reference, references
from chartproof.paths import Item, dig, each

TEMPLATE: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(
        ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"),
        ("spec", "template"),
    ),
    "CronJob": ("spec", "jobTemplate"),
}
"""The path of the pod or job template, by kind."""

_CHECKSUM = re.compile(r"checksum|hash|sha", re.IGNORECASE)
Target = tuple[str, str, str]
"""Kind, namespace and name."""


def template_changes(pair: Pair) -> tuple[FieldChange, ...]:
    """Return the changes to a workload's pod template, with paths from the workload's root."""
    path = TEMPLATE.get(pair.old.kind)
    return tuple(it for it in pair.changes if path and it.path[: len(path)] == path)


def restarts(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the workloads whose pods are replaced, or keep running with stale configuration.

    Kubernetes updates mounted files, but not environment variables or `subPath` mounts.
    """
    changed = _changed_configuration(upgrade)
    for pair in upgrade.objects.same:
        label = pair.new.label
        read = [
            it
            for it in references(upgrade.new)
            if it.target in changed and f"{it.manifest.kind}/{it.manifest.name}" == label
        ]
        if changes := template_changes(pair):
            rule, message = _replaced(pair.new)
            notes = tuple(_traced(changes, [it.target for it in read], changed))
            yield Change(rule, Level.PATCH, label, message, fields=changes, notes=notes)
        elif pair.new.kind in TEMPLATE and pair.new.kind != "CronJob":
            for reference in read:
                if changed[reference.target] and _is_read_once(reference):
                    message = (
                        f"{reference.kind}/{reference.name} changes, but the pods read it only at"
                        " startup and are not restarted"
                    )
                    yield Change("configuration-goes-stale", Level.PATCH, label, message)


def _changed_configuration(upgrade: Upgrade) -> dict[Target, bool]:
    """Return the ConfigMaps and Secrets that change, and whether more than metadata does."""
    return {
        (pair.old.kind, pair.old.key.namespace, pair.old.key.name): any(
            change.path[0] != "metadata" for change in pair.changes
        )
        for pair in upgrade.objects.same
        if pair.old.kind in ("ConfigMap", "Secret") and pair.changes
    }


def _replaced(workload: Resource) -> tuple[str, str]:
    """Return the rule and message for how a workload's pods are replaced."""
    kind, later = workload.kind, "pods-follow-later"
    field = "strategy" if kind == "Deployment" else "updateStrategy"
    strategy = dig(workload.body, "spec", field, "type")
    if kind == "CronJob":
        return later, "its next run uses the new template"
    if kind in ("ReplicaSet", "ReplicationController"):
        return later, "its pods keep running; only new pods use the new template"
    if strategy == "OnDelete":
        return later, "its pods keep running until someone deletes them (OnDelete)"
    count = dig(workload.body, "spec", "replicas")
    pods = "its pod is" if count == 1 else f"its {count} pods are"
    if kind == "DaemonSet" or count is None:
        pods = "its pods are"
    how = "replaced" if count == 1 else "replaced in a rolling update"
    if strategy == "Recreate":
        how = "stopped before new ones start (Recreate)"
    elif kind == "StatefulSet" and count not in (None, 1):
        partition = dig(workload.body, "spec", "updateStrategy", "rollingUpdate", "partition")
        below = f", except those below {partition}" if partition else ""
        how = f"replaced one at a time, highest ordinal first{below}"
    return "pods-replaced", f"{pods} {how}"


def _traced(
    changes: Sequence[FieldChange], read: Sequence[Target], changed: Mapping[Target, bool]
) -> Iterator[str]:
    """Trace changed checksum annotations to the ConfigMaps and Secrets that the pods read."""
    touched = list(dict.fromkeys(read))
    causes = [target for target in touched if changed[target]]
    only = "" if causes else ", where only metadata changes"
    for change in changes:
        name = str(change.path[-1])
        is_given = MISSING not in (change.old, change.new)
        if is_given and change.path[-2:-1] == ("annotations",) and _CHECKSUM.search(name):
            source = f"{_checksum_source(name, causes or touched)}{only}"
            yield f"{name}: {source if touched else 'covers nothing that its pods read'}"


def _checksum_source(checksum: str, causes: Sequence[Target]) -> str:
    """Guess a checksum's source from its name, or else list all candidates."""
    word = re.split(r"[/._-]", checksum)[-1].lower()
    by_name = [it for it in causes if word in re.split(r"[._-]", it[2].lower())]
    by_kind = [it for it in causes if it[0].lower().startswith(word)]
    matches = by_name or by_kind
    names = " and ".join(f"{kind}/{name}" for kind, _, name in matches or causes)
    return f"covers {names}" if matches else f"may cover {names}"


def _is_read_once(reference: Reference) -> bool:
    """Return whether a reference is an environment variable or a `subPath` mount."""
    path, body = reference.path, reference.manifest.body
    if "env" in path or "envFrom" in path:
        return True
    if "volumes" not in path:
        return False
    at = path.index("volumes")
    volume = dig(body, *path[: at + 2], "name")
    return any(
        mount.get("name") == volume and mount.get("subPath")
        for containers in ("containers", "initContainers")
        for container, _ in each(body, *path[:at], containers)
        for _, mount in each(body, *container, "volumeMounts")
    )


def images(upgrade: Upgrade) -> Iterator[Change]:
    """Yield each changed container image, rated by its tag."""
    for pair in (*upgrade.objects.same, *upgrade.objects.recreated):
        for change in template_changes(pair):
            old, new, path = change.old, change.new, change.path
            is_image = path[-1] == "image" and isinstance(path[-2], Item)
            if is_image and isinstance(old, str) and isinstance(new, str):
                level, is_step = image_step(old, new)
                bump = f": a {level} bump" if is_step else ""
                message = f"{path[-2]} runs {new} instead of {old}{bump}"
                yield Change("image-changes", level, pair.old.label, message)


def image_step(old: str, new: str) -> tuple[Level, bool]:
    """Rate an image change, and return whether the tags determined that."""
    (old_name, old_tag), (new_name, new_tag) = _parts(old), _parts(new)
    if old_name == new_name and old_tag == new_tag:
        return Level.PATCH, False
    # Ignore variant suffixes, as in 15.4-alpine.
    level = step(old_tag.partition("-")[0], new_tag.partition("-")[0])
    if old_name != new_name or level is None:
        return Level.MINOR, False
    return max(level, Level.PATCH), True


def _parts(image: str) -> tuple[str, str]:
    """Split an image reference into name and tag, dropping Docker Hub's default prefixes."""
    name = image.partition("@")[0]
    repository, colon, tag = name.rpartition(":")
    if not colon or "/" in tag:  # The colon belongs to a registry port.
        repository, tag = name, ""
    return repository.removeprefix("docker.io/").removeprefix("library/"), tag
