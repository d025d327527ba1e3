"""Handlers that do what a body's first word says, and log when they start and end."""

from __future__ import annotations

import asyncio
import os
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager

from rabbitmq_workers import Message, Reject
from rabbitmq_workers.telemetry import logs


def handle(message: Message) -> None:
    """Follow the script in a thread or process."""
    with logged(message):
        time.sleep(seconds(message))


async def handle_async(message: Message) -> None:
    """Follow the script in a task."""
    with logged(message):
        await asyncio.sleep(seconds(message))


def seconds(message: Message) -> float:
    """Return how long a body such as `slow 0.1` takes."""
    action, *rest = message.body.split()
    return float(rest[0]) if action == b"slow" else 0.0


@contextmanager
def logged(message: Message) -> Iterator[None]:
    """Log the start, fail if the body says so, and log the end."""
    body = message.body.decode(errors="replace")
    logs.event("started", body=body, attempt=message.attempt, at=time.time())
    is_handled = False
    try:
        yield
        match body.split()[0]:
            case "bad":
                raise KeyError("price")
            case "flaky" if message.attempt == 1:
                raise ConnectionError("the database restarts")
            case "reject":
                raise Reject("no such shop")
            case "crash":
                os.kill(os.getpid(), signal.SIGKILL)
            case "noisy":
                raise ValueError("\x1b[2J\ud800" + "x" * 200_000)
        is_handled = True
    finally:
        logs.event("finished", body=body, handled=is_handled, at=time.time())
