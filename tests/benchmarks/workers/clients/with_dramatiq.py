"""Dramatiq on pika's blocking connection, with confirms on. They are off by default."""

import os
from time import sleep
from typing import Any

from clients.callers import in_threads
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order

THREADS = 100


def _actor(waits: int) -> tuple[Any, Any]:
    os.environ["dramatiq_queue_prefetch"] = str(PREFETCH)  # noqa: SIM112 - its own spelling
    import dramatiq
    from dramatiq.brokers.rabbitmq import RabbitmqBroker

    broker = RabbitmqBroker(url=URL, confirm_delivery=True)
    dramatiq.set_broker(broker)

    def handle(order: dict[str, Any]) -> None:
        Order.model_validate(order)
        if waits:
            sleep(WAIT)
        METER.count()

    return broker, dramatiq.actor(handle, queue_name=QUEUE, actor_name="handle")


def publish(callers: int) -> None:
    """Publish from `callers` threads. Each has a connection, and waits for every confirm."""
    broker, actor = _actor(0)
    broker.declare_queue(QUEUE, ensure=True)
    in_threads(callers, lambda: actor.send(ORDER.model_dump()))


def consume(waits: int) -> None:
    """Run a worker as each process of the `dramatiq` command does.

    The actor is synchronous, because an async actor would occupy a thread too.
    """
    import dramatiq

    broker, _ = _actor(waits)
    dramatiq.Worker(broker, worker_threads=THREADS if waits else 1).start()
    while True:
        sleep(60)
