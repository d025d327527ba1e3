"""Lint doesn't fail a chart for values that lint itself made up, or that users must supply."""

from pathlib import Path

import pytest

from chartproof.chart.config.file import all_cases
from chartproof.lint.findings import Finding, Severity, without_notes
from tests.chartproof.lint.unwaived import lint
from tests.support.command_line import Run
from tests.support.inline import CHART_YAML, write_chart
from tests.support.inline_templates import CRASH, pod, when

CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec:\n  ports: [{port: 80}]\n"
REQUIRED = '# {{ required "name it" .Values.cluster }}\n'
BAD_CERTIFICATE = '# {{ (genSignedCert "a" (list "not.an.ip") nil 1 (genCA "a" 1)).Cert | len }}'
AGENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: a}
spec:
  selector:
    matchLabels: {app: a}
  template:
    metadata:
      labels: {app: a}
    spec:
      containers:
        - name: a
          image: a:1
          env:
            - name: CLUSTER
              value: {{ required "name it" .Values.cluster | quote }}
            - name: PORT
              value: "80"
"""


def alarms(folder: Path, values: str, template: str, **files: str) -> list[Finding]:
    """Return the errors and warnings of a chart. `files` may have a `schema` and a `case`."""
    names = {"schema": "values.schema.json", "case": "ci/small-values.yaml"}
    others = {names[name]: text for name, text in files.items()}
    chart = write_chart(folder, {"values.yaml": values, "templates/a.yaml": template, **others})
    return without_notes(lint(chart, all_cases(folder)))


def severities(findings: list[Finding]) -> list[str]:
    return [finding.severity for finding in findings]


@pytest.mark.parametrize(
    ("values", "check", "names"),
    [
        ("cluster: ''", REQUIRED, "cluster"),
        ("", REQUIRED + '# {{ required "and this" .Values.region }}', "cluster, region"),
        ("db: {host: ''}", '{{ with .Values.db }}# {{ required "no" .host }}{{ end }}', "db.host"),
        ("{a: '', b: ''}", when("not (or .Values.a .Values.b)", '{{ fail "give one" }}'), "b"),
        ("{a: '', b: ''}", when("not (and .Values.a .Values.b)", '{{ fail "both" }}'), "a, b"),
        ("accepted: false", when("not .Values.accepted", '{{ fail "read it" }}'), "accepted"),
    ],
)
def test_required_values_that_lint_can_supply_are_a_warning_that_names_them(
    tmp_path: Path, values: str, check: str, names: str
) -> None:
    (finding,) = alarms(tmp_path, values, f"{check}\n{CONFIG_MAP}")

    assert (finding.rule, finding.severity) == ("values-are-accepted", Severity.WARNING)
    assert f"set {names} in ci/default-values.yaml" in finding.message


@pytest.mark.parametrize(
    ("correct", "broken", "code"),
    [
        ("", "", 0),
        ("matchLabels: {app: a}", "matchLabels: {app: b}", 1),
        ("apps/v1", "extensions/v1beta1", 1),
        ('value: "80"', "value: 80", 1),
        ("  selector:\n    matchLabels: {app: a}\n", "", 1),
        ("- name: a\n          image", "- image", 1),
    ],
)
def test_chart_with_a_required_value_and_no_case_fails_only_if_it_is_broken(
    chartproof: Run, tmp_path: Path, correct: str, broken: str, code: int
) -> None:
    template = AGENT.replace(correct, broken)
    write_chart(tmp_path, {"values.yaml": "cluster: ''", "templates/a.yaml": template})

    assert chartproof("lint", tmp_path).code == code


@pytest.mark.parametrize(
    "template",
    [
        pod("ports: [{containerPort: {{ .Values.cluster }} }]"),
        pod("ports: [{containerPort: {{ int .Values.cluster }} }]"),
        '{{ define "a" }}{{ .Values.cluster }}{{ end }}\n'
        + pod('imagePullPolicy: {{ include "a" . }}'),
    ],
)
def test_finding_about_a_made_up_required_value_is_a_warning(tmp_path: Path, template: str) -> None:
    assert severities(alarms(tmp_path, "cluster: ''", REQUIRED + template)) == ["warning"] * 2


def test_mistake_behind_a_required_value_and_a_switch_is_a_warning(tmp_path: Path) -> None:
    template = REQUIRED + when(".Values.enabled", CONFIG_MAP + "data: {port: 80}")

    findings = alarms(tmp_path, "{cluster: '', enabled: false}", template)

    assert severities(findings) == ["warning"] * 2


@pytest.mark.parametrize(
    ("values", "template"),
    [
        ("cluster: ''", REQUIRED + '{{ fail "never" }}'),
        ("cluster: ''", REQUIRED + CRASH),
        ("cluster: ''", REQUIRED + BAD_CERTIFICATE),
        ("mode: fsat", when('ne .Values.mode "fast"', '{{ fail "unknown mode" }}')),
    ],
)
def test_refused_defaults_are_an_error_unless_only_values_are_missing(
    tmp_path: Path, values: str, template: str
) -> None:
    assert severities(alarms(tmp_path, values, template)) == ["error"]


def test_required_value_is_an_error_if_a_values_file_lacks_it(tmp_path: Path) -> None:
    assert severities(alarms(tmp_path, "cluster: ''", REQUIRED, case="size: 1")) == ["error"]


@pytest.mark.parametrize(
    "body",
    [
        pod("workingDir: {{ .Values.a }}"),
        pod("command: {{ toJson .Values.a }}"),
        pod("env: {{ toJson .Values.a }}"),
        pod("resources: {{ toJson .Values.a }}"),
        pod("securityContext: {runAsUser: {{ .Values.a }} }"),
        pod("\n{{ toYaml .Values.a | indent 2 }}"),
        CONFIG_MAP + "data:\n  a: |{{ .Values.a | nindent 4 }}",
        CONFIG_MAP + "{{ range .Values.a }}# {{ .name }}{{ end }}",
    ],
)
def test_false_that_stands_for_an_unset_value_is_no_switch(tmp_path: Path, body: str) -> None:
    assert alarms(tmp_path, "a: false", when(".Values.a", body)) == []


@pytest.mark.parametrize(
    ("condition", "body"),
    [
        (".Values.a", CONFIG_MAP + 'data: {a: "{{ .Values.a }}", b: {{ .Values.log.level }} }'),
        ("eq .Values.a true", CONFIG_MAP + "data: a: b"),
        ('eq (toString .Values.a) "true"', CONFIG_MAP + "date: {}"),
        (".Values.a", CONFIG_MAP + "immutable: {{ .Values.a }}\nlabels: {}"),
    ],
)
def test_mistake_behind_a_real_switch_stays_an_error(
    tmp_path: Path, condition: str, body: str
) -> None:
    assert severities(alarms(tmp_path, "a: false", when(condition, body))) == ["error"]


def test_value_that_is_compared_with_true_is_always_a_switch(tmp_path: Path) -> None:
    template = CONFIG_MAP + 'data: {a: "{{ .Values.a }}"}\n'
    template += when('eq (toString .Values.a) "true"', "labels: {}")
    assert severities(alarms(tmp_path, "a: false", template)) == ["error"]


def test_value_named_like_a_switch_is_always_a_switch(tmp_path: Path) -> None:
    template = when(".Values.enabled", pod("workingDir: {{ .Values.enabled }}"))
    assert severities(alarms(tmp_path, "enabled: false", template)) == ["warning"]


def test_value_in_a_boolean_field_is_always_a_switch(tmp_path: Path) -> None:
    ports = pod("ports: [{containerPort: 80, hostPort: 81}]")
    template = ports + "\n  hostNetwork: {{ .Values.a }}"
    assert [finding.rule for finding in alarms(tmp_path, "a: false", template)] == ["pod-is-valid"]


@pytest.mark.parametrize("mistake", [CONFIG_MAP + "date: {}", CRASH])
def test_mistake_that_needs_an_emptied_list_is_a_warning(tmp_path: Path, mistake: str) -> None:
    (finding,) = alarms(tmp_path, "zones: [a]", when("not .Values.zones", mistake))
    assert (finding.severity, finding.cases) == ("warning", ("--set-json 'zones=[]'",))


@pytest.mark.parametrize(
    ("otherwise", "expected"),
    [
        ("{{- toYaml . | nindent 6 }}", []),
        ("{{ with .path }}\n      path: {{ . }}\n{{ end }}", ["error"]),
    ],
)
def test_unknown_field_is_no_finding_if_it_is_copied_from_a_guess(
    tmp_path: Path, otherwise: str, expected: list[str]
) -> None:
    probe = f"""livenessProbe:
    {{{{- with .Values.probe }}}}
    {{{{- if .http }}}}
      httpGet:
        path: {{{{ .path | default "/" }}}}
        port: 80
    {{{{- else }}}}
      {otherwise}
    {{{{- end }}}}
    {{{{- end }}}}"""
    findings = alarms(tmp_path, "probe: {exec: {command: [a]}}", pod(probe))
    assert [it.severity for it in findings if it.rule == "object-fits-its-schema"] == expected


@pytest.mark.parametrize(
    ("key", "usual", "incomplete", "template"),
    [
        ("type", "ClusterIP", "ExternalName", SERVICE + "  type: {{ .Values.type }}"),
        ("dnsPolicy", "Default", "None", pod("\n  dnsPolicy: {{ .Values.dnsPolicy }}")),
    ],
)
def test_choice_that_needs_a_second_field_is_tried_only_if_a_template_names_it(
    tmp_path: Path, key: str, usual: str, incomplete: str, template: str
) -> None:
    schema = f'{{"properties": {{"{key}": {{"enum": ["{usual}", "{incomplete}"]}}}}}}'
    assert alarms(tmp_path, f"{key}: {usual}", template, schema=schema) == []

    template += "\n" + when(f'eq .Values.{key} "{incomplete}"', "# supported")
    (finding,) = alarms(tmp_path, f"{key}: {usual}", template, schema=schema)
    assert finding.cases == (f"--set {key}={incomplete}",)


@pytest.mark.parametrize(
    ("reads", "severity"),
    [(".repo.name", "warning"), (".rpeo.name.first", "error"), (".Values.repo", "error")],
)
def test_crash_is_a_warning_if_lint_made_up_only_part_of_a_documented_map(
    tmp_path: Path, reads: str, severity: str
) -> None:
    values = "# restore:\n#   tolerations: []\n#   repo:\n#     name: a"
    template = (
        pod("")
        + """
{{- if $restore := .Values.restore }}
{{- if $restore.tolerations }}
  tolerations: {{ $restore.tolerations | toYaml | nindent 2 }}
{{- end }}
  hostname: {{ $restoreREADS }}
{{- end }}
""".replace("READS", reads)
    )
    assert severities(alarms(tmp_path, values, template)) == [severity]


@pytest.mark.parametrize(("version", "expected"), [("1.10", ["warning"]), ("'1.10'", [])])
def test_app_version_without_quotes_is_a_warning_because_helm_installs_the_chart(
    tmp_path: Path, version: str, expected: list[str]
) -> None:
    files = {"Chart.yaml": f"{CHART_YAML}appVersion: {version}", "templates/a.yaml": CONFIG_MAP}

    findings = lint(write_chart(tmp_path, files), all_cases(tmp_path))

    assert severities(without_notes(findings)) == expected
