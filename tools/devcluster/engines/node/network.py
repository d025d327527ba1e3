"""A cluster's network: a bridge, with a veth pair to each node."""

from pathlib import Path

from chartproof.shell import run
from devcluster.engines.node.layout import SERVICES, ClusterLayout, NodeLayout

NAMESPACES = Path("/run/netns")  # where ip keeps them


def create_bridge(cluster: ClusterLayout) -> None:
    """Create the bridge, unless it exists."""
    if cluster.switch not in namespaces():
        run(["ip", "netns", "add", cluster.switch])
        _ip(cluster.switch, "link add bridge type bridge")
        _ip(cluster.switch, "link set bridge up")


def connect(cluster: ClusterLayout, node: NodeLayout) -> None:
    """Create a node's network namespace and connect it to the bridge, with no route outside."""
    inside = node.namespace
    run(["ip", "netns", "add", inside])
    _ip(cluster.switch, f"link add port{node.number} type veth peer name eth0 netns {inside}")
    _ip(cluster.switch, f"link set port{node.number} master bridge up")

    _ip(inside, "link set lo up")
    _ip(inside, f"addr add {node.address}/24 dev eth0")
    _ip(inside, "link set eth0 up")

    # kube-proxy only rewrites packets that have a route.
    _ip(inside, f"route add {SERVICES} dev eth0")
    _ip(inside, "route add unreachable default")
    for other in cluster.nodes():
        if other != node:
            _ip(inside, f"route add {other.pods} via {other.address}")


def disconnect(node: NodeLayout) -> None:
    """Delete a node's veth pair and network namespace."""
    if node.namespace in namespaces():
        # Deleting the namespace would also delete the veth pair, but asynchronously.
        run(["ip", "-n", node.namespace, "link", "delete", "eth0"], check=False)
    remove_namespace(node.namespace)


def namespaces() -> list[str]:
    """Return the names of this machine's network namespaces."""
    return [file.name for file in NAMESPACES.glob("*")]


def processes(namespace: str) -> list[int]:
    """Return the PIDs in a network namespace, or [] if it doesn't exist."""
    if namespace not in namespaces():
        return []
    result = run(["ip", "netns", "pids", namespace], check=False)
    return [int(word) for word in result.stdout.split()]


def remove_namespace(name: str) -> None:
    """Remove a network namespace if it exists."""
    if name in namespaces():
        run(["ip", "netns", "delete", name])


def _ip(namespace: str, command: str) -> None:
    run(["ip", "-n", namespace, *command.split()])
