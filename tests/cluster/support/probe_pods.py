"""Pods outside any release, from which tests check which of a release's ports are reachable."""

from kr8s.objects import Pod

from devcluster.engine import Cluster
from devcluster.release.install import ensure_namespace
from devcluster.release.watch import connect
from tests.cluster.support.releases import TIMEOUT_SECONDS, worker_image_name

# Connects to each HOST:PORT it is given and prints those that answer.
PRINT_REACHABLE = """
import socket, sys
for address in sys.argv[1:]:
    host, _, port = address.rpartition(":")
    try:
        socket.create_connection((host, int(port)), timeout=3).close()
        print(address)
    except OSError:
        pass
"""

RESTRICTED = {
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "runAsNonRoot": True,
    "seccompProfile": {"type": "RuntimeDefault"},
}
"""A container's securityContext that, with NON_ROOT_USER on the pod, meets `restricted`."""
NON_ROOT_USER = {"securityContext": {"runAsUser": 10001}}


def start_probe_pod(cluster: Cluster, namespace: str, name: str) -> Pod:
    """Start a Python pod that serves HTTP on port 8000. Create the namespace if needed."""
    api = connect(cluster.kubeconfig, None)
    ensure_namespace(api, namespace)
    container = {
        "name": "visitor",
        "image": worker_image_name(cluster),
        "imagePullPolicy": "Never",
        "command": ["python", "-m", "http.server", "8000", "--directory", "/etc"],
        "securityContext": RESTRICTED,
    }
    metadata = {"name": name, "namespace": namespace}
    spec = {"containers": [container], **NON_ROOT_USER, "terminationGracePeriodSeconds": 0}
    pod = Pod({"metadata": metadata, "spec": spec}, api=api)
    pod.create()
    pod.wait("condition=Ready", timeout=TIMEOUT_SECONDS)
    return pod


def reachable(pod: Pod, *addresses: str) -> set[str]:
    """Return the addresses (HOST:PORT) that a pod can connect to. The pod needs Python."""
    done = pod.exec(
        ["python", "-c", PRINT_REACHABLE, *addresses], container=pod.spec.containers[0].name
    )
    return set(done.stdout.decode().split())
