"""Conditions of the rules about Kubernetes' own limits that no fixture chart shows."""

import pytest

from chartproof.chart.options import RenderOptions
from tests.support.inline import found_in, messages

API, SCHEMA = "api-is-served", "object-fits-its-schema"


def test_missing_top_level_field_is_reported_with_the_kind() -> None:
    storage_class = "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {name: fast}\n"
    assert messages(found_in(SCHEMA, storage_class)) == ["StorageClass lacks provisioner"]


@pytest.mark.parametrize("missing", ["apiVersion", "kind"])
def test_missing_kind_or_api_version_is_named(missing: str) -> None:
    fields = {"apiVersion": "v1", "kind": "ConfigMap"}
    del fields[missing]
    text = "".join(f"{name}: {value}\n" for name, value in fields.items())
    (finding,) = found_in(API, f"{text}metadata: {{name: a}}\n")
    assert finding.message == f"the object has no {missing}"


def test_unknown_kind_in_built_in_group_is_reported() -> None:
    typo = "apiVersion: networking.k8s.io/v1\nkind: Ingres\nmetadata: {name: a}\n"
    (finding,) = found_in(API, typo)
    assert finding.hint == "Ingress"


def test_kind_in_custom_group_is_ignored() -> None:
    assert found_in(API, "apiVersion: example.com/v1\nkind: Ingres\nmetadata: {name: a}\n") == []


def test_kind_hint_comes_only_from_the_same_api() -> None:
    (finding,) = found_in(API, "apiVersion: apps/v1\nkind: Ingres\nmetadata: {name: a}\n")
    assert finding.hint is None


def test_removed_api_is_reported_with_the_version_that_removes_it() -> None:
    flow = "apiVersion: flowcontrol.apiserver.k8s.io/v1beta3\nkind: FlowSchema\n"
    options = RenderOptions(kube_version="1.28")
    (finding,) = found_in(API, f"{flow}metadata: {{name: a}}\n", options)
    assert finding.message.startswith("Kubernetes 1.32 no longer has flowcontrol")


def test_pod_below_baseline_lists_only_baseline_violations() -> None:
    pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n"
    spec = "spec: {hostNetwork: true, containers: [{name: main, image: main:1}]}\n"
    assert messages(found_in("pod-reaches-its-security-level", pod + spec)) == [
        "the pod reaches PodSecurity privileged, not baseline: hostNetwork is true"
    ]


POD = """\
apiVersion: v1
kind: Pod
metadata: {name: web, labels: LABELS}
spec:
  containers:
    - name: main
      image: main:1
      CONTAINER
"""


def pod(container: str = "env: []", labels: str = "{}") -> str:
    """Write a pod of one container."""
    return POD.replace("CONTAINER", container).replace("LABELS", labels)


LEVEL = "pod-reaches-its-security-level"


@pytest.mark.parametrize(
    ("option", "is_its_own"),
    [("type: container_t", False), ("user: u", True), ("role: r", True), ("type: spc_t", True)],
)
def test_custom_selinux_options_violate_baseline(option: str, is_its_own: bool) -> None:
    found = messages(found_in(LEVEL, pod(f"securityContext: {{seLinuxOptions: {{{option}}}}}")))
    assert any("custom seLinuxOptions are set" in message for message in found) is is_its_own


@pytest.mark.parametrize(
    ("port", "is_taken"), [("containerPort: 80", False), ("hostPort: 80", True)]
)
def test_host_port_violates_baseline(port: str, is_taken: bool) -> None:
    found = messages(found_in(LEVEL, pod(f"ports: [{{{port}}}]")))
    assert any("a hostPort is set" in message for message in found) is is_taken


NAMES = "name-fits-its-limits"


def test_a_label_of_a_bare_pod_is_reported_once() -> None:
    (finding,) = found_in(NAMES, pod(labels="{app: 'a b'}"))
    assert finding.field == "metadata.labels.app"


@pytest.mark.parametrize(("field", "is_refused"), [("labels", True), ("annotations", False)])
def test_uppercase_key_prefix_is_valid_only_in_annotations(field: str, is_refused: bool) -> None:
    text = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a, {field}: {{Ex.org/b: c}}}}\n"
    found = messages(found_in(NAMES, text))
    assert any("the prefix 'Ex.org'" in message for message in found) is is_refused


@pytest.mark.parametrize(("kind", "is_refused"), [("ConfigMap", True), ("Gadget", False)])
def test_data_keys_are_checked_only_in_config_maps_and_secrets(kind: str, is_refused: bool) -> None:
    text = f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\ndata: {{'b c': d}}\n"
    assert bool(found_in(NAMES, text)) is is_refused


def test_unnamed_object_passes_name_limits() -> None:
    assert found_in(NAMES, "apiVersion: v1\nkind: ConfigMap\nmetadata: {}\n") == []


def test_items_that_lack_their_key_are_no_duplicates() -> None:
    assert found_in("item-is-listed-once", pod("env: [{value: a}, {value: b}]")) == []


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
    (reported,) = messages(found_in(SCHEMA, pod(container)))
    assert reported.endswith(message)


def test_only_missing_required_fields_are_reported() -> None:
    binding = "apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: a}\n"
    (finding,) = found_in(SCHEMA, binding + "roleRef: {apiGroup: a, kind: Role}\n")
    assert finding.message.endswith("lacks name")


def test_null_in_list_of_maps_counts_as_unset() -> None:
    assert found_in(SCHEMA, pod("env: [{name: a, nonsense: null}]")) == []


def test_numeric_key_is_validated_as_a_string() -> None:
    text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, 1: b, c: d}\ndata: {1: b}\n"
    assert [it.field for it in found_in(SCHEMA, text)] == ["metadata.1", "metadata.c"]
