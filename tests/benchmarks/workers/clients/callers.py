"""Callers that each wait for a confirm before they publish again, as a web app's requests do."""

import asyncio
from collections.abc import Awaitable, Callable
from threading import Thread

from clients.meter import METER, fail


def in_threads(count: int, publish: Callable[[], object]) -> None:
    """Publish in a loop from `count` threads."""

    def caller() -> None:
        try:
            while True:
                publish()
                METER.count()
        except Exception as error:
            fail(error)

    for _ in range(count - 1):
        Thread(target=caller, daemon=True).start()
    caller()


async def in_tasks(count: int, publish: Callable[[], Awaitable[object]]) -> None:
    """Publish in a loop from `count` asyncio tasks."""

    async def caller() -> None:
        while True:
            await publish()
            METER.count()

    await asyncio.gather(*(caller() for _ in range(count)))
