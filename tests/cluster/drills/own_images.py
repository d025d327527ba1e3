"""`make drills`: programs that follow own-images.md and broker-only.md in getting-started/."""

import json
import re
from pathlib import Path

import pytest

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support.own_images import (
    FULLNAME,
    PAGE,
    WITH_GO_PRODUCER,
    load_go_producer,
    load_images,
    queue_types,
)
from tests.cluster.support.probe_pods import NON_ROOT_USER, RESTRICTED
from tests.cluster.support.reader import reader
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import create_target, delete_namespace, rabbitmqctl, wait_for
from tests.support.guide import read_files, read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4", "go", "packages")


def test_loss_of_the_leaders_volume_loses_no_confirmed_message(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    load_images()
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
        scale("producer", 0)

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


def test_pod_waits_for_a_new_queue_and_for_nothing_else(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    load_images()
    load_go_producer()
    user = reader(cluster, "own-queues", tmp_path)
    producer, reconciler = f"deploy/{FULLNAME}-producer", f"deploy/{FULLNAME}-reconciler"
    pods = "--selector app.kubernetes.io/component=producer"
    upgrade = f"helm upgrade own ./chart -f own.yaml {WITH_GO_PRODUCER} --wait"

    def log_of_the_wait() -> str:
        user.run(f"kubectl rollout status {producer}")
        wait_for(lambda: len(user.run(f"kubectl get pods --output name {pods}").split()) == 1)
        wait_for(lambda: "confirmed" in user.run(f"kubectl logs {producer}"))
        return user.run(f"kubectl logs {producer} --container wait-for-broker")

    def stop_reconciler() -> None:
        user.run(f"kubectl scale {reconciler} --replicas=0")
        wait_for(lambda: "reconciler" not in user.run("kubectl get pods"))

    try:
        user.run_page(section(PAGE, "Install"))
        for queue in ("first", "second", "third"):
            user.run(f"{upgrade} --set producer.queue={queue}")
            print(log_of_the_wait())
            assert queue_types(user)[queue] == "quorum"

        user.run("helm rollback own --wait")
        assert log_of_the_wait() == ""

        user.run(f"{upgrade} --set producer.queue=left,queues.left.adopt=false")
        assert log_of_the_wait() == ""
        assert queue_types(user)["left"] == "classic"

        stop_reconciler()
        user.run(f"kubectl rollout restart {producer}")
        assert log_of_the_wait() == ""

        narrow = "users.app.permissions=null,queues.other.type=quorum"
        user.run(f"{upgrade} --force-conflicts --set {narrow}")
        stop_reconciler()
        user.run(f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl delete_queue other")
        user.run(f"kubectl rollout restart {producer}")
        assert log_of_the_wait() == ""
    finally:
        delete_namespace(user.target)


def test_broker_only_profile_serves_a_program_in_another_namespace(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    load_images()
    user = reader(cluster, "shop", tmp_path)
    common = {"env": [{"name": "MQ_QUEUE", "value": "hello"}], "securityContext": RESTRICTED}
    containers = [
        {"name": role, "image": f"my-{role}:1", **common} for role in ("producer", "consumer")
    ]
    labels = {"app": "web"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": containers, **NON_ROOT_USER}}
    spec = {"selector": {"matchLabels": labels}, "template": pod}
    web = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec}

    try:
        ReleaseClient(user.target).kubectl("create", "--filename=-", text=json.dumps(web))
        install, *_ = user.run_page(read_page("getting-started/broker-only.md"))

        user.run("kubectl rollout status deploy/web")
        wait_for(lambda: "handled" in user.run("kubectl logs deploy/web --container consumer"))
        (print_url,) = re.findall(r"kubectl .+connection_string.+", install.printed)
        assert user.run(print_url).endswith("@mq-rabbitmq-workers-broker.mq.svc:5672")
    finally:
        delete_namespace(user.target)
        delete_namespace(Target(cluster, "mq", "mq"))
