"""Looking up values in values.schema.json."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, NamedTuple
lazy from urllib.parse import urldefrag, urljoin

from chartproof.paths import FieldPath, dig, fields, leaves, parse_pointer

Schema = Mapping[str, Any]

_BASE_ADDRESS = "file:///values.schema.json"
_REFERENCES = ("$ref", "$dynamicRef", "$recursiveRef", "$schema")
_LOCAL_REFERENCE = re.compile(
    r"#|https?://json-schema\.org/draft(?:-0[467]|/2019-09|/2020-12)/schema#?$"
)
_MAPS_OF_SCHEMAS = ("properties", "patternProperties", "dependentSchemas", "dependencies")
_SUBSCHEMAS = re.compile(
    r"(all|any|one)Of|not|if|then|else|contains|propertyNames|items|prefixItems"
    r"|(additional|unevaluated)(Items|Properties)"
)


class ExternalRef(NamedTuple):
    """A schema's reference to another document.

    `text` is the reference as written, `address` its absolute URL, and `path` the location of its
    keyword, such as `$ref`, in the schema.
    """

    text: str
    address: str
    path: FieldPath


def strip_external_refs(
    schema: Any,
    removed: list[ExternalRef],
    base: str = _BASE_ADDRESS,
    path: FieldPath = (),
) -> Any:
    """Return a schema without its external references, and append them to `removed`.

    Otherwise Helm would fetch them from the network or the disk on every render. The parts that had
    such a reference then accept any value. `base` is the schema's own address. Raises ValueError
    for an invalid URL.
    """
    if isinstance(schema, list):
        return [
            strip_external_refs(item, removed, base, (*path, index))
            for index, item in enumerate(schema)
        ]
    if not isinstance(schema, dict):
        return schema

    if isinstance(schema_id := schema.get("$id"), str):
        base = urljoin(base, urldefrag(schema_id).url)

    kept = {}
    for key, item in schema.items():
        if key not in _REFERENCES or not isinstance(item, str) or _LOCAL_REFERENCE.match(item):
            kept[key] = strip_external_refs(item, removed, base, (*path, key))
        elif key != "$schema":
            address, fragment = urldefrag(urljoin(base, item))
            if address == base:
                kept[key] = f"#{fragment}"  # A bare fragment is local, however Helm resolves `$id`.
            else:
                removed.append(ExternalRef(item, address, (*path, key)))
    return kept


def used_locations(schema: Schema) -> set[FieldPath]:
    """Return the paths of the subschemas that Helm compiles, which excludes unused `$defs`."""
    used: set[FieldPath] = set()
    pending: list[FieldPath] = [()]
    while pending:
        path = pending.pop()
        if path not in used:
            used.add(path)
            pending += _subschemas(schema, path)
    return used


def _subschemas(root: Schema, path: FieldPath) -> Iterator[FieldPath]:
    for key, item in fields(root, *path).items():
        if key in _MAPS_OF_SCHEMAS:
            yield from ((*path, key, name) for name in fields(item))
        elif _SUBSCHEMAS.fullmatch(key) and isinstance(item, list):
            yield from ((*path, key, index) for index in range(len(item)))
        elif _SUBSCHEMAS.fullmatch(key):
            yield (*path, key)
        elif key == "$ref" and str(item).startswith("#/"):
            with suppress(ValueError):
                yield parse_pointer(item[1:])


def embedded_ids(schema: Schema) -> set[str]:
    """Return the addresses that parts of a schema give themselves with `$id`."""
    base = urljoin(_BASE_ADDRESS, str(schema.get("$id", "")))
    ids = (
        value for path, value in leaves(schema) if path[-1:] == ("$id",) and isinstance(value, str)
    )
    return {urldefrag(urljoin(base, identifier)).url for identifier in ids}


def resolve(root: Schema, node: Schema) -> Schema:
    """Follow a local `$ref`. Return {} if it is broken or circular."""
    followed = set()
    while (reference := str(node.get("$ref", ""))).startswith("#/"):
        if reference in followed:
            return {}
        followed.add(reference)
        try:
            tokens = parse_pointer(reference[1:])
        except ValueError:
            return {}

        target: Any = root
        for token in tokens:
            is_index = isinstance(target, list) and token.isdecimal()
            target = dig(target, int(token) if is_index else token)
        node = target if isinstance(target, Mapping) else {}
    return node


def node_at(schema: Schema, path: FieldPath) -> Schema:
    """Return the subschema for `path`, or {} if there is none."""
    node = resolve(schema, schema)
    for step in path:
        properties = fields(node, "properties")
        child = (
            properties.get(str(step)) or node.get("items") or node.get("additionalProperties") or {}
        )
        if not isinstance(child, Mapping):
            return {}
        node = resolve(schema, child)
    return node
