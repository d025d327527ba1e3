"""Our tasks, with metrics and health checks as in a pod."""

import asyncio
import os
import sys

from clients.callers import in_tasks, in_threads
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order

import rabbitmq_workers
from rabbitmq_workers.cli.main import main

TASK = "handle"

os.environ.update(MQ_URL=URL, MQ_HEALTH_PORT="0", MQ_INSPECT_QUEUE="false")  # as under the chart
app = rabbitmq_workers.App()


def at_once(order: Order) -> None:  # noqa: ARG001 - a task's arguments are validated
    METER.count()


async def waiting(order: Order) -> None:  # noqa: ARG001
    await asyncio.sleep(WAIT)
    METER.count()


def publish(callers: int) -> None:
    """Call `send` from threads."""
    task = app.task(QUEUE, type=TASK)(at_once)
    in_threads(callers, lambda: task.send(ORDER))


def publish_async(callers: int) -> None:
    """Call `send_async` from asyncio tasks."""
    task = app.task(QUEUE, type=TASK)(at_once)
    asyncio.run(in_tasks(callers, lambda: task.send_async(ORDER)))


def consume(waits: int) -> None:
    """Run `workers run`."""
    as_task = app.task(QUEUE, type=TASK, prefetch=PREFETCH, concurrency=PREFETCH if waits else 1)
    as_task(waiting if waits else at_once)
    sys.argv = ["workers", "run", f"{__name__}:app"]
    main()
