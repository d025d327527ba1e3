"""References to other objects, their keys and their containers."""

from pathlib import Path

import pytest

from chartproof.chart.rendering.render import render
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES
from tests.support.findings import found, location_of
from tests.support.inline import found_in, messages, write_chart

OBJECT_RULE = "reference-names-an-object"


def test_reference_to_missing_object_is_reported() -> None:
    findings = found("reference-names-an-object", "reference-names-an-object/bad")
    assert [location_of(finding) for finding in findings] == [
        (29, "Pod/environment", "spec.containers[main].envFrom[0].configMapRef.name"),
        (34, "Pod/environment", "spec.containers[main].env[PASSWORD].valueFrom.secretKeyRef.name"),
        (47, "Pod/volumes", "spec.initContainers[first].envFrom[0].secretRef.name"),
        (54, "Pod/volumes", "spec.volumes[settings].configMap.name"),
        (59, "Pod/volumes", "spec.volumes[all].projected.sources[0].secret.name"),
        (72, "Pod/elsewhere", "spec.containers[main].envFrom[0].configMapRef.name"),
        (79, "Pod/fields", "spec.serviceAccountName"),
        (80, "Pod/fields", "spec.priorityClassName"),
        (82, "Pod/fields", "spec.imagePullSecrets[release-name-registry].name"),
        (89, "Pod/fields", "spec.volumes[data].persistentVolumeClaim.claimName"),
        (98, "Ingress/web", "spec.tls[0].secretName"),
        (106, "Ingress/web", "spec.rules[0].http.paths[0].backend.service.name"),
        (117, "ClusterRoleBinding/release-name", "roleRef.name"),
        (120, "ClusterRoleBinding/release-name", "subjects[release-name].name"),
        (132, "HorizontalPodAutoscaler/release-name", "spec.scaleTargetRef.name"),
        (140, "ScaledObject/release-name", "spec.scaleTargetRef.name"),
        (144, "ScaledObject/release-name", "spec.triggers[0].authenticationRef.name"),
        (151, "ServiceAccount/puller", "imagePullSecrets[release-name-typo].name"),
        (153, "ServiceAccount/puller", "secrets[release-name-token].name"),
        (160, "StatefulSet/alone", "spec.serviceName"),
    ]
    assert {finding.severity for finding in findings[:-2]} == {Severity.ERROR}
    assert {finding.severity for finding in findings[-2:]} == {Severity.WARNING}
    assert findings[0].hint == "release-name-settings"
    assert findings[5].message.endswith("in namespace elsewhere")


def test_external_object_is_a_note_that_names_its_value() -> None:
    notes = found("reference-names-an-object", "reference-names-an-object/good")
    assert {note.severity for note in notes} == {Severity.NOTE}
    assert [note.message.removesuffix(": it must exist before you install") for note in notes] == [
        "Secret made-elsewhere comes from the values (existingSecret)",
        "StorageClass fast belongs to the cluster",
        "ServiceAccount prometheus belongs to monitoring",
        "IngressClass nginx belongs to the cluster",
        "ClusterIssuer letters belongs to the cluster",
        "Secret default-made-elsewhere comes from the values (byTemplate)",
        "Role extension-apiserver-authentication-reader belongs to kube-system",
        "Secret listed-elsewhere comes from the values (listed[0].secret)",
        "ServiceAccount release-name-daemon-collector may be created by the operator of Collector "
        "release-name-daemon",
    ]


def test_missing_object_named_by_tpl_default_is_an_error() -> None:
    rule, of_release = "reference-names-an-object", "{{ .Release.Name }}-made-elsewhere"
    notes = found(rule, f"{rule}/good", {"byTemplate": of_release})
    assert any(note.message.startswith("Secret release-name-made-elsewhere") for note in notes)
    assert "the chart renders no Secret 'release-name-typo'" in {
        finding.message for finding in found(rule, f"{rule}/bad")
    }


def test_reference_to_missing_key_is_reported() -> None:
    findings = found("reference-names-a-key", "reference-names-a-key/bad")
    assert [location_of(finding) for finding in findings] == [
        (32, "Pod/environment", "spec.containers[main].env[COLOUR].valueFrom.configMapKeyRef.key"),
        (37, "Pod/environment", "spec.containers[main].env[PASSWORD].valueFrom.secretKeyRef.key"),
        (58, "Pod/volumes", "spec.volumes[login].secret.items[0].key"),
        (66, "Pod/volumes", "spec.volumes[all].projected.sources[0].configMap.items[0].key"),
        (75, "Ingress/release-name", "spec.tls[0].secretName"),
        (75, "Ingress/release-name", "spec.tls[0].secretName"),
        (85, "TriggerAuthentication/release-name", "spec.secretTargetRef[release-name-login].key"),
        (97, "PodMonitor/release-name", "spec.podMetricsEndpoints[0].basicAuth.username.key"),
    ]
    assert [finding.hint for finding in findings[:4]] == ["colour", None, "username", "logo"]
    assert findings[0].message == (
        "ConfigMap release-name-settings has no key 'color', it has colour, logo"
    )


def test_reference_to_missing_container_is_reported() -> None:
    findings = found("container-is-in-the-pod", "container-is-in-the-pod/bad")
    assert [(finding.line, finding.object, finding.hint) for finding in findings] == [
        (14, "Deployment/release-name", "web"),
        (26, "HorizontalPodAutoscaler/release-name", None),
        (36, "VerticalPodAutoscaler/release-name", "proxy"),
    ]
    assert findings[1].message == (
        "the pods of Deployment/release-name have no container 'app', they have web, proxy"
    )


RELEASE_POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: release-name-web, labels: {app: web}}
spec:
  containers:
    - name: main
      image: main:1
      ports: [{name: http, containerPort: 8080}]
"""
SETTINGS = """
---
apiVersion: v1
kind: ConfigMap
metadata: {name: release-name-settings, namespace: NAMESPACE}
"""
MISSPELLED_REFERENCE = (
    RELEASE_POD + "      envFrom: [{configMapRef: {name: release-name-setings}}]\n"
)


def test_name_hint_comes_only_from_the_same_namespace() -> None:
    (near,) = found_in(OBJECT_RULE, MISSPELLED_REFERENCE + SETTINGS.replace("NAMESPACE", "default"))
    (far,) = found_in(
        OBJECT_RULE, MISSPELLED_REFERENCE + SETTINGS.replace("NAMESPACE", "elsewhere")
    )
    assert (near.hint, far.hint) == ("release-name-settings", None)


def test_key_of_empty_config_map_is_reported() -> None:
    pod_with_env = """
      env:
        - {name: A, valueFrom: {configMapKeyRef: {name: release-name-settings, key: a}}}
"""
    (finding,) = found_in(
        "reference-names-a-key",
        RELEASE_POD + pod_with_env + SETTINGS.replace("NAMESPACE", "default"),
    )
    assert finding.message == "ConfigMap release-name-settings has no key 'a', it has none"


SECRET_POD = """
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


def check_secret_reference(name: str, values: str = "", *others: str) -> list[Finding]:
    """Return the findings for a pod that refers to this Secret."""
    return found_in(OBJECT_RULE, SECRET_POD.replace("NAME", name) + "".join(others), values=values)


@pytest.mark.parametrize(
    ("name", "values", "origin"),
    [
        ("{{ .Values.login }}", "login: theirs", "login"),
        ("{{ .Values.login }}-db", "login: theirs-db", None),
        ("{{ .Values.login }}-db", "{login: theirs, note: theirs-db}", None),
        ("{{ index .Values.logins 1 }}", "logins: [ours, theirs]", "logins[1]"),
        ("{{ (index .Values.logins 0).name }}", "logins: [{name: theirs}]", "logins[0].name"),
        ("{{ tpl .Values.login . }}", "login: '{{ .Release.Namespace }}-db'", "login"),
        ("theirs", "login: theirs", None),
        ("{{ .Values.login }}", "login: release-name-db", "login"),
        ("{{ .Release.Name }}-db", "login: release-name-db", None),
        ("{{ tpl .Values.login . }}", "login: '{{ .Release.Name }}-db'", None),
    ],
)
def test_name_is_traced_to_the_value_that_changes_it(
    name: str, values: str, origin: str | None
) -> None:
    (finding,) = check_secret_reference(name, values)
    if origin is None:
        assert finding.message.startswith("the chart renders no Secret")
    else:
        assert finding.severity is Severity.NOTE
        assert f"comes from the values ({origin})" in finding.message


@pytest.mark.parametrize("values", ["login: ''", "login: '{{ print }}'"], ids=["text", "template"])
def test_empty_name_has_no_origin(values: str) -> None:
    (finding,) = check_secret_reference("{{ tpl .Values.login . | quote }}", values)
    assert finding.severity is Severity.ERROR
    assert finding.message == "the chart renders no Secret ''"


@pytest.mark.parametrize("key", ["nameOverride", "fullnameOverride"])
def test_name_of_the_charts_own_objects_is_no_origin(key: str) -> None:
    (finding,) = check_secret_reference(f"{{{{ .Values.{key} }}}}", f"{key}: ours")
    assert finding.severity is Severity.ERROR


BINDING = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: NAME}
"""


@pytest.mark.parametrize("name", ["system:auth-delegator", "view", "cluster-admin"])
def test_built_in_cluster_role_need_not_be_rendered(name: str) -> None:
    assert found_in(OBJECT_RULE, BINDING.replace("NAME", name)) == []


@pytest.mark.parametrize(
    ("name", "severity"),
    [("cluster-monitoring-view", "note"), ("shop-reader", "warning"), ("release-name-a", "error")],
)
def test_missing_cluster_role_is_a_note_unless_it_is_named_after_the_chart_or_release(
    name: str, severity: str
) -> None:
    (finding,) = found_in(OBJECT_RULE, BINDING.replace("NAME", name))
    assert finding.severity == severity


WORKLOAD_WITH_ARGS = """
---
apiVersion: KIND
metadata: {name: other}
spec: {template: {spec: {containers: [{name: main, image: main:1, args: [--secret=made]}]}}}
"""


@pytest.mark.parametrize(
    ("kind", "count"), [("batch/v1\nkind: Job", 0), ("apps/v1\nkind: Deployment", 1)]
)
def test_only_a_job_may_create_objects_named_in_its_arguments(kind: str, count: int) -> None:
    assert (
        len(check_secret_reference("made", "", WORKLOAD_WITH_ARGS.replace("KIND", kind))) == count
    )


EXTERNAL_SECRET = """
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata: {name: from-vault}
spec: {TARGET}
"""


def test_external_secret_creates_secret_with_target_name_or_own_name() -> None:
    named = EXTERNAL_SECRET.replace("TARGET", "target: {name: login}")
    unnamed = EXTERNAL_SECRET.replace("TARGET", "")
    assert (
        check_secret_reference("login", "", named)
        == check_secret_reference("from-vault", "", unnamed)
        == []
    )
    assert (
        len(check_secret_reference("from-vault", "", named))
        == len(check_secret_reference("login", "", unnamed))
        == 1
    )


CREATING_ROLE = """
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
    role = CREATING_ROLE.replace("RESOURCE", resource).replace("VERB", verb)
    assert len(check_secret_reference("made", "", role)) == count


INGRESS = """
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, annotations: {ANNOTATION: letsencrypt}}
spec: {tls: [{secretName: web-tls}], rules: []}
"""


@pytest.mark.parametrize(
    ("annotation", "count"),
    [
        ("cert-manager.io/issuer", 0),
        ("cert-manager.io/cluster-issuer", 0),
        ("kubernetes.io/tls-acme", 0),
        ("cert-manager.io/revision-history-limit", 1),
    ],
)
def test_issuer_annotation_provides_the_ingress_tls_secret(annotation: str, count: int) -> None:
    assert len(found_in(OBJECT_RULE, INGRESS.replace("ANNOTATION", annotation))) == count


CONFIGURABLE_POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec: {containers: [{name: main, image: main:1, envFrom: [ASKED], env: [ENVIRONMENT]}]}
"""


def check_secret(name: str, others: str = "", environment: str = "") -> list[tuple[Severity, str]]:
    """Return each severity and message for a pod that refers to this Secret."""
    pod = CONFIGURABLE_POD.replace("ASKED", f"{{secretRef: {{name: {name}}}}}")
    found = found_in(OBJECT_RULE, pod.replace("ENVIRONMENT", environment) + others)
    return [(finding.severity, finding.message) for finding in found]


ROLE = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: maker}
rules: [{apiGroups: [""], resources: [RESOURCE], verbs: [VERB]}]
"""
CREDENTIALS_VARIABLE = "{name: CREDENTIALS, value: login}"


@pytest.mark.parametrize(
    ("resource", "verb", "count"),
    [("secrets", "create", 0), ("secrets", "get", 1), ("configmaps", "create", 1)],
)
def test_pod_with_create_permission_provides_secret_named_in_env(
    resource: str, verb: str, count: int
) -> None:
    role = ROLE.replace("RESOURCE", resource).replace("VERB", verb)
    assert len(check_secret("login", role, CREDENTIALS_VARIABLE)) == count
    assert len(check_secret("login", role)) == 1


CUSTOM_RESOURCE = """
---
apiVersion: API
kind: KIND
metadata: {METADATA}
"""
OPERATOR_NOTE = [("note", "Secret db-app may be created by the operator of KIND db")]
NOT_RENDERED = [("note", "the chart renders no Secret 'db-app'")]


@pytest.mark.parametrize(
    ("api", "kind", "metadata", "reported"),
    [
        ("postgresql.cnpg.io/v1", "Cluster", "name: db", OPERATOR_NOTE),
        ("postgresql.cnpg.io/v1", "Cluster", "name: dbx", NOT_RENDERED),
        ("postgresql.cnpg.io/v1", "Cluster", "generateName: db", NOT_RENDERED),
        ("monitoring.coreos.com/v1", "Prometheus", "name: db", OPERATOR_NOTE),
        ("monitoring.coreos.com/v1", "ServiceMonitor", "name: db", NOT_RENDERED),
        ("apps/v1", "Deployment", "name: db", NOT_RENDERED),
        ("extensions/v1beta1", "Ingress", "name: db", NOT_RENDERED),
        ("app/v1", "Deployment", "name: db", NOT_RENDERED),
    ],
)
def test_name_with_custom_resource_prefix_may_come_from_operator(
    api: str, kind: str, metadata: str, reported: list[tuple[str, str]]
) -> None:
    custom = CUSTOM_RESOURCE.replace("API", api).replace("KIND", kind).replace("METADATA", metadata)
    assert check_secret("db-app", custom) == [
        (severity, text.replace("KIND", kind)) for severity, text in reported
    ]


@pytest.mark.parametrize(
    ("api", "spec", "severity"),
    [
        ("secrets.hashicorp.com/v1beta1", "destination: {name: login, create: true}", "note"),
        ("rds.aws.crossplane.io/v1", "writeConnectionSecretToRef: {name: login}", "note"),
        ("secrets.infisical.com/v1", "managedKubeSecretReferences: [{secretName: login}]", "note"),
        ("secrets.hashicorp.com/v1beta1", "destination: {name: login-of-others}", "error"),
        ("monitoring.coreos.com/v1", "basicAuth: {username: {name: login}}", "error"),
    ],
)
def test_secret_in_custom_resource_spec_may_come_from_operator(
    api: str, spec: str, severity: str
) -> None:
    custom = (
        CUSTOM_RESOURCE.replace("API", api)
        .replace("KIND", "Source")
        .replace("METADATA", "name: vault")
    )
    custom += f"spec: {{{spec}}}\n".replace("login", "release-name-login")
    ((reported, _),) = check_secret("release-name-login", custom)
    assert reported == severity


def test_service_in_custom_resource_spec_must_be_rendered() -> None:
    route = CUSTOM_RESOURCE.replace("API", "route.openshift.io/v1").replace("KIND", "Route")
    named = route.replace("METADATA", "name: front") + "spec: {to: {kind: Service, name: wbe}}\n"
    backend = "spec: {defaultBackend: {service: {name: wbe, port: {number: 80}}}}\n"
    ingress = "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\n"
    assert messages(found_in(OBJECT_RULE, named + ingress + backend)) == [
        "the chart renders no Service 'wbe'"
    ]


ENV_FROM_POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {containers: [{name: main, image: main:1, envFrom: [ASKED]}]}
"""


def test_origin_is_found_when_another_candidate_breaks_the_render() -> None:
    guarded = '{{ if ne .Values.mode "theirs" }}{{ fail "unknown mode" }}{{ end }}'
    (finding,) = check_secret_reference(
        f"{guarded}{{{{ .Values.login }}}}", "{mode: theirs, login: theirs}"
    )
    assert finding.message == (
        "Secret theirs comes from the values (login): it must exist before you install"
    )


def test_multiline_value_is_not_an_origin() -> None:
    pod = ENV_FROM_POD.replace(
        "ASKED", "{secretRef: {{ tpl .Values.login . | fromYaml | toJson }}}"
    )
    values = "login: |-\n  optional: false\n  name: {{ .Chart.Name }}-db\n"
    (finding,) = found_in(OBJECT_RULE, pod, values=values)
    assert finding.message == "the chart renders no Secret 'shop-db'"


CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


def test_two_names_are_traced_to_their_own_values() -> None:
    pod = ENV_FROM_POD.replace(
        "ASKED", "{secretRef: {name: {{ .Values.a }}}}, {secretRef: {name: {{ .Values.b }}}}"
    )
    template = f"{pod}---\n{CONFIG_MAP}  sum: {{{{ cat .Values.a .Values.b | sha256sum }}}}\n"
    found = found_in(OBJECT_RULE, template, values="{a: theirs, b: ours}")
    assert [finding.message.partition(": it must")[0] for finding in found] == [
        "Secret theirs comes from the values (a)",
        "Secret ours comes from the values (b)",
    ]


def test_name_overwritten_by_template_has_no_origin(tmp_path: Path) -> None:
    sources = "{secretRef: {name: first}}, {secretRef: {name: {{ .Values.web.login }}}}"
    chart = write_chart(
        tmp_path,
        {
            "templates/all.yaml": ENV_FROM_POD.replace("ASKED", sources),
            "templates/first.yaml": "{{ $web := .Values.web }}"
            "{{ $_ := set $web `login` `theirs` }}",
            "values.yaml": "{web: {login: theirs-too}, other: first}\n",
        },
    )
    assert [finding.message for finding in RULES[OBJECT_RULE].findings(render(chart))] == [
        "the chart renders no Secret 'first'",
        "the chart renders no Secret 'theirs'",
    ]


ROUTES = "gateway.networking.k8s.io/v1"
TLS_LISTENER = "listeners: [{tls: {certificateRefs: [{name: web}]}}]"


def resource(api: str, kind: str, spec: str) -> str:
    return f"---\napiVersion: {api}\nkind: {kind}\nmetadata: {{name: a}}\nspec: {{{spec}}}\n"


@pytest.mark.parametrize(
    ("api", "kind", "spec", "missing"),
    [
        ("v1", "Pod", "containers: [], volumes: [{secret: {secretName: web}}]", "Secret"),
        (
            "v1",
            "Pod",
            "containers: [{envFrom: [{secretRef: {name: web, optional: false}}]}]",
            "Secret",
        ),
        (ROUTES, "Gateway", TLS_LISTENER, "Secret"),
        (ROUTES, "HTTPRoute", "parentRefs: [{name: web}]", "Gateway"),
        (ROUTES, "GRPCRoute", "rules: [{backendRefs: [{name: web}]}]", "Service"),
        (
            ROUTES,
            "HTTPRoute",
            "rules: [{filters: [{requestMirror: {backendRef: {name: web}}}]}]",
            "Service",
        ),
    ],
)
def test_missing_object_of_a_pod_gateway_or_route_is_reported(
    api: str, kind: str, spec: str, missing: str
) -> None:
    findings = found_in(OBJECT_RULE, resource(api, kind, spec))
    assert messages(findings) == [f"the chart renders no {missing} 'web'"]


def test_role_binding_to_a_missing_cluster_role_is_reported() -> None:
    binding = BINDING.replace("ClusterRoleBinding", "RoleBinding").replace("NAME", "release-name")
    assert messages(found_in(OBJECT_RULE, binding)) == [
        "the chart renders no ClusterRole 'release-name'"
    ]


@pytest.mark.parametrize(
    ("api", "kind", "spec"),
    [
        (ROUTES, "Gateway", TLS_LISTENER),
        (
            "monitoring.coreos.com/v1",
            "ServiceMonitor",
            "endpoints: [{basicAuth: {password: {name: web, key: tls.key}}}]",
        ),
        (
            "keda.sh/v1alpha1",
            "ScaledJob",
            "jobTargetRef: {template: {spec: {containers: [{name: a}], volumes: "
            "[{projected: {sources: [{secret: {name: web, items: [{key: tls.key}]}}]}}]}}}",
        ),
    ],
)
def test_missing_key_of_a_custom_resource_is_reported(api: str, kind: str, spec: str) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: web}\nstringData: {tls.crt: a}\n"
    findings = found_in("reference-names-a-key", secret + resource(api, kind, spec))
    assert messages(findings) == ["Secret web has no key 'tls.key', it has tls.crt"]
