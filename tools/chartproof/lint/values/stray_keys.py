"""Groups unread values into the keys to report, and suggests the keys that were probably meant."""

import re
from collections.abc import Collection, Iterator, Mapping
from itertools import dropwhile
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.values import paths
from chartproof.errors import is_typo, nearest
from chartproof.lint.values.context import LintContext
from chartproof.lint.values.unread_values import leaf_paths
from chartproof.paths import FieldPath, fields

_ANCHOR = re.compile(r"[^#]*:\s+&([\w.-]+)")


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

    def is_typo(self, known: Collection[FieldPath]) -> bool:
        """Return whether the wrong key is about two keystrokes from a known one."""
        return is_typo(str(self.path[len(self.parent)]), self._siblings(known))

    def respelled(self, known: Collection[FieldPath]) -> list[FieldPath]:
        """Return the path with its wrong key replaced by the most similar known key, or []."""
        key, *rest = self.path[len(self.parent) :]
        similar = nearest(str(key), self._siblings(known))
        return [(*self.parent, similar, *rest)] if similar else []

    def _siblings(self, known: Collection[FieldPath]) -> list[str]:
        return [str(path[-1]) for path in known if path[:-1] == self.parent]


def known_paths(context: LintContext) -> set[FieldPath]:
    """Return the values that a template names, or that a subchart has a default for."""
    return {*context.mentions.paths(), *dict(paths(context.subchart_defaults))}


def stray_keys(
    values: Mapping[str, Any], text: str, unread: Collection[FieldPath], known: set[FieldPath]
) -> Iterator[StrayKey]:
    """Yield one key for each unread part of `values`, whose YAML is `text`."""
    leaves = leaf_paths(values)
    unread_leaves = [path for path in leaves if path in unread and not _is_anchored(text, path)]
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


def _is_anchored(text: str, path: FieldPath) -> bool:
    """Return whether a values file repeats a value, or a map around it, through a YAML alias."""
    if "&" not in text:
        return False

    lines = text.split("\n")
    for holder in (*_ancestors(path), path):
        anchor = _ANCHOR.match(lines[yamlio.line_of(text, holder) - 1])
        if anchor and f"*{anchor[1]}" in text:
            return True
    return False
