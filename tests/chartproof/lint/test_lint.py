"""Linting every case of a chart with the rules and `helm lint`, and the text report."""

import io
import shutil
from dataclasses import replace
from pathlib import Path

import pytest
from rich.console import Console

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.options import RenderOptions
from chartproof.errors import InputError
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.report_text import TextReport
from chartproof.lint.run import LintOptions, Report
from chartproof.lint.waivers import Waived
from tests.chartproof.lint.unwaived import lint
from tests.support.charts import CHARTS, chart
from tests.support.inline import CHART_YAML, write_chart

DEFAULTS = Case("defaults")


def case_with(name: str, *sets: str) -> Case:
    return Case(name, sets=sets)


def by_rule(findings: list[Finding], rule: str) -> list[Finding]:
    return [finding for finding in findings if finding.rule == rule]


def test_valid_chart_has_only_notes() -> None:
    findings = lint(chart("notes"), [DEFAULTS])
    assert {finding.severity for finding in findings} == {Severity.NOTE}


def test_helm_lint_messages_are_reported() -> None:
    findings = by_rule(lint(chart("notes"), [DEFAULTS]), "helm-lint")
    assert [(finding.template, finding.message, finding.severity) for finding in findings] == [
        (f"{CHARTS}/notes/Chart.yaml", "icon is recommended", Severity.NOTE),
        (f"{CHARTS}/notes/values.yaml", "file does not exist", Severity.NOTE),
    ]


def test_finding_shared_by_cases_is_reported_once() -> None:
    cases = [
        case_with("fine", "fault=none"),
        case_with("one", "fault=nil"),
        case_with("two", "fault=nil"),
    ]
    findings = lint(chart("failing-templates"), cases, LintOptions(generates_cases=False))
    (failed,) = by_rule(findings, "templates-render")
    assert failed.cases == ("one", "two")
    assert (failed.template, failed.line) == (f"{CHARTS}/failing-templates/templates/all.yaml", 7)
    assert failed.message.startswith("nil pointer")


def test_refused_defaults_are_a_note_if_a_case_supplies_the_values() -> None:
    requiring = chart("cases-give-what-is-required")
    (refused,) = by_rule(lint(requiring, [DEFAULTS, *requiring.cases()]), "values-are-accepted")
    assert (refused.severity, refused.cases) == (Severity.NOTE, ("defaults",))
    (alone,) = by_rule(lint(requiring, [DEFAULTS]), "values-are-accepted")
    assert alone.severity is Severity.WARNING


def test_chart_wide_finding_applies_to_every_case() -> None:
    cases = [case_with("one", "service.port=1"), case_with("two", "service.port=2")]
    dead = by_rule(lint(chart("rules/value-is-read/bad"), cases), "value-is-read")
    assert {finding.cases for finding in dead} == {("one", "two")}
    assert "service.prot" in {finding.field for finding in dead}


def test_case_that_fails_as_expected_has_no_findings() -> None:
    case = replace(case_with("one", "fault=nil"), expected_failure="nil pointer evaluating")
    findings = lint(chart("failing-templates"), [case_with("fine", "fault=none"), case])
    assert "one" not in {name for finding in findings for name in finding.cases}


def test_case_that_does_not_fail_as_expected_is_an_error() -> None:
    cases = [
        replace(case_with("renders", "fault=none"), expected_failure="never"),
        replace(case_with("other", "fault=nil"), expected_failure="never"),
    ]
    findings = by_rule(lint(chart("failing-templates"), cases), "case-fails-as-expected")
    renders, other = sorted(findings, key=lambda finding: finding.cases, reverse=True)
    assert renders.message == "case renders renders, but should fail with: never"
    assert other.message.startswith("case other should fail with: never\nbut fails with: ")
    assert {finding.severity for finding in findings} == {Severity.ERROR}


@pytest.mark.parametrize("fault", ["nil", "yaml", "list"])
def test_failed_render_is_reported_once(fault: str) -> None:
    findings = lint(chart("failing-templates"), [case_with("failing", f"fault={fault}")])
    errors = [finding for finding in findings if finding.severity is Severity.ERROR]
    assert [finding.rule for finding in errors] == ["templates-render"]


def test_values_that_the_schema_forbids_are_reported_once() -> None:
    findings = lint(chart("strict-schema"), [case_with("typo", "broker.replica=3")])
    errors = [finding for finding in findings if finding.severity is Severity.ERROR]
    assert [(finding.rule, finding.message) for finding in errors] == [
        ("values-are-accepted", "values at broker.replica: unknown key, did you mean replicas?")
    ]


def test_unsupported_kube_version_is_an_input_error() -> None:
    impossible = Case("old", options=RenderOptions(kube_version="1.24.0"))
    with pytest.raises(InputError):
        lint(chart("capabilities"), [impossible])


def test_errors_come_before_warnings_and_notes() -> None:
    findings = lint(chart("rules/target-port-is-a-container-port/bad"), [DEFAULTS])
    weights = [list(Severity).index(finding.severity) for finding in findings]
    assert weights == sorted(weights)
    assert set(weights) == {0, 1, 2}


def test_finding_points_into_the_named_template_that_wrote_the_field(tmp_path: Path) -> None:
    split = shutil.copytree(CHARTS / "rules" / "reference-names-a-key" / "bad", tmp_path / "chart")
    template = split / "templates" / "all.yaml"
    text = template.read_text()
    env = text[text.index("      env:") : text.index("---\napiVersion: v1\nkind: Pod", 600)]
    (split / "templates" / "_env.tpl").write_text('{{ define "env" }}\n' + env + "{{ end }}\n")
    template.write_text(text.replace(env, '{{ include "env" . }}\n'))
    findings = by_rule(lint(Chart.load(split), [DEFAULTS]), "reference-names-a-key")
    places = [(Path(finding.template).name, finding.line) for finding in findings]
    assert places[:2] == [("_env.tpl", 7), ("_env.tpl", 12)]


def test_finding_in_to_yaml_block_points_to_its_parent_field(tmp_path: Path) -> None:
    template = """\
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  containers:
    - name: main
      image: main:1
      env:
        {{- toYaml .Values.env | nindent 8 }}
"""
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates" / "pod.yaml").write_text(template)
    (tmp_path / "Chart.yaml").write_text("apiVersion: v2\nname: toyaml\nversion: 0.1.0\n")
    (tmp_path / "values.yaml").write_text("env: [{name: URL, value: 'amqp://nowhere:5672'}]\n")
    (found,) = by_rule(lint(Chart.load(tmp_path), [DEFAULTS]), "url-names-a-service")
    assert found.line == 9
    assert found.severity is Severity.NOTE


def report(findings: list[Finding], *cases: str, terminal: bool = False) -> str:
    """Return the text report, as printed on a console 40 columns wide."""
    stream = io.StringIO()
    console = Console(file=stream, width=40, soft_wrap=True, force_terminal=terminal)
    text = TextReport(console=console)
    text.add(Path("chart"), cases, Report(findings, []))
    text.finish()
    return stream.getvalue()


FINDING = Finding(
    "the chart renders no ConfigMap 'setings'",
    rule="reference-names-an-object",
    object="Deployment/demo-web",
    field="spec.template.spec.containers[web].envFrom[0].configMapRef.name",
    template="chart/templates/web.yaml",
    line=31,
    hint="settings",
    cases=("ha",),
)


def test_text_report_is_plain_and_unwrapped_without_terminal() -> None:
    assert report([FINDING], "defaults", "ha") == (
        "chart/templates/web.yaml:31: error: the chart renders no ConfigMap 'setings'\n"
        "    Deployment/demo-web spec.template.spec.containers[web].envFrom[0].configMapRef.name\n"
        "    did you mean settings?\n"
        "    [reference-names-an-object], in ha\n"
        "1 error, 0 warnings, 0 notes in 2 cases: defaults, ha\n"
    )


def test_text_report_counts_waived_findings() -> None:
    stream = io.StringIO()
    waived = [Waived(FINDING, "not ours"), Waived(FINDING, "nor this")]
    text = TextReport(console=Console(file=stream, width=40, soft_wrap=True))
    text.add(Path("chart"), ["ha"], Report([], waived))
    text.finish()
    assert stream.getvalue() == "0 errors, 0 warnings, 0 notes, 2 waived in 1 case: ha\n"


def test_text_report_is_colored_on_a_terminal() -> None:
    assert "\x1b[1;31merror" in report([FINDING], "ha", terminal=True)


@pytest.mark.parametrize(
    ("cases", "shown"),
    [("", ""), ("abc", ", in a, b, c"), ("abcd", ", in all cases but e"), ("abcde", "")],
)
def test_text_report_abbreviates_the_list_of_cases(cases: str, shown: str) -> None:
    assert f"-object]{shown}\n" in report([replace(FINDING, cases=tuple(cases))], *"abcde")


def test_api_chosen_by_capabilities_is_not_reported(tmp_path: Path) -> None:
    api = '{{ if .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}v1{{ else }}'
    budget = "kind: PodDisruptionBudget\nmetadata: {name: a}\n"
    files = {"templates/a.yaml": f"apiVersion: policy/{api}v1beta1{{{{ end }}}}\n{budget}"}
    messages = [finding.message for finding in lint(write_chart(tmp_path, files), [DEFAULTS])]
    assert not [message for message in messages if "policy/v1beta1" in message]


def test_helm_lints_a_template_that_only_a_later_case_renders(tmp_path: Path) -> None:
    template = "{{ if .Values.a }}{apiVersion: v1, kind: Secret, metadata: {name: A_}}{{ end }}"
    cases = [DEFAULTS, case_with("later", "a=1")]
    findings = lint(write_chart(tmp_path, {"templates/a.yaml": template}), cases)
    assert any('"A_"' in finding.message for finding in by_rule(findings, "helm-lint"))


def errors_and_warnings(folder: Path, files: dict[str, str]) -> list[Finding]:
    findings = lint(write_chart(folder, files), [DEFAULTS])
    return [finding for finding in findings if finding.severity is not Severity.NOTE]


def test_unknown_key_in_chart_yaml_is_named(tmp_path: Path) -> None:
    (found,) = errors_and_warnings(
        tmp_path, {"Chart.yaml": f"{CHART_YAML}color: red", "templates/a.yaml": ""}
    )
    assert found.message.endswith('unknown field "color"')


@pytest.mark.parametrize(
    "files",
    [
        {
            "Chart.yaml": CHART_YAML + "dependencies: [{name: sub, version: 1.0.0}]",
            "charts/sub/Chart.yaml": CHART_YAML.replace("shop", "sub"),
        },
        {"crds/a.yaml": ""},
        {"Chart.yaml": CHART_YAML.replace("1.0.0", "v1.0.0"), "templates/a.yaml": ""},
        {"templates/a.yaml": "  # a comment"},
        {"templates/a.yaml": "{apiVersion: v1, kind: List, items: []}"},
    ],
    ids=["wrapper", "only CRDs", "version with v", "indented comment", "list without a name"],
)
def test_chart_that_helm_installs_gets_no_warning(files: dict[str, str], tmp_path: Path) -> None:
    assert errors_and_warnings(tmp_path, files) == []


def test_chart_with_nothing_to_install_gets_a_warning(tmp_path: Path) -> None:
    (found,) = errors_and_warnings(tmp_path, {"template/a.yaml": ""})
    assert found.template == str(tmp_path / "templates")


@pytest.mark.parametrize(("name", "rule"), [("A_", "name-fits-its-limits"), ("''", "helm-lint")])
def test_invalid_name_is_reported_once(name: str, rule: str, tmp_path: Path) -> None:
    template = f"{{apiVersion: example.org/v1, kind: Shelf, metadata: {{name: {name}}}}}"
    (found,) = errors_and_warnings(tmp_path, {"templates/a.yaml": template})
    assert found.rule == rule
