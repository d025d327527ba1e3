"""Installs the production profile as the docs say, and then turns on network policies."""

from collections.abc import Iterator
from dataclasses import dataclass

import pytest
import yaml
from kr8s.objects import Pod

from chartproof.chart.values import merge
from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, name
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.probe_pods import reachable, start_probe_pod
from tests.cluster.support.reader import FULLNAME, RELEASE, Reader, reader
from tests.cluster.support.releases import (
    BROKERS,
    GENTLE_RATE,
    certificate,
    count_ready_pods,
    delete_namespace,
    helm,
    wait_for,
    worker_image_values,
)
from tests.cluster.support.rotation import rotate_password_without_loss
from tests.support.guide import read_page, section
from tests.support.tools import HELM4

CHART = REPOSITORY / "chart"
NAMESPACE = "profile"
BROKER = f"{FULLNAME}-broker"
SCRAPERS = "monitoring"
SIZES = {"broker": 3, "reconciler": 1, "producer": 2, "consumer": 3}
AMQP, MANAGEMENT, METRICS = 5671, 15671, 15691
BROKER_PORTS = (AMQP, MANAGEMENT, METRICS, 4369, 25672)
FLOWING = {
    "audit": True,
    "workerDefaults": {"env": {"MQ_RECONNECT_WAIT": "3"}},
    "producer": {"rate": GENTLE_RATE},
    "broker": {"auth": {"workerPassword": "first"}},
}
CHANGES = {
    "broker": {"auth": {"workerPassword": "second", "password": "second-too"}},
    "networkPolicy": {
        "enabled": True,
        "from": {
            "metrics": [
                {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": SCRAPERS}}}
            ]
        },
    },
}


@dataclass(frozen=True)
class PreservedState:
    """What an upgrade must preserve: the broker pods' uids and two certificates."""

    pods: dict[str, str]
    certificate: str
    authority: str

    @classmethod
    def read(cls, target: Target) -> PreservedState:
        """Read the current state."""
        pods = {name(pod): pod["metadata"]["uid"] for pod in Watch(target).pods(BROKERS)}
        return cls(pods, certificate(target, "tls"), certificate(target, "ca"))


@pytest.fixture(scope="package")
def guide_reader(node_cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Reader:
    """Provide a Reader for docs/getting-started/install.md, with values that produce traffic."""
    guide_reader = reader(node_cluster, NAMESPACE, tmp_path_factory.mktemp("profile"))
    values = merge(yaml.safe_load(worker_image_values(node_cluster).read_text()), FLOWING)
    (guide_reader.folder / "my-values.yaml").write_text(yaml.safe_dump(values))
    return guide_reader


@pytest.fixture(scope="package")
def target(guide_reader: Reader) -> Iterator[Target]:
    """Install the profile as docs/getting-started/install.md says."""
    target = guide_reader.target
    install(guide_reader)
    yield target
    delete_namespace(target)


@pytest.fixture(scope="package")
def neighbour(node_cluster: NodeCluster, target: Target) -> Pod:
    """Provide a pod in the release's namespace without the release's labels."""
    return start_probe_pod(node_cluster, target.namespace, "neighbour")


@pytest.fixture(scope="package")
def installed(target: Target) -> PreservedState:
    """Record the state before the first upgrade."""
    return PreservedState.read(target)


@pytest.fixture(scope="package")
def firewalled(
    target: Target,
    neighbour: Pod,
    installed: PreservedState,
    tmp_path_factory: pytest.TempPathFactory,
) -> Target:
    """Enable network policies and rotate passwords while messages flow."""
    assert len(installed.pods) == SIZES["broker"]
    values = tmp_path_factory.mktemp("changes") / "changes.yaml"
    values.write_text(yaml.safe_dump(CHANGES))
    open_ports = addresses(target, "broker", *BROKER_PORTS)
    assert reachable(neighbour, *open_ports) == open_ports, "it is to be seen that they are closed"
    words = ("upgrade", RELEASE, CHART, "--reuse-values", "-f", values, "--wait")
    rotate_password_without_loss(
        target, lambda: helm(HELM4, target.cluster, NAMESPACE, *words), "second"
    )
    wait_for(lambda: not reachable(neighbour, *open_ports))
    return target


def install(guide_reader: Reader) -> None:
    """Install the profile with a newly generated admin password and certificates."""
    guide_reader.run_page(section(read_page("getting-started/install.md"), "Profiles"))
    wait_for(lambda: count_ready_pods(guide_reader.watch) == SIZES)


def addresses(target: Target, component: str, *ports: int) -> set[str]:
    """Return HOST:PORT of the first pod of a component for each port."""
    pod = Watch(target).pods(f"app.kubernetes.io/component={component}")[0]
    return {f"{pod['status']['podIP']}:{port}" for port in ports}
