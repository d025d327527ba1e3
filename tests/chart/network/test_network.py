"""Network policies, the Ingress and the HTTPRoute."""

from typing import Any

import pytest

from chartproof import Release, ValuesError
from chartproof.kubernetes.selectors import matches
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec, variables

Labels = dict[str, str]

CLOSED = {"networkPolicy": {"enabled": True}}
EXTERNAL = {"broker": {"enabled": False}, "externalBroker": {"existingSecret": "app"}}
SHARED = {
    "broker": {"enabled": False},
    "externalBroker": {"existingSecret": "app", "management": {"existingSecret": "deployer"}},
}
NAMESPACE = "kubernetes.io/metadata.name"
DNS = {53, 5353}
BETWEEN_BROKERS = {4369, 25672, *range(6000, 6501), *range(35672, 35683)}


@pytest.fixture
def render(render: Render) -> Render:
    """Render with a worker image, so that the workers need no package index."""
    image = {"workerDefaults": {"image": {"registry": "example.com"}}}
    return lambda values=None, **options: render(image | (values or {}), **options)


def peer(namespace: str) -> dict[str, Any]:
    """Return a peer: all pods of a namespace."""
    return {"namespaceSelector": {"matchLabels": {NAMESPACE: namespace}}}


def pods(release: Release) -> dict[str, Labels]:
    """Return the labels of the release's pods by component."""
    found: dict[str, Labels] = {}
    for manifest in release.of_kind("Deployment", "StatefulSet", "CronJob", "Job", "Pod"):
        made = manifest.body["spec"].get("jobTemplate", manifest.body)
        made = made["spec"].get("template", made)
        labels = made["metadata"]["labels"]
        found[labels["app.kubernetes.io/component"]] = labels
    return found


def ports_open(release: Release, way: str, pod: Labels, other: Labels | str) -> set[int]:
    """Return the ports that the policies open between a pod and another.

    `way` is ingress or egress. The other pod is given by its labels if it is in the release, or
    else by the name of its namespace.
    """
    found: set[int] = set()
    for policy in release.of_kind("NetworkPolicy"):
        spec = policy.body["spec"]
        if not matches(spec["podSelector"], pod):
            continue
        for rule in spec.get(way, []):
            peers = rule.get("from" if way == "ingress" else "to")
            if not peers or any(_is_meant(peer, other) for peer in peers):
                for port in rule["ports"]:
                    found |= set(range(port["port"], port.get("endPort", port["port"]) + 1))
    return found


def reachable(release: Release, source: str, target: str) -> set[int]:
    """Return the ports on which one component reaches another. Both sides must allow a port."""
    here, there = pods(release)[source], pods(release)[target]
    out, into = (
        ports_open(release, "egress", here, there),
        ports_open(release, "ingress", there, here),
    )
    return out & into


def _is_meant(peer: dict[str, Any], other: Labels | str) -> bool:
    if isinstance(other, str):
        selector = peer.get("namespaceSelector")
        return selector is not None and matches(selector, {NAMESPACE: other})
    return "namespaceSelector" not in peer and matches(peer.get("podSelector", {}), other)


def test_defaults_create_no_network_policy(release: Release) -> None:
    assert release.of_kind("NetworkPolicy") == []


@pytest.mark.parametrize(("broker", "count"), [({}, 3), (SHARED, 2), (EXTERNAL, 1)])
def test_every_pod_has_one_policy_for_both_directions(
    render: Render, broker: dict[str, Any], count: int
) -> None:
    schedules = {"report": {"schedule": "0 * * * *", "queue": "test"}}
    release = render({**CLOSED, **broker, "schedules": schedules})
    policies = [policy.body["spec"] for policy in release.of_kind("NetworkPolicy")]

    assert len(policies) == count
    assert "schedule" in pods(release)
    for labels in pods(release).values():
        (policy,) = (each for each in policies if matches(each["podSelector"], labels))
        assert policy["policyTypes"] == ["Ingress", "Egress"]


def test_peer_of_extra_ports_reaches_nothing_without_such_ports(render: Render) -> None:
    release = render({"networkPolicy": {"enabled": True, "from": {"extraPorts": [peer("named")]}}})
    assert ports_open(release, "ingress", pods(release)["broker"], "named") == set()


@pytest.mark.parametrize("name", ["await", "broker", "doctor", "guard", "reconciler"])
def test_worker_named_like_a_pod_with_more_access_is_refused(render: Render, name: str) -> None:
    with pytest.raises(ValuesError, match=name):
        render({**CLOSED, "workers": {name: {"role": "consumer"}}})


def test_only_admin_pods_reach_the_management_api_of_a_shared_broker(render: Render) -> None:
    release = render({**CLOSED, **SHARED})
    allowed = {
        component
        for component, labels in pods(release).items()
        if 15672 in ports_open(release, "egress", labels, "platform")
    }
    assert allowed == {"await", "doctor", "guard", "reconciler"}


@pytest.mark.parametrize(("tls", "port"), [(False, 5672), (True, 5671)])
def test_workers_and_helm_test_reach_the_amqp_port(render: Render, tls: bool, port: int) -> None:
    workers = {"mails": {"role": "consumer"}}
    release = render({**CLOSED, "broker": {"tls": {"enabled": tls}}, "workers": workers})
    for name in ("producer", "consumer", "mails"):
        assert reachable(release, name, "broker") == {port}
    assert port in reachable(release, "test", "broker")


@pytest.mark.parametrize(("tls", "port"), [(False, 15672), (True, 15671)])
def test_reconciler_and_hooks_reach_the_management_api_but_workers_do_not(
    render: Render, tls: bool, port: int
) -> None:
    release = render({**CLOSED, "broker": {"tls": {"enabled": tls}}})
    for name in ("reconciler", "doctor", "guard"):
        assert port in reachable(release, name, "broker")
    for name in ("await", "doctor"):
        assert reachable(release, name, "reconciler") == {8080}
    assert not reachable(release, "producer", "reconciler")
    assert port not in reachable(release, "producer", "broker")


def test_plain_listeners_open_both_amqp_ports(render: Render) -> None:
    tls = {"enabled": True, "plainListeners": True}
    release = render({**CLOSED, "broker": {"tls": tls}})
    assert reachable(release, "producer", "broker") == {5671, 5672}


def test_brokers_reach_each_other_and_no_worker(render: Render) -> None:
    release = render({**CLOSED, "broker": {"replicas": 3}})
    assert reachable(release, "broker", "broker") == BETWEEN_BROKERS
    assert reachable(release, "broker", "producer") == set()
    assert reachable(release, "consumer", "producer") == set()


def test_pods_reach_only_dns_outside_the_release(render: Render) -> None:
    release = render(CLOSED)
    for labels in pods(release).values():
        assert ports_open(release, "egress", labels, "elsewhere") == DNS
        assert ports_open(release, "ingress", labels, "elsewhere") == set()


def test_listed_dns_peers_are_the_only_destinations_outside_the_release(render: Render) -> None:
    release = render({"networkPolicy": {"enabled": True, "dns": [peer("kube-system")]}})
    for labels in pods(release).values():
        assert ports_open(release, "egress", labels, "kube-system") == DNS
        assert ports_open(release, "egress", labels, "elsewhere") == set()


@pytest.mark.parametrize(
    ("way", "component", "port"),
    [
        ("amqp", "broker", 5672),
        ("management", "broker", 15672),
        ("metrics", "broker", 15692),
        ("metrics", "consumer", 8080),
        ("metrics", "reconciler", 8080),
        ("extraPorts", "broker", 1883),
    ],
)
def test_allowed_peer_reaches_only_the_port_it_is_listed_for(
    render: Render, way: str, component: str, port: int
) -> None:
    mqtt = {"plugins": ["rabbitmq_mqtt"], "extraPorts": [{"name": "mqtt", "port": 1883}]}
    policy = {"enabled": True, "from": {"extraPorts": [peer("devices")], way: [peer("named")]}}
    release = render({"broker": mqtt, "networkPolicy": policy})
    labels = pods(release)[component]
    assert ports_open(release, "ingress", labels, "named") == {port}
    assert ports_open(release, "ingress", labels, "another") == set()


def test_workers_reach_an_external_broker_on_the_listed_ports(render: Render) -> None:
    external = {"url": "amqps://u:p@h:5673/"}
    policy = {"enabled": True, "externalBroker": {"to": [peer("brokers")], "ports": [5673]}}
    release = render(
        {"broker": {"enabled": False}, "externalBroker": external, "networkPolicy": policy}
    )
    producer = pods(release)["producer"]
    assert ports_open(release, "egress", producer, "brokers") == {5673, *DNS}
    assert ports_open(release, "egress", producer, "elsewhere") == DNS


@pytest.mark.parametrize(
    ("key", "components"),
    [
        ("workers", {"producer", "consumer", "test", "preflight"}),
        ("broker", {"broker", "reconciler", "guard", "await", "doctor"}),
    ],
)
def test_pods_with_the_cookie_get_the_egress_rules_of_the_brokers_and_not_of_the_workers(
    render: Render, key: str, components: set[str]
) -> None:
    rule = {"to": [peer("database")], "ports": [{"protocol": "TCP", "port": 5432}]}
    release = render({"networkPolicy": {"enabled": True, "egress": {key: [rule]}}})
    for component, labels in pods(release).items():
        expected = {5432, *DNS} if component in components else DNS
        assert ports_open(release, "egress", labels, "database") == expected, component


@pytest.mark.parametrize(
    ("tls", "name", "number"),
    [
        ({"enabled": False}, "management", 15672),
        ({"enabled": True}, "management-tls", 15671),
        ({"enabled": True, "plainListeners": True}, "management", 15672),
    ],
)
def test_ingress_and_route_use_an_open_management_port(
    render: Render, tls: dict[str, bool], name: str, number: int
) -> None:
    shown = {
        "ingress": {"enabled": True, "hosts": ["a.example.com"]},
        "httpRoute": {"enabled": True, "parentRefs": [{"name": "public"}]},
    }
    release = render({"broker": {"tls": tls}, **shown})
    (ingress,) = release.of_kind("Ingress")
    (route,) = release.of_kind("HTTPRoute")
    backend = ingress.body["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]
    (behind,) = route.body["spec"]["rules"][0]["backendRefs"]
    service = release.get("Service", "broker")
    assert (backend["name"], backend["port"]["name"]) == (service.name, name)
    assert (behind["name"], behind["port"]) == (service.name, number)
    assert (name, number) in [(p["name"], p["port"]) for p in service.body["spec"]["ports"]]


@pytest.mark.parametrize(
    ("values", "named"),
    [
        (
            {**CLOSED, "monitoring": {"podMonitor": {"enabled": True}}},
            ["monitoring.podMonitor.enabled", "networkPolicy.from.metrics is empty"],
        ),
        (
            {**CLOSED, "ingress": {"enabled": True, "hosts": ["a.example.com"]}},
            ["ingress.enabled is true", "networkPolicy.from.management is empty"],
        ),
        (
            {**CLOSED, "consumer": {"autoscaling": {"type": "keda"}}},
            ["consumer.autoscaling.type is keda", "networkPolicy.from.management is empty"],
        ),
        (
            {**CLOSED, "broker": {"extraPorts": [{"name": "mqtt", "port": 1883}]}},
            ["broker.extraPorts has mqtt", "networkPolicy.from.extraPorts is empty"],
        ),
        (
            {**CLOSED, "broker": {"service": {"type": "LoadBalancer"}}},
            ["broker.service.type is LoadBalancer", "networkPolicy.from.amqp is empty"],
        ),
        (
            {
                **CLOSED,
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqps://u:p@h:5673/"},
            },
            ["networkPolicy.externalBroker.ports is 5671, 5672", "without 5673"],
        ),
        (
            {
                **CLOSED,
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqps://u:p@one:5672,two:5674,three/v"},
            },
            ["networkPolicy.externalBroker.ports is 5671, 5672", "without 5674", "a port of"],
        ),
        (
            {
                "networkPolicy": {"enabled": True, "externalBroker": {"ports": [5672]}},
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqps://u:p@one:5672,two/v"},
            },
            ["networkPolicy.externalBroker.ports is 5672", "without 5671", "the default port"],
        ),
    ],
    ids=[
        "scrapers",
        "visitors",
        "keda",
        "extra port",
        "load balancer",
        "port",
        "one port of several",
        "tls",
    ],
)
def test_values_that_the_policies_would_block_are_refused(
    render: Render, values: dict[str, Any], named: list[str]
) -> None:
    with pytest.raises(ValuesError) as refusal:
        render(values)
    (line,) = (line for line in str(refusal.value).splitlines() if line.startswith("- "))
    assert all(part in line for part in named), line


def test_management_path_reaches_every_client_of_the_api(render: Render) -> None:
    """The probes, the guard, KEDA, `helm test` and the Ingress all use broker.managementPath."""
    release = render(
        {
            "broker": {"managementPath": "/rabbitmq"},
            "consumer": {"autoscaling": {"type": "keda"}},
            "ingress": {"enabled": True, "hosts": ["rabbitmq.example.com"]},
            "httpRoute": {"enabled": True, "parentRefs": [{"name": "public"}]},
        }
    )
    text = str(release)
    assert "management.path_prefix = /rabbitmq" in text
    assert text.count("path: /rabbitmq/api/health/checks/ready-to-serve-clients") == 2
    assert ':15672/rabbitmq/"' in text
    for name in ("reconciler", "doctor", "guard", "rollback-guard"):
        assert variables(pod_spec(release, name))["MANAGEMENT_URL"].endswith(":15672/rabbitmq")
    (rule,) = release.get("Ingress", "broker").body["spec"]["rules"]
    assert rule["http"]["paths"][0]["path"] == "/rabbitmq"
    (route,) = release.get("HTTPRoute", "broker").body["spec"]["rules"]
    assert route["matches"] == [{"path": {"type": "PathPrefix", "value": "/rabbitmq"}}]
