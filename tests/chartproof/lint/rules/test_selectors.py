"""Selectors of workloads, Services, policies and scheduling terms."""

import pytest

from chartproof.chart.rendering.render import render
from chartproof.lint.findings import Severity
from chartproof.lint.rules import RULES
from tests.support.charts import chart
from tests.support.findings import found, location_of
from tests.support.inline import found_in, messages

PEER_RULE = "policy-peer-selects-pods"
SPREAD_RULE = "spread-counts-its-own-pods"


def test_selector_not_matching_own_pods_is_reported() -> None:
    other_value, other_label, no_labels = found(
        "selector-matches-its-pods", "selector-matches-its-pods/bad"
    )
    app = "spec.selector.matchLabels.app"
    assert location_of(other_value) == (8, "Deployment/other-value", app)
    assert other_value.message == "the selector requires app=web, but the pods have app=wbe"
    assert location_of(other_label) == (
        26,
        "StatefulSet/other-label",
        "spec.selector.matchLabels.component",
    )
    assert other_label.hint == "componnet"
    assert location_of(no_labels) == (43, "DaemonSet/no-labels", app)
    assert no_labels.message.endswith("but the pods have no such label")


def test_service_without_pods_is_reported_with_mismatched_label() -> None:
    findings = found("service-selects-pods", "service-selects-pods/bad")
    assert [location_of(finding) for finding in findings] == [
        (30, "Service/other-value", "spec.selector"),
        (41, "Service/one-label-too-many", "spec.selector"),
        (54, "Service/other-namespace", "spec.selector"),
        (65, "Service/pod-of-no-stateful-set", "spec.selector"),
    ]
    assert [finding.message.partition(": ")[2] for finding in findings] == [
        "it requires app=wbe, but the pods of Deployment/release-name-web have app=web",
        "it requires release=release-name, but "
        "the pods of Deployment/release-name-web have no release",
        "there are no pods in namespace elsewhere",
        "it requires statefulset.kubernetes.io/pod-name=release-name-web-0, but "
        "the pods of Deployment/release-name-web have no statefulset.kubernetes.io/pod-name",
    ]


def test_selector_of_runtime_pods_is_a_note_unless_misspelled() -> None:
    release = render(chart("pods-made-at-run-time"))
    (policy,) = RULES["policy-selects-pods"].findings(release)
    (service,) = RULES["service-selects-pods"].findings(release)
    assert (policy.severity, service.severity) == (Severity.NOTE, Severity.ERROR)


def test_stateful_set_without_pod_dns_is_reported() -> None:
    findings = found("stateful-set-service-is-headless", "stateful-set-service-is-headless/bad")
    assert [(finding.object, finding.severity) for finding in findings] == [
        ("StatefulSet/release-name-apart", Severity.WARNING),
        ("StatefulSet/release-name-open", Severity.WARNING),
    ]
    assert "requires app=open, which the pods do not have" in findings[0].message
    assert "is not headless" in findings[1].message


def test_policy_without_pods_is_reported_with_mismatched_label() -> None:
    findings = found("policy-selects-pods", "policy-selects-pods/bad")
    assert [location_of(finding) for finding in findings] == [
        (25, "PodDisruptionBudget/other-value", "spec.selector"),
        (34, "NetworkPolicy/by-expression", "spec.podSelector"),
        (48, "NetworkPolicy/elsewhere", "spec.podSelector"),
    ]
    assert [finding.message.partition(": ")[2] for finding in findings] == [
        "it requires app=wbe, but the pods of Deployment/release-name-web have app=web",
        "the pods of Deployment/release-name-web don't satisfy its matchExpressions",
        "there are no pods in namespace elsewhere",
    ]


def test_overlapping_selectors_are_reported_once_per_pair() -> None:
    findings = found("selectors-do-not-overlap", "selectors-do-not-overlap/bad")
    assert [location_of(finding) for finding in findings] == [
        # No line, because a loop in the same template could also have rendered this selector.
        (None, "DaemonSet/wide", "spec.selector"),
        (8, "Deployment/web", "spec.selector"),
    ]
    message = "the selector matches the pods of StatefulSet/release-name-worker as well"
    assert {finding.message for finding in findings} == {message}


def test_spread_rule_without_own_pods_is_reported_with_mismatched_label() -> None:
    findings = found("spread-counts-its-own-pods", "spread-counts-its-own-pods/bad")
    who = "the pods of Deployment/release-name-web"
    assert [finding.message for finding in findings] == [
        f"the constraint does not count its own pods: it requires app=wbe, but {who} have app=web",
        f"the term selects no pod of the release: it requires component=web, but "
        f"{who} have no component",
        f"the term selects no pod of the release: {who} don't satisfy its matchExpressions",
    ]
    assert {finding.severity for finding in findings} == {Severity.WARNING}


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
EXPRESSION_POLICY = """
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {matchExpressions: [EXPRESSION]}}
"""


@pytest.mark.parametrize(
    ("expression", "count"),
    [
        ("{key: app, operator: Exists}", 0),
        ("{key: tier, operator: Exists}", 1),
        ("{key: tier, operator: DoesNotExist}", 0),
        ("{key: app, operator: DoesNotExist}", 1),
        ("{key: app, operator: In, values: [web]}", 0),
        ("{key: app, operator: In, values: 7}", 1),
        ("{key: app, operator: NotIn, values: [web]}", 1),
        ("{key: app, operator: NotIn, values: 7}", 0),
        ("{key: app, operator: IsIn, values: [web]}", 1),
    ],
)
def test_match_expressions_follow_kubernetes_semantics(expression: str, count: int) -> None:
    policy = EXPRESSION_POLICY.replace("EXPRESSION", expression)
    assert len(found_in("policy-selects-pods", RELEASE_POD + policy)) == count


RELEASE_SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: release-name-web, labels: {app: web}}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
"""


def test_pods_of_custom_workloads_are_selected() -> None:
    rollout = """
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: web}
spec: {template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: "a:1"}]}}}
"""
    assert found_in("service-selects-pods", RELEASE_SERVICE + rollout) == []
    assert found_in("service-selects-pods", RELEASE_SERVICE + rollout.replace("app: web", "app: x"))


POLICY = """
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
"""


def test_policy_in_system_namespace_is_ignored() -> None:
    policy = POLICY.replace("name: web", "name: web, namespace: NAMESPACE")
    counts = {
        namespace: len(found_in("policy-selects-pods", policy.replace("NAMESPACE", namespace)))
        for namespace in ("default", "kube-system", "kube-public")
    }
    assert counts == {"default": 1, "kube-system": 0, "kube-public": 0}


POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: default, labels: {app: web}}
spec:
  containers:
    - name: main
      image: main:1
      env: []
      ports: [{name: http, containerPort: 8080}]
"""


def check_peer(peer: str, others: str = "", policy: str = POLICY) -> list[tuple[str, str]]:
    """Return each severity and message for a policy's ingress peer."""
    found = found_in(PEER_RULE, POD + others + policy + f"  ingress: [{{from: [{peer}]}}]\n")
    return [(finding.severity, finding.message) for finding in found]


RELEASE_PEER = "{podSelector: {matchLabels: {app: other, instance: release-name}}}"
FOREIGN_PEER = "{podSelector: {matchLabels: {app: prometheus}}}"


def test_unmatched_peer_is_a_warning_only_with_release_name() -> None:
    (own,), (other,) = check_peer(RELEASE_PEER), check_peer(FOREIGN_PEER)
    assert (own[0], other[0]) == ("warning", "note")
    assert other[1] == (
        "the peer selects no pod of the release: it requires app=prometheus, but "
        "the pods of Pod/web have app=web"
    )


POD_CREATING_ROLE = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: maker}
rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]
"""


def test_unmatched_peer_is_a_note_if_a_role_can_create_pods() -> None:
    ((severity, _),) = check_peer(RELEASE_PEER, POD_CREATING_ROLE)
    assert severity == "note"


@pytest.mark.parametrize("permission", ["resources: [events]", 'nonResourceURLs: ["/"]'])
def test_unmatched_peer_is_a_warning_if_no_role_can_create_pods(permission: str) -> None:
    ((severity, _),) = check_peer(
        RELEASE_PEER, POD_CREATING_ROLE.replace("resources: [pods]", permission)
    )
    assert severity == "warning"


@pytest.mark.parametrize(
    "peer",
    [
        "{podSelector: {matchLabels: {app: web}}}",
        "{podSelector: {}}",
        "{ipBlock: {cidr: 10.0.0.0/8}}",
        "{namespaceSelector: {}, podSelector: {matchLabels: {instance: release-name}}}",
    ],
)
def test_peer_that_matches_or_may_be_external_is_accepted(peer: str) -> None:
    assert check_peer(peer) == []


POD_IN_OTHER_NAMESPACE = POD.replace("namespace: default", "namespace: elsewhere")


def test_peer_is_looked_up_in_policy_namespace() -> None:
    own = "{podSelector: {matchLabels: {app: db}}}"
    database = POD.replace("web", "db")
    assert check_peer(own, database) == []
    assert len(check_peer(own, POD_IN_OTHER_NAMESPACE.replace("web", "db"))) == 1
    system = POLICY.replace("name: web", "name: web, namespace: kube-system")
    assert check_peer(own, policy=system) == []


TERM = """
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector: SELECTOR
"""
DATABASE_SELECTOR = "{matchLabels: {app: db}}"


def check_anti_affinity(selector: str, *, where: str = "", others: str = "") -> list[str]:
    """Return the messages about a pod with this anti-affinity selector."""
    term = TERM.replace("SELECTOR", selector) + (f"          {where}\n" if where else "")
    return messages(found_in(SPREAD_RULE, POD + term + others))


def test_affinity_term_does_not_match_pods_in_other_namespaces() -> None:
    database = POD.replace("web", "db")
    assert check_anti_affinity(DATABASE_SELECTOR, others=database) == []
    moved = POD_IN_OTHER_NAMESPACE.replace("web", "db")
    (message,) = check_anti_affinity(DATABASE_SELECTOR, others=moved)
    assert message.startswith("the term selects no pod of the release: it requires app=db")


@pytest.mark.parametrize(
    "where",
    [
        "namespaces: [elsewhere]",
        "namespaceSelector: {matchLabels: {team: data}}",
        "namespaceSelector: {}",
    ],
)
def test_affinity_term_for_named_namespaces_is_ignored(where: str) -> None:
    assert len(check_anti_affinity(DATABASE_SELECTOR)) == 1
    assert check_anti_affinity(DATABASE_SELECTOR, where=where) == []


@pytest.mark.parametrize("selector", ["{}", "{matchLabels: {}, matchExpressions: []}", "null"])
def test_empty_spread_selector_matches_own_pod(selector: str) -> None:
    assert check_anti_affinity(selector) == []


STATEFUL_SET_AND_SERVICE = """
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
    template = STATEFUL_SET_AND_SERVICE.replace("LABEL", label).replace("VALUE", value)
    assert len(found_in("service-selects-pods", template)) == count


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


CONFIGURABLE_POD = """
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec: {containers: [{name: main, image: main:1, envFrom: [ASKED], env: [ENVIRONMENT]}]}
"""
ROLE = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: maker}
rules: [{apiGroups: [""], resources: [RESOURCE], verbs: [VERB]}]
"""
LABEL_POLICY = """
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
    role = ROLE.replace("RESOURCE", "pods").replace("VERB", "create")
    pod = CONFIGURABLE_POD.replace("ASKED", "").replace("ENVIRONMENT", "")
    (finding,) = found_in(
        "policy-selects-pods", pod + role + LABEL_POLICY.replace("LABELS", labels)
    )
    assert finding.severity == severity


CUSTOM_RESOURCE = """
---
apiVersion: API
kind: KIND
metadata: {METADATA}
"""
LABEL_SERVICE = """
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
        ("{cnpg.io/cluster: other}", "", "warning"),
        ("{cnpg.io/cluster: other}", "{app: web}", "error"),
        ("{operator.prometheus.io/name: db}", "{app.kubernetes.io/name: web}", "note"),
        ("{app: db, role: primary}", "{app: web}", "note"),
        ("{app: db-web, tier: other}", "{app: db-web}", "error"),
        ("{app: db-wbe}", "{app: db-web}", "error"),
    ],
)
@pytest.mark.parametrize(
    ("rule", "selecting"),
    [("service-selects-pods", LABEL_SERVICE), ("policy-selects-pods", BUDGET)],
)
def test_selector_naming_a_custom_resource_is_a_note(
    rule: str, selecting: str, labels: str, pods: str, severity: str
) -> None:
    cluster = CUSTOM_RESOURCE.replace("API", "postgresql.cnpg.io/v1").replace("KIND", "Cluster")
    pod = (
        CONFIGURABLE_POD.replace("ASKED", "").replace("ENVIRONMENT", "").replace("{app: web}", pods)
    )
    template = cluster.replace("METADATA", "name: db") + selecting.replace("LABELS", labels)
    (finding,) = found_in(rule, template + (pod if pods else ""))
    assert finding.severity == severity
    assert (severity == "note") == finding.message.endswith(
        "may be created by the operator of Cluster db"
    )


@pytest.mark.parametrize("rule", ["selector-matches-its-pods", "service-selects-pods"])
@pytest.mark.parametrize(("selector", "labels"), [("tier", "2024"), ("2024", "tier")])
def test_label_whose_key_is_a_number_does_not_crash_a_suggestion(
    rule: str, selector: str, labels: str
) -> None:
    template = f"""\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  selector:
    matchLabels: {{{selector}: web}}
  template:
    metadata:
      labels: {{{labels}: web}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec:
  selector: {{{selector}: web}}
"""

    (message,) = messages(found_in(rule, template))

    assert f"requires {selector}=web" in message
