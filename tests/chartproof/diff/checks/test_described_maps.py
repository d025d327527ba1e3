"""A schema that asks for a map is no major change if nothing but a map ever rendered."""

import json

import pytest

from chartproof.diff import Level, compare_charts
from tests.support.inline import write_chart

VALUES = "{image: {tag: a}, metrics: {enabled: false, image: {tag: a}}, hosts: [{name: a}]}"
MAP = {"type": "object"}
IMAGE = {"properties": {"image": MAP}}
HELPER = '{{ define "tag" }}{{ .tag }}{{ end }}'


def level(folder, action, schema, old_schema="{}"):
    template = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {{a: '{action}'}}"
    files = {"values.yaml": VALUES, "templates/a.yaml": template, "templates/_a.tpl": HELPER}
    old = write_chart(
        folder / "old", files | ({"values.schema.json": old_schema} if old_schema else {})
    )
    new = write_chart(folder / "new", files | {"values.schema.json": json.dumps(schema)})
    return compare_charts(old, new).level


@pytest.mark.parametrize("old_schema", ["{}", None])
@pytest.mark.parametrize(
    ("action", "schema"),
    [
        ("{{ .Values.image.tag }}", IMAGE),
        ("{{ .Values.image.tag }}", MAP | IMAGE),
        ('{{ include "tag" .Values.image }}', IMAGE),
        (
            "{{ if .Values.metrics.enabled }}{{ .Values.metrics.image.tag }}{{ end }}",
            {"properties": {"metrics": MAP | IMAGE}},
        ),
        (
            "{{ range .Values.hosts }}{{ .name }}{{ end }}",
            {"properties": {"hosts": {"items": {"type": ["object", "null"]}}}},
        ),
    ],
)
def test_describing_a_map_that_templates_need_is_not_major(tmp_path, action, schema, old_schema):
    assert level(tmp_path, action, schema, old_schema) < Level.MAJOR


@pytest.mark.parametrize("old_schema", ["{}", None])
@pytest.mark.parametrize(
    ("action", "schema"),
    [
        ("{{ with .Values.image }}{{ .tag }}{{ end }}", IMAGE),
        (
            '{{ if kindIs "string" .Values.image }}a{{ else }}{{ .Values.image.tag }}{{ end }}',
            IMAGE,
        ),
        ("{{ toJson .Values.image }}", IMAGE),
        (
            "{{ .Values.image.tag }}",
            {"properties": {"image": MAP | {"properties": {"tag": {"type": "string"}}}}},
        ),
        (
            "{{ .Values.image.tag }}",
            {
                "properties": {
                    "image": MAP | {"properties": {"tag": {}}, "additionalProperties": False}
                }
            },
        ),
        (
            "{{ if .Values.metrics.enabled }}{{ .Values.no.such }}{{ end }}",
            {"properties": {"metrics": IMAGE}},
        ),
    ],
)
def test_rule_that_rejects_a_value_that_worked_is_major(tmp_path, action, schema, old_schema):
    assert level(tmp_path, action, schema, old_schema) is Level.MAJOR


def test_first_schema_is_major_if_it_limits_a_value_without_a_default(tmp_path):
    schema = {"properties": {"size": {"type": "integer"}}}
    assert level(tmp_path, "{{ .Values.size }}", schema, None) is Level.MAJOR
