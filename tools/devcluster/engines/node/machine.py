"""Starts, finds and stops one node."""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
import uuid
from contextlib import suppress
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.engines.node import cgroups, init, network
from devcluster.engines.node.check import node_error
from devcluster.engines.node.components import Software, description
from devcluster.engines.node.files import CONTAINERD, config_files
from devcluster.engines.node.layout import ClusterLayout, NodeLayout
from devcluster.engines.node.pki import kubeconfig, save_secret
from devcluster.host.cache import remove

# The folders that `stop_node` deletes. Their old contents would delay the next kubelet by a minute.
EPHEMERAL = ("upper", "work", "root", "containerd", "kubelet")
NODE_USERS = ("proxy",)
USERS = ("controller-manager", "scheduler", *NODE_USERS, "dns", "storage")
IPTABLES = ("iptables", "iptables-save", "iptables-restore")
ENVIRONMENT = {
    "PATH": "/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "GOGC": "300",  # At Go's default, the components' small heaps are collected constantly.
    "GOMAXPROCS": "1",  # The components mostly wait, so a second thread isn't worth waking.
}
STOP_TIMEOUT_SECONDS = 15
LAUNCH_TIMEOUT_SECONDS = 20


def start_node(
    cluster: ClusterLayout,
    node: NodeLayout,
    software: Software,
    listener: socket.socket | None,
) -> None:
    """Start a node. Its API server, if it has one, is reachable through `listener`."""
    for name in (*EPHEMERAL, "etcd"):
        (node.folder / name).mkdir(parents=True, exist_ok=True)
    node.logs.mkdir(exist_ok=True)
    cluster.volumes.mkdir(exist_ok=True)

    _write_config(cluster, node)
    _add_system_files(node)
    file = node.folder / "node.json"
    file.write_text(json.dumps(description(cluster, node, software)))

    network.connect(cluster, node)
    cgroups.make_cgroup(node)
    _launch(node, file, listener)


def stop_node(node: NodeLayout) -> None:
    """Kill a node and delete its state, except its configuration, logs and etcd data.

    Raises ChartproofError if a process survives for STOP_TIMEOUT_SECONDS seconds.
    """
    deadline = time.monotonic() + STOP_TIMEOUT_SECONDS
    while not _kill(node):
        if time.monotonic() > deadline:
            raise ChartproofError(
                f"{node.name}: its processes did not exit within {STOP_TIMEOUT_SECONDS} s"
            )
        time.sleep(0.05)

    network.disconnect(node)
    for name in EPHEMERAL:
        remove(node.folder / name)


def init_pid(node: NodeLayout) -> int | None:
    """Return the host PID of the node's init process, or None if it is stopped."""
    for process in network.processes(node.namespace):
        try:
            command = Path(f"/proc/{process}/comm").read_text().strip()
        except OSError:  # already exited
            continue
        if command == init.NAME:
            return process
    return None


def inside(node: NodeLayout) -> list[str]:
    """Return the command prefix that runs a program inside a node."""
    process = init_pid(node)
    if process is None:
        raise ChartproofError(f"{node.name} is not running")
    return ["nsenter", "--target", str(process), "--mount", "--net", "--pid"]


def ctr(node: NodeLayout) -> list[str]:
    """Return the command prefix that runs `ctr` in a node's Kubernetes namespace."""
    return [*inside(node), "ctr", "--address", CONTAINERD, "--namespace", "k8s.io"]


def containerd_unready_reason(node: NodeLayout) -> str | None:
    """Return why a node's containerd isn't ready, or None if it is."""
    result = run([*ctr(node), "version"], check=False)
    return None if result.returncode == 0 else result.stderr.strip()


def _launch(node: NodeLayout, file: Path, listener: socket.socket | None) -> None:
    command = ["setsid", "--fork"]  # so that Ctrl-C does not stop the node
    # nsenter, not `ip netns exec`: that one mounts another /sys, which has no cgroups in it.
    command += ["nsenter", f"--net=/run/netns/{node.namespace}"]
    # When a PID namespace's first process dies, the kernel kills the others.
    command += ["unshare", "--pid", "--fork", "--kill-child"]
    command += [sys.executable, "-P", "-m", init.__name__, str(file)]

    with (node.logs / "init.log").open("ab") as log:
        subprocess.run(
            command,
            stdin=subprocess.DEVNULL if listener is None else listener.fileno(),
            stdout=log,
            stderr=log,
            env=ENVIRONMENT,
            check=True,
        )

    deadline = time.monotonic() + LAUNCH_TIMEOUT_SECONDS
    while init_pid(node) is None:
        if time.monotonic() > deadline:
            raise node_error(node, "init", "it did not start")
        time.sleep(0.02)


def _write_config(cluster: ClusterLayout, node: NodeLayout) -> None:
    """Rewrite the node's configuration. Worker nodes get only their own keys."""
    remove(node.config)
    for name, text in config_files(cluster, node).items():
        (node.config / name).parent.mkdir(parents=True, exist_ok=True)
        (node.config / name).write_text(text)

    users = {name: name for name in (USERS if node.control_plane else NODE_USERS)}
    for name, user in {**users, "kubelet": f"{node.name}-kubelet"}.items():
        text = kubeconfig(cluster.pki, user, cluster.api, cluster.name)
        save_secret(node.config / f"{name}.kubeconfig", text.encode())

    if node.control_plane:
        shutil.copytree(cluster.pki, node.config / "pki")
        return
    (node.config / "pki").mkdir()
    for file in ("ca.crt", f"{node.name}-serving.crt", f"{node.name}-serving.key"):
        shutil.copy(cluster.pki / file, node.config / "pki")


def _add_system_files(node: NodeLayout) -> None:
    """Add the system files that Debian's packages don't provide."""
    etc = node.folder / "upper/etc"
    etc.mkdir()
    files = {
        "passwd": "root:x:0:0::/root:/bin/sh\n",
        "group": "root:x:0:\n",
        "hosts": f"127.0.0.1 localhost\n{node.address} {node.name}\n",
        "resolv.conf": "",
        "machine-id": f"{uuid.uuid5(uuid.NAMESPACE_DNS, node.namespace).hex}\n",
    }
    for name, text in files.items():
        (etc / name).write_text(text)

    programs = node.folder / "upper/usr/local/sbin"
    programs.mkdir(parents=True)
    for name in IPTABLES:
        (programs / name).symlink_to("/usr/sbin/xtables-nft-multi")


def _kill(node: NodeLayout) -> bool:
    """Kill a node's processes. Return True once none is left and its pods' cgroups are removed."""
    survivors = network.processes(node.namespace)
    for process in survivors:
        with suppress(ProcessLookupError):  # already exited
            os.kill(process, signal.SIGKILL)
    return not survivors and cgroups.remove_cgroup(node)
