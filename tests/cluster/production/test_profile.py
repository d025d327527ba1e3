"""The production profile uses only TLS, and loses no message in faults and upgrades."""

import re
import subprocess
from math import inf
from random import Random

import pytest
from kr8s.objects import Pod

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, name
from tests.benchmarks.chaos.experiment import Experiment
from tests.benchmarks.chaos.release import Release
from tests.cluster.production.conftest import BROKER, CHART, NAMESPACE, SIZES, PreservedState
from tests.cluster.support.reader import RELEASE
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    BROKERS,
    ask_broker,
    broker_version,
    count_ready_pods,
    rabbitmqctl,
)
from tests.support.tools import HELM3, HELM4, KUBECTL
from tests.support.words import Words

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4", "helm3")]

# Makes a TLS handshake with HOST:PORT as the workers do, trusting the given CA file. Prints the TLS
# version, or the verification error.
TLS_HANDSHAKE = """
import socket, ssl, sys
address, authority = sys.argv[1:]
host, _, port = address.rpartition(":")
context = ssl.create_default_context(cafile=authority or None)
try:
    with socket.create_connection((host, int(port)), timeout=10) as plain:
        with context.wrap_socket(plain, server_hostname=host) as encrypted:
            print(encrypted.version())
except ssl.SSLCertVerificationError as error:
    print(error.verify_message)
"""


def consumer(watch: Watch, *words: str) -> str:
    """Run a command in a consumer's pod and return what it printed."""
    pod = Pod(dict(watch.pods("app.kubernetes.io/component=consumer")[-1]), api=watch.api)
    return str(pod.exec(list(words), container="consumer").stdout.decode())


def test_each_broker_is_on_a_node_of_its_own(target: Target) -> None:
    watch = Watch(target)
    assert count_ready_pods(watch) == SIZES
    nodes = {pod["spec"]["nodeName"] for pod in watch.pods(BROKERS)}
    assert nodes == {"node1", "node2", "node3"}


def test_an_upgrade_rotates_passwords_and_keeps_pods_and_certificates(
    installed: PreservedState, firewalled: Target
) -> None:
    watch = Watch(firewalled)
    assert PreservedState.read(firewalled) == installed
    assert "Success" in rabbitmqctl(watch, "authenticate_user", "admin", "second-too")
    old = rabbitmqctl(watch, "authenticate_user", "worker", "first")
    assert "failed to authenticate" in old


def test_helm_3_test_passes_behind_policies_and_kubectl_shows_its_logs(firewalled: Target) -> None:
    where: Words = ["--kubeconfig", firewalled.cluster.kubeconfig, "--namespace", NAMESPACE]
    command: Words = [HELM3.path(), "test", RELEASE, "--logs", *where]
    tested = subprocess.run(command, capture_output=True, text=True, check=False)
    (pod,) = (name(pod) for pod in Watch(firewalled).pods("app.kubernetes.io/component=doctor"))
    command = [KUBECTL.path(), "logs", "--all-containers", pod, *where]
    lines = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    assert tested.returncode == 0, lines
    version = re.escape(broker_version(firewalled))
    assert len(re.findall(rf"-broker-\d +{version} +3/3 +none +\d+ days left", lines)) == 3


def test_client_verifies_the_broker_and_refuses_another_ca(firewalled: Target) -> None:
    watch = Watch(firewalled)
    client = ("python", "-c", TLS_HANDSHAKE, f"{BROKER}.{NAMESPACE}.svc:5671")
    (authority,) = re.findall("^MQ_TLS_CA=(.+)$", consumer(watch, "env"), re.MULTILINE)
    assert consumer(watch, *client, authority) == "TLSv1.3\n"
    assert "self-signed certificate" in consumer(watch, *client, "")


def test_brokers_listen_only_with_tls(firewalled: Target) -> None:
    watch = Watch(firewalled)
    # This command also proves that RabbitMQ's CLI tools can reach their broker over TLS.
    asked = ("rabbitmq-diagnostics", "-q", "listeners")
    output = ask_broker(watch, watch.pods(BROKERS)[0], *asked)
    assert dict(re.findall(r"port: (\d+), protocol: (\S+),", output)) == {
        "5671": "amqp/ssl",
        "15671": "https",
        "15691": "https/prometheus",
        "25672": "clustering/ssl",
    }


def test_upgrade_that_would_partition_the_brokers_is_refused_with_advice(
    firewalled: Target,
) -> None:
    words: Words = [HELM4.path(), "upgrade", RELEASE, CHART, "--reuse-values"]
    words += ["--set", "broker.tls.enabled=false"]
    where: Words = ["--kubeconfig", firewalled.cluster.kubeconfig, "--namespace", NAMESPACE]
    run = subprocess.run([*words, *where], capture_output=True, text=True, check=False)
    assert run.returncode != 0
    assert "runbooks.md#stop-all-brokers" in run.stderr


def test_short_chaos_sequence_behind_policies_loses_no_message(
    node_cluster: NodeCluster, firewalled: Target
) -> None:
    """Leave out node faults, which would disturb other tests. Only `make chaos` injects them."""
    release = Release(node_cluster, ReleaseClient(firewalled))
    release.install(rate=10)
    experiment = Experiment(release, Random(1))  # noqa: S311 - no secret
    with experiment.observing():
        experiment.inject(["kill-workers", "delete-volume"], seconds=inf)
        result = experiment.settle()
    assert (result.lost_lines(), result.unmarked_duplicates, result.dead_lettered) == ([], 0, 0)
    assert min(sample.brokers for sample in experiment.timeline.samples) == 2
    assert experiment.timeline.longest_stall() > 0
