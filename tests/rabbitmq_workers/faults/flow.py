"""Messages that flow from producers to consumers while a test breaks something in between."""

from __future__ import annotations

from collections import Counter
from collections.abc import Set
from dataclasses import dataclass, field
from typing import Any

from pika.exceptions import ConnectionClosedByBroker

from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import TIMEOUT_SECONDS, WorkerProcess
from tests.support.waiting import wait_until

RATE = 300
"""Messages a second, where a test does not say otherwise."""
PREFETCH = 100
"""On a busy machine, a consumer at the default of 4 never catches up with that rate."""
FIRST = 200
"""Messages that are handled before anything is broken."""
INTERNAL_ERROR = 541
"""The code of AMQP 0-9-1 for what the broker could not do."""


@dataclass
class Flow:
    """The workers of a test and their books."""

    harness: WorkerHarness
    settings: dict[str, Any] = field(default_factory=dict)
    """Variables that all of them get."""
    producers: list[WorkerProcess] = field(default_factory=list)
    consumers: list[WorkerProcess] = field(default_factory=list)

    def produce(self, **variables: Any) -> WorkerProcess:
        """Start a producer."""
        given = {"rate": RATE, "max_unconfirmed": 100, **self.settings, **variables}
        self.producers.append(self.harness.start("produce", **given))
        return self.producers[-1]

    def consume(self, seconds: float = 0.0, **variables: Any) -> WorkerProcess:
        """Start a consumer; `seconds` is for the handler `trial:slow`."""
        given = {"prefetch": PREFETCH, **self.settings, **variables}
        self.consumers.append(self.harness.start("run", seconds, **given))
        return self.consumers[-1]

    def starts(self, **variables: Any) -> tuple[WorkerProcess, WorkerProcess]:
        """Start one of each, and wait until messages flow."""
        producer, consumer = self.produce(**variables), self.consume()
        producer.wait_for("confirmed")
        consumer.until(lambda: len(consumer.handled) >= FIRST, f"{FIRST} messages")
        return producer, consumer

    def recovers(self, within: float) -> None:
        """Wait until a message is handled that is published from now on, in so many seconds."""
        producer = self.producers[-1]
        instance = producer.wait_for("confirmed")["instance"]
        sent = producer.sent
        producer.until(
            lambda: self._reached(instance) > sent,
            "message handled that was published after the fault",
            within,
        )

    def ends(self, killed: tuple[WorkerProcess, ...] = (), poison: Set[str] = frozenset()) -> None:
        """Stop what runs, in good order, and hold the books to what is promised.

        `killed` are workers that a test has ended itself, `poison` the ids that have to be the
        dead letters.
        """
        for producer in self.producers:
            # 0 says that nothing it took was left unconfirmed.
            assert producer in killed or producer.stop() == 0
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
        # A copy is atomic, and the workers' lines keep arriving in other threads.
        return sum((each.handled.copy() for each in self.consumers), Counter())

    def _dead_letters(self) -> Counter[str]:
        try:
            letters = self.harness.fetch(self.harness.dead)
        except ConnectionClosedByBroker as error:
            # A broker that led the queue when it was cut off takes itself for its leader until it
            # is asked for a message: RabbitMQ 4.3 fails that one question, after 13 s.
            if error.reply_code != INTERNAL_ERROR:
                raise
            letters = self.harness.fetch(self.harness.dead)
        return Counter(properties.message_id for properties, _ in letters)

    def _wait_for_dead_letters(self, count: int) -> None:
        wait_until(lambda: self.harness.broker.depth(self.harness.dead) >= count, TIMEOUT_SECONDS)
