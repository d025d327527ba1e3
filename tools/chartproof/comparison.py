"""Differences between two trees of maps and lists, such as objects or values."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from chartproof.paths import FieldPath, Item, format_path, name_of

Sides = tuple[Mapping[Any, Any], Mapping[Any, Any]]
"""The children of the old and the new node, by key."""

MISSING = sentinel("MISSING", repr="nothing")
"""The placeholder for a field that one side doesn't have."""


@dataclass(frozen=True)
class FieldChange:
    """A field that was changed, added (`old` is MISSING) or removed (`new` is MISSING)."""

    path: FieldPath
    old: Any
    new: Any

    @property
    def name(self) -> str:
        """The path for display: `spec.containers[web].image`."""
        return format_path(self.path)


def changes(
    old: Any, new: Any, descend: Callable[[Any, Any], Sides | None], path: FieldPath = ()
) -> Iterator[FieldChange]:
    """Compare two trees. If `descend` returns None for two nodes, compare them as a whole."""
    sides = descend(old, new)
    if sides is None:
        # Python considers 1 and True equal, but YAML doesn't.
        if old != new or isinstance(old, bool) is not isinstance(new, bool):
            yield FieldChange(path, old, new)
        return

    before, after = sides
    for step in dict.fromkeys((*before, *after)):
        child_path = (*path, step)
        if step in before and step in after:
            yield from changes(before[step], after[step], descend, child_path)
        else:
            yield FieldChange(child_path, before.get(step, MISSING), after.get(step, MISSING))

    if isinstance(old, list) and before.keys() == after.keys() and [*before] != [*after]:
        yield FieldChange((*path, "order"), ", ".join(before), ", ".join(after))


def maps(old: Any, new: Any) -> Sides | None:
    """Descend into maps only, as Helm does when it merges values."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        return _by_string_key(old), _by_string_key(new)
    return None


def field_changes(old: Any, new: Any, path: FieldPath = ()) -> Iterator[FieldChange]:
    """Compare two Kubernetes objects, treating null as absent.

    List items are paired by name, and a new order is reported as the field `order`. Unnamed items
    are paired by index, unless the length changed: then the whole list is one change.
    """
    for change in changes(old, new, _maps_and_items, path):
        present = [side for side in (change.old, change.new) if side is not MISSING]
        if present != [None]:
            yield change


def _maps_and_items(old: Any, new: Any) -> Sides | None:
    if not (isinstance(old, list) and isinstance(new, list)):
        return maps(old, new)

    before, after = _by_name(old), _by_name(new)
    if before and after:
        return before, after
    if len(old) == len(new):
        return _by_index(old), _by_index(new)
    return None


def _by_string_key(body: Mapping[Any, Any]) -> Mapping[str, Any]:
    return {str(key): value for key, value in body.items()}


def _by_name(items: list[Any]) -> Mapping[Item, Any]:
    """Index list items by name. Return {} unless each has a unique name."""
    named = {Item(name): item for item in items if (name := name_of(item))}
    return named if len(named) == len(items) else {}


def _by_index(items: list[Any]) -> Mapping[Item, Any]:
    return {Item(index): item for index, item in enumerate(items)}
