"""The result of a render: objects in Helm's install order."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, wraps
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from chartproof.errors import did_you_mean


@dataclass(frozen=True)
class Release:
    """A rendered chart. `values` are the overrides, without the chart's defaults.

    `documents` are all YAML documents, even those with only comments, and the hooks come last.
    `files` is the raw output by template name.

    Example:
        >>> release = render(chart, {"replicaCount": 3})
        >>> [manifest.kind for manifest in release.manifests]
        ['ServiceAccount', 'Service', 'Deployment', 'Pod']
        >>> release.get("Deployment", "shop").name
        'release-name-shop'
    """

    chart: Chart = field(repr=False)
    documents: tuple[Manifest, ...]
    crds: tuple[Manifest, ...] = ()
    notes: str = ""
    values: Mapping[str, Any] = field(default_factory=dict)
    options: RenderOptions = field(default_factory=RenderOptions)
    files: Mapping[str, str] = field(default_factory=dict, repr=False)
    _cache: dict[object, Any] = field(default_factory=dict, init=False, repr=False, compare=False)

    @cached_property
    def manifests(self) -> tuple[Manifest, ...]:
        """All objects in install order, hooks last, with Lists expanded. Raises ManifestError."""
        return tuple(item for document in self.documents for item in document.objects())

    def parse(self) -> None:
        """Parse every document now. Raises ManifestError."""
        for manifest in self.manifests:
            _ = manifest.pickled_body

    @property
    def hooks(self) -> list[Manifest]:
        """The objects that are Helm hooks."""
        return [manifest for manifest in self.manifests if manifest.is_hook]

    @cached_property
    def all_values(self) -> dict[str, Any]:
        """The overrides merged into the defaults of the chart and its subcharts."""
        return helm_sdk.merge_values(self.chart.archive, self.values)

    def of_kind(self, *kinds: str) -> list[Manifest]:
        """Return the objects of these kinds."""
        if kinds not in self._cache:
            self._cache[kinds] = [manifest for manifest in self.manifests if manifest.kind in kinds]
        return [*self._cache[kinds]]

    def get(self, kind: str, name: str) -> Manifest:
        """Return an object by kind and by full or short name.

        Raises LookupError, listing the objects that exist.
        """
        candidates = self.of_kind(kind)
        for manifest in candidates:
            if name in (manifest.name, manifest.short_name):
                return manifest

        known = [f"{manifest.kind}/{manifest.short_name}" for manifest in self.manifests]
        hint = did_you_mean(f"{kind}/{name}", known)
        raise LookupError(f"no {kind}/{name}{hint} among {', '.join(known) or 'nothing at all'}")

    def __str__(self) -> str:
        """Write the YAML stream that `helm template` prints."""
        installed = "".join(str(document) for document in self.documents if not document.is_hook)
        hooks = "".join(str(document) for document in self.documents if document.is_hook)
        return f"{installed.strip()}\n{hooks}"


def indexed_per_release[Key, Item](
    find: Callable[[Release], Iterable[tuple[Key, Item]]],
) -> Callable[[Release, Key], Sequence[Item]]:
    """Turn a function that yields keys and items into one that looks up the items of a key."""

    @wraps(find)
    def look_up(release: Release, key: Key) -> Sequence[Item]:
        if find not in release._cache:
            index: dict[Key, list[Item]] = {}
            for item_key, item in find(release):
                index.setdefault(item_key, []).append(item)
            release._cache[find] = index
        items: Sequence[Item] = release._cache[find].get(key, ())
        return items

    return look_up


def cached_per_release[Item](
    find: Callable[[Release], Iterable[Item]],
) -> Callable[[Release], Sequence[Item]]:
    """Cache a function's results on the release that it is called with."""

    @wraps(find)
    def cached(release: Release) -> Sequence[Item]:
        if find not in release._cache:
            release._cache[find] = tuple(find(release))
        items: Sequence[Item] = release._cache[find]
        return items

    return cached
