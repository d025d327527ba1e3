"""Sources for the tests, loaded by the workers as any user's are."""

from __future__ import annotations

import os
import time
from collections.abc import AsyncIterator, Iterator
from itertools import count
from pathlib import Path

from rabbitmq_workers import Publishing


def three() -> Iterator[str | bytes | Publishing]:
    """Give one of each kind."""
    yield "one"
    yield b"two"
    yield Publishing("three", id="own-3")


def three_at_once() -> Iterator[list[str | bytes | Publishing]]:
    """Give one list."""
    yield list(three())


def numbers() -> Iterator[str]:
    """Count without an end."""
    return map(str, count())


def blocks() -> Iterator[str]:
    """Wait for a second message that never comes."""
    yield "one"
    time.sleep(3600)


def polls() -> Iterator[list[str]]:
    """Find nothing after the first message."""
    yield ["one"]
    while True:
        time.sleep(0.01)
        yield []


def needy(start: int, table: str) -> Iterator[str]:
    """Need what no worker knows."""
    yield f"{start}{table}"


async def later() -> AsyncIterator[str]:
    """Be of the wrong kind."""
    yield "late"


def text() -> str:
    """Give characters, which is never meant."""
    return "text"


def number() -> int:
    """Give nothing that can be gone through."""
    return 3


def no_database() -> Iterator[str]:
    """Fail before the first message."""
    raise OSError("no database")


def exits() -> Iterator[str]:
    """Raise what `except Exception` misses."""
    yield "one"
    raise SystemExit("row 2 is spoilt")


def yields_a_number() -> Iterator[object]:
    """Give something that is no message."""
    yield "one"
    yield 2


def breaks_after_two_hundred() -> Iterator[str]:
    """Fail in the middle."""
    for each in range(200):
        yield str(each)
    raise ValueError("row 201 is spoilt")


def rich() -> Iterator[Publishing]:
    """Give all that a message can have."""
    yield Publishing(b"{}", "order-1", {"x-shop": "north", "x-try": 2}, "application/json")


def in_a_trace() -> Iterator[Publishing]:
    """Give a message of a trace that somebody else has begun."""
    parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
    yield Publishing("one", headers={"traceparent": parent})


def slow_and_tidy() -> Iterator[str]:
    """Take longer than two heartbeats of a second for each message, and tidy up at the end."""
    try:
        yield "first"
        time.sleep(4)
        yield "second"
        yield "third"
    finally:
        Path(os.environ["TRIAL_TIDIED"]).touch()


def outbox() -> Iterator[list[str]]:
    """Give lists without an end, and note in a file how many messages are confirmed."""
    for first in count(1, 100):
        yield [str(number) for number in range(first, first + 100)]
        Path(os.environ["TRIAL_NOTED"]).write_text(str(first + 99))


def large() -> Iterator[bytes]:
    """Give one body that RabbitMQ does not take unless told to, after one that it takes."""
    yield b"small"
    yield b"x" * 17_000_000


def photos() -> Iterator[bytes]:
    """Give bodies as a browser uploads them."""
    while True:
        yield b"x" * 5_000_000
