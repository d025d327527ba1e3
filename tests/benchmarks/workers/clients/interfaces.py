"""Each of our ways to send or handle a message, as a user would write it."""

import asyncio
import os
from collections.abc import Iterator

from clients.payload import ORDER, Order, large_bodies

import rabbitmq_workers
from rabbitmq_workers import App, Reject

QUEUE = os.environ["BENCH_QUEUE"]
LIST_LENGTH = 500


def publish(count: int) -> None:
    for _ in range(count):
        rabbitmq_workers.publish(ORDER, QUEUE)


def send(count: int) -> None:
    task = App().task(QUEUE)(handle)
    for _ in range(count):
        task.send(ORDER)


def publish_async(count: int) -> None:
    async def in_a_loop() -> None:
        for _ in range(count):
            await rabbitmq_workers.publish_async(ORDER, QUEUE)

    asyncio.run(in_a_loop())


def gather(count: int) -> None:
    async def all_at_once() -> None:
        calls = (rabbitmq_workers.publish_async(ORDER, QUEUE, timeout=60) for _ in range(count))
        await asyncio.gather(*calls)

    asyncio.run(all_at_once())


def publish_many(count: int) -> None:
    rabbitmq_workers.publish_many([ORDER] * count, QUEUE)


def publish_many_async(count: int) -> None:
    asyncio.run(rabbitmq_workers.publish_many_async([ORDER] * count, QUEUE))


def message(count: int) -> None:
    task = App().task(QUEUE)(handle)
    rabbitmq_workers.publish_many([task.message(ORDER) for _ in range(count)], QUEUE)


def publish_large(count: int) -> None:
    rabbitmq_workers.publish_many(large_bodies(count), QUEUE)


def source() -> Iterator[Order]:
    while True:
        yield ORDER


def source_of_lists() -> Iterator[list[Order]]:
    while True:
        yield [ORDER] * LIST_LENGTH


def handle(order: Order) -> None:
    pass


async def handle_async(order: Order) -> None:
    pass


def handle_batch(orders: list[Order]) -> None:
    pass


def relay(order: Order) -> None:
    rabbitmq_workers.publish(order, f"{QUEUE}.next")


def reject(order: Order) -> None:
    raise Reject(f"No such order: {order.id}")


def in_memory(count: int) -> None:
    from rabbitmq_workers.testing import MemoryBroker  # A worker doesn't import it.

    app = App()
    app.consumer(QUEUE)(handle)
    with MemoryBroker(app) as broker:
        for _ in range(count):
            broker.publish(ORDER, QUEUE)
