"""Handlers for the tests, loaded by the workers as any user's are."""

from __future__ import annotations

import ctypes
import logging
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

from rabbitmq_workers import Message, Reject, publish
from rabbitmq_workers.telemetry import logs

NOT_A_FUNCTION = 3


def nothing(_message: Message) -> None:
    """Handle at once."""


def slow(_message: Message) -> None:
    """Take TRIAL_SECONDS."""
    time.sleep(float(os.environ["TRIAL_SECONDS"]))


def have_another_program_take_long(_message: Message) -> None:
    """Log the process that this runs in and the one that it starts, and go on for a minute."""
    program = subprocess.Popen(["sleep", "60"])
    logs.event("ran", processes=[os.getpid(), program.pid])
    program.wait()


def fork(_message: Message) -> None:
    """Use a pool of processes, and leave it; then fork by hand and exit in the child."""
    with multiprocessing.get_context("fork").Pool(2) as pool:
        pool.map(abs, range(3))
        # A pool ends its processes with SIGTERM, and hangs if they catch it.
        logs.event("pooled", on_sigterm=repr(pool.apply(signal.getsignal, [signal.SIGTERM])))
    if os.fork() == 0:
        sys.exit(0)


def hold_up_all(_message: Message) -> None:
    """Take three seconds in C, and let no other thread run."""
    ctypes.PyDLL(None).sleep(3)


def leave_a_thread(_message: Message) -> None:
    """Start what never ends."""
    threading.Thread(target=time.sleep, args=(3600,), name="forever", daemon=False).start()


def fail_on_poison(message: Message) -> None:
    """Fail for bodies that end in 3!, whichever time they come."""
    if message.body.endswith(b"3!"):
        raise ValueError("cannot digest a 3")


def reject_poison(message: Message) -> None:
    """Refuse bodies that end in 3! for good."""
    if message.body.endswith(b"3!"):
        raise Reject("no threes")


def add_up(messages: list[Message]) -> None:
    """Say how many came together."""
    logs.event("batch", size=len(messages))


def fail_poison_of_many(messages: list[Message]) -> None:
    """Refuse a batch with a body that ends in 3!, and fail one with a body that ends in 7!."""
    for message in messages:
        if message.body.endswith(b"3!"):
            raise Reject("no threes")
        if message.body.endswith(b"7!"):
            raise ValueError("cannot digest a 7")


def fail_all(_messages: list[Message]) -> None:
    """Fail without a word about which."""
    raise ValueError("none of it")


def wait_for_long(message: Message) -> None:
    """Run for ever, in Python, for bodies that end in 3!."""
    while message.body.endswith(b"3!"):
        pass


def stuck_in_c(message: Message) -> None:
    """Wait for a minute where no exception reaches."""
    if message.body.endswith(b"3!"):
        time.sleep(60)


def die(message: Message) -> None:
    """Take the process down for bodies that end in 3!."""
    if message.body.endswith(b"3!"):
        os.kill(os.getpid(), signal.SIGKILL)


def die_beside_a_fork(message: Message) -> None:
    """Take the process down for bodies that end in 3!, and leave one that it has started."""
    if message.body.endswith(b"3!") and os.fork() == 0:
        os.closerange(0, 3)
        time.sleep(20)
        os._exit(0)
    die(message)


def say_where(message: Message) -> None:
    """Log the process that this runs in, and take TRIAL_SECONDS."""
    logs.event("ran", process=os.getpid())
    slow(message)


def fail_at_first(message: Message) -> None:
    """Fail a message that has not been through the retry queue twice."""
    if message.headers.get("x-retries", 0) < 2:
        raise ValueError("not yet")


def spoil(message: Message) -> None:
    """Log what came, replace the body, and fail at first."""
    logs.event("came", price=message.headers["price"], body=message.body.decode())
    message.body = None  # type: ignore[assignment]
    fail_at_first(message)


def read_headers(message: Message) -> None:
    """Look at the headers."""
    assert "none" not in message.headers


def generated(_message: Message) -> Iterator[None]:
    """Never run: nothing iterates over it."""
    yield


class Shop:
    """Be a class, which is no handler."""


def takes_nothing() -> None:
    """Take no message."""


def measure(message: Message) -> None:
    """Say how many bytes it has."""
    logs.event("measured", size=len(message.body))


def tell_its_trace(message: Message) -> None:
    """Log which trace the message is of, and a line that says nothing of it."""
    logs.event("traced", of_message=logs.message_fields(message).get("trace_id"))
    logging.getLogger("user").warning("plain")


def reject(_message: Message) -> None:
    """Refuse everything for good."""
    raise Reject("nothing is wanted")


def two_of_them(message: Message, count: int) -> None:
    """Take more than there is."""


def named_only(*, message: Message) -> None:
    """Take it by its name only."""


def takes_a_tuple(messages: tuple[Message, ...]) -> None:
    """Take many in another way."""


async def nothing_async(_message: Message) -> None:
    """Handle at once, on the event loop."""


def publish_twice(message: Message) -> None:
    """Publish to the dead-letter queue, and then fail to publish to a missing one."""
    publish(message, f"{message.routing_key}.dead")
    publish(message, "no-such-queue")
