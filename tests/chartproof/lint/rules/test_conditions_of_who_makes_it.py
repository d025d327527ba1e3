"""Conditions about what others make: controllers, operators, programs, and Kubernetes itself."""

import pytest

from chartproof.chart.findings import Severity
from tests.support.inline import found_in, messages

NAMED = "reference-names-an-object"
POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec: {containers: [{name: main, image: main:1, envFrom: [ASKED], env: [ENVIRONMENT]}]}
"""


def of_secret(name: str, others: str = "", environment: str = "") -> list[tuple[Severity, str]]:
    """Return severity and message of what is said of a pod that asks for a Secret."""
    pod = POD.replace("ASKED", f"{{secretRef: {{name: {name}}}}}")
    found = found_in(NAMED, pod.replace("ENVIRONMENT", environment) + others)
    return [(finding.severity, finding.message) for finding in found]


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
    assert len(found_in(NAMED, INGRESS.replace("ANNOTATION", annotation))) == count


ROLE = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: maker}
rules: [{apiGroups: [""], resources: [RESOURCE], verbs: [VERB]}]
"""
TOLD = "{name: CREDENTIALS, value: login}"


@pytest.mark.parametrize(
    ("resource", "verb", "count"),
    [("secrets", "create", 0), ("secrets", "get", 1), ("configmaps", "create", 1)],
)
def test_pod_with_create_permission_provides_secret_named_in_env(
    resource: str, verb: str, count: int
) -> None:
    role = ROLE.replace("RESOURCE", resource).replace("VERB", verb)
    assert len(of_secret("login", role, TOLD)) == count
    assert len(of_secret("login", role)) == 1


CUSTOM = """
---
apiVersion: API
kind: KIND
metadata: {METADATA}
"""
LEFT = [("note", "Secret db-app may be created by the operator of KIND db")]
ASKED_OF_NOBODY = [("error", "the chart renders no Secret 'db-app'")]


@pytest.mark.parametrize(
    ("api", "kind", "metadata", "reported"),
    [
        ("postgresql.cnpg.io/v1", "Cluster", "name: db", LEFT),
        ("postgresql.cnpg.io/v1", "Cluster", "name: dbx", ASKED_OF_NOBODY),
        ("postgresql.cnpg.io/v1", "Cluster", "generateName: db", ASKED_OF_NOBODY),
        ("monitoring.coreos.com/v1", "Prometheus", "name: db", LEFT),
        ("monitoring.coreos.com/v1", "ServiceMonitor", "name: db", ASKED_OF_NOBODY),
        ("apps/v1", "Deployment", "name: db", ASKED_OF_NOBODY),
        ("extensions/v1beta1", "Ingress", "name: db", ASKED_OF_NOBODY),
        ("app/v1", "Deployment", "name: db", ASKED_OF_NOBODY),
    ],
)
def test_name_with_custom_resource_prefix_may_come_from_operator(
    api: str, kind: str, metadata: str, reported: list[tuple[str, str]]
) -> None:
    custom = CUSTOM.replace("API", api).replace("KIND", kind).replace("METADATA", metadata)
    assert of_secret("db-app", custom) == [
        (how, text.replace("KIND", kind)) for how, text in reported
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
    custom = CUSTOM.replace("API", api).replace("KIND", "Source").replace("METADATA", "name: vault")
    custom += f"spec: {{{spec}}}\n"
    ((reported, _),) = of_secret("login", custom)
    assert reported == severity


def test_service_in_custom_resource_spec_must_be_rendered() -> None:
    route = CUSTOM.replace("API", "route.openshift.io/v1").replace("KIND", "Route")
    named = route.replace("METADATA", "name: front") + "spec: {to: {kind: Service, name: wbe}}\n"
    backend = "spec: {defaultBackend: {service: {name: wbe, port: {number: 80}}}}\n"
    ingress = "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\n"
    assert messages(found_in(NAMED, named + ingress + backend)) == [
        "the chart renders no Service 'wbe'"
    ]


WORKLOAD = """
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: []}}
---
apiVersion: v1
kind: Service
metadata: {name: first}
spec: {selector: {LABEL: VALUE}}
"""


@pytest.mark.parametrize(
    ("label", "value", "count"),
    [
        ("statefulset.kubernetes.io/pod-name", "db-0", 0),
        ("statefulset.kubernetes.io/pod-name", "db-first", 1),
        ("statefulset.kubernetes.io/pod-name", "other-0", 1),
        ("apps.kubernetes.io/pod-index", '"1"', 0),
        ("job-name", "db", 1),
    ],
)
def test_selector_on_injected_label_must_match_its_value(
    label: str, value: str, count: int
) -> None:
    template = WORKLOAD.replace("LABEL", label).replace("VALUE", value)
    assert len(found_in("service-selects-pods", template)) == count


PROBED = """
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - name: main
      image: main:1
      ports: [{containerPort: 8080}]
      readinessProbe: {tcpSocket: {port: 9090}}
"""


@pytest.mark.parametrize(
    ("values", "count"),
    [
        ("readinessProbe: {tcpSocket: {port: 9090}}", 0),
        ("web: {startup_Probes: {port: '9090'}}", 0),
        ("readinessProbe: {tcpSocket: {port: 9091}}", 1),
        ("web: {port: 9090}", 1),
        ("{readinessProbe: {tcpSocket: {}}, port: 9090}", 1),
    ],
)
def test_probe_port_from_values_needs_no_container_port(values: str, count: int) -> None:
    found = found_in("probe-port-is-a-container-port", PROBED, values=values)
    assert len(found) == count


@pytest.mark.parametrize(
    ("key", "value", "count"),
    [
        ("ETCD_INITIAL_CLUSTER_TOKEN", "etcd-of-shop", 0),
        ("initial-cluster-token", "etcd-of-shop", 0),
        ("CLUSTER_TOKEN_SECRET", "etcd-of-shop", 1),
        ("login.token", "token", 0),
        ("token", "token", 0),
        ("token", "f3a9c27e", 1),
    ],
)
def test_token_that_is_an_identifier_gets_no_warning(key: str, value: str, count: int) -> None:
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {{{key}: {value}}}\n"
    findings = found_in("config-map-holds-no-secret", settings)
    assert sum(finding.severity is Severity.WARNING for finding in findings) == count


DEPLOYMENT = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchExpressions: [EXPRESSION]}
  template: {metadata: {labels: {app: other}}, spec: {containers: []}}
"""


@pytest.mark.parametrize(
    ("expression", "required"),
    [
        ("{key: app, operator: In, values: [web, 7]}", "app In web, 7"),
        ("{key: tier, operator: Exists}", "tier Exists"),
        ("{key: tier, operator: In, values: web}", "tier In"),
    ],
)
def test_unsatisfied_match_expression_lists_its_values(expression: str, required: str) -> None:
    found = found_in("selector-matches-its-pods", DEPLOYMENT.replace("EXPRESSION", expression))
    reported = f"the selector requires {required}, which the pods' labels do not match"
    assert messages(found) == [reported]


POLICY = """
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {matchLabels: LABELS}}
"""


@pytest.mark.parametrize(
    ("labels", "severity"),
    [
        ("{app: wbe}", "error"),
        ("{app: wbe, tier: front}", "note"),
        ("{app: other-thing}", "note"),
    ],
)
def test_selector_of_runtime_pods_is_an_error_only_for_one_misspelled_label(
    labels: str, severity: str
) -> None:
    maker = ROLE.replace("RESOURCE", "pods").replace("VERB", "create")
    pod = POD.replace("ASKED", "").replace("ENVIRONMENT", "")
    (finding,) = found_in("policy-selects-pods", pod + maker + POLICY.replace("LABELS", labels))
    assert finding.severity == severity


SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {selector: LABELS}
"""
BUDGET = """
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec: {selector: {matchLabels: LABELS}}
"""


@pytest.mark.parametrize(
    ("labels", "pods", "severity"),
    [
        ("{cnpg.io/cluster: db}", "", "note"),
        ("{cnpg.io/cluster: other}", "", "error"),
        ("{operator.prometheus.io/name: db}", "{app.kubernetes.io/name: web}", "note"),
        ("{app: db, role: primary}", "{app: web}", "note"),
        ("{app: db-web, tier: other}", "{app: db-web}", "error"),
        ("{app: db-wbe}", "{app: db-web}", "error"),
    ],
)
@pytest.mark.parametrize(
    ("rule", "selecting"), [("service-selects-pods", SERVICE), ("policy-selects-pods", BUDGET)]
)
def test_pods_with_the_name_of_a_custom_resource_in_a_label_are_left_to_its_operator(
    rule: str, selecting: str, labels: str, pods: str, severity: str
) -> None:
    cluster = CUSTOM.replace("API", "postgresql.cnpg.io/v1").replace("KIND", "Cluster")
    pod = POD.replace("ASKED", "").replace("ENVIRONMENT", "").replace("{app: web}", pods)
    template = cluster.replace("METADATA", "name: db") + selecting.replace("LABELS", labels)
    (finding,) = found_in(rule, template + (pod if pods else ""))
    assert finding.severity == severity
    assert (severity == "note") == finding.message.endswith(
        "may be created by the operator of Cluster db"
    )
