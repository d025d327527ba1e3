"""Values that a chart honors in only some places."""

from pathlib import Path

import pytest

from chartproof.chart.config.cases import Case
from chartproof.lint.findings import Finding, Severity
from tests.chartproof.lint.unwaived import lint
from tests.support.inline import write_chart

SERVICE_AND_INGRESS = """\
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-{{ .Values.service.name }}
spec:
  ports: [{port: {{ .Values.service.port }} }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: a}
spec:
  defaultBackend:
    service:
      name: {{ .Release.Name }}-%s
      port:
        number: %s
"""
NAME, PORT = "{{ .Values.service.name }}", "{{ .Values.service.port }}"
SERVICE = "service: {name: web, port: 80}\n"


def problems(folder: Path, values: str, *templates: str) -> list[Finding]:
    files = {f"templates/{number}.yaml": text for number, text in enumerate(templates)}
    findings = lint(write_chart(folder, {"values.yaml": values, **files}), [Case("defaults")])
    return [finding for finding in findings if finding.severity is not Severity.NOTE]


def config_map(name: str, namespace: str) -> str:
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n  namespace: {namespace}\n"


def pod(name: str, image: str, more: str = "") -> str:
    spec = f"spec:\n  containers:\n  - name: a\n    image: {image}\n{more}"
    return f"apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}}}\n{spec}"


@pytest.mark.parametrize(
    ("name", "port", "options"),
    [(NAME, "80", "--set-json service.port=10080"), ("web", PORT, "--set service.name=wex")],
)
def test_reference_that_does_not_follow_a_name_or_port_is_a_warning(
    tmp_path: Path, name: str, port: str, options: str
) -> None:
    (finding,) = problems(tmp_path, SERVICE, SERVICE_AND_INGRESS % (name, port))
    assert (finding.severity, finding.object) == (Severity.WARNING, "Ingress/a")
    assert finding.cases == (options,)


@pytest.mark.parametrize(
    ("values", "port"),
    [
        ("", PORT),
        ("ingress: {port: 80}", "{{ .Values.ingress.port }}"),
        ("ports: [80]", "{{ first .Values.ports }}"),
    ],
)
def test_reference_that_follows_or_has_its_own_value_is_fine(
    tmp_path: Path, values: str, port: str
) -> None:
    assert problems(tmp_path, SERVICE + values, SERVICE_AND_INGRESS % (NAME, port)) == []


def test_value_that_only_sets_a_reference_is_fine(tmp_path: Path) -> None:
    template = SERVICE_AND_INGRESS.replace(PORT, "80") % (NAME, PORT)
    assert problems(tmp_path, SERVICE, template) == []


@pytest.mark.parametrize(
    ("namespace", "cases"),
    [
        ("{{ .Release.Namespace }}", 1),
        ("{{ .Values.other | default .Release.Namespace }}", 0),
    ],
)
def test_object_that_ignores_the_namespace_override_is_a_warning(
    tmp_path: Path, namespace: str, cases: int
) -> None:
    follows = "{{ .Values.namespaceOverride | default .Release.Namespace }}"
    hidden = "{{ if .Values.enabled }}\n" + config_map("c", namespace) + "{{ end }}"
    templates = config_map("a", follows), config_map("b", follows), hidden

    findings = problems(tmp_path, "{enabled: false, namespaceOverride: ''}", *templates)
    assert [(found.rule, found.object) for found in findings] == cases * [
        ("value-is-honored", "ConfigMap/c")
    ]
    assert all(found.cases[0].startswith("--set enabled=true,namespaceO") for found in findings)


def test_image_that_ignores_its_registry_is_a_warning(tmp_path: Path) -> None:
    full = pod("a", "{{ .Values.image.registry }}/{{ .Values.image.repository }}:1")
    short = pod("b", "{{ .Values.image.repository }}:1")
    values = "image: {registry: docker.io, repository: shop}"

    (finding,) = problems(tmp_path, values, full, short, pod("c", "busybox:1"))
    assert (finding.rule, finding.object) == ("value-is-honored", "Pod/b")


@pytest.mark.parametrize(("used", "fields"), [("web", ["job.tolerations"]), ("job", [])])
def test_setting_that_is_tested_but_never_used_is_a_warning(
    tmp_path: Path, used: str, fields: list[str]
) -> None:
    field = "  tolerations: {{ toJson .Values.%s.tolerations }}\n"
    block = "{{ if .Values.%s.tolerations }}\n" + field + "{{ end }}"
    templates = pod("web", "a:1", block % ("web", "web")), pod("job", "a:1", block % ("job", used))

    findings = problems(tmp_path, "{web: {tolerations: []}, job: {tolerations: []}}", *templates)
    assert [finding.field for finding in findings] == fields
