"""Snapshot file names, which are short and independent of the render order."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from chartproof.chart.config.cases import Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.masks import NAME, covers
from chartproof.kubernetes.names import without_checksum

_UNSAFE_IN_A_FILE_NAME = re.compile(r"[^a-z0-9._-]+")


class Identity(NamedTuple):
    """The fields that identify an object."""

    short_name: str
    stable_name: str
    """The short name without a checksum at its end."""
    kind: str
    name: str
    namespace: str
    api_group: str
    """`core` for the unnamed core group."""

    @classmethod
    def from_manifest(cls, manifest: Manifest, masks: Sequence[Mask]) -> Identity:
        """Identify a manifest. If its name is masked, use the fixed part of the mask's pattern."""
        short_name, name = manifest.short_name, manifest.name
        stable_name = manifest.shortened(without_checksum(name))
        for mask in masks:
            if NAME in mask.paths and covers(mask, manifest):
                name = mask.object.partition("/")[2].replace("*", "").strip("-")
                short_name = stable_name = name
                break

        group, slash, _version = manifest.api_version.partition("/")
        api_group = group if slash else "core"
        return cls(short_name, stable_name, manifest.kind, name, manifest.namespace, api_group)


def group_by_file[Item](
    items: Sequence[Item], identities: Sequence[Identity]
) -> dict[str, list[Item]]:
    """Group objects by their file name without the suffix, such as `broker-statefulset`.

    Collisions are resolved with the name's checksum, the full name, the namespace or the API group.
    Exact duplicates share a file.
    """
    identities = [*_without_checksums(identities)]

    by_short_name = defaultdict(set)
    for identity in identities:
        by_short_name[identity.short_name.lower(), identity.kind].add(identity)

    files = defaultdict(list)
    for item, identity in zip(items, identities, strict=True):
        similar = by_short_name[identity.short_name.lower(), identity.kind]
        files[_file_name(identity, among=similar)].append(item)
    return files


def by_file_name(manifests: Sequence[Manifest], masks: Sequence[Mask]) -> dict[str, list[Manifest]]:
    """Group manifests by file name, without the suffix."""
    return group_by_file(manifests, [Identity.from_manifest(it, masks) for it in manifests])


def _without_checksums(identities: Sequence[Identity]) -> Iterator[Identity]:
    """Drop the checksum from each short name, unless the checksum tells two objects apart."""
    names = defaultdict(set)
    for identity in identities:
        names[identity.stable_name, identity.kind].add(identity.name)

    for identity in identities:
        is_unique = len(names[identity.stable_name, identity.kind]) == 1
        yield identity._replace(short_name=identity.stable_name) if is_unique else identity


def _file_name(identity: Identity, among: set[Identity]) -> str:
    def differs(field: str) -> bool:
        return len({getattr(other, field) for other in among}) > 1

    prefixes = [getattr(identity, part) for part in ("namespace", "api_group") if differs(part)]
    name = identity.name if differs("name") else identity.short_name
    stem = "-".join(filter(None, [name, identity.kind]))
    return _UNSAFE_IN_A_FILE_NAME.sub("-", "_".join([*prefixes, stem]).lower())
