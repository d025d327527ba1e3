"""Handlers that hold a file, and fail as their message says. Python's collector is off.

The message "count" logs how many files were opened, and which are still alive.
"""

import asyncio
import gc
import sys
import weakref
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated

import httpx
import requests
from outage import URL, read_file, upload
from pydantic import AfterValidator, BaseModel

from rabbitmq_workers import Reject, Retry, publish, publish_async
from rabbitmq_workers.telemetry import logs

gc.disable()
files = []


@dataclass(frozen=True)
class FrozenError(Exception):
    """Can't be hashed, and refuses a new `__traceback__`."""

    file: bytearray


def open_file(action):
    file = read_file(100)
    if action not in ("succeed", "count"):
        files.append((action, weakref.ref(file)))
    return file


def validate(action):
    if action == "validator":
        upload(open_file(action))
    return action


class Job(BaseModel):
    action: Annotated[str, AfterValidator(validate)]


def act(action, file):
    match action:
        case "upload":
            upload(file)
        case "reject" | "retry":
            try:
                upload(file)
            except Exception:
                raise (Reject if action == "reject" else Retry)("as told") from None
        case "session":
            session = requests.Session()
            session.mount("http://", requests.adapters.HTTPAdapter(max_retries=2))
            session.put(URL, data=file)
        case "thread":
            with ThreadPoolExecutor() as pool:
                future = pool.submit(upload, file)
                future.result()
        case "frozen":
            raise FrozenError(file)
        case "exit":
            sys.exit(1)
        case "publish":
            publish({}, "no-such-queue")
        case "hang":
            while True:
                pass
        case "count":
            alive = [name for name, reference in files if reference() is not None]
            logs.event("counted", opened=sorted({name for name, _ in files}), alive=alive)


def plain(job: Job):
    file = open_file(job.action)
    act(job.action, file)


def batch(jobs: list[Job]):
    for job in jobs:
        plain(job)


async def awaited(job: Job):
    file = open_file(job.action)
    match job.action:
        case "httpx":
            async with httpx.AsyncClient() as client:
                await client.get(URL)
        case "group":
            async with asyncio.TaskGroup() as group:
                group.create_task(asyncio.to_thread(upload, file))
        case "publish":
            await publish_async({}, "no-such-queue")
        case "hang":
            await asyncio.Event().wait()
        case _:
            act(job.action, file)


def wrapped(job: Job):
    return awaited(job)


def task(action: str):
    plain(Job(action=action))


def suppressing():
    """A message context that swallows errors."""
    with suppress(Exception):
        yield
