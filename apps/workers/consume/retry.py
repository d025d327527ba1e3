"""The retry queue, and a startup check of dead-lettering."""

from __future__ import annotations

import copy
import logging
import re
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from functools import partial
from typing import Any

from pika import BasicProperties, spec
from pika.channel import Channel

from workers import logs
from workers.amqp.faults import Fault, Retry
from workers.amqp.session import Session
from workers.consume.result import Delivery
from workers.message import LARGEST_HEADERS, ORIGIN, REPUBLISHED, Message, Outgoing
from workers.produce.publisher import Sending

RETRIES = "x-retries"
"""The header that counts how often a message went through the retry queue."""
BROKERS_OWN = (
    "x-death",
    "x-first-death-",
    "x-last-death-",
    "x-delivery-count",
    "x-acquired-count",
    "x-opt-enqueue-time",
)
"""Prefixes of the headers that the broker adds."""
LEFT_OUT = (RETRIES, "CC", "BCC")
"""Headers to drop: the retry count, and extra routes that already got their copies."""
DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange"
DEAD_LETTER_KEY = "x-dead-letter-routing-key"
CURRENT = re.compile(rf"arg '({DEAD_LETTER_EXCHANGE}|{DEAD_LETTER_KEY})'.* is the value '(.*)' of")
"""Matches a queue's current argument in RabbitMQ's error for an inequivalent declare."""


Send = Callable[[list[Sending]], None]
"""Publishes on a separate connection, like Line.send."""


class RetryQueue:
    """Publishes failed messages to a queue that dead-letters them back after its TTL.

    `on_decided` gets the delivery tag, and True if the copy is confirmed. A lost connection can
    leave a marked duplicate. `send` needs its own connection: during an alarm, the broker stops
    reading from connections that publish, including their acks.
    """

    def __init__(
        self, name: str, limit: int, send: Send, on_decided: Callable[[int, bool], None]
    ) -> None:
        self.pending: set[Sending] = set()
        """Retries that are waiting for a confirm."""
        self._name = name
        self._limit = limit
        self._send = send
        self._on_decided = on_decided

    def publish(self, delivery: Delivery) -> str | None:
        """Start a retry. Returns a reason instead if the message can't be retried."""
        session, tag, message = delivery
        try:
            done = retries(message)
            more = {RETRIES: done + 1, REPUBLISHED: True}
            properties = reset_properties(
                message.properties, more, message.exchange, message.routing_key
            )
            size = len(b"".join(properties.encode()))
        except Exception as error:  # Other clients' properties can make pika raise anything.
            return f"its properties cannot be published again: {error}"
        if done >= self._limit:
            return f"it has had {done} retries"
        if size > LARGEST_HEADERS:
            return f"its properties would take {size} bytes; expected at most {LARGEST_HEADERS}"
        sending = Sending(Outgoing(message.received, properties), self._name, "")

        def decide(confirm: Future[None]) -> None:  # in the thread that publishes
            if not confirm.cancelled():
                session.call_threadsafe(partial(self._decide, sending, tag, confirm.exception()))

        self.pending.add(sending)
        sending.confirm.add_done_callback(decide)
        self._send([sending])
        return None

    def end(self) -> None:
        """Cancel pending retries: the broker redelivers the originals."""
        for sending in self.pending:
            sending.confirm.cancel()
        self.pending.clear()

    def _decide(self, sending: Sending, tag: int, error: BaseException | None) -> None:
        self.pending.discard(sending)
        if error:
            id_, detail = sending.message.id, str(error)
            logs.event("unroutable", logging.ERROR, queue=self._name, id=id_, detail=detail)
        self._on_decided(tag, error is None)


def retries(message: Message) -> int:
    """Return how often a message went through a retry queue."""
    count = message.headers.get(RETRIES)
    return count if isinstance(count, int) else 0


def reset_properties(
    properties: BasicProperties, more: Mapping[str, Any], exchange: str = "", routing_key: str = ""
) -> BasicProperties:
    """Return the properties for republishing a message, with its origin and `more` headers.

    Drops the broker's headers and `user_id`, which must match the publishing user.
    """
    origin = {ORIGIN: [exchange, routing_key]} if exchange else {}
    again = copy.copy(properties)
    own = {
        name: each
        for name, each in (properties.headers or {}).items()
        if not name.startswith(BROKERS_OWN) and name not in LEFT_OUT
    }
    again.headers = {**origin, **own, **more}
    again.user_id = None
    again.delivery_mode = spec.PERSISTENT_DELIVERY_MODE
    return again


def inspect_queue(session: Session) -> None:
    """Warn about a queue that loses messages, and refuse a stream.

    AMQP can't read a queue's arguments, but the error for an inequivalent declare names them: the
    dead-letter exchange first, then its routing key. Either argument alone creates nothing if the
    queue is gone. Without the configure permission this check finds nothing.
    """
    queue = session.queue

    def ask(argument: str, value: str) -> None:
        def declare(channel: Channel) -> None:
            channel.add_on_close_callback(on_close)
            channel.queue_declare(queue, durable=True, arguments={argument: value})

        session.open_channel(declare)

    def on_close(_channel: Channel, error: Any) -> None:
        reply = str(error)
        current = CURRENT.search(reply)
        if "current is 'stream'" in reply:
            why = f"{queue!r} is a stream, which workers can't consume; expected a quorum queue"
            session.close(Fault("stream", why, Retry.NEVER))
        elif "'auto_delete'" in reply:
            detail = (
                f"queue {queue!r} and its messages are deleted with its last consumer: declare it"
                " without auto_delete"
            )
            logs.event("auto_delete", logging.WARNING, queue=queue, detail=detail)
        elif DEAD_LETTER_KEY in reply and "current is none" in reply:
            _warn(
                queue,
                "it has no x-dead-letter-exchange. Declare it with one, or set a policy with"
                " dead-letter-exchange; ignore this if you have such a policy",
            )
        elif current and current[1] == DEAD_LETTER_EXCHANGE and not current[2]:
            ask(DEAD_LETTER_EXCHANGE, "")
        elif current:
            _look_for(session, *current.groups())

    ask(DEAD_LETTER_KEY, queue)


def _look_for(session: Session, argument: str, name: str) -> None:
    """Warn if the dead-letter exchange or queue doesn't exist."""

    def ask(channel: Channel) -> None:
        channel.add_on_close_callback(on_close)
        if argument == DEAD_LETTER_KEY:
            channel.queue_declare(name, passive=True)
        else:
            channel.exchange_declare(name, passive=True)

    def on_close(_channel: Channel, error: Any) -> None:
        if "NOT_FOUND" in str(error):
            _warn(session.queue, f"its {argument} names {name!r}, which doesn't exist. Declare it")

    session.open_channel(ask)


def _warn(queue: str, why: str) -> None:
    detail = f"dead letters of queue {queue!r} are dropped: {why}"
    logs.event("no_dead_letters", logging.WARNING, queue=queue, detail=detail)
