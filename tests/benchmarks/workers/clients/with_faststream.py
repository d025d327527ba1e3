"""FastStream without its log, which would cost a line for each message."""

import asyncio

from clients.callers import in_tasks
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order
from faststream import AckPolicy
from faststream.rabbit import Channel, QueueType, RabbitBroker, RabbitQueue


def _broker() -> RabbitBroker:
    channel = Channel(prefetch_count=PREFETCH, publisher_confirms=True, on_return_raises=True)
    return RabbitBroker(URL, default_channel=channel, logger=None)


def publish(callers: int) -> None:
    """Publish from `callers` asyncio tasks, which await every confirm."""

    async def main() -> None:
        broker = _broker()
        await broker.connect()
        await in_tasks(callers, lambda: broker.publish(ORDER, QUEUE, persist=True, mandatory=True))

    asyncio.run(main())


def consume(waits: int) -> None:
    """Consume with an async handler, because a synchronous one would cost a thread switch."""
    broker = _broker()
    queue = RabbitQueue(QUEUE, queue_type=QueueType.QUORUM, durable=True)

    @broker.subscriber(queue, ack_policy=AckPolicy.REJECT_ON_ERROR)
    async def handle(order: Order) -> None:  # noqa: ARG001 - FastStream calls by the signature
        if waits:
            await asyncio.sleep(WAIT)
        METER.count()

    async def main() -> None:
        await broker.start()
        await asyncio.Future()

    asyncio.run(main())
