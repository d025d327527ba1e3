"""Sources and a handler that clean up like any Python program, in the folder TRIAL_FOLDER."""

import asyncio
import atexit
import os
import sqlite3
import time
from contextlib import contextmanager, suppress
from pathlib import Path

ROWS = 50
FOLDER = Path(os.environ["TRIAL_FOLDER"])

lines = (FOLDER / f"{os.getpid()}.txt").open("w")
database = sqlite3.connect(FOLDER / "shop.db")  # Only the main thread may use it.
database.execute("create table if not exists saved (step text)")

if os.environ.get("TRIAL_OWN_LOOP"):
    asyncio.set_event_loop(asyncio.new_event_loop())


def save(step):
    database.execute("insert into saved values (?)", [step])
    database.commit()


atexit.register(save, "atexit")


@contextmanager
def saving():
    try:
        yield
    finally:
        save("with")


def announce():
    print('{"event": "waiting"}', flush=True)


def sleeps():
    with saving():
        try:
            yield from map(str, range(ROWS))
            announce()
            time.sleep(3600)
        finally:
            save("finally")


async def awaits():
    with saving():
        try:
            for row in range(ROWS):
                yield str(row)
            announce()
            await asyncio.sleep(3600)
        finally:
            await asyncio.sleep(0.01)
            save("finally")


async def blocks_its_loop():
    with saving():
        try:
            async with asyncio.TaskGroup() as group:
                group.create_task(asyncio.sleep(3600))
                yield "one"
                announce()
                time.sleep(3600)
        finally:
            await asyncio.sleep(0.01)
            save("finally")


def swallows_the_stop():
    with suppress(BaseException):
        yield from sleeps()


def cleans_up_slowly():
    with saving():
        try:
            announce()
            while True:
                yield "one"
        finally:
            time.sleep(2)
            save("finally")


def fails_to_clean_up():
    try:
        yield from sleeps()
    finally:
        raise OSError("the disk is full")


async def fails_to_clean_up_async():
    try:
        yield "one"
        announce()
        await asyncio.sleep(3600)
    finally:
        raise OSError("the disk is full")


def hangs_in_its_cleanup():
    try:
        yield from sleeps()
    finally:
        print('{"event": "cleaning"}', flush=True)
        time.sleep(3600)


def writes():
    for row in range(ROWS):
        print(row, file=lines)
        yield str(row)


def write(body: bytes) -> None:
    print(body, file=lines)
