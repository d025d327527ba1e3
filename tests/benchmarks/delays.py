"""Delayed messages on three brokers, through a killed leader: lost, early, late, and memory."""

from __future__ import annotations

import argparse
import json
import time
from typing import Any

from rabbitmq_workers import Message, Publisher, Publishing
from rabbitmq_workers.telemetry import logs
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.faults.broker_cluster import BrokerCluster, running
from tests.rabbitmq_workers.faults.network_namespaces import inside
from tests.rabbitmq_workers.worker_process import WorkerProcess

CHUNK = 2000
PATIENCE_SECONDS = 600
"""How long after its due time a message counts as lost."""


def record(messages: list[Message]) -> None:
    """Log how late each message is. Runs in the worker."""
    now = time.time()
    bodies = [json.loads(message.body) for message in messages]
    logs.event("arrived", late={body["number"]: now - body["due_at"] for body in bodies})


def publish(brokers: BrokerCluster, queue: str, count: int, delay: float) -> None:
    """Publish messages that each carry their own due time."""
    with Publisher(brokers.url) as publisher:
        for first in range(0, count, CHUNK):
            due_at = time.time() + delay
            messages = [
                Publishing({"number": number, "due_at": due_at}, delay=delay)
                for number in range(first, min(first + CHUNK, count))
            ]
            publisher.publish_many(messages, queue, timeout=120)


def memory_mib(brokers: BrokerCluster) -> list[int]:
    """Return each broker's memory use."""
    nodes = json.loads(brokers.members[0].ask("/api/nodes")[1])
    return [node.get("mem_used", 0) // 2**20 for node in nodes]


def arrivals(worker: WorkerProcess) -> list[tuple[str, float]]:
    """Return the number of each handled message, with how many seconds it was late."""
    return [arrival for line in worker.find("arrived") for arrival in line["late"].items()]


def measure(brokers: BrokerCluster, harness: WorkerHarness, count: int, delay: float) -> Any:
    """Publish, kill the leader of the delay queue and start it again, and wait for the messages."""
    brokers.settle()
    idle = memory_mib(brokers)
    inside(brokers.network, lambda: publish(brokers, harness.queue, count, delay))
    deadline = time.monotonic() + delay + PATIENCE_SECONDS

    waiting = {suffix: harness.delayed(suffix) for suffix in ("1m", "10m")}
    loaded = memory_mib(brokers)
    print(f"waiting: {waiting}; MiB: {idle} idle, {loaded} now", flush=True)

    handler = "tests.benchmarks.delays:record"
    worker = harness.start("run", url=brokers.url, handler=handler, batch=500, audit=False)
    worker.wait_for("connected")

    fullest = max(waiting, key=waiting.__getitem__)
    leader = brokers.leader(f"{harness.queue}.delay.{fullest}")
    leader.kill()
    leader.start()

    while len(dict(arrivals(worker))) < count and time.monotonic() < deadline:
        print(f"handled: {len(arrivals(worker))}", flush=True)
        time.sleep(5)

    lateness = [seconds for _, seconds in arrivals(worker)]
    handled = len(dict(arrivals(worker)))
    return {
        "messages": count,
        "waiting": waiting,
        "lost": count - handled,
        "duplicates": len(lateness) - handled,
        "early": sum(seconds < 0 for seconds in lateness),
        "latest_seconds": round(max(lateness, default=0), 1),
        "memory_mib": {"idle": idle, "waiting": loaded, "afterwards": memory_mib(brokers)},
    }


def main() -> None:
    """Run the benchmark, and print JSON."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=100_000)
    parser.add_argument("--delay", type=float, default=600, help="seconds, from 60")
    arguments = parser.parse_args()

    with running() as brokers:
        harness = WorkerHarness(brokers.members[0], network=brokers.network, delivery_limit=5)
        harness.declare()
        harness.declare_delay_queues()
        try:
            print(json.dumps(measure(brokers, harness, arguments.count, arguments.delay)))
        finally:
            harness.end()


if __name__ == "__main__":
    main()
