"""Async handlers, and awaitables that handlers return."""

import asyncio
import functools
import gc
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from multiprocessing.pool import ThreadPool
from typing import Any

import pytest

from rabbitmq_workers import Message, Reject
from tests.rabbitmq_workers.fake_queue import consume

ran: list[bytes] = []


@pytest.fixture(autouse=True)
def _nothing_ran() -> None:
    ran.clear()


async def handle(message: Message) -> None:
    """Yield to the event loop, and then record the message's body."""
    await asyncio.sleep(0)
    ran.append(message.body)


def logged(function: Callable[[Message], Awaitable[None]]) -> Callable[[Message], Awaitable[None]]:
    """Wrap an async function in a synchronous wrapper, as many decorators do."""

    @functools.wraps(function)
    def wrapper(message: Message) -> Awaitable[None]:
        return function(message)

    return wrapper


class Called:
    """An object with an async call."""

    async def __call__(self, message: Message) -> None:
        await handle(message)


async def with_more(_more: int, message: Message) -> None:
    """Handle a message, with an extra parameter before it."""
    await handle(message)


def slowly(_message: Message) -> None:
    """Block for 50 ms."""
    time.sleep(0.05)


def submit(message: Message) -> Future[None]:
    """Hand the message to a thread, and return the unfinished Future."""
    return pool.submit(slowly, message)


pool = ThreadPoolExecutor(1)


def apply_async(message: Message) -> object:
    """Hand the message to a multiprocessing pool, and return the unfinished result."""
    with closing(ThreadPool(1)) as threads:
        return threads.apply_async(slowly, [message])


async def forgetful(message: Message) -> Awaitable[None]:
    """Return a coroutine without awaiting it."""
    return handle(message)


@pytest.mark.parametrize(
    "handler",
    [
        handle,
        logged(handle),
        Called(),
        functools.partial(with_more, 1),
        lambda message: handle(message),
    ],
)
def test_awaitable_completes_before_message_is_acked(handler: Any) -> None:
    assert [m.body for m in consume(handler, ["one"]).acked] == ran == [b"one"]


def test_async_handlers_run_concurrently_on_one_thread() -> None:
    threads, together, most = set(), 0, 0

    async def slow(_message: Message) -> None:
        nonlocal together, most
        threads.add(threading.get_ident())
        together += 1
        most = max(most, together)
        await asyncio.sleep(0.3)
        together -= 1

    assert len(consume(slow, ["x"] * 30, concurrency=10).acked) == 30
    assert (len(threads), most) == (1, 10)


async def exits(_message: Message) -> None:
    """Call sys.exit here and in another task, where SystemExit escapes from the event loop."""
    asyncio.get_running_loop().create_task(leave())
    await asyncio.sleep(0.01)
    sys.exit(1)


async def leave() -> None:
    sys.exit(2)


async def cancelled(_message: Message) -> None:
    """Raise CancelledError, which is not a subclass of Exception."""
    raise asyncio.CancelledError


@pytest.mark.parametrize("handler", [exits, cancelled])
def test_exit_or_cancellation_fails_message_but_not_event_loop(handler: Any) -> None:
    [history] = consume(handler, ["x"], retries=2).results
    assert len(history.attempts) == 3


def test_async_handler_is_cancelled_on_timeout() -> None:
    ended = []

    async def forever(_message: Message) -> None:
        try:
            await asyncio.sleep(60)
        finally:
            await asyncio.sleep(0.05)  # A second cancellation would interrupt this cleanup.
            ended.append(True)

    [history] = consume(forever, ["x"], retries=0, timeout=0.1).results
    assert history.dead is not None
    assert history.dead.headers["x-exception-type"] == "HandlerTimeout"
    assert ended == [True]


def test_async_batch_that_fails_runs_again_one_message_at_a_time() -> None:
    async def batch(bodies: list[str]) -> None:
        await asyncio.sleep(0)
        if "a" in bodies:
            raise Reject("no")

    consumed = consume(batch, ["a", "b", "c"], batch=3, prefetch=3)
    assert [each.acked for each in consumed.results] == [False, True, True]


def test_async_handlers_run_as_tasks_without_a_thread_each() -> None:
    before, counts = threading.active_count(), []
    together = asyncio.Barrier(100)

    async def meet(_message: Message) -> None:
        await together.wait()
        counts.append(threading.active_count())

    assert len(consume(meet, ["x"] * 100).acked) == 100
    assert max(counts) <= before + 1  # the event loop


def test_plain_handler_that_returns_an_awaitable_keeps_its_concurrency() -> None:
    running: list[Message] = []

    async def alone(message: Message) -> None:
        running.append(message)
        await asyncio.sleep(0.002)
        assert running.pop() is message
        assert not running

    assert len(consume(lambda message: alone(message), ["x"] * 20, retries=0).acked) == 20


def test_handler_that_cancels_all_tasks_runs_once_per_message() -> None:
    async def cancel(message: Message) -> None:
        ran.append(message.body)
        for task in asyncio.all_tasks():
            task.cancel()

    assert len(consume(cancel, ["a", "b", "c"]).acked) == len(ran) == 3


def generated(_message: Message) -> Iterator[int]:
    """Yield a value, so that calling this handler runs none of its code."""
    yield 1


@pytest.mark.filterwarnings("ignore:coroutine 'handle' was never awaited")
@pytest.mark.parametrize(
    "handler",
    [
        submit,
        forgetful,
        lambda message: [handle(message)],
        lambda message: (submit(message), None)[:1],
        lambda message: ["booked", (None, handle(message))],
        apply_async,
        lambda message: generated(message),
        lambda message: map(slowly, [message]),
    ],
)
def test_handler_that_returns_unfinished_work_is_rolled_back_and_fails(handler: Any) -> None:
    commits = []

    def transaction() -> Iterator[None]:
        yield
        commits.append(True)

    for context in (None, transaction):
        [history] = consume(handler, ["x"], retries=0, message_context=context).results
        assert history.dead is not None
        assert "returned unfinished work" in history.dead.headers["x-exception-message"]
        assert not history.acked
    assert not commits

    gc.collect()  # Python warns of a never-awaited coroutine only when freeing it.


@pytest.mark.parametrize("result", ["booked", [1, (2, None)], {"id": 1}, iter([1])])
def test_handler_that_returns_plain_data_is_acked(result: object) -> None:
    assert consume(lambda _message: result, ["x"]).acked
