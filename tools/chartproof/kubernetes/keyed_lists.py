"""Duplicates in lists that Kubernetes treats as maps (`x-kubernetes-list-map-keys`)."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from chartproof.kubernetes.schemas import Schemas
from chartproof.paths import FieldPath

_KEYS = "x-kubernetes-list-map-keys"
_DEFAULTS = {"protocol": "TCP"}


class Duplicate(NamedTuple):
    """A list item with the same key as an earlier one."""

    path: FieldPath
    list: str
    key: str


def duplicates(schemas: Schemas, api_version: str, kind: str, body: Any) -> Iterator[Duplicate]:
    """Yield the duplicate items of an object. Skip unknown kinds and items without a key."""
    name = schemas.kinds.get((api_version, kind), "")
    return _duplicates(schemas, {"$ref": name}, body, ())


def _duplicates(
    schemas: Schemas, schema: dict[str, Any], body: Any, path: FieldPath
) -> Iterator[Duplicate]:
    schema = _follow_ref(schemas, schema)
    if isinstance(body, dict):
        others = schema.get("additionalProperties")
        for field, value in body.items():
            field_schema = schema.get("properties", {}).get(field, others)
            if isinstance(field_schema, dict):
                yield from _duplicates(schemas, field_schema, value, (*path, field))
    elif isinstance(body, list):
        yield from _duplicates_in_list(schema.get(_KEYS, ()), body, path)
        for index, item in enumerate(body):
            yield from _duplicates(schemas, schema.get("items", {}), item, (*path, index))


def _duplicates_in_list(
    fields: list[str], items: list[Any], path: FieldPath
) -> Iterator[Duplicate]:
    seen = set()
    for index, item in enumerate(items):
        key = _format_key(fields, item)
        if key and key in seen:
            yield Duplicate((*path, index, fields[0]), str(path[-1]), key)
        seen.add(key)


def _format_key(fields: list[str], item: Any) -> str:
    """Format an item's key as `name=web`, or return "" if it has none."""
    if not fields or not isinstance(item, dict):
        return ""

    values = {field: item.get(field, _DEFAULTS.get(field)) for field in fields}
    if None in values.values():
        return ""
    return ", ".join(f"{field}={value}" for field, value in values.items())


def _follow_ref(schemas: Schemas, schema: dict[str, Any]) -> dict[str, Any]:
    """Return the definition that a schema's `$ref` names, or the schema itself if it has none."""
    name = str(schema.get("$ref")).rpartition("/")[2]
    followed: dict[str, Any] = schemas.definitions.get(name, schema)
    return followed
