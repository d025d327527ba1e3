"""Handlers that do what a body's first word says, and log when they start and end."""

import asyncio
import os
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager

from rabbitmq_workers import Message, Reject, Retry
from rabbitmq_workers.telemetry import logs

RETRY_AFTER = 0.3


def handle(message: Message) -> None:
    """Do what the body says, in a thread or process."""
    with logged(message):
        sleep(message)


async def handle_async(message: Message) -> None:
    """Do what the body says, in an asyncio task."""
    with logged(message):
        await asyncio.sleep(seconds(message))


def handle_batch(messages: list[Message]) -> None:
    """Do what each body says. One failure fails the whole batch."""
    bodies = [message.body.decode() for message in messages]
    attempts = [message.attempt for message in messages]
    logs.event("started", bodies=bodies, attempts=attempts, at=time.time())
    is_handled = False
    try:
        for message in messages:
            sleep(message)
            finish(message)
        is_handled = True
    finally:
        logs.event("finished", bodies=bodies, handled=is_handled, at=time.time())


def sleep(message: Message) -> None:
    """Take as long as the body says. A timeout can interrupt `hang`, but not `slow`."""
    while message.body.startswith(b"hang"):
        time.sleep(0.01)
    time.sleep(seconds(message))


def seconds(message: Message) -> float:
    """Return how long a body such as `slow 0.1` takes."""
    action, *rest = message.body.split()
    if action == b"hang":
        return 3600.0
    if action == b"long":
        return float(os.environ["TRIAL_SECONDS"])
    return float(rest[0]) if action in (b"slow", b"slow-bad") else 0.0


def finish(message: Message) -> None:
    """Fail if the body says so."""
    match message.body.split()[0]:
        case b"bad" | b"slow-bad":
            raise KeyError("price")
        case b"flaky" if message.attempt == 1:
            raise ConnectionError("the database restarts")
        case b"later" if message.attempt == 1:
            raise Retry(after=RETRY_AFTER)
        case b"pending":
            raise Retry(after=1)
        case b"reject":
            raise Reject("no such shop")
        case b"crash":
            os.kill(os.getpid(), signal.SIGKILL)
        case b"noisy":
            raise ValueError("\x1b[2J\ud800" + "x" * 200_000)


@contextmanager
def logged(message: Message) -> Iterator[None]:
    """Log the start, fail if the body says so, and log the end."""
    body = message.body.decode(errors="replace")
    is_last = message.is_last_attempt
    logs.event("started", body=body, attempt=message.attempt, is_last=is_last, at=time.time())
    is_handled = False
    try:
        yield
        finish(message)
        is_handled = True
    finally:
        logs.event("finished", body=body, handled=is_handled, at=time.time())
