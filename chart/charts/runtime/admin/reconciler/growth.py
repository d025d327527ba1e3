"""Gives queues and streams the replicas that they lack, as after a scale-up.

RabbitMQ's own feature for this covers only quorum queues, and would add back the replicas that
guard/shrink.py removes.
"""

from collections.abc import Iterator, Sequence
from math import inf
from pathlib import Path
from time import monotonic

from admin.brokers import lease
from admin.brokers.cluster import Node
from admin.brokers.replicas import Placement, Replicas, missing_replicas, read_placements
from admin.brokers.tools import run_tool
from admin.common.definitions import Key
from admin.common.errors import ApiError, ToolError
from admin.common.findings import WAITING, Finding, show
from admin.common.management import Management
from admin.common.signals import defer_sigterm

COORDINATOR_INTERVAL = 5.0
"""Seconds between two checks of the stream coordinator. Each takes a second of CPU."""
# A broker serves streams only if it runs a stream coordinator process. RabbitMQ starts one on a new
# broker within a minute. But a broker that lost its volume still counts as a member, so it gets no
# process until the coordinator forgets it. This script makes the coordinator forget such brokers.
REPAIR_COORDINATOR = """
    HasIt = fun(Node) -> is_pid(rpc:call(Node, erlang, whereis, [rabbit_stream_coordinator])) end,
    {With, Without} = lists:partition(HasIt, rabbit_nodes:list_running()),
    [rpc:call(hd(With), rabbit_stream_coordinator, forget_node, [N]) || With /= [], N <- Without],
    length(Without).
"""


class Growth:
    """Adds replicas, and follows them until they have caught up."""

    def __init__(self, tools_folder: Path) -> None:
        self._tools_folder = tools_folder
        self._catching_up: set[Key] = set()
        self._uptimes: dict[str, float] = {}
        self._coordinator_problem = ""
        self._next_check = 0.0

    def advance(self, api: Management, nodes: Sequence[Node]) -> list[Finding]:
        """Add the missing replicas, and return what is still under way. Raises AdminError."""
        if len(nodes) == 1:
            return []

        placements = read_placements(api)
        # Read the lease after the placements. A scale-down takes the lease before it removes a
        # replica, so a replica that it has just removed is never added back.
        if lease.current_holder(api):
            return []

        running = [node.name for node in nodes if node.running]
        replicas = Replicas(api, self._tools_folder, running[0])
        findings = list(self._add_replicas(replicas, placements, nodes))

        self._catching_up &= {queue.key for queue in placements}
        findings += self._check_progress(replicas, placements)

        if any(queue.type == "stream" for queue in placements):
            findings += self._complete_coordinator(nodes)
        return findings

    def _complete_coordinator(self, nodes: Sequence[Node]) -> Iterator[Finding]:
        """After a broker has started, make sure that every broker can serve streams."""
        uptimes = {node.name: node.uptime for node in nodes if node.running}
        has_new_broker = any(
            uptime < self._uptimes.get(name, inf) for name, uptime in uptimes.items()
        )
        self._uptimes = uptimes

        is_retry_due = self._coordinator_problem and monotonic() >= self._next_check
        if has_new_broker or is_retry_due:
            self._coordinator_problem = self._repair_coordinator(min(uptimes))
            self._next_check = monotonic() + COORDINATOR_INTERVAL

        if self._coordinator_problem:
            yield Finding("error", WAITING, "streams", self._coordinator_problem)

    def _repair_coordinator(self, node: str) -> str:
        """Run REPAIR_COORDINATOR on a node, and return the remaining problem, or ""."""
        try:
            output = run_tool(self._tools_folder, node, "rabbitmqctl", "eval", REPAIR_COORDINATOR)
        except ToolError as error:
            return f"their coordinator can't be checked: {error}"

        # The script prints the number of brokers without a coordinator process.
        if output.split()[-1:] == ["0"]:
            return ""
        return "a broker has not joined their coordinator yet, which takes up to a minute"

    def _add_replicas(
        self, replicas: Replicas, placements: Sequence[Placement], nodes: Sequence[Node]
    ) -> Iterator[Finding]:
        is_running = {node.name: node.running for node in nodes}
        for queue, node in missing_replicas(placements, is_running.keys()):
            if not is_running[node]:
                yield _waiting(queue, f"it has no replica on {node} yet, which is not running")
                continue

            try:
                with defer_sigterm():
                    replicas.add(queue, node)
            except (ApiError, ToolError) as error:
                yield _waiting(queue, f"it has no replica on {node} yet: {error}")
                continue

            show(f"added a replica of {queue.key} on {node}")
            self._catching_up.add(queue.key)

    def _check_progress(
        self, replicas: Replicas, placements: Sequence[Placement]
    ) -> Iterator[Finding]:
        for queue in placements:
            if queue.key not in self._catching_up:
                continue

            try:
                has_caught_up = replicas.have_caught_up(queue)
            except (ApiError, ToolError) as error:
                yield _waiting(queue, f"its replicas can't be read: {error}")
                continue

            if has_caught_up:
                self._catching_up.remove(queue.key)
            else:
                yield _waiting(queue, "a new replica is catching up")


def _waiting(queue: Placement, message: str) -> Finding:
    return Finding("error", WAITING, str(queue.key), message)
