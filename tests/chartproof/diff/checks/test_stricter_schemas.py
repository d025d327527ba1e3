"""A stricter schema is detected, whichever keyword changed."""

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from jsonschema import Draft202012Validator

from chartproof.diff.checks.schema_comparison import narrowings

Schema = dict[str, Any]


def describe(wide: Schema, narrow: Schema, old: Any = None, new: Any = None) -> list[str]:
    """Format each narrowing as its path, its keyword, and a rejected value or `old -> new`."""
    return [
        f"{'.'.join(map(str, it.path))} {it.keyword} {it.witness or f'{it.wide} -> {it.narrow}'}"
        + ("" if it.is_certain else "?")
        for it in narrowings(wide, narrow, (old, new))
    ]


@pytest.mark.parametrize(
    ("wide", "narrow", "expected"),
    [
        ({}, {"type": "string"}, [" type any -> string"]),
        ({"type": "integer"}, {"type": "number"}, []),
        ({"type": "number"}, {"type": "integer"}, [" type number -> integer"]),
        ({"const": 1}, {"enum": [1, 2]}, []),
        ({"enum": [1, 2]}, {"const": 1}, [" enum 1 or 2 -> 1"]),
        ({"minimum": 1}, {"minimum": 0}, []),
        ({"maximum": 3}, {"maximum": 2}, [" maximum 3 -> 2"]),
        ({"type": "string"}, {"type": ["string", "integer"], "minimum": 1}, []),
        ({"minLength": 0}, {"minLength": 2}, [" minLength 0 -> 2"]),
        ({"type": "array"}, {"uniqueItems": True}, [" uniqueItems none -> true"]),
        ({"type": "array"}, {"items": {"type": "string"}}, ["[] type any -> string"]),
        ({"pattern": "^[a-z]*$"}, {"pattern": "^[a-y]*$"}, [" pattern ^[a-z]*$ -> ^[a-y]*$?"]),
        ({"pattern": "^[a-z.]*$"}, {"pattern": "^[a-z]*$"}, [' pattern "a.b"']),
        ({"anyOf": [{"type": "null"}, {}]}, {"anyOf": [{"type": "string"}]}, [" anyOf 0"]),
        ({}, {"not": {"const": ""}}, [' not ""']),
        ({"not": {"const": ""}}, {}, []),
    ],
)
def test_stricter_keyword_is_reported(wide: Schema, narrow: Schema, expected: list[str]) -> None:
    assert describe(wide, narrow) == expected


def test_removed_key_of_a_closed_object_is_refused() -> None:
    wide = {"properties": {"a": {"type": "string"}, "b": {}}}
    narrow = {"properties": {"a": {"type": "string"}}, "additionalProperties": False}
    assert describe(wide, narrow) == [
        " additionalProperties accepted -> refused",
        "b value accepted -> refused",
    ]


def test_removed_key_is_refused_unless_a_pattern_matches_it() -> None:
    closed = {"additionalProperties": False}
    wide = {"properties": {"a": {}, "x-b": {}}, **closed}
    narrow = {"patternProperties": {"^x-": {}}, **closed}
    assert describe(wide, narrow) == ["a value accepted -> refused"]


def test_new_key_narrows_only_if_it_was_set_before() -> None:
    narrow = {"properties": {"a": {"type": "string"}}}
    assert describe({}, narrow) == []
    assert describe({}, narrow, old={"a": 1}) == ["a type any -> string"]


def test_required_key_with_a_default_does_not_narrow() -> None:
    narrow = {"required": ["a"]}
    assert describe({}, narrow, new={"a": 1}) == []
    assert describe({}, narrow, new={"a": None}) == ["a required optional -> required"]
    assert describe(narrow, narrow | {"title": "x"}, old={"a": 1}) == [
        "a required optional -> required"
    ]


def test_references_are_resolved_on_both_sides_even_if_circular() -> None:
    def tree(kind: str) -> Schema:
        node = {"properties": {"left": {"$ref": "#/$defs/node"}, "size": {"type": kind}}}
        return {"$ref": "#/$defs/node", "$defs": {"node": node}}

    assert describe(tree("number"), tree("number")) == []
    assert describe(tree("number"), tree("integer")) == ["size type number -> integer"]
    nested = {"$ref": "#/$defs/list", "$defs": {"list": {"items": {"$ref": "#/$defs/list"}}}}
    assert describe({}, nested) == []


def test_sample_map_is_merged_into_the_defaults() -> None:
    needs = {"allOf": [{"required": ["a"]}]}
    assert describe({}, needs, new={"a": 1}) == [" allOf this -> another one?"]
    assert describe({}, needs) == [" allOf {}"]


VALUES = st.recursive(
    st.none() | st.booleans() | st.integers(-2, 4) | st.sampled_from(["", "a", "ab", "b"]),
    lambda inner: (
        st.lists(inner, max_size=2)
        | st.dictionaries(st.sampled_from(["a", "b"]), inner, max_size=2)
    ),
    max_leaves=4,
)
KINDS = st.sampled_from(["null", "boolean", "integer", "number", "string", "array", "object"])


def _schemas(inner: st.SearchStrategy[Any]) -> st.SearchStrategy[Schema]:
    bounds = {key: st.integers(0, 3) for key in ("minimum", "maximum", "minLength", "maxLength")}
    return st.fixed_dictionaries(
        {},
        optional={
            "type": KINDS | st.lists(KINDS, min_size=1, max_size=3, unique=True),
            "enum": st.lists(VALUES, min_size=1, max_size=3),
            "pattern": st.sampled_from(["a", "^b"]),
            "uniqueItems": st.booleans(),
            "minItems": st.integers(0, 2),
            "maxProperties": st.integers(0, 2),
            "items": inner,
            "properties": st.dictionaries(st.sampled_from(["a", "b"]), inner, max_size=2),
            "additionalProperties": st.booleans() | inner,
            "required": st.lists(st.sampled_from(["a", "b"]), max_size=2, unique=True),
            **bounds,
        },
    )


SCHEMAS = st.recursive(_schemas(st.just({})), _schemas, max_leaves=3)


@given(SCHEMAS, SCHEMAS, st.lists(VALUES, min_size=1, max_size=8))
@pytest.mark.slow
def test_every_newly_refused_value_has_a_narrowing(
    wide: Schema, narrow: Schema, values: list[Any]
) -> None:
    before, after = Draft202012Validator(wide), Draft202012Validator(narrow)
    for value in values:
        # Pass the value as the old defaults. Otherwise `narrowings` skips a key that only `narrow`
        # describes, on the assumption that no user has set it yet.
        if before.is_valid(value) and not after.is_valid(value):
            old = value if isinstance(value, dict) else None
            assert [*narrowings(wide, narrow, (old, None))], json.dumps([wide, narrow, value])


@given(SCHEMAS)
def test_a_schema_does_not_narrow_itself(schema: Schema) -> None:
    assert [*narrowings(schema, json.loads(json.dumps(schema)))] == []
