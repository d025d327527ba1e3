"""Lint reports an error only if it is certain, a warning on good evidence, and else a note."""

import json
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.lint.findings import Severity
from tests.chartproof.lint.unwaived import lint
from tests.support.helm import HELMS, Helm
from tests.support.inline import CHART_YAML, found_in, found_with, write_chart

DEFAULTS = Case("defaults")
SERVICE = """\
apiVersion: v1
kind: Service
metadata: {name: release-name-web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
"""


def config_map(key: str, text: str) -> str:
    data = json.dumps({key: text})
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {data}\n---\n"


def pod(spec: str) -> str:
    return f"apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\nspec: {spec}\n---\n"


def severities(rule: str, template: str, values: str = "") -> list[str]:
    return [finding.severity for finding in found_in(rule, template, values=values)]


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("version", HELMS)
def test_helm_create_chart_passes_strict(version: str, tmp_path: Path) -> None:
    Helm(HELMS[version], tmp_path / "helm")("create", tmp_path / "starter")
    findings = lint(Chart.load(tmp_path / "starter"), [DEFAULTS])
    alarms = [finding for finding in findings if finding.severity is not Severity.NOTE]
    assert alarms == [], "make this finding a note, or narrow its rule"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("postgres://{{ .Values.host }}.{{ .Release.Namespace }}.svc.{{ .Values.domain }}", "note"),
        ("postgres://db-0.{{ .Values.host }}.default.svc", "note"),
        ("postgres://{{ .Values.host }}:5432", "note"),
        ("http://keystone.default.svc.cluster.local", "note"),
        ("keystone.default.svc.cluster.local:5000", "note"),
        ("http://release-name:8080/", "note"),
        ("http://keystone/", "warning"),
        ("http://release-name:80/", "error"),
        ("http://web.default.svc/", "error"),
        ("http://relaese-name-web.default.svc/", "error"),
        ("http://{{ .Release.Name }}-{{ .Values.host }}.default.svc/", "error"),
        ("release-name-db.default.svc.cluster.local:80", "error"),
        ("release-name-db.default.svc.cluster.local:5432", "warning"),
        ("if [ $HA ]; then\n  nc -z release-name-web 81\nfi", "note"),
        ("join() {\n  curl http://release-name-db/\n}", "note"),
        ("if [ $HA ]; then\n  true\nelif true; then\n  :\nfi\nnc -z release-name-web 81", "error"),
        ("if nc -z release-name-web 81; then\n  true\nfi", "error"),
    ],
)
def test_address_is_an_error_only_if_the_release_must_serve_it(text: str, expected: str) -> None:
    template, values = SERVICE + config_map("a", text), "{host: mariadb, domain: cluster.local}"
    assert severities("url-names-a-service", template, values) == [expected]


@pytest.mark.parametrize(
    ("key", "text"),
    [
        ("run", "import os\npassword = os.environ['PW']"),
        ("run.sh", "set -e\npassword = ENV['PW']"),
        ("run", "// start\npassword = process.env.PW"),
        ("run", "#!/usr/bin/env python3\npassword = given"),
        ("run.js", "start()\ntoken = given1"),
        ("run.sh", "set -e\nSECRET=`cat file`"),
        ("app.yaml", "a: 1\npassword: !vault db"),
        ("app.yaml", "a: 1\nauth-token: jwt,priv-key=/path"),
        ("ETCD_AUTH_TOKEN", "jwt,priv-key=/path"),
        ("ETCD_AUTH_TOKEN", "jwt,pub-key=a.pub,sign-method=RS256"),
        ("api_key", "os.environ/OPENAI_KEY"),
        ("password", "vault:secret/data/db#password"),
        ("password", "env:DB_PASSWORD"),
        ("password", "DB_PASSWORD"),
        ("password", "__PASSWORD__"),
        ("secret", "arn:aws:secretsmanager:eu-west-1:1:secret:db"),
        ("secret", "projects/1/secrets/db"),
        ("private_key", "./tls.key"),
        ("private-key", "db:Open_vSwitch,SSL,private_key"),
    ],
)
def test_reference_is_no_plaintext_secret(key: str, text: str) -> None:
    assert severities("config-map-holds-no-secret", config_map(key, text)) == []


@pytest.mark.parametrize(
    ("key", "text"),
    [
        ("password", "changeme"),
        ("ADMIN_PASSPHRASE", "horse"),
        ("password", "p@ss:w0rd!"),
        ("password", "my_pass,word"),
        ("secret", "wJalrXUtnFEMI/K7MDENG/bPxRfiCY=="),
        ("token", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln"),
        ("token", "abcdef.0123456789abcdef"),
        ("cluster-token", "f3a9c27e51b0"),
        ("run.py", "import os\npassword = 'hunter2'"),
    ],
)
def test_literal_is_a_plaintext_secret(key: str, text: str) -> None:
    assert severities("config-map-holds-no-secret", config_map(key, text)) == ["warning"]


@pytest.mark.parametrize(
    "template",
    [
        "{{ .Values.top.opt.x }}",
        "{{ with .Values.top }}{{ .opt.x }}{{ end }}",
        '{{ $top := .Values.top }}{{ dig "opt" "x" 1 $top }}',
        '{{ if eq (.Values.top.opt.x | toString) "a" }}a{{ end }}',
    ],
)
def test_empty_map_that_is_read_by_key_has_an_effect(tmp_path: Path, template: str) -> None:
    files = {"values.yaml": "top: {opt: {}}\ndead: {}", "templates/a.yaml": template}
    findings = found_with("value-is-read", write_chart(tmp_path, files))
    assert [finding.field for finding in findings] == ["dead"]


def test_value_encoded_with_a_random_one_is_not_called_unread(tmp_path: Path) -> None:
    template = (
        "a: {{ print (toYaml .Values.conf) (randAlpha 20) | b64enc }}\nb: {{ .Values.conf.port }}"
    )
    files = {"values.yaml": "conf: {host: a, port: 1}\ndead: 1", "templates/a.yaml": template}
    findings = found_with("value-is-read", write_chart(tmp_path, files))
    assert [finding.field for finding in findings if finding.severity is Severity.WARNING] == [
        "dead"
    ]


@pytest.mark.parametrize("subchart", ["shop", "workshop"])
@pytest.mark.parametrize("own", [None, {"title": "own"}])
def test_wrapper_named_like_its_subchart_has_its_own_schema(
    tmp_path: Path, subchart: str, own: object
) -> None:
    files = {
        f"charts/{subchart}/Chart.yaml": CHART_YAML.replace("shop", subchart),
        f"charts/{subchart}/values.schema.json": '{"title": "inner"}',
    }
    if own:
        files["values.schema.json"] = json.dumps(own)
    assert write_chart(tmp_path, files).schema == own


@pytest.mark.parametrize(
    "case",
    ["{values: {replicas: 2}}", "{set: replicas=2}", "{values: {}, upgrade: true}"],
)
def test_refused_case_is_an_error_however_it_is_written(tmp_path: Path, case: str) -> None:
    template = "{{ if or .Values.replicas .Release.IsUpgrade }}{{ fail `no` }}{{ end }}"
    files = {
        "templates/a.yaml": template,
        "chartproof.yaml": f"cases: {{ha: {case}}}",
    }
    chart = write_chart(tmp_path, files)
    findings = lint(chart, [DEFAULTS, *chart.cases()])
    assert [finding.cases for finding in findings if finding.severity is Severity.ERROR] == [
        ("ha",)
    ]


def test_refused_defaults_are_an_error_if_no_case_renders(tmp_path: Path) -> None:
    files = {
        "templates/a.yaml": "{{ fail `no` }}",
        "chartproof.yaml": "cases: {bad: {values: {a: 1}, expectFailure: 'no'}}",
    }
    chart = write_chart(tmp_path, files)
    findings = lint(chart, [DEFAULTS, *chart.cases()])
    assert [finding.cases for finding in findings if finding.severity is Severity.ERROR] == [
        ("defaults",)
    ]


@pytest.mark.parametrize(
    ("sub_path", "args", "expected"),
    [
        ("log.conf", "[--verbose]", "warning"),
        ("log.conf", "[/etc/a]", "error"),
        ("ap.conf", "[]", "error"),
    ],
)
def test_missing_sub_path_is_an_error_if_misspelled_or_opened(
    sub_path: str, args: str, expected: str
) -> None:
    mount = f"{{name: v, mountPath: /etc/a, subPath: {sub_path}}}"
    container = f"{{name: a, args: {args}, volumeMounts: [{mount}]}}"
    user = pod(f"{{containers: [{container}], volumes: [{{name: v, configMap: {{name: a}}}}]}}")
    assert severities("mount-names-a-volume", config_map("app.conf", "") + user) == [expected]


@pytest.mark.parametrize(("component", "expected"), [("kube-scheduler", []), ("web", ["error"])])
def test_selector_for_cluster_component_needs_no_target(
    component: str, expected: list[str]
) -> None:
    service = SERVICE.replace("app: web", f"component: {component}")
    monitor = (
        "apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {name: a}\n"
        f"spec: {{selector: {{matchLabels: {{component: {component}}}}}}}"
    )
    assert severities("service-selects-pods", service + pod("{containers: []}")) == expected
    assert severities("monitor-finds-its-targets", service + monitor) == expected


@pytest.mark.parametrize(
    ("rule", "service"),
    [("stateful-set-service-is-headless", SERVICE), ("reference-names-an-object", "")],
)
@pytest.mark.parametrize(
    ("replicas", "text", "expected"),
    [(1, "", "note"), (3, "", "warning"), (1, "${HOSTNAME}.release-name-web", "warning")],
)
def test_missing_pod_dns_is_a_warning_only_if_it_may_be_needed(
    rule: str, service: str, replicas: int, text: str, expected: str
) -> None:
    stateful_set = (
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\n"
        f"spec: {{replicas: {replicas}, serviceName: release-name-web, template: {{spec: {{}}}}}}"
    )
    assert severities(rule, service + config_map("a", text) + stateful_set) == [expected]


@pytest.mark.parametrize(("volume", "expected"), [("data", []), ("other", ["warning"])])
def test_volume_that_a_claim_template_replaces_needs_no_claim(
    volume: str, expected: list[str]
) -> None:
    volumes = [{"name": volume, "persistentVolumeClaim": {"claimName": "data"}}]
    spec = {
        "template": {"spec": {"containers": [], "volumes": volumes}},
        "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
    }
    header = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\n"
    assert severities("reference-names-an-object", f"{header}spec: {json.dumps(spec)}") == expected


@pytest.mark.parametrize(("verb", "expected"), [("create", "warning"), ("get", "error")])
def test_missing_secret_is_a_warning_if_the_release_may_create_it(verb: str, expected: str) -> None:
    role = (
        "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: a}\n"
        f"rules: [{{apiGroups: [''], resources: [secrets], verbs: [{verb}]}}]"
    )
    user = pod("{containers: [{name: a, envFrom: [{secretRef: {name: release-name-tls}}]}]}")
    assert severities("reference-names-an-object", user + role) == [expected]


@pytest.mark.parametrize(("name", "expected"), [("db", []), ("web", ["warning"])])
def test_monitor_may_select_the_pods_of_an_operator(name: str, expected: list[str]) -> None:
    cluster = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: db}\n---\n"
    monitor = (
        "apiVersion: monitoring.coreos.com/v1\nkind: PodMonitor\nmetadata: {name: a}\n"
        f"spec: {{selector: {{matchLabels: {{cnpg.io/cluster: {name}}}}}}}"
    )
    assert severities("monitor-finds-its-targets", cluster + monitor) == expected


def test_knative_service_needs_no_ports() -> None:
    service = "apiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {name: web}\n---\n"
    assert severities("url-names-a-service", service + config_map("a", "http://web:80/")) == []


@pytest.mark.parametrize(
    ("source", "container", "expected"),
    [
        ("configMap: {name: release-name}", "", "warning"),
        ("projected: {sources: [secret: {name: release-name}]}", "", "warning"),
        ("configMap: {name: release-name}", "volumeMounts: [{name: v, mountPath: /v}]", "error"),
        ("persistentVolumeClaim: {claimName: release-name}", "", "error"),
    ],
)
def test_missing_files_of_a_volume_are_a_warning_if_nothing_mounts_it(
    source: str, container: str, expected: str
) -> None:
    user = pod(f"{{containers: [{{name: a, {container}}}], volumes: [{{name: v, {source}}}]}}")
    assert severities("reference-names-an-object", user) == [expected]


def test_unmounted_volume_hides_no_other_use_of_its_missing_object() -> None:
    unused = pod("{containers: [], volumes: [{name: v, configMap: {name: release-name}}]}")
    user = pod("{containers: [{name: a, envFrom: [configMapRef: {name: release-name}]}]}")
    assert severities("reference-names-an-object", unused + user) == ["error"]


def test_missing_key_is_a_warning_if_nothing_mounts_its_volume() -> None:
    volume = "{name: v, configMap: {name: a, items: [{key: b, path: b}]}}"
    user = pod(f"{{containers: [], volumes: [{volume}]}}")
    assert severities("reference-names-a-key", config_map("a", "") + user) == ["warning"]


@pytest.mark.parametrize(
    ("name", "expected"), [("''", "warning"), ("null", "warning"), ("release-name", "error")]
)
def test_missing_pull_secret_is_a_warning_if_its_name_is_empty(name: str, expected: str) -> None:
    user = pod(f"{{containers: [], imagePullSecrets: [name: {name}]}}")
    assert severities("reference-names-an-object", user) == [expected]

    account = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: a}\n"
    account += f"imagePullSecrets: [name: {name}]"
    assert severities("reference-names-an-object", account) == [expected]


@pytest.mark.parametrize(
    ("annotations", "expected"),
    [
        ("helm.sh/hook: post-delete", []),
        ("helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded", []),
        ("helm.sh/hook: pre-install", ["error"]),
        ("helm.sh/hook: 'pre-delete,post-delete'", ["error"]),
    ],
)
def test_selectors_overlap_only_if_the_workloads_exist_together(
    annotations: str, expected: list[str]
) -> None:
    workload = (
        "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: %s, annotations: {%s}}\n"
        "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}}}\n---\n"
    )
    template = workload % ("agent", "") + workload % ("clean", annotations)
    assert severities("selectors-do-not-overlap", template) == expected


@pytest.mark.parametrize(
    ("path", "values", "function"),
    [("auth.password", "auth: {password: ''}", "sha1sum"), ("password", "password: ''", "b64enc")],
)
def test_value_that_a_helper_reads_by_its_quoted_path_is_not_called_unread(
    tmp_path: Path, path: str, values: str, function: str
) -> None:
    template = (
        f'{{{{ $value := .Values.AsMap }}}}{{{{ range splitList "." "{path}" }}}}'
        "{{ $value = index $value . }}{{ end }}"
        f"a: {{{{ $value | default (randAlpha 9) | {function} }}}}"
    )
    files = {"values.yaml": f"{values}\ndead: 1", "templates/a.yaml": template}
    findings = found_with("value-is-read", write_chart(tmp_path, files))
    assert [finding.field for finding in findings] == ["dead"]
