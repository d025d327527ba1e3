"""The clients of a broker that is migrated. They run in a pod, and know nothing of this chart.

The arguments are a function's name and its arguments in JSON. The result is printed as JSON.
"""

from __future__ import annotations

import json
import os
import socket
import subprocess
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
LIVE, *IDLE = QUEUES = ("orders", "invoices", "mails")
PASSWORD = "s3cret"
SIGNALS = Path("/dev/shm")  # noqa: S108 - the pod's own
Arrival = tuple[int, str, bool]
"""A message's number, its producer's connection, and whether it is marked as a repeat."""


@contextmanager
def connected(host: str, queue: str) -> Iterator[Any]:
    """Give a channel, and declare the queue as most clients do: without a type."""
    with pika.BlockingConnection(pika.URLParameters(f"amqp://user:{PASSWORD}@{host}")) as opened:
        channel = opened.channel()
        channel.queue_declare(queue, durable=True)
        yield channel


def publish(
    channel: Any, queue: str, number: int, connection: str = "0", again: bool = False
) -> None:
    properties = pika.BasicProperties(
        message_id=str(number),
        app_id=connection,
        delivery_mode=2,
        headers={"x-republished": True} if again else None,
    )
    channel.basic_publish("", queue, bytes(200), properties)


def arrival(method: Any, properties: Any) -> Arrival:
    is_marked = method.redelivered or "x-republished" in (properties.headers or {})
    return int(properties.message_id), properties.app_id, is_marked


def depth(channel: Any, queue: str) -> int:
    return int(channel.queue_declare(queue, passive=True).method.message_count)


def fill(host: str, queues: list[str], count: int) -> None:
    for queue in queues:
        with connected(host, queue) as channel:
            for number in range(count):
                publish(channel, queue, number)
            while depth(channel, queue) < count:
                sleep(0.05)


def waiting(host: str) -> int:
    with connected(host, LIVE) as channel:
        return sum(depth(channel, queue) for queue in QUEUES)


def take(host: str, queue: str) -> list[Arrival]:
    with connected(host, queue) as channel:
        count = depth(channel, queue)
        deliveries = islice(channel.consume(queue, auto_ack=True), count)
        return [arrival(method, properties) for method, properties, _ in deliveries]


def kill_moves(times: int) -> None:
    """Start a move so many times, and kill it a little later each time."""
    command = ["workers", "move", f"--from=amqp://user@{HEADLESS}", f"--to=amqp://user@{NEW}"]
    with connected(NEW, LIVE) as channel:
        for point in range(times):
            queue = IDLE[point % 2]
            goal = depth(channel, queue) + 1 + 170 * point
            with subprocess.Popen(command, env={**os.environ, "MQ_PASSWORD": PASSWORD}) as move:
                while depth(channel, queue) < goal:
                    assert move.poll() is None
                move.kill()


def traffic(first: int) -> tuple[int, list[Arrival]]:
    """Publish and consume until the signal "stop"; return the next number, and all that arrived."""
    with ThreadPoolExecutor() as pool:
        producer = pool.submit(produce, first)
        arrived = list(consume(producer))
    return producer.result(), arrived


def produce(number: int) -> int:
    """Publish under the old name all along, and repeat what wasn't confirmed."""
    again, connection = False, 0
    while True:
        with suppress(AMQPError), connected(OLD, LIVE) as channel:
            channel.confirm_delivery()
            while again or not (SIGNALS / "stop").exists():
                publish(channel, LIVE, number, str(connection), again)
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
                    yield arrival(method, properties)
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
