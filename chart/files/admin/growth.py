"""The reconciler's part in scaling: it gives queues and streams the replicas that they lack.

RabbitMQ can do that for quorum queues only, and it would undo the work of shrink.py.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from admin.cluster import Node
from admin.definitions import Key
from admin.errors import ApiError, ToolError
from admin.findings import WAITING, Finding, show
from admin.management import Management
from admin.replicas import Placement, Replicas, missing_replicas, read_placements
from admin.shrink import is_shrinking


class Growth:
    """Adds replicas, and follows them until they have caught up."""

    def __init__(self, tools_folder: Path) -> None:
        self._tools_folder = tools_folder
        self._catching_up: set[Key] = set()

    def advance(self, api: Management, nodes: Sequence[Node]) -> list[Finding]:
        """Add the missing replicas, and return what is still under way. Raises AdminError."""
        if len(nodes) == 1:
            return []
        placements = read_placements(api)
        # In this order: a shrink announces itself before it removes a replica.
        if is_shrinking(api):
            return []
        running = [node.name for node in nodes if node.running]
        replicas = Replicas(api, self._tools_folder, running[0])
        findings = list(self._add(replicas, placements, nodes))
        self._catching_up &= {queue.key for queue in placements}
        return [*findings, *self._follow(replicas, placements)]

    def _add(
        self, replicas: Replicas, placements: Sequence[Placement], nodes: Sequence[Node]
    ) -> Iterator[Finding]:
        is_running = {node.name: node.running for node in nodes}
        for queue, node in missing_replicas(placements, is_running.keys()):
            if not is_running[node]:
                yield _waiting(queue, f"it has no replica on {node} yet, which is not running")
                continue
            try:
                replicas.add(queue, node)
            except (ApiError, ToolError) as error:
                yield _waiting(queue, f"it has no replica on {node} yet: {error}")
                continue
            show(f"added a replica of {queue.key} on {node}")
            self._catching_up.add(queue.key)

    def _follow(self, replicas: Replicas, placements: Sequence[Placement]) -> Iterator[Finding]:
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
