"""Where the replicas of quorum queues and streams are, and how to add and remove one."""

import json
from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from admin.brokers.tools import run_tool
from admin.common.definitions import Body, Key
from admin.common.management import Management, path

DEFAULT_REPLICAS = 3
MAX_BROKERS = 9


@dataclass(frozen=True)
class Placement:
    """A queue, and the nodes that have its messages. A classic queue has one."""

    key: Key
    type: str
    nodes: tuple[str, ...]
    is_healthy: bool = True
    """True if the queue and all its nodes are running."""
    wanted: int = DEFAULT_REPLICAS
    """How many replicas it should have, given enough brokers."""

    @property
    def is_replicated(self) -> bool:
        """Whether it is a quorum queue or a stream."""
        return self.type in ("quorum", "stream")


def read_placements(api: Management) -> list[Placement]:
    """Fetch every queue that isn't exclusive. Skip the statistics, which would be seconds old."""
    rows = api.get("queues?disable_stats=true")
    return [_parse_placement(row) for row in rows if not row.get("exclusive")]


def _parse_placement(row: Body) -> Placement:
    nodes = tuple(row.get("members") or filter(None, [row.get("node")]))
    is_running = row.get("state") not in ("down", "minority")
    all_online = len(row.get("online", nodes)) == len(nodes)
    return Placement(
        Key("queue", row["vhost"], row["name"]),
        row["type"],
        nodes,
        is_healthy=is_running and all_online,
        wanted=_wanted_replicas(row),
    )


def _wanted_replicas(row: Body) -> int:
    """Return how many replicas RabbitMQ would give a new queue.

    By default a stream is on every broker: an AMQP client can read it only where it has a replica.
    """
    arguments = row["arguments"]
    if row["type"] != "stream":
        return int(arguments.get("x-quorum-initial-group-size", DEFAULT_REPLICAS))

    policy = row.get("effective_policy_definition") or {}
    size = policy.get("initial-cluster-size") or arguments.get("x-initial-cluster-size")
    return int(size or MAX_BROKERS)


def missing_replicas(
    placements: Sequence[Placement], nodes: Collection[str], ignored: Collection[str] = ()
) -> Iterator[tuple[Placement, str]]:
    """Yield each queue that lacks a replica, with the least loaded of `nodes` to add it on.

    Replicas on `ignored` nodes don't count. A queue is yielded once per missing replica.
    """
    load = Counter(node for placement in placements for node in placement.nodes)
    for placement in placements:
        if not placement.is_replicated:
            continue

        present = [node for node in placement.nodes if node not in ignored]
        free = sorted(set(nodes) - set(present), key=lambda node: (load[node], node))
        missing = max(placement.wanted - len(present), 0)
        for node in free[:missing]:
            load[node] += 1
            yield placement, node


class Replicas:
    """Changes replicas through the broker `node`. Methods raise AdminError.

    Quorum queues have an HTTP API. Streams need the tools in `tools_folder`.
    """

    def __init__(self, api: Management, tools_folder: Path, node: str) -> None:
        self._api = api
        self._tools_folder = tools_folder
        self._node = node

    def add(self, queue: Placement, node: str) -> None:
        """Add a replica. It catches up in the background."""
        if queue.type == "stream":
            self._run_stream_tool("add_replica", queue, node)
        else:
            self._api.request("POST", f"{quorum_path(queue.key)}/replicas/add", {"node": node})

    def remove(self, queue: Placement, node: str) -> None:
        """Remove a replica, and its data."""
        if queue.type == "stream":
            self._run_stream_tool("delete_replica", queue, node)
        else:
            self._api.request("DELETE", f"{quorum_path(queue.key)}/replicas/delete", {"node": node})

    def have_caught_up(self, queue: Placement) -> bool:
        """Return whether every replica of a queue has caught up with the others."""
        if queue.type != "stream":
            rows = self._api.get(f"{quorum_path(queue.key)}/status")
            return all(
                row["Membership"] == "voter" and row["Raft State"] in ("leader", "follower")
                for row in rows
            )

        before = self._stream_offsets(queue)
        if not before:
            return False
        if min(before) == max(before):
            return True

        # Under traffic the offsets are never equal. It is enough that every replica has reached the
        # highest offset of the first reading.
        after = self._stream_offsets(queue)
        return bool(after) and min(after) >= max(before)

    def _stream_offsets(self, stream: Placement) -> list[int]:
        """Return each replica's last offset, or [] if one doesn't run."""
        rows = json.loads(
            self._run_stream_tool("stream_status", stream, options=["--formatter=json"])
        )
        offsets = [row.get("offset") for row in rows]
        return offsets if all(isinstance(offset, int) for offset in offsets) else []

    def _run_stream_tool(
        self, command: str, stream: Placement, *arguments: str, options: Sequence[str] = ()
    ) -> str:
        _, vhost, name = stream.key
        argv = [command, *options, f"--vhost={vhost}", "--", name, *arguments]
        return run_tool(self._tools_folder, self._node, "rabbitmq-streams", *argv)


def quorum_path(queue: Key) -> str:
    """Return the API path of a quorum queue's replicas and status."""
    return path("queues", "quorum", queue.vhost, queue.name)
