"""`make drills`: the alerts and tiles, with a real broker, Prometheus and Alertmanager."""

from collections.abc import Callable
from contextlib import closing
from datetime import timedelta
from functools import partial
from pathlib import Path
from string import Template
from time import monotonic
from typing import Any

import pytest
from pika.adapters.blocking_connection import BlockingChannel

from chartproof import Chart, RenderOptions, render
from devcluster.host.forward import free_ports
from tests.chart.support import metrics
from tests.support.broker import LOGIN, Broker
from tests.support.certificates import Authority
from tests.support.prometheus import SECONDS_PER_MINUTE, monitoring
from tests.support.reconciler_pod import ReconcilerPod
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.needs("broker", "rabbitmq-4.3", "promtool", "namespaces"),
    pytest.mark.timeout(900),
]

NAMESPACES = ("prod", "staging")
ON, OFF = {"enabled": True}, {"enabled": False}
# No reconciler runs here, and the broker shares its disk with other programs.
ALERTS = {"RabbitMQReconcilerMissing": OFF, "RabbitMQDiskFillsUp": OFF}
QUORUM = {"x-queue-type": "quorum"}
PAUSED_RETRIES = {"x-delayed-retry-type": "all", "x-delayed-retry-min": 5000}
VALUES = {
    "queues": {"nacks": {"arguments": PAUSED_RETRIES}},
    "producer": OFF,
    "consumer": OFF,
    "monitoring": {
        "serviceMonitor": ON,
        "dashboards": ON,
        "prometheusRule": {**ON, "alerts": ALERTS},
    },
}
LONG_JOB_SECONDS = 29 * SECONDS_PER_MINUTE


class Consumers:
    """One queue and consumer for each behaviour. `nacks` and `hangs` are the broken ones."""

    def __init__(self, channel: BlockingChannel) -> None:
        self._channel = channel
        self._is_cured = False
        self._hung_tag = 0

        channel.basic_qos(prefetch_count=1)
        self._consume("nacks", 20, {**QUORUM, **PAUSED_RETRIES})
        self._consume("hangs", 20, QUORUM)
        self._consume("idle", 0, QUORUM)
        self._consume("long", 20, QUORUM)
        self._consume("auto", 20, QUORUM, auto_ack=True)

        channel.basic_qos(prefetch_count=1000)
        from_start = {"x-stream-offset": "first"}
        self._consume("stream", 16_000, {"x-queue-type": "stream"}, arguments=from_start)

    def run_until(self, condition: Callable[[], object]) -> None:
        """Handle messages until the condition is true."""

        def step() -> object:
            self._channel.basic_publish("", "auto", b"")
            self._channel.connection.sleep(1)
            return condition()

        wait_until(step, 240)

    def cure(self) -> None:
        """Let the broken consumers acknowledge."""
        self._is_cured = True
        self._channel.basic_ack(self._hung_tag)

    def _consume(self, queue: str, count: int, declared: dict[str, Any], **options: Any) -> None:
        self._channel.queue_declare(queue, durable=True, arguments=declared)
        for _ in range(count):
            self._channel.basic_publish("", queue, b"")
        self._channel.basic_consume(queue, self._handle, **options)

    def _handle(self, channel: BlockingChannel, delivery: Any, *_: object) -> None:
        queue, tag = delivery.routing_key, delivery.delivery_tag
        if queue == "nacks" and not self._is_cured:
            channel.basic_nack(tag)
        elif queue == "hangs" and not self._is_cured:
            self._hung_tag = tag
        elif queue == "long":
            channel.connection.call_later(LONG_JOB_SECONDS, partial(channel.basic_ack, tag))
        elif queue != "auto":
            channel.basic_ack(tag)


def test_stalled_consumers_and_an_outage_alert_each_team_and_health_alerts_nobody(
    chart: Chart, tmp_path: Path
) -> None:
    releases = {name: render(chart, VALUES, RenderOptions(namespace=name)) for name in NAMESPACES}
    service = releases["prod"].get("Service", "broker").name
    panels = metrics.panels(metrics.dashboards(releases["prod"])["rabbitmq-workers-broker.json"])

    def read_panels(kind: str) -> dict[str, list[float]]:
        queries = {it["title"]: it["targets"][0]["expr"] for it in panels if it["type"] == kind}
        variables = {
            "namespace": "prod",
            "service": service,
            "queue": ".+",
            "__rate_interval": "10s",
        }
        return {
            title: servers.query(Template(text).safe_substitute(variables))
            for title, text in queries.items()
        }

    def each_team_has(*alerts: tuple[str, str]) -> bool:
        found = [servers.alerts(name) for name in NAMESPACES]
        print(found)  # pytest shows it if the test fails.
        return found == [set(alerts)] * len(NAMESPACES)

    with (
        metrics.PrometheusBroker() as broker,
        monitoring(tmp_path, releases, broker.metrics_port) as servers,
        broker.channel() as channel,
    ):
        consumers = Consumers(channel)
        end = monotonic() + 2 * LONG_JOB_SECONDS
        consumers.run_until(lambda: monotonic() > end)
        stalled = [("RabbitMQQueueStalled", queue) for queue in ("nacks", "hangs")]
        consumers.run_until(lambda: each_team_has(*stalled))
        consumers.run_until(lambda: max(read_panels("timeseries")["Delayed, by queue"]) == 20)

        consumers.cure()
        consumers.run_until(each_team_has)
        fired = servers.query('max_over_time(ALERTS{alertstate="firing",queue!=""}[1h])')
        assert len(fired) == len(stalled) * len(NAMESPACES)
        assert servers.query('rabbitmq_identity_info{namespace="prod"}') == [1]
        tiles = read_panels("stat")
        assert (tiles["Brokers"], tiles["Alarms"]) == ([1], [0])
        assert 0 < tiles["Messages ready"][0] <= 60

        broker.stop()
        wait_until(lambda: each_team_has(("RabbitMQQuorumLost", "")), every_s=1)
        assert read_panels("stat") == {title: [] for title in tiles} | {"Brokers": [0]}
        assert servers.alerts("nobody") == set()


class PerObjectBroker(metrics.PrometheusBroker):
    """A broker whose /metrics has a series for each queue and connection."""

    def _configuration(self) -> str:
        return super()._configuration() + "prometheus.return_per_object_metrics = true\n"


def test_broker_with_per_object_metrics_has_no_pending_or_firing_alert(
    chart: Chart, tmp_path: Path
) -> None:
    with (
        PerObjectBroker() as broker,
        monitoring(tmp_path, {"default": render(chart, VALUES)}, broker.metrics_port) as servers,
    ):
        broker.declare("idle", x_queue_type="quorum")
        scraped = 'count_over_time(rabbitmq_queue_messages{queue="idle"}[5m]) > 5'
        wait_until(lambda: servers.query(scraped), 180, 1)
        wait_until(lambda: not servers.query("ALERTS"), every_s=1)


class HttpsBroker(Broker):
    """A broker whose management API also listens with TLS."""

    def __init__(self) -> None:
        (self.https_port,) = free_ports(1)
        super().__init__()

    def renew(self, certificate: timedelta, ca: timedelta) -> str:
        """Serve a new certificate from a new CA, with these lifetimes. Returns the CA as PEM."""
        self.authority = Authority(self.authority.folder, ca)
        self.authority.issue(self.address, valid=certificate)
        self.ctl("eval", "ssl:clear_pem_cache().")  # Erlang would take up to two minutes.
        return self.authority.ca.read_text()

    def _configuration(self) -> str:
        certificate, key = self.authority.issue(self.address)
        tls = {"ip": self.address, "port": self.https_port, "certfile": certificate, "keyfile": key}
        return "".join(f"management.ssl.{name} = {value}\n" for name, value in tls.items())


def test_certificate_and_its_ca_alert_before_and_after_their_expiry_until_they_are_renewed(
    chart: Chart, tmp_path: Path
) -> None:
    minute, day, year = timedelta(minutes=1), timedelta(days=1), timedelta(days=365)

    def renew(certificate: timedelta, ca: timedelta) -> None:
        (pod.folder / "ca.crt").write_text(broker.renew(certificate, ca))
        assert pod.status().drift == []

    def await_alerts(*names: str) -> None:
        wait_until(lambda: servers.alerts("default") == {(name, "") for name in names}, 240, 1)

    with HttpsBroker() as broker, closing(ReconcilerPod(None)) as pod:
        url = f"https://{broker.address}:{broker.https_port}"
        external = {"url": broker.url(), "management": {"url": url, "existingSecret": "login"}}
        release = render(chart, VALUES | {"broker": OFF, "externalBroker": external})
        pod.deploy(release, {"login": {"username": LOGIN, "password": LOGIN}})
        pod.start()

        with monitoring(tmp_path, {"default": release}, pod.port, "reconciler") as servers:
            renew(certificate=year, ca=day)
            await_alerts("RabbitMQCertificateExpires")
            renew(certificate=year, ca=year)
            await_alerts()

            renew(certificate=minute, ca=year)
            await_alerts("RabbitMQCertificateExpires")
            await_alerts("RabbitMQCertificateExpires", "RabbitMQDrift")
            assert "certificate has expired" in pod.status().drift[0].message

            # A new reconciler can't read the date, because it verifies the certificate.
            pod.stop()
            pod.start()
            await_alerts("RabbitMQDrift")
            renew(certificate=year, ca=year)
            await_alerts()
