"""Groups unread values into the keys to report, and suggests the keys that were probably meant."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from itertools import dropwhile
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.values import paths
from chartproof.errors import is_typo, nearest
from chartproof.lint.values.context import LintContext
from chartproof.lint.values.unread_values import leaf_paths
from chartproof.paths import FieldPath, fields

_ANCHOR = re.compile(r"[^#]*:\s+&([\w.-]+)")


class KnownPaths:
    """The paths that a stray key may have been meant as."""

    def __init__(self, known: Iterable[FieldPath]) -> None:
        self.paths = set(known)
        self._by_parent: dict[FieldPath, list[str]] = {}
        self._by_key: dict[str | int, list[FieldPath]] = {}
        for path in self.paths:
            self._by_parent.setdefault(path[:-1], []).append(str(path[-1]))
            self._by_key.setdefault(path[-1], []).append(path)

    def keys_in(self, parent: FieldPath) -> list[str]:
        return self._by_parent.get(parent, [])

    def ending_in(self, tail: FieldPath) -> list[FieldPath]:
        return [path for path in self._by_key.get(tail[-1], ()) if path[-len(tail) :] == tail]


class StrayKey(NamedTuple):
    """A value or a whole map that no template reads.

    `parent` is the start of `path` that the chart knows. The next key in `path` is the wrong one.
    """

    path: FieldPath
    parent: FieldPath

    def in_subcharts(self, context: LintContext, known: Collection[FieldPath]) -> list[FieldPath]:
        """Return the paths to move this key to, one for each subchart that knows the key.

        If a subchart knows the key, its own subcharts aren't searched.
        """
        found: dict[FieldPath, FieldPath] = {}
        for prefix, folder in context.mentions.folders.items():
            if any(parent in found for parent in _ancestors(prefix)):
                continue

            # The user may have left out a level of subcharts, or written a subchart's name instead
            # of its alias.
            names = {*prefix, *folder.split("/charts/")[1:]}
            moved = (*prefix, *dropwhile(names.__contains__, self.path))
            is_known = moved in known or context.mentions.has_value(moved)
            if is_known and moved != self.path:
                found[prefix] = moved
        return [*found.values()]

    def is_typo(self, known: KnownPaths) -> bool:
        """Return whether the wrong key is about two keystrokes from a known one."""
        return is_typo(str(self.path[len(self.parent)]), known.keys_in(self.parent))

    def respelled(self, known: KnownPaths) -> list[FieldPath]:
        """Return the path with its wrong key replaced by the most similar known key, or []."""
        key, *rest = self.path[len(self.parent) :]
        similar = nearest(str(key), known.keys_in(self.parent))
        return [(*self.parent, similar, *rest)] if similar else []


def known_paths(context: LintContext) -> set[FieldPath]:
    """Return the values that a template names, or that a subchart has a default for."""
    return {*context.mentions.paths(), *dict(paths(context.subchart_defaults))}


def stray_keys(
    values: Mapping[str, Any], text: str, unread: Collection[FieldPath], known: set[FieldPath]
) -> Iterator[StrayKey]:
    """Yield one key for each unread part of `values`, whose YAML is `text`."""
    leaves = leaf_paths(values)
    anchors = _lines_with_used_anchors(text)
    unread_leaves = [
        path
        for path in leaves
        if path in unread and not (anchors and anchors.intersection(_lines_around(text, path)))
    ]
    correct = known.union(*map(_ancestors, {*leaves} - {*unread_leaves}))

    def first_wrong(leaf: FieldPath) -> FieldPath:
        return next((path for path in _ancestors(leaf) if path not in correct), leaf)

    for wrong in dict.fromkeys(map(first_wrong, unread_leaves)):
        # If a top-level map has only one key, report both: `image.tag` says more than `image`.
        children = fields(values, *wrong)
        path = (*wrong, *children) if len(wrong) == len(children) == 1 else wrong
        yield StrayKey(path, parent=wrong[:-1])


def _ancestors(path: FieldPath) -> list[FieldPath]:
    return [path[:depth] for depth in range(1, len(path))]


def _lines_with_used_anchors(text: str) -> set[int]:
    """Return the lines of a values file whose value the file repeats through a YAML alias."""
    anchors = enumerate(map(_ANCHOR.match, text.split("\n")), 1)
    return {line for line, anchor in anchors if anchor and f"*{anchor[1]}" in text}


def _lines_around(text: str, path: FieldPath) -> Iterator[int]:
    """Yield the line of a value, and of each map around it."""
    return (yamlio.line_of(text, holder) for holder in (*_ancestors(path), path))
