"""Matches the old release's objects with the new release's.

Helm identifies an object by group, kind, namespace and name, ignoring the API version
(`isMatchingInfo` in pkg/kube/resource.go). It deletes objects that have no match.
"""

import base64
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from rapidfuzz.distance import Indel

from chartproof import yamlio
from chartproof.chart.rendering.manifest import Manifest
from chartproof.comparison import FieldChange, field_changes
from chartproof.kubernetes.defaults import only_changes_default
from chartproof.kubernetes.names import without_checksum
from chartproof.kubernetes.quantities import quantity
from chartproof.kubernetes.scope import api_group, namespace_of
from chartproof.paths import fields

RENAME_SIMILARITY = 0.75
"""The similarity, from 0 to 1, at which two objects count as a rename."""
_VERSION_LABELS = {"helm.sh/chart", "chart", "app.kubernetes.io/version"}
"""Labels that change with the chart's version (helm.sh/docs/chart_best_practices/labels).

Older charts have `chart` in place of `helm.sh/chart`.
"""


class Key(NamedTuple):
    """An object's identity."""

    group: str
    kind: str
    namespace: str
    name: str


@dataclass(frozen=True)
class Resource:
    """An object of a release. In `body`, a Secret's stringData is merged into data."""

    manifest: Manifest
    body: Any

    @classmethod
    def from_manifest(cls, manifest: Manifest) -> Resource:
        """Parse a manifest. Raises ManifestError."""
        return cls(manifest, with_string_data_merged(manifest.body))

    @property
    def kind(self) -> str:
        return self.manifest.kind

    @property
    def label(self) -> str:
        """The object as `Kind/name`."""
        return f"{self.manifest.kind}/{self.manifest.name}"

    @cached_property
    def key(self) -> Key:
        return Key(
            api_group(self.manifest), self.kind, namespace_of(self.manifest), self.manifest.name
        )

    @cached_property
    def lines_without_name(self) -> list[str]:
        """The YAML without metadata, and with the name masked elsewhere, such as in selectors."""
        body = {key: value for key, value in self.manifest.body.items() if key != "metadata"}
        if self.kind == "Secret":  # A renamed Secret often has newly generated values.
            body.pop("stringData", None)
            body["data"] = sorted(map(str, fields(self.body, "data")))
        text = yamlio.dump(body, wraps=False, sorts=True)
        return text.replace(self.manifest.name, "NAME").splitlines()


@dataclass(frozen=True)
class Pair:
    """One object in both releases. Unpacks to (old, new)."""

    old: Resource
    new: Resource

    def __iter__(self) -> Iterator[Resource]:
        yield from (self.old, self.new)

    @cached_property
    def changes(self) -> tuple[FieldChange, ...]:
        """The changes that the API server sees, ignoring defaults and equal quantities."""
        # Equal bodies aren't enough, because Python considers 1 and True equal.
        if self.old.manifest.text == self.new.manifest.text and self.old.body == self.new.body:
            return ()
        return tuple(
            change
            for change in field_changes(self.old.body, self.new.body)
            if not (only_changes_default(self.old.manifest, change) or _is_same_quantity(change))
        )

    @cached_property
    def significant_changes(self) -> tuple[FieldChange, ...]:
        """The `changes` without those to version labels."""
        return tuple(change for change in self.changes if not is_version_label(change))


@dataclass(frozen=True)
class Pairing:
    """The objects of two releases, grouped by what happens to them.

    `recreated` are objects that the installed release lacks and that every upgrade creates, such as
    a Job with the revision number in its name.
    """

    same: tuple[Pair, ...]
    renamed: tuple[Pair, ...]
    removed: tuple[Resource, ...]
    added: tuple[Resource, ...]
    recreated: tuple[Pair, ...] = ()


def is_version_label(change: FieldChange) -> bool:
    """Return whether a field is a label that holds the chart's version or appVersion."""
    return change.path[-2:-1] == ("labels",) and change.path[-1] in _VERSION_LABELS


def _is_same_quantity(change: FieldChange) -> bool:
    is_resource_list = {"requests", "limits", "capacity", "hard"}.intersection(change.path[-2:-1])
    if not is_resource_list and change.path[-1:] != ("sizeLimit",):
        return False
    old = quantity(change.old)
    return old is not None and old == quantity(change.new)


def with_string_data_merged(body: Mapping[str, Any]) -> Mapping[str, Any]:
    """Merge a Secret's `stringData` into `data`, as the API server does."""
    texts = body.get("stringData")
    if body.get("kind") != "Secret" or not isinstance(texts, dict):
        return body

    encoded = {key: base64.b64encode(str(text).encode()).decode() for key, text in texts.items()}
    merged = {key: value for key, value in body.items() if key != "stringData"}
    merged["data"] = {**fields(body, "data"), **encoded}
    return merged


def pair_objects(old: Sequence[Resource], new: Sequence[Resource]) -> Pairing:
    """Pair ordinary objects, and detect renames. Raises ManifestError."""
    exact = _pair_by_key(
        {resource.key: resource for resource in old}, {resource.key: resource for resource in new}
    )

    renamed = tuple(_find_renames(exact.removed, exact.added))
    paired = {id(resource) for pair in renamed for resource in pair}
    return Pairing(
        exact.same,
        renamed,
        tuple(resource for resource in exact.removed if id(resource) not in paired),
        tuple(resource for resource in exact.added if id(resource) not in paired),
    )


def pair_hooks(old: Sequence[Resource], new: Sequence[Resource]) -> Pairing:
    """Pair hooks, ignoring a checksum at the end of a name unless it tells two hooks apart.

    Other renames aren't detected, because unrelated hooks often look alike. Raises ManifestError.
    """
    most_per_release = Counter(map(_stable_key, old)) | Counter(map(_stable_key, new))

    def key(hook: Resource) -> Key:
        stable = _stable_key(hook)
        return stable if most_per_release[stable] == 1 else hook.key

    return _pair_by_key({key(hook): hook for hook in old}, {key(hook): hook for hook in new})


def _stable_key(hook: Resource) -> Key:
    """Return a hook's key with `-*` in place of a checksum, which equals no real hook's key."""
    return hook.key._replace(name=f"{without_checksum(hook.key.name)}-*")


def _pair_by_key(before: Mapping[Key, Resource], after: Mapping[Key, Resource]) -> Pairing:
    same = tuple(Pair(resource, after[key]) for key, resource in before.items() if key in after)
    removed = tuple(resource for key, resource in before.items() if key not in after)
    added = tuple(resource for key, resource in after.items() if key not in before)
    return Pairing(same, (), removed, added)


def _find_renames(removed: Sequence[Resource], added: Sequence[Resource]) -> Iterator[Pair]:
    """Yield likely renames within each kind, most similar first."""
    candidates = [
        (similarity, old, new)
        for old in removed
        for new in added
        if old.key.kind == new.key.kind and old.key.group == new.key.group
        if (similarity := _similarity(old, new)) >= RENAME_SIMILARITY
    ]

    taken: set[int] = set()
    for _, old, new in sorted(candidates, key=lambda candidate: -candidate[0]):
        if id(old) not in taken and id(new) not in taken:
            taken |= {id(old), id(new)}
            yield Pair(old, new)


def _similarity(one: Resource, other: Resource) -> float:
    """Return the similarity of two objects from 0 to 1, ignoring names and metadata."""
    return Indel.normalized_similarity(one.lines_without_name, other.lines_without_name)
