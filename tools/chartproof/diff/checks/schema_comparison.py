"""Finds what one JSON schema accepts and another rejects, keyword by keyword.

Supports drafts 7 and 2020-12. Patterns and combinations such as anyOf are tested with samples.
"""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from math import inf
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.validators import validator_for

from chartproof.chart.values import merge
from chartproof.chart.values_schema import resolve
from chartproof.paths import FieldPath

Schema = Mapping[str, Any]
REFUSED, REQUIRED, CLOSED = "value", "required", "additionalProperties"
COMBINED = ("anyOf", "oneOf", "allOf", "not", "if", "then", "else", "contains", "dependentRequired")
"""Keywords that combine schemas, or conditions on several keys."""
_TYPES = ("array", "boolean", "integer", "null", "number", "object", "string")
_BOUNDS = {
    **dict.fromkeys(("minimum", "exclusiveMinimum"), ("number", 1, -inf)),
    **dict.fromkeys(("maximum", "exclusiveMaximum"), ("number", -1, inf)),
    "minLength": ("string", 1, 0),
    "maxLength": ("string", -1, inf),
    "minItems": ("array", 1, 0),
    "maxItems": ("array", -1, inf),
    "minProperties": ("object", 1, 0),
    "maxProperties": ("object", -1, inf),
}
"""For each bound: the type it applies to, 1 if higher is stricter or else -1, and its default."""
_SAMPLED_KEYWORDS = {"pattern": "string", "multipleOf": "number", "uniqueItems": "array"}
_SAMPLE_NUMBERS = (0, 1, -1, 2, 1.5, 65536)
_SAMPLE_COLLECTIONS: tuple[Any, ...] = ([], ["a"], [1], {}, {"a": "b"})
_SAMPLE_WORDS = ("", "a", "A", "0", "1", "a-b", "a_b", "a.b", "a b", "true")
_SAMPLE_FORMATS = ("10Gi", "100m", "1.2.3", "https://example.org/a")
_SAMPLES = (
    None,
    True,
    False,
    *_SAMPLE_NUMBERS,
    *_SAMPLE_COLLECTIONS,
    *_SAMPLE_WORDS,
    *_SAMPLE_FORMATS,
)
_ANYTHING: Schema = {}
_MAX_TEXT_LENGTH = 60


@dataclass(frozen=True)
class Narrowing:
    """A keyword that is stricter in one schema. `wide` and `narrow` are its two values, as text.

    In `path`, `*` is any key and `[]` any list item. `witness` is an example that only the narrow
    schema rejects, as JSON. If not `is_certain`, the keyword changed but may reject nothing new.
    """

    path: FieldPath
    keyword: str
    wide: str
    narrow: str
    is_certain: bool = True
    witness: str | None = None

    def describe_narrowing(self) -> str:
        """Describe the change from the wide schema to the narrow one."""
        between = f"is {self.narrow} instead of {self.wide}"
        if not self.is_certain:
            how = "changes" if self.keyword in COMBINED else between
            return f"{self.keyword} {how}: it may reject existing values"
        if self.witness is not None:
            return f"now rejects {truncate(self.witness)} ({self.keyword})"
        messages = {
            REFUSED: "is now rejected",
            REQUIRED: "is now required",
            CLOSED: "unknown keys are now rejected",
        }
        return messages.get(self.keyword, f"{self.keyword} {between}, which is stricter")

    def describe_widening(self) -> str:
        """Describe the change from the narrow schema to the wide one."""
        if self.witness is not None:
            return f"now accepts {truncate(self.witness)} ({self.keyword})"
        messages = {
            REQUIRED: "is now optional",
            CLOSED: "unknown keys are now accepted",
        }
        wider = f"{self.keyword} is {self.wide} instead of {self.narrow}, which is less strict"
        return messages.get(self.keyword, wider)


def truncate(text: str, length: int = _MAX_TEXT_LENGTH) -> str:
    """Cut a text after `length` characters, and mark the cut with `...`."""
    return text if len(text) <= length else f"{text[:length]}..."


@dataclass(frozen=True)
class _Node:
    """One value's subschemas in the wide and the narrow schema, and its default on each side."""

    path: FieldPath
    wide: Any
    narrow: Any
    defaults: tuple[Any, Any]

    def child(self, step: str, wide: Any, narrow: Any) -> _Node:
        """Step into a map or list."""
        old, new = (side.get(step) if isinstance(side, Mapping) else None for side in self.defaults)
        return _Node((*self.path, step), wide, narrow, (old, new))

    def both_accept(self, kind: str) -> bool:
        """Return whether both schemas accept a type. Integers count as numbers."""
        kinds = {"number", "integer"} if kind == "number" else {kind}
        return all(kinds & _types(side) for side in (self.wide, self.narrow))


def narrowings(
    wide: Schema, narrow: Schema, defaults: tuple[Any, Any] = (None, None)
) -> Iterator[Narrowing]:
    """Yield each keyword with which `narrow` rejects something that `wide` accepts.

    `defaults` are the default values that go with `wide` and with `narrow`. A newly required key
    isn't reported if it has a default, because users needn't set it.
    """
    yield from _Comparison(wide, narrow).narrowings(_Node((), wide, narrow, defaults), frozenset())


class _Comparison:
    """Compares two schemas. It keeps their roots to resolve `$ref` and to validate samples."""

    def __init__(self, wide: Schema, narrow: Schema) -> None:
        self._wide = wide
        self._narrow = narrow
        self._wide_validator = validator_for(wide, default=Draft202012Validator)(wide)
        self._narrow_validator = validator_for(narrow, default=Draft202012Validator)(narrow)
        self._has_same_definitions = all(
            wide.get(keyword) == narrow.get(keyword) for keyword in ("definitions", "$defs")
        )

    def narrowings(self, node: _Node, ancestors: frozenset[tuple[int, int]]) -> Iterator[Narrowing]:
        """Compare a value's schemas recursively. `ancestors` detects reference cycles."""
        if node.narrow is False and node.wide is not False:
            yield Narrowing(node.path, REFUSED, "accepted", "refused")
        if not isinstance(node.narrow, Mapping):
            return

        wide = resolve(self._wide, node.wide if isinstance(node.wide, Mapping) else _ANYTHING)
        narrow = resolve(self._narrow, node.narrow)
        both = (id(wide), id(narrow))
        if both in ancestors or (wide == narrow and self._has_same_definitions):
            return

        node = replace(node, wide=wide, narrow=narrow)
        yield from _compare_keywords(node)
        yield from self._compare_by_samples(node)
        for child in _children(node):
            yield from self.narrowings(child, ancestors | {both})

    def _compare_by_samples(self, node: _Node) -> Iterator[Narrowing]:
        """Compare keywords such as `pattern` and `anyOf` by looking for a newly rejected value."""
        for keyword, kind in _SAMPLED_KEYWORDS.items():
            before, after = node.wide.get(keyword), node.narrow.get(keyword)
            if after in (None, False, before) or not node.both_accept(kind):
                continue
            witness = (
                self._find_witness({keyword: before}, {keyword: after}, node) if before else None
            )
            is_certain = before is None or witness is not None
            yield Narrowing(
                node.path, keyword, _format_value(before), _format_value(after), is_certain, witness
            )

        for keyword in COMBINED:
            if node.wide.get(keyword) != node.narrow.get(keyword):
                combinators = {key: node.narrow[key] for key in COMBINED if key in node.narrow}
                if witness := self._find_witness(node.wide, combinators, node):
                    yield Narrowing(node.path, keyword, "", "", witness=witness)
                elif combinators:
                    yield Narrowing(node.path, keyword, "this", "another one", is_certain=False)
                return

    def _find_witness(self, wide: Schema, narrow: Schema, node: _Node) -> str | None:
        """Return the shortest sample that `wide` accepts and `narrow` rejects, as JSON, or None.

        A sample that is a map is merged into the defaults first, as Helm does.
        """
        accepting = self._wide_validator.evolve(schema=wide)
        refusing = self._narrow_validator.evolve(schema=narrow)
        before, after = node.defaults

        samples = [*_SAMPLES, *_mentioned_values(wide), *_mentioned_values(narrow)]
        if before is not None:
            samples.append(before)

        found = [
            json.dumps(value)
            for value in samples
            if _accepts(accepting, before, value) and not _accepts(refusing, after, value)
        ]
        return min(found, key=lambda text: (len(text), text), default=None)


def _compare_keywords(node: _Node) -> Iterator[Narrowing]:
    """Compare types, enums, bounds, and required and allowed keys."""
    wide, narrow = node.wide, node.narrow
    if _types(wide) - _types(narrow):
        before, after = (_format_choices(side.get("type")) for side in (wide, narrow))
        yield Narrowing(node.path, "type", before, after)

    old, new = _allowed_values(wide), _allowed_values(narrow)
    if new is not None and (old is None or any(choice not in new for choice in old)):
        yield Narrowing(node.path, "enum", _format_choices(old), _format_choices(new))

    yield from _compare_bounds(node)
    if node.both_accept("object"):
        yield from _compare_keys(node)


def _allowed_values(schema: Schema) -> Any:
    """Return the values that `const` or `enum` allows, or None if there is no such limit."""
    return [schema["const"]] if "const" in schema else schema.get("enum")


def _compare_bounds(node: _Node) -> Iterator[Narrowing]:
    for keyword, (kind, sign, default) in _BOUNDS.items():
        old, new = node.wide.get(keyword), node.narrow.get(keyword)
        is_stricter = sign * _bound(new, default) > sign * _bound(old, default)
        if is_stricter and node.both_accept(kind):
            yield Narrowing(node.path, keyword, _format_value(old), _format_value(new))


def _bound(value: Any, default: float) -> Any:
    # In draft 4, exclusiveMinimum is true or false.
    return default if value is None or isinstance(value, bool) else value


def _compare_keys(node: _Node) -> Iterator[Narrowing]:
    for key in node.narrow.get("required") or ():
        old_default, new_default = node.child(key, None, None).defaults
        was_required = key in (node.wide.get("required") or ()) and old_default is None
        if new_default is None and not was_required:
            yield Narrowing((*node.path, str(key)), REQUIRED, "optional", "required")

    if node.narrow.get(CLOSED) is False and node.wide.get(CLOSED) is not False:
        yield Narrowing(node.path, CLOSED, "accepted", "refused")


def _children(node: _Node) -> Iterator[_Node]:
    """Yield the subschemas for list items, named properties and other properties."""
    if "items" in node.narrow and node.both_accept("array"):
        yield node.child("[]", node.wide.get("items"), node.narrow["items"])
    if not node.both_accept("object"):
        return

    sides = node.wide, node.narrow
    before, after = (side.get("properties") or {} for side in sides)
    others_before, others = (side.get(CLOSED, True) for side in sides)
    patterns_before, patterns = (side.get("patternProperties") or {} for side in sides)

    for key in after:
        child = node.child(key, before.get(key, others_before), after[key])
        # A key that had no schema and no default is new, so nobody sets it yet.
        if key in before or isinstance(others_before, Mapping) or child.defaults[0] is not None:
            yield child

    for key in before:
        if key not in after and not any(_may_match(pattern, key) for pattern in patterns):
            yield node.child(key, before[key], others)

    if isinstance(others, Mapping) and others_before is not False:
        yield node.child("*", others_before, others)
    for pattern, schema in patterns.items():
        schema_before = patterns_before.get(pattern, others_before)
        if schema_before is not False:
            yield node.child(f"/{pattern}/", schema_before, schema)


def _may_match(pattern: str, key: str) -> bool:
    try:
        return bool(re.search(pattern, key))
    except re.error:  # Helm knows syntax that Python doesn't, such as \p{L}.
        return True


def _types(schema: Schema) -> set[str]:
    declared = schema.get("type", _TYPES)
    types = {declared} if isinstance(declared, str) else set(declared)
    return types | {"integer"} if "number" in types else types


def _format_choices(values: Any) -> str:
    """Format a list of types or enum values."""
    if isinstance(values, str):
        return values
    return "any" if values is None else " or ".join(map(_format_value, values))


def _format_value(value: Any) -> str:
    if value is None:
        return "none"
    return str(value).lower() if isinstance(value, bool) else str(value)


def _accepts(validator: Any, default: Any, value: Any) -> bool:
    is_merged = isinstance(default, Mapping) and isinstance(value, Mapping)
    try:
        return bool(validator.is_valid(merge(default, value) if is_merged else value))
    except Exception:  # An unresolvable reference accepts anything.
        return True


def _mentioned_values(node: Any) -> Iterator[Any]:
    """Yield the values that a schema mentions, and those around its bounds."""
    if isinstance(node, list):
        for item in node:
            yield from _mentioned_values(item)
    if not isinstance(node, Mapping):
        return
    for keyword, value in node.items():
        if keyword in ("enum", "examples") and isinstance(value, list):
            yield from value
        elif keyword in ("const", "default"):
            yield value
        elif keyword in ("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"):
            yield from (value - 1, value, value + 1)
        elif keyword in ("minLength", "maxLength") and isinstance(value, int) and value < 1000:
            yield from ("a" * max(0, length) for length in (value - 1, value, value + 1))
        elif keyword not in ("properties", "patternProperties"):
            yield from _mentioned_values(value)
