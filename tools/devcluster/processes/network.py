"""The pod network: a bridge, with a veth pair to each pod."""

from pathlib import Path

from chartproof.shell import run
from devcluster import linux, standin
from devcluster.processes.images import BROKER_ROOT
from devcluster.processes.pods import pod_network


class Network:
    """Sets up the current network namespace, using `ip` from RabbitMQ's root file system.

    Needs a private mount namespace. Raises ChartproofError or OSError if the kernel refuses.
    """

    def __init__(self) -> None:
        self._root = BROKER_ROOT.folder()
        self._veth_count = 0
        linux.mount("tmpfs", self._root / "run")  # where ip keeps namespaces
        linux.mount("proc", self._root / "proc")
        self._run("ip link set lo up")

        network = pod_network()
        self._prefix = network.prefixlen
        self._run("ip link add pods type bridge")
        self._run(f"ip address add {network[1]}/{self._prefix} dev pods")
        self._run("ip link set pods up")

    def add(self, pod: str, address: str) -> Path:
        """Create a pod's network namespace, and return its path."""
        self._veth_count += 1
        veth = f"pod{self._veth_count}"
        self._run(f"ip netns add {pod}")
        self._run(f"ip link add {veth} type veth peer name eth0 netns {pod}")
        self._run(f"ip link set {veth} master pods up")

        # Avoid `ip -n`: it mounts /sys, which needs privileges.
        inside = f"nsenter --net=/run/netns/{pod} ip"
        self._run(f"{inside} link set lo up")
        self._run(f"{inside} address add {address}/{self._prefix} dev eth0")
        self._run(f"{inside} link set eth0 up")
        return self._root / "run/netns" / pod

    def _run(self, command: str) -> None:
        # The user's PATH may lack sbin.
        run(["env", f"PATH={standin.PATH}", "chroot", self._root, *command.split()])
