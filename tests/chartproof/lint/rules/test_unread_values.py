"""Values that have no effect on the output."""

import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.lint.findings import Severity
from chartproof.lint.values.effects import Trial
from tests.support.charts import CHARTS
from tests.support.findings import found
from tests.support.inline import CHART_YAML, found_with, messages, write_chart

UNREAD_RULE = "value-is-read"


def test_unread_value_or_wholly_unread_map_is_one_warning() -> None:
    findings = found(UNREAD_RULE, f"{UNREAD_RULE}/bad")
    assert [(finding.line, finding.severity, finding.message) for finding in findings] == [
        (line, Severity.WARNING, f"no template reads {name}: changing it changes no output")
        for line, name in (
            (3, "service.prot"),
            (4, "legacy"),
            (15, "ingress.hots"),
            (20, "timeout"),
        )
    ]


def test_mentioned_value_is_read_even_if_no_case_uses_it() -> None:
    alone = found_with(UNREAD_RULE, Chart.load(CHARTS / "rules" / UNREAD_RULE / "good"))
    assert alone == []


def test_chart_that_does_not_render_has_no_unread_values(tmp_path: Path) -> None:
    broken = shutil.copytree(CHARTS / "rules" / UNREAD_RULE / "bad", tmp_path / "chart")
    (broken / "templates" / "fails.yaml").write_text('{{ fail "not this time" }}')
    assert found_with(UNREAD_RULE, Chart.load(broken)) == []


def test_value_behind_flag_passes_and_typo_is_a_warning() -> None:
    findings = found_with(UNREAD_RULE, Chart.load(CHARTS / "values-behind-flags"))
    assert sorted(finding.field for finding in findings) == [
        "profile.limits.cpu",
        "route.http.hostname",
        "store.login.usr",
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


def test_value_mentioned_by_subchart_is_read(tmp_path: Path) -> None:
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
    (typo,) = found_with(UNREAD_RULE, chart)
    assert (typo.field, typo.severity) == ("db.sice", Severity.WARNING)


def test_value_read_through_variable_is_read(tmp_path: Path) -> None:
    template = (
        CONFIG_MAP + "  {{- $web := .Values.web }}\n  mode: {{ $web.mode }}\n"
        '  {{- if eq $web.mode "full" }}\n  size: {{ $web.size | quote }}\n  {{- end }}\n'
    )
    values = "web: {mode: plain, size: 2, sice: 2}\n"
    chart = write_chart(tmp_path, {"values.yaml": values, "templates/all.yaml": template})
    (typo,) = found_with(UNREAD_RULE, chart)
    assert (typo.field, typo.severity) == ("web.sice", Severity.WARNING)


def test_every_unused_value_is_found_with_a_few_renders(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    used = [f"used{number}" for number in range(50)]
    unused = [f"unused{number}" for number in range(50)]
    printed = ", ".join(f"{name}: true" for name in used)
    template = "".join(f"# {{{{ .Values.{name} }}}}\n" for name in used)
    files = {
        "templates/a.yaml": template + "# {{ toJson .Values.map }}",
        "values.yaml": "".join(f"{name}: 1\n" for name in used + unused) + f"map: {{{printed}}}",
    }
    chart = write_chart(tmp_path, files)
    render = Mock(wraps=helm_sdk.render_templates)
    monkeypatch.setattr(helm_sdk, "render_templates", render)

    findings = found_with(UNREAD_RULE, chart, {}, {"used1": 2}, {"used2": 2})

    assert {finding.field for finding in findings} == set(unused)
    assert render.call_count < 15


@pytest.mark.parametrize(
    ("values", "template", "unread"),
    [
        ("old: 1", "{{/* .Values.old */}}", ["old"]),
        ("port: &port 1\nweb: {port: *port}", "# {{ .Values.web.port }}", []),
        ("a: 1\nb: '{{ .Values.a }}'", "{{ if .Values.c }}{{ tpl .Values.b . }}{{ end }}", []),
    ],
)
def test_alias_or_tpl_uses_a_value_but_a_comment_does_not(
    tmp_path: Path, values: str, template: str, unread: list[str]
) -> None:
    chart = write_chart(tmp_path, {"templates/a.yaml": template, "values.yaml": values})
    assert [finding.field for finding in found_with(UNREAD_RULE, chart)] == unread


def test_conditions_of_subcharts_are_read_although_they_change_no_template(tmp_path: Path) -> None:
    dependency = "{name: crds, version: 1.x, condition: crds.install, tags: [base]}"
    files = {
        "Chart.yaml": f"{CHART_YAML}dependencies: [{dependency}]",
        "charts/crds/Chart.yaml": CHART_YAML.replace("shop", "crds"),
        "values.yaml": "{enabled: true, crds: {install: true}, tags: {base: true}, dead: 1}",
    }
    findings = found_with(UNREAD_RULE, write_chart(tmp_path, files))
    assert [finding.field for finding in findings] == ["dead"]


def test_map_of_a_feature_that_needs_other_values_is_not_called_unread(tmp_path: Path) -> None:
    template = (
        '{{ with .Values.a }}{{ if .enabled }}{{ fail "no" }}{{ toYaml . }}{{ end }}{{ end }}'
    )
    files = {"templates/a.yaml": template, "values.yaml": "a: {enabled: false, size: 1}"}
    assert found_with(UNREAD_RULE, write_chart(tmp_path, files)) == []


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


def test_mentioned_value_without_effect_passes(tmp_path: Path) -> None:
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
def test_trial_ignores_random_lines_but_not_their_neighbors(
    template: str, path: str, has_effect: bool, tmp_path: Path
) -> None:
    chart = write_chart(
        tmp_path, {"templates/a.yaml": template, "values.yaml": "{count: 3, name: shop}"}
    )
    trial = Trial(chart, chart.own_values, {}, RenderOptions())
    assert bool(trial.without_effect([trial.alternatives([(path,)])])) is not has_effect


def test_value_that_a_template_misspells_is_a_warning_with_that_spelling(tmp_path: Path) -> None:
    files = {"values.yaml": "clusterIp: a", "templates/a.yaml": "# {{ .Values.clusterIP }}"}
    (finding,) = found_with(UNREAD_RULE, write_chart(tmp_path, files))
    assert (finding.field, finding.hint) == ("clusterIp", "clusterIP")


def test_value_with_a_comment_that_it_is_deprecated_passes(tmp_path: Path) -> None:
    files = {"values.yaml": "# Deprecated.\n# See the README.\nold: 1\ndead: 1"}
    (finding,) = found_with(UNREAD_RULE, write_chart(tmp_path, files))
    assert finding.field == "dead"


@pytest.mark.parametrize(
    "template",
    [
        "{{ toYaml .Values.limits }}",
        "{{- $.Values.limits | toJson }}",
        "{{ with .Values.limits }}limits: {{ toYaml . }}{{ end }}",
    ],
)
def test_keys_of_a_serialized_map_are_read_without_a_render(
    tmp_path: Path, template: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    chart = write_chart(tmp_path, {"values.yaml": "limits: {cpu: 1}", "templates/a.yaml": template})
    render = Mock(wraps=helm_sdk.render_templates)
    monkeypatch.setattr(helm_sdk, "render_templates", render)

    assert found_with(UNREAD_RULE, chart) == []
    render.assert_not_called()


def test_value_that_only_a_later_case_selects_is_read(tmp_path: Path) -> None:
    template = "# {{ index .Values .Values.size }}"
    files = {"values.yaml": "{size: small, small: 1, large: 2}", "templates/a.yaml": template}
    assert found_with(UNREAD_RULE, write_chart(tmp_path, files), {}, {"size": "large"}) == []


def test_typo_in_a_map_that_only_a_later_case_uses_is_a_warning(tmp_path: Path) -> None:
    template = "{{ if .Values.tls }}{{ with .Values.web }}{{ .port }}{{ .hots }}{{ end }}{{ end }}"
    files = {"values.yaml": "web: {port: 1, host: a}", "templates/a.yaml": template}
    (finding,) = found_with(UNREAD_RULE, write_chart(tmp_path, files), {}, {"tls": True})
    assert finding.field == "web.host"
