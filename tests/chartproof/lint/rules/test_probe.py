"""Probing values: what is tried, in which order, and what counts as an effect."""

import json
from pathlib import Path

import pytest

from chartproof.chart.options import RenderOptions
from chartproof.lint import probe
from chartproof.lint.probe import Probe, other_value
from tests.support.inline import CHART_YAML, found_with, messages, write_chart

NULL, TYPE = "null-is-handled", "wrong-type-is-refused"
LEFT_OUT = "tried 0 value changes and skipped 1 to save time: --deep tries all"


@pytest.mark.parametrize(
    ("value", "schema", "reported"),
    [
        ("text", {"type": "string"}, []),
        ("text", {}, [LEFT_OUT]),
    ],
)
def test_change_refused_by_schema_uses_no_budget(
    value: str,
    schema: dict[str, object],
    reported: list[str],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(probe, "BUDGET", 0)
    files = {
        "values.yaml": f"a: {value}\n",
        "values.schema.json": json.dumps({"properties": {"a": schema}}),
        "templates/a.yaml": "a: {{ .Values.a | trunc 3 }}",
    }
    assert messages(found_with(TYPE, write_chart(tmp_path, files))) == reported


def test_crash_before_fail_is_reported_in_refused_case(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "values.yaml": "image: {tag: 1}\nmode: new\n",
            "templates/a.yaml": "{{ .Values.image.tag }}"
            "{{ if eq .Values.mode `old` }}{{ fail `mode old is gone` }}{{ end }}",
        },
    )
    (finding,) = (it for it in found_with(NULL, chart, {"mode": "old"}) if it.field == "image")
    assert finding.cases == ("case-0",)


@pytest.mark.parametrize(
    ("template", "fields"),
    [
        ("{{ (required `say db.login` .Values.login).user }}", []),
        ("{{ .Values.login.user }}", ["db", "db.login"]),
    ],
)
def test_null_refused_by_subchart_is_no_finding(
    template: str, fields: list[str], tmp_path: Path
) -> None:
    chart = write_chart(
        tmp_path,
        {
            "values.yaml": "db: {login: {user: a}}\n",
            "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
            "charts/db/templates/all.yaml": template,
        },
    )
    assert [it.field for it in found_with(NULL, chart)] == fields


@pytest.mark.parametrize(
    ("template", "path", "is_followed"),
    [
        ("a: {{ randAlphaNum 20 }}\nb: {{ .Values.name }}", "name", True),
        ("a: {{ randAlphaNum 20 }}\nb: {{ .Values.name }}", "count", False),
        ("a: {{ randAlphaNum 20 }}{{ if gt .Values.count 3.0 }}\nb: 1{{ end }}", "count", True),
        ("a: 1\na: {{ .Values.count }}\na: {{ randAlphaNum 20 }}", "count", True),
        (
            "a: {{ randAlphaNum 20 }}{{ if gt .Values.count 3.0 }}{{ fail `no` }}{{ end }}",
            "count",
            True,
        ),
        ("{{ fail `never` }}", "name", False),
    ],
)
def test_probe_ignores_random_lines_but_not_their_neighbors(
    template: str, path: str, is_followed: bool, tmp_path: Path
) -> None:
    chart = write_chart(
        tmp_path, {"templates/a.yaml": template, "values.yaml": "{count: 3, name: shop}"}
    )
    assert Probe(chart, {}, RenderOptions()).has_effect((path,)) is is_followed


@pytest.mark.parametrize(
    ("value", "other"),
    [
        ("a", "achanged"),
        (None, "changed"),
        (7, 8),
        (1.5, 2.5),
        (True, False),
        ([], ["changed"]),
        (["a"], []),
        ({}, {"changed": "changed"}),
        ({"a": 1}, {"changed": "changed"}),
    ],
    ids=str,
)
def test_another_value_is_of_the_same_type(value: object, other: object) -> None:
    assert other_value(value) == other


@pytest.mark.parametrize(("rule", "first"), [(NULL, "image"), ("value-is-read", "typo")])
def test_a_small_budget_goes_to_the_likeliest_problem(
    rule: str, first: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(probe, "BUDGET", 100)
    template = "{{ .Values.count }}{{ .Values.image.tag }}"
    files = {"values.yaml": "{count: 1, image: {tag: 1}, typo: 1}", "templates/a.yaml": template}
    finding, note = found_with(rule, write_chart(tmp_path, files))
    assert finding.field == first
    assert note.message.startswith("tried 1 value changes")


def test_deep_values_count_against_the_budget(tmp_path: Path) -> None:
    chart = write_chart(tmp_path, {"values.yaml": "{nested_key: " * 600 + "1" + "}" * 600})
    (note,) = found_with(NULL, chart)
    assert note.message.startswith("tried 2 value changes and skipped 598")
