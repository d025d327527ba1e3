"""Detecting random output by rendering twice, and suggesting masks for it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.masks import NAME, masked
from chartproof.chart.rendering.pinning import EARLY, LATE, Draw, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.comparison import Sides, changes
from chartproof.paths import FieldPath, format_pointer, name_of
from chartproof.testing.snapshots.identity import by_file_name

_PLAIN_NAME = re.compile(r"[A-Za-z_][\w.-]*")
"""An item's name that needs no quotes in a suggested mask, and can't be taken for an index."""


def random_fields(chart: Chart, case: Case, draw: Draw | None = None) -> list[Mask]:
    """Return masks for the random fields of a case that its own masks don't cover.

    This renders twice, forcing different results from every random function, the clock and the
    order of maps, so the answer doesn't depend on luck. A `draw` gives both renders the same
    results instead, so only the randomness that a draw can't pin is found.

    An object with a random name can be masked only by a stable prefix that ends in a dash. If it
    has none, its mask has no paths. Raises the same errors as `render`.
    """
    early = render_pinned(chart, case.values, case.options, draw or EARLY)
    late = render_pinned(chart, case.values, case.options, draw or LATE)
    return _missing_masks(early, late, case.masks)


def _missing_masks(early: Release, late: Release, masks: Sequence[Mask]) -> list[Mask]:
    """Compare two renders. An object that appears in only one has a random name."""
    if early.documents == late.documents:
        return []  # avoid parsing large CRDs

    first = by_file_name(early.manifests, masks)
    second = by_file_name(late.manifests, masks)

    renamed = zip(_only_in(first, second), _only_in(second, first), strict=False)
    missing = [_mask_random_name(one, other, masks) for one, other in renamed]

    for name in sorted(first.keys() & second.keys()):
        for one, other in zip(first[name], second[name], strict=False):
            paths = differing_paths(masked(one, masks), masked(other, masks))
            pointers = tuple(map(format_pointer, paths))
            if NAME in pointers:  # The random part looks like a checksum, so the file is the same.
                missing.append(_mask_random_name(one, other, masks))
            elif pointers:
                missing.append(Mask(_label(one), pointers))
    return missing


def _only_in(
    side: Mapping[str, Sequence[Manifest]], other: Mapping[str, Sequence[Manifest]]
) -> list[Manifest]:
    return [manifest for name in sorted(side.keys() - other.keys()) for manifest in side[name]]


def differing_paths(one: Any, other: Any) -> Iterator[FieldPath]:
    """Yield the paths that differ, descending while both sides have the same shape."""
    return (change.path for change in changes(one, other, _same_shape))


def _same_shape(one: Any, other: Any) -> Sides | None:
    """Descend only if keys or lengths are equal, because a mask needs a stable path."""
    if isinstance(one, dict) and isinstance(other, dict) and one.keys() == other.keys():
        return one, other
    if isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        names = [name for name in map(name_of, one) if name and _PLAIN_NAME.fullmatch(name)]
        if len(set(names)) == len(one) and names == [*map(name_of, other)]:
            return dict(zip(names, one, strict=True)), dict(zip(names, other, strict=True))
        return dict(enumerate(one)), dict(enumerate(other))
    return None


def suggest_masks(masks: Sequence[Mask], file: str) -> Iterator[str]:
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


def _mask_random_name(one: Manifest, other: Manifest, masks: Sequence[Mask]) -> Mask:
    """Return a mask for an object whose name differs between renders."""
    prefix, dash, _ = one.short_name.rpartition("-")
    while dash and not other.short_name.startswith(prefix + dash):
        prefix, dash, _ = prefix.rpartition("-")
    if not dash or one.kind != other.kind:
        return Mask(_label(one), ())

    name_mask = Mask(f"{one.kind}/{prefix}-*", (NAME,))
    masks = [*masks, name_mask]
    paths = differing_paths(masked(one, masks), masked(other, masks))
    return replace(name_mask, paths=(NAME, *map(format_pointer, paths)))


def _label(manifest: Manifest) -> str:
    return f"{manifest.kind}/{manifest.short_name}"
