"""A first check of a queue: whether it loses messages, and where it sends its dead letters."""

from __future__ import annotations

import logging
import re
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple

from pika.channel import Channel

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import DEAD_SUFFIX, ConsumerSpec
from rabbitmq_workers.telemetry import logs

DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange"
DEAD_LETTER_KEY = "x-dead-letter-routing-key"


class DeadLetterRoute(NamedTuple):
    """Where the broker sends a rejected message."""

    exchange: str
    key: str
    """Empty if the message keeps its own routing key."""


class Inspection:
    """Warns about a queue that loses messages, refuses a stream, and finds the dead-letter route.

    AMQP can't read a queue's arguments. So this declares the queue with different ones, and reads
    the real ones from the broker's error, which reports a different dead-letter exchange before a
    different routing key. Without the configure permission this check finds nothing.
    """

    def __init__(self, spec: ConsumerSpec) -> None:
        self.route: DeadLetterRoute | None = None
        """The route in the queue's arguments or in the chart's hint, once its target is found."""
        self._spec = spec
        self._queue = spec.queue
        self._must_probe = spec.options["inspect_queue"]

    def begin(self, session: Session) -> None:
        """Check what is still unknown, without holding up the session's deliveries."""
        # The chart can't see that it has left a client's queue alone, which then has no NAME.dead.
        if self._spec.options["hint_dead_letters"] == "broker" and self.route is None:
            route = DeadLetterRoute(*self._spec.dead_letter_route(""))
            _look_up(session, route, on_found=partial(self._accept, route))

        if self._must_probe:
            self._must_probe = False
            # A routing key without an exchange is invalid, so this can't recreate a deleted queue.
            _probe(session, {DEAD_LETTER_KEY: self._queue}, partial(self._read_reply, session))

    def _read_reply(self, session: Session, reply: str) -> None:
        queue = self._queue
        exchange = _find_argument(reply, DEAD_LETTER_EXCHANGE)

        if "current is 'stream'" in reply:
            reason = (
                f"The queue {queue!r} is a stream, which workers can't consume. Use a quorum queue"
                " instead."
            )
            session.close(ConnectionFailure("stream", reason, Reconnect.NEVER))
        elif "arg 'durable'" in reply:
            detail = (
                f"The queue {queue!r} isn't durable, so RabbitMQ deletes the queue and its messages"
                " when the broker restarts, and workers don't declare it again. To keep both, use a"
                " queue that is declared with durable=True."
            )
            logs.event("not_durable", logging.WARNING, queue=queue, detail=detail)
        elif "'auto_delete'" in reply:
            detail = (
                f"RabbitMQ deletes the queue {queue!r} and its messages when its last consumer"
                " leaves. To keep the messages, use a queue that is declared without auto_delete."
            )
            logs.event("auto_delete", logging.WARNING, queue=queue, detail=detail)
        elif DEAD_LETTER_KEY in reply and "current is none" in reply:
            # `workers definitions` routes dead letters to NAME.dead with a policy, which AMQP can't
            # see. So only check that this queue exists.
            name = queue + DEAD_SUFFIX
            problem = (
                f"The queue {queue!r} has no x-dead-letter-exchange, and {name!r} doesn't exist, so"
                " failed messages can't become dead letters. Import the output of `workers"
                " definitions` to create it. If a policy sends the dead letters elsewhere, set"
                " MQ_DEAD_LETTERS=broker."
            )
            _look_up(session, DeadLetterRoute("", name), on_missing=partial(self._warn, problem))
        elif exchange is not None:
            _probe(
                session,
                {DEAD_LETTER_EXCHANGE: exchange},
                partial(self._read_key, session, exchange),
            )

    def _read_key(self, session: Session, exchange: str, reply: str) -> None:
        if reply and "PRECONDITION_FAILED" not in reply:
            return  # The broker didn't compare the arguments.

        route = DeadLetterRoute(exchange, _find_argument(reply, DEAD_LETTER_KEY) or "")
        if not exchange and route.key in ("", self._queue):
            return  # The route leads back to the queue.

        name = exchange or route.key
        problem = (
            f"The dead-letter route of the queue {self._queue!r} names {name!r}, which doesn't"
            f" exist. Create {name!r} on the broker."
        )
        _look_up(session, route, partial(self._accept, route), partial(self._warn, problem))

    def _accept(self, route: DeadLetterRoute) -> None:
        self.route = route

    def _warn(self, problem: str) -> None:
        if self._spec.options["dead_letters"] == "worker" and not self._queue.endswith(DEAD_SUFFIX):
            logs.event("no_dead_letters", logging.WARNING, queue=self._queue, detail=problem)


def _probe(session: Session, arguments: dict[str, str], on_reply: Callable[[str], None]) -> None:
    """Declare the session's queue. The reply is the broker's error, or "" if it has none."""

    def declare(channel: Channel) -> None:
        channel.add_on_close_callback(on_close)
        channel.queue_declare(
            session.queue, durable=True, arguments=arguments, callback=lambda _frame: on_reply("")
        )

    def on_close(_channel: Channel, error: Any) -> None:
        on_reply(str(error))

    if session.open:
        session.open_channel(declare)


def _find_argument(reply: str, argument: str) -> str | None:
    """Return a queue's current argument from RabbitMQ's error for an inequivalent declare."""
    match = re.search(rf"arg '{argument}'.* is the value '(.*)' of", reply)
    return match[1] if match else None


def _look_up(
    session: Session,
    route: DeadLetterRoute,
    on_found: Callable[[], None] = lambda: None,
    on_missing: Callable[[], None] = lambda: None,
) -> None:
    """Find out whether a route's exchange exists, or else the queue that its key names."""

    def declare_passively(channel: Channel) -> None:
        channel.add_on_close_callback(on_close)
        if route.exchange:
            channel.exchange_declare(route.exchange, passive=True, callback=lambda _: on_found())
        else:
            channel.queue_declare(route.key, passive=True, callback=lambda _: on_found())

    def on_close(_channel: Channel, error: Any) -> None:
        if "NOT_FOUND" in str(error):
            on_missing()

    if session.open:
        session.open_channel(declare_passively)
