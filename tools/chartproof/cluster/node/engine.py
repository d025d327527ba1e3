"""The `node` engine: a real Kubernetes on this machine, without Docker."""

import os
import socket
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from importlib.resources import files
from pathlib import Path

import yaml

from chartproof.cache import locked, once, private, remove
from chartproof.cluster.debian import Root, install_missing
from chartproof.cluster.engine import Image
from chartproof.cluster.node import network
from chartproof.cluster.node.api import Api
from chartproof.cluster.node.cluster import NodeCluster
from chartproof.cluster.node.faults import check_machine, fault
from chartproof.cluster.node.images import broker_image, pause_image, python_image
from chartproof.cluster.node.layout import MOST_NODES, ClusterLayout, NodeLayout, cluster_layout
from chartproof.cluster.node.machine import (
    boot_process,
    containerd_unready_reason,
    switch_off,
    switch_on,
)
from chartproof.cluster.node.pki import LOOPBACK, kubeconfig, make_pki, save_secret
from chartproof.cluster.node.programs import programs
from chartproof.cluster.progress import Progress
from chartproof.cluster.standin import is_broker, is_python
from chartproof.errors import ChartproofError, InputError

ROOT = Root(
    "node",
    "forky",
    (
        *("base-files", "bash", "coreutils", "util-linux", "mount", "kmod", "conntrack"),
        *("containerd", "runc", "containernetworking-plugins", "etcd-server"),
        *("iptables", "ipset", "iproute2"),
    ),
)
READY_S = 120


class NodeEngine:
    """One to three nodes, each in namespaces of its own."""

    name = "node"

    def __init__(self, nodes: int = 1) -> None:
        if not 1 <= nodes <= MOST_NODES:
            raise InputError(f"--nodes: found {nodes}, expected 1 to {MOST_NODES}")
        self._nodes = nodes

    check = staticmethod(check_machine)

    def running(self) -> bool:
        """Return whether the control plane is running."""
        return boot_process(cluster_layout().node(1)) is not None

    def images(self, references: Sequence[str], progress: Progress) -> Sequence[Image]:
        """Return stand-ins for RabbitMQ and Python images, because the nodes can't pull."""
        brokers, pythons = filter(is_broker, references), filter(is_python, references)
        builds = [partial(broker_image, reference) for reference in brokers]
        builds += [partial(python_image, reference) for reference in pythons]
        if not builds:
            return []
        with progress.stage("stand-in images"):
            return [build() for build in builds]

    def start(self, progress: Progress) -> NodeCluster:
        """Start any stopped nodes, wait until all are ready, and return the cluster."""
        cluster = cluster_layout()
        private(cluster.folder.parent)
        busy = f"cluster {cluster.name}: waiting for another process to start or stop it"
        with locked(cluster.lock, partial(progress.note, busy)):
            install_missing("ip", "nsenter", "unshare")
            with progress.stage("node file system"):
                lower = ROOT.folder()
            with progress.stage("build Kubernetes") as show:
                built = programs(show)
            nodes = self._wanted(cluster)
            with progress.stage(f"start {len(nodes)} node(s)"):
                api = _switch_on(cluster, nodes, lower, built)
                _await(api.unready_reason, cluster.node(1), "apiserver")
                addons = files("chartproof.cluster.node").joinpath("addons.yaml").read_text()
                for manifest in yaml.safe_load_all(addons):
                    api.apply(manifest)
                for node in nodes:
                    _await(partial(containerd_unready_reason, node), node, "containerd")
                running = NodeCluster(cluster)
                running.load([pause_image()])
                for node in nodes:
                    _await(partial(api.node_unready_reason, node.name), node, "kubelet")
            return running

    def stop(self) -> None:
        """Stop and delete the cluster, if any. Raises ChartproofError if it is locked."""
        cluster = cluster_layout()
        if os.geteuid() != 0:
            if cluster.folder.exists():
                raise ChartproofError(f"cluster {cluster.name}: only root can stop its nodes")
            return

        def refuse() -> None:
            raise ChartproofError(
                f"cluster {cluster.name}: another chartproof is using it; stop that one first"
            )

        with locked(cluster.lock, refuse):
            for node in reversed(cluster.nodes()):
                switch_off(node)
            network.remove_namespace(cluster.switch)
            remove(cluster.folder)

    def _wanted(self, cluster: ClusterLayout) -> Sequence[NodeLayout]:
        """Return the requested nodes, plus any that the cluster had before."""
        asked = cluster.nodes(self._nodes)
        return [node for node in cluster.nodes() if node in asked or node.folder.exists()]


def _switch_on(
    cluster: ClusterLayout, nodes: Sequence[NodeLayout], lower: Path, built: Path
) -> Api:
    once(cluster.pki, partial(make_pki, cluster))
    network.lay_switch(cluster)
    for node in nodes:
        if boot_process(node) is not None:
            continue
        switch_off(node)  # A killed node's leftovers may hold the API server's port.
        if not node.control_plane:
            switch_on(cluster, node, lower, built, None)
            continue
        with _listener(cluster) as listener:
            address = f"{LOOPBACK}:{listener.getsockname()[1]}"
            text = kubeconfig(cluster.pki, "admin", address, cluster.name)
            save_secret(cluster.kubeconfig, text.encode())
            switch_on(cluster, node, lower, built, listener)
    return Api(cluster.kubeconfig)


def _listener(cluster: ClusterLayout) -> socket.socket:
    """Return a listening socket for the API server, on its previous port if that is free."""
    if cluster.kubeconfig.exists():
        with suppress(OSError):
            return socket.create_server((LOOPBACK, Api(cluster.kubeconfig).port))
    return socket.create_server((LOOPBACK, 0))


def _await(unready_reason: Callable[[], str | None], node: NodeLayout, component: str) -> None:
    """Wait for a condition on a node. On timeout, report the log of `component`."""
    deadline = time.monotonic() + READY_S
    while reason := unready_reason():
        if boot_process(node) is None:
            raise fault(node, "boot", "its init process exited")
        if time.monotonic() > deadline:
            raise fault(node, component, f"not ready after {READY_S} s: {reason}")
        time.sleep(0.1)
