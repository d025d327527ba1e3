"""Who makes the object that a name stands for: the chart, the values, or somebody else."""

import pytest

from chartproof.chart.findings import Finding, Severity
from tests.support.inline import found_in, messages

RULE = "reference-names-an-object"
POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - name: main
      image: main:1
      envFrom: [{secretRef: {name: NAME}}]
"""


def of_name(name: str, values: str = "", *others: str) -> list[Finding]:
    """Return what is found in a pod that asks for a Secret of that name."""
    return found_in(RULE, POD.replace("NAME", name) + "".join(others), values=values)


@pytest.mark.parametrize(
    ("name", "values", "given_by"),
    [
        ("{{ .Values.login }}", "login: theirs", "login"),
        ("{{ .Values.login }}-db", "login: theirs-db", None),
        ("{{ .Values.login }}-db", "{login: theirs, note: theirs-db}", None),
        ("{{ index .Values.logins 1 }}", "logins: [ours, theirs]", "logins[1]"),
        ("{{ (index .Values.logins 0).name }}", "logins: [{name: theirs}]", "logins[0].name"),
        ("{{ tpl .Values.login . }}", "login: '{{ .Release.Namespace }}-db'", "login"),
        ("theirs", "login: theirs", None),
    ],
)
def test_name_is_traced_to_the_value_that_changes_it(
    name: str, values: str, given_by: str | None
) -> None:
    (finding,) = of_name(name, values)
    if given_by is None:
        assert finding.severity is Severity.ERROR
    else:
        assert finding.severity is Severity.NOTE
        assert f"comes from the values ({given_by})" in finding.message


@pytest.mark.parametrize("values", ["login: ''", "login: '{{ print }}'"], ids=["text", "template"])
def test_empty_name_has_no_origin(values: str) -> None:
    (finding,) = of_name("{{ tpl .Values.login . | quote }}", values)
    assert finding.severity is Severity.ERROR
    assert finding.message == "the chart renders no Secret ''"


def test_value_that_cannot_change_is_not_an_origin() -> None:
    guard = '{{ if ne .Values.login "theirs" }}{{ fail "no other" }}{{ end }}'
    (finding,) = of_name(f"{guard}theirs", "login: theirs")
    assert finding.severity is Severity.ERROR


BINDING = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: NAME}
"""


@pytest.mark.parametrize("name", ["system:auth-delegator", "view", "cluster-admin"])
def test_roles_that_every_cluster_has_need_not_be_rendered(name: str) -> None:
    assert found_in(RULE, BINDING.replace("NAME", name)) == []


def test_system_prefix_exempts_only_roles() -> None:
    (finding,) = of_name("system:login")
    assert finding.severity is Severity.ERROR


def test_the_service_of_kubernetes_itself_is_in_every_cluster() -> None:
    asking = POD.replace("envFrom: [{secretRef: {name: NAME}}]", "env: [ENV]").replace(
        "ENV", "{name: API_URL, value: 'https://kubernetes.default.svc/'}"
    )
    assert found_in("url-names-a-service", asking) == []


ARGUMENTS = """
---
apiVersion: KIND
metadata: {name: other}
spec: {template: {spec: {containers: [{name: main, image: main:1, args: [--secret=made]}]}}}
"""


@pytest.mark.parametrize(
    ("kind", "count"), [("batch/v1\nkind: Job", 0), ("apps/v1\nkind: Deployment", 1)]
)
def test_only_a_job_may_create_objects_named_in_its_arguments(kind: str, count: int) -> None:
    assert len(of_name("made", "", ARGUMENTS.replace("KIND", kind))) == count


EXTERNAL = """
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: from-vault}
spec: {TARGET}
"""


def test_external_secret_creates_secret_with_target_name_or_own_name() -> None:
    named = EXTERNAL.replace("TARGET", "target: {name: login}")
    unnamed = EXTERNAL.replace("TARGET", "")
    assert of_name("login", "", named) == of_name("from-vault", "", unnamed) == []
    assert len(of_name("from-vault", "", named)) == len(of_name("login", "", unnamed)) == 1


ROLE = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: maker}
rules:
  - {apiGroups: [""], resources: [RESOURCE], verbs: [VERB]}
  - {apiGroups: [""], resources: [RESOURCE], verbs: [get], resourceNames: [made]}
"""


@pytest.mark.parametrize(
    ("resource", "verb", "count"),
    [("secrets", "create", 0), ("secrets", "list", 1), ("configmaps", "create", 1)],
)
def test_role_with_create_permission_provides_the_secrets_it_names(
    resource: str, verb: str, count: int
) -> None:
    role = ROLE.replace("RESOURCE", resource).replace("VERB", verb)
    assert len(of_name("made", "", role)) == count


GIVEN = "role-names-an-object"
RIGHT = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader, namespace: NAMESPACE}
rules: [{apiGroups: [GROUPS], resources: [RESOURCES], verbs: [get], resourceNames: [NAME]}]
"""
RENDERED = """
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
"""


def of_right(
    name: str,
    resources: str = "configmaps",
    *,
    groups: str = '""',
    namespace: str = "default",
    others: str = "",
    values: str = "",
) -> list[str]:
    """Return what is said of a Role that names an object beside the ConfigMap `settings`."""
    role = RIGHT.replace("NAMESPACE", namespace).replace("GROUPS", groups)
    role = role.replace("RESOURCES", resources).replace("NAME", name)
    return messages(found_in(GIVEN, RENDERED + role + others, values=values))


def test_missing_resource_name_is_reported_if_prefixed_or_misspelled() -> None:
    assert of_right("settings") == []
    assert of_right("setings") == ["the chart renders no ConfigMap 'setings'"]
    assert of_right("release-name-x") == ["the chart renders no ConfigMap 'release-name-x'"]
    assert of_right("aws-auth") == []


@pytest.mark.parametrize(
    ("resources", "groups"), [("leases", '""'), ("configmaps, leases", '""'), ("configmaps", "x")]
)
def test_resource_names_of_runtime_kinds_are_ignored(resources: str, groups: str) -> None:
    assert of_right("setings", resources, groups=groups) == []


def test_resource_name_may_match_any_listed_kind() -> None:
    assert of_right("settings", "secrets, configmaps/status") == []
    assert of_right("release-name-x", "secrets, configmaps") == [
        "the chart renders no ConfigMap or Secret 'release-name-x'"
    ]


def test_resource_name_is_looked_up_in_the_roles_namespace() -> None:
    assert len(of_right("release-name-settings", namespace="elsewhere")) == 1
    assert of_right("setings", namespace="elsewhere") == []
    assert of_right("release-name-settings", namespace="kube-system") == []


def test_resource_name_from_values_or_operator_is_ignored() -> None:
    assert (
        of_right(
            "release-name-x",
            others=ROLE.replace("RESOURCE", "configmaps").replace("VERB", "create"),
        )
        == []
    )
    assert of_right("{{ .Values.login }}", values="login: settingz") == []
    job = ARGUMENTS.replace("KIND", "batch/v1\nkind: Job").replace("made", "release-name-x")
    assert of_right("release-name-x", others=job) == []
    custom = "\n---\napiVersion: example.com/v1\nkind: Database\nmetadata: {name: release-name}\n"
    assert of_right("release-name-x", others=custom) == []
    named = custom.replace("release-name", "vault") + "spec: {secretName: release-name-x}\n"
    assert of_right("release-name-x", "secrets", others=named) == []
    assert len(of_right("release-name-x", others=named)) == 1
    assert (
        of_right(
            "default",
            "serviceaccounts",
            others="""
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: defaults}
""",
        )
        == []
    )
