"""The parts of an object, each with its API type."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.kubernetes.schemas import Version, Violation, schemas_for
from chartproof.paths import FieldPath, dig, format_path


@dataclass(frozen=True)
class Node:
    """A value at `path` of an object. `type` is its API type without version: `core.Probe`."""

    type: str
    path: FieldPath
    value: Any
    schema: Mapping[str, Any]

    def get(self, field: str) -> Any:
        """Return the value of a field, which may be dotted, or None."""
        return dig(self.value, *field.split("."))

    def has(self, field: str) -> bool:
        """Return whether a field is set. As in most fields, "" and [] count as unset."""
        return self.get(field) not in (None, "", [])

    def violation(self, field: str, problem: str, hint: str | None = None) -> Violation:
        """Report a problem with a field, or with the node itself if `field` is empty."""
        if field:
            return Violation((*self.path, *field.split(".")), f"{field} {problem}", hint)
        steps = 2 if isinstance(self.path[-1], int) else 1
        return Violation(self.path, f"{format_path(self.path[-steps:])} {problem}", hint)


Check = Callable[[Node], Iterator[Violation]]
"""Validates a node. It ignores values of the wrong type, which the schemas report."""
Checks = Mapping[str, Sequence[Check]]
"""Checks by API type."""


def validate(manifest: Manifest, version: Version, checks: Checks) -> Iterator[Violation]:
    """Run the checks on each part of a built-in object. Custom resources always pass."""
    for node in _nodes_of(manifest, version):
        for check in checks.get(node.type, ()):
            yield from check(node)


@lru_cache(maxsize=1024)
def _nodes_of(manifest: Manifest, version: Version) -> list[Node]:
    """List an object's typed parts. Cached, because cases render mostly the same documents."""
    schemas = schemas_for(version)
    name = schemas.kinds.get((manifest.api_version, manifest.kind))
    if name is None:
        return []
    return list(_walk(schemas.definitions, {"$ref": name}, manifest.body, ()))


def _walk(
    definitions: Mapping[str, Any], schema: Mapping[str, Any], value: Any, path: FieldPath
) -> Iterator[Node]:
    if value is None or path == ("status",):  # the API server ignores a new object's status
        return

    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        group, _, kind = name.split(".")[-3:]
        if kind == "JSONSchemaProps":  # Skip a CRD's schema: it is large, and no check needs it.
            return
        schema = definitions[name]
        if isinstance(value, dict) or "properties" not in schema:
            yield Node(f"{group}.{kind}", path, value, schema)

    if isinstance(value, dict):
        for key, item in value.items():
            inner = schema.get("properties", {}).get(key, schema.get("additionalProperties"))
            if isinstance(inner, dict):
                yield from _walk(definitions, inner, item, (*path, key))
    elif isinstance(value, list) and "items" in schema:
        for index, item in enumerate(value):
            yield from _walk(definitions, schema["items"], item, (*path, index))
