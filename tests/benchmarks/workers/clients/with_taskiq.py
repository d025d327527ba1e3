"""Taskiq on aio-pika, acknowledging after the task and without a result."""

import asyncio
from typing import Any

from clients.callers import in_tasks
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order
from taskiq.acks import AcknowledgeType
from taskiq.receiver import Receiver
from taskiq_aio_pika import AioPikaBroker, Queue, QueueType


def _task(waits: int) -> tuple[Any, Any]:
    queues = [Queue(name=QUEUE, type=QueueType.QUORUM)]
    broker = AioPikaBroker(URL, qos=PREFETCH, task_queues=queues)

    @broker.task(task_name="handle")
    async def handle(order: Order) -> None:  # noqa: ARG001 - Taskiq validates by the signature
        if waits:
            await asyncio.sleep(WAIT)
        METER.count()

    return broker, handle


def publish(callers: int) -> None:
    """Publish from `callers` asyncio tasks, which await every confirm."""

    async def main() -> None:
        broker, task = _task(0)
        await broker.startup()
        await in_tasks(callers, lambda: task.kiq(ORDER))

    asyncio.run(main())


def consume(waits: int) -> None:
    """Consume as each process of `taskiq worker` does."""

    async def main() -> None:
        broker, _ = _task(waits)
        broker.is_worker_process = True
        receiver = Receiver(
            broker,
            max_async_tasks=PREFETCH,
            max_prefetch=PREFETCH,
            ack_type=AcknowledgeType.WHEN_EXECUTED,
        )
        await receiver.listen(asyncio.Event())

    asyncio.run(main())
