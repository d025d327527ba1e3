"""The `node` engine: a real Kubernetes on this machine, without Docker."""

import os
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path

import yaml

from chartproof.errors import ChartproofError, InputError
from chartproof.terminal import pluralize
from devcluster.engine import Image, requested_version
from devcluster.engines.node import network
from devcluster.engines.node.api import Api
from devcluster.engines.node.check import machine_problem, namespaces_problem, node_error
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.components import Software
from devcluster.engines.node.images import (
    BROKER_ROOT,
    broker_image,
    offline_python_image,
    pause_image,
)
from devcluster.engines.node.layout import MAX_NODES, ClusterLayout, NodeLayout, cluster_layout
from devcluster.engines.node.machine import (
    containerd_unready_reason,
    init_pid,
    start_node,
    stop_node,
)
from devcluster.engines.node.pki import kubeconfig, make_pki, save_secret
from devcluster.host.cache import locked, once, private, remove
from devcluster.host.debian import Root, install_missing
from devcluster.host.forward import LOOPBACK, listen
from devcluster.host.programs import COREDNS, DEFAULT_KUBERNETES, kubernetes
from devcluster.host.standin import is_broker, is_python
from devcluster.progress import Progress

ROOT = Root(
    "node",
    "forky",
    (
        "base-files",
        "bash",
        "catatonit",
        "conntrack",
        "containerd",
        "containernetworking-plugins",
        "coreutils",
        "etcd-server",
        "iproute2",
        "ipset",
        "iptables",
        "kmod",
        "mount",
        "runc",
        "util-linux",
    ),
)
READY_TIMEOUT_SECONDS = 120
# The first version with ValidatingAdmissionPolicy v1.
ADMISSION_POLICIES_SINCE = (1, 30)


class NodeEngine:
    """One to three nodes, each in namespaces of its own."""

    name = "node"

    def __init__(self, nodes: int = 1) -> None:
        if not 1 <= nodes <= MAX_NODES:
            raise InputError(f"--nodes: found {nodes}, expected 1 to {MAX_NODES}")
        self._nodes = nodes

    problem = staticmethod(machine_problem)

    def running(self) -> bool:
        """Return whether the control plane is running, and this user may enter it."""
        control_plane = cluster_layout().node(1)
        return namespaces_problem() is None and init_pid(control_plane) is not None

    def stand_in_images(self, references: Sequence[str], progress: Progress) -> list[Image]:
        """Return stand-ins for the RabbitMQ and Python images, because the nodes can't pull.

        Raises InputError if a reference to either image has a digest.
        """
        brokers = list(filter(is_broker, references))
        pythons = list(filter(is_python, references))
        for reference in brokers + pythons:
            if "@" in reference:
                raise InputError(
                    f"{reference}: found a digest, expected a tag only: the node engine runs a "
                    "stand-in made of Debian's packages"
                )

        if brokers and not BROKER_ROOT.target.exists():
            with progress.step("download RabbitMQ"):
                BROKER_ROOT.folder()
        return [*map(broker_image, brokers), *map(offline_python_image, pythons)]

    def start(self, progress: Progress) -> NodeCluster:
        """Start any stopped nodes, wait until all are ready, and return the cluster."""
        cluster = cluster_layout()
        private(cluster.folder.parent)
        busy = f"cluster {cluster.name}: waiting for another process to start or stop it"
        with locked(cluster.lock, partial(progress.note, busy)):
            version = cluster_version(cluster)
            software = _download(version, progress)
            # Also start any further nodes that the cluster had before.
            nodes = [it for it in cluster.nodes() if it.number <= self._nodes or it.folder.exists()]

            with progress.step(f"start Kubernetes {version} on {pluralize(len(nodes), 'node')}"):
                once(cluster.version_file, lambda part: part.write_text(version))
                _start_nodes(cluster, nodes, software)
                _set_up(cluster, nodes, version, software)
        return self.connect()

    def connect(self) -> NodeCluster:
        """Return the cluster without starting it."""
        return NodeCluster(cluster_layout())

    def stop(self) -> None:
        """Stop and delete the cluster, if any. Raises ChartproofError if it is locked."""
        cluster = cluster_layout()
        if os.geteuid() != 0:
            if cluster.folder.exists():
                raise ChartproofError(f"cluster {cluster.name}: only root can stop its nodes")
            return

        def refuse() -> None:
            raise ChartproofError(
                f"cluster {cluster.name}: another process is using it; stop that one first"
            )

        with locked(cluster.lock, refuse):
            for node in reversed(cluster.nodes()):
                stop_node(node)
            network.remove_namespace(cluster.switch)
            remove(cluster.folder)


def cluster_version(cluster: ClusterLayout) -> str:
    """Return the cluster's Kubernetes version, or the version to create it with if it is new.

    Raises InputError if $KUBERNETES_VERSION differs from an existing cluster's version.
    """
    requested = requested_version()
    if not cluster.version_file.exists():
        return requested or DEFAULT_KUBERNETES
    version = cluster.version_file.read_text()
    if requested not in (None, version):
        raise InputError(
            f"KUBERNETES_VERSION: found {requested}, but the cluster has {version}; "
            "remove it first with: make down"
        )
    return version


def _download(version: str, progress: Progress) -> Software:
    server = kubernetes(version)
    install_missing("ip", "nsenter", "unshare")
    if not (server.prefix.exists() and COREDNS.prefix.exists() and ROOT.target.exists()):
        with progress.step("download Kubernetes and containerd"):
            server.path()
            COREDNS.path()
            ROOT.folder()
    return Software(ROOT.target, server.prefix, COREDNS.prefix)


def _start_nodes(cluster: ClusterLayout, nodes: Sequence[NodeLayout], software: Software) -> None:
    once(cluster.pki, partial(make_pki, cluster))
    network.create_bridge(cluster)
    for node in nodes:
        if init_pid(node) is not None:
            continue

        stop_node(node)  # A killed node's leftovers may hold the API server's port.
        if not node.control_plane:
            start_node(cluster, node, software, None)
            continue

        with listen(_previous_port(cluster)) as listener:
            address = f"{LOOPBACK}:{listener.getsockname()[1]}"
            text = kubeconfig(cluster.pki, "admin", address, cluster.name)
            save_secret(cluster.kubeconfig, text.encode())
            start_node(cluster, node, software, listener)


def _previous_port(cluster: ClusterLayout) -> int:
    """Return the API server's port from before a restart, so that its clients keep working.

    Return 0, which means any free port, for a new cluster.
    """
    if not cluster.kubeconfig.exists():
        return 0
    with Api(cluster.kubeconfig) as api:
        return api.port or 0


def _set_up(
    cluster: ClusterLayout, nodes: Sequence[NodeLayout], version: str, software: Software
) -> None:
    """Apply the cluster's own objects, and wait until the nodes can run pods."""
    files = ["addons.yaml"]
    if tuple(map(int, version.split("."))) >= ADMISSION_POLICIES_SINCE:
        files.append("host-policy.yaml")

    with Api(cluster.kubeconfig) as api:
        _wait_until_ready(api.unready_reason, cluster.node(1), "kube-apiserver")
        for file in files:
            for manifest in yaml.safe_load_all(Path(__file__).with_name(file).read_text()):
                api.apply(manifest)

        for node in nodes:
            _wait_until_ready(partial(containerd_unready_reason, node), node, "containerd")
        NodeCluster(cluster).load([pause_image(software.root)])
        for node in nodes:
            _wait_until_ready(partial(api.node_unready_reason, node.name), node, "kubelet")


def _wait_until_ready(
    unready_reason: Callable[[], str | None], node: NodeLayout, component: str
) -> None:
    """Wait for a condition on a node. On timeout, report the log of `component`."""
    deadline = time.monotonic() + READY_TIMEOUT_SECONDS
    while reason := unready_reason():
        if init_pid(node) is None:
            raise node_error(node, "init", "its init process exited")
        if time.monotonic() > deadline:
            raise node_error(
                node, component, f"not ready after {READY_TIMEOUT_SECONDS} s: {reason}"
            )
        time.sleep(0.1)
