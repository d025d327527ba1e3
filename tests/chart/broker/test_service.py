"""Which ports the broker exposes outside the cluster, and through which Service."""

import json
from typing import Any

import pytest

from chartproof import Release, RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

BROKER = "release-name-rabbitmq-workers-broker"
ALL_PORTS = {"type": "LoadBalancer"}
ONLY_AMQP = {"type": "LoadBalancer", "ports": ["amqp"]}


def service(values: dict[str, Any], **broker: Any) -> dict[str, Any]:
    return {"broker": {"service": values, **broker}}


def ports(manifest: Manifest) -> list[str]:
    return [port["name"] for port in manifest.body["spec"]["ports"]]


def node_ports(release: Release) -> dict[str, int]:
    every = [port for each in release.of_kind("Service") for port in each.body["spec"]["ports"]]
    return {port["name"]: port["nodePort"] for port in every if "nodePort" in port}


def upgrade_from(release: Release) -> RenderOptions:
    live = tuple(json.dumps(it.body) for it in release.of_kind("Service"))
    return RenderOptions(is_upgrade=True, objects=live)


def test_service_with_chosen_ports_exposes_only_those(render: Render) -> None:
    more = {"annotations": {"a": "b"}, "nodePorts": {"amqp": 30000}}
    more_spec = {"externalTrafficPolicy": "Local", "loadBalancerSourceRanges": ["10.0.0.0/8"]}
    release = render(service(ONLY_AMQP | more | more_spec))
    external = release.get("Service", f"{BROKER}-external")
    assert ports(external) == ["amqp"]
    assert external.body["spec"].items() >= {"type": "LoadBalancer", **more_spec}.items()
    assert external.body["spec"]["ports"][0]["nodePort"] == 30000
    assert external.body["metadata"]["annotations"] == {"a": "b"}
    internal = release.get("Service", BROKER)
    assert internal.body == render().get("Service", BROKER).body
    assert external.body["spec"]["selector"] == internal.body["spec"]["selector"]


def test_external_service_with_metrics_is_not_scraped(render: Render) -> None:
    values = service({"type": "NodePort", "ports": ["metrics"]})
    release = render(values | {"monitoring": {"serviceMonitor": {"enabled": True}}})
    wanted = release.get("ServiceMonitor", "broker").body["spec"]["selector"]["matchLabels"]
    labels = release.get("Service", f"{BROKER}-external").body["metadata"]["labels"]
    assert not wanted.items() <= labels.items()


def test_certificate_covers_external_service_and_alias(render: Render) -> None:
    tls = {"enabled": True, "source": "certManager", "certManager": {"issuerRef": {"name": "a"}}}
    values = service({"type": "NodePort", "ports": ["amqps"], "alias": "old"}, tls=tls)
    names = render(values).get("Certificate", "broker-tls").body["spec"]["dnsNames"]
    assert {BROKER, f"{BROKER}-external", "old", "old.default.svc.cluster.local"} <= set(names)


@pytest.mark.parametrize(
    ("values", "error"),
    [
        (ALL_PORTS | {"ports": ["mqtt"]}, "use one of amqp, management, metrics"),
        (ONLY_AMQP | {"nodePorts": {"metrics": 30000}}, "nodePorts has metrics, but"),
        (ALL_PORTS | {"nodePorts": {"epmd": 30000}}, "Use one of amqp, management, metrics"),
        (ONLY_AMQP | {"alias": f"{BROKER}-external"}, "already has a Service of that name"),
    ],
)
def test_service_with_conflicting_ports_is_refused(
    render: Render, values: dict[str, Any], error: str
) -> None:
    (refusal,) = refusals(render, service(values))
    assert error in refusal


@pytest.mark.parametrize(
    ("tls", "closed", "instead", "open_ports"),
    [
        (True, "amqp", "amqps", "amqps, management-tls, metrics-tls"),
        (True, "management", "management-tls", "amqps, management-tls, metrics-tls"),
        (True, "metrics", "metrics-tls", "amqps, management-tls, metrics-tls"),
        (False, "amqps", "amqp", "amqp, management, metrics"),
        (False, "management-tls", "management", "amqp, management, metrics"),
        (False, "metrics-tls", "metrics", "amqp, management, metrics"),
    ],
)
def test_node_port_of_a_closed_port_is_refused_unless_its_counterpart_has_one_too(
    render: Render, tls: bool, closed: str, instead: str, open_ports: str
) -> None:
    def pinning(numbers: dict[str, int | None], **more: Any) -> dict[str, Any]:
        return service({"type": "NodePort", "nodePorts": numbers, **more}, tls={"enabled": tls})

    (refusal,) = refusals(render, pinning({closed: 30001, instead: None}))

    assert refusal.startswith(f"broker.service.nodePorts has {closed}, but that port is closed")
    assert f"The open ports are {open_ports}." in refusal
    assert f"broker.service.nodePorts.{instead}" in refusal

    both: dict[str, int | None] = {closed: 30001, instead: 30002}
    assert node_ports(render(pinning(both))) == {instead: 30002}
    assert node_ports(render(pinning(both, ports=[instead]))) == {instead: 30002}


def test_node_port_of_a_plain_listener_beside_tls_is_kept(render: Render) -> None:
    tls = {"enabled": True, "plainListeners": True}
    release = render(service({"type": "NodePort", "nodePorts": {"amqp": 30001}}, tls=tls))
    assert node_ports(release) == {"amqp": 30001}


def test_default_traffic_policy_is_left_out_of_a_cluster_ip_service(render: Render) -> None:
    release = render(service({"type": "ClusterIP", "externalTrafficPolicy": "Cluster"}))
    assert release.get("Service", BROKER).body == render().get("Service", BROKER).body


def test_default_traffic_policy_is_kept_in_a_load_balancer(render: Render) -> None:
    release = render(service(ALL_PORTS | {"externalTrafficPolicy": "Cluster"}))
    assert release.get("Service", BROKER).body["spec"]["externalTrafficPolicy"] == "Cluster"


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("ports", ["amqp"]),
        ("nodePorts", {"amqp": 30000}),
        ("externalTrafficPolicy", "Local"),
        ("loadBalancerClass", "a"),
        ("loadBalancerSourceRanges", ["10.0.0.0/8"]),
    ],
)
def test_setting_for_outside_clients_on_cluster_ip_is_refused_with_advice_to_remove_it(
    render: Render, key: str, value: object
) -> None:
    (refusal,) = refusals(render, service({key: value}))
    assert f"Remove broker.service.{key}." in refusal
    assert "only if you want to expose the broker" in refusal


def test_source_ranges_on_node_port_are_refused_because_they_would_restrict_nobody(
    render: Render,
) -> None:
    values = {"type": "NodePort", "loadBalancerSourceRanges": ["10.0.0.0/8"]}
    (refusal,) = refusals(render, service(values))
    assert "NodePort Service accepts clients from any address" in refusal


@pytest.mark.parametrize(("old", "new"), [(ALL_PORTS, ONLY_AMQP), (ONLY_AMQP, ALL_PORTS)])
def test_upgrade_that_replaces_load_balancer_is_refused(
    render: Render, old: dict[str, Any], new: dict[str, Any]
) -> None:
    (refusal,) = refusals(render, service(new), upgrade_from(render(service(old))))
    assert "clients would lose its address" in refusal


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({}, ONLY_AMQP),
        (ONLY_AMQP, {}),
        (ALL_PORTS, ALL_PORTS),
        (ONLY_AMQP, ALL_PORTS | {"ports": ["amqp", "management"]}),
    ],
)
def test_upgrade_that_replaces_no_load_balancer_is_accepted(
    render: Render, old: dict[str, Any], new: dict[str, Any]
) -> None:
    assert render(service(new), upgrade_from(render(service(old)))).manifests


def port_names(release: Release, service: str) -> list[str]:
    return [port["name"] for port in release.get("Service", service).body["spec"]["ports"]]


@pytest.mark.parametrize("type_", ["LoadBalancer", "NodePort"])
@pytest.mark.parametrize(
    ("sets", "exposed"),
    [
        ("broker.tls.enabled=false", ["amqp", "management"]),
        ("broker.tls.enabled=true", ["amqps", "management-tls"]),
        ("broker.service.nodePorts.metrics=30092", ["amqp", "management", "metrics"]),
        (
            "broker.tls.enabled=true,broker.tls.plainListeners=true,"
            "broker.service.nodePorts.metrics=30092",
            ["amqp", "management", "metrics", "amqps", "management-tls"],
        ),
    ],
)
def test_exposed_service_has_only_the_named_metrics_and_prometheus_scrapes_them_once(
    render_with: Render, type_: str, sets: str, exposed: list[str]
) -> None:
    release = render_with(
        f"broker.service.type={type_},monitoring.serviceMonitor.enabled=true", sets
    )
    broker = release.get("Service", "broker")
    monitor = release.get("ServiceMonitor", "broker").body["spec"]

    assert broker.body["spec"]["type"] == type_
    assert port_names(release, "broker") == exposed

    selector = monitor["selector"]["matchLabels"].items()
    services = release.of_kind("Service")
    selected = [each for each in services if selector <= each.body["metadata"]["labels"].items()]
    for endpoint in monitor["endpoints"]:
        (scraped,) = (it for it in selected if endpoint["port"] in port_names(release, it.name))

        # The alerts and dashboards select the brokers' metrics by these labels.
        labels = {"service": scraped.name, "job": scraped.name}
        labels |= {it["targetLabel"]: it["replacement"] for it in endpoint.get("relabelings", [])}
        assert labels["service"] == labels["job"] == broker.name
        assert scraped == broker or scraped.body["spec"]["type"] == "ClusterIP"


def test_metrics_stay_in_an_internal_service_and_in_one_that_lists_them(
    render_with: Render,
) -> None:
    listed = render_with("broker.service.type=LoadBalancer,broker.service.ports={amqp,metrics}")

    assert port_names(listed, "broker-external") == ["amqp", "metrics"]
    for release in (listed, render_with()):
        assert "metrics" in port_names(release, "broker")
        assert "broker-metrics" not in [each.short_name for each in release.of_kind("Service")]
