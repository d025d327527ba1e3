"""Before a worker takes a message, it makes sure that a failed one has somewhere to go."""

import logging
import shlex
from typing import Any, NamedTuple

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.requests import (
    Steps,
    find_exchange,
    find_queue,
    may_publish,
    read_queue,
)
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.consume.definitions import Version
from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.message import LONGEST_SHORT_STRING
from rabbitmq_workers.options import is_strictly_ordered
from rabbitmq_workers.telemetry import logs

DEFAULT_DELIVERY_LIMIT = 20
"""A quorum queue's limit since RabbitMQ 4, unless an argument or a policy sets another."""
NOT_DURABLE = (
    "The queue {queue!r} isn't durable, so RabbitMQ deletes the queue and its messages when the"
    " broker restarts, and workers don't declare it again. To keep both, use a queue that is"
    " declared with durable=True."
)
AUTO_DELETE = (
    "RabbitMQ deletes the queue {queue!r} and its messages when its last consumer leaves. So the"
    " worker starts even without a dead-letter queue, and then drops failed messages. To keep the"
    " messages, use a queue that is declared without auto_delete."
)
STREAM = "The queue {queue!r} is a stream, which workers can't consume. Use a quorum queue instead."
LOSES_ORDER = (
    "On this version of RabbitMQ, a quorum queue without a delivery limit puts a failed message"
    " behind the later ones. To keep the order of {queue!r}, declare it with the argument"
    " x-delivery-limit, such as 20. If a policy sets the limit, set MQ_INSPECT_QUEUE=false."
)
NOWHERE = (
    "The failed messages of {queue!r} would have nowhere to go. {problem} If the broker"
    " dead-letters this queue, as with a policy, set MQ_DEAD_LETTERS=broker instead. To drop failed"
    " messages, set MQ_DEAD_LETTERS=off."
)
NO_DELAY_QUEUES = "The retries of {queue!r} would have nowhere to wait. {problem}"
IMPORT = (
    "To add the queues for failed messages, run `{command}`. That leaves {queue!r}, its policy and"
    " its dead-letter route as they are."
)
RECONCILER = (
    "The chart's reconciler creates the queues for failed messages, so check its log. It creates no"
    " dead-letter queue if the queue's deadLetter.enabled is false."
)
DENIED = "The worker's user needs"
LOW_LIMIT = (
    "The queue {queue!r} has a delivery limit below 2, so a crash or a lost connection can make the"
    " broker drop the messages that the worker holds. To keep them, use a higher x-delivery-limit."
)


class Route(NamedTuple):
    """Where dead letters go."""

    exchange: str
    key: str
    """Empty if the message keeps its own routing key."""

    def find(self) -> Steps[str]:
        """Look up the exchange, or else the queue that the key names. Returns the error."""
        return find_exchange(self.exchange) if self.exchange else find_queue(self.key)


class Inspection:
    """Finds the place for a queue's dead letters. The first row that fits applies.

    | the queue                                | the worker                                    |
    | is the chart's, or has MQ_DEAD_LETTERS   | trusts that                                   |
    | has a dead-letter route in its arguments | publishes there, and needs the delay queues   |
    | has NAME.dead                            | publishes there                               |
    | is auto-delete                           | rejects                                       |
    | has none of these                        | refuses to start                              |

    The chart and an app's definitions also create the exchange NAME.dead. Then the third row wins.
    """

    def __init__(self, spec: ConsumerSpec) -> None:
        self.target = Route(*spec.dead_letter_route(""))
        """Where the worker publishes dead letters."""
        self.dead_queue = Route("", spec.dead_name)
        self.own_route: Route | None = None
        """The dead-letter route in the queue's arguments."""
        self.has_hidden_route = False
        """True if only a reject reaches the place where the user wants the dead letters."""
        self.delivery_limit: int | None = None
        """The limit that the worker applies itself, because the broker may drop a message there."""
        self.needs_routing_keys = False
        """True if the broker may route a rejected message by the key that it was delivered with."""
        self.leaves_to_broker = spec.options["dead_letters"] != "worker"
        """True if the worker may reject a message whose dead letter it can't publish."""
        self.is_last_stop = spec.queue.endswith(DEAD_SUFFIX)
        """True for a dead-letter queue, whose failed messages stay in its delay queues."""

        self._spec = spec
        self._queue = spec.queue
        self._is_hinted = spec.options["hint_dead_letters"] == "policy"
        self._has_reconciler = bool(spec.options["hint_dead_letters"])
        self._is_ordered = is_strictly_ordered(spec.options)
        self._has_started = False
        self._warned: set[str] = set()

    def check(self, session: Session) -> Steps[ConnectionFailure | None]:
        """Apply the table, and return why the worker may take no message, if so.

        Call this on every connection, because another queue may have taken this one's name.
        """
        if self._spec.options["inspect_queue"]:
            failure = yield from self._inspect(session)
            self._has_started |= failure is None
            return failure

        if self.leaves_to_broker:
            yield from self._check_routing_keys({})
        elif self._is_hinted:
            self._choose_limit({}, session.version, is_safe=(yield from self.prove_route()))
        return None

    def advise(self, session: Session) -> str:
        """Say how the queue gets its dead-letter and delay queues."""
        if any(len(name.encode()) > LONGEST_SHORT_STRING for name in delay_queues(self._queue)):
            return "The queue's name is too long for delay queues, so use a shorter name."
        if self._has_reconciler:
            return RECONCILER

        version = ".".join(map(str, session.version[:2]))
        words = [f"--existing={self._queue}", f"--vhost={session.vhost}", f"--rabbitmq={version}"]
        command = f"workers definitions {shlex.join(words)} | rabbitmqctl import_definitions"
        if session.version < (4, 2):  # Without a file's name, an older rabbitmqctl hangs.
            command += " /dev/stdin"
        return IMPORT.format(command=command, queue=self._queue)

    def prove_route(self) -> Steps[bool]:
        """Return True if the broker keeps a rejected message. A route's exchange may be unbound."""
        if self.own_route == self.target and not self.target.exchange:
            return not (yield from self.target.find())
        if not self._is_hinted:
            return False

        # The chart can't see that it has left a client's queue without a policy. The reconciler
        # can, and then provides the queue NAME.dead without the exchange of that name.
        route = Route(self._spec.dead_name, "") if self.target == self.dead_queue else self.target
        return not (yield from route.find())

    def _inspect(self, session: Session) -> Steps[ConnectionFailure | None]:
        found = yield from read_queue(self._queue)
        if found.get("x-queue-type") == "stream":
            return ConnectionFailure("stream", STREAM.format(queue=self._queue), Reconnect.NEVER)
        if found.get("durable") is False:
            self._warn("not_durable", NOT_DURABLE)
        if found.get("auto_delete"):
            self._warn("auto_delete", AUTO_DELETE)
        if (yield from self._loses_order(found, session.version)):
            text = LOSES_ORDER.format(queue=self._queue)
            return ConnectionFailure("refused", text, Reconnect.FOR_A_WHILE)

        if self._spec.options["dead_letters"] != "worker":
            yield from self._check_routing_keys(found)
            return None

        self.own_route = _find_route(self._queue, found)
        is_safe = self.own_route == self.dead_queue or found.get("x-queue-type") == "classic"
        self._choose_limit(found, session.version, is_safe)

        problem = yield from self._choose_target(session)
        self.leaves_to_broker = bool(problem and found.get("auto_delete"))
        if self._has_started or found.get("auto_delete"):
            return None  # A message that finds no place waits, and runs again later.

        if problem:
            return self._refuse(NOWHERE, problem)
        if self.target == self.own_route != self.dead_queue:
            return self._refuse(NO_DELAY_QUEUES, (yield from self._find_delay_queues(session)))
        return None

    def _refuse(self, text: str, problem: str) -> ConnectionFailure | None:
        detail = text.format(queue=self._queue, problem=problem)
        reconnect = Reconnect.ALWAYS if self._has_reconciler else Reconnect.FOR_A_WHILE
        return ConnectionFailure("refused", detail, reconnect) if problem else None

    def _check_routing_keys(self, found: dict[str, Any]) -> Steps[None]:
        if self._spec.options["dead_letters"] != "broker":
            return

        # The queue NAME.dead alone is no sign of a route, because `--existing` always adds it.
        is_default = self.target == self.dead_queue != _find_route(self._queue, found)
        is_ours = self.is_last_stop or (yield from self._is_ours())
        self.has_hidden_route = is_default and not is_ours

        may_reject = self.has_hidden_route or bool((yield from self.target.find()))
        self.needs_routing_keys = may_reject and "x-dead-letter-routing-key" not in found

    def _choose_limit(self, found: dict[str, Any], version: Version, is_safe: bool) -> None:
        # RabbitMQ 3 has no limit by default, but a crash loop must end there too. An ordered queue
        # is exempt, because each of its retries counts as a failed delivery.
        assumed = version if self._is_ordered else max(version, (4, 0))
        self.delivery_limit = None if is_safe else _find_limit(found, assumed)
        if self.delivery_limit in (0, 1):
            self._warn("unprotected", LOW_LIMIT)

    def _is_ours(self) -> Steps[bool]:
        """Look for the exchange that comes with our policy. Another policy may still win."""
        return not (yield from find_exchange(self._spec.dead_name))

    def _choose_target(self, session: Session) -> Steps[str]:
        """Set `target`. Returns what is missing and how to add it, or ""."""
        default = Route(*self._spec.dead_letter_route(""))
        routes = [default]
        if self.own_route:
            is_chosen = default.exchange or self._spec.options["dead_letter_routing_key"]
            comes_first = not (is_chosen or (yield from self._is_ours()))
            routes.insert(0 if comes_first else 1, self.own_route)

        problems = []
        for route in routes:
            self.target = route
            problems.append((yield from self._find_problem(route, session)))
            if not problems[-1]:
                return ""

        # Name a permission that keeps the worker from the queue's own route, and no way around it.
        self.target = default
        denied = (problem for problem in problems if problem.startswith(DENIED))
        return next(denied, problems[routes.index(default)])

    def _find_problem(self, route: Route, session: Session) -> Steps[str]:
        if not (yield from may_publish(route.exchange)):
            return f"{DENIED} write permission on the exchange {route.exchange or 'amq.default'}."

        error = yield from route.find()
        if route != self.dead_queue:
            return _explain(error, route.exchange or route.key, "Create it first.")
        if error and self.is_last_stop:
            return (yield from self._find_delay_queues(session))
        return _explain(error, route.key, self.advise(session))

    def _find_delay_queues(self, session: Session) -> Steps[str]:
        for name in delay_queues(self._queue):
            if error := (yield from find_queue(name)):
                return _explain(error, name, self.advise(session))
        return ""

    def _loses_order(self, found: dict[str, Any], version: Version) -> Steps[bool]:
        """Return True if the queue is ordered, but would put a nacked message at its tail."""
        if version >= (4, 3) or not self._is_ordered or _find_limit(found, version):
            return False
        if (yield from self._is_ours()):
            return False

        if not found:
            self._warn("order_unchecked", LOSES_ORDER)
        return found.get("x-queue-type") == "quorum"

    def _warn(self, event: str, text: str) -> None:
        if event not in self._warned:
            self._warned.add(event)
            detail = text.format(queue=self._queue)
            logs.event(event, logging.WARNING, queue=self._queue, detail=detail)


def _explain(error: str, name: str, advice: str) -> str:
    """Turn the error of a lookup into a problem and its cure. No error gives ""."""
    if "ACCESS_REFUSED" in error:
        return f"{DENIED} read permission on {name!r}, to see that it exists."
    return error and f"The broker answered: {error}. {advice}"


def _find_route(queue: str, found: dict[str, Any]) -> Route | None:
    """Return the route in a queue's arguments, unless it leads straight back to the queue."""
    exchange, key = found.get("x-dead-letter-exchange"), found.get("x-dead-letter-routing-key", "")
    if exchange is None or key is None or (not exchange and key in ("", queue)):
        return None
    return Route(exchange, key)


def _find_limit(found: dict[str, Any], version: Version) -> int | None:
    """Return a queue's delivery limit, as far as its arguments show it."""
    limit: int | None = found.get("x-delivery-limit")
    if limit is None:
        return DEFAULT_DELIVERY_LIMIT if version >= (4, 0) else None
    return limit if limit >= 0 else None
