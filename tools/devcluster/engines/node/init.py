"""A node's first process. It enters the node's file system and keeps its components running.

It starts in new network and PID namespaces, with the node's description as its argument. If the
node has an API server, standard input is a listening socket of the host. After `enter_root`, the
host's Python library is gone, so nothing here may import lazily.
"""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from devcluster.engines import linux
from devcluster.host.forward import connect, forward_in_background

NAME = "devcluster-init"
POLL_SECONDS = 0.1
RESTART_AFTER_SECONDS = 1.0
# Python ignores these signals. Reset them for components, or containers would ignore them too.
IGNORED_SIGNALS = (signal.SIGPIPE, signal.SIGXFSZ)

Component = Mapping[str, Any]


def enter_root(overlay: Mapping[str, str], binds: Mapping[str, str]) -> None:
    """Make an overlay the root of a new mount namespace. `binds` maps targets to host folders."""
    os.unshare(os.CLONE_NEWNS)
    linux.keep_mounts_private()

    root = Path(overlay["target"])
    layers = f"lowerdir={overlay['lower']},upperdir={overlay['upper']},workdir={overlay['work']}"
    linux.mount("overlay", root, layers)

    for folder, kind in (("proc", "proc"), ("run", "tmpfs"), ("tmp", "tmpfs")):
        (root / folder).mkdir(exist_ok=True)
        linux.mount(kind, root / folder)
    for target, source in {"/sys": "/sys", "/dev": "/dev", **binds}.items():
        folder_in_root = root / target.lstrip("/")
        folder_in_root.mkdir(parents=True, exist_ok=True)
        linux.bind(Path(source), folder_in_root)

    linux.pivot_root(root)
    # The kubelet needs mount propagation. Enable it last, because pivot_root refuses shared mounts.
    linux.share_mounts()


def supervise(components: Sequence[Component], logs: Path) -> None:
    """Start each component once the address in its `after` answers, and again whenever it exits.

    As the first process, it also reaps orphans.
    """
    waiting = list(components)
    running: dict[int, Component] = {}
    while True:
        for component in list(filter(_can_start, waiting)):
            waiting.remove(component)
            running[_spawn(component, logs)] = component

        pid, _ = os.waitpid(-1, os.WNOHANG if waiting else 0)
        if pid == 0:
            time.sleep(POLL_SECONDS)
        elif exited := running.pop(pid, None):
            sys.stderr.write(f"{exited['name']} exited; starting it again\n")
            time.sleep(RESTART_AFTER_SECONDS)
            waiting.append(exited)


def _can_start(component: Component) -> bool:
    if not component["after"]:
        return True
    if connection := connect(_address(component["after"])):
        connection.close()
    return connection is not None


def _spawn(component: Component, logs: Path) -> int:
    command = component["command"]
    with (logs / f"{component['name']}.log").open("ab") as log:
        actions = [
            (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
            (os.POSIX_SPAWN_DUP2, log.fileno(), 1),
            (os.POSIX_SPAWN_DUP2, log.fileno(), 2),
        ]
        return os.posix_spawnp(
            command[0], command, os.environ, file_actions=actions, setsigdef=IGNORED_SIGNALS
        )


def _address(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    return host, int(port)


def main() -> None:
    """Run the node that the first argument describes; see `components.description`."""
    node = json.loads(Path(sys.argv[1]).read_text())
    Path("/proc/self/comm").write_text(NAME)

    for command in node["host_commands"]:
        subprocess.Popen(command, stdin=subprocess.DEVNULL)

    enter_root(node["root"], node["binds"])
    if node["forward"]:
        forward_in_background(socket.socket(fileno=os.dup(0)), [_address(node["forward"])])

    # Services and pods on other nodes need IP forwarding.
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    supervise(node["components"], Path(node["logs"]))


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"Error: {error}")
