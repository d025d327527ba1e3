"""A handler that runs for too long is interrupted in its thread, and only there."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from threading import Event, Thread
from time import monotonic, sleep

import pytest

from rabbitmq_workers.consume.runners.timeouts import Deadline
from rabbitmq_workers.errors import HandlerTimeout

SECONDS = 0.05
HOUR = 3600


@pytest.fixture
def deadline() -> Iterator[Deadline]:
    """Provide a Deadline that a thread enforces constantly, far more often than a consumer does."""
    deadline, over = Deadline(), Event()

    def enforce() -> None:
        while not over.is_set():
            deadline.enforce(monotonic())
            sleep(0)

    thread = Thread(target=enforce)
    thread.start()
    yield deadline
    over.set()
    thread.join()


def spin(seconds: float) -> None:
    until = monotonic() + seconds
    while monotonic() < until:
        pass


def test_handler_within_deadline_is_not_interrupted(deadline: Deadline) -> None:
    limited = deadline.limit(lambda _message: None, HOUR)
    for _ in range(1000):
        limited(None)

    deadline.enforce(monotonic() + HOUR)  # The deadline has ended with the last call.


def test_handler_past_deadline_is_interrupted(deadline: Deadline) -> None:
    finished = Event()

    def endless(_message: object) -> None:
        spin(30)
        finished.set()

    with pytest.raises(HandlerTimeout, match=r"ran longer than its timeout of 0\.05 s"):
        deadline.limit(endless, SECONDS)(None)
    assert not finished.is_set()


def test_handler_timeout_is_not_caught_by_except_exception(deadline: Deadline) -> None:
    def stubborn(_message: object) -> None:
        while True:
            with suppress(Exception):
                spin(30)

    with pytest.raises(HandlerTimeout):
        deadline.limit(stubborn, SECONDS)(None)


def test_handler_that_suppresses_timeout_succeeds(
    deadline: Deadline,
) -> None:
    def swallow(_message: object) -> str:
        try:
            spin(30)
        except HandlerTimeout:
            return "interrupted"
        return "finished"

    assert deadline.limit(swallow, SECONDS)(None) == "interrupted"


def test_handler_exception_propagates_unchanged(deadline: Deadline) -> None:
    def fail(_message: object) -> None:
        raise ValueError("bad")

    with pytest.raises(ValueError, match="bad"):
        deadline.limit(fail, HOUR)(None)


def test_late_interrupt_does_not_escape_handler_call() -> None:
    """Race handlers that end exactly at their deadline against a thread that enforces it."""
    deadline, over = Deadline(), Event()
    ended, outside = 0, 0

    def enforce() -> None:
        while not over.is_set():
            deadline.enforce(monotonic())

    enforcing = Thread(target=enforce)
    enforcing.start()
    limited = deadline.limit(lambda _message: spin(0.001), 0.001)
    try:
        for _ in range(300):
            with suppress(HandlerTimeout):
                limited(None)
            try:
                ended += 1
                spin(0.0005)
            except HandlerTimeout:
                outside += 1
    finally:
        over.set()
        enforcing.join()
    assert (ended, outside) == (300, 0)


TRACED = """
import sys, threading, time
from rabbitmq_workers.consume.runners.timeouts import Deadline
from rabbitmq_workers.errors import HandlerTimeout

deadline = Deadline()
ended = threading.Event()

def loop(_message):
    while True:
        pass

def work():
    try:
        deadline.limit(loop, 0.05)(None)
    except HandlerTimeout:
        ended.set()

threading.Thread(target=work, daemon=True).start()
while not ended.wait(0.01):
    deadline.enforce(time.monotonic())

def called():
    pass

sys.settrace(lambda *_: None)
called()
sys.settrace(None)
print("went on")
"""


def test_debugger_works_after_handler_timeout() -> None:
    done = subprocess.run(
        [sys.executable, "-c", TRACED], capture_output=True, text=True, timeout=300, check=False
    )
    assert done.stdout == "went on\n", done.stderr
