"""Helpers to install, inspect and remove releases in the test cluster, with the real Helm CLI."""

import subprocess
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import Any

import kr8s
import yaml
from kr8s.objects import Namespace, Pod, Secret

from chartproof import shell
from devcluster.engine import Cluster
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.machine import ctr
from devcluster.host.programs import Program
from devcluster.release.helm import Target
from devcluster.release.install import ensure_namespace
from devcluster.release.ledger import Ledger, auditing
from devcluster.release.watch import Watch, connect, container_statuses
from tests.cluster.support.node_logs import following
from tests.support.waiting import COMMAND_TIMEOUT_SECONDS

# The limit for each wait. It is generous, because other tests share the CPUs.
TIMEOUT_SECONDS = 300
# A low producer rate, in messages per second. Each message costs a disk write on every broker, and
# a log line.
GENTLE_RATE = 2
# The grace period for deleting a pod at once. It isn't 0, because kr8s would ignore that and give
# the pod its whole grace period.
SHORTEST_GRACE_SECONDS = 1
BROKERS = "app.kubernetes.io/component=broker"
# The exit codes of RabbitMQ's CLI tools when the node is unreachable (69) or times out (75).
UNREACHABLE_CODES = {69, 75}

Audit = Callable[[Target], AbstractContextManager[Ledger]]


def helm(tool: Program, cluster: Cluster, namespace: str, *words: str | Path) -> str:
    """Run a real Helm CLI on the cluster and return what it printed."""
    command = [tool.path(), *words, "--kubeconfig", cluster.kubeconfig, "--namespace", namespace]
    run = subprocess.run(
        command, capture_output=True, text=True, check=False, timeout=COMMAND_TIMEOUT_SECONDS
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run.stdout


def worker_image_values(cluster: Cluster) -> Path:
    """Return the values file that selects the worker image loaded into this cluster."""
    return cluster.kubeconfig.with_name("image-values.yaml")


def worker_image_name(cluster: Cluster) -> str:
    """Return the full name of the worker image that is loaded into this cluster."""
    image = yaml.safe_load(worker_image_values(cluster).read_text())["workerDefaults"]["image"]
    return f"{image['registry']}/{image['repository']}:{image['tag']}"


def count_ready_pods(watch: Watch) -> Counter[str]:
    """Count the ready pods of each component."""
    return Counter(pod.component for pod in watch.statuses() if pod.ready)


def wait_for(condition: Callable[[], bool]) -> None:
    """Poll until `condition` is true, or fail after TIMEOUT_SECONDS."""
    end = time.monotonic() + TIMEOUT_SECONDS
    while True:
        begun = time.monotonic()
        if condition():
            return
        assert time.monotonic() < end, f"not within {TIMEOUT_SECONDS} s"
        # Sleep twice as long as the check took. A check with rabbitmqctl takes seconds of CPU time,
        # and would otherwise slow down the pods that we are waiting for.
        time.sleep(max(1.0, 2 * (time.monotonic() - begun)))


def certificate(target: Target, secret: str) -> str:
    """Return the certificate in one of the release's Secrets."""
    secret = f"{target.release}-rabbitmq-workers-broker-{secret}"
    (found,) = Watch(target).api.get(Secret, secret, namespace=target.namespace)
    return str(found.raw["data"]["tls.crt"])


@contextmanager
def auditing_on_nodes(target: Target) -> Iterator[Ledger]:
    """Yield a Ledger that counts confirmed and handled messages from the nodes' log files."""
    assert isinstance(target.cluster, NodeCluster)
    ledger = Ledger()
    layout = target.cluster.layout
    with following(layout, target.namespace, ["*"], lambda _, line: ledger.record(line)):
        yield ledger


def _auditing(target: Target) -> AbstractContextManager[Ledger]:
    """Audit from the nodes' log files if the test may read them, and otherwise through the API."""
    if isinstance(target.cluster, NodeCluster):
        return auditing_on_nodes(target)
    return auditing(target)


@contextmanager
def loses_nothing(target: Target, audit: Audit = _auditing) -> Iterator[Ledger]:
    """Check that messages flow before and after the block, and that none is lost in it."""
    with audit(target) as ledger:
        _wait_for_traffic(ledger)
        yield ledger
        _wait_for_traffic(ledger)
        result = ledger.settle(TIMEOUT_SECONDS)
    assert result.lost_lines() == []


def _wait_for_traffic(ledger: Ledger) -> None:
    confirmed = ledger.confirmed()
    wait_for(lambda: ledger.confirmed() > confirmed + 10)


def kill_pod(target: Target, pod: Mapping[str, Any]) -> None:
    """Send SIGKILL, delete the pod, and wait until it is gone. Deleting alone sends SIGTERM."""
    assert isinstance(target.cluster, NodeCluster)
    watch = Watch(target)
    (node,) = (it for it in target.cluster.layout.nodes() if it.name == pod["spec"]["nodeName"])
    for status in container_statuses(pod):
        if "running" not in status["state"]:
            continue
        container = status["containerID"].removeprefix("containerd://")
        shell.run([*ctr(node), "tasks", "kill", "--signal=SIGKILL", container])
    Pod(dict(pod), api=watch.api).delete(grace_period=SHORTEST_GRACE_SECONDS)
    wait_for(lambda: watch.find(pod) is None)


def create_target(cluster: Cluster, namespace: str) -> Target:
    """Create a namespace that enforces `restricted`, and return a Target of the same name in it."""
    wait_until_reusable(cluster, namespace)
    ensure_namespace(connect(cluster.kubeconfig, None), namespace)
    return Target(cluster, namespace, namespace)


def delete_namespace(target: Target) -> None:
    """Delete a release's namespace and kill its pods, to free CPU and memory for other tests."""
    api = connect(target.cluster.kubeconfig, None)
    namespace = Namespace(target.namespace, api=api)
    namespace.delete()  # Do this first, so that the deleted pods aren't replaced.
    for pod in Pod.list(namespace=target.namespace, api=api):
        with suppress(kr8s.NotFoundError):
            pod.delete(grace_period=SHORTEST_GRACE_SECONDS)


def wait_until_reusable(cluster: Cluster, *namespaces: str) -> None:
    """Wait until none of these namespaces is still being deleted after an earlier test."""
    api = connect(cluster.kubeconfig, None)

    def terminating() -> set[str]:
        found = Namespace.list(api=api, field_selector="status.phase=Terminating")
        return {each.name for each in found}

    wait_for(lambda: terminating().isdisjoint(namespaces))


def rabbitmqctl(watch: Watch, *words: str) -> str:
    """Run rabbitmqctl in the newest broker pod, and return its output even if it fails."""
    return ask_broker(watch, watch.pods(BROKERS)[-1], "rabbitmqctl", "--quiet", *words)


def broker_version(target: Target) -> str:
    """Return the version that a broker reports. The stand-in runs Debian's, whatever its tag."""
    return rabbitmqctl(Watch(target), "version").strip()


def ask_broker(watch: Watch, broker: Mapping[str, Any], *command: str) -> str:
    """Run one of RabbitMQ's CLI tools in a broker's pod, and return its output.

    The tools time out after a few seconds on a busy node, so retry until the node answers.
    """
    pod, answers = Pod(dict(broker), api=watch.api), []

    def answered() -> bool:
        answers.append(pod.exec(list(command), container="rabbitmq", check=False))
        return answers[-1].returncode not in UNREACHABLE_CODES

    wait_for(answered)
    return str((answers[-1].stdout or answers[-1].stderr).decode())
