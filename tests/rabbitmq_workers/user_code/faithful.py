"""Handlers that log each message and do what its body says, on a real or an in-memory broker."""

import json
import time

from rabbitmq_workers import Message, Reject
from rabbitmq_workers.telemetry import logs


def single(message: Message) -> None:
    """Take one message."""
    note(message)
    act(message)
    logs.event("taken", id=message.id)


def many(messages: list[Message]) -> None:
    """Take a batch, or fail with its first bad message."""
    for message in messages:
        note(message)
        act(message)
    for message in messages:
        logs.event("taken", id=message.id)


def calls(messages: list[Message]) -> None:
    """Log which messages share a call, and fail with the first bad one."""
    logs.event("called", ids=[message.id for message in messages])
    many(messages)


def note(message: Message) -> None:
    """Log a message's fields. Timestamps in headers get a placeholder, so runs compare equal."""
    headers = json.loads(json.dumps(dict(message.headers), default=lambda _time: "a time"))
    logs.event(
        "seen",
        id=message.id,
        body=message.body.decode(),
        redelivered=message.redelivered,
        repeated=message.repeated,
        attempt=message.attempt,
        exchange=message.exchange,
        routing_key=message.routing_key,
        content_type=message.content_type,
        headers=headers,
    )


def act(message: Message) -> None:
    """Do what the body says."""
    match message.body:
        case b"reject":
            raise Reject("as told")
        case b"fail":
            raise ValueError("as told")
        case b"fail once" if not message.repeated:
            raise ValueError("the first time")
        case b"fail first" if message.attempt == 1:
            raise ValueError("the first attempt")
        case b"fail twice" if message.attempt < 3:
            raise ValueError("the first two times")
        case b"exit":
            raise SystemExit(1)
        case b"loop":
            while True:
                pass
        case b"linger" if not message.repeated:
            time.sleep(2)
