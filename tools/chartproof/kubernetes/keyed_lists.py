"""Duplicates in lists that Kubernetes treats as maps (`x-kubernetes-list-map-keys`)."""

from collections.abc import Iterator
from functools import lru_cache
from typing import Any, NamedTuple

from chartproof.chart.rendering.manifest import Manifest
from chartproof.kubernetes.schemas import Schemas, Version, schemas_for
from chartproof.paths import FieldPath

_KEYS = "x-kubernetes-list-map-keys"
_DEFAULTS = {"protocol": "TCP"}


class Duplicate(NamedTuple):
    """A list item with the same key as an earlier one."""

    path: FieldPath
    list: str
    key: str


@lru_cache(maxsize=1024)  # Cases share most documents.
def duplicates_of(manifest: Manifest, version: Version) -> list[Duplicate]:
    """Find the duplicate items of an object. Skip unknown kinds and items without a key."""
    schemas = schemas_for(version)
    name = schemas.kinds.get((manifest.api_version, manifest.kind), "")
    return [*_duplicates(schemas, {"$ref": name}, manifest.body, ())]


def _duplicates(
    schemas: Schemas, schema: dict[str, Any], body: Any, path: FieldPath
) -> Iterator[Duplicate]:
    referenced = str(schema.get("$ref")).rpartition("/")[2]
    schema = schemas.definitions.get(referenced, schema)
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
