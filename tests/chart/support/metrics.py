"""Collects the metrics that real brokers and workers export, and the chart's queries on them."""

import json
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from prometheus_client.parser import text_string_to_metric_families

from admin.common.settings import Settings
from admin.reconciler import server
from admin.reconciler.loop import Loop
from admin.reconciler.reconciler import Reconciler
from chartproof import Release
from devcluster.host.forward import free_ports
from tests.support import promql
from tests.support.broker import Broker
from tests.support.worker_process import WorkerProcess, ask

QUEUE = "watched"

LabelsByMetric = dict[str, set[str]]


class PrometheusBroker(Broker):
    """A broker with the Prometheus plugin."""

    plugins = ("rabbitmq_management", "rabbitmq_prometheus")

    def __init__(self) -> None:
        (self.metrics_port,) = free_ports(1)
        super().__init__()

    def _configuration(self) -> str:
        port = f"prometheus.tcp.ip = 127.0.0.1\nprometheus.tcp.port = {self.metrics_port}\n"
        return super()._configuration() + port


def exported_metrics(paths: list[str]) -> LabelsByMetric:
    """Return the label names of each metric that a broker, its workers and its reconciler export.

    `paths` are the broker's endpoints to scrape.
    """
    with PrometheusBroker() as broker, ExitStack() as workers:
        for name in (QUEUE, f"{QUEUE}.dead"):
            broker.declare(name, x_queue_type="quorum")
        running = [_worker(broker, workers, command) for command in ("produce", "run")]
        producer, consumer = running
        consumer.until(lambda: _handled(consumer) > 0, "a handled message")
        broker.ctl("close_all_connections", "to see what is shown of it")
        for worker in running:
            worker.wait_for("disconnected")
        producer.until(lambda: producer.metric("connected") == 1, "a new session")
        texts = [worker.ask("/metrics")[1] for worker in running]
        texts += [ask(broker.metrics_port, path)[1] for path in paths]
    reconciler = Reconciler(Settings(Path()))
    reconciler.certificate_expiry = 1.0  # As after a pass over TLS.
    reconciler.stuck = [{"vhost": "/", "name": QUEUE, "arguments": {}, "messages_dlx": 1}]
    reconciler.forgotten = [{"vhost": "/", "name": QUEUE, "arguments": {}, "messages": 1}]
    texts.append("".join(server.metrics(Loop(reconciler))))
    found: LabelsByMetric = {}
    for text in texts:
        for family in text_string_to_metric_families(text):
            for sample in family.samples:
                found.setdefault(sample.name, set()).update(sample.labels)
    return found


def scraped_paths(release: Release) -> list[str]:
    """Return the paths, with their query strings, that the broker's ServiceMonitor scrapes."""
    monitor = release.get("ServiceMonitor", "broker")
    return [
        "?".join(filter(None, [endpoint["path"], _parameters(endpoint.get("params", {}))]))
        for endpoint in monitor.body["spec"]["endpoints"]
    ]


def alerts(release: Release) -> list[dict[str, Any]]:
    """Return the alerts of a release."""
    (rule,) = release.of_kind("PrometheusRule")
    return [alert for group in rule.body["spec"]["groups"] for alert in group["rules"]]


def dashboards(release: Release) -> dict[str, Any]:
    """Return the dashboards of a release by file."""
    return {
        name: json.loads(text)
        for manifest in release.of_kind("ConfigMap")
        if manifest.name.endswith("-dashboard")
        for name, text in manifest.body["data"].items()
    }


def panels(dashboard: dict[str, Any]) -> list[dict[str, Any]]:
    """Return a dashboard's panels, without its row headers."""
    return [panel for panel in dashboard["panels"] if panel["type"] != "row"]


def expressions(release: Release) -> Iterator[tuple[str, str]]:
    """Yield the location and text of each PromQL expression in the alerts and dashboards."""
    for alert in alerts(release):
        yield alert["alert"], alert["expr"]
    for file, dashboard in dashboards(release).items():
        for panel in panels(dashboard):
            for target in panel["targets"]:
                yield f"{file}: {panel['title']}", promql.filled(target["expr"])
        for variable in dashboard["templating"]["list"]:
            for query in promql.variable_queries(variable.get("definition", "")):
                yield f"{file}: {variable['name']}", promql.filled(query)


def _worker(broker: Broker, workers: ExitStack, command: str) -> WorkerProcess:
    settings = {"url": broker.url(), "queue": QUEUE, "health_port": 0, "rate": 20}
    worker = WorkerProcess(command, {**settings, "handler": "trial:nothing"})
    workers.callback(worker.end)
    return worker


def _handled(consumer: WorkerProcess) -> float:
    families = text_string_to_metric_families(consumer.ask("/metrics")[1])
    samples = [sample for family in families for sample in family.samples]
    return sum(s.value for s in samples if s.name == "workers_consumed_total")


def _parameters(params: dict[str, list[str]]) -> str:
    return "&".join(f"{name}={value}" for name, values in params.items() for value in values)
