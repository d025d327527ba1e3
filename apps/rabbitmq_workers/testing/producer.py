"""Runs a source in a test, with the reader of the real producer."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterable, Awaitable, Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from functools import partial

from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.consume.runners.event_loop import EventLoop, finish_in_time
from rabbitmq_workers.consume.runners.timeouts import Watch, current_watch
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.message import Body
from rabbitmq_workers.produce.async_source import Publish, read_async_source, run_on_loop
from rabbitmq_workers.produce.reader import SourceReader
from rabbitmq_workers.produce.source import open_source
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry.metrics import Status
from rabbitmq_workers.testing.caller import (
    BorrowedLoop,
    find_django_bridge,
    find_running_loop,
    limit,
)

Source = Callable[[], Iterable[object] | AsyncIterable[object]]


def run_source(
    source: Source, queue: str, count: int, *, sender: Sender, loop: EventLoop, timeout: float
) -> None:
    """Publish a source in this thread. Raises TimeoutError if it still runs after `timeout`."""
    name = loader.name(source)
    settings = ProducerSettings(queue=queue, count=count, rate=0)
    status = Status()
    status.connected = True
    reader = SourceReader(open_source(source, name), settings, sender, Drain(0), status)

    watch = Watch(timeout, name)
    run = limit(reader.run, timeout, watch, cancels_task=True)
    try:
        run(partial(_run_async_source, loop, watch))
    except HandlerTimeout as error:
        raise TimeoutError(
            f"The source {name!r} didn't end within {timeout:g} s. If the source is endless, pass"
            " count to produce(), and make the source yield [] while it waits. Otherwise, pass a"
            " higher timeout to MemoryBroker."
        ).with_traceback(error.__traceback__) from None


def _run_async_source(
    loop: EventLoop, watch: Watch, items: AsyncGenerator[Body], publish: Publish
) -> bool:
    """Run an async source where it shares the test's fixtures: on its loop, or in its thread."""
    bridge = find_django_bridge(loop)
    has_ended = False

    def in_thread(work: Callable[[], bool]) -> Awaitable[bool]:
        return bridge.sync_to_async(work)() if bridge else asyncio.to_thread(work)

    async def read() -> None:
        nonlocal has_ended
        current_watch.set(watch)
        has_ended = bool(await finish_in_time(read_async_source(items, publish, in_thread)))

    if find_running_loop():  # An async test has called `produce`, which blocks the test's loop.
        with ThreadPoolExecutor(1) as pool:
            pool.submit(copy_context().run, asyncio.run, read()).result()
    elif bridge:
        bridge.async_to_sync(read)()
    elif isinstance(loop, BorrowedLoop):
        loop.run(read())
    else:
        run_on_loop(read())
    return has_ended
