"""Monitors, alerts and dashboards."""

from typing import Any

import pytest

from chartproof import Release, ValuesError
from chartproof.kubernetes.selectors import matches
from tests.chart.support import metrics
from tests.chart.support.rendering import Render

ON = {"enabled": True}


def monitored(render: Render, **changes: Any) -> Release:
    """Render with the monitors, alerts and dashboards enabled."""
    kinds = ("serviceMonitor", "podMonitor", "prometheusRule", "dashboards")
    return render({"monitoring": dict.fromkeys(kinds, ON), **changes})


def spec(release: Release, kind: str) -> dict[str, Any]:
    """Return the spec of the one object of a kind, apart from the reconciler's."""
    (manifest,) = (each for each in release.of_kind(kind) if each.short_name != "reconciler")
    found: dict[str, Any] = manifest.body["spec"]
    return found


def named(release: Release) -> dict[str, dict[str, Any]]:
    """Return the alerts by name."""
    return {alert["alert"]: alert for alert in metrics.alerts(release)}


def test_defaults_create_no_monitors_rules_or_dashboards(release: Release) -> None:
    assert not release.of_kind("ServiceMonitor", "PodMonitor", "PrometheusRule")
    assert metrics.dashboards(release) == {}


def test_detailed_endpoint_gets_its_own_label(render: Render) -> None:
    aggregated, detailed = spec(monitored(render), "ServiceMonitor")["endpoints"]
    assert (aggregated["path"], detailed["path"]) == ("/metrics", "/metrics/detailed")
    assert "relabelings" not in aggregated
    assert {"targetLabel": "endpoint", "replacement": "detailed"} in detailed["relabelings"]
    assert detailed["params"] == {
        "family": ["queue_coarse_metrics", "queue_consumer_count", "queue_delivery_metrics"]
    }


def test_disabling_detailed_metrics_removes_the_per_queue_alerts(render: Render) -> None:
    watched = {"serviceMonitor": {**ON, "detailed": {"enabled": False}}, "prometheusRule": ON}
    release = render({"monitoring": watched})
    (endpoint,) = spec(release, "ServiceMonitor")["endpoints"]
    assert endpoint["path"] == "/metrics"
    assert "rabbitmq_detailed" not in str(release)
    assert "RabbitMQMemoryAlarm" in named(release)


def test_service_monitor_verifies_the_brokers_certificate(render: Render) -> None:
    release = monitored(render, broker={"tls": ON})
    for endpoint in spec(release, "ServiceMonitor")["endpoints"]:
        assert (endpoint["port"], endpoint["scheme"]) == ("metrics-tls", "https")
        authority = endpoint["tlsConfig"]["ca"]["secret"]
        assert authority["key"] in release.get("Secret", "broker-tls").body["stringData"]
        assert endpoint["tlsConfig"]["serverName"] == release.get("Service", "broker").name


def test_pod_monitor_selects_every_worker_and_no_broker(render: Render) -> None:
    release = monitored(render, workers={"mails": {"role": "consumer"}})
    selector = spec(release, "PodMonitor")["selector"]
    found = {
        manifest.body["spec"]["template"]["metadata"]["labels"]["app.kubernetes.io/component"]
        for manifest in release.of_kind("Deployment", "StatefulSet")
        if matches(selector, manifest.body["spec"]["template"]["metadata"]["labels"])
    }
    assert found == {"producer", "consumer", "mails"}


def test_alerts_select_the_labels_of_the_charts_monitors(render: Render) -> None:
    release = monitored(render)
    service, monitor = release.get("Service", "broker"), release.get("PodMonitor", "workers")
    broker = f'namespace="default",service="{service.name}"'
    # https://prometheus-operator.dev: a PodMonitor's job is <namespace>/<name>.
    workers = f'job="default/{monitor.name}"'
    reconciler = f'namespace="default",service="{release.get("Service", "reconciler").name}"'
    for alert in metrics.alerts(release):
        matchers = workers if "workers_" in alert["expr"] else broker
        assert (reconciler if "_reconciler_" in alert["expr"] else matchers) in alert["expr"]


def test_every_alert_names_its_namespace_and_release(render: Render) -> None:
    labels = [alert["labels"] for alert in metrics.alerts(monitored(render))]
    assert {(it["namespace"], it["release"]) for it in labels} == {("default", "release-name")}


def test_stalled_alert_is_left_out_if_acknowledgements_are_not_scraped(render: Render) -> None:
    monitor = {**ON, "detailed": {"families": ["queue_coarse_metrics", "queue_consumer_count"]}}
    release = render({"monitoring": {"serviceMonitor": monitor, "prometheusRule": ON}})
    assert named(monitored(render)).keys() - named(release).keys() == {"RabbitMQQueueStalled"}


def test_alerts_use_custom_selectors(render: Render) -> None:
    selectors = {"broker": 'job="rabbitmq", cluster=~"a|\\"b"', "workers": 'job!="",team="x"'}
    watched = {"prometheusRule": {"enabled": True, "selectors": selectors}}
    for alert in metrics.alerts(render({"monitoring": watched})):
        assert any(matchers in alert["expr"] for matchers in selectors.values())


def test_alerts_have_no_unfilled_placeholder(render: Render) -> None:
    for alert in metrics.alerts(monitored(render)):
        texts = (alert["expr"], *alert["annotations"].values())
        left = [text for text in texts if "$" in text.replace("$labels", "").replace("$value", "")]
        assert left == []


@pytest.mark.parametrize(("replicas", "majority"), [(1, 1), (3, 2), (5, 3)])
def test_quorum_lost_alert_fires_below_a_majority(
    render: Render, replicas: int, majority: int
) -> None:
    alerts = named(monitored(render, broker={"replicas": replicas}))
    assert f"< {replicas}\n" in alerts["RabbitMQBrokerMissing"]["expr"]
    assert alerts["RabbitMQQuorumLost"]["expr"].endswith(f"< {majority}")


def test_alert_can_be_tuned_or_disabled(render: Render) -> None:
    changes = {
        "RabbitMQQueueBacklog": {"threshold": 2500000, "for": "1h", "severity": "critical"},
        "ConsumerSlow": {"threshold": 0.5},
        "RabbitMQConnectionChurn": {"enabled": False},
    }
    rule = {**ON, "alerts": changes, "alertLabels": {"team": "orders", "namespace": "shop"}}
    changed = named(render({"monitoring": {"prometheusRule": rule, "serviceMonitor": ON}}))
    backlog = changed["RabbitMQQueueBacklog"]
    assert backlog["expr"].endswith("> 2500000")
    assert backlog["for"] == "1h"
    assert backlog["labels"] == {
        "severity": "critical",
        "team": "orders",
        "namespace": "shop",
        "release": "release-name",
    }
    assert 'namespace="shop",release="release-name"' in changed["WorkersNotReady"]["expr"]
    assert changed["ConsumerSlow"]["expr"].endswith("> 0.5")
    assert changed.keys() == named(monitored(render)).keys() - {"RabbitMQConnectionChurn"}


def test_workers_missing_alert_ignores_workers_that_scale_to_zero(render: Render) -> None:
    scaled = {"autoscaling": {"type": "keda", "minReplicas": 0}}
    missed = named(monitored(render, consumer=scaled))["WorkersMissing"]["expr"]
    assert 'worker="producer"' in missed
    assert 'worker="consumer"' not in missed
    none = monitored(render, consumer=scaled, producer={"enabled": False})
    assert "WorkersMissing" not in named(none)


def test_external_broker_gets_no_service_monitor_or_alerts(render: Render) -> None:
    external = {"broker": {"enabled": False}, "externalBroker": {"url": "amqps://u:p@h/"}}
    release = monitored(render, **external)
    assert not release.of_kind("ServiceMonitor")
    assert not [name for name in named(release) if name.startswith("RabbitMQ")]


def test_dashboards_get_the_custom_sidecar_label(render: Render) -> None:
    labels = {"grafana_dashboard": None, "dashboards": "main"}
    release = render({"monitoring": {"dashboards": {**ON, "labels": labels}}})
    found = [
        manifest
        for manifest in release.of_kind("ConfigMap")
        if manifest.metadata["labels"].get("dashboards") == "main"
    ]
    assert len(found) == len(metrics.dashboards(release)) == 2


def test_dashboard_panels_are_described_and_do_not_overlap(render: Render) -> None:
    for dashboard in metrics.dashboards(monitored(render)).values():
        shown = metrics.panels(dashboard)
        assert all(panel["title"] and panel["description"] for panel in shown)
        assert len({panel["id"] for panel in dashboard["panels"]}) == len(dashboard["panels"])
        places = [set(_squares(panel["gridPos"])) for panel in dashboard["panels"]]
        assert sum(map(len, places)) == len(set().union(*places))
        variables = {variable["name"] for variable in dashboard["templating"]["list"]}
        assert {"datasource"} <= variables


@pytest.mark.parametrize(
    ("monitoring", "named_parts"),
    [
        (
            {"serviceMonitor": {**ON, "interval": "30s", "scrapeTimeout": "1m"}},
            ["monitoring.serviceMonitor.scrapeTimeout is 1m", "interval, 30s"],
        ),
        (
            {"prometheusRule": {"alerts": {"QueueBacklog": {"enabled": False}}}},
            ["alerts.QueueBacklog is not a known alert", "RabbitMQQueueBacklog"],
        ),
        (
            {"prometheusRule": {"alerts": {"WorkersMissing": {"threshold": 3}}}},
            ["alerts.WorkersMissing.threshold is 3", "has no threshold"],
        ),
    ],
    ids=["timeout", "unknown alert", "no threshold"],
)
def test_invalid_monitoring_values_are_refused(
    render: Render, monitoring: dict[str, Any], named_parts: list[str]
) -> None:
    with pytest.raises(ValuesError) as refusal:
        render({"monitoring": monitoring})
    (line,) = (line for line in str(refusal.value).splitlines() if line.startswith("- "))
    assert all(part in line for part in named_parts), line


def _squares(place: dict[str, int]) -> list[tuple[int, int]]:
    xs, ys = (range(place[at], place[at] + place[size]) for at, size in (("x", "w"), ("y", "h")))
    return [(x, y) for x in xs for y in ys]


def test_alert_threshold_can_be_zero(render: Render) -> None:
    rule = {"enabled": True, "alerts": {"RabbitMQLoginsFail": {"threshold": 0}}}
    (rendered,) = render({"monitoring": {"prometheusRule": rule}}).of_kind("PrometheusRule")
    expressions = {it["alert"]: it["expr"] for it in rendered.body["spec"]["groups"][0]["rules"]}
    assert expressions["RabbitMQLoginsFail"].endswith("> 0")
