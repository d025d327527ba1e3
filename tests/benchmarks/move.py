"""`workers move` beside RabbitMQ's shovel, between the same two brokers and the same queues.

Both acknowledge after the confirm and use their default windows. The time runs from the start of
the command, or the creation of the first shovel, until the target has every message.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from statistics import median
from time import monotonic, sleep

from pika import BasicProperties

from tests.support.broker import Broker

ROUNDS = 3
BODY = bytes(1000)
CASES = {
    "3 long queues": (3, 10_000, "quorum"),
    "100 short queues": (100, 10, "classic"),
}
"""Queues, messages in each, and their type on the target. On the source they are classic."""


class ShovelBroker(Broker):
    """A broker with the shovel plugin."""

    plugins = ("rabbitmq_management", "rabbitmq_shovel")


def wait_for_depth(broker: Broker, queues: Sequence[str], depth: int) -> None:
    """Wait until each queue has exactly so many messages."""
    deadline = monotonic() + 600
    with broker.channel() as channel:
        for queue in queues:
            while channel.queue_declare(queue, passive=True).method.message_count != depth:
                assert monotonic() < deadline, f"{queue} never had {depth} messages"
                sleep(0.05)


def move(old: Broker, new: Broker, queues: Sequence[str], depth: int) -> float:
    """Return the seconds that `workers move` takes."""
    command = [str(Path(sys.executable).with_name("workers")), "move"]
    command += ["--from", old.url(), "--to", new.url()]
    command += ["--management", f"http://{old.address}:{old.management_port}"]
    began = monotonic()
    subprocess.run(command, check=True, capture_output=True)
    wait_for_depth(new, queues, depth)
    return monotonic() - began


def shovel(old: Broker, new: Broker, queues: Sequence[str], depth: int) -> float:
    """Return the seconds that one shovel per queue takes, running on the target."""
    began = monotonic()
    for queue in queues:
        value = {
            "src-uri": old.url(),
            "src-queue": queue,
            "dest-uri": "amqp://",
            "dest-queue": queue,
        }
        new._change("PUT", f"parameters/shovel/%2F/{queue}", {"value": value})
    wait_for_depth(new, queues, depth)
    seconds = monotonic() - began
    for queue in queues:
        new._change("DELETE", f"parameters/shovel/%2F/{queue}")
    return seconds


def measure(old: Broker, new: Broker, count: int, depth: int, kind: str) -> dict[str, float]:
    """Return the median messages per second of both, in interleaved rounds, and their ratio."""
    queues = [f"{kind}-{number}" for number in range(count)]
    for queue in queues:
        old.declare(queue)
        new.declare(queue, x_queue_type=kind)
    rates: dict[str, list[float]] = {"move": [], "shovel": []}
    for contestant in [move, shovel] * ROUNDS:
        with old.channel() as source, new.channel() as target:
            for queue in queues:
                source.queue_purge(queue)
                target.queue_purge(queue)
                for _ in range(depth):
                    source.basic_publish("", queue, BODY, BasicProperties(delivery_mode=2))
            wait_for_depth(old, queues, depth)
        rates[contestant.__name__].append(count * depth / contestant(old, new, queues, depth))
    for queue in queues:
        old.delete(queue)
    ours, theirs = median(rates["move"]), median(rates["shovel"])
    return {"move": round(ours), "shovel": round(theirs), "ratio": round(ours / theirs, 2)}


def main() -> None:
    """Print a line per case, then all figures as JSON."""
    figures = {}
    with Broker() as old, ShovelBroker() as new:
        for name, case in CASES.items():
            figures[name] = measure(old, new, *case)
            line = "{move:,} messages/s, {ratio} times the shovel's {shovel:,}"
            print(f"{name}: {line.format(**figures[name])}", flush=True)
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
