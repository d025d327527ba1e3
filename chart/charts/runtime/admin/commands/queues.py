"""The queues' health, for `doctor`. The broker's figures are up to five seconds old."""

import shlex
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from time import monotonic, sleep

from admin.brokers.replicas import DEFAULT_REPLICAS, quorum_path
from admin.commands.routes import read_routes
from admin.common.dead_letters import count_stuck, describe_route, route_in
from admin.common.definitions import OWNER_PREFIX, Body, Key
from admin.common.findings import CLASSIC_QUEUE, DEAD_LETTERS, FULL_QUEUE, RETIRE, Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release
from admin.reconciler.unmanaged import delete_command
from admin.topology.objects import delay_queue_names, delay_target
from admin.topology.routes import Name, Routes

COLUMNS = (
    "vhost,name,type,state,arguments,effective_policy_definition,consumers,members,online,"
    "durable,exclusive,auto_delete,"
    "messages,messages_ready,messages_unacknowledged,messages_delayed,messages_dlx,"
    "message_stats.publish_details.rate,message_stats.deliver_get_details.rate"
)
HEALTHY_STATES = ("running", "idle", "flow")
FIRST_ELECTION_SECONDS = 10.0
"""How long a new quorum queue may take to elect its first leader."""
CELERY_DELAY_PREFIX = "celery_delayed_"
"""Celery's countdowns wait in a chain of these queues, which dead-letter into each other."""


@dataclass(frozen=True)
class Queue:
    """A queue's figures. Rates are messages per second, and None means not known yet."""

    vhost: str
    name: str
    type: str
    state: str
    ready: int | None
    unacknowledged: int | None
    delayed: int
    """Messages in its delay queues, or held back by RabbitMQ's own delayed retry."""
    dead: int
    """Messages in the queues that it dead-letters to."""
    consumers: int
    publish_rate: float
    deliver_rate: float
    replicas: int
    replicas_online: int
    dead_letter_queues: tuple[str, ...] = ()
    """The queues that hold the `dead` messages."""
    dead_letter_targets: tuple[str, ...] | None = ()
    """The queues that it dead-letters to, even empty ones. None while its policy is unknown."""
    delays_for: str = ""
    """For a delay queue, the queue that it serves, whose `delayed` includes these messages."""
    expires: bool = False
    """Whether a policy deletes it once it has had no consumer for some time."""
    max_length: int | None = None
    """The limit of its policy, in messages."""
    exchanges: tuple[str, ...] = ()
    """The exchanges that route to the queue. Empty for a dead-letter queue."""
    is_temporary: bool = False
    """Whether it goes away with its clients."""
    is_durable: bool = True
    has_dead_letter_exchange: bool = True
    stuck: int = 0
    """Dead letters that are still inside it, because `route` hasn't taken them."""
    route: str = ""

    @property
    def key(self) -> Key:
        """Its identity."""
        return Key("queue", self.vhost, self.name)


def read_queues(api: Management, release: Release) -> list[Queue]:
    """Fetch every queue of the broker or of the release's virtual host, owned or not."""
    found = api.get(f"{list_path('queues', release)}?columns={COLUMNS}")
    rows = {(row["vhost"], row["name"]): row for row in found}
    routes = read_routes(api, release)

    sources: dict[Name, set[str]] = defaultdict(set)
    for (vhost, source), bindings in routes.bindings.items():
        for binding in bindings:
            is_claim = source.startswith(OWNER_PREFIX)
            if binding["destination_type"] == "queue" and source and not is_claim:
                sources[vhost, binding["destination"]].add(source)

    for row in found:
        for dead in _dead_letter_queues(row, routes):
            sources.pop((row["vhost"], dead), None)

    return [_parse_queue(rows[name], rows, routes, sources[name]) for name in sorted(rows)]


def select_own(queues: Sequence[Queue], release: Release) -> list[Queue]:
    """On an external broker, keep only this release's queues, to report only their errors."""
    if not release.is_external:
        return list(queues)

    names = {name + suffix for name in release.queues for suffix in ("", ".dead")}
    return [queue for queue in queues if (queue.delays_for or queue.name) in names]


def abandoned_findings(queues: Sequence[Queue], release: Release) -> Iterator[Finding]:
    """Warn about queues without consumers that a producer or an exchange keeps filling.

    Any other backlog may be intended, as in a queue where messages are parked.
    """
    for queue in queues:
        needs_consumer = queue.type != "stream" and not queue.name.startswith(CELERY_DELAY_PREFIX)
        if queue.consumers or not queue.ready or not needs_consumer:
            continue

        subject = str(queue.key)
        is_reported = [queue.vhost, queue.name] in release.consumed_queues
        if [queue.vhost, queue.name] in release.unconsumed_queues:
            message = f"it has a producer but no consumer, and its backlog is {queue.ready}"
            step = (
                "No consumer of this release lists it. Compare the producer's `queue` with the "
                "consumers' `queues`, or start the application that should consume it."
            )
            yield Finding("warning", "unconsumed", subject, message, step)
        elif queue.exchanges and not is_reported:
            message = f"it has no consumer, but fills from {', '.join(queue.exchanges)}"
            step = "Once it is full, publishing there fails. Start its consumer, or retire it."
            yield Finding("warning", "abandoned", subject, message, step, RETIRE)


def leaderless_findings(
    api: Management, queues: Sequence[Queue], release: Release
) -> Iterator[Finding]:
    """Report quorum queues that never got a leader, as after an interrupted declaration.

    RabbitMQ lists them as running, but without statistics. A new queue looks the same for a moment,
    so this waits for up to FIRST_ELECTION_SECONDS.
    """
    online = [queue for queue in queues if queue.replicas_online == queue.replicas]
    suspects = [queue for queue in online if queue.type == "quorum" and queue.ready is None]
    deadline = monotonic() + FIRST_ELECTION_SECONDS
    while True:
        suspects = [queue for queue in suspects if _awaits_first_leader(api, queue)]
        if not suspects or monotonic() >= deadline:
            break
        sleep(1)

    for queue in suspects:
        key = queue.key
        step = (
            "If it has ever worked, read the brokers' logs. Otherwise its declaration was cut off. "
            f"Then delete it, to have it declared again: {delete_command([key], release)}"
        )
        yield Finding("error", "leader", str(key), "it has no leader, so publishers hang", step)


def _awaits_first_leader(api: Management, queue: Queue) -> bool:
    """Return whether no running replica has seen an election. Raft counts them as terms."""
    rows = api.find(f"{quorum_path(queue.key)}/status")
    return bool(rows) and all(row["Raft State"] == "noproc" or row["Term"] == 0 for row in rows)


def _parse_queue(row: Body, rows: Mapping[Name, Body], routes: Routes, sources: set[str]) -> Queue:
    vhost, name = row["vhost"], row["name"]
    delay_queues = [rows.get((vhost, delay), {}) for delay in delay_queue_names(name)]
    waiting = sum(delay_queue.get("messages", 0) for delay_queue in delay_queues)
    target = delay_target(name)

    dead_letters = {
        dead: rows.get((vhost, dead), {}).get("messages", 0)
        for dead in sorted(_dead_letter_queues(row, routes))
    }
    policy = row.get("effective_policy_definition") or {}
    rates = row.get("message_stats") or {}
    replicas = len(row.get("members") or [name])

    return Queue(
        vhost,
        name,
        type=row["type"],
        state=row.get("state", "running"),
        ready=row.get("messages_ready"),
        unacknowledged=row.get("messages_unacknowledged"),
        delayed=row.get("messages_delayed", 0) + waiting,
        dead=sum(dead_letters.values()),
        consumers=row.get("consumers", 0),
        publish_rate=rates.get("publish_details", {}).get("rate", 0.0),
        deliver_rate=rates.get("deliver_get_details", {}).get("rate", 0.0),
        replicas=replicas,
        replicas_online=len(row["online"]) if "online" in row else replicas,
        dead_letter_queues=tuple(dead for dead, count in dead_letters.items() if count),
        dead_letter_targets=tuple(dead_letters) if "effective_policy_definition" in row else None,
        delays_for=target if (vhost, target) in rows else "",
        expires="expires" in policy,
        max_length=policy.get("max-length"),
        exchanges=tuple(sorted(sources)),
        is_temporary=bool(row.get("exclusive") or row.get("auto_delete")),
        is_durable=row.get("durable", True),
        has_dead_letter_exchange=route_in(row) is not None,
        stuck=count_stuck(row),
        route=describe_route(row) if count_stuck(row) else "",
    )


def _dead_letter_queues(row: Body, routes: Routes) -> set[str]:
    route = route_in(row)
    if route is None or route == ("", None):
        return set()

    # By convention, NAME.retry holds messages for a while and then returns them to NAME.
    is_retry_queue = row["name"] == f"{route.key}.retry"
    is_delay_queue = delay_target(row["name"]) or row["name"].startswith(CELERY_DELAY_PREFIX)
    return set() if is_delay_queue or is_retry_queue else routes.find_targets(row["vhost"], route)


def queue_findings(queue: Queue, release: Release) -> Iterator[Finding]:
    """Yield what is wrong with one queue."""
    subject = str(queue.key)
    start_brokers = f"Start all brokers, then read their logs: {release.kubectl('get', 'pods')}"
    if release.is_external:
        start_brokers = "Tell the broker's owner."

    if queue.state not in HEALTHY_STATES:
        yield Finding("error", "queue", subject, f"its state is {queue.state}", start_brokers)

    if queue.replicas_online < queue.replicas:
        message = f"only {queue.replicas_online} of its {queue.replicas} replicas are online"
        yield Finding("error", "replicas", subject, message, start_brokers)

    wanted = min(len(release.hosts), DEFAULT_REPLICAS)
    if queue.type != "classic" and queue.replicas < wanted:
        message = f"it has {queue.replicas} of {wanted} replicas, so one failure can lose it"
        step = "The reconciler adds more, unless the queue's arguments ask for fewer."
        yield Finding("warning", "replicas", subject, message, step)

    if queue.type == "classic" and not queue.is_temporary:
        yield from _classic_findings(queue, subject, release)

    # The reconciler checks the queues in the values. The suffix also covers other releases.
    is_known = queue.name in release.queues or queue.name.endswith(".dead")
    drops_failures = queue.type == "quorum" and not queue.has_dead_letter_exchange
    if drops_failures and queue.consumers and not is_known:
        message = "it has no dead-letter exchange, so RabbitMQ deletes a message that keeps failing"
        step = (
            "To keep such messages, list the queue in `queues` with its vhost and {adopt: true}. "
            "To accept losing them, list it with {adopt: false}."
        )
        yield Finding("warning", "no-dead-letters", subject, message, step)

    if queue.delays_for and queue.expires:
        message = "a policy has `expires`, so the broker will delete it with its waiting messages"
        policies = release.on_broker("rabbitmqctl", "list_policies", f"--vhost={queue.vhost}")
        step = f"Narrow the pattern of that policy or operator policy: {policies}"
        yield Finding("error", "expires", subject, message, step)

    # In a busy delay queue, a few messages are always on their way out.
    is_in_transit = queue.delays_for and queue.stuck < queue.publish_rate
    if queue.stuck and not is_in_transit:
        message = f"{queue.stuck} messages can't leave for {queue.route}"
        step = (
            "If they stay, that route leads to no queue, or to one that is full or down. Correct"
            " the route, or repair that queue."
        )
        yield Finding("warning", "stuck", subject, message, step)

    if queue.max_length and (queue.ready or 0) + queue.stuck >= queue.max_length:
        message = f"it is at its limit of {queue.max_length}, so it refuses or drops messages"
        step = "Add consumers, or raise its maxLength."
        yield Finding("warning", "full", subject, message, step, FULL_QUEUE)

    is_consumed = [queue.vhost, queue.name] in release.consumed_queues
    if is_consumed and queue.ready is not None and not queue.consumers:
        message = f"it has no consumer, and its backlog is {queue.ready}"
        step = f"Look at the consumers' pods and logs: {release.kubectl('get', 'pods')}"
        yield Finding("error" if queue.ready else "warning", "consumers", subject, message, step)

    if queue.dead:
        has_workers_pod = is_consumed and queue.name not in release.own_image_queues
        yield _dead_letter_finding(queue, subject, has_workers_pod)


def _classic_findings(queue: Queue, subject: str, release: Release) -> Iterator[Finding]:
    if queue.name in release.classic_queues:
        return

    step = "Replace it with a quorum queue, or accept it in `queues`: {type: classic, adopt: false}"
    if not queue.is_durable:
        message = "it is not durable, so a restart of its broker deletes its messages"
        yield Finding("warning", "transient", subject, message, step, CLASSIC_QUEUE)
    elif len(release.hosts) > 1:
        message = "it is a classic queue, so the loss of one broker's volume loses its messages"
        yield Finding("warning", "classic", subject, message, step, CLASSIC_QUEUE)


def _dead_letter_finding(queue: Queue, subject: str, has_workers_pod: bool) -> Finding:
    message = f"dead letters: {queue.dead}"
    commands = "; ".join(list_command(queue.name, target) for target in queue.dead_letter_queues)

    # A worker's user may not read the other queues that are bound to a dead-letter exchange.
    if has_workers_pod and queue.dead_letter_queues == (f"{queue.name}.dead",):
        step = f"List them by cause, in its consumer's pod: {commands}"
        return Finding("warning", "dead-letters", subject, message, step)

    step = f"List them by cause, on your machine with the admin credentials: {commands}"
    return Finding("warning", "dead-letters", subject, message, step, DEAD_LETTERS)


def list_command(queue: str, dead_letter_queue: str) -> str:
    """Format the command that lists a queue's dead letters."""
    if dead_letter_queue == f"{queue}.dead":
        return f"workers dead list {shlex.quote(queue)}"
    return f"workers dead list {shlex.quote(dead_letter_queue)} --exact"
