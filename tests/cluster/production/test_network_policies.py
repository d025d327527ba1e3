"""With NetworkPolicies enforced, the release still works, and other pods can't reach it."""

import pytest
from kr8s.objects import Pod

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.production.conftest import (
    AMQP,
    BROKER,
    BROKER_PORTS,
    MANAGEMENT,
    METRICS,
    SCRAPERS,
    addresses,
)
from tests.cluster.support.probe_pods import reachable, start_probe_pod
from tests.cluster.support.releases import BROKERS, ask_broker

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

WORKER_METRICS = 8080
LIST_QUEUES = ("rabbitmqctl", "--quiet", "list_queues", "name", "state")


@pytest.fixture(scope="module")
def scraper(node_cluster: NodeCluster) -> Pod:
    """Provide a pod in the namespace that may scrape metrics."""
    return start_probe_pod(node_cluster, SCRAPERS, "scraper")


def test_every_broker_lists_all_queues_behind_network_policies(firewalled: Target) -> None:
    watch = Watch(firewalled)
    for broker in watch.pods(BROKERS):
        assert "test\trunning" in ask_broker(watch, broker, *LIST_QUEUES)


def test_pod_outside_the_release_reaches_none_of_its_ports(
    firewalled: Target, neighbour: Pod
) -> None:
    service = {f"{BROKER}:{port}" for port in (AMQP, MANAGEMENT, METRICS)}
    brokers = addresses(firewalled, "broker", *BROKER_PORTS)
    workers = addresses(firewalled, "consumer", WORKER_METRICS)
    assert reachable(neighbour, *service, *brokers, *workers) == set()


def test_metrics_scraper_reaches_only_the_metrics_ports(firewalled: Target, scraper: Pod) -> None:
    metrics = addresses(firewalled, "broker", METRICS) | addresses(
        firewalled, "consumer", WORKER_METRICS
    )
    asked = metrics | addresses(firewalled, "broker", *BROKER_PORTS)
    assert reachable(scraper, *asked) == metrics


def test_a_worker_reaches_the_broker_by_name_and_no_neighbour(
    firewalled: Target, neighbour: Pod, scraper: Pod
) -> None:
    watch = Watch(firewalled)
    worker = Pod(dict(watch.pods("app.kubernetes.io/component=consumer")[0]), api=watch.api)
    broker = f"{BROKER}:{AMQP}"
    beside = f"{neighbour.status.podIP}:8000"
    assert reachable(scraper, beside) == {beside}
    assert reachable(worker, broker, beside, *addresses(firewalled, "broker", MANAGEMENT)) == {
        broker
    }
