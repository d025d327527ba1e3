"""`make drills`: the Go programs of docs/getting-started/own-images.md, on three brokers."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support.own_images import FULLNAME, load_images
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import create_target, delete_namespace, rabbitmqctl, wait_for
from tests.docs.guide import read_files

pytestmark = pytest.mark.needs("cluster", "helm4", "go")


def test_loss_of_the_leaders_volume_loses_no_confirmed_message(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    load_images(cluster)
    values = tmp_path / "own.yaml"
    values.write_text(read_files("getting-started/own-images.md")["own.yaml"])
    target = Target(cluster, create_target(cluster, "own-volume").namespace, "own")
    client, watch = ReleaseClient(target), Watch(target)

    def logged(worker: str, verb: str) -> set[str]:
        log = client.kubectl("logs", f"deploy/{FULLNAME}-{worker}")
        return set(re.findall(rf"{verb} (.+)", log))

    def scale(worker: str, replicas: int) -> None:
        client.kubectl("scale", f"deploy/{FULLNAME}-{worker}", f"--replicas={replicas}")
        client.kubectl("rollout", "status", f"deploy/{FULLNAME}-{worker}")

    try:
        sizes = "--set=broker.replicas=3,consumer.replicas=0"
        client.helm("install", CHART, f"--values={values}", sizes, *WAIT_OPTIONS)
        wait_for(lambda: len(logged("producer", "confirmed")) >= 100)
        assert not any(pod.restarts for pod in watch.statuses())
        confirmed = logged("producer", "confirmed")
        scale("producer", 0)  # A restarted producer would send the same numbers again.

        queues = json.loads(rabbitmqctl(watch, "list_queues", "name", "leader", "--formatter=json"))
        (node,) = (queue["leader"] for queue in queues if queue["name"] == "hello")
        leader = node.removeprefix("rabbit@").partition(".")[0]
        client.kubectl("delete", "pvc", f"data-{leader}", "--wait=false")
        client.delete_pods(leader, "--grace-period=1")
        client.doctor(timeout=600)
        assert "this broker is empty, and joins" in client.kubectl("logs", leader)

        scale("consumer", 1)
        wait_for(lambda: logged("consumer", "handled") >= confirmed)
        print(f"{len(confirmed)} confirmed, all handled after {leader} lost its volume")
    finally:
        delete_namespace(target)
