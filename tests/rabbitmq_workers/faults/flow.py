"""Messages that flow from producers to consumers while a test breaks something in between."""

from collections import Counter
from collections.abc import Set
from dataclasses import dataclass, field
from typing import Any

from pika.exceptions import ConnectionClosedByBroker

from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import TIMEOUT_SECONDS, WorkerProcess

RATE = 300
"""The producers' default rate, in messages per second."""
PREFETCH = 100
"""The consumers' prefetch. On a busy machine, the default of 4 can't keep up with RATE."""
FIRST = 200
"""How many messages must be handled before a test injects its fault."""
INTERNAL_ERROR = 541
"""The AMQP 0-9-1 reply code for an internal error of the broker."""


@dataclass
class Flow:
    """A test's producers and consumers, and the checks of their audit logs."""

    harness: WorkerHarness
    settings: dict[str, Any] = field(default_factory=dict)
    """The variables of every worker."""
    producers: list[WorkerProcess] = field(default_factory=list)
    consumers: list[WorkerProcess] = field(default_factory=list)

    def produce(self, **variables: Any) -> WorkerProcess:
        """Start a producer, as the chart does in a Deployment."""
        given = {"rate": RATE, "max_unconfirmed": 100, **self.settings, **variables}
        self.producers.append(self.harness.start("produce", hint_kind="Deployment", **given))
        return self.producers[-1]

    def consume(self, seconds: float = 0.0, **variables: Any) -> WorkerProcess:
        """Start a consumer. `seconds` is how long the handler `trial:slow` sleeps."""
        given = {"prefetch": PREFETCH, **self.settings, **variables}
        self.consumers.append(self.harness.start("run", seconds, **given))
        return self.consumers[-1]

    def start(self, **variables: Any) -> tuple[WorkerProcess, WorkerProcess]:
        """Start a producer and a consumer, and wait until messages flow."""
        producer, consumer = self.produce(**variables), self.consume()
        producer.wait_for("confirmed")
        consumer.until(lambda: len(consumer.handled) >= FIRST, f"{FIRST} messages")
        return producer, consumer

    def wait_for_recovery(self, within: float) -> None:
        """Wait up to `within` seconds until a message published after this call is handled."""
        producer = self.producers[-1]
        instance = producer.wait_for("confirmed")["instance"]
        sent = producer.sent
        producer.until(
            lambda: self._reached(instance) > sent,
            "message handled that was published after the fault",
            within,
        )

        # A producer notices its new connection only at its next tick. If a test stops the producer
        # before that tick, the producer reports the rest of its batch as unsent, and exits with 4.
        producer.until(lambda: producer.metric("connected"), "connection", within)

    def stop_and_verify(
        self, killed: tuple[WorkerProcess, ...] = (), poison: Set[str] = frozenset()
    ) -> None:
        """Stop the workers, and assert that no confirmed message was lost.

        Also assert that every duplicate had `Message.repeated` set. `killed` are the workers that
        the test has ended itself. `poison` are the ids of the expected dead letters.
        """
        for producer in self.producers:
            # Exit code 0 means that the broker confirmed all of the producer's messages.
            assert producer in killed or producer.stop() == 0, producer.lines[-5:]
        confirmed = {id_ for each in self.producers for id_ in each.confirmed}
        alive = [each for each in self.consumers if each not in killed]
        alive[0].until(lambda: not confirmed - poison - self.handled().keys(), "all confirmed")
        self._wait_for_dead_letters(len(poison))
        # Duplicates may still follow the last confirmed message.
        wait_until(lambda: not self.harness.broker.depth(self.harness.queue), TIMEOUT_SECONDS)
        wait_until(lambda: not any(each.metric("in_flight") for each in alive), TIMEOUT_SECONDS)
        for consumer in alive:
            assert consumer.stop() == 0
        marked = sum((each.marked for each in self.consumers), Counter())
        unmarked = {id_ for id_, count in self.handled().items() if count - marked[id_] > 1}
        assert not unmarked, f"{len(unmarked)} came twice without a mark, such as {min(unmarked)}"
        assert self.harness.broker.depth(self.harness.queue) == 0
        assert self._dead_letters() == Counter(poison)

    @property
    def duplicates(self) -> int:
        """How often a message was handled again."""
        handled = self.handled()
        return handled.total() - len(handled)

    def _reached(self, instance: str) -> int:
        return max(each.reached.get(instance, 0) for each in self.consumers)

    def handled(self) -> Counter[str]:
        """Return how often each message was handled."""
        # Copy each counter, which is atomic, because other threads keep updating it.
        return sum((each.handled.copy() for each in self.consumers), Counter())

    def _dead_letters(self) -> Counter[str]:
        try:
            letters = self.harness.fetch(self.harness.dead)
        except ConnectionClosedByBroker as error:
            # A broker that was cut off while it led the queue still believes that it is the leader.
            # On RabbitMQ 4.3 the first `basic.get` then fails after 13 s, and the second works.
            if error.reply_code != INTERNAL_ERROR:
                raise
            letters = self.harness.fetch(self.harness.dead)
        return Counter(properties.message_id for properties, _ in letters)

    def _wait_for_dead_letters(self, count: int) -> None:
        wait_until(lambda: self.harness.broker.depth(self.harness.dead) >= count, TIMEOUT_SECONDS)
