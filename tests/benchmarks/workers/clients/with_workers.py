"""Our public API, with metrics and health checks as in a pod."""

from __future__ import annotations

import asyncio
import os
import sys

from clients.callers import in_tasks, in_threads
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order

import rabbitmq_workers
from rabbitmq_workers.cli.main import main

os.environ.update(MQ_URL=URL, MQ_HEALTH_PORT="0")
app = rabbitmq_workers.App()


def publish(callers: int) -> None:
    """Call `publish` from threads."""
    in_threads(callers, lambda: rabbitmq_workers.publish(ORDER, QUEUE))


def publish_async(callers: int) -> None:
    """Call `publish_async` from tasks."""
    asyncio.run(in_tasks(callers, lambda: rabbitmq_workers.publish_async(ORDER, QUEUE)))


def consume(waits: int) -> None:
    """Run `workers run`."""

    def at_once(_order: Order) -> None:
        METER.count()

    async def waiting(_order: Order) -> None:
        await asyncio.sleep(WAIT)
        METER.count()

    concurrency = PREFETCH if waits else 1
    app.consumer(QUEUE, prefetch=PREFETCH, concurrency=concurrency)(waiting if waits else at_once)
    sys.argv = ["workers", "run", f"{__name__}:app"]
    main()
