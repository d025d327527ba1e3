"""Before a worker takes a message, it makes sure that a failed one has somewhere to go."""

import logging
import shlex
from typing import Any, NamedTuple

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.requests import (
    Steps,
    declare_queue,
    find_exchange,
    find_queue,
    may_publish,
    read_queue,
)
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.consume.definitions import (
    Version,
    dead_letter_arguments,
    policy_delivery_limit,
)
from rabbitmq_workers.consumer_spec import ConsumerSpec
from rabbitmq_workers.delays import delay_queues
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
    "RabbitMQ deletes the queue {queue!r} and its messages when its last consumer leaves. The"
    " worker declares no dead-letter queue for it, so failed messages may be dropped. To keep the"
    " messages, use a queue that is declared without auto_delete."
)
STREAM = "The queue {queue!r} is a stream, which workers can't consume. Use a quorum queue instead."
LOSES_ORDER = (
    "On this version of RabbitMQ, a quorum queue without a delivery limit puts a failed message"
    " behind the later ones. To keep the order of {queue!r}, declare it with the argument"
    " x-delivery-limit, such as 20. If a policy sets the limit, set MQ_INSPECT_QUEUE=false."
)
DECLARED = (
    "The worker has declared {names} for failed messages. Check that none of your policies matches"
    " these names, because a TTL or a length limit would drop the messages. If a policy gives"
    " {queue!r} a dead-letter exchange, set MQ_DEAD_LETTERS=broker and delete the new queues."
)
ORDER_OR_LIMIT = (
    "The worker can't reset a message's delivery count without changing the order of {queue!r}. So"
    " if a policy lowers the queue's delivery limit, repeated crashes can make the broker drop a"
    " message. To rule that out, give the queue a dead-letter exchange and set"
    " MQ_DEAD_LETTERS=broker."
)
ZERO_LIMIT = (
    "The queue {queue!r} has a delivery limit of 0, so one crash or lost connection can make the"
    " broker drop every message that the worker holds. To keep them, use a higher x-delivery-limit."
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
    """Finds or declares the place for a queue's dead letters. The first row that fits applies.

    | the queue                                | the worker                                    |
    | is the chart's, or has MQ_DEAD_LETTERS   | declares nothing at its start                 |
    | has NAME.dead                            | declares nothing                              |
    | has a dead-letter route in its arguments | uses it, and declares delay queues if it may  |
    | is auto-delete                           | declares nothing, and rejects                 |
    | has none of these                        | declares delay queues and NAME.dead, or exits |
    """

    def __init__(self, app_name: str, spec: ConsumerSpec) -> None:
        self.target = Route(*spec.dead_letter_route(""))
        """Where the worker publishes dead letters."""
        self.dead_queue = Route("", spec.dead_name)
        self.own_route: Route | None = None
        """The dead-letter route in the queue's arguments."""
        self.may_drop = False
        """True if the broker may drop a message at the delivery limit, and not dead-letter it."""
        self.delivery_limit: int | None = None
        """The limit that the worker applies itself, with `may_drop`."""
        self.renew_from = 1
        """The broker's delivery count from which the worker renews a message, with `may_drop`."""
        self.is_strictly_ordered = is_strictly_ordered(spec.options)
        self.needs_routing_keys = False
        """True if the broker may route a rejected message by the key that it was delivered with."""
        self.leaves_to_broker = spec.options["dead_letters"] != "worker"
        """True if the worker may reject a message whose dead letter it can't publish."""
        self.may_declare = False
        self.is_done = False
        """True once the queue has passed, so that a later session needn't ask again."""

        self._app_name = app_name
        self._spec = spec
        self._queue = spec.queue
        self._is_hinted = spec.options["hint_dead_letters"] == "policy"

    def check(self, session: Session) -> Steps[ConnectionFailure | None]:
        """Apply the table, and return why the worker may take no message, if so."""
        if self.is_done:
            return None

        if self._spec.options["inspect_queue"]:
            failure = yield from self._inspect(session)
            self.is_done = failure is None
            return failure

        if self.leaves_to_broker:
            yield from self._check_routing_keys({})
        elif self._is_hinted:
            is_safe = yield from self.prove_route()
            yield from self._choose_limit({}, session.version, is_safe)
        return None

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

    def declare(self, version: Version, with_dead_queue: bool = True) -> Steps[str]:
        """Declare the missing delay queues and NAME.dead. Returns what went wrong, or ""."""
        queues = delay_queues(self._queue)
        if with_dead_queue:  # It comes last, because a queue that has it counts as complete.
            queues[self._spec.dead_name] = dead_letter_arguments(version)
        if any(len(name.encode()) > LONGEST_SHORT_STRING for name in queues):
            return "The queue's name is too long to name its delay queues after it."

        declared = []
        for name, arguments in queues.items():
            if (yield from find_queue(name)):
                if error := (yield from declare_queue(name, arguments)):
                    return f"The worker can't declare {name!r}: {error}."
                declared.append(name)

        if declared:
            detail = DECLARED.format(names=", ".join(declared), queue=self._queue)
            logs.event("declared", logging.WARNING, queue=self._queue, detail=detail)
        if with_dead_queue:
            self.target = self.dead_queue
        return ""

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

        mode = self._spec.options["dead_letters"]
        self.may_declare = mode != "off" and not found.get("auto_delete")
        if mode != "worker":
            yield from self._check_routing_keys(found)
            return None

        self.own_route = _find_route(self._queue, found)
        is_safe = self.own_route == self.dead_queue or found.get("x-queue-type") == "classic"
        yield from self._choose_limit(found, session.version, is_safe)

        problem = yield from self._provide_target(session.version)
        self.leaves_to_broker = bool(problem) and not self.may_declare
        return self._refuse(session, problem) if problem and self.may_declare else None

    def _check_routing_keys(self, found: dict[str, Any]) -> Steps[None]:
        if self._spec.options["dead_letters"] == "broker":
            has_fixed_key = "x-dead-letter-routing-key" in found
            self.needs_routing_keys = not has_fixed_key and bool((yield from self.target.find()))

    def _choose_limit(self, found: dict[str, Any], version: Version, is_safe: bool) -> Steps[None]:
        """Set `may_drop` and `delivery_limit`, and warn if the worker can't prevent a drop."""
        self.may_drop = not is_safe
        self.delivery_limit = None if is_safe else _find_limit(found, version)
        if is_safe:
            return

        has_our_policy = yield from self._has_our_policy()
        if self.delivery_limit == 0:
            self._warn("unprotected", ZERO_LIMIT)
        elif self.is_strictly_ordered and not has_our_policy:
            self._warn("unprotected", ORDER_OR_LIMIT)
        elif not self.is_strictly_ordered and found.get("x-delivery-limit") is None:
            # Renewed messages never reach a policy's limit, so the worker needs one of its own.
            ours = policy_delivery_limit(version)
            self.delivery_limit = ours if has_our_policy else DEFAULT_DELIVERY_LIMIT
            # Our policy has a route, so one crash or shutdown needn't cost a message its place.
            self.renew_from = 2 if has_our_policy else 1

    def _has_our_policy(self) -> Steps[bool]:
        """Look for the exchange of `workers definitions`. Another policy may still win."""
        return not (yield from find_exchange(self._spec.dead_name))

    def _provide_target(self, version: Version) -> Steps[str]:
        """Choose `target`, and declare what is missing. Returns what went wrong, or ""."""
        self.target = Route(*self._spec.dead_letter_route(""))
        if not (yield from may_publish(self.target.exchange)):
            exchange = self.target.exchange or "amq.default"
            return f"The worker's user has no write permission on the exchange {exchange}."

        error = yield from self.target.find()
        if not error:
            return ""

        own = self.own_route
        if own and not (yield from own.find()) and (yield from may_publish(own.exchange)):
            self.target = own
            logs.event("own_route", queue=self._queue, exchange=own.exchange, routing_key=own.key)
            if self.may_declare:  # Without delay queues, retries wait in the worker.
                yield from self.declare(version, with_dead_queue=False)
            return ""

        is_last_stop = self._queue.endswith(DEAD_SUFFIX)
        if "ACCESS_REFUSED" in error and not is_last_stop:
            name = self.target.exchange or self.target.key
            return f"The worker's user needs read permission on {name!r}, to see that it exists."
        if self.target != self.dead_queue or not self.may_declare:
            return f"The broker answered: {error}."
        return (yield from self.declare(version, with_dead_queue=not is_last_stop))

    def _loses_order(self, found: dict[str, Any], version: Version) -> Steps[bool]:
        """Return True if the queue is ordered, but would put a nacked message at its tail."""
        if version >= (4, 3) or not self.is_strictly_ordered or _find_limit(found, version):
            return False
        if (yield from self._has_our_policy()):
            return False

        if not found:
            self._warn("order_unchecked", LOSES_ORDER)
        return found.get("x-queue-type") == "quorum"

    def _refuse(self, session: Session, problem: str) -> ConnectionFailure:
        version = ".".join(map(str, session.version[:2]))
        words = shlex.join([self._app_name, "--vhost", session.vhost, "--rabbitmq", version])
        text = (
            f"The failed messages of {self._queue!r} would have nowhere to go. {problem} To create"
            f" the missing queues, run `workers definitions {words} | rabbitmqctl"
            " import_definitions`. If the broker dead-letters this queue, set"
            " MQ_DEAD_LETTERS=broker instead. To drop failed messages, set MQ_DEAD_LETTERS=off."
        )
        return ConnectionFailure("refused", text, Reconnect.FOR_A_WHILE)

    def _warn(self, event: str, text: str) -> None:
        logs.event(event, logging.WARNING, queue=self._queue, detail=text.format(queue=self._queue))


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
