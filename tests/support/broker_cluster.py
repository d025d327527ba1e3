"""A cluster of brokers, each in a network namespace of its own."""

import json
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from functools import cached_property
from pathlib import Path
from urllib.parse import quote

from tests.support.broker import LOGIN, START_TIMEOUT_SECONDS, Broker
from tests.support.network_namespaces import NetworkNamespaces, inside
from tests.support.waiting import wait_until

NAMES = ("a", "b", "c")
COOKIE = "one cookie for all three"
# Erlang's net_ticktime: about how long a dead node goes unnoticed. The chart sets 15 seconds.
NET_TICK_SECONDS = 8
ERLANG_FLAGS = f"-start_epmd false -kernel net_ticktime {NET_TICK_SECONDS}"
POLL_SECONDS = 0.2


class Member(Broker):
    """One broker of the cluster. Unlike Broker's, its constructor doesn't start it."""

    def __init__(self, name: str, namespaces: NetworkNamespaces) -> None:
        self.name = name
        self.address = namespaces.address(name, "clients")
        self._namespaces = namespaces
        self._is_made = False
        super().__init__()
        self._is_made = True

    @property
    def node(self) -> str:
        """Its name in the cluster."""
        return self._node_name(self.name)

    def start(self) -> None:
        """Start the broker in its namespace. The call from Broker's constructor does nothing."""
        if self._is_made:
            inside(self._namespaces.namespace(self.name), super().start)

    def leader(self, queue: str) -> str:
        """Return the name of a queue's leader node, or an empty string while it has none."""
        status, text = self.ask(f"/api/queues/{quote(self.vhost, safe='')}/{queue}")
        return str(json.loads(text).get("leader") or "") if status == 200 else ""

    def is_dispensable(self) -> bool:
        """Return True if every queue would keep its quorum without this broker."""
        return self.ask("/api/health/checks/node-is-quorum-critical")[0] == 200

    def _inside[Connected](self, connect: Callable[[], Connected]) -> Connected:
        return inside(self._namespaces.hub, connect)

    def _prepare(self) -> None:
        cookie = self._node.home / ".erlang.cookie"
        cookie.write_text(COOKIE.replace(" ", "-"))
        cookie.chmod(0o400)
        self._node.environment |= {
            "ERL_EPMD_ADDRESS": self._namespaces.address(self.name, "cluster"),
            "ERL_EPMD_PORT": "4369",  # Erlang expects the same port on every host.
            "RABBITMQ_NODENAME": self.node,
            "RABBITMQ_USE_LONGNAME": "true",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": ERLANG_FLAGS,
        }

    def _node_name(self, member: str) -> str:
        return f"rabbit@{self._namespaces.address(member, 'cluster')}"

    def _configuration(self) -> str:
        nodes = [
            f"cluster_formation.classic_config.nodes.{number} = {self._node_name(name)}\n"
            for number, name in enumerate(self._namespaces.members, 1)
        ]
        return f"""\
loopback_users.guest = false
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.target_cluster_size_hint = {len(nodes)}
{"".join(nodes)}"""


class BrokerCluster:
    """Starts the members, and waits until they have formed a cluster."""

    def __init__(self, namespaces: NetworkNamespaces, members: list[Member]) -> None:
        self.namespaces = namespaces
        self.members = members
        with ThreadPoolExecutor(len(members)) as starts:
            for start in [starts.submit(member.start) for member in members]:
                start.result()
        wait_until(self._is_whole, START_TIMEOUT_SECONDS, POLL_SECONDS)

    @property
    def network(self) -> Path:
        """The network namespace for workers."""
        return self.namespaces.hub

    @cached_property
    def url(self) -> str:
        """An MQ_URL that lists all members."""
        hosts = ",".join(f"{member.address}:{member.amqp_port}" for member in self.members)
        return f"amqp://{LOGIN}:{LOGIN}@{hosts}/"

    def at(self, broker: str) -> Member:
        """Return the member that a worker's log line names."""
        (member,) = (each for each in self.members if broker.startswith(f"{each.address}:"))
        return member

    def leader(self, queue: str) -> Member:
        """Return the member that leads a queue."""
        node = wait_until(
            lambda: self.members[0].leader(queue), START_TIMEOUT_SECONDS, POLL_SECONDS
        )
        (member,) = (each for each in self.members if each.node == node)
        return member

    def settle(self) -> None:
        """Wait until any one member can stop without a queue losing its quorum."""
        wait_until(
            lambda: all(member.is_dispensable() for member in self.members),
            START_TIMEOUT_SECONDS,
            POLL_SECONDS,
        )

    def _is_whole(self) -> bool:
        return all(
            member.ask("/api/health/checks/reached-target-cluster-size")[0] == 200
            for member in self.members
        )


@contextmanager
def running(names: Sequence[str] = NAMES, kind: type[Member] = Member) -> Iterator[BrokerCluster]:
    """Run a cluster with a broker for each name during the block."""
    with ExitStack() as stack:
        namespaces = stack.enter_context(NetworkNamespaces(names))
        members = [stack.enter_context(kind(name, namespaces)) for name in names]
        yield BrokerCluster(namespaces, members)
