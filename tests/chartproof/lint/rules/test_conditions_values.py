"""Conditions of the rules about values that no fixture chart shows."""

import json
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart import helm_sdk
from chartproof.chart.findings import Severity
from tests.support.charts import CHARTS
from tests.support.inline import CHART_YAML, found_in, found_with, messages, write_chart

SCHEMA, READ = "schema-describes-the-values", "value-is-read"
OUTPUT = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


def test_duplicate_key_check_accepts_packaged_chart(
    tmp_path: Path,
) -> None:
    packed = tmp_path / "chart.tgz"
    packed.write_bytes(helm_sdk.pack(CHARTS / "rules" / "yaml-key-is-unique" / "good"))
    assert found_with("yaml-key-is-unique", Chart.load(packed)) == []


def test_chart_without_schema_has_no_schema_findings(tmp_path: Path) -> None:
    assert found_with(SCHEMA, write_chart(tmp_path, {"values.yaml": "replicas: 1\n"})) == []


def test_subchart_values_need_no_entry_in_parent_schema(tmp_path: Path) -> None:
    dependency = "dependencies: [{name: broker, version: 1.0.0}]\n"
    chart = write_chart(
        tmp_path,
        {
            "Chart.yaml": CHART_YAML + dependency,
            "charts/broker/Chart.yaml": CHART_YAML.replace("shop", "broker"),
            "values.yaml": "broker: {replicas: 3}\nweb: {broker: {host: a}}\n",
            "values.schema.json": json.dumps({"properties": {"web": {"properties": {"a": {}}}}}),
        },
    )
    assert messages(found_with(SCHEMA, chart)) == [
        "values.schema.json does not describe web.broker",
        "values.schema.json describes web.a, which values.yaml does not have",
    ]


def test_a_key_below_an_empty_comment_is_not_commented_out(tmp_path: Path) -> None:
    schema = '{"properties": {"port": {}, "web": {"properties": {"port": {}}}}}'
    files = {"values.yaml": "web:\n  #\n  port: 80\n", "values.schema.json": schema}
    assert messages(found_with(SCHEMA, write_chart(tmp_path, files))) == [
        "values.schema.json describes port, which values.yaml does not have"
    ]


def test_flags_are_switched_on_in_the_first_case(tmp_path: Path) -> None:
    template = (
        '{{ if and .Values.enabled (eq .Values.mode "one") }}\n  a: {{ .Values.text }}\n{{ end }}'
    )
    values = "enabled: false\nmode: one\ntext: hello\n"
    chart = write_chart(tmp_path, {"templates/all.yaml": OUTPUT + template, "values.yaml": values})
    (note,) = (it for it in found_with(READ, chart, {}, {"mode": "two"}) if it.field == "text")
    assert note.message == "no case uses text: add one with enabled=true"


@pytest.mark.parametrize(
    ("flag", "advice"), [("enabled", "db.enabled=true"), ("on_", "debug=true,db.on_=true")]
)
def test_other_flags_are_suggested_only_if_enabled_is_not_enough(
    tmp_path: Path, flag: str, advice: str
) -> None:
    template = "{{ if .Values.db." + flag + " }}{{ .Values.db.host }}{{ end }}"
    values = f"debug: false\ndb: {{{flag}: false, host: a}}"
    chart = write_chart(tmp_path, {"templates/a.yaml": template, "values.yaml": values})
    assert f"no case uses db.host: add one with {advice}" in messages(found_with(READ, chart))


@pytest.mark.parametrize(
    ("action", "cause"), [(".Values.no.such", "true"), ("ternary 1 2 .Values.a", "a map")]
)
def test_a_flags_type_is_blamed_only_if_true_works(tmp_path: Path, action: str, cause: str) -> None:
    template = "{{ if .Values.a }}{{ " + action + " }}{{ end }}"
    chart = write_chart(tmp_path, {"templates/a.yaml": template, "values.yaml": "a: false"})
    (finding,) = found_with("wrong-type-is-refused", chart)
    assert finding.message.startswith(cause)


def test_value_behind_refused_flag_is_dead_if_unmentioned(tmp_path: Path) -> None:
    template = '{{ if .Values.enabled }}{{ fail "not yet" }}{{ end }}'
    chart = write_chart(
        tmp_path,
        {"templates/all.yaml": OUTPUT + template, "values.yaml": "enabled: false\ntext: hello\n"},
    )
    (dead,) = (it for it in found_with(READ, chart) if it.field == "text")
    assert dead.severity is Severity.WARNING


def test_mentioned_value_without_effect_is_a_note(
    tmp_path: Path,
) -> None:
    template = (
        "  a: {{ .Values.web.port }}\n{{ if eq 1 2 }}\n  b: {{ .Values.web.host }}\n{{ end }}"
    )
    chart = write_chart(
        tmp_path,
        {
            "templates/all.yaml": OUTPUT + template,
            "values.yaml": "web: {port: 1, host: b, other: c}\n",
        },
    )
    assert [(it.field, it.severity) for it in found_with(READ, chart)] == [
        ("web.host", Severity.NOTE),
        ("web.other", Severity.WARNING),
    ]


def test_a_subcharts_value_is_not_read_by_its_parents_namesake(tmp_path: Path) -> None:
    files = {
        "Chart.yaml": CHART_YAML + "dependencies: [{name: db, version: 1.x}]",
        "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
        "templates/a.yaml": "{{ .Values.port }}",
        "values.yaml": "{port: 1, db: {port: 2}}",
    }
    (finding,) = found_with(READ, write_chart(tmp_path, files))
    assert finding.message.startswith("no template reads db.port")


def test_string_instead_of_list_is_named_in_message(tmp_path: Path) -> None:
    template = OUTPUT + "  a: {{ first .Values.hosts }}\n"
    chart = write_chart(tmp_path, {"templates/all.yaml": template, "values.yaml": "hosts: [one]\n"})
    (finding,) = found_with("wrong-type-is-refused", chart)
    assert finding.message.startswith("a string instead of a list for hosts breaks")


NULL = "null-is-handled"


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
    assert {it.field for it in found_with(NULL, chart)} == {"parts", "parts.db"}


def test_a_null_that_the_chart_refuses_or_its_schema_does_is_fine(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "values.yaml": "image: {tag: 1}\nlogin: {user: a}\nport: {number: 1}\n",
            "values.schema.json": '{"properties": {"port": {"required": ["number"]}}}',
            "templates/all.yaml": '{{ required "image is needed" .Values.image }}'
            "{{ .Values.image.tag }}{{ .Values.login.user }}{{ .Values.port.number | int }}",
        },
    )
    assert [it.field for it in found_with(NULL, chart)] == ["login", "port"]


def test_empty_map_with_field_access_is_read(tmp_path: Path) -> None:
    template = "{{ range .Values.c.items }}{{ . }}{{ end }}"
    files = {"templates/a.yaml": f"{OUTPUT}  a: b\n{template}", "values.yaml": "c: {}\nd: {}\n"}
    assert messages(found_with(READ, write_chart(tmp_path, files))) == [
        "no template reads d: changing it changes no output",
    ]


def test_string_with_field_access_is_not_read(tmp_path: Path) -> None:
    template = "{{ if false }}{{ .Values.c.items }}{{ end }}"
    files = {"templates/a.yaml": f"{OUTPUT}  a: b\n{template}", "values.yaml": "c: text\n"}
    assert messages(found_with(READ, write_chart(tmp_path, files))) == [
        "no template reads c: changing it changes no output"
    ]


def test_value_over_budget_is_counted_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("chartproof.lint.probe.BUDGET", 0)
    files = {"templates/a.yaml": f"{OUTPUT}  a: b\n", "values.yaml": "c: text\n"}
    (reported,) = messages(found_with(READ, write_chart(tmp_path, files)))
    assert reported.startswith("tried 0 value changes and skipped 1 ")


@pytest.mark.parametrize(
    ("field", "count"),
    [("{{ quote .Values.a }}", 1), ("{{ .Values.a }}", 0), ("'{{ int64 .Values.a }} 2e+06'", 0)],
)
def test_a_whole_number_with_an_exponent_is_reported_in_strings(field: str, count: int) -> None:
    findings = found_in("text-is-filled-in", f"{OUTPUT}  a: {field}", values="a: 1000000")
    assert [it.severity for it in findings] == [Severity.WARNING] * count


@pytest.mark.parametrize(
    ("name", "version", "count"), [("db", "1.2.0", 0), ("db", "2.0.0", 1), ("web", "1.2.0", 1)]
)
def test_an_outdated_lock_is_reported(tmp_path: Path, name: str, version: str, count: int) -> None:
    files = {
        "Chart.yaml": CHART_YAML + "dependencies: [{name: db, version: 1.x}]",
        "Chart.lock": f"dependencies: [{{name: {name}, version: {version}}}]",
    }
    findings = found_with("dependency-fits-its-version", write_chart(tmp_path, files))
    assert [it.severity for it in findings] == [Severity.WARNING] * count


def test_a_reference_that_is_not_followed_gets_a_note(tmp_path: Path) -> None:
    schema = '{"$schema": "http://json-schema.org/schema#", "$ref": "other.json"}'
    (note,) = found_with(SCHEMA, write_chart(tmp_path, {"values.schema.json": schema}))
    assert note.severity is Severity.NOTE
    assert note.message.startswith("values are not checked against other.json")


@pytest.mark.parametrize(
    ("values", "template"),
    [
        ("c: {}", '{{ range (index .Values "c").items }}a{{ end }}'),
        ("d: {}", "{{ $v := .Values }}{{ range $v.d.items }}a{{ end }}"),
        ("my-key: a", '{{ if eq (index .Values "my-key") "ha" }}a{{ end }}'),
        ("f: {mode: a}", '{{ if eq (index $.Values "f" "mode") "ha" }}a{{ end }}'),
        ("f: {mode: a}", '{{ with .Values }}{{ if eq .f.mode "ha" }}a{{ end }}{{ end }}'),
    ],
)
def test_a_value_is_not_called_dead_however_a_template_reaches_it(
    tmp_path: Path, values: str, template: str
) -> None:
    files = {"templates/a.yaml": template, "templates/b.yaml": "{{ .dead }}"}
    chart = write_chart(tmp_path, {**files, "values.yaml": f"{values}\ndead: 1"})
    assert [it.field for it in found_with(READ, chart) if it.severity is Severity.WARNING] == [
        "dead"
    ]
