"""Walks through the chart's values.schema.json."""

from collections.abc import Iterator
from typing import Any


def keys_of_schema(schema: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the path and the schema of every key."""

    def resolve(node: dict[str, Any]) -> dict[str, Any]:
        """Merge a node over what it refers to, or extends with allOf."""
        base = node.get("allOf", [node])[0]
        if "$ref" not in base:
            return node

        base = resolve(schema["definitions"][base["$ref"].rpartition("/")[2]])
        return {
            **base,
            **node,
            "properties": node.get("properties", {}) | base.get("properties", {}),
        }

    def walk(node: dict[str, Any], prefix: str) -> Iterator[tuple[str, dict[str, Any]]]:
        for key, child in node.get("properties", {}).items():
            child = resolve(child)
            yield prefix + key, child
            if child.get("additionalProperties") is False:
                yield from walk(child, f"{prefix}{key}.")

    yield from walk(schema, "")
