"""A first check of a queue: whether it loses messages, and where it sends its dead letters."""

import logging
import re
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from pika.channel import Channel

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.consumer_spec import ConsumerSpec
from rabbitmq_workers.telemetry import logs

DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange"
DEAD_LETTER_KEY = "x-dead-letter-routing-key"
COMPARED_FIRST = ("x-expires", "x-message-ttl")
"""A classic queue reports a difference in these arguments before one in its dead-letter route."""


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
        self._arguments: dict[str, object] = {}
        """The queue's arguments that are known so far."""
        self._requests: set[Callable[..., None]] = set()

    @property
    def is_running(self) -> bool:
        """True until the broker has answered every request of the current session."""
        return bool(self._requests)

    def begin(self, session: Session) -> None:
        """Check what is still unknown, without holding up the session's deliveries."""
        self._requests.clear()

        # The chart can't see that it has left a client's queue alone, which then has no NAME.dead.
        if self._spec.options["hint_dead_letters"] == "broker" and self.route is None:
            route = DeadLetterRoute(*self._spec.dead_letter_route(""))
            self._look_up(session, route, on_found=partial(self._accept, route))

        if self._must_probe:
            self._must_probe = False
            self._probe(session)

    def _probe(self, session: Session) -> None:
        # A routing key without an exchange is invalid, so this can't recreate a deleted queue.
        self._declare(session, {DEAD_LETTER_KEY: self._queue}, partial(self._read_reply, session))

    def _read_reply(self, session: Session, reply: str) -> None:
        queue = self._queue
        exchange = _find_argument(reply, DEAD_LETTER_EXCHANGE)

        for name in COMPARED_FIRST:
            if name not in self._arguments and (milliseconds := _find_argument(reply, name)):
                self._arguments[name] = int(milliseconds)
                self._probe(session)
                return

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
            route = DeadLetterRoute("", name)
            self._look_up(session, route, on_missing=partial(self._warn, problem))
        elif exchange is not None:
            read_key = partial(self._read_key, session, exchange)
            self._declare(session, {DEAD_LETTER_EXCHANGE: exchange}, read_key)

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
        self._look_up(session, route, partial(self._accept, route), partial(self._warn, problem))

    def _accept(self, route: DeadLetterRoute) -> None:
        self.route = route

    def _warn(self, problem: str) -> None:
        if self._spec.options["dead_letters"] == "worker" and not self._queue.endswith(DEAD_SUFFIX):
            logs.event("no_dead_letters", logging.WARNING, queue=self._queue, detail=problem)

    def _declare(
        self, session: Session, arguments: dict[str, str], on_reply: Callable[[str], None]
    ) -> None:
        """Declare the queue with these arguments, besides the known ones."""
        declare = partial(
            Channel.queue_declare,
            queue=self._queue,
            durable=True,
            arguments=self._arguments | arguments,
        )
        self._ask(session, declare, on_reply)

    def _look_up(
        self,
        session: Session,
        route: DeadLetterRoute,
        on_found: Callable[[], None] = lambda: None,
        on_missing: Callable[[], None] = lambda: None,
    ) -> None:
        """Find out whether a route's exchange exists, or else the queue that its key names."""

        def on_reply(reply: str) -> None:
            if not reply:
                on_found()
            elif "NOT_FOUND" in reply:
                on_missing()

        if route.exchange:
            declare = partial(Channel.exchange_declare, exchange=route.exchange, passive=True)
        else:
            declare = partial(Channel.queue_declare, queue=route.key, passive=True)
        self._ask(session, declare, on_reply)

    def _ask(
        self, session: Session, request: Callable[..., None], on_reply: Callable[[str], None]
    ) -> None:
        """Make a request on its own channel. The reply is the broker's error, or "" for none."""

        def send(channel: Channel) -> None:
            channel.add_on_close_callback(lambda _channel, error: answer(str(error)))
            request(channel, callback=lambda _frame: answer(""))

        def answer(reply: str) -> None:
            if request in self._requests:  # The channel also closes when the session ends.
                self._requests.remove(request)
                on_reply(reply)

        if session.open:
            self._requests.add(request)
            session.open_channel(send)


def _find_argument(reply: str, argument: str) -> str | None:
    """Return a queue's current argument from RabbitMQ's error for an inequivalent declare."""
    match = re.search(rf"arg '{argument}'.* is the value '(.*)' of", reply)
    return match[1] if match else None
