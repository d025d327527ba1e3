"""What a handler returns is awaited, or told as a mistake."""

from __future__ import annotations

import asyncio
import functools
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from multiprocessing.pool import ThreadPool
from typing import Any

import pytest

from tests.apps.conftest import WorkerHarness
from tests.support.waiting import wait_until
from workers import HandlerTimeout, Message, PartialBatchFailure, Reject
from workers.consume.deadline import Completion
from workers.testing import consume

ran: list[bytes] = []


@pytest.fixture(autouse=True)
def _nothing_ran() -> None:
    ran.clear()


async def handle(message: Message) -> None:
    """Note the message after a moment."""
    await asyncio.sleep(0)
    ran.append(message.body)


def logged(function: Callable[[Message], Awaitable[None]]) -> Callable[[Message], Awaitable[None]]:
    """Decorate as people do who do not think of `async`."""

    @functools.wraps(function)
    def wrapper(message: Message) -> Awaitable[None]:
        return function(message)

    return wrapper


class Called:
    """An object with an async call."""

    async def __call__(self, message: Message) -> None:
        """Handle."""
        await handle(message)


async def with_more(_more: int, message: Message) -> None:
    """Take more than a message."""
    await handle(message)


def slowly(message: Message) -> None:
    """Take a moment."""
    time.sleep(0.05)
    ran.append(message.body)


def submit(message: Message) -> Future[None]:
    """Leave it to a thread."""
    return pool.submit(slowly, message)


pool = ThreadPoolExecutor(1)


def apply_async(message: Message) -> object:
    """Leave it to a pool of multiprocessing."""
    with closing(ThreadPool(1)) as threads:
        return threads.apply_async(slowly, [message])


async def forgetful(message: Message) -> Awaitable[None]:
    """Leave out an `await`."""
    return handle(message)


@pytest.mark.parametrize(
    "handler",
    [
        handle,
        logged(handle),
        Called(),
        functools.partial(with_more, 1),
        lambda message: handle(message),
        submit,
        forgetful,
        lambda message: [handle(message)],
        lambda message: (submit(message), None)[:1],
        lambda message: ["booked", (None, handle(message))],
        apply_async,
    ],
)
def test_what_can_be_awaited_is_done_before_its_message_is_acknowledged(handler: Any) -> None:
    assert [m.body for m in consume(handler, ["one"]).acked] == ran == [b"one"]


def test_many_run_at_the_same_time_on_one_thread() -> None:
    threads, together, most = set(), 0, 0

    async def slow(_message: Message) -> None:
        nonlocal together, most
        threads.add(threading.get_ident())
        together += 1
        most = max(most, together)
        await asyncio.sleep(0.3)
        together -= 1

    assert len(consume(slow, ["x"] * 30, prefetch=10).acked) == 30
    assert (len(threads), most) == (1, 10)


async def exits(_message: Message) -> None:
    """Exit where asyncio lets it out of its loop."""
    asyncio.get_running_loop().create_task(leave())
    await asyncio.sleep(0.01)
    sys.exit(1)


async def leave() -> None:
    """Exit."""
    sys.exit(2)


async def cancelled(_message: Message) -> None:
    """Raise what is no Exception."""
    raise asyncio.CancelledError


@pytest.mark.parametrize("handler", [exits, cancelled])
def test_an_exit_fails_its_message_and_not_the_loop(handler: Any) -> None:
    [fate] = consume(handler, ["x"], delivery_limit=2).results
    assert len(fate.attempts) == 3


def test_a_task_is_cancelled_when_its_time_is_over() -> None:
    ended = []

    async def forever(_message: Message) -> None:
        try:
            await asyncio.sleep(60)
        finally:
            ended.append(True)

    [fate] = consume(forever, ["x"], delivery_limit=0, handler_timeout=0.1).results
    assert isinstance(fate.attempts[0].error, HandlerTimeout)
    assert ended == [True]


def test_an_event_loop_that_a_handler_blocks_is_known() -> None:
    completion, release = Completion(0.05), threading.Event()

    async def blocking(_message: Message) -> None:
        release.wait(30)

    thread = threading.Thread(target=completion.over(blocking), args=(None,))
    thread.start()
    wait_until(lambda: completion.enforce(time.monotonic()), 20)
    release.set()
    thread.join()
    assert completion.enforce(time.monotonic()) is None
    completion.close()


def test_a_batch_may_be_async_and_fail_in_part() -> None:
    async def batch(messages: list[Message]) -> None:
        await asyncio.sleep(0)
        raise PartialBatchFailure({messages[0]: Reject("no")})

    assert len(consume(batch, ["a", "b", "c"], batch=3, prefetch=3).dead) >= 1


def generated(_message: Message) -> Iterator[int]:
    """Do nothing until somebody iterates."""
    yield 1


@pytest.mark.parametrize(
    ("handler", "kind"),
    [
        (lambda message: generated(message), "generator"),
        (lambda message: map(slowly, [message]), "map"),
    ],
)
def test_what_would_never_run_is_told(handler: Any, kind: str) -> None:
    [fate] = consume(handler, ["x"], delivery_limit=0).results
    assert f"returned a {kind}" in str(fate.attempts[0].error)


@pytest.mark.needs("broker")
@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_a_worker_awaits_its_handler(harness: WorkerHarness, pool: str) -> None:
    produced = harness.produce(60)
    consumer = harness.start("consume", handler="trial:asleep", seconds=0.1, count=60, pool=pool)
    assert consumer.exit_code() == 0
    assert consumer.handled == dict.fromkeys(produced, 1)
