"""Detecting random output by rendering twice, and suggesting masks for it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from os.path import commonprefix
from typing import Any

from chartproof.chart.cases import Mask
from chartproof.chart.chart import Chart
from chartproof.chart.identity import by_file_name
from chartproof.chart.manifest import Manifest
from chartproof.chart.masks import NAME, masked
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.chart.template import STRING
from chartproof.comparison import Sides, changes
from chartproof.paths import FieldPath, pointer_of

_NOW = re.compile(rf"(/\*.*?\*/|{STRING})|(?<![\w.$])now\b", re.DOTALL)
# 400 days and a bit change every part of a date. Going back lets no certificate expire.
_EARLIER = '(now | dateModify "-9601h1m1s")'


def rendered_earlier(release: Release) -> Release:
    """Render a release again in the past, because two renders usually fall in the same second."""
    return render(_earlier(release.chart), release.values, release.options)


@lru_cache(maxsize=16)
def _earlier(chart: Chart) -> Chart:
    return chart.with_actions(partial(_NOW.sub, lambda found: found[1] or _EARLIER))


def random_values(once: Release, again: Release, masks: Sequence[Mask]) -> list[Mask]:
    """Compare two renders of a case, and return the additional masks it needs.

    An object that appears in only one render has a random name. If the name has no stable prefix
    that ends in a dash, its mask has no paths.
    """
    if once.documents == again.documents:
        return []  # avoid parsing large CRDs
    first, second = (by_file_name(release.manifests, masks) for release in (once, again))
    alone = [
        [it for name in sorted(side.keys() - other.keys()) for it in side[name]]
        for side, other in ((first, second), (second, first))
    ]
    missing = [_named_at_random(one, other, masks) for one, other in zip(*alone, strict=False)]
    for name in sorted(first.keys() & second.keys()):
        ours, theirs = first[name], second[name]
        for one, other in zip(ours, theirs, strict=False):
            paths = differing(masked(one, masks), masked(other, masks))
            if pointers := tuple(map(pointer_of, paths)):
                missing.append(Mask(_label(one), pointers))
    return missing


def differing(one: Any, other: Any) -> Iterator[FieldPath]:
    """Yield the paths that differ, descending while both sides have the same shape."""
    return (change.path for change in changes(one, other, _alike))


def _alike(one: Any, other: Any) -> Sides | None:
    """Descend only if keys or lengths are equal, because a mask needs a stable path."""
    if isinstance(one, dict) and isinstance(other, dict) and one.keys() == other.keys():
        return one, other
    if isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        return dict(enumerate(one)), dict(enumerate(other))
    return None


def proposal(masks: Sequence[Mask], file: str) -> Iterator[str]:
    """Yield the lines of a message that suggests masks to add to `file`."""
    yield "random output: two renders of this case differ. Set fixed values in the"
    yield f"case, or add these masks to {file}:"
    yield "masks:"
    for mask in masks:
        if mask.paths:
            yield f"- object: {mask.object}"
            yield f"  paths: [{', '.join(mask.paths)}]"
        else:
            yield f"# {mask.object}: its name is random; to mask it, add a prefix such as job-"


def _named_at_random(one: Manifest, other: Manifest, masks: Sequence[Mask]) -> Mask:
    """Return a mask for an object whose name differs between renders."""
    kept, dash, _ = commonprefix([one.short_name, other.short_name]).rpartition("-")
    if not dash or one.kind != other.kind:
        return Mask(_label(one), ())
    named = Mask(f"{one.kind}/{kept}-*", (NAME,))
    masks = [*masks, named]
    found = differing(masked(one, masks), masked(other, masks))
    return replace(named, paths=(NAME, *map(pointer_of, found)))


def _label(manifest: Manifest) -> str:
    return f"{manifest.kind}/{manifest.short_name}"
