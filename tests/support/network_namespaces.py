"""Network namespaces joined by veth pairs ("cables"), which a test can disconnect one by one."""

import os
import subprocess
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from types import TracebackType

from devcluster.host.debian import install_missing
from tests.support import system_calls

NETNS_FOLDER = Path("/run/netns")
NETWORKS = {"clients": "10.77.0", "cluster": "10.78.0"}
"""The address prefixes of a member's two networks: one for workers, one for the other members."""
FIRST = 11
"""The last part of the first member's addresses; the hub has 1."""


class NetworkNamespaces:
    """A namespace for each member, and a hub namespace for the bridges and the workers."""

    def __init__(self, members: Sequence[str]) -> None:
        install_missing("ip")
        self.members = list(members)
        self._hub = f"faults-{os.getpid()}"
        self.hub = NETNS_FOLDER / self._hub
        """The file of the workers' namespace."""
        _ip("netns", "add", self._hub)
        _ip("-n", self._hub, "link", "set", "lo", "up")
        for network, prefix in NETWORKS.items():
            _ip("-n", self._hub, "link", "add", network, "type", "bridge")
            _ip("-n", self._hub, "address", "add", f"{prefix}.1/24", "dev", network)
            _ip("-n", self._hub, "link", "set", network, "up")
        for member in members:
            _ip("netns", "add", self._name(member))
            _ip("-n", self._name(member), "link", "set", "lo", "up")
            for network in NETWORKS:
                self._connect(member, network)

    def __enter__(self) -> NetworkNamespaces:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        for name in (*map(self._name, self.members), self._hub):
            _ip("netns", "delete", name)

    def namespace(self, member: str) -> Path:
        """Return the file of a member's namespace."""
        return NETNS_FOLDER / self._name(member)

    def address(self, member: str, network: str) -> str:
        """Return a member's address."""
        return f"{NETWORKS[network]}.{FIRST + self.members.index(member)}"

    def add_ipv6_address(self, member: str) -> str:
        """Give a member an IPv6 address in the network `cluster`, and return it."""
        address = f"fd00:78::{FIRST + self.members.index(member)}"
        _ip("-n", self._name(member), "address", "add", f"{address}/64", "dev", "cluster", "nodad")
        return address

    @contextmanager
    def pulled(self, member: str, network: str) -> Iterator[None]:
        """Disconnect a member from a network during the block. Its packets are silently dropped."""
        cable = ("-n", self._hub, "link", "set", self._cable(member, network))
        _ip(*cable, "nomaster")
        try:
            yield
        finally:
            _ip(*cable, "master", network)
            # An ARP lookup whose last request was dropped would fail the next connection.
            _ip("-n", self._hub, "neighbour", "flush", "dev", network)

    def _connect(self, member: str, network: str) -> None:
        inside, cable = self._name(member), self._cable(member, network)
        ends = ("link", "add", cable, "type", "veth", "peer", "name", network, "netns", inside)
        _ip("-n", self._hub, *ends)
        _ip("-n", self._hub, "link", "set", cable, "master", network, "up")
        _ip("-n", inside, "address", "add", f"{self.address(member, network)}/24", "dev", network)
        _ip("-n", inside, "link", "set", network, "up")

    def _name(self, member: str) -> str:
        return f"{self._hub}-{member}"

    def _cable(self, member: str, network: str) -> str:
        return f"{network}-{member}"


def inside[Connected](namespace: Path, connect: Callable[[], Connected]) -> Connected:
    """Call `connect` in another network namespace, and return its connection or process."""
    # Joining a namespace affects only the calling thread. Its sockets stay in that namespace.
    with ThreadPoolExecutor(1, initializer=system_calls.join, initargs=(namespace,)) as thread:
        return thread.submit(connect).result()


@contextmanager
def joined(namespace: Path) -> Iterator[None]:
    """Move this thread into a network namespace during the block."""
    with _returning():
        system_calls.join(namespace)
        yield


@contextmanager
def own_network() -> Iterator[None]:
    """Move this thread, and so the processes that it starts, into an empty network namespace."""
    with _returning():
        os.unshare(os.CLONE_NEWNET)
        _ip("link", "set", "lo", "up")
        yield


@contextmanager
def _returning() -> Iterator[None]:
    """Move this thread back into its present network namespace after the block."""
    with Path("/proc/thread-self/ns/net").open() as original:
        try:
            yield
        finally:
            os.setns(original)


def _ip(*words: str) -> None:
    done = subprocess.run(["ip", *words], capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"ip {' '.join(words)}: {done.stderr}"
