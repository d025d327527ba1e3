"""The `node` engine on three real nodes: networking, volumes, security, kills and restarts."""

import os
import signal
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import kr8s
import pytest
import yaml
from kr8s.objects import Node, PersistentVolume, PersistentVolumeClaim, Pod, Service

from chartproof.errors import ChartproofError
from devcluster.engine import requested_version
from devcluster.engines.node import network
from devcluster.engines.node.api import Api
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.engine import NodeEngine
from devcluster.engines.node.images import PYTHON_BASE, python_image
from devcluster.engines.node.layout import cluster_layout
from devcluster.engines.node.machine import init_pid
from devcluster.host.programs import DEFAULT_KUBERNETES
from devcluster.progress import Progress
from devcluster.release.watch import connect
from tests.cluster.conftest import CLUSTER_NAME, find_leftovers
from tests.cluster.support.nodes import select_cluster
from tests.cluster.support.probe_pods import NON_ROOT_USER, RESTRICTED
from tests.cluster.support.releases import TIMEOUT_SECONDS, wait_for

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("node-engine")]


@pytest.fixture(scope="module")
def cluster() -> Iterator[NodeCluster]:
    """Provide a separate cluster of three nodes, with a Python image."""
    with select_cluster(f"{CLUSTER_NAME}-node"):
        engine = NodeEngine(nodes=3)
        engine.stop()
        started = engine.start(Progress())
        started.load([python_image()])
        yield started
        engine.stop()


@pytest.fixture(scope="module")
def api(cluster: NodeCluster) -> kr8s.Api:
    """Provide an API client that trusts only the cluster's own CA."""
    config = yaml.safe_load(cluster.kubeconfig.read_text())
    assert list(config["clusters"][0]["cluster"]) == ["server", "certificate-authority-data"]
    return connect(cluster.kubeconfig, cluster.context)


def start_pod(
    api: kr8s.Api, name: str, *command: str, mounts: Sequence[object] = (), **spec: Any
) -> Pod:
    """Start a pod of the Python image and wait until it is Ready."""
    container = {
        "name": name,
        "image": PYTHON_BASE,
        "command": command,
        "securityContext": RESTRICTED,
        "volumeMounts": mounts,
    }
    pod = Pod(
        {
            "metadata": {"name": name, "namespace": "default", "labels": {"app": name}},
            "spec": {
                "containers": [container],
                "terminationGracePeriodSeconds": 0,
            }
            | NON_ROOT_USER
            | spec,
        },
        api=api,
    )
    pod.create()
    pod.wait("condition=Ready", timeout=TIMEOUT_SECONDS)
    return pod


def ready_nodes(api: kr8s.Api) -> set[str]:
    """Return the names of the nodes that are Ready."""
    ready = {"type": "Ready", "status": "True"}.items()
    nodes = [node for node in Node.list(api=api) if isinstance(node, Node)]
    return {
        node.name
        for node in nodes
        if any(ready <= condition.items() for condition in node.raw["status"]["conditions"])
    }


def python(pod: Pod, program: str) -> str:
    """Run a Python program in a pod, and return its stdout and stderr."""
    done = pod.exec(["python", "-c", program], check=False)
    return str((done.stdout + done.stderr).decode())


def fetch(url: str) -> str:
    """Return a program that fetches an address and prints the answer's status."""
    return f"import urllib.request as r; print(r.urlopen('{url}', timeout=2).status)"


@pytest.fixture(scope="module")
def web(api: kr8s.Api) -> Pod:
    """Provide a web server on node2, behind the Service `site`."""
    Service(
        {
            "metadata": {"name": "site", "namespace": "default"},
            "spec": {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8000}]},
        },
        api=api,
    ).create()
    return start_pod(api, "web", "python", "-u", "-m", "http.server", "8000", nodeName="node2")


@pytest.fixture(scope="module")
def client(api: kr8s.Api) -> Pod:
    """Provide a pod on node3."""
    return start_pod(api, "client", "sleep", "infinity", nodeName="node3")


def test_three_nodes_are_ready(api: kr8s.Api) -> None:
    assert ready_nodes(api) == {"node1", "node2", "node3"}


def test_cluster_runs_the_pinned_kubernetes_version(api: kr8s.Api) -> None:
    assert api.version()["gitVersion"] == f"v{requested_version() or DEFAULT_KUBERNETES}"


def test_a_pod_reaches_a_service_on_another_node_by_its_name(web: Pod, client: Pod) -> None:
    wait_for(lambda: python(client, fetch("http://site")) == "200\n")
    wait_for(lambda: "GET / HTTP" in "\n".join(web.logs()))


def test_a_pod_reaches_itself_through_its_service(web: Pod) -> None:
    wait_for(lambda: python(web, fetch("http://site")) == "200\n")


def test_pod_cannot_reach_outside_networks(client: Pod) -> None:
    assert "No route to host" in python(client, fetch("http://192.0.2.1"))


def test_kubelet_refuses_anonymous_requests(client: Pod) -> None:
    program = (
        "import ssl, urllib.request as r\n"
        "r.urlopen('https://10.89.0.1:10250/pods', context=ssl._create_unverified_context())"
    )

    assert "401: Unauthorized" in python(client, program)


ENFORCE = "pod-security.kubernetes.io/enforce"
PRIVILEGED = {"labels": {ENFORCE: "privileged"}}
VOLUME = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}}
ANY_NODE = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
LOCAL = {**VOLUME, "nodeAffinity": {"required": {"nodeSelectorTerms": [ANY_NODE]}}}


@pytest.mark.parametrize(
    ("kind", "url", "body"),
    [
        ("Namespace", "namespaces/new", {"metadata": PRIVILEGED}),
        ("Namespace", "namespaces/default", {"metadata": PRIVILEGED}),
        ("Namespace", "namespaces/default/status", {"metadata": PRIVILEGED}),
        ("Namespace", "namespaces/new", {"metadata": {"labels": {f"{ENFORCE}-version": "v1.0"}}}),
        ("PersistentVolume", "persistentvolumes/a", {"spec": VOLUME | {"hostPath": {"path": "/"}}}),
        ("PersistentVolume", "persistentvolumes/a", {"spec": LOCAL | {"local": {"path": "/dev"}}}),
        ("APIService", "apiservices/v1.", {"spec": {"service": {"namespace": "a", "name": "a"}}}),
    ],
)
def test_host_policy_refuses_ways_around_pod_security(
    cluster: NodeCluster, kind: str, url: str, body: dict[str, Any]
) -> None:
    version = "apiregistration.k8s.io/v1" if kind == "APIService" else "v1"
    metadata = {"name": url.split("/")[1], **body.get("metadata", {})}
    with Api(cluster.kubeconfig) as client, pytest.raises(ChartproofError, match="the node engine"):
        client._request(
            "PATCH",
            f"/{'api' if version == 'v1' else 'apis'}/{version}/{url}",
            params={"fieldManager": "test", "force": "true", "dryRun": "All"},
            headers={"Content-Type": "application/apply-patch+yaml"},
            json={**body, "apiVersion": version, "kind": kind, "metadata": metadata},
        )


def test_volume_is_writable_by_the_pods_group_and_goes_with_its_claim(api: kr8s.Api) -> None:
    claim = PersistentVolumeClaim(
        {
            "metadata": {"name": "data", "namespace": "default"},
            "spec": {
                "accessModes": ["ReadWriteOnce"],
                "resources": {"requests": {"storage": "1Gi"}},
            },
        },
        api=api,
    )
    claim.create()
    pod = start_pod(
        api,
        "writer",
        *("sleep", "infinity"),
        mounts=[{"name": "data", "mountPath": "/data"}],
        volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}],
        securityContext={"runAsUser": 1000, "runAsGroup": 1000, "fsGroup": 2000},
    )

    result = pod.exec(["sh", "-c", "echo 1 >/data/message; stat -c %u:%g /data/message"])

    assert result.stdout.decode() == "1000:2000\n"
    volumes = cluster_layout().volumes
    assert [file.name for file in volumes.glob("*/*")] == ["message"]

    pod.delete()
    claim.delete()

    wait_for(lambda: not list(PersistentVolume.list(api=api)))
    assert list(volumes.iterdir()) == []


def test_node_is_partitioned_until_its_link_is_up_again(web: Pod, client: Pod) -> None:
    address = f"http://{web.status.podIP}:8000"
    wait_for(lambda: python(client, fetch(address)) == "200\n")

    cable = ["ip", "-n", cluster_layout().switch, "link", "set", "port2"]
    subprocess.check_call([*cable, "down"])
    try:
        assert "timed out" in python(client, fetch(address))
    finally:
        subprocess.check_call([*cable, "up"])

    wait_for(lambda: python(client, fetch(address)) == "200\n")


@pytest.mark.usefixtures("web")
@pytest.mark.parametrize("number", [2, 1])
def test_killed_node_restarts_with_its_data(cluster: NodeCluster, client: Pod, number: int) -> None:
    node = cluster_layout().node(number)
    killed = init_pid(node)
    assert killed
    os.kill(killed, signal.SIGKILL)
    wait_for(lambda: node.name not in cluster.nodes)

    NodeEngine(nodes=3).start(Progress()).load([python_image()])

    assert cluster.nodes == ["node1", "node2", "node3"]
    wait_for(lambda: python(client, fetch("http://site")) == "200\n")


@pytest.mark.usefixtures("cluster")
def test_killed_component_is_started_again() -> None:
    node = cluster_layout().node(2)

    def proxies() -> list[int]:
        found = []
        for pid in network.processes(node.namespace):
            with suppress(OSError):  # It has exited.
                if Path(f"/proc/{pid}/comm").read_text() == "kube-proxy\n":
                    found.append(pid)
        return found

    killed = min(proxies())
    os.kill(killed, signal.SIGKILL)
    wait_for(lambda: bool(proxies()) and killed not in proxies())


@pytest.mark.usefixtures("cluster")
def test_a_second_start_changes_nothing() -> None:
    before = [init_pid(node) for node in cluster_layout().nodes()]

    NodeEngine(nodes=3).start(Progress())

    assert [init_pid(node) for node in cluster_layout().nodes()] == before


def test_a_stopped_cluster_leaves_no_trace_and_can_start_again(cluster: NodeCluster) -> None:
    engine = NodeEngine()
    for _ in range(2):  # Stopping a stopped cluster is not an error.
        engine.stop()
    assert not engine.running()
    assert find_leftovers(cluster.context or "") == []
    assert engine.start(Progress()).nodes == ["node1"]
