"""Plain pika clients for the migration drill. They run in a pod, and know nothing of this chart.

The script takes a function's name and a JSON list of its arguments, and prints the result as JSON.
"""

import json
import socket
import sys
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import islice
from pathlib import Path
from time import sleep
from typing import Any

import pika
from pika.exceptions import AMQPError

OLD, HEADLESS, NEW = "old-rabbitmq", "old-rabbitmq-headless", "new-rabbitmq-workers-broker"
LIVE, IDLE, RETRY = "orders", "invoices", "orders.retry"
# How long a retry waits. The retries must still be waiting after the producers have switched to the
# new broker, even on a busy machine.
RETRY_SECONDS = 270
ARGUMENTS: dict[str, dict[str, Any]] = {
    LIVE: {"x-dead-letter-exchange": "retry", "x-dead-letter-routing-key": "order.placed"},
    IDLE: {},
    RETRY: {"x-dead-letter-exchange": "shop", "x-message-ttl": RETRY_SECONDS * 1000},
}
# Each queue's exchange and routing key. An expired retry keeps its key, which routes it back to the
# live queue.
ROUTES = {
    LIVE: ("shop", "order.placed"),
    IDLE: ("shop", "invoice.sent"),
    RETRY: ("retry", "order.placed"),
}
PASSWORD = "s3/c#r?e@t%"
SIGNALS = Path("/dev/shm")  # noqa: S108 - private to the pod
Arrival = tuple[int, str]
"""A message's number, and its origin: a queue's backlog, or a connection of the producer."""


@contextmanager
def connected(host: str, queue: str) -> Iterator[Any]:
    """Yield a channel, after declaring the queue as most clients do: without a type."""
    parameters = pika.ConnectionParameters(
        host, credentials=pika.PlainCredentials("user", PASSWORD)
    )
    with pika.BlockingConnection(parameters) as opened:
        channel = opened.channel()
        channel.queue_declare(queue, durable=True, arguments=ARGUMENTS[queue])
        yield channel


def declare_routes() -> None:
    for queue, (exchange, key) in ROUTES.items():
        with connected(OLD, queue) as channel:
            channel.exchange_declare(exchange, durable=True)
            channel.queue_bind(queue, exchange, key)


def publish(channel: Any, queue: str, number: int, origin: str) -> None:
    properties = pika.BasicProperties(message_id=str(number), app_id=origin, delivery_mode=2)
    channel.basic_publish(*ROUTES[queue], bytes(200), properties)


def arrival(properties: Any) -> Arrival:
    return int(properties.message_id), properties.app_id


def depth(channel: Any, queue: str) -> int:
    return int(channel.queue_declare(queue, passive=True).method.message_count)


def fill(host: str, queue: str, count: int) -> None:
    with connected(host, queue) as channel:
        channel.confirm_delivery()
        for number in range(count):
            publish(channel, queue, number, origin=queue)


def waiting(host: str, *queues: str) -> int:
    with connected(host, LIVE) as channel:
        return sum(depth(channel, queue) for queue in queues)


def take(host: str, queue: str) -> list[Arrival]:
    with connected(host, queue) as channel:
        count = depth(channel, queue)
        deliveries = islice(channel.consume(queue, auto_ack=True), count)
        return [arrival(properties) for _, properties, _ in deliveries]


def traffic(first: int) -> tuple[int, list[Arrival]]:
    """Publish and consume until the signal "stop"; return the next number, and all that arrived."""
    with ThreadPoolExecutor() as pool:
        producer = pool.submit(produce, first)
        arrived = list(consume(producer))
    return producer.result(), arrived


def produce(number: int) -> int:
    """Publish to the old broker's host name until the signal "stop". Return the next number.

    After a lost connection, reconnect and send the unconfirmed message again.
    """
    again, connection = False, 0
    while True:
        with suppress(AMQPError), connected(OLD, LIVE) as channel:
            channel.confirm_delivery()
            while again or not (SIGNALS / "stop").exists():
                publish(channel, LIVE, number, origin=str(connection))
                number, again = number + 1, False
                sleep(0.05)
            return number
        again, connection = True, connection + 1


def consume(producer: Future[int]) -> Iterator[Arrival]:
    """Consume slowly from the old broker, then after the signal "switch" from the new one."""
    for host in (OLD, NEW):
        with connected(host, LIVE) as channel:
            channel.basic_qos(prefetch_count=100)
            for method, properties, _ in channel.consume(LIVE, inactivity_timeout=1):
                if method:
                    yield arrival(properties)
                    channel.basic_ack(method.delivery_tag)
                elif producer.done() and not depth(channel, LIVE):
                    return
                if host == OLD:
                    if (SIGNALS / "switch").exists():
                        break
                    sleep(0.05)


def address(host: str) -> str | None:
    with suppress(OSError):
        return socket.gethostbyname(host)
    return None


def signal(name: str) -> None:
    (SIGNALS / name).touch()


if __name__ == "__main__":
    print(json.dumps(globals()[sys.argv[1]](*json.loads(sys.argv[2]))))
