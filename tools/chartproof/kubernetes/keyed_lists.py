"""Duplicates in lists that Kubernetes treats as maps (`x-kubernetes-list-map-keys`)."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from chartproof.chart.rendering.manifest import Manifest
from chartproof.kubernetes.schemas import Version
from chartproof.kubernetes.validation.nodes import Node, nodes_of
from chartproof.paths import FieldPath

_KEYS = "x-kubernetes-list-map-keys"
_DEFAULTS = {"protocol": "TCP"}


class Duplicate(NamedTuple):
    """A list item with the same key as an earlier one."""

    path: FieldPath
    list: str
    key: str


def duplicates_of(manifest: Manifest, version: Version) -> Iterator[Duplicate]:
    """Find the duplicate items of an object. Skip unknown kinds and items without a key."""
    for node in nodes_of(manifest, version):
        if node.type == "list" and _KEYS in node.schema:
            yield from _duplicates_in_list(node)


def _duplicates_in_list(node: Node) -> Iterator[Duplicate]:
    fields = node.schema[_KEYS]
    seen = set()
    for index, item in enumerate(node.value):
        key = _format_key(fields, item)
        if key and key in seen:
            yield Duplicate((*node.path, index, fields[0]), str(node.path[-1]), key)
        seen.add(key)


def _format_key(fields: list[str], item: Any) -> str:
    """Format an item's key as `name=web`, or return "" if it has none."""
    if not isinstance(item, dict):
        return ""

    values = {field: item.get(field, _DEFAULTS.get(field)) for field in fields}
    if None in values.values():
        return ""
    return ", ".join(f"{field}={value}" for field, value in values.items())
