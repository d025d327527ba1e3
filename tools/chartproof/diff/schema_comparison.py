"""Finds what one JSON schema accepts and another rejects, keyword by keyword.

Supports drafts 7 and 2020-12. Patterns and combinations such as anyOf are tested with samples.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from math import inf
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.exceptions import ValidationError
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
"""For each bound: the type it applies to, its stricter direction, and its default."""
_TRIED = {"pattern": "string", "multipleOf": "number", "uniqueItems": "array"}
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
_LONGEST = 60


@dataclass(frozen=True)
class Narrowing:
    """A keyword that is stricter in one schema, with its value in both.

    In `path`, `*` is any key and `[]` any list item. `witness` is a rejected example, as JSON.
    Without `is_sure`, the keyword changed but may reject nothing.
    """

    path: FieldPath
    keyword: str
    wide: str
    narrow: str
    is_sure: bool = True
    witness: str | None = None

    def refusal(self) -> str:
        """Describe the change from the wide schema to the narrow one."""
        between = f"is {self.narrow} instead of {self.wide}"
        if not self.is_sure:
            how = "changes" if self.keyword in COMBINED else between
            return f"{self.keyword} {how}: it may reject existing values"
        if self.witness is not None:
            return f"now rejects {cut(self.witness)} ({self.keyword})"
        messages = {
            REFUSED: "is now rejected",
            REQUIRED: "is now required",
            CLOSED: "unknown keys are now rejected",
        }
        return messages.get(self.keyword, f"{self.keyword} {between}, which is stricter")

    def permission(self) -> str:
        """Describe the change from the narrow schema to the wide one."""
        if self.witness is not None:
            return f"now accepts {cut(self.witness)} ({self.keyword})"
        messages = {
            REQUIRED: "is now optional",
            CLOSED: "unknown keys are now accepted",
        }
        wider = f"{self.keyword} is {self.wide} instead of {self.narrow}, which is less strict"
        return messages.get(self.keyword, wider)


def cut(text: str) -> str:
    """Truncate text to fit on a line."""
    return text if len(text) <= _LONGEST else f"{text[:_LONGEST]}..."


@dataclass(frozen=True)
class _Place:
    """Both subschemas and both defaults for one value."""

    path: FieldPath
    wide: Any
    narrow: Any
    given: tuple[Any, Any]

    def inner(self, step: str, wide: Any, narrow: Any) -> _Place:
        """Step into a map or list."""
        old, new = (it.get(step) if isinstance(it, Mapping) else None for it in self.given)
        return _Place((*self.path, step), wide, narrow, (old, new))

    def take_both(self, kind: str) -> bool:
        """Return whether both schemas accept a type. Integers count as numbers."""
        kinds = {"number", "integer"} if kind == "number" else {kind}
        return all(kinds & _types(side) for side in (self.wide, self.narrow))


def narrowings(
    wide: Schema, narrow: Schema, given: tuple[Any, Any] = (None, None)
) -> Iterator[Narrowing]:
    """Yield each keyword with which `narrow` rejects something that `wide` accepts.

    `given` holds both sides' defaults. A required key with a default doesn't affect users.
    """
    yield from _Comparison(wide, narrow).narrowings(_Place((), wide, narrow, given), frozenset())


class _Comparison:
    """Two root schemas, for resolving references and validating samples."""

    def __init__(self, wide: Schema, narrow: Schema) -> None:
        self._wide, self._narrow = wide, narrow
        self._accepting, self._refusing = (
            validator_for(side, default=Draft202012Validator)(side) for side in (wide, narrow)
        )
        self._has_same_definitions = all(
            wide.get(it) == narrow.get(it) for it in ("definitions", "$defs")
        )

    def narrowings(self, at: _Place, above: frozenset[tuple[int, int]]) -> Iterator[Narrowing]:
        """Compare a value's schemas recursively. `above` detects reference cycles."""
        if at.narrow is False and at.wide is not False:
            yield Narrowing(at.path, REFUSED, "accepted", "refused")
        if not isinstance(at.narrow, Mapping):
            return
        wide = resolve(self._wide, at.wide if isinstance(at.wide, Mapping) else _ANYTHING)
        narrow = resolve(self._narrow, at.narrow)
        both = (id(wide), id(narrow))
        if both in above or (wide == narrow and self._has_same_definitions):
            return
        at = replace(at, wide=wide, narrow=narrow)
        yield from _read(at)
        yield from self._tried(at)
        for inner in _inside(at):
            yield from self.narrowings(inner, above | {both})

    def _tried(self, at: _Place) -> Iterator[Narrowing]:
        """Compare complex keywords by searching for a value that only one side accepts."""
        for keyword, kind in _TRIED.items():
            before, after = at.wide.get(keyword), at.narrow.get(keyword)
            if after in (None, False, before) or not at.take_both(kind):
                continue
            witness = self._refused({keyword: before}, {keyword: after}, at) if before else None
            is_sure = before is None or witness is not None
            yield Narrowing(
                at.path, keyword, _format_value(before), _format_value(after), is_sure, witness
            )
        for keyword in COMBINED:
            if at.wide.get(keyword) != at.narrow.get(keyword):
                alone = {key: at.narrow[key] for key in COMBINED if key in at.narrow}
                if witness := self._refused(at.wide, alone, at):
                    yield Narrowing(at.path, keyword, "", "", witness=witness)
                elif alone:
                    yield Narrowing(at.path, keyword, "this", "another one", is_sure=False)
                return

    def _refused(self, wide: Schema, narrow: Schema, at: _Place) -> str | None:
        """Return, as JSON, the shortest sample that only `wide` accepts on top of the defaults."""
        accepting = self._accepting.evolve(schema=wide)
        refusing = self._refusing.evolve(schema=narrow)
        before, after = at.given
        tried = [*_SAMPLES, *_named(wide), *_named(narrow)]
        if before is not None:
            tried.append(before)
        found = [
            json.dumps(value)
            for value in tried
            if _accepts(accepting, before, value) and not _accepts(refusing, after, value)
        ]
        return min(found, key=lambda text: (len(text), text), default=None)


def _read(at: _Place) -> Iterator[Narrowing]:
    """Compare types, enums, bounds, and required and allowed keys."""
    wide, narrow, path = at.wide, at.narrow, at.path
    if _types(wide) - _types(narrow):
        old, new = (_listed(side.get("type")) for side in (wide, narrow))
        yield Narrowing(path, "type", old, new)
    before, after = ([it["const"]] if "const" in it else it.get("enum") for it in (wide, narrow))
    if after is not None and (before is None or any(one not in after for one in before)):
        yield Narrowing(path, "enum", _listed(before), _listed(after))
    for keyword, (kind, sign, unbound) in _BOUNDS.items():
        bounds = wide.get(keyword), narrow.get(keyword)
        # In draft 4, exclusiveMinimum is true or false.
        loose, tight = (unbound if it is None or isinstance(it, bool) else it for it in bounds)
        if sign * tight > sign * loose and at.take_both(kind):
            yield Narrowing(path, keyword, _format_value(bounds[0]), _format_value(bounds[1]))
    if not at.take_both("object"):
        return
    for key in narrow.get("required") or ():
        old, new = at.inner(key, None, None).given
        was_needed = key in (wide.get("required") or ()) and old is None
        if new is None and not was_needed:
            yield Narrowing((*path, str(key)), REQUIRED, "optional", "required")
    if narrow.get(CLOSED) is False and wide.get(CLOSED) is not False:
        yield Narrowing(path, CLOSED, "accepted", "refused")


def _inside(at: _Place) -> Iterator[_Place]:
    """Yield the subschemas for list items, named properties and other properties."""
    if "items" in at.narrow and at.take_both("array"):
        yield at.inner("[]", at.wide.get("items"), at.narrow["items"])
    if not at.take_both("object"):
        return
    sides = at.wide, at.narrow
    before, after = (side.get("properties") or {} for side in sides)
    others_before, others = (side.get(CLOSED, True) for side in sides)
    patterns_before, patterns = (side.get("patternProperties") or {} for side in sides)
    for key in after:
        inner = at.inner(key, before.get(key, others_before), after[key])
        # A key that had no schema and no default is new, so nobody sets it yet.
        if key in before or isinstance(others_before, Mapping) or inner.given[0] is not None:
            yield inner
    for key in before:
        if key not in after and not patterns:
            yield at.inner(key, before[key], others)
    if isinstance(others, Mapping) and others_before is not False:
        yield at.inner("*", others_before, others)
    for pattern, node in patterns.items():
        node_before = patterns_before.get(pattern, others_before)
        if node_before is not False:
            yield at.inner(f"/{pattern}/", node_before, node)


def _types(node: Schema) -> set[str]:
    given = node.get("type", _TYPES)
    types = {given} if isinstance(given, str) else set(given)
    return types | {"integer"} if "number" in types else types


def _listed(values: Any) -> str:
    """Format a list of types or enum values."""
    if isinstance(values, str):
        return values
    return "any" if values is None else " or ".join(map(_format_value, values))


def _format_value(value: Any) -> str:
    """Format a keyword's value."""
    if value is None:
        return "none"
    return str(value).lower() if isinstance(value, bool) else str(value)


def _accepts(validator: Any, default: Any, value: Any) -> bool:
    is_laid_over = isinstance(default, Mapping) and isinstance(value, Mapping)
    try:
        validator.validate(merge(default, value) if is_laid_over else value)
    except ValidationError:
        return False
    except Exception:  # An unresolvable reference accepts anything.
        return True
    return True


def _named(node: Any) -> Iterator[Any]:
    """Yield the values that a schema mentions, and those around its bounds."""
    if isinstance(node, list):
        for item in node:
            yield from _named(item)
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
            yield from _named(value)
