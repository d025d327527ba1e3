"""Handlers for the tests, loaded by the workers as any user's are."""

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
    """Succeed at once."""


def slow(_message: Message) -> None:
    """Sleep for TRIAL_SECONDS."""
    time.sleep(float(os.environ["TRIAL_SECONDS"]))


def have_another_program_take_long(_message: Message) -> None:
    """Start `sleep 60`, log both process ids, and wait for it."""
    program = subprocess.Popen(["sleep", "60"])
    logs.event("ran", processes=[os.getpid(), program.pid])
    program.wait()


def fork(_message: Message) -> None:
    """Use and close a multiprocessing pool, then fork a child that calls `sys.exit`."""
    with multiprocessing.get_context("fork").Pool(2) as pool:
        pool.map(abs, range(3))
        # A pool ends its processes with SIGTERM, and hangs if they catch it.
        logs.event("pooled", on_sigterm=repr(pool.apply(signal.getsignal, [signal.SIGTERM])))
    if os.fork() == 0:
        sys.exit(0)


def hold_up_all(_message: Message) -> None:
    """Hold the GIL for three seconds."""
    ctypes.PyDLL(None).sleep(3)


def leave_a_thread(_message: Message) -> None:
    """Start a non-daemon thread that outlives the worker's shutdown."""
    threading.Thread(target=time.sleep, args=(3600,), name="forever", daemon=False).start()


def fail_on_poison(message: Message) -> None:
    """Fail every attempt of a body that ends in `3!`."""
    if message.body.endswith(b"3!"):
        raise ValueError("cannot digest a 3")


def reject_poison(message: Message) -> None:
    """Reject bodies that end in `3!`."""
    if message.body.endswith(b"3!"):
        raise Reject("no threes")


def add_up(messages: list[Message]) -> None:
    """Log the size of the batch."""
    logs.event("batch", size=len(messages))


def fail_poison_of_many(messages: list[Message]) -> None:
    """Reject a batch with a body that ends in 3!, and fail one with a body that ends in 7!."""
    for message in messages:
        if message.body.endswith(b"3!"):
            raise Reject("no threes")
        if message.body.endswith(b"7!"):
            raise ValueError("cannot digest a 7")


def fail_all(_messages: list[Message]) -> None:
    """Fail every batch."""
    raise ValueError("none of it")


def wait_for_long(message: Message) -> None:
    """Loop forever in Python code, for bodies that end in `3!`."""
    while message.body.endswith(b"3!"):
        pass


def stuck_in_c(message: Message) -> None:
    """Sleep a minute in C code, which no timeout interrupts, for bodies that end in `3!`."""
    if message.body.endswith(b"3!"):
        time.sleep(60)


def die(message: Message) -> None:
    """Kill the process for bodies that end in `3!`."""
    if message.body.endswith(b"3!"):
        os.kill(os.getpid(), signal.SIGKILL)


def die_beside_a_fork(message: Message) -> None:
    """Like `die`, but first fork a child that outlives the process."""
    if message.body.endswith(b"3!") and os.fork() == 0:
        os.closerange(0, 3)
        time.sleep(20)
        os._exit(0)
    die(message)


def say_where(message: Message) -> None:
    """Log the process id, and sleep for TRIAL_SECONDS."""
    logs.event("ran", process=os.getpid())
    slow(message)


def fail_at_first(message: Message) -> None:
    """Fail the first two attempts of a message."""
    if message.headers.get("x-retries", 0) < 2:
        raise ValueError("not yet")


def spoil(message: Message) -> None:
    """Log the message, overwrite its body, and fail the first two attempts."""
    logs.event("came", price=message.headers["price"], body=message.body.decode())
    message.body = None
    fail_at_first(message)


def read_headers(message: Message) -> None:
    """Look at the headers."""
    assert "none" not in message.headers


def generated(_message: Message) -> Iterator[None]:
    """Never run: nothing iterates over it."""
    yield


class Shop:
    """An invalid handler: it is a class."""


def takes_nothing() -> None:
    """An invalid handler: it has no parameter."""


def measure(message: Message) -> None:
    """Log the size of the body."""
    logs.event("measured", size=len(message.body))


def tell_its_trace(message: Message) -> None:
    """Log the message's trace id, then a plain line that doesn't pass it explicitly."""
    logs.event("traced", of_message=logs.message_fields(message).get("trace_id"))
    logging.getLogger("user").warning("plain")


def reject(_message: Message) -> None:
    """Reject every message."""
    raise Reject("nothing is wanted")


def two_of_them(message: Message, count: int) -> None:
    """An invalid handler: it has a second required parameter."""


def named_only(*, message: Message) -> None:
    """An invalid handler: its parameter is keyword-only."""


def takes_a_tuple(messages: tuple[Message, ...]) -> None:
    """Take a tuple of messages, where a batch handler takes a list."""


async def nothing_async(_message: Message) -> None:
    """Succeed at once, on the event loop."""


def publish_twice(message: Message) -> None:
    """Publish to the dead-letter queue, and then fail to publish to a missing one."""
    publish(message, f"{message.routing_key}.dead")
    publish(message, "no-such-queue")


def upload_now_and_then(message: Message) -> None:
    """Fail the first attempt of every hundredth message, with a large file and an HTTP error."""
    import outage  # Late, because requests would slow down the start of every test's worker.

    if message.attempt == 1 and str(message.id).endswith("00"):
        outage.upload(outage.read_file())
