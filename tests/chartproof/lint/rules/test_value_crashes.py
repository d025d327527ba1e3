"""Nulls and wrong types that crash a template, and the budget for trying them."""

import json
import shutil
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.cases import Case
from chartproof.chart.findings import Finding, Severity
from chartproof.lint import probe
from chartproof.lint.context import LintContext
from chartproof.lint.rules import RULES
from tests.support.charts import CHARTS
from tests.support.findings import found
from tests.support.inline import CHART_YAML, found_with, messages, write_chart

NULL_RULE = "null-is-handled"
TYPE_RULE = "wrong-type-is-refused"


def test_null_that_crashes_template_is_a_note_with_its_case() -> None:
    findings = found(NULL_RULE, f"{NULL_RULE}/bad")
    assert [(finding.line, finding.field, finding.cases) for finding in findings] == [
        (6, "image", ("defaults",)),
        (7, "name", ("defaults",)),
        (9, "cluster", ("defaults",)),
        (10, "cluster.hosts", ("cluster",)),
    ]
    assert findings[0].message == (
        "null for image breaks the template: nil pointer evaluating interface {}.repository"
    )
    assert {finding.severity for finding in findings} == {Severity.NOTE}


def test_wrong_type_that_crashes_template_is_reported() -> None:
    findings = found(TYPE_RULE, f"{TYPE_RULE}/bad")
    assert [(finding.line, finding.message.partition(" breaks")[0]) for finding in findings] == [
        (6, "a string instead of a map for image"),
        (7, "a map instead of a scalar for name"),
        (9, "a string instead of a map for cluster"),
    ]


def check_defaults(rule: str, folder: Path, *, deep: bool = False) -> list[Finding]:
    """Return what a rule finds in the chart in `folder`, with its defaults alone."""
    context = LintContext(Chart.load(folder), [Case("defaults")], deep)
    return list(RULES[rule].findings_of_chart(context))


def test_removing_the_schema_exposes_crashes(tmp_path: Path) -> None:
    for rule, fields in ((NULL_RULE, ["image", "login"]), (TYPE_RULE, ["image"])):
        bare = shutil.copytree(CHARTS / "rules" / rule / "good", tmp_path / rule)
        (bare / "values.schema.json").unlink()
        assert [finding.field for finding in check_defaults(rule, bare)] == fields


@pytest.mark.parametrize("rule", [NULL_RULE, TYPE_RULE])
def test_case_that_already_crashes_blames_no_value(rule: str, tmp_path: Path) -> None:
    broken = shutil.copytree(CHARTS / "rules" / rule / "bad", tmp_path / "chart")
    (broken / "templates" / "fails.yaml").write_text("{{ .Values.no.such.value }}")
    assert check_defaults(rule, broken) == []


@pytest.mark.parametrize("rule", [NULL_RULE, TYPE_RULE])
def test_values_over_budget_are_counted_and_tried_with_deep(rule: str, tmp_path: Path) -> None:
    large = shutil.copytree(CHARTS / "rules" / rule / "bad", tmp_path / "chart")
    comment = "{{/* " + "a long story " * 80_000 + "*/}}\n"
    template = large / "templates" / "all.yaml"
    template.write_text(4 * comment + template.read_text())
    brief, deep = check_defaults(rule, large), check_defaults(rule, large, deep=True)
    assert "--deep tries all" in brief[-1].message
    assert brief[-1].severity is Severity.NOTE
    assert len(brief) - 1 < len(deep)
    assert not any("--deep" in finding.message for finding in deep)


@pytest.mark.parametrize(
    ("action", "cause"), [(".Values.no.such", "true"), ("ternary 1 2 .Values.a", "a map")]
)
def test_crash_is_blamed_on_flag_type_only_if_true_renders(
    tmp_path: Path, action: str, cause: str
) -> None:
    template = "{{ if .Values.a }}{{ " + action + " }}{{ end }}"
    chart = write_chart(tmp_path, {"templates/a.yaml": template, "values.yaml": "a: false"})
    (finding,) = found_with("wrong-type-is-refused", chart)
    assert finding.message.startswith(cause)


CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


def test_string_instead_of_list_is_named_in_message(tmp_path: Path) -> None:
    template = CONFIG_MAP + "  a: {{ first .Values.hosts }}\n"
    chart = write_chart(tmp_path, {"templates/all.yaml": template, "values.yaml": "hosts: [one]\n"})
    (finding,) = found_with("wrong-type-is-refused", chart)
    assert finding.message.startswith("a string instead of a list for hosts breaks")


def test_null_that_enables_subchart_reports_its_crash(tmp_path: Path) -> None:
    dependency = "dependencies: [{name: db, version: 1.x, condition: parts.db}]\n"
    chart = write_chart(
        tmp_path,
        {
            "Chart.yaml": CHART_YAML + dependency,
            "values.yaml": "parts: {db: false}\n",
            "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
            "charts/db/templates/all.yaml": "{{ .Values.no.such.value }}",
        },
    )
    assert {finding.field for finding in found_with(NULL_RULE, chart)} == {"parts", "parts.db"}


def test_null_refused_by_required_or_schema_is_accepted(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "values.yaml": "image: {tag: 1}\nlogin: {user: a}\nport: {number: 1}\n",
            "values.schema.json": '{"properties": {"port": {"required": ["number"]}}}',
            "templates/all.yaml": '{{ required "image is needed" .Values.image }}'
            "{{ .Values.image.tag }}{{ .Values.login.user }}{{ .Values.port.number | int }}",
        },
    )
    assert [finding.field for finding in found_with(NULL_RULE, chart)] == ["login", "port"]


SKIPPED_NOTE = "tried 0 value changes and skipped 1 to save time: --deep tries all"


@pytest.mark.parametrize(
    ("value", "schema", "reported"),
    [
        ("text", {"type": "string"}, []),
        ("text", {}, [SKIPPED_NOTE]),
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
    assert messages(found_with(TYPE_RULE, write_chart(tmp_path, files))) == reported


def test_crash_before_fail_is_reported_in_refused_case(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "values.yaml": "image: {tag: 1}\nmode: new\n",
            "templates/a.yaml": "{{ .Values.image.tag }}"
            "{{ if eq .Values.mode `old` }}{{ fail `mode old is gone` }}{{ end }}",
        },
    )
    (finding,) = (
        finding
        for finding in found_with(NULL_RULE, chart, {"mode": "old"})
        if finding.field == "image"
    )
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
    assert [finding.field for finding in found_with(NULL_RULE, chart)] == fields


@pytest.mark.parametrize(("rule", "first"), [(NULL_RULE, "image")])
def test_small_budget_tries_the_likeliest_problem_first(
    rule: str, first: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(probe, "BUDGET", 100)
    template = "{{ .Values.count }}{{ .Values.image.tag }}"
    files = {"values.yaml": "{count: 1, image: {tag: 1}, typo: 1}", "templates/a.yaml": template}
    finding, note = found_with(rule, write_chart(tmp_path, files))
    assert finding.field == first
    assert note.message.startswith("tried 1 value changes")


def test_deeply_nested_values_count_against_the_budget(tmp_path: Path) -> None:
    chart = write_chart(tmp_path, {"values.yaml": "{nested_key: " * 600 + "1" + "}" * 600})
    (note,) = found_with(NULL_RULE, chart)
    assert note.message.startswith("tried 2 value changes and skipped 598")
