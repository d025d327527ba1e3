"""`lint --deep` flips switches and enums, and reports the errors that no case shows."""

import json
import shlex
from pathlib import Path

import pytest

from chartproof.chart.cases import Case
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.values import load_values, parse_overrides
from chartproof.lint.flips import check_flips
from chartproof.lint.options import LintOptions
from chartproof.lint.run import lint, lint_with_waivers
from chartproof.lint.switches import format_flip
from tests.support.inline import write_chart

DEFAULTS = Case("defaults")
CRASH = '{{ include "missing" . }}'


def when(condition: str, body: str) -> str:
    return f"{{{{ if {condition} }}}}\n{body}\n{{{{ end }}}}\n"


def pod(container: str) -> str:
    spec = f"spec:\n  containers:\n  - name: a\n    image: a:1\n    {container}"
    return f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\n{spec}"


def config_map(value: str) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  a: {value}"


BAD_MOUNT = pod("volumeMounts: [{name: data, mountPath: /data}]")


def flipped(folder: Path, values: str, template: str, schema: object = None) -> list[Finding]:
    files = {"values.yaml": values, "templates/a.yaml": template}
    if schema:
        files["values.schema.json"] = json.dumps(schema)
    return check_flips(write_chart(folder, files), [DEFAULTS], [])


@pytest.mark.parametrize(
    ("values", "condition", "options"),
    [
        ("a: false", ".Values.a", "--set a=true"),
        ("a: true", "not .Values.a", "--set a=false"),
        ("a: one", 'eq .Values.a "two"', "--set a=two"),
        ("a: one", 'eq "two" $.Values.a', "--set a=two"),
        ("a: one", 'eq (.Values.a | lower) "two" "three"', "--set a=two"),
        ("a: one", 'not (ne .Values.a "2")', "--set-string a=2"),
        ("a: {enabled: false, b: false}", ".Values.a.b", "--set a.b=true"),
        (
            "a: {enabled: false, b: {create: false, c: true}}",
            "and .Values.a.enabled (not .Values.a.b.c)",
            "--set a.enabled=true,a.b.c=false",
        ),
    ],
)
def test_error_behind_a_flip_is_reported_once_with_the_shortest_set(
    tmp_path: Path, values: str, condition: str, options: str
) -> None:
    (finding,) = flipped(tmp_path, values, when(condition, BAD_MOUNT))
    assert (finding.rule, finding.severity) == ("mount-names-a-volume", Severity.ERROR)
    assert finding.cases == (options,)


@pytest.mark.parametrize(
    ("node", "options"), [({"enum": ["", "b"]}, "--set a=b"), ({"type": "boolean"}, "--set a=true")]
)
def test_choices_in_the_schema_are_flipped(tmp_path: Path, node: object, options: str) -> None:
    (finding,) = flipped(tmp_path, "", when(".Values.a", CRASH), {"properties": {"a": node}})
    assert (finding.rule, finding.cases) == ("templates-render", (options,))


@pytest.mark.parametrize(
    ("body", "schema"),
    [
        ('{{ fail "no" }}', None),
        ('{{ required "give b" .Values.b }}', None),
        (CRASH, {"properties": {"a": {"const": False}}}),
    ],
)
def test_refused_flip_is_no_finding(tmp_path: Path, body: str, schema: object) -> None:
    assert flipped(tmp_path, "a: false", when(".Values.a", body), schema) == []


@pytest.mark.parametrize("values", ["{a: false, b: null}", "{a: false}"])
@pytest.mark.parametrize(
    "body",
    [
        config_map("{{ .Values.b | b64enc }}"),
        "{{ $value := .Values.b }}\n" + config_map("{{ $value | b64enc }}"),
        config_map('{{ printf "http://%s/" .Values.b }}'),
        config_map("{{ .Values.b }}@example.com"),
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Values.b }}-settings",
    ],
)
def test_flip_that_needs_another_value_is_a_note(tmp_path: Path, values: str, body: str) -> None:
    (finding,) = flipped(tmp_path, values, when(".Values.a", body))
    assert finding.severity is Severity.NOTE
    assert finding.message.startswith("b needs a value")


@pytest.mark.parametrize(
    "body",
    [
        pod('envFrom: [{secretRef: {name: {{ .Values.b | default "release-name-typo" }} }}]'),
        config_map('"user: {{ .Values.b }}\\nurl: http://release-name-typo/"'),
        when("not .Values.b", CRASH),
        when("not .Values.b", "{{ .Values.no.such }}"),
    ],
)
def test_error_that_another_value_only_avoids_stays_an_error(tmp_path: Path, body: str) -> None:
    (finding,) = flipped(tmp_path, '{a: false, b: ""}', when(".Values.a", body))
    assert finding.severity is Severity.ERROR


def test_flip_that_needs_items_in_a_nested_list_is_a_note(tmp_path: Path) -> None:
    ingress = """\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: a}
spec:
  rules:
  - http:
      paths:
      {{- range (first .Values.hosts).paths }}
      - path: {{ . }}
      {{- end }}"""
    (finding,) = flipped(tmp_path, "{a: false, hosts: [{paths: []}]}", when(".Values.a", ingress))
    assert finding.severity is Severity.NOTE
    assert finding.message.startswith("hosts[0].paths needs a value")


def test_nil_argument_of_a_certificate_is_no_missing_value(tmp_path: Path) -> None:
    certificate = config_map("{{ (genSelfSignedCert `a` nil nil 9).Cert | quote }}")
    assert flipped(tmp_path, "a: false", when(".Values.a", certificate)) == []


@pytest.mark.parametrize(("key", "severity"), [("create", "note"), ("enabled", "error")])
def test_missing_object_is_a_note_only_after_create_false(
    tmp_path: Path, key: str, severity: str
) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: release-name}\n---"
    user = pod("envFrom: [{secretRef: {name: release-name}}]")
    (finding,) = flipped(tmp_path, f"{key}: true", when(f".Values.{key}", secret) + user)
    assert finding.severity == severity


def test_flip_that_the_defaults_refuse_is_tried_in_the_next_case(tmp_path: Path) -> None:
    template = when(".Values.a", '{{ $_ := required "give b" .Values.b }}' + CRASH)
    chart = write_chart(tmp_path, {"values.yaml": "a: false", "templates/a.yaml": template})
    (finding,) = check_flips(chart, [DEFAULTS, Case("full", sets=("b=1",))], [])
    assert finding.cases == ("full --set a=true",)


def test_error_that_a_case_reports_is_not_repeated(tmp_path: Path) -> None:
    files = {"values.yaml": "a: false", "templates/a.yaml": when(".Values.a", BAD_MOUNT)}
    cases = [DEFAULTS, Case("on", sets=("a=true",))]
    findings = lint(write_chart(tmp_path, files), cases, LintOptions(deep=True))
    assert [finding.cases for finding in findings if finding.severity is Severity.ERROR] == [
        ("on",)
    ]


@pytest.mark.parametrize("deep", [True, False])
def test_waiver_for_a_flip_applies_with_deep_and_is_not_unused_without(
    tmp_path: Path, deep: bool
) -> None:
    files = {
        "values.yaml": "a: false",
        "templates/a.yaml": when(".Values.a", BAD_MOUNT),
        "chartproof.yaml": "waivers: [{rule: mount-names-a-volume, case: --set a=*, reason: old}]",
    }
    kept, waived, _ = lint_with_waivers(
        write_chart(tmp_path, files), [DEFAULTS], LintOptions(deep=deep)
    )
    assert {finding.severity for finding in kept} == {Severity.NOTE}
    assert len(waived) == deep


@pytest.mark.parametrize("choice", [True, 3, "3", "true", "a,b", "{a}", "a b", "$(id)"])
def test_printed_options_set_exactly_the_flipped_value(choice: bool | int | str) -> None:
    option, expression = shlex.split(format_flip(((("a.b", "c"), choice),)))
    sets, strings = ([expression], []) if option == "--set" else ([], [expression])
    assert load_values(sets=parse_overrides(sets, strings, None)) == {"a.b": {"c": choice}}
