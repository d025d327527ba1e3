"""References between objects."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from chartproof.chart.helm.kinds import effective_namespace
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, cached_per_release, indexed_per_release
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.reference_fields import (
    BACKENDS,
    CONFIG_MAP,
    IN_OBJECTS,
    IN_PODS,
    SECRET,
    SERVICE,
    ReferenceField,
    mappings_at,
)
from chartproof.kubernetes.scope import namespace_of
from chartproof.kubernetes.volumes import mounts
from chartproof.paths import FieldPath, dig, each

Target = tuple[str, str, str]
"""An object's kind, namespace and name."""

_NOT_OBJECTS = {"User", "Group"}
_DEFAULT_WEBHOOK_PORT = 443


@dataclass(frozen=True)
class Reference:
    """A reference to an object, or to one of its keys.

    `path` and `key_path` locate the name and the key in `manifest`. `namespace` is empty for
    cluster-scoped targets. `optional` is Kubernetes' own field, which allows a missing target.
    `is_essential` is False if the object still works without the target.
    """

    manifest: Manifest
    kind: str
    name: str
    namespace: str
    path: FieldPath
    key: str | None = None
    key_path: FieldPath = ()
    optional: bool = False
    is_essential: bool = True

    @property
    def target(self) -> Target:
        """The target's kind, namespace and name."""
        return self.kind, self.namespace, self.name


@cached_per_release
def references(release: Release) -> Iterator[Reference]:
    """Yield all references of the release."""
    for pod in pods(release):
        for field in IN_PODS:
            for found in _references_in(pod.owner, field, pod.spec):
                yield replace(found, is_essential=False) if _is_unmounted(pod, found) else found
    for manifest in release.of_kind(*IN_OBJECTS):
        for field in IN_OBJECTS[manifest.kind]:
            yield from _references_in(manifest, field)


def find(release: Release, reference: Reference) -> Manifest | None:
    """Return the object that a reference names, or None."""
    return next(iter(_objects_called(release, reference.target)), None)


@indexed_per_release
def _objects_called(release: Release) -> Iterator[tuple[Target, Manifest]]:
    for manifest in release.manifests:
        yield (manifest.kind, namespace_of(manifest), manifest.name), manifest


def is_backend(reference: Reference) -> bool:
    """Return whether a reference names a Service to send requests to."""
    return reference.kind == SERVICE and reference.manifest.kind in BACKENDS


def backend_port(reference: Reference) -> tuple[FieldPath, Any]:
    """Return the path and value of a backend's port. The value is None if unset."""
    backend = reference.path[:-1]
    port = dig(reference.manifest.body, *backend, "port")
    if isinstance(port, dict):
        field = "name" if "name" in port else "number"
        return (*backend, "port", field), port.get(field)
    if port is None and reference.manifest.kind.endswith(("WebhookConfiguration", "APIService")):
        return reference.path, _DEFAULT_WEBHOOK_PORT
    return (*backend, "port"), port


def _is_unmounted(pod: Pod, reference: Reference) -> bool:
    """Return whether a reference names the ConfigMap or Secret of a volume that nothing mounts.

    The kubelet skips such a volume. A claim is different, because the scheduler waits for it.
    """
    field, *inside = reference.path[len(pod.spec) :]
    if field != "volumes" or reference.kind not in (CONFIG_MAP, SECRET):
        return False

    volume = dig(pod.owner.body, *pod.spec, field, inside[0], "name")
    return all(mount.get("name") != volume for _, mount in mounts(pod))


def _references_in(
    manifest: Manifest, field: ReferenceField, prefix: FieldPath = ()
) -> Iterator[Reference]:
    """Yield the references at `field`, relative to the path `prefix`."""
    for path, source in mappings_at(dig(manifest.body, *prefix), field.within, prefix):
        kind = str(source.get("kind") or field.kind)
        name = _text(source.get(field.name))
        if kind in _NOT_OBJECTS or (field.may_be_empty and not name):
            continue

        namespace = effective_namespace(kind, _text(source.get("namespace")) or manifest.namespace)
        optional = source.get("optional") is True
        arguments = (manifest, kind, name, namespace, (*path, field.name))
        if field.key is None:
            yield Reference(*arguments, optional=optional, is_essential=field.is_essential)
        else:
            key = _text(source.get(field.key))
            yield Reference(*arguments, key, (*path, field.key), optional)

        for key in field.required_keys:
            yield Reference(*arguments, key, (*path, field.name), optional)
        if kind in (CONFIG_MAP, SECRET):
            for item, picked in each(manifest.body, *path, "items"):
                yield Reference(*arguments, _text(picked.get("key")), (*item, "key"), optional)


def _text(value: Any) -> str:
    return "" if value is None else str(value)
