"""Matches the old release's objects with the new release's.

Helm identifies an object by group, kind, namespace and name, ignoring the API version
(`isMatchingInfo` in pkg/kube/resource.go). It deletes objects that have no match.
"""

import base64
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from functools import cached_property
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.cases import Mask
from chartproof.chart.manifest import Manifest
from chartproof.chart.masks import covers, masked
from chartproof.comparison import FieldChange, field_changes
from chartproof.kubernetes.defaults import is_filled_in
from chartproof.kubernetes.quantities import quantity
from chartproof.kubernetes.scope import api_group, place_of

ALIKE = 0.75
"""The similarity, from 0 to 1, at which two objects count as a rename."""
_VERSION_LABELS = {"helm.sh/chart", "app.kubernetes.io/version"}
"""They follow the chart's version (helm.sh/docs/chart_best_practices/labels)."""


class Key(NamedTuple):
    """An object's identity."""

    group: str
    kind: str
    namespace: str
    name: str


@dataclass(frozen=True)
class Resource:
    """An object of a release, with its random fields masked."""

    manifest: Manifest
    masks: tuple[Mask, ...] = ()

    @cached_property
    def body(self) -> Any:
        """The object, with a Secret's stringData merged into data. Raises ManifestError."""
        return with_string_data_merged(masked(self.manifest, self.masks))

    @property
    def kind(self) -> str:
        return self.manifest.kind

    @property
    def label(self) -> str:
        """The object as `Kind/name`."""
        return f"{self.manifest.kind}/{self.manifest.name}"

    @cached_property
    def key(self) -> Key:
        return Key(api_group(self.manifest), self.kind, place_of(self.manifest), self.manifest.name)

    @property
    def has_random_name(self) -> bool:
        """Whether the name changes with every render."""
        return any(not mask.paths and covers(mask, self.manifest) for mask in self.masks)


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
        return tuple(
            change
            for change in field_changes(self.old.body, self.new.body)
            if not (is_filled_in(self.old.manifest, change) or _is_same_quantity(change))
        )

    @cached_property
    def own_changes(self) -> tuple[FieldChange, ...]:
        """The changes, except to version labels."""
        return tuple(
            it
            for it in self.changes
            if it.path[-2:-1] != ("labels",) or it.path[-1] not in _VERSION_LABELS
        )


@dataclass(frozen=True)
class Pairing:
    """The objects of two releases, grouped by what happens to them."""

    same: tuple[Pair, ...]
    renamed: tuple[Pair, ...]
    removed: tuple[Resource, ...]
    added: tuple[Resource, ...]


def _is_same_quantity(change: FieldChange) -> bool:
    holds_one = {"requests", "limits", "capacity", "hard"}.intersection(change.path[-2:-1])
    if not holds_one and change.path[-1:] != ("sizeLimit",):
        return False
    return quantity(change.old) == quantity(change.new) is not None


def with_string_data_merged(body: Mapping[str, Any]) -> Mapping[str, Any]:
    """Merge a Secret's `stringData` into `data`, as the API server does."""
    texts = body.get("stringData")
    if body.get("kind") != "Secret" or not isinstance(texts, dict):
        return body
    encoded = {key: base64.b64encode(str(it).encode()).decode() for key, it in texts.items()}
    data = {**(body.get("data") or {}), **encoded}
    return {**{key: it for key, it in body.items() if key != "stringData"}, "data": data}


def pair(old: Sequence[Resource], new: Sequence[Resource], *, may_be_renamed: bool) -> Pairing:
    """Pair objects, optionally detecting renames. Raises ManifestError."""
    before, after = ({resource.key: resource for resource in side} for side in (old, new))
    same = tuple(Pair(resource, after[key]) for key, resource in before.items() if key in after)
    removed = [it for key, it in before.items() if key not in after and not it.has_random_name]
    added = [it for key, it in after.items() if key not in before and not it.has_random_name]
    renamed = tuple(_renamed(removed, added)) if may_be_renamed else ()
    paired = {id(resource) for both in renamed for resource in both}
    return Pairing(
        same,
        renamed,
        tuple(resource for resource in removed if id(resource) not in paired),
        tuple(resource for resource in added if id(resource) not in paired),
    )


def _renamed(removed: Sequence[Resource], added: Sequence[Resource]) -> Iterator[Pair]:
    """Yield likely renames within each kind, most similar first."""
    offers = [
        (ratio, Pair(one, other))
        for one in removed
        for other in added
        if (one.key.group, one.key.kind) == (other.key.group, other.key.kind)
        and (ratio := _likeness(one, other)) >= ALIKE
    ]
    taken: set[int] = set()
    for _, offer in sorted(offers, key=lambda it: -it[0]):
        if taken.isdisjoint(map(id, offer)):
            taken.update(map(id, offer))
            yield offer


def _likeness(one: Resource, other: Resource) -> float:
    """Return the similarity of two objects from 0 to 1, ignoring names and metadata."""
    ours, theirs = (_without_name(resource).splitlines() for resource in (one, other))
    return SequenceMatcher(None, ours, theirs, autojunk=False).ratio()


def _without_name(resource: Resource) -> str:
    """Dump an object without its name, which also appears in selectors and claims."""
    written = masked(resource.manifest, resource.masks)
    body = {key: value for key, value in written.items() if key != "metadata"}
    return yamlio.dump_sorted(body).replace(resource.manifest.name, "NAME")
