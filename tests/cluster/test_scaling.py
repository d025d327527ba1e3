"""A RabbitMQ cluster grows, loses a volume and shrinks under traffic, without losing a message.

For a longer run: `SIZES="3 5 3 1 3" make test ONLY="tests/cluster/test_scaling.py -s"`.
"""

import os
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

from chartproof.chart.values import merge
from devcluster import CHART
from devcluster.engine import Cluster
from devcluster.engines.node.volumes import SELECTED_NODE
from devcluster.release.watch import Watch, name, pod_status
from tests.cluster.support.probe_pods import RESTRICTED
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    BROKERS,
    GENTLE_RATE,
    count_ready_pods,
    create_target,
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_name,
    worker_image_values,
)
from tests.support.tools import HELM4, KUBECTL

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

SIZES = [int(size) for size in os.environ.get("SIZES", "3").split()]
CLIENT = (Path(__file__).parent / "support/stream_client.py").read_text()
VALUES = {
    "fullnameOverride": "mq",
    "audit": True,
    "broker": {
        "auth": {"password": "pw"},
        # The same memory limit as in profiles/dev.yaml.
        "resources": {"requests": {"cpu": "50m", "memory": "512Mi"}, "limits": {"memory": "512Mi"}},
    },
    "reconciler": {"timeoutSeconds": 600},
    "producer": {"rate": GENTLE_RATE},
    "queues": {"numbers": {"type": "stream"}, "plain": {"type": "classic"}},
}


class ScalingClient(ReleaseClient):
    """Scales the brokers, and checks their queues."""

    def scale(self, size: int, code: int = 0) -> str:
        values = ("--reuse-values", f"--set=broker.replicas={size}")
        return self.helm("upgrade", CHART, *values, *WAIT_OPTIONS, code=code)

    def assert_fully_replicated(self, size: int) -> None:
        """Wait until doctor passes, with `size` members and every replica online."""
        expected = {"test": min(size, 3), "numbers": size, "plain": 1}

        def has_all_replicas() -> bool:
            report = self.doctor()
            assert [len(broker["members"]) for broker in report["brokers"]] == [size] * size
            online = {queue["name"]: queue["replicas_online"] for queue in report["queues"]}
            print(f"replicas online: {online}")
            return online.items() >= expected.items()

        wait_for(has_all_replicas)  # The broker's statistics lag by a few seconds.

    def python(self, program: str, *arguments: str) -> str:
        """Run a Python program in the producer's sidecar, `numbers`."""
        command = ("python", "-Wignore", "-c", program, *arguments)
        return self.kubectl("exec", "deploy/mq-producer", "-cnumbers", "--", *command)

    def last_number(self) -> int:
        """Return the last number that the sidecar published to the stream and got confirmed."""
        return int(self.kubectl("logs", "deploy/mq-producer", "-cnumbers", "--tail=1") or 0)

    @contextmanager
    def losing_nothing(self, step: str) -> Iterator[None]:
        """Check that the block loses no message in the workers' queue or any stream replica.

        Also print how long the block took.
        """
        with loses_nothing(self.target):
            started = time.monotonic()
            yield
            print(f"{step}: {time.monotonic() - started:.0f} s")
            last = self.last_number()
        wait_for(lambda: self.last_number() > last + 1)
        for pod in Watch(self.target).pods(BROKERS):
            if "deletionTimestamp" not in pod["metadata"] and pod_status(pod).ready:
                assert self.python(CLIENT, f"{name(pod)}.mq-broker-nodes", str(last)) == "[]\n"


@pytest.fixture(scope="module")
def client(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[ScalingClient]:
    """Install one broker with a quorum queue, a stream and a classic queue."""
    sidecar = {
        "name": "numbers",
        "image": worker_image_name(cluster),
        "command": ["python", "-Wignore", "-c", CLIENT],
        "env": [{"name": "URL", "value": "amqp://admin:pw@mq-broker/%2F?heartbeat=20"}],
        "securityContext": RESTRICTED,
    }
    values = tmp_path_factory.mktemp("scaling") / "values.yaml"
    values.write_text(yaml.safe_dump(merge(VALUES, {"producer": {"extraContainers": [sidecar]}})))
    client = ScalingClient(create_target(cluster, "scaling"))
    client.helm("install", CHART, "-f", worker_image_values(cluster), "-f", values, *WAIT_OPTIONS)
    yield client
    delete_namespace(client.target)


def test_scaling_moves_replicas_and_restarts_no_broker_that_stays(client: ScalingClient) -> None:
    for size in SIZES:
        before = client.broker_pods()
        with client.losing_nothing(f"from {len(before)} to {size} brokers"):
            client.scale(size)
        wait_for(lambda size=size: len(client.broker_pods()) == size)
        after = client.broker_pods()
        assert all(after[pod] == before[pod] for pod in before.keys() & after.keys())
        for pod in after.keys() - before.keys():
            assert "this broker is empty, and joins" in client.kubectl("logs", pod)
        client.assert_fully_replicated(size)


def test_empty_first_broker_waits_alone_and_rejoins_with_its_replicas(
    client: ScalingClient,
) -> None:
    watch = Watch(client.target)
    with client.losing_nothing("all brokers stop, and the first loses its volume"):
        # Broker 1 falls behind, so broker 2 will have the only copy of the last messages.
        client.kubectl("exec", "mq-broker-1", "--", "rabbitmqctl", "stop_app")
        behind = client.last_number()
        wait_for(lambda: client.last_number() > behind + 1)
        client.kubectl("scale", "statefulset/mq-broker", "--replicas=0")
        client.delete_pods("--selector", BROKERS, "--grace-period=1")
        client.kubectl("delete", "pvc", "data-mq-broker-0")
        client.kubectl("scale", "statefulset/mq-broker", "--replicas=1")
        waits = "this broker is empty, and waits for mq-broker-1 mq-broker-2"
        wait_for(lambda: waits in client.run(KUBECTL, "logs", "mq-broker-0")[1])
        assert count_ready_pods(watch)["broker"] == 0
        client.kubectl("scale", "statefulset/mq-broker", "--replicas=3")
        wait_for(lambda: count_ready_pods(watch)["broker"] == 3)
        client.assert_fully_replicated(3)


def test_classic_queue_on_a_leaving_broker_refuses_the_scale_down(client: ScalingClient) -> None:
    declare = "channel.queue_declare('stray', durable=True, arguments={'x-queue-type': 'classic'})"
    on_last_broker(client, declare)
    output = client.scale(1, code=1)
    on_last_broker(client, "channel.queue_delete('stray')")
    assert "scale-down: refused; the brokers are unchanged" in output
    assert re.search(r"classic queues live only on rabbit@mq-broker-2\.\S+: queue stray\.", output)
    client.assert_fully_replicated(3)


def on_last_broker(client: ScalingClient, statement: str) -> None:
    """Run a statement with a `channel` to the third broker."""
    url = "amqp://admin:pw@mq-broker-2.mq-broker-nodes/%2F"
    program = (
        f"import pika; channel = pika.BlockingConnection(pika.URLParameters({url!r})).channel()"
    )
    client.python(f"{program}; {statement}")


def test_rollback_to_one_broker_shrinks_the_cluster(client: ScalingClient) -> None:
    with client.losing_nothing("rollback from 3 to 1 broker"):
        output = client.helm("rollback", "1", *WAIT_OPTIONS)
    assert re.findall(r"removed ([\w@-]+)", output) == ["rabbit@mq-broker-2", "rabbit@mq-broker-1"]
    client.assert_fully_replicated(1)


FLOOD = """
import os, pika
from pika.exceptions import ConnectionBlockedTimeout
parameters = pika.URLParameters(os.environ["URL"] + "&blocked_connection_timeout=3")
channel = pika.BlockingConnection(parameters).channel()
channel.queue_declare("flood", durable=True, arguments={"x-queue-type": "quorum"})
channel.confirm_delivery()
confirmed = 0
try:
    while confirmed < 1900:  # 475 MiB, nearly the memory limit
        channel.basic_publish("", "flood", os.urandom(256 * 1024))
        confirmed += 1
except ConnectionBlockedTimeout:
    pass
print(confirmed)
"""


@pytest.mark.extended
@pytest.mark.needs("node-engine")  # kind's volumes can't be cloned.
def test_broker_with_a_large_backlog_is_restored_from_a_cloned_claim_under_its_memory_limit(
    client: ScalingClient, tmp_path: Path
) -> None:
    confirmed = int(client.python(FLOOD))
    values = yaml.safe_load(client.run(HELM4, "get", "values", client.target.release, "-oyaml")[1])
    client.helm("uninstall", "--cascade=foreground")
    wait_for(lambda: not client.kubectl("get", "statefulsets,deployments", "--output=name"))
    clone(client, "data-mq-broker-0", "backup-0", tmp_path)
    client.kubectl("delete", "pvc", "--selector=app.kubernetes.io/component=broker")

    source = {"kind": "PersistentVolumeClaim", "name": "backup-0"}
    restore = {"broker": {"persistence": {"restoreFrom": [source]}}}
    (tmp_path / "values.yaml").write_text(yaml.safe_dump(merge(values, restore)))
    client.helm("install", CHART, "-f", tmp_path / "values.yaml", *WAIT_OPTIONS)

    assert [restarts for _, restarts in client.broker_pods().values()] == [0]
    depths = client.kubectl("exec", "mq-broker-0", "--", "rabbitmqctl", "list_queues", "--quiet")
    (depth,) = re.findall(r"^flood\t(\d+)$", depths, re.MULTILINE)
    assert 0 < confirmed <= int(depth)


def clone(client: ScalingClient, source: str, name: str, folder: Path) -> None:
    """Clone a claim, and wait until the copy is bound."""
    claim = {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        # A volume is provisioned only once a node is selected. No pod will use this claim, so
        # select the node by hand.
        "metadata": {"name": name, "annotations": {SELECTED_NODE: "node1"}},
        "spec": {
            "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "8Gi"}},
            "dataSource": {"kind": "PersistentVolumeClaim", "name": source},
        },
    }
    (folder / "claim.yaml").write_text(yaml.safe_dump(claim))
    client.kubectl("apply", f"--filename={folder / 'claim.yaml'}")
    client.kubectl("wait", "--for=jsonpath={.status.phase}=Bound", f"pvc/{name}", "--timeout=5m")
