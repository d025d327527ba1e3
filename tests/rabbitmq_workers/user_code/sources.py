"""Sources for the tests, loaded by the workers as any user's are."""

import os
import signal
import time
from collections.abc import Iterator
from itertools import count
from pathlib import Path

from rabbitmq_workers import Publishing, is_shutting_down, publish
from rabbitmq_workers.amqp.publisher import MAX_BUFFERED_BYTES


def three() -> Iterator[str | bytes | Publishing]:
    """Yield a str, bytes and a Publishing."""
    yield "one"
    yield b"two"
    yield Publishing("three", id="own-3")


def three_at_once() -> Iterator[list[str | bytes | Publishing]]:
    """Yield three messages as one list."""
    yield list(three())


def numbers() -> Iterator[str]:
    """Count up forever."""
    return map(str, count())


def blocks() -> Iterator[str]:
    """Wait for a second message that never comes."""
    yield "one"
    time.sleep(3600)


def polls() -> Iterator[list[str]]:
    """Yield one message, then empty lists forever."""
    yield ["one"]
    while True:
        time.sleep(0.01)
        yield []


def needy(start: int, table: str) -> Iterator[str]:
    """An invalid source: it has required parameters."""
    yield f"{start}{table}"


async def later() -> list[str]:
    """An invalid source: it is async, but no generator."""
    return ["late"]


def text() -> str:
    """An invalid source: it returns a str."""
    return "text"


def number() -> int:
    """An invalid source: its result isn't iterable."""
    return 3


def nothing() -> None:
    """An invalid source: it returns None, as a function does that publishes by itself."""


def no_database() -> Iterator[str]:
    """Fail before the first message."""
    raise OSError("no database")


def exits() -> Iterator[str]:
    """Raise what `except Exception` misses."""
    yield "one"
    raise SystemExit("row 2 is spoilt")


def yields_a_number() -> Iterator[object]:
    """Yield a valid message, then an int, which can't be published."""
    yield "one"
    yield 2


def returns_the_rest():
    """Return the last, shorter list instead of yielding it."""
    yield ["one", "two"]
    return ["three"]


def returns_a_summary():
    """Return what JSON can't hold, and a password."""
    yield "one"
    return {"rows": 1, ("from", Path("shop")): "postgres://shop:s3cret@db"}


def breaks_after_two_hundred() -> Iterator[str]:
    """Fail in the middle."""
    for each in range(200):
        yield str(each)
    raise ValueError("row 201 is spoilt")


def rich() -> Iterator[Publishing]:
    """Yield a message with an id, headers and a content type."""
    yield Publishing(b"{}", "order-1", {"x-shop": "north", "x-try": 2}, "application/json")


def in_a_trace() -> Iterator[Publishing]:
    """Yield a message that already has a trace context."""
    parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
    yield Publishing("one", headers={"traceparent": parent})


def slow_and_tidy() -> Iterator[str]:
    """Pause for longer than two 1 s heartbeats, and touch TRIAL_TIDIED when closed."""
    try:
        yield "first"
        time.sleep(4)
        yield "second"
        yield "third"
    finally:
        Path(os.environ["TRIAL_TIDIED"]).touch()


def outbox() -> Iterator[list[str]]:
    """Yield lists forever, and write the number of confirmed messages to TRIAL_NOTED."""
    for first in count(1, 100):
        yield [str(number) for number in range(first, first + 100)]
        Path(os.environ["TRIAL_NOTED"]).write_text(str(first + 99))


def album() -> Iterator[list[bytes]]:
    """Yield a batch of three bodies, each of which fills the publisher's buffer."""
    yield [bytes(MAX_BUFFERED_BYTES)] * 3


def large() -> Iterator[bytes]:
    """Yield a small body, then one above RabbitMQ's default size limit."""
    yield b"small"
    yield b"x" * 17_000_000


def photos() -> Iterator[bytes]:
    """Yield bodies of 5 MB forever."""
    while True:
        yield b"x" * 5_000_000


def until_shutdown() -> Iterator[list[str]]:
    """Yield one list, and return early in a shutdown."""
    yield ["one"]
    while not is_shutting_down():
        time.sleep(0.01)


def publishes_by_itself() -> Iterator[str]:
    """Publish TRIAL_MESSAGES messages at 20 a second, and yield nothing."""
    for number in range(int(os.environ["TRIAL_MESSAGES"])):
        publish(str(number), os.environ["MQ_QUEUE"])
        time.sleep(0.05)
    yield from ()


def slow_outbox() -> Iterator[list[str]]:
    """Yield lists forever, and take TRIAL_SECONDS to write each one's end to TRIAL_NOTED."""
    for first in count(1, 100):
        yield [str(number) for number in range(first, first + 100)]
        time.sleep(float(os.environ["TRIAL_SECONDS"]))
        Path(os.environ["TRIAL_NOTED"]).write_text(str(first + 99))


def yields_a_row() -> Iterator[list[object]]:
    """Yield a list that is meant as one message."""
    yield [1, "cat"]


def returns_slowly() -> list[str]:
    """Return a list in place of yielding, and only once a shutdown has cut the work short."""
    publish("started", os.environ["MQ_QUEUE"])
    while not is_shutting_down():
        time.sleep(0.01)
    return []


def ends_at_a_signal() -> Iterator[str]:
    """End in the moment of a SIGINT, as if Ctrl-C had ended a subprocess."""
    yield "one"
    os.kill(os.getpid(), signal.SIGINT)
