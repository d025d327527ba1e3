"""A startup check for queues that lose messages."""

from __future__ import annotations

import logging
import re
from typing import Any

from pika.channel import Channel

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.telemetry import logs

DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange"
DEAD_LETTER_KEY = "x-dead-letter-routing-key"
CURRENT_ARGUMENT = re.compile(
    rf"arg '({DEAD_LETTER_EXCHANGE}|{DEAD_LETTER_KEY})'.* is the value '(.*)' of"
)
"""Matches a queue's current argument in RabbitMQ's error for an inequivalent declare."""


def inspect_queue(session: Session) -> None:
    """Warn about a queue that loses messages, and refuse a stream.

    AMQP can't read a queue's arguments, but the error for an inequivalent declare names them: the
    dead-letter exchange first, then its routing key. Either argument alone creates nothing if the
    queue is gone. Without the configure permission this check finds nothing.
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
            reason = f"{queue!r} is a stream, which workers can't consume; expected a quorum queue"
            session.close(ConnectionFailure("stream", reason, Reconnect.NEVER))
        elif "'auto_delete'" in reply:
            detail = (
                f"queue {queue!r} and its messages are deleted with its last consumer: declare it"
                " without auto_delete"
            )
            logs.event("auto_delete", logging.WARNING, queue=queue, detail=detail)
        elif DEAD_LETTER_KEY in reply and "current is none" in reply:
            # Our definitions lead there by a policy, which AMQP can't see.
            reason = (
                f"it has no x-dead-letter-exchange, and '{queue}.dead' doesn't exist. Import the"
                " output of `workers definitions`; ignore this if a policy names another target"
            )
            _check_target(session, DEAD_LETTER_KEY, f"{queue}.dead", reason)
        elif current and current[1] == DEAD_LETTER_EXCHANGE and not current[2]:
            probe(DEAD_LETTER_EXCHANGE, "")
        elif current:
            argument, name = current.groups()
            reason = f"its {argument} names {name!r}, which doesn't exist. Declare it"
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
        if "NOT_FOUND" in str(error):
            _warn(session.queue, reason)

    session.open_channel(declare_passively)


def _warn(queue: str, reason: str) -> None:
    detail = f"dead letters of queue {queue!r} are dropped: {reason}"
    logs.event("no_dead_letters", logging.WARNING, queue=queue, detail=detail)
