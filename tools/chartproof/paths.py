"""Paths to fields, and accessors that tolerate missing or malformed data."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

lazy from chartproof.secret_names import hide_secret_in_key

FieldPath = tuple[str | int, ...]
"""The location of a field: keys, list indices or item names, starting at the root."""


class Item(str):
    """A path step that selects a list item by name, or by index if it has no name."""

    __slots__ = ()


def dig(body: Any, *path: str | int) -> Any:
    """Return the value at `path`, or None."""
    for step in path:
        # Check for dict first: isinstance() with Mapping is several times slower.
        if isinstance(step, str) and (type(body) is dict or isinstance(body, Mapping)):
            body = body.get(step)
        elif isinstance(step, int) and isinstance(body, list) and step < len(body):
            body = body[step]
        else:
            return None
    return body


def indexed(path: FieldPath, body: Any) -> FieldPath:
    """Replace the item names in `path` with their indices in `body`. Stop at a missing item."""
    result: FieldPath = ()
    for step in path:
        if isinstance(step, Item):
            index = _find_item(list_at(body, *result), step)
            if index is None:
                break
            step = index
        result = (*result, step)
    return result


def pattern(path: FieldPath) -> str:
    """Format a path for table lookups: keys joined by dots, and `*` for any list item."""
    return ".".join("*" if isinstance(step, Item) else str(step) for step in path)


def name_of(item: Any) -> str | None:
    """Return a list item's `name` or `metadata.name`, or None."""
    name = dig(item, "name") or dig(item, "metadata", "name")
    return None if name is None else str(name)


def _find_item(items: list[Any], name: str) -> int | None:
    """Find an item by name, falling back to its index."""
    names = [name_of(item) for item in items]
    indices = [str(index) for index in range(len(items))]
    for keys in (names, indices):
        if name in keys:
            return keys.index(name)
    return None


def fields(body: Any, *path: str | int) -> dict[str, Any]:
    """Return the mapping at `path`, or an empty one."""
    value = dig(body, *path)
    return value if isinstance(value, dict) else {}


def list_at(body: Any, *path: str | int) -> list[Any]:
    """Return the list at `path`, or an empty one."""
    value = dig(body, *path)
    return value if isinstance(value, list) else []


def each(body: Any, *path: str | int) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield (path, item) for each mapping in the list at `path`."""
    for index, item in enumerate(list_at(body, *path)):
        if isinstance(item, dict):
            yield (*path, index), item


def leaves(body: Any, path: FieldPath = ()) -> Iterator[tuple[FieldPath, Any]]:
    """Yield (path, value) for every scalar, empty map and empty list."""
    if not (body and isinstance(body, Mapping | list)):
        yield path, body
        return

    children = body.items() if isinstance(body, Mapping) else enumerate(body)
    for step, child in children:
        yield from leaves(child, (*path, step))


def map_scalars(body: Any, change: Callable[[FieldPath, Any], Any], path: FieldPath = ()) -> Any:
    """Return a copy of a tree, with `change(path, value)` in place of each scalar."""
    if isinstance(body, dict):
        return {key: map_scalars(value, change, (*path, key)) for key, value in body.items()}
    if isinstance(body, list):
        return [map_scalars(item, change, (*path, index)) for index, item in enumerate(body)]
    return change(path, body)


def parse_pointer(pointer: str) -> tuple[str, ...]:
    """Split a JSON pointer. Raises ValueError if it is invalid or points at the root."""
    if not re.fullmatch(r"(?:/(?:[^~/]|~[01])*)+", pointer) or pointer == "/":
        raise ValueError(pointer)
    return tuple(token.replace("~1", "/").replace("~0", "~") for token in pointer.split("/")[1:])


def format_pointer(path: Sequence[str | int]) -> str:
    """Write a path as a JSON pointer."""
    steps = (str(step).replace("~", "~0").replace("/", "~1") for step in path)
    return "".join(f"/{step}" for step in steps)


def format_path(path: FieldPath) -> str:
    """Format a path for messages and reports: `spec.containers[web].image`, `data[app.conf]`."""
    return "".join(map(_format_step, path)).removeprefix(".")


def _format_step(step: str | int) -> str:
    text = hide_secret_in_key(str(step))
    is_plain = type(step) is str and "." not in text and "/" not in text
    return f".{text}" if is_plain else f"[{text}]"
