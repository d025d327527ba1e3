"""Subscribing to a queue: the subscription, its prefetch, and a first check of the queue."""

from __future__ import annotations

import logging
import re
from collections.abc import Callable
from typing import Any

from pika.channel import Channel

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.telemetry import logs

AVERAGE_WINDOW = 100
"""The moving average of the body size covers about this many messages."""
MIB = 1024 * 1024

DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange"
DEAD_LETTER_KEY = "x-dead-letter-routing-key"
CURRENT_ARGUMENT = re.compile(
    rf"arg '({DEAD_LETTER_EXCHANGE}|{DEAD_LETTER_KEY})'.* is the value '(.*)' of"
)
"""Matches a queue's current argument in RabbitMQ's error for an inequivalent declare."""


class Subscription:
    """Subscribes to a session's queue.

    Don't renew it on a queue with a single active consumer: the broker would switch consumers.
    """

    def __init__(self, on_delivery: Callable[..., None], on_started: Callable[[], None]) -> None:
        self.is_active = False
        self.prefetch = 0
        self.is_cancelling = False
        """True while deliveries may still follow a cancel."""
        self.is_replacing = False
        """True while a new subscription replaces the old one.

        pika sends the old one's cancel only after the broker has answered the new `basic.qos` and
        `basic.consume`. Messages on their way to the old one at that moment are redelivered later.
        """
        self._on_delivery = on_delivery
        self._on_started = on_started
        self._tag = ""

    def start(self, session: Session, prefetch: int) -> None:
        """Subscribe, replacing the current subscription."""

        def on_consuming(_frame: object) -> None:
            session.ready = True
            self.is_replacing = False
            self._on_started()

        channel, previous = session.channel, self._tag
        self.is_replacing = bool(previous)
        channel.basic_qos(prefetch_count=prefetch)
        self._tag = channel.basic_consume(session.queue, self._on_delivery, callback=on_consuming)
        self.is_active = True
        self.prefetch = prefetch

        if previous:
            channel.basic_cancel(previous)

    def cancel(self, session: Session) -> None:
        """Stop deliveries."""
        if tag := self._tag:
            self.forget()
            self.is_cancelling = True
            session.channel.basic_cancel(tag, self._on_cancelled)

    def forget(self) -> None:
        """Reset after a session has ended."""
        self._tag = ""
        self.prefetch = 0
        self.is_active = self.is_cancelling = False

    def _on_cancelled(self, _frame: Any) -> None:
        self.is_cancelling = False


class Prefetch:
    """Adapts the prefetch to the size of the messages, since RabbitMQ limits only their number.

    It starts at 1 and grows up to `limit`, aiming at half of `max_bytes` because sizes vary. If the
    unsettled bodies exceed `max_bytes`, it cancels the subscription, and later starts again at 1.
    """

    def __init__(self, subscription: Subscription, acks: Acks, limit: int, max_bytes: int) -> None:
        self._subscription = subscription
        self._acks = acks
        self._limit = limit
        self._max_bytes = max_bytes
        self._average_size = 0.0
        self._samples = 0
        self._has_warned = False

    @property
    def has_room(self) -> bool:
        """True if unsettled bodies take at most half of `max_bytes`, so deliveries may resume."""
        return self._acks.held_bytes <= self._max_bytes / 2

    def start(self, session: Session) -> None:
        """Subscribe with a prefetch of 1, since the first message may be huge or poison."""
        self._samples = 0
        self._subscription.start(session, prefetch=1)

    def measure(self, body: bytes) -> None:
        """Add a body to the average size."""
        if self._samples < AVERAGE_WINDOW:
            self._samples += 1
        self._average_size += (len(body) - self._average_size) / self._samples

    def adjust(self, session: Session) -> None:
        """Unsubscribe if unsettled bodies exceed `max_bytes`, or raise the prefetch if more fit."""
        if not self._subscription.is_active:
            return

        current = self._subscription.prefetch
        if current > 1 and self._acks.held_bytes > self._max_bytes:
            self._subscription.cancel(session)
        elif current < self._limit and self._samples:
            self._widen(session, current)

    def _widen(self, session: Session, current: int) -> None:
        fitting = int(self._max_bytes / 2 / max(1.0, self._average_size))
        prefetch = max(1, min(fitting, self._limit))
        if prefetch < self._limit:
            self._warn(session.queue, prefetch)

        # Each change is a new subscription, so small ones aren't worth it.
        if prefetch >= min(2 * current, self._limit):
            self._subscription.start(session, prefetch)

    def _warn(self, queue: str, prefetch: int) -> None:
        if self._has_warned:
            return
        self._has_warned = True

        detail = (
            f"The messages average {self._average_size / MIB:.2g} MiB, so the worker takes"
            f" {prefetch} at a time instead of {self._limit}, to hold at most"
            f" {self._max_bytes / MIB:.3g} MiB. If the worker runs out of memory, lower `prefetch`"
            " and `concurrency`. If it has memory to spare, raise MQ_PREFETCH_BYTES."
        )
        logs.event("large_messages", logging.WARNING, queue=queue, prefetch=prefetch, detail=detail)


def inspect_queue(session: Session) -> None:
    """Warn about a queue that loses messages, and refuse a stream.

    AMQP can't read a queue's arguments. So this declares the queue with different ones, and reads
    the real ones from the broker's error, which reports a different dead-letter exchange before a
    different routing key. Each declare sets only one of these two arguments, so that it can't
    recreate a deleted queue. Without the configure permission this check finds nothing.
    """
    queue = session.queue

    def probe(argument: str, value: str) -> None:
        def declare(channel: Channel) -> None:
            channel.add_on_close_callback(on_close)
            channel.queue_declare(queue, durable=True, arguments={argument: value})

        session.open_channel(declare)

    def on_close(_channel: Channel, error: Any) -> None:
        reply = str(error)
        current = CURRENT_ARGUMENT.search(reply)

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
            reason = (
                f"The queue has no x-dead-letter-exchange, and {name!r} doesn't exist. Import the"
                " output of `workers definitions` to create it. If a policy sends the dead letters"
                " elsewhere, ignore this warning."
            )
            _check_target(session, DEAD_LETTER_KEY, name, reason)
        elif current and current[1] == DEAD_LETTER_EXCHANGE and not current[2]:
            probe(DEAD_LETTER_EXCHANGE, "")
        elif current:
            argument, name = current.groups()
            reason = (
                f"The queue's {argument} names {name!r}, which doesn't exist. Create {name!r} on"
                " the broker."
            )
            _check_target(session, argument, name, reason)

    probe(DEAD_LETTER_KEY, queue)


def _check_target(session: Session, argument: str, name: str, reason: str) -> None:
    """Warn if the dead-letter exchange or queue doesn't exist."""

    def declare_passively(channel: Channel) -> None:
        channel.add_on_close_callback(on_close)
        if argument == DEAD_LETTER_KEY:
            channel.queue_declare(name, passive=True)
        else:
            channel.exchange_declare(name, passive=True)

    def on_close(_channel: Channel, error: Any) -> None:
        keeps_failed_messages = session.queue.endswith(DEAD_SUFFIX)
        if "NOT_FOUND" in str(error) and not keeps_failed_messages:
            detail = f"The dead letters of the queue {session.queue!r} are dropped. {reason}"
            logs.event("no_dead_letters", logging.WARNING, queue=session.queue, detail=detail)

    session.open_channel(declare_passively)
