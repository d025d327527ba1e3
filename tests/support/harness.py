"""A queue on a real broker, and the workers that one test runs on it."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import uuid4

from rabbitmq_workers.delays import delay_queues
from tests.support.worker_process import WorkerProcess

if TYPE_CHECKING:
    from pika import BasicProperties
    from pika.adapters.blocking_connection import BlockingChannel

    from tests.support.broker import Broker

DELIVERY_LIMIT = 2
RETRIES = 2
IDLE_SECONDS = 2.0
"""Stop waiting after this many seconds without a message."""


@dataclass
class WorkerHarness:
    """A broker, a queue with a dead-letter queue behind it, and the workers of one test."""

    broker: Broker
    queue: str = field(default_factory=lambda: f"test-{uuid4().hex[:8]}")
    network: Path | None = None
    """The path of the workers' network namespace, if it differs from the test's."""
    delivery_limit: int = DELIVERY_LIMIT
    _started: list[WorkerProcess] = field(default_factory=list)

    @property
    def dead(self) -> str:
        """The dead-letter queue."""
        return f"{self.queue}.dead"

    @property
    def dead_letters(self) -> int:
        """How many messages are in the dead-letter queue."""
        return self.broker.depth(self.dead)

    def declare(self) -> None:
        """Declare both queues."""
        # No delivery limit, as in the chart: a dead letter keeps its count, and may fail again.
        self.broker.declare(self.dead, x_queue_type="quorum", x_delivery_limit=-1)
        self.broker.declare(
            self.queue,
            x_queue_type="quorum",
            x_delivery_limit=self.delivery_limit,
            x_dead_letter_exchange="",
            x_dead_letter_routing_key=self.dead,
        )

    def declare_delay_queues(self) -> None:
        """Declare the queue's delay queues, which only a backoff or a delay above 0 needs."""
        for name, arguments in delay_queues(self.queue).items():
            self.broker.declare(name, **arguments)

    def delayed(self, suffix: str) -> int:
        """Return how many messages wait in one delay queue, such as `5s`."""
        return self.broker.depth(f"{self.queue}.delay.{suffix}")

    def replace_queue(self, **arguments: Any) -> None:
        """Recreate the queue with these arguments and the dead-letter route."""
        self.broker.delete(self.queue)
        route = {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": self.dead}
        self.broker.declare(self.queue, **route, **arguments)

    def publish(self, *bodies: bytes, properties: BasicProperties | None = None) -> None:
        """Publish bodies, and wait until the broker has them."""
        with self.broker.channel() as channel:
            for body in bodies[:-1]:
                channel.basic_publish("", self.queue, body, properties)
            channel.confirm_delivery()
            channel.basic_publish("", self.queue, bodies[-1], properties)

    def redeclare(self, delivery_limit: int) -> None:
        """Recreate the queues with another delivery limit."""
        self.delivery_limit = delivery_limit
        for queue in (self.queue, self.dead):
            self.broker.delete(queue)
        self.declare()

    def start(self, command: str, seconds: float = 0.0, **variables: Any) -> WorkerProcess:
        """Start a worker. `seconds` is how long the handler `trial:slow` sleeps."""
        settings = {
            "url": self.broker.url(),
            "queue": self.queue,
            "health_port": 0,
            "audit": True,
            "rate": 0,
            "handler": "trial:nothing",
            "retries": RETRIES,
            "backoff": 0,  # needs no delay queues, and keeps dead-letter tests fast
            **variables,
        }
        running = WorkerProcess(command, settings, self.network, TRIAL_SECONDS=str(seconds))
        self._started.append(running)
        return running

    def produce(self, count: int) -> set[str]:
        """Publish this many messages and return their ids."""
        producer = self.start("produce", count=count)
        assert producer.exit_code() == 0
        return producer.confirmed

    def fetch(self, queue: str) -> list[tuple[BasicProperties, bytes]]:
        """Drain a queue and return the properties and bodies."""
        fetched: list[tuple[BasicProperties, bytes]] = []
        with self.broker.channel() as channel:
            while True:
                method, properties, body = channel.basic_get(queue, auto_ack=True)
                if method is None or properties is None or body is None:
                    return fetched
                fetched.append((properties, body))
                fetched += self._consume(channel, queue, method.message_count or 0)

    @staticmethod
    def _consume(
        channel: BlockingChannel, queue: str, count: int
    ) -> Iterator[tuple[BasicProperties, bytes]]:
        """Consume this many messages in bulk, which is faster than one by one."""
        if count:
            deliveries = channel.consume(queue, inactivity_timeout=IDLE_SECONDS)
            for method, properties, body in islice(deliveries, count):
                if method is None or properties is None or body is None:
                    break
                yield properties, body
                channel.basic_ack(method.delivery_tag or 0)
            channel.cancel()

    def end(self) -> None:
        """Stop all workers and delete the queues."""
        for running in self._started:
            running.end()
        with self.broker.channel() as channel:
            for queue in (self.queue, self.dead, *delay_queues(self.queue)):
                channel.queue_delete(queue)
