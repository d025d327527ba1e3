"""Celery: acknowledging after the task, on a quorum queue."""

from time import sleep
from typing import Any

import celery
from clients.callers import in_threads
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT
from clients.payload import ORDER, Order
from kombu import Queue

TASK = "bench.handle"
THREADS = 100


def _app(threads: int = 1) -> Any:
    app = celery.Celery("bench", broker=URL.replace("amqp:", "pyamqp:", 1))
    arguments = {"x-queue-type": "quorum"}
    app.conf.update(
        broker_connection_retry_on_startup=True,
        broker_pool_limit=32,
        broker_transport_options={"confirm_publish": True},
        task_acks_late=True,
        task_default_queue=QUEUE,
        task_ignore_result=True,
        task_queues=[Queue(QUEUE, routing_key=QUEUE, exchange="", queue_arguments=arguments)],
        worker_enable_remote_control=False,
        worker_prefetch_multiplier=PREFETCH // threads,
        worker_redirect_stdouts=False,
    )
    return app


def publish(callers: int) -> None:
    """Publish from `callers` threads. Each has a connection, and waits for every confirm."""
    app = _app()
    in_threads(
        callers, lambda: app.send_task(TASK, (ORDER.model_dump(),), queue=QUEUE, mandatory=True)
    )


def consume(waits: int) -> None:
    """Run one worker process. With `waits`, use threads, because Celery has no async tasks."""
    threads = THREADS if waits else 1
    app = _app(threads)

    def handle(order: dict[str, Any]) -> None:
        Order.model_validate(order)
        if waits:
            sleep(WAIT)
        METER.count()

    app.task(handle, name=TASK, acks_late=True)
    pool = ["-P", "threads" if waits else "solo", "-c", str(threads)]
    without = ["--without-gossip", "--without-mingle", "--without-heartbeat"]
    app.worker_main(["worker", *pool, "-l", "ERROR", *without])
