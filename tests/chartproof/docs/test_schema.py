"""The schema gets descriptions and defaults, and nothing else changes."""

import json
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chartproof.docs.json_text import apply_changes, parse, set_fields
from chartproof.docs.read import read
from chartproof.docs.schema import update
from chartproof.errors import InputError

FILE = Path("values.schema.json")


def fill(schema: str, values: str) -> tuple[str, list[str]]:
    """Fill a schema with what a values.yaml says."""
    return update(schema, FILE, read(values).values)


def test_property_gets_description_and_default_in_existing_layout() -> None:
    schema = """{
  "type": "object",
  "properties": {
    "replicas": {
      "type": "integer",   "minimum": 1
    },
    "tag": {"type":"string"},
    "port": { "type" : "integer" },
    "any": {}
  }
}
"""
    values = "# -- Pods\nreplicas: 1\n# -- Tag\ntag: é\n# -- Port\nport: 80\n# -- Any\nany: []\n"
    assert (
        fill(schema, values)[0]
        == """{
  "type": "object",
  "properties": {
    "replicas": {
      "description": "Pods",
      "default": 1,
      "type": "integer",   "minimum": 1
    },
    "tag": {"description": "Tag", "default": "é", "type":"string"},
    "port": { "description": "Port", "default": 80, "type" : "integer" },
    "any": {"description": "Any", "default": []}
  }
}
"""
    )


def test_existing_fields_are_replaced_in_place() -> None:
    schema = '{"properties": {"a": {"type": "string", "default": 1, "description": "old"}}}'
    assert fill(schema, "# -- New\na: x\n")[0] == (
        '{"properties": {"a": {"type": "string", "default": "x", "description": "New"}}}'
    )


def test_up_to_date_schema_is_unchanged() -> None:
    schema = r'{"properties": {"a": {"description": "\u00e9", "default" :1 }}}'
    assert fill(schema, "# -- é\na: 1\n")[0] == schema


def test_properties_and_types_are_never_added() -> None:
    schema = '{"properties": {"a": {"properties": {"b": true}}, "c": {"type": "array"}}}'
    assert fill(schema, "a:\n  # -- B\n  b: 1\n# -- D\nd: 1\nc:\n  # -- Item\n  - 1\n")[0] == (
        schema
    )


def test_map_with_properties_and_null_get_no_default() -> None:
    schema = '{"properties": {"a": {"properties": {"b": {}}}, "c": {}}}'
    assert fill(schema, "# -- A\na:\n  # -- B\n  b: 1\n# -- C\nc: null\n")[0] == (
        '{"properties": {"a": {"description": "A", "properties": {"b":'
        ' {"description": "B", "default": 1}}}, "c": {"description": "C"}}}'
    )


def test_default_without_json_type_becomes_a_string() -> None:
    schema = '{"properties": {"a": {}, "b": {}}}'
    made = json.loads(fill(schema, "# -- A\na: !!binary aGVsbG8=\n# -- B\nb: {1: 2}\n")[0])
    assert made["properties"]["a"]["default"] == "b'hello'"
    assert made["properties"]["b"]["default"] == {"1": 2}


def test_shared_definition_gets_the_description_if_values_agree() -> None:
    schema = '{"properties": {"a": {"$ref": "#/$defs/x"}, "b": {"$ref": "#/$defs/x"}}, "$defs": {"x": {"type": "integer"}}}'  # noqa: E501
    both = fill(schema, "# -- Seconds\na: 1\n# -- Seconds\nb: 1\n")
    assert '"x": {"description": "Seconds", "default": 1, "type"' in both[0]
    assert both[0].startswith(schema[:70])
    other = fill(schema, "# -- Seconds\na: 1\n# -- Minutes\nb: 1\n")
    assert '"a": {"description": "Seconds", "$ref": "#/$defs/x"}' in other[0]
    assert '"b": {"description": "Minutes", "$ref": "#/$defs/x"}' in other[0]
    assert '"x": {"default": 1, "type"' in other[0]
    assert both[1] == other[1] == []


def test_conflict_in_a_shared_definition_is_reported() -> None:
    schema = """{
  "properties": {"a": {"$ref": "#/definitions/x"}, "b": {"$ref": "#/definitions/x"}},
  "definitions": {"x": {"properties": {"tag": {"description": "Old"}}}}
}"""
    values = "a:\n  # -- Mine\n  tag: 1\nb:\n  # -- Yours\n  tag: 2\n"
    assert fill(schema, values) == (
        schema,
        ["values.schema.json:3: a.tag, b.tag share this but differ in description"],
    )


def test_differing_defaults_conflict_only_if_the_definition_has_one() -> None:
    template = '{"properties": {"a": {"$ref": "#/definitions/x"}, "b": {"$ref": "#/definitions/x"}}, "definitions": {"x": {"properties": {"tag": {%s}}}}}'  # noqa: E501
    values = "a:\n  # -- Tag\n  tag: 1\nb:\n  # -- Tag\n  tag: 2\n"
    silent = fill(template % '"description": "Tag"', values)
    assert silent == (template % '"description": "Tag"', [])
    result = fill(template % '"description": "Tag", "default": 1', values)
    assert result[1] == ["values.schema.json:1: a.tag, b.tag share this but differ in default"]


def test_dangling_and_circular_references_are_ignored() -> None:
    schema = '{"properties": {"a": {"$ref": "#/b"}, "c": {"$ref": "#/properties/c"}, "d": {"$ref": "x.json"}}}'  # noqa: E501
    made = json.loads(fill(schema, "# -- A\na: 1\n# -- C\nc: 1\n# -- D\nd: 1\n")[0])
    assert [made["properties"][key]["description"] for key in "acd"] == ["A", "C", "D"]


def test_broken_json_is_reported_by_line_and_column() -> None:
    with pytest.raises(InputError, match=r"^values\.schema\.json:2:1: Expecting property name"):
        fill('{"a": 1,\n}', "a: 1\n")


JSON = st.recursive(
    st.none() | st.booleans() | st.floats(allow_nan=False) | st.integers() | st.text(),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(), inner, max_size=3),
    max_leaves=5,
)


@given(JSON, st.sampled_from([None, 0, 1, 4, "\t"]), st.booleans(), st.text())
def test_setting_a_field_preserves_the_rest_of_any_json(
    body: Any, indent: int | str | None, is_ascii: bool, word: str
) -> None:
    text = json.dumps({"in": body, "x": {"y": body}}, indent=indent, ensure_ascii=is_ascii)
    node = parse(text)
    places = [node.fields["x"], node]
    made = apply_changes(
        text, [it for place in places for it in set_fields(text, place, {"new": word})]
    )
    assert json.loads(made) == {"new": word, "in": body, "x": {"new": word, "y": body}}
    assert next(iter(json.loads(made))) == "new"
