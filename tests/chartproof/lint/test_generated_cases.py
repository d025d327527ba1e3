"""`lint` generates cases, and reports the errors that no written case shows."""

import json
import shlex
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.chart.case_generation.changes import (
    Kind,
    ValueChange,
    apply,
    format_options,
    is_generated,
)
from chartproof.chart.case_generation.samples import marker_of
from chartproof.chart.case_generation.search import Search
from chartproof.chart.config.cases import Case
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES
from chartproof.lint.run import lint_with_waivers
from chartproof.lint.synthetic.made_up import MISSING_OBJECT_RULES
from tests.chartproof.lint.unwaived import lint
from tests.support.helm import HELMS, Helm
from tests.support.inline import write_chart
from tests.support.inline_templates import BAD_MOUNT, CRASH, pod, when

DEFAULTS = Case("defaults")


def config_map(value: str) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  a: {value}"


def lint_generated(
    folder: Path, values: str, template: str, schema: object = None
) -> list[Finding]:
    files = {"values.yaml": values, "templates/a.yaml": template}
    if schema:
        files["values.schema.json"] = json.dumps(schema)
    return from_generated_cases(lint(write_chart(folder, files), [DEFAULTS]))


def from_generated_cases(findings: list[Finding]) -> list[Finding]:
    return [finding for finding in findings if any(map(is_generated, finding.cases))]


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
def test_problem_behind_a_switch_is_one_warning_with_the_fewest_options(
    tmp_path: Path, values: str, condition: str, options: str
) -> None:
    (finding,) = lint_generated(tmp_path, values, when(condition, BAD_MOUNT))
    assert (finding.rule, finding.severity) == ("mount-names-a-volume", Severity.WARNING)
    assert finding.cases == (options,)


LABELED_VOLUMES = """
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec:
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec: {containers: [{name: main, image: "store:1"}]}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- if .Values.labelVolumes }}
        labels: {version: {{ quote .Chart.Version }}}
        {{- end }}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
"""


def test_version_in_an_immutable_field_behind_a_switch_is_a_warning(tmp_path: Path) -> None:
    (finding,) = lint_generated(tmp_path, "labelVolumes: false", LABELED_VOLUMES)

    assert finding.rule == "immutable-field-carries-no-version"
    assert finding.field == "spec.volumeClaimTemplates[0].metadata.labels.version"
    assert (finding.severity, finding.cases) == (Severity.WARNING, ("--set labelVolumes=true",))


@pytest.mark.parametrize(
    ("node", "options"), [({"enum": ["", "b"]}, "--set a=b"), ({"type": "boolean"}, "--set a=true")]
)
def test_choices_in_the_schema_are_tried(tmp_path: Path, node: object, options: str) -> None:
    (finding,) = lint_generated(tmp_path, "", when(".Values.a", CRASH), {"properties": {"a": node}})
    assert (finding.rule, finding.cases) == ("templates-render", (options,))


@pytest.mark.parametrize(
    ("body", "schema"),
    [
        ('{{ fail "no" }}', None),
        ('{{ required "give b" .Values.b }}', None),
        (CRASH, {"properties": {"a": {"const": False}}}),
    ],
)
def test_refused_switch_is_no_finding(tmp_path: Path, body: str, schema: object) -> None:
    assert lint_generated(tmp_path, "a: false", when(".Values.a", body), schema) == []


NEED_B = [
    config_map("{{ .Values.b | b64enc }}"),
    "{{ $value := .Values.b }}\n" + config_map("{{ $value | b64enc }}"),
    config_map('{{ printf "http://%s/" .Values.b }}'),
    config_map("{{ .Values.b }}@example.com"),
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Values.b }}-settings",
    pod("env:\n    - name: {{ .Values.b }}\n      value: c"),
]


@pytest.mark.parametrize("values", ["a: false\nb: null", "a: false\n# b: shop"])
@pytest.mark.parametrize("body", NEED_B)
def test_switch_that_needs_another_value_is_no_finding(
    tmp_path: Path, values: str, body: str
) -> None:
    assert lint_generated(tmp_path, values, when(".Values.a", body)) == []


@pytest.mark.parametrize("body", NEED_B)
def test_switch_that_needs_an_undocumented_value_is_reported(tmp_path: Path, body: str) -> None:
    (finding,) = lint_generated(tmp_path, "a: false", when(".Values.a", body))
    assert finding.severity is not Severity.NOTE
    assert finding.cases == ("--set a=true",)


@pytest.mark.parametrize(
    ("body", "severity"),
    [
        (pod('envFrom: [{configMapRef: {name: {{ .Values.b | default "typo" }} }}]'), "warning"),
        (config_map('"user: {{ .Values.b }}\\nurl: http://release-name-typo/"'), "warning"),
        (pod("env: [{value: {{ .Values.b | quote }} }]"), "warning"),
        (when("not .Values.b", CRASH), "error"),
        (when("not .Values.b", "{{ .Values.no.such }}"), "error"),
        (config_map("{{ .Values.b }}: c: d"), "error"),
    ],
)
def test_mistake_beside_an_empty_value_is_reported(
    tmp_path: Path, body: str, severity: str
) -> None:
    (finding,) = lint_generated(tmp_path, '{a: false, b: ""}', when(".Values.a", body))
    assert finding.severity == severity


def test_account_that_is_turned_off_needs_no_default_name(tmp_path: Path) -> None:
    binding = """\
{{- define "account" }}{{ if .Values.create }}default{{ else }}{{ .Values.name }}{{ end }}{{ end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: a}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects:
- kind: ServiceAccount
  name: {{ include "account" . }}"""
    assert lint_generated(tmp_path, "create: true", binding) == []


@pytest.mark.parametrize(("function", "severities"), [("toJson", []), ("print", ["warning"])])
def test_sample_that_needs_another_service_type_is_reported_only_if_it_is_garbled(
    tmp_path: Path, function: str, severities: list[str]
) -> None:
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec:\n  ports: [{port: 80}]\n"
    ranges = f"  loadBalancerSourceRanges: {{{{ {function} .Values.sourceRanges }}}}"
    findings = lint_generated(tmp_path, "sourceRanges: []", service + ranges)
    assert [finding.severity for finding in findings] == severities


def test_switch_that_needs_items_in_a_nested_list_is_no_finding(tmp_path: Path) -> None:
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
    assert (
        lint_generated(tmp_path, "{a: false, hosts: [{paths: []}]}", when(".Values.a", ingress))
        == []
    )


def test_nil_argument_of_a_certificate_is_no_missing_value(tmp_path: Path) -> None:
    certificate = config_map("{{ (genSelfSignedCert `a` nil nil 9).Cert | quote }}")
    assert lint_generated(tmp_path, "a: false", when(".Values.a", certificate)) == []


@pytest.mark.parametrize("key", ["create", "enabled"])
def test_missing_object_that_was_turned_off_is_no_finding(tmp_path: Path, key: str) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: release-name}\n---"
    user = pod("envFrom: [{secretRef: {name: release-name}}]")
    assert lint_generated(tmp_path, f"{key}: true", when(f".Values.{key}", secret) + user) == []


def test_value_that_a_switch_requires_gets_a_sample(tmp_path: Path) -> None:
    template = when(".Values.a", '{{ $_ := required "give b" .Values.b }}' + CRASH)
    (finding,) = lint_generated(tmp_path, "a: false", template)
    assert finding.cases == (f"--set a=true,b={marker_of(('b',))}",)


def test_chart_that_refuses_its_defaults_gets_the_values_that_it_asks_for(tmp_path: Path) -> None:
    schema = {"properties": {"mode": {"enum": ["one", "two"]}}}
    (finding,) = lint_generated(tmp_path, '{a: false, mode: ""}', when(".Values.a", CRASH), schema)
    assert finding.cases == ("--set mode=one,a=true",)


def test_cases_start_from_the_first_written_one_that_renders(tmp_path: Path) -> None:
    template = '{{ $_ := required "give b" .Values.b }}' + when(".Values.a", CRASH)
    chart = write_chart(tmp_path, {"values.yaml": "a: false", "templates/a.yaml": template})
    (finding,) = from_generated_cases(lint(chart, [DEFAULTS, Case("full", sets=("b=1",))]))
    assert finding.cases == ("full --set a=true",)


def test_switches_that_exclude_each_other_are_both_tried(tmp_path: Path) -> None:
    template = when("and .Values.a .Values.b", '{{ fail "choose one" }}') + when(".Values.b", CRASH)
    (finding,) = lint_generated(tmp_path, "{a: false, b: false}", template)
    assert finding.cases == ("--set b=true",)


def test_branch_that_other_switches_hide_is_reached(tmp_path: Path) -> None:
    inner = when('and .b (not .a) (eq .mode "x") (not $.Values.c)', CRASH)
    template = "{{ with .Values.part }}" + inner + "{{ end }}"
    (finding,) = lint_generated(
        tmp_path, "{part: {a: false, b: false, mode: w}, c: true}", template
    )
    assert finding.cases == ("--set c=false,part.b=true,part.mode=x",)


def test_every_crash_among_many_switches_is_reported(tmp_path: Path) -> None:
    values = json.dumps({f"s{number}": False for number in range(60)})
    template = "".join(when(f".Values.s{number}", CRASH) for number in range(0, 60, 7))
    cases = {finding.cases for finding in lint_generated(tmp_path, values, template)}
    assert cases == {(f"--set s{number}=true",) for number in range(0, 60, 7)}


@pytest.mark.parametrize(
    ("values", "body", "rule"),
    [
        ("tolerations: []", "tolerations: {{ toYaml .Values.tolerations }}", "templates-render"),
        (
            "resources: {}",
            "{{ with .Values.resources }}{{ toYaml . | nindent 4 }}{{ end }}",
            "object-fits-its-schema",
        ),
        (
            "things: []",
            "{{ range .Values.things }}{{ .Release.Name }}{{ end }}",
            "templates-render",
        ),
        (
            "thing: ''",
            "{{ with .Values.thing }}\n    workdir: {{ . }}\n{{ end }}",
            "object-fits-its-schema",
        ),
    ],
)
def test_mistake_behind_an_empty_value_is_an_error(
    tmp_path: Path, values: str, body: str, rule: str
) -> None:
    template = pod(body).replace("    tolerations", "  tolerations")
    finding, *_ = lint_generated(tmp_path, values, template)
    assert (finding.rule, finding.severity) == (rule, Severity.ERROR)
    assert values.partition(":")[0] in finding.cases[0]


@pytest.mark.parametrize(
    ("values", "body"),
    [
        ("a: {}", "{{ with .Values.a }}livenessProbe: {{ toJson . }}{{ end }}"),
        ("a: []", "{{ with .Values.a }}ports: {{ toJson . }}{{ end }}"),
        ("a: ''", "{{ with .Values.a }}{{ . | nindent 4 }}{{ end }}"),
        ("a: null", "{{ with .Values.a }}{{ $_ := keys (first .) }}{{ end }}"),
        ("volumeMounts: []", "volumeMounts: {{ toJson .Values.volumeMounts }}"),
        (
            "existingSecret: ''",
            "{{ with .Values.existingSecret }}envFrom: [{secretRef: {name: {{ . }} }}]{{ end }}",
        ),
    ],
)
def test_sample_of_the_wrong_shape_is_no_finding(tmp_path: Path, values: str, body: str) -> None:
    assert lint_generated(tmp_path, values, pod(body)) == []


def test_sample_fits_the_schema(tmp_path: Path) -> None:
    item = {"type": "object", "required": ["n"], "properties": {"n": {"enum": ["x"]}}}
    schema = {"properties": {"a": {"type": "array", "items": item}}}
    (finding,) = lint_generated(tmp_path, "a: []", when(".Values.a", CRASH), schema)
    assert finding.cases == ("""--set-json 'a=[{"n":"x"}]'""",)


def test_error_that_a_case_reports_is_not_repeated(tmp_path: Path) -> None:
    files = {"values.yaml": "a: false", "templates/a.yaml": when(".Values.a", BAD_MOUNT)}
    cases = [DEFAULTS, Case("on", sets=("a=true",))]
    findings = lint(write_chart(tmp_path, files), cases)
    assert [finding.cases for finding in findings if finding.severity is Severity.ERROR] == [
        ("on",)
    ]


def test_waiver_names_a_generated_case_by_its_options(tmp_path: Path) -> None:
    files = {
        "values.yaml": "a: false",
        "templates/a.yaml": when(".Values.a", BAD_MOUNT),
        "chartproof.yaml": "waivers: [{rule: mount-names-a-volume, case: --set a=*, reason: old}]",
    }
    kept, waived, *_ = lint_with_waivers(write_chart(tmp_path, files), [DEFAULTS])
    assert {finding.severity for finding in kept} == {Severity.NOTE}
    assert len(waived) == 1


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("version", HELMS)
def test_printed_options_give_plain_helm_the_same_values(tmp_path: Path, version: str) -> None:
    values = [True, 3, "3", "true", "a,b", "{a}", "a b", "$(id)", "a\nb", [{"a": "b,c"}], {"a": 1}]
    changes = [
        ValueChange.to(("a.b", f"c{n}"), value, Kind.GUESS) for n, value in enumerate(values)
    ]
    write_chart(tmp_path / "chart", {"templates/a.yaml": config_map("{{ toJson .Values }}")})

    helm = Helm(HELMS[version], tmp_path / "helm")
    output = helm("template", tmp_path / "chart", *shlex.split(format_options(changes)))
    assert yamlio.load(output)["data"]["a"] == apply({}, changes)


def test_prefix_that_a_template_tests_is_no_choice(tmp_path: Path) -> None:
    template = when('hasPrefix "sha256:" .Values.a', config_map("{{ .Values.a }}"))
    assert lint_generated(tmp_path, "a: ''", template) == []


def test_duplicate_key_behind_a_switch_is_a_warning(tmp_path: Path) -> None:
    (finding,) = lint_generated(
        tmp_path, "a: false", config_map("b\n") + when(".Values.a", "  a: b")
    )
    assert (finding.rule, finding.severity) == ("yaml-key-is-unique", Severity.WARNING)


@pytest.mark.parametrize(
    ("kind", "severities"), [("PodDisruptionBudget", ["warning"]), ("PodSecurityPolicy", [])]
)
def test_removed_api_behind_a_switch_is_a_warning_if_it_has_a_successor(
    tmp_path: Path, kind: str, severities: list[str]
) -> None:
    body = f"apiVersion: policy/v1beta1\nkind: {kind}\nmetadata: {{name: a}}"
    findings = lint_generated(tmp_path, "a: false", when(".Values.a", body))
    assert [it.severity for it in findings if it.rule == "api-is-served"] == severities


@pytest.mark.parametrize(("values", "severity"), [("a: false", "warning"), ("a: true", "error")])
def test_missing_secret_is_an_error_only_with_written_values(
    tmp_path: Path, values: str, severity: str
) -> None:
    template = when(".Values.a", pod("envFrom: [{secretRef: {name: release-name}}]"))
    chart = write_chart(tmp_path, {"values.yaml": values, "templates/a.yaml": template})
    findings = [it for it in lint(chart, [DEFAULTS]) if it.rule == "reference-names-an-object"]
    assert [finding.severity for finding in findings] == [severity]


def test_invalid_yaml_behind_two_switches_of_one_template_is_two_errors(tmp_path: Path) -> None:
    lines = when(".Values.a", "  b: c: d") + when(".Values.b", "  e: f: g")
    findings = lint_generated(tmp_path, "{a: false, b: false}", f"{config_map('a')}\n{lines}")
    assert sorted(finding.cases for finding in findings) == [("--set a=true",), ("--set b=true",)]


def test_labels_that_a_helper_repeats_in_every_object_are_one_warning(tmp_path: Path) -> None:
    labels = "{{ with .Values.labels }}{{ toYaml . | nindent 4 }}{{ end }}" * 2
    header = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  labels:\n    a: b"
    files = {f"templates/{name}.yaml": f"{header}{labels}\n  name: {name}" for name in "ab"}
    chart = write_chart(tmp_path, {"values.yaml": "labels: {}", **files})
    assert [it.rule for it in from_generated_cases(lint(chart, [DEFAULTS]))] == [
        "yaml-key-is-unique"
    ]


def test_false_in_place_of_an_existing_name_is_no_switch(tmp_path: Path) -> None:
    user = pod("envFrom: [{secretRef: {name: {{ .Values.existingSecret }} }}]")
    template = when(".Values.existingSecret", user)
    assert lint_generated(tmp_path, "existingSecret: false", template) == []


@pytest.mark.parametrize("body", [CRASH, config_map("b: c: d")])
def test_crash_in_a_subchart_is_no_finding(tmp_path: Path, body: str) -> None:
    files = {
        "values.yaml": "sub: {a: false}",
        "charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}",
        "charts/sub/templates/a.yaml": when(".Values.a", body),
        "templates/a.yaml": when(".Values.sub.a", "# on"),
    }
    assert from_generated_cases(lint(write_chart(tmp_path, files), [DEFAULTS])) == []


def test_crash_in_a_subcharts_helper_is_an_error_if_the_chart_calls_it(tmp_path: Path) -> None:
    files = {
        "values.yaml": "a: false",
        "charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0, type: library}",
        "charts/sub/templates/_a.tpl": '{{ define "name" }}{{ .Release.Name }}{{ end }}',
        "templates/a.yaml": when(".Values.a", '{{ include "name" "no context" }}'),
    }
    (finding,) = from_generated_cases(lint(write_chart(tmp_path, files), [DEFAULTS]))
    assert (finding.rule, finding.severity) == ("templates-render", Severity.ERROR)


def test_crash_has_its_template_and_line(tmp_path: Path) -> None:
    (finding,) = lint_generated(tmp_path, "a: false", when(".Values.a", CRASH))
    assert (finding.template, finding.line) == (str(tmp_path / "templates/a.yaml"), 2)
    assert finding.message.startswith("no template 'missing' is defined")


def test_pull_secrets_that_break_the_yaml_are_an_error(tmp_path: Path) -> None:
    secrets = "\n  imagePullSecrets: {{ toYaml .Values.imagePullSecrets }}"
    (finding,) = lint_generated(tmp_path, "imagePullSecrets: []", pod("") + secrets)
    assert (finding.rule, finding.severity) == ("templates-render", Severity.ERROR)


@pytest.mark.parametrize(
    ("line", "rules"),
    [
        (
            "secretName: {{ tpl (.secretName | toString) $ }}",
            ["object-is-valid", "text-is-filled-in"],
        ),
        ("{{ if .secretName }}secretName: {{ .secretName | toString }}{{ end }}", []),
        ("secretName: {{ .secretName | quote }}", []),
        # These fail without a Secret, which must not hide the misspelled key.
        ("secretNam: {{ tpl .secretName $ }}", ["object-fits-its-schema"]),
        ('secretNam: {{ required "name a Secret" .secretName }}', ["object-fits-its-schema"]),
    ],
)
def test_tls_entry_without_a_secret_is_reported_if_it_prints_nil_and_hides_nothing(
    tmp_path: Path, line: str, rules: list[str]
) -> None:
    template = f"""\
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: a}}
spec:
  rules: [host: a.example.com]
  tls:
  {{{{- range .Values.tls }}}}
  - hosts: [{{{{ range .hosts }}}}{{{{ . }}}}, {{{{ end }}}}]
    {line}
  {{{{- end }}}}
"""
    findings = lint_generated(tmp_path, "tls: []", template)

    assert [finding.rule for finding in findings] == rules


@pytest.mark.parametrize(
    ("ending", "rules"), [("b", ["object-is-rendered-once"]), ("{{ randAlpha 9 | lower }}", [])]
)
def test_objects_with_one_name_collide_unless_it_is_random(
    tmp_path: Path, ending: str, rules: list[str]
) -> None:
    document = f"---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a-{ending}\n"

    findings = lint_generated(tmp_path, "a: false", document + when(".Values.a", document))

    assert [finding.rule for finding in findings] == rules


def test_misplaced_key_in_an_item_with_a_made_up_name_is_an_error(tmp_path: Path) -> None:
    volume = "  - name: {{ .name }}\n    secretName: a"
    volumes = "\n  volumes:\n{{- range .Values.mounts }}\n" + volume + "\n{{- end }}"
    (finding,) = lint_generated(tmp_path, "mounts: []", pod("") + volumes)
    assert (finding.message, finding.severity) == ("unknown field 'secretName'", Severity.ERROR)


def test_misplaced_key_in_two_branches_is_an_error_without_a_line(tmp_path: Path) -> None:
    key = "    workdir: {{ .Values.thing }}"
    branches = when(".Release.IsInstall", f"{key}\n{{{{ else }}}}\n{key}")
    (finding,) = lint_generated(tmp_path, "thing: ''", pod("\n") + when(".Values.thing", branches))
    assert (finding.severity, finding.line) == (Severity.ERROR, None)


def chart_that_refuses(count: int) -> dict[str, str]:
    """Return the files of a chart that refuses each of `count` switches without naming it."""
    switches = ", ".join(f"s{number}: false" for number in range(count))
    check = '{{ if contains "true" (toJson (index . "Values" "old")) }}{{ fail "no" }}{{ end }}'
    return {"values.yaml": f"old: {{{switches}}}\n", "templates/a.yaml": check}


def test_search_gives_up_on_a_case_after_many_refusals(tmp_path: Path) -> None:
    search = Search(write_chart(tmp_path, chart_that_refuses(30)), DEFAULTS)

    assert search.fit(search.choices.switches) == ()
    assert len(search.failures) < 15


def test_new_case_loses_many_named_refusals_at_once_and_keeps_the_rest(tmp_path: Path) -> None:
    files = chart_that_refuses(30)
    files["values.yaml"] += "x: {w: {z: false}}\n"
    files["templates/a.yaml"] = """
{{ $names := "" }}
{{ range $key, $on := .Values.old }}
{{ if $on }}{{ $names = print $names " old." $key }}{{ end }}
{{ end }}
{{ if $names }}{{ fail $names }}{{ end }}
"""
    search = Search(write_chart(tmp_path, files), DEFAULTS)

    assert format_options(search.fit(search.choices.switches, is_new=True)) == "--set x.w.z=true"
    assert len(search.failures) < 15


def test_crash_behind_many_refusals_is_still_found(tmp_path: Path) -> None:
    files = chart_that_refuses(12)
    files["values.yaml"] += "x: {w: {z: false}}\n"
    files["templates/z.yaml"] = when(".Values.x.w.z", CRASH)

    findings = from_generated_cases(lint(write_chart(tmp_path, files), [DEFAULTS]))

    assert [finding.cases for finding in findings] == [("--set x.w.z=true",)]


def test_network_policys_peers_and_ports_are_checked_only_in_written_cases(tmp_path: Path) -> None:
    policy = """\
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: a}
spec:
  podSelector: {}
  ingress:
    - from: [{podSelector: {matchLabels: {app: release-name-client}}}]
      ports: [{port: metrics}]
"""
    template = pod("ports: [{containerPort: 80}]") + "\n---\n" + when(".Values.a", policy)
    assert lint_generated(tmp_path, "a: false", template) == []

    written = lint(write_chart(tmp_path, {"values.yaml": "a: true"}), [DEFAULTS])
    rules = {finding.rule for finding in written}
    assert rules >= {"policy-peer-selects-pods", "policy-port-is-a-container-port"}


def test_missing_object_rules_name_existing_rules() -> None:
    assert RULES.keys() >= MISSING_OBJECT_RULES


@pytest.mark.parametrize(
    ("parent", "key", "is_reported"),
    [
        ("ruleGroupLabels", "kubernetesResources", False),
        ("annotations", "resources", False),
        ("sidecar", "initResources", True),
    ],
)
def test_key_below_labels_gets_no_sample_for_a_field_of_kubernetes(
    tmp_path: Path, parent: str, key: str, is_reported: bool
) -> None:
    labels = f"{{{{ toYaml .Values.{parent}.{key} | nindent 4 }}}}"
    template = f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: {labels}"

    findings = lint_generated(tmp_path, f"{parent}: {{{key}: {{}}}}", template)

    assert bool(findings) is is_reported
