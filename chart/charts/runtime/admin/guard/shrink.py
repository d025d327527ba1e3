"""Takes brokers out of the cluster, before an upgrade or a rollback deletes their pods.

A deleted broker would remain a member: delete two of three, and the last has no majority. Every
step starts from what the cluster has now, so a second run finishes an interrupted one.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic, sleep

from admin.brokers.cluster import Node, read_nodes
from admin.brokers.lease import Lease, stop_holder
from admin.brokers.pods import ORDINAL, existing_hosts, host_of, is_joining, ordinal
from admin.brokers.replicas import Placement, Replicas, missing_replicas, read_placements
from admin.brokers.tools import run_tool
from admin.common.errors import AdminError, ApiError, LoginError, ToolError, UnreachableError
from admin.common.findings import list_briefly, show
from admin.common.management import Management, log_in
from admin.common.settings import Settings

STEP_TIMEOUT = 120.0
"""Seconds for which a step that fails is tried again."""
POLL_INTERVAL = 1.0
QUIET_SECONDS = 10.0
"""A shorter wait for a queue's replicas is not worth a line in Helm's output."""
# Take the node out of the stream coordinator before it stops. forget_cluster_node does that only
# afterwards, when a coordinator of two members has lost its quorum. No command does it earlier.
LEAVE_AND_STOP = "ok = rabbit_stream_coordinator:forget_node(node()), rabbit:stop()."
# Write the files named "removed", and halt. When join.sh finds them, it clears the volume and keeps
# this pod from joining again.
MARK_AND_EXIT = """
    false = rabbit:is_running() orelse rabbit:is_booting(),
    Folders = [rabbit:data_dir(), os:getenv("HOME")],
    [ok = file:write_file(filename:join(Folder, "removed"), "", [sync]) || Folder <- Folders],
    timer:apply_after(500, erlang, halt, []).
"""
RETRY_ADVICE = "If this command also changes TLS or a Secret, do that in a step of its own"
NEVER_FORMED = "docs/guides/chart/resources.md#add-or-remove-brokers"


def shrink(settings: Settings, size: int, first_leaving_host: str) -> bool:
    """Remove the brokers whose ordinal is `size` or more. Print what happens, and return success.

    `first_leaving_host` is the DNS name of the broker with the ordinal `size`.
    """
    leaving_hosts = existing_hosts(first_leaving_host)
    try:
        members = _await_stable_members(settings, leaving_hosts)
    except (UnreachableError, ApiError, LoginError) as error:
        if removes_brokers(settings, size, leaving_hosts):
            return _refuse(_explain_unchecked(error))
        show(f"scale-down: no broker leaves, so nothing was checked ({error})")
        return True

    staying = [node for node in members if len(members) == 1 or ordinal(node) < size]
    if not staying:
        return _refuse(f"none of the first {size} brokers is a member. Let them join first")

    _retire_former_members(settings, members, leaving_hosts)
    if staying == members:
        show("scale-down: no member leaves")
        return True

    try:
        with log_in(settings, settings.logins(), host_of(staying[0])) as api:
            return Shrink(settings, api, staying).run()
    except AdminError as error:
        show(f"scale-down: stopped: {error}")
        show("No pod was deleted. Once all brokers run, repeat this command to finish.")
        return False


def removes_brokers(settings: Settings, size: int, leaving_hosts: Sequence[str]) -> bool:
    """Return whether a change to `size` is a scale-down, without asking the brokers."""
    return bool(leaving_hosts) or settings.recorded_size() > size


def check_size_is_kept(settings: Settings) -> bool:
    """Refuse values without broker.replicas if several brokers run: unset means one broker."""
    size = settings.recorded_size()
    if size <= 1:
        show("scale-down: no broker leaves")
        return True

    return _refuse(
        f"broker.replicas is not set, but the release has {size} brokers. Is a values file "
        f"missing? Set it to {size} to keep them, or to 1 to remove the others"
    )


def _await_stable_members(settings: Settings, leaving_hosts: Sequence[str]) -> list[str]:
    """Return the members, once no leaving broker is joining and no other Job removes one."""
    deadline = monotonic() + STEP_TIMEOUT
    for host in leaving_hosts:
        while is_joining(host):
            if monotonic() > deadline:
                raise UnreachableError(f"{host} is still joining")
            sleep(POLL_INTERVAL)

    try:
        return _read_members(settings)
    except UnreachableError:
        if not leaving_hosts:
            raise
        # A broker that an interrupted run has stopped stays in the Service until its probe fails.
        # So ask the first broker, which never leaves, and which answers even without a majority.
        return _read_members(settings, ORDINAL.sub("0", leaving_hosts[0], count=1))


def _read_members(settings: Settings, host: str = "") -> list[str]:
    with log_in(settings, settings.logins(), host) as api:
        stop_holder(api)
        return [node.name for node in read_nodes(api)]


def _explain_unchecked(error: AdminError) -> str:
    if not isinstance(error, UnreachableError):
        return f"the brokers can't be checked ({error}). {RETRY_ADVICE}"
    return (
        f"the brokers don't answer ({error}). Repair them first, with broker.replicas unchanged. "
        f"{RETRY_ADVICE}. If they have never formed a cluster, for example because one is "
        f"Pending, follow {NEVER_FORMED}"
    )


def _retire_former_members(
    settings: Settings, members: Sequence[str], leaving_hosts: Sequence[str]
) -> None:
    """Mark brokers that an interrupted run took out of the cluster, but didn't mark as removed."""
    prefix = members[0].partition("@")[0]
    for host in leaving_hosts:
        node = f"{prefix}@{host.removesuffix('.')}"
        if node not in members:
            with suppress(ToolError):  # The broker is already marked, or never ran.
                run_tool(settings.tools_folder, node, "rabbitmqctl", "eval", MARK_AND_EXIT)


def refusals(
    nodes: Sequence[Node], placements: Sequence[Placement], leaving: Sequence[str]
) -> Iterator[str]:
    """Yield each reason why removing the `leaving` nodes could lose messages, with its fix."""
    down = [node.name for node in nodes if not node.running]
    if down:
        yield f"not running: {', '.join(down)}. Start all brokers first"
        return

    unhealthy = [queue.key for queue in placements if queue.is_replicated and not queue.is_healthy]
    if unhealthy:
        yield f"lacking a replica or leader: {list_briefly(unhealthy)}. Wait until `doctor` passes"

    classic = [queue for queue in placements if not queue.is_replicated]
    for node in leaving:
        if stranded := [queue.key for queue in classic if node in queue.nodes]:
            yield (
                f"classic queues live only on {node}: {list_briefly(stranded)}. "
                "Take their messages out with a shovel. "
                "Then delete them, or declare them on a broker that stays. "
                "See docs/guides/chart/from-bitnami.md#move-messages-with-a-shovel"
            )


class Shrink:
    """One scale-down. `api` is connected to the first of the `staying` nodes."""

    def __init__(self, settings: Settings, api: Management, staying: Sequence[str]) -> None:
        self._api = api
        self._staying = staying
        self._tools_folder = settings.tools_folder
        self._replicas = Replicas(api, settings.tools_folder, staying[0])
        self._lease = Lease(api)

    def run(self) -> bool:
        """Check, and then remove all other members. Returns False if refused. Raises AdminError."""
        leaving = [node for node in read_nodes(self._api) if node.name not in self._staying]
        try:
            self._rabbitmqctl(self._staying[0], "ping")
        except ToolError as error:
            return _refuse(f"RabbitMQ's tools can't reach the brokers ({error}). {RETRY_ADVICE}")

        self._restart_stopped(leaving)
        names = sorted((node.name for node in leaving), key=ordinal, reverse=True)
        reasons = list(refusals(read_nodes(self._api), read_placements(self._api), names))
        if reasons:
            return _refuse(*reasons)

        show("scale-down: moving the queues to the brokers that stay")
        try:
            self._retry(partial(self._copy_replicas, names))
            for node in names:
                self._remove(node)
        finally:
            with suppress(AdminError):
                self._lease.release()

        show(f"scale-down: done; the number of members is {len(self._staying)}")
        return True

    def _restart_stopped(self, leaving: Sequence[Node]) -> None:
        """Restart the brokers that an interrupted run stopped, but left in the cluster."""
        for node in leaving:
            if not node.running:
                # If the broker is down for another reason, `refusals` reports that next.
                with suppress(ToolError):
                    self._rabbitmqctl(node.name, "start_app")

    def _copy_replicas(self, leaving: Sequence[str]) -> None:
        """Give each queue its full number of replicas on the brokers that stay."""
        placements = [
            queue for queue in read_placements(self._api) if set(queue.nodes) & set(leaving)
        ]
        for queue, node in missing_replicas(placements, self._staying, ignored=leaving):
            self._retry(partial(self._replicas.add, queue, node))
            self._await_catch_up(queue)

    def _remove(self, node: str) -> None:
        self._retry(partial(self._empty_and_stop, node))
        self._retry(partial(self._forget, node))
        self._retry(partial(self._rabbitmqctl, node, "eval", MARK_AND_EXIT))
        show(f"removed {node}")

    def _empty_and_stop(self, node: str) -> None:
        self._lease.stop_if_asked()
        for queue in self._queues_on(node):
            if not queue.is_replicated:
                raise AdminError(f"the classic {queue.key} was just declared on {node}")
            self._await_catch_up(queue)
            self._replicas.remove(queue, node)

        self._rabbitmqctl(node, "eval", LEAVE_AND_STOP)

        # Until the node stopped, clients could declare queues on it. Removing it would lose them.
        new_queues = self._queues_on(node)
        if new_queues:
            self._rabbitmqctl(node, "start_app")
            self._copy_replicas([node])
            raise ToolError(f"the {new_queues[0].key} is still on {node}")

    def _forget(self, node: str) -> None:
        if any(member.name == node for member in read_nodes(self._api)):
            self._rabbitmqctl(self._staying[0], "forget_cluster_node", node)

    def _rabbitmqctl(self, node: str, *arguments: str) -> None:
        run_tool(self._tools_folder, node, "rabbitmqctl", *arguments)

    def _queues_on(self, node: str) -> list[Placement]:
        return [queue for queue in read_placements(self._api) if node in queue.nodes]

    def _await_catch_up(self, queue: Placement) -> None:
        """Wait for a queue's replicas without a timeout. The Job's deadline is the only limit."""
        log_at = monotonic() + QUIET_SECONDS
        while not self._retry(partial(self._replicas.have_caught_up, queue)):
            self._lease.stop_if_asked()
            if monotonic() > log_at:
                show(f"waiting for the replicas of {queue.key} to catch up")
                log_at = inf
            sleep(POLL_INTERVAL)

    def _retry(self, step: Callable[[], object]) -> object:
        """Run a step until it succeeds, for up to STEP_TIMEOUT, and return its result.

        A change of members often fails at first, because a leader election is under way.
        """
        deadline = monotonic() + STEP_TIMEOUT
        while True:
            try:
                self._lease.renew()
                return step()
            except ApiError, ToolError, UnreachableError:
                if monotonic() > deadline:
                    raise
            sleep(POLL_INTERVAL)


def _refuse(*reasons: str) -> bool:
    show("scale-down: refused; the brokers are unchanged", *(f"- {reason}" for reason in reasons))
    return False
