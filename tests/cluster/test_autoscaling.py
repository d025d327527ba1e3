"""One release with two autoscalers: KEDA follows a queue, and an HPA follows CPU usage."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from kr8s.objects import HorizontalPodAutoscaler, new_class

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import addons
from tests.cluster.support.releases import (
    TIMEOUT_SECONDS,
    auditing_on_nodes,
    count_ready_pods,
    create_target,
    delete_namespace,
    helm,
    rabbitmqctl,
    wait_for,
    worker_image_values,
)
from tests.support import go_programs
from tests.support.tools import HELM4

# With an empty cache, the first test also waits for KEDA to build.
pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"
ScaledObject = new_class("ScaledObject", "keda.sh/v1alpha1", namespaced=True)
CONSUMER, BUSY = "scaled-rabbitmq-workers-consumer", "scaled-rabbitmq-workers-busy"
KEDA_HPA = f"keda-hpa-{CONSUMER}"
MAX_REPLICAS = 3
NEW_PASSWORD = "s/e:c@n%d?#"  # These characters must be escaped in a URL.
# Each consumer handles two messages a second. All three together are only slightly faster than the
# producer, so the backlog lasts until the producer stops.
HANDLER = "import time\n\n\ndef handle(message):\n    time.sleep(0.5)\n"
# At five messages a second, this uses 250m of CPU, while the pod requests 50m.
BUSY_HANDLER = """\
import hashlib
import time


def handle(message):
    end = time.thread_time() + 0.05
    while time.thread_time() < end:
        hashlib.sha256(message.body).digest()
"""
MAX_BUSY_REPLICAS = 2
TARGET_CPU = 80  # The default target, in percent of the CPU request.
SCALE_DOWN_AT_ONCE = {"scaleDown": {"stabilizationWindowSeconds": 0}}
VALUES = {
    "audit": True,
    "tests": {"enabled": False},
    "broker": {"auth": {"scalerPassword": "first"}},
    "workerDefaults": {"code": {"files": {"slow.py": HANDLER, "busy.py": BUSY_HANDLER}}},
    "producer": {"enabled": False, "rate": 5},
    "consumer": {
        "handler": "slow:handle",
        "autoscaling": {
            "type": "keda",
            "minReplicas": 0,
            "maxReplicas": MAX_REPLICAS,
            "behavior": SCALE_DOWN_AT_ONCE,
            "keda": {"value": 5, "pollingInterval": 2, "cooldownPeriod": 5},
        },
    },
    "users": {"app": {}},
    "workers": {
        "go": {
            "role": "consumer",
            "queues": ["go"],
            "framework": "none",
            "user": "app",
            "image": {"repository": "localhost/go-client", "tag": "1", "pullPolicy": "Never"},
            "args": ["consume"],
            "autoscaling": {
                "type": "keda",
                "minReplicas": 0,
                "maxReplicas": 1,
                "keda": {"pollingInterval": 2, "cooldownPeriod": 30},
            },
        },
        "busy": {
            "role": "consumer",
            "queues": ["work"],
            "handler": "busy:handle",
            "autoscaling": {
                "type": "hpa",
                "minReplicas": 1,
                "maxReplicas": MAX_BUSY_REPLICAS,
                "behavior": SCALE_DOWN_AT_ONCE,
            },
        },
    },
}


@pytest.fixture(scope="module")
def target(node_cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Target]:
    """Install KEDA, metrics-server, and a release whose consumers have nothing to do yet."""
    target = create_target(node_cluster, "scaled")
    values = tmp_path_factory.mktemp("keda") / "values.yaml"
    values.write_text(yaml.safe_dump(VALUES))
    addons.keda(node_cluster)
    addons.metrics_server(node_cluster)
    addons.load(node_cluster, "localhost/go-client:1", {"client": go_programs.go_client()})
    install(target, values)
    yield target
    delete_namespace(target)


def install(target: Target, values: Path) -> None:
    """Install the chart and wait for it."""
    words = ("-f", worker_image_values(target.cluster), "-f", values)
    helm(HELM4, target.cluster, "scaled", "install", "scaled", CHART, *words, "--wait")


def change(target: Target, setting: str) -> None:
    """Upgrade the release with one value changed."""
    words = ("upgrade", "scaled", CHART, "--reuse-values", "--set", setting, "--wait")
    helm(HELM4, target.cluster, "scaled", *words)


def status(watch: Watch, kind: type, name: str) -> Any:
    """Return an autoscaler's status."""
    found: Any
    (found,) = watch.api.get(kind, name, namespace="scaled")
    return found.raw["status"]


def conditions(watch: Watch, kind: type, name: str) -> dict[str, str]:
    """Return an autoscaler's conditions, each True, False or Unknown."""
    return {
        each["type"]: each["status"] for each in status(watch, kind, name).get("conditions", [])
    }


def current_metric(watch: Watch, name: str, source: str) -> Any:
    """Return the latest figures of a HorizontalPodAutoscaler, or {} if it has none yet."""
    (metric,) = status(watch, HorizontalPodAutoscaler, name).get("currentMetrics") or [{}]
    return metric.get(source, {}).get("current", {})


def scaled_object(watch: Watch) -> dict[str, str]:
    """Return the ScaledObject's conditions, such as Ready and Active."""
    return conditions(watch, ScaledObject, CONSUMER)


def queue_length(watch: Watch) -> int:
    """Return the queue length per consumer, as KEDA's HorizontalPodAutoscaler last saw it."""
    value = str(current_metric(watch, KEDA_HPA, "external").get("averageValue", "0"))
    return int(value.removesuffix("m")) // (1000 if value.endswith("m") else 1)


def wait_for_consumers(watch: Watch, count: int) -> None:
    """Wait until there are exactly `count` consumers, and all are ready."""
    consumers = "app.kubernetes.io/component=consumer"
    wait_for(lambda: len(watch.pods(consumers)) == count_ready_pods(watch)["consumer"] == count)


def test_keda_scales_consumers_with_the_backlog_also_after_a_password_change(
    target: Target,
) -> None:
    watch = Watch(target)
    wait_for_consumers(watch, 0)
    idle = {"Ready": "True", "Active": "False"}
    assert scaled_object(watch).items() >= idle.items()
    with auditing_on_nodes(target) as ledger:
        change(target, f"producer.enabled=true,broker.auth.scalerPassword={NEW_PASSWORD}")
        login = ("authenticate_user", "scaler")
        wait_for(lambda: "Success" in rabbitmqctl(watch, *login, NEW_PASSWORD))
        assert "failed to authenticate" in rabbitmqctl(watch, *login, "first")

        wait_for_consumers(watch, MAX_REPLICAS)
        working = {"Ready": "True", "Active": "True", "Fallback": "False"}
        wait_for(lambda: scaled_object(watch).items() >= working.items())
        wait_for(
            lambda: conditions(watch, HorizontalPodAutoscaler, KEDA_HPA)["ScalingActive"] == "True"
        )
        wait_for(lambda: queue_length(watch) > 0)

        # KEDA needs the new password to see that the queue is empty.
        change(target, "producer.enabled=false")
        result = ledger.settle(TIMEOUT_SECONDS)
        wait_for_consumers(watch, 0)
    assert result.lost_lines() == []
    assert result.confirmed > 50


def is_at_rest(watch: Watch) -> bool:
    """Return whether the worker `busy` has one pod, with a measured CPU usage below the target."""
    used = current_metric(watch, BUSY, "resource").get("averageUtilization")
    return used is not None and used < TARGET_CPU and count_ready_pods(watch)["busy"] == 1


def test_hpa_adds_a_consumer_when_cpu_usage_passes_its_target(target: Target) -> None:
    watch = Watch(target)
    wait_for(lambda: is_at_rest(watch))  # Starting up uses CPU too, so wait that out.
    change(target, "producer.enabled=true,producer.queue=work")
    wait_for(lambda: count_ready_pods(watch)["busy"] == MAX_BUSY_REPLICAS)


def test_keda_starts_an_own_image_from_zero_when_its_queue_gets_messages(target: Target) -> None:
    watch = Watch(target)
    wait_for(lambda: count_ready_pods(watch)["go"] == 0)
    change(target, "producer.enabled=true,producer.queue=go")
    wait_for(lambda: count_ready_pods(watch)["go"] == 1)
