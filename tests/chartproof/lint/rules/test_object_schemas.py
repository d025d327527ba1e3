"""API versions and schemas of built-in kinds."""

from pathlib import Path

import pytest

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import render
from chartproof.kubernetes.schemas import versions
from chartproof.lint.findings import Severity
from chartproof.lint.rules import RULES
from tests.chartproof.lint.rules.objects import pod
from tests.support.findings import found, location_of
from tests.support.inline import found_in, messages, write_chart

API_RULE = "api-is-served"
SCHEMA_RULE = "object-fits-its-schema"


def test_unknown_missing_and_mistyped_fields_are_reported() -> None:
    pod = "spec.template.spec.containers[0]"
    findings = found(SCHEMA_RULE, f"{SCHEMA_RULE}/bad")
    assert [
        (*location_of(finding), finding.message.rpartition(".")[2]) for finding in findings
    ] == [
        (6, "Deployment/web", "spec.replica", "unknown field 'replica'"),
        (
            14,
            "Deployment/web",
            "spec.template.metadata.labels.cached",
            "cached is a boolean where string is expected: quote it",
        ),
        (17, "Deployment/web", pod, "containers[0] lacks name"),
        (
            20,
            "Deployment/web",
            f"{pod}.env[PORT].value",
            "value is a number where string is expected: quote it",
        ),
        (
            22,
            "Deployment/web",
            f"{pod}.ports[0].containerPort",
            "containerPort is a string where integer is expected",
        ),
        (
            25,
            "Deployment/web",
            f"{pod}.resources.limits.memory",
            "memory is a list where string or number is expected",
        ),
        (
            32,
            "Secret/login",
            "stringData.pin",
            "pin is a number where string is expected: quote it",
        ),
    ]
    assert findings[0].hint == "replicas"
    assert "4711" not in str(findings)


def kubernetes(version: str) -> RenderOptions:
    return RenderOptions(kube_version=version)


def test_field_is_unknown_in_versions_before_its_introduction() -> None:
    options = kubernetes("1.27")
    (finding,) = found(SCHEMA_RULE, f"{SCHEMA_RULE}/good", {"sidecar": True}, options)
    assert finding.message == "unknown field 'restartPolicy'"
    assert found(SCHEMA_RULE, f"{SCHEMA_RULE}/good", {"sidecar": True}, kubernetes("1.28")) == []


@pytest.mark.parametrize(("asked", "taken"), [("1.24", versions()[0]), ("1.99", versions()[-1])])
def test_version_without_schemas_uses_the_closest_with_a_note(
    asked: str, taken: tuple[int, int]
) -> None:
    (note,) = found(SCHEMA_RULE, f"{SCHEMA_RULE}/good", options=kubernetes(asked))
    assert note.severity is Severity.NOTE
    assert note.message == (
        f"there are no schemas for Kubernetes {asked}: validated objects against 1.{taken[1]}"
    )


def test_removed_and_unknown_apis_are_reported_with_replacements() -> None:
    findings = found(API_RULE, f"{API_RULE}/bad")
    assert [(*location_of(finding), finding.severity) for finding in findings] == [
        (1, "CronJob/gone", "apiVersion", Severity.ERROR),
        (6, "Ingress/group-gone", "apiVersion", Severity.ERROR),
        (11, "PodSecurityPolicy/kind-gone", "apiVersion", Severity.ERROR),
        (16, "Deploymnet/typo", "apiVersion", Severity.ERROR),
        (21, "Deployment/other-group", "apiVersion", Severity.ERROR),
        (27, "/no-kind", "metadata", Severity.ERROR),
        (30, "Deployment/typo-in-group", "apiVersion", Severity.ERROR),
    ]
    assert [finding.message for finding in findings[:3]] == [
        "Kubernetes 1.36 has no batch/v1beta1 CronJob, it has batch/v1",
        "Kubernetes 1.36 has no extensions/v1beta1 Ingress, it has networking.k8s.io/v1",
        "Kubernetes 1.36 has no policy/v1beta1 PodSecurityPolicy, and no other API of that kind",
    ]
    assert findings[3].hint == "Deployment"


def test_api_removed_in_later_version_is_a_warning() -> None:
    (finding,) = found(API_RULE, f"{API_RULE}/good", options=kubernetes("1.25.3"))
    assert finding.severity is Severity.WARNING
    assert finding.message == (
        "Kubernetes 1.26 no longer has autoscaling/v2beta2 HorizontalPodAutoscaler, "
        "it has autoscaling/v1 and autoscaling/v2"
    )


def test_missing_top_level_field_is_reported_with_the_kind() -> None:
    storage_class = "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: fast}\n"
    assert messages(found_in(SCHEMA_RULE, storage_class)) == ["StorageClass lacks provisioner"]


@pytest.mark.parametrize("missing", ["apiVersion", "kind"])
def test_missing_kind_or_api_version_is_named(missing: str) -> None:
    fields = {"apiVersion": "v1", "kind": "ConfigMap"}
    del fields[missing]
    text = "".join(f"{name}: {value}\n" for name, value in fields.items())
    (finding,) = found_in(API_RULE, f"{text}metadata: {{name: a}}\n")
    assert finding.message == f"the object has no {missing}"


def test_kind_in_custom_group_is_ignored() -> None:
    assert (
        found_in(API_RULE, "apiVersion: example.com/v1\nkind: Ingres\nmetadata: {name: a}\n") == []
    )


def test_removed_api_is_reported_with_the_version_that_removes_it() -> None:
    flow = "apiVersion: flowcontrol.apiserver.k8s.io/v1beta3\nkind: FlowSchema\n"
    options = RenderOptions(kube_version="1.28")
    (finding,) = found_in(API_RULE, f"{flow}metadata: {{name: a}}\n", options)
    assert finding.message.startswith("Kubernetes 1.32 no longer has flowcontrol")


@pytest.mark.parametrize(
    ("container", "message"),
    [
        ("tty: 1", "is a number where boolean is expected"),
        ("command: [true]", "is a boolean where string is expected: quote it"),
        ("workingDir: [a]", "is a list where string is expected"),
        ("ports: [{containerPort: true}]", "is a boolean where integer is expected"),
    ],
)
def test_scalar_in_string_field_gets_advice_to_quote_it(container: str, message: str) -> None:
    (reported,) = messages(found_in(SCHEMA_RULE, pod(container)))
    assert reported.endswith(message)


def test_only_missing_required_fields_are_reported() -> None:
    binding = "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: a}\n"
    (finding,) = found_in(SCHEMA_RULE, binding + "roleRef: {apiGroup: a, kind: Role}\n")
    assert finding.message.endswith("lacks name")


def test_null_in_list_of_maps_counts_as_unset() -> None:
    assert found_in(SCHEMA_RULE, pod("env: [{name: a, nonsense: null}]")) == []


def test_numeric_key_is_validated_as_a_string() -> None:
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, 1: b, c: d}\ndata: {1: b}\n"
    assert [finding.field for finding in found_in(SCHEMA_RULE, text)] == [
        "metadata.1",
        "metadata.c",
    ]


@pytest.mark.parametrize(
    ("version", "api", "kind", "is_served"),
    [
        ("1.24", "policy/v1beta1", "PodSecurityPolicy", True),
        ("1.24", "batch/v1beta1", "CronJob", True),
        ("1.21", "extensions/v1beta1", "Ingress", True),
        ("1.24", "extensions/v1beta1", "Ingress", False),
        ("1.21", "apps/v1beta2", "Deployment", False),
        ("1.25", "policy/v1beta1", "PodSecurityPolicy", False),
    ],
)
def test_beta_api_is_judged_by_the_requested_version_even_without_its_schemas(
    version: str, api: str, kind: str, is_served: bool
) -> None:
    found = messages(found_in(API_RULE, f"apiVersion: {api}\nkind: {kind}", kubernetes(version)))
    expected = [] if is_served else [f"Kubernetes {version} has no {api} {kind}"]
    assert [message.partition(",")[0] for message in found] == expected


CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cats.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Cat, plural: cats, %s: [c]}
  versions: [{name: v1, served: true, storage: true}]
"""


@pytest.mark.parametrize(
    ("key", "problems"),
    [("shortNames", []), ("shortName", ["unknown field 'shortName'"]), ("[", ["invalid YAML"])],
)
def test_crd_in_the_crds_folder_is_validated(tmp_path: Path, key: str, problems: list[str]) -> None:
    release = render(write_chart(tmp_path, {"crds/cat.yaml": CRD % key}))
    for finding, problem in zip(RULES[SCHEMA_RULE].findings(release), problems, strict=True):
        assert problem in finding.message
        assert finding.template == str(tmp_path / "crds/cat.yaml")
