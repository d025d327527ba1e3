"""A HorizontalPodAutoscaler on a real Kubernetes, by what metrics-server sees of the processor."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
import yaml
from kr8s.objects import HorizontalPodAutoscaler

from devcluster.helm import Target
from devcluster.node.cluster import NodeCluster
from devcluster.watch import Watch
from tests.cluster import addons
from tests.cluster.conftest import REPOSITORY
from tests.cluster.releases import end, helm, namespace_of, sizes, wait_for, worker_image
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"
MOST = 2
KEPT = 80  # percent of what a pod asks for, by default
# A quarter of a processor, where a pod asks for a twentieth.
HANDLER = """\
import hashlib
import time


def handle(message):
    end = time.thread_time() + 0.01
    while time.thread_time() < end:
        hashlib.sha256(message.body).digest()
"""
VALUES = {
    "tests": {"enabled": False},
    "producer": {"enabled": False, "rate": 25},
    "consumer": {
        "handler": "busy:handle",
        "handlerCode": HANDLER,
        "autoscaling": {
            "type": "hpa",
            "maxReplicas": MOST,
            "behavior": {"scaleDown": {"stabilizationWindowSeconds": 0}},
        },
    },
}


@pytest.fixture(scope="module")
def target(cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Target]:
    """Install metrics-server, and a release whose consumer has nothing to do yet."""
    target = namespace_of(cluster, "busy")
    values = tmp_path_factory.mktemp("busy") / "values.yaml"
    values.write_text(yaml.safe_dump(VALUES))
    addons.metrics_server(cluster)
    words = ("-f", worker_image(cluster), "-f", values, "--wait")
    helm(HELM4, cluster, "busy", "install", "busy", CHART, *words)
    yield target
    end(target)


def utilization(watch: Watch) -> int | None:
    """Return the percentage that the HorizontalPodAutoscaler knows of, None while it knows none."""
    found: Any
    (found,) = watch.api.get(HorizontalPodAutoscaler, namespace="busy", raw=True)
    # Before the first figure there may be none, or an empty one.
    (metric,) = found["status"].get("currentMetrics") or [{}]
    used: int | None = metric.get("resource", {}).get("current", {}).get("averageUtilization")
    return used


def has_rest(watch: Watch) -> bool:
    """Tell whether one consumer is enough, and known to be far from its limit."""
    used = utilization(watch)
    return used is not None and used < KEPT and sizes(watch)["consumer"] == 1


def test_a_busy_consumer_gets_help(target: Target) -> None:
    watch = Watch(target)
    # What it takes to start a consumer looks like work at first.
    wait_for(lambda: has_rest(watch))

    words = ("upgrade", "busy", CHART, "--reuse-values", "--set", "producer.enabled=true", "--wait")
    helm(HELM4, target.cluster, "busy", *words)
    wait_for(lambda: sizes(watch)["consumer"] == MOST)
