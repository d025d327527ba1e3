"""Takes brokers out of the cluster, before an upgrade or a rollback deletes their pods.

A deleted broker would remain a member: delete two of three, and the last has no majority. Every
step starts from what the cluster has now, so a second run finishes an interrupted one.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, suppress
from functools import partial
from http import HTTPStatus
from time import monotonic, sleep, time

from admin.actual import PARAMETER_PREFIX
from admin.cluster import Node, read_nodes
from admin.errors import AdminError, ApiError, LoginError, ToolError, UnreachableError
from admin.findings import show
from admin.management import Management, log_in, path
from admin.replicas import MOST_BROKERS, Placement, Replicas, missing_replicas, read_placements
from admin.settings import Settings
from admin.tools import run_tool

LEASE = path("global-parameters", f"{PARAMETER_PREFIX}shrinking-until")
"""Until this Unix time the reconciler adds no replica. It expires, in case this Job is killed."""
LEASE_SECONDS = 180
STEP_TIMEOUT = 120.0
"""Seconds for which a step that fails is tried again."""
PAUSE = 1.0
EPMD_PORT = 4369
ORDINAL = re.compile(r"(?<=-)\d+(?=\.)")
"""The number in a broker's host name, such as demo-broker-2.demo-broker-nodes."""
# forget_cluster_node updates the streams' coordinator after the node has stopped. With one of two
# members stopped it has no quorum, and no command does this earlier.
LEAVE_AND_STOP = "ok = rabbit_stream_coordinator:forget_node(node()), rabbit:stop()."
# join.sh looks for this file.
MARK_AS_REMOVED = 'ok = file:write_file(os:getenv("HOME") ++ "/removed", "").'


def shrink(settings: Settings, size: int, first_leaving_host: str) -> bool:
    """Remove the brokers whose ordinal is `size` or more. Print what happens, and return success.

    `first_leaving_host` is the DNS name of the broker with the ordinal `size`.
    """
    try:
        _await_joining_brokers(first_leaving_host, size)
        with closing(log_in(settings, settings.logins())) as api:
            members = [node.name for node in read_nodes(api)]
    except (UnreachableError, ApiError, LoginError) as error:
        if not _resolves(first_leaving_host):
            show(
                f"scale-down: there are no more than {size} pods, so nothing was checked ({error})"
            )
            return True
        return _refuse(
            f"the brokers don't answer ({error}). Start them first. If they have never formed a "
            "cluster, for example because one is Pending, run this command with --no-hooks"
        )
    staying = [node for node in members if len(members) == 1 or ordinal(node) < size]
    if not staying:
        return _refuse(f"none of the first {size} brokers is a member. Let them join first")
    try:
        with closing(log_in(settings, settings.logins(), _host(staying[0]))) as api:
            return Shrink(settings, api, staying).run(size)
    except AdminError as error:
        show(
            f"scale-down: stopped: {error}", "No pod was deleted. Run this command again to finish."
        )
        return False


def is_shrinking(api: Management) -> bool:
    """Return whether a shrink is under way."""
    try:
        until = api.get(LEASE)["value"]
    except ApiError as error:
        if error.status == HTTPStatus.NOT_FOUND:
            return False
        raise
    return isinstance(until, int | float) and until > time()


def ordinal(node: str) -> int:
    """Return the number of a node's pod, or 0 for a name without one."""
    found = ORDINAL.search(_host(node))
    return int(found[0]) if found else 0


def refusals(
    nodes: Sequence[Node], placements: Sequence[Placement], leaving: Sequence[str]
) -> Iterator[str]:
    """Yield each reason why removing the `leaving` nodes could lose messages, with its fix."""
    if down := [node.name for node in nodes if not node.running]:
        yield f"not running: {', '.join(down)}. Start all brokers first"
        return
    for queue in placements:
        if queue.is_replicated and not queue.is_whole:
            yield f"the {queue.key} lacks a replica or its leader. Wait until `doctor` passes"
        if not queue.is_replicated and set(queue.nodes) & set(leaving):
            yield (
                f"the classic {queue.key} lives only on {queue.nodes[0]}. Take its messages out "
                "with `workers move`, and delete it or declare it on a broker that stays"
            )


class Shrink:
    """One run. `api` leads to the first of the `staying` nodes."""

    def __init__(self, settings: Settings, api: Management, staying: Sequence[str]) -> None:
        self._api = api
        self._staying = staying
        self._tools_folder = settings.tools_folder
        self._replicas = Replicas(api, settings.tools_folder, staying[0])
        self._lease_renewed = -float("inf")

    def run(self, size: int) -> bool:
        """Check, and then remove all other members. Returns False if refused. Raises AdminError."""
        leaving = [node for node in read_nodes(self._api) if node.name not in self._staying]
        if not leaving:
            show(f"scale-down: the cluster has no more than {size} members")
            return True
        self._rabbitmqctl(self._staying[0], "ping")  # Learn now if the tools can't work.
        self._restart_stopped(leaving)
        names = sorted((node.name for node in leaving), key=ordinal, reverse=True)
        if reasons := list(refusals(read_nodes(self._api), read_placements(self._api), names)):
            return _refuse(*reasons)
        try:
            self._retry(partial(self._copy_replicas, names))
            for node in names:
                self._remove(node)
        finally:
            with suppress(AdminError):
                self._api.request("DELETE", LEASE)
        show(f"scale-down: the cluster now has {len(self._staying)} members")
        return True

    def _restart_stopped(self, leaving: Sequence[Node]) -> None:
        """An interrupted run may have stopped a broker without forgetting it."""
        for node in leaving:
            if not node.running:
                with suppress(ToolError):  # It is down for another reason, which is refused next.
                    self._rabbitmqctl(node.name, "start_app")

    def _copy_replicas(self, leaving: Sequence[str]) -> None:
        """Give each queue its full number of replicas on the brokers that stay."""
        placements = [each for each in read_placements(self._api) if set(each.nodes) & set(leaving)]
        for queue, node in missing_replicas(placements, self._staying, ignored=leaving):
            self._retry(partial(self._replicas.add, queue, node))
            show(f"added a replica of {queue.key} on {node}")
            self._await_catch_up(queue)

    def _remove(self, node: str) -> None:
        self._retry(partial(self._empty_and_stop, node))
        self._retry(partial(self._forget, node))
        self._retry(partial(self._rabbitmqctl, node, "eval", MARK_AS_REMOVED))
        # Its claim may be used again, and must then look empty.
        self._retry(partial(self._rabbitmqctl, node, "reset"))
        show(f"removed {node}")

    def _empty_and_stop(self, node: str) -> None:
        for queue in self._queues_on(node):
            if not queue.is_replicated:
                raise AdminError(f"the classic {queue.key} was just declared on {node}")
            self._await_catch_up(queue)
            self._replicas.remove(queue, node)
            show(f"removed the replica of {queue.key} on {node}")
        self._rabbitmqctl(node, "eval", LEAVE_AND_STOP)
        # Until now clients could declare queues there, which would be forgotten with the node.
        if late := self._queues_on(node):
            self._rabbitmqctl(node, "start_app")
            self._copy_replicas([node])
            raise ToolError(f"the {late[0].key} is still on {node}")

    def _forget(self, node: str) -> None:
        if any(member.name == node for member in read_nodes(self._api)):
            self._rabbitmqctl(self._staying[0], "forget_cluster_node", node)

    def _rabbitmqctl(self, node: str, *arguments: str) -> None:
        run_tool(self._tools_folder, node, "rabbitmqctl", *arguments)

    def _queues_on(self, node: str) -> list[Placement]:
        return [queue for queue in read_placements(self._api) if node in queue.nodes]

    def _await_catch_up(self, queue: Placement) -> None:
        """Wait as long as it takes: the backlog may be large, and the Job has a deadline."""
        has_logged = False
        while not self._retry(partial(self._replicas.have_caught_up, queue)):
            if not has_logged:
                show(f"waiting for the replicas of {queue.key} to catch up")
                has_logged = True
            sleep(PAUSE)

    def _retry(self, step: Callable[[], object]) -> object:
        """Return the step's result. A change of members often meets an election."""
        deadline = monotonic() + STEP_TIMEOUT
        while True:
            try:
                self._renew_lease()
                return step()
            except (ApiError, ToolError, UnreachableError):
                if monotonic() > deadline:
                    raise
            sleep(PAUSE)

    def _renew_lease(self) -> None:
        if monotonic() - self._lease_renewed < LEASE_SECONDS / 3:
            return
        # With one of two brokers stopped, nothing can be written until that one is forgotten.
        if all(node.running for node in read_nodes(self._api)):
            self._api.request("PUT", LEASE, {"value": int(time()) + LEASE_SECONDS})
            self._lease_renewed = monotonic()


def _await_joining_brokers(first_host: str, size: int) -> None:
    """Wait for leaving brokers that are about to become members. Raises UnreachableError."""
    hosts = [ORDINAL.sub(str(number), first_host, 1) for number in range(size, MOST_BROKERS)]
    deadline = monotonic() + STEP_TIMEOUT
    for host in filter(_resolves, hosts):
        while _is_joining(host):
            if monotonic() > deadline:
                raise UnreachableError(f"{host} is still joining")
            sleep(PAUSE)


def _is_joining(host: str) -> bool:
    """Return whether RabbitMQ runs on a host while join.sh still calls it empty."""
    try:
        with socket.create_connection((host, EPMD_PORT), timeout=3) as connection:
            connection.sendall(b"\0\1n")  # NAMES_REQ
            with connection.makefile("rb") as answer:
                names = re.findall(rb"name (\S+) at port", answer.read())
    except OSError:
        return False
    return b"empty" in names and any(not re.match(b"empty$|rabbitmqcli", name) for name in names)


def _resolves(host: str) -> bool:
    """Return whether a broker's pod exists. Its name resolves before it is ready."""
    try:
        socket.getaddrinfo(host, None)
    except OSError:
        return False
    return True


def _host(node: str) -> str:
    return node.partition("@")[2]


def _refuse(*reasons: str) -> bool:
    show("scale-down: refused; the brokers are unchanged", *(f"- {reason}" for reason in reasons))
    return False
