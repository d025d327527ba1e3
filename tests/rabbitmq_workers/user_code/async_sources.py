"""Async sources for the tests."""

import asyncio
import os
from itertools import count
from pathlib import Path

import anyio


def note(text):
    Path(os.environ["TRIAL_NOTED"]).write_text(text)


async def outbox():
    """Yield lists forever, inside a TaskGroup, which must be left in the task that entered it."""
    marked = 0
    try:
        async with asyncio.TaskGroup():
            for first in count(1, 100):
                yield [str(number) for number in range(first, first + 100)]
                await asyncio.sleep(0)
                marked += 100
                note(str(marked))
    finally:
        await asyncio.sleep(0)
        note(f"{marked} closed")


async def in_anyio_group():
    async with anyio.create_task_group():
        while True:
            yield "one"


async def keeps_alive():
    async def ping():
        while True:
            print('{"event": "ping"}', flush=True)
            await asyncio.sleep(0.02)

    _pinging = asyncio.create_task(ping())  # noqa: RUF006
    yield "one"
    note("resumed")


async def times_out():
    try:
        async with asyncio.timeout(0):
            yield ["one", "two"]
    except TimeoutError:
        yield "late"


async def breaks():
    yield "one"
    raise ValueError("row 2 is spoilt")


async def loses_a_task():
    async def fetch():
        raise OSError("no database")

    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(fetch())
        while True:
            yield "one"


async def yields_a_number():
    yield "one"
    yield 2
