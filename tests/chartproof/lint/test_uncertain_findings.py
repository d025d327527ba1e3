"""What the user or another release may supply isn't certain to break, so it is no error."""

from pathlib import Path

import pytest

from chartproof.chart.config.file import all_cases
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import render
from chartproof.lint.rules import RULES
from tests.chartproof.lint.unwaived import lint
from tests.support.command_line import Run
from tests.support.inline import CHART_YAML, found_in, write_chart
from tests.support.inline_templates import pod, when

REFERENCES = "reference-names-an-object"
SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
"""
BUDGET = """
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {selector: {matchLabels: {app: web}}}
"""
MONITOR = """
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: web}
spec: {selector: {matchLabels: {app: web}}}
"""
AUTOSCALER = """
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {kind: Deployment, name: {{ .Release.Name }}-web}}
"""
WAITING_DEPLOYMENT = when(".Values.acceptsLicense", "apiVersion: apps/v1\nkind: Deployment")


def pod_that_reads(kind: str, name: str) -> str:
    source = {"Secret": "secretRef", "ConfigMap": "configMapRef"}[kind]
    return pod(f"envFrom: [{{{source}: {{name: '{name}'}}}}]")


def pod_with(metadata: str) -> str:
    return "\n---\n" + pod("").replace("{name: a}", f"{{name: a, {metadata}}}")


@pytest.mark.parametrize(
    ("kind", "name", "severity"),
    [
        ("Secret", "license", "note"),
        ("Secret", "shop-license", "note"),
        ("ConfigMap", "cluster-settings", "warning"),
        ("Secret", "{{ .Release.Name }}-license", "error"),
        ("Secret", "basic-atuh", "error"),
        ("Secret", "shop-login", "error"),
        ("Secret", "login", "error"),
        ("ConfigMap", "login", "error"),
        ("Secret", "%!s(<nil>)-login-of-nobody", "error"),
    ],
)
def test_missing_object_with_a_fixed_name_is_an_error_only_if_the_name_is_mistaken(
    kind: str, name: str, severity: str
) -> None:
    rendered = "".join(
        f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: {own}}}\n---\n"
        for own in ("basic-auth", "{{ .Release.Name }}-shop-login")
    )

    (finding,) = found_in(REFERENCES, rendered + pod_that_reads(kind, name))

    assert finding.severity == severity


@pytest.mark.parametrize(
    ("name", "severity"),
    [
        ("faas-license", "note"),
        ("{{ .Release.Name }}-license", "error"),
        ("store-license", "note"),
        ("{{ .Values.fullnameOverride }}-license", "error"),
    ],
)
def test_name_that_only_happens_to_contain_the_releases_name_is_fixed(
    name: str, severity: str
) -> None:
    template, options = pod_that_reads("Secret", name), RenderOptions(release="faas")

    (finding,) = found_in(REFERENCES, template, options, values="fullnameOverride: store")

    assert finding.severity == severity


@pytest.mark.parametrize(("name", "severity"), [("license", "note"), ("release-name-a", "warning")])
def test_secret_with_a_fixed_name_is_a_note_in_a_volume_that_nothing_mounts(
    name: str, severity: str
) -> None:
    volumes = f"\n  volumes: [{{name: a, secret: {{secretName: {name}}}}}]"

    (finding,) = found_in(REFERENCES, pod("") + volumes)

    assert finding.severity == severity


def test_chart_that_needs_a_secret_of_its_user_passes_strict_lint(
    chartproof: Run, tmp_path: Path
) -> None:
    write_chart(tmp_path, {"templates/pod.yaml": pod_that_reads("Secret", "license")})

    code, out, _ = chartproof("lint", tmp_path, "--strict", "--all")

    assert code == 0
    assert "note: the chart renders no Secret 'license'" in out


@pytest.mark.parametrize(
    ("rule", "template"),
    [
        ("service-selects-pods", SERVICE),
        ("policy-selects-pods", BUDGET),
        ("monitor-finds-its-targets", MONITOR),
        (REFERENCES, AUTOSCALER),
    ],
    ids=["Service", "budget", "monitor", "autoscaler"],
)
@pytest.mark.parametrize(
    ("pods", "severity"),
    [
        ("", "warning"),
        (pod_with("annotations: {helm.sh/hook: test}"), "warning"),
        (pod_with("labels: {app: shop}"), "error"),
        (pod_with("labels: {app: web}, namespace: other"), "error"),
    ],
    ids=["no pod", "only a test", "other labels", "other namespace"],
)
def test_missing_pods_are_an_error_only_if_the_chart_renders_some(
    rule: str, template: str, pods: str, severity: str
) -> None:
    (finding,) = found_in(rule, template + pods)

    assert finding.severity == severity


@pytest.mark.parametrize(
    ("own_pods", "label", "severity"),
    [
        (WAITING_DEPLOYMENT, "postgres", "warning"),
        (WAITING_DEPLOYMENT, "wbe", "error"),
        ("", "postgres", "error"),
    ],
    ids=["waits for a value", "misspelled", "wrapper chart"],
)
def test_service_that_misses_the_pods_of_a_subchart_is_an_error_unless_its_own_may_come(
    tmp_path: Path, own_pods: str, label: str, severity: str
) -> None:
    files = {
        "templates/service.yaml": SERVICE,
        "templates/deployment.yaml": own_pods,
        "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
        "charts/db/templates/pod.yaml": pod_with(f"labels: {{app: {label}}}"),
    }

    (finding,) = RULES["service-selects-pods"].findings(render(write_chart(tmp_path, files)))

    assert finding.severity == severity


@pytest.mark.parametrize(("label", "code"), [("web", 0), ("shop", 1)])
def test_chart_that_waits_for_a_licence_fails_only_if_its_pods_would_not_match(
    chartproof: Run, tmp_path: Path, label: str, code: int
) -> None:
    licensed = when(".Values.acceptsLicense", pod_with(f"labels: {{app: {label}}}"))
    files = {
        "values.yaml": "acceptsLicense: false",
        "ci/licensed-values.yaml": "acceptsLicense: true",
        "templates/all.yaml": SERVICE + licensed,
    }
    write_chart(tmp_path, files)

    assert chartproof("lint", tmp_path).code == code


@pytest.mark.parametrize(
    ("name", "found"), [("auth", ["warning"]), ("{{ .Values.secret.name }}", [])]
)
def test_fixed_name_is_a_warning_if_a_value_renames_only_the_secret_itself(
    tmp_path: Path, name: str, found: list[str]
) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: {{ .Values.secret.name }}\n"
    files = {
        "values.yaml": "secret: {create: true, name: auth}",
        "templates/secret.yaml": when(".Values.secret.create", secret),
        "templates/pod.yaml": pod_that_reads("Secret", name),
    }

    findings = lint(write_chart(tmp_path, files), all_cases(tmp_path))

    assert [finding.severity for finding in findings if finding.rule == REFERENCES] == found


@pytest.mark.parametrize("is_on", ["true", "false"])
def test_secret_behind_a_switch_is_one_note_and_its_waiver_stays_in_use(
    chartproof: Run, tmp_path: Path, is_on: str
) -> None:
    template = when(".Values.pro", pod_that_reads("Secret", "license"))
    write_chart(tmp_path, {"values.yaml": f"pro: {is_on}", "templates/pod.yaml": template})
    out = chartproof("lint", tmp_path, "--all").out
    assert out.count("note: the chart renders no Secret 'license'") == 1

    waiver = f"waivers: [{{rule: {REFERENCES}, reason: users create it}}]"
    (tmp_path / "chartproof.yaml").write_text(waiver)

    assert chartproof("lint", tmp_path, "--strict").code == 0
