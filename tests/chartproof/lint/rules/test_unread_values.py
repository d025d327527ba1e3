"""Values that have no effect on the output."""

import shutil
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.findings import Severity
from chartproof.chart.options import RenderOptions
from chartproof.lint.probe import Probe
from tests.support.charts import CHARTS
from tests.support.findings import found
from tests.support.inline import CHART_YAML, found_with, messages, write_chart

UNREAD_RULE = "value-is-read"


def test_unread_value_is_a_warning_and_value_without_case_is_a_note() -> None:
    findings = found(UNREAD_RULE, f"{UNREAD_RULE}/bad")
    assert [(finding.line, finding.severity, finding.message) for finding in findings] == [
        *(
            (line, Severity.WARNING, f"no template reads {name}: changing it changes no output")
            for line, name in (
                (3, "service.prot"),
                (5, "legacy.enabled"),
                (6, "legacy.hosts"),
                (7, "legacy.labels"),
                (8, "legacy.timeout"),
            )
        ),
        (11, Severity.NOTE, "mode has no effect in any case"),
        (14, Severity.NOTE, "no case uses ingress.host: add one with ingress.enabled=true"),
        (
            15,
            Severity.WARNING,
            "no template reads ingress.hots: changing it changes no output",
        ),
        (19, Severity.NOTE, "proxy.headers.forwarded has no effect in any case"),
    ]


def test_value_used_by_one_case_is_read() -> None:
    assert found(UNREAD_RULE, f"{UNREAD_RULE}/good") == []
    alone = found_with(UNREAD_RULE, Chart.load(CHARTS / "rules" / UNREAD_RULE / "good"))
    assert [finding.field for finding in alone] == ["ingress.host", "mode"]


def test_chart_that_does_not_render_has_no_unread_values(tmp_path: Path) -> None:
    broken = shutil.copytree(CHARTS / "rules" / UNREAD_RULE / "bad", tmp_path / "chart")
    (broken / "templates" / "fails.yaml").write_text('{{ fail "not this time" }}')
    assert found_with(UNREAD_RULE, Chart.load(broken)) == []


def test_value_behind_flag_is_a_note_and_typo_is_a_warning() -> None:
    findings = found_with(UNREAD_RULE, Chart.load(CHARTS / "values-behind-flags"))
    by_severity = {
        severity: [one.field for one in findings if one.severity is severity]
        for severity in (Severity.WARNING, Severity.NOTE)
    }
    assert sorted(by_severity[Severity.WARNING]) == [
        "profile.limits.cpu",
        "route.http.hostname",
        "store.login.usr",
    ]
    assert sorted(by_severity[Severity.NOTE]) == [
        "profile.limits.memory",
        "route.enabled",
        "route.http.hostnames",
        "store.login.user",
    ]


def test_condition_of_subchart_with_empty_template_is_read(tmp_path: Path) -> None:
    chart = shutil.copytree(CHARTS / "values-behind-flags", tmp_path / "chart")
    values = (chart / "values.yaml").read_text()
    (chart / "values.yaml").write_text(
        values.replace("store:\n  enabled: false", "store:\n  enabled: true")
    )
    (chart / "charts/store/templates/empty.yaml").write_text("{{- if .Values.never }}{{ end -}}")
    assert "store.enabled" not in {one.field for one in found_with(UNREAD_RULE, Chart.load(chart))}


CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


def test_value_mentioned_by_subchart_is_a_note_not_a_warning(tmp_path: Path) -> None:
    chart = write_chart(
        tmp_path,
        {
            "Chart.yaml": f"{CHART_YAML}dependencies: [{{name: db, version: 1.x}}]\n",
            "values.yaml": "db: {mode: plain, size: 2, sice: 2}\n",
            "charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
            "charts/db/templates/all.yaml": CONFIG_MAP
            + '  mode: {{ .Values.mode }}\n  {{- if eq .Values.mode "full" }}\n'
            "  size: {{ .Values.size | quote }}\n  {{- end }}\n",
        },
    )
    typo, size = found_with(UNREAD_RULE, chart)
    assert (size.field, size.message) == ("db.size", "db.size has no effect in any case")
    assert (typo.field, typo.severity) == ("db.sice", Severity.WARNING)


def test_value_read_through_variable_is_a_note_not_a_warning(tmp_path: Path) -> None:
    template = (
        CONFIG_MAP + "  {{- $web := .Values.web }}\n  mode: {{ $web.mode }}\n"
        '  {{- if eq $web.mode "full" }}\n  size: {{ $web.size | quote }}\n  {{- end }}\n'
    )
    values = "web: {mode: plain, size: 2, sice: 2}\n"
    chart = write_chart(tmp_path, {"values.yaml": values, "templates/all.yaml": template})
    typo, size = found_with(UNREAD_RULE, chart)
    assert (size.field, size.message) == ("web.size", "web.size has no effect in any case")
    assert (typo.field, typo.severity) == ("web.sice", Severity.WARNING)


def test_flags_are_tried_on_the_first_case(tmp_path: Path) -> None:
    template = (
        '{{ if and .Values.enabled (eq .Values.mode "one") }}\n  a: {{ .Values.text }}\n{{ end }}'
    )
    values = "enabled: false\nmode: one\ntext: hello\n"
    chart = write_chart(
        tmp_path, {"templates/all.yaml": CONFIG_MAP + template, "values.yaml": values}
    )
    (note,) = (
        finding
        for finding in found_with(UNREAD_RULE, chart, {}, {"mode": "two"})
        if finding.field == "text"
    )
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
    assert f"no case uses db.host: add one with {advice}" in messages(
        found_with(UNREAD_RULE, chart)
    )


def test_unmentioned_value_behind_refused_flag_is_a_warning(tmp_path: Path) -> None:
    template = '{{ if .Values.enabled }}{{ fail "not yet" }}{{ end }}'
    chart = write_chart(
        tmp_path,
        {
            "templates/all.yaml": CONFIG_MAP + template,
            "values.yaml": "enabled: false\ntext: hello\n",
        },
    )
    (dead,) = (finding for finding in found_with(UNREAD_RULE, chart) if finding.field == "text")
    assert dead.severity is Severity.WARNING


def test_mentioned_value_without_effect_is_a_note(tmp_path: Path) -> None:
    template = (
        "  a: {{ .Values.web.port }}\n{{ if eq 1 2 }}\n  b: {{ .Values.web.host }}\n{{ end }}"
    )
    chart = write_chart(
        tmp_path,
        {
            "templates/all.yaml": CONFIG_MAP + template,
            "values.yaml": "web: {port: 1, host: b, other: c}\n",
        },
    )
    assert [(finding.field, finding.severity) for finding in found_with(UNREAD_RULE, chart)] == [
        ("web.host", Severity.NOTE),
        ("web.other", Severity.WARNING),
    ]


def test_subchart_value_is_unread_although_parent_reads_the_same_key(tmp_path: Path) -> None:
    files = {
        "Chart.yaml": CHART_YAML + "dependencies: [{name: db, version: 1.x}]",
        "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
        "templates/a.yaml": "{{ .Values.port }}",
        "values.yaml": "{port: 1, db: {port: 2}}",
    }
    (finding,) = found_with(UNREAD_RULE, write_chart(tmp_path, files))
    assert finding.message.startswith("no template reads db.port")


def test_empty_map_with_field_access_is_read(tmp_path: Path) -> None:
    template = "{{ range .Values.c.items }}{{ . }}{{ end }}"
    files = {"templates/a.yaml": f"{CONFIG_MAP}  a: b\n{template}", "values.yaml": "c: {}\nd: {}\n"}
    assert messages(found_with(UNREAD_RULE, write_chart(tmp_path, files))) == [
        "no template reads d: changing it changes no output",
    ]


def test_value_over_budget_is_counted_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("chartproof.lint.probe.BUDGET", 0)
    files = {"templates/a.yaml": f"{CONFIG_MAP}  a: b\n", "values.yaml": "c: text\n"}
    (reported,) = messages(found_with(UNREAD_RULE, write_chart(tmp_path, files)))
    assert reported.startswith("tried 0 value changes and skipped 1 ")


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
def test_value_read_through_index_variable_or_with_is_not_a_warning(
    tmp_path: Path, values: str, template: str
) -> None:
    files = {"templates/a.yaml": template, "templates/b.yaml": "{{ .dead }}"}
    chart = write_chart(tmp_path, {**files, "values.yaml": f"{values}\ndead: 1"})
    assert [
        finding.field
        for finding in found_with(UNREAD_RULE, chart)
        if finding.severity is Severity.WARNING
    ] == ["dead"]


@pytest.mark.parametrize(
    ("template", "path", "has_effect"),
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
    template: str, path: str, has_effect: bool, tmp_path: Path
) -> None:
    chart = write_chart(
        tmp_path, {"templates/a.yaml": template, "values.yaml": "{count: 3, name: shop}"}
    )
    assert Probe(chart, {}, RenderOptions()).has_effect((path,)) is has_effect
