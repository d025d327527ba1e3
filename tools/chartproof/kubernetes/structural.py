"""Validating a custom resource against a structural schema, as the API server does.

The server drops nulls, fills in defaults, looks for unknown fields and then validates
(apiextensions-apiserver pkg/apiserver/schema). CRDs can't have a `$ref`, so none is followed.
Formats and CEL rules aren't checked. Messages never show a value, which may be secret.
"""

import json
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Any

from jsonschema_rs import Draft202012Validator, RegexOptions

from chartproof.errors import ProblemKind, nearest
from chartproof.kubernetes.schemas import Violation
from chartproof.paths import FieldPath, each, fields, list_at

Schema = Mapping[str, Any]

_PRESERVE = "x-kubernetes-preserve-unknown-fields"
_EMBEDDED = "x-kubernetes-embedded-resource"
_COMMON_FIELDS = ("apiVersion", "kind", "metadata")
_TYPES = {bool: "boolean", int: "integer", float: "number", list: "array", dict: "object"}
_TYPE_NAMES = {"array": "a list", "object": "a map", "integer": "an integer", "null": "null"}
_SIZES: dict[type, tuple[str, str]] = {
    str: ("Length", "characters"),
    list: ("Items", "items"),
    dict: ("Properties", "fields"),
}


def validate_structural(schema: Schema, body: Mapping[str, Any]) -> list[Violation]:
    """Validate an object against the `openAPIV3Schema` of its version."""
    schema = {**schema, _EMBEDDED: True}
    stored = _with_defaults(schema, body)
    return [*_unknown_fields(schema, body, ()), *_validate(schema, stored, ())]


def _field_schema(schema: Schema, key: str) -> Schema:
    return fields(schema, "properties", key) or fields(schema, "additionalProperties")


def _with_defaults(schema: Schema, value: Any) -> Any:
    """Return the value with defaults, and without the null fields that aren't nullable."""
    if value is None and not schema.get("nullable"):
        value = schema.get("default")
    if isinstance(value, list):
        return [_with_defaults(fields(schema, "items"), item) for item in value]
    if not isinstance(value, dict):
        return value

    defaults = {
        key: field_schema["default"]
        for key, field_schema in fields(schema, "properties").items()
        if "default" in fields(field_schema)
    }

    stored = {}
    for key, item in (defaults | value).items():
        field_schema = _field_schema(schema, str(key))
        filled = _with_defaults(field_schema, item)
        if filled is not None or field_schema.get("nullable"):
            stored[str(key)] = filled
    return stored


def _unknown_fields(schema: Schema, value: Any, path: FieldPath) -> Iterator[Violation]:
    if isinstance(value, list) and schema.get("type") == "array":
        items = fields(schema, "items")
        if schema.get(_PRESERVE):
            items = {**items, _PRESERVE: True}
        for index, item in enumerate(value):
            yield from _unknown_fields(items, item, (*path, index))

    if not isinstance(value, dict) or schema.get("type") != "object":
        return

    known = list(map(str, fields(schema, "properties")))
    allows_others = schema.get(_PRESERVE) or schema.get("additionalProperties")

    for key, item in value.items():
        name = str(key)
        if item is None or (schema.get(_EMBEDDED) and name in _COMMON_FIELDS):
            continue
        if name in known or allows_others:
            yield from _unknown_fields(_field_schema(schema, name), item, (*path, name))
        else:
            yield Violation.unknown_field(path, name, known)


def _validate(schema: Schema, value: Any, path: FieldPath) -> Iterator[Violation]:
    if value is None and schema.get("nullable"):
        return
    if problem := _type_problem(schema, value):
        yield Violation(path, problem, kind=ProblemKind.WRONG_TYPE)
        return

    allowed = list_at(schema, "enum")
    if allowed and value not in allowed:
        names = list(map(str, allowed))
        yield Violation(path, f"must be one of {', '.join(names)}", nearest(str(value), names))
    for problem in (*_range_problems(schema, value), *_size_problems(schema, value)):
        yield Violation(path, problem)
    pattern = schema.get("pattern")
    if isinstance(value, str) and isinstance(pattern, str) and not _matches(pattern, value):
        yield Violation(path, f"must match {pattern}")

    if isinstance(value, dict):
        yield from _validate_map(schema, value, path)
    if isinstance(value, list):
        yield from _validate_list(schema, value, path)
    yield from _validate_alternatives(schema, value, path)


def _type_problem(schema: Schema, value: Any) -> str | None:
    found = "null" if value is None else _TYPES.get(type(value), "string")
    if isinstance(value, float) and value.is_integer():
        found = "integer"

    if schema.get("x-kubernetes-int-or-string"):
        expected = ["integer", "string"]
    elif schema.get("type"):
        expected = [str(schema["type"])]
    else:
        return None

    if found in expected or (found == "integer" and expected == ["number"]):
        return None
    advice = ": quote it" if expected == ["string"] and isinstance(value, int | float) else ""
    actual = _TYPE_NAMES.get(found, f"a {found}")
    return f"is {actual} where {' or '.join(expected)} is expected{advice}"


def _range_problems(schema: Schema, value: Any) -> Iterator[str]:
    if type(value) not in (int, float):
        return
    low, high = schema.get("minimum"), schema.get("maximum")
    if isinstance(low, int | float):
        if value < low:
            yield f"must be at least {low}"
        elif value == low and schema.get("exclusiveMinimum"):
            yield f"must be more than {low}"
    if isinstance(high, int | float):
        if value > high:
            yield f"must be at most {high}"
        elif value == high and schema.get("exclusiveMaximum"):
            yield f"must be less than {high}"


def _size_problems(schema: Schema, value: Any) -> Iterator[str]:
    if type(value) not in _SIZES:
        return
    keyword, unit = _SIZES[type(value)]
    low, high = schema.get(f"min{keyword}"), schema.get(f"max{keyword}")
    if isinstance(low, int) and len(value) < low:
        yield f"has {len(value)} {unit}; expected at least {low}"
    if isinstance(high, int) and len(value) > high:
        yield f"has {len(value)} {unit}; expected at most {high}"


def _matches(pattern: str, text: str) -> bool:
    """Search in linear time, like Go. A pattern that doesn't compile here always matches."""
    try:
        return _pattern_validator(pattern).is_valid(text)
    except ValueError:
        return True


@lru_cache(maxsize=256)
def _pattern_validator(pattern: str) -> Draft202012Validator:
    return Draft202012Validator({"pattern": pattern}, pattern_options=RegexOptions())


def _validate_map(schema: Schema, value: dict[str, Any], path: FieldPath) -> Iterator[Violation]:
    required_keys = [str(key) for key in list_at(schema, "required")]
    if schema.get(_EMBEDDED):
        required_keys += ["apiVersion", "kind"]
    if missing := [key for key in dict.fromkeys(required_keys) if key not in value]:
        yield Violation.missing_fields(path, missing)

    for key, item in value.items():
        if field_schema := _field_schema(schema, key):
            yield from _validate(field_schema, item, (*path, key))


def _validate_list(schema: Schema, value: list[Any], path: FieldPath) -> Iterator[Violation]:
    list_type = schema.get("x-kubernetes-list-type")
    keys = [str(key) for key in list_at(schema, "x-kubernetes-list-map-keys")]
    seen = set()
    for index, item in enumerate(value):
        yield from _validate(fields(schema, "items"), item, (*path, index))
        if list_type not in ("set", "map"):
            continue

        identity = [fields(item).get(key) for key in keys] if keys else item
        text = json.dumps(identity, sort_keys=True, default=str)
        if text in seen:
            what = " and ".join(keys) or "value"
            yield Violation((*path, index), f"has the same {what} as an earlier item")
        seen.add(text)


def _validate_alternatives(schema: Schema, value: Any, path: FieldPath) -> Iterator[Violation]:
    """Check allOf, anyOf and oneOf.

    Formats aren't checked, so a value can match more branches here than on the API server. To avoid
    false errors, skip `not`, and report several matches in oneOf only if those branches contain
    nothing but `required`.
    """
    for _, part in each(schema, "allOf"):
        yield from _validate(part, value, path)

    for keyword in ("anyOf", "oneOf"):
        branches = [branch for _, branch in each(schema, keyword)]
        matching = [branch for branch in branches if not any(_validate(branch, value, path))]
        if branches and not matching:
            yield Violation(path, f"matches none of the alternatives in the CRD's {keyword}")
        elif keyword == "oneOf" and sum(set(branch) == {"required"} for branch in matching) > 1:
            yield Violation(path, "has fields of several alternatives in the CRD's oneOf; keep one")
