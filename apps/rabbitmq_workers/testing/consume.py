"""Runs a handler on an in-memory quorum queue with the chart's settings, but without delays.

It follows RabbitMQ 4.3 (docs: quorum-queues, "Poison Message Handling"): a requeuing reject and a
lost connection each count as a failed delivery.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from pika import BasicProperties, spec

from rabbitmq_workers import handlers
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.consumer import Consumer
from rabbitmq_workers.consume.results import Outcome
from rabbitmq_workers.consume.retries import UNLIMITED
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.dedup import Dedup
from rabbitmq_workers.headers import COUNTS
from rabbitmq_workers.message import Body, Message, Result, with_headers
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics
from rabbitmq_workers.testing import broker
from rabbitmq_workers.testing.broker import NAME, FakeChannel
from rabbitmq_workers.testing.capture import Capture, as_received, confirmed

TAG = "consumer"
RETRIES = 20
"""The chart's default."""
MOST_ATTEMPTS = 1000
"""Of a message whose retries have no limit."""
BATCH_WAIT = 0.1
"""Seconds, at most."""


class Attempt(NamedTuple):
    """One delivery of a message."""

    message: Message
    """The message as it was delivered, with what the broker adds: `redelivered`, headers."""
    result: Result
    error: BaseException | None
    """The handler's exception for this message, if any."""


@dataclass(eq=False)
class MessageResult:
    """The history of one message."""

    message: Message
    """The original message."""
    attempts: list[Attempt] = field(default_factory=list)
    dead: Message | None = None
    """The dead letter with its cause in the headers, or None if it was acknowledged."""

    @property
    def acked(self) -> bool:
        """True when it was handled; otherwise it was dead-lettered."""
        return self.dead is None

    @property
    def results(self) -> list[Result]:
        """How each of its attempts ended."""
        return [attempt.result for attempt in self.attempts]

    @property
    def reason(self) -> str | None:
        """Why it was dead-lettered: `rejected`, or `delivery_limit` after its last retry."""
        if self.acked:
            return None
        return "delivery_limit" if self.results and self.results[-1].failed else "rejected"


@dataclass(frozen=True)
class Consumed:
    """The history of all messages, in input order."""

    results: tuple[MessageResult, ...]
    published: tuple[Message, ...] = ()
    """What the handler published, from `consume`. MemoryBroker has a method for this."""

    @property
    def acked(self) -> list[Message]:
        """The messages that were acknowledged."""
        return [each.message for each in self.results if each.acked]

    @property
    def retried(self) -> list[Message]:
        """The messages that were retried at least once."""
        return [it.message for it in self.results if any(r.failed for r in it.results[:-1])]

    @property
    def dead(self) -> list[Message]:
        """The messages that were dead-lettered."""
        return [each.message for each in self.results if not each.acked]


@dataclass
class Stored:
    """A message in the queue, or held by the consumer."""

    history: MessageResult
    failures: int = 0
    deliveries: int = 0
    """How often it was delivered before."""

    @property
    def properties(self) -> ReceivedProperties:
        """The properties of its next delivery."""
        counts = zip(COUNTS, (self.failures, self.deliveries), strict=True)
        given = self.history.message.properties
        return as_received(with_headers(given, {name: count for name, count in counts if count}))


class Queue(FakeChannel):
    """A fake quorum queue and its dead-letter queue.

    It loses the connection once, after `lose_after` outcomes.
    """

    blocked = False
    stall_reason = ""

    def __init__(self, name: str, messages: Iterable[Message], lose_after: int | None) -> None:
        super().__init__(name)
        self.results = [MessageResult(each) for each in messages]
        self._ready = deque(map(Stored, self.results))
        self._lose_after = lose_after
        self._held: dict[int, Stored] = {}
        """Unacknowledged messages, by delivery tag. Tags never restart."""
        self._histories: dict[int, MessageResult] = {}
        self._unsent_acks: list[Stored] = []
        """Acknowledged before the connection is lost. However fast that was, they come back."""
        self._prefetch = 1
        self._on_message: Callable[..., None] | None = None

    def connect(self) -> None:
        """Start a session. Messages held in the previous one count as failed."""
        super().connect()
        self._on_message = None
        while self._unsent_acks:
            stored = self._unsent_acks.pop(0)
            stored.failures += 1
            self._ready.append(stored)
        for tag in list(self._held):
            self.basic_reject(tag)

    def deliver(self) -> None:
        """Deliver up to the prefetch, and finish when no message is left."""
        while self._on_message and self._ready and len(self._held) < self._prefetch:
            stored, tag = self._ready.popleft(), len(self._histories) + 1
            self._held[tag], self._histories[tag] = stored, stored.history
            given, properties = stored.history.message, stored.properties
            redelivered = given.redelivered or stored.deliveries > 0
            key = given.routing_key or ("" if given.exchange else self.name)
            method = spec.Basic.Deliver(TAG, tag, redelivered, given.exchange, key)
            stored.deliveries += 1
            self._on_message(self, method, properties, given.body)
        if not (self._ready or self._held):
            self.session.close()

    def note(self, outcome: Outcome) -> None:
        """Record a handler's outcome."""
        delivery, result, _, failure = outcome
        attempt = Attempt(delivery.message, result, failure.error if failure else None)
        self._histories[delivery.tag].attempts.append(attempt)
        if self._lose_after is not None:
            self._lose_after -= 1
            if self._lose_after <= 0:
                self._lose_after, self.session.lost = None, True

    def send(self, publications: Iterable[Publication]) -> list[Future[None]]:
        """Accept and confirm dead letters."""
        confirms: list[Future[None]] = []
        for each in publications:
            body, properties, tag = each.message
            self._dead_letter(self._histories[tag], as_received(properties), body)
            confirms.append(confirmed())
        return confirms

    def basic_qos(self, prefetch_count: int) -> None:
        """Set the prefetch."""
        self._prefetch = prefetch_count

    def basic_consume(
        self, _queue: str, on_message: Callable[..., None], callback: Callable[[Any], None]
    ) -> str:
        """Subscribe."""
        self._on_message = on_message
        callback(None)
        return TAG

    def basic_cancel(self, _tag: str, callback: Callable[[Any], None] | None = None) -> None:
        """Unsubscribe. Without a callback, a newer subscription has replaced this one."""
        if callback:
            self._on_message = None
            callback(None)

    def basic_ack(self, tag: int, multiple: bool = False) -> None:
        """Acknowledge one message, or all up to it."""
        for each in [each for each in self._held if each <= tag] if multiple else [tag]:
            stored = self._answered(each)
            if self._lose_after is not None and not stored.history.dead:
                self._unsent_acks.append(stored)

    def basic_reject(self, tag: int, requeue: bool = True) -> None:
        """Requeue a message as failed, or dead-letter it as it is."""
        stored = self._answered(tag)
        stored.failures += 1
        if requeue:
            self._ready.append(stored)
        else:
            self._dead_letter(stored.history, stored.properties, stored.history.message.body)

    def basic_nack(self, tag: int, requeue: bool) -> None:  # noqa: ARG002 (the worker's is true)
        """Requeue a message without counting a failure."""
        self._ready.append(self._answered(tag))

    def _answered(self, tag: int) -> Stored:
        self.answers += 1
        return self._held.pop(tag)

    def _dead_letter(
        self, history: MessageResult, properties: BasicProperties, body: bytes
    ) -> None:
        method = spec.Basic.Deliver(TAG, 1, False, "", f"{self.name}.dead")
        history.dead = Message.delivered(method, properties, body)


class WatchedConsumer(Consumer):
    """A consumer that reports its outcomes to the fake queue."""

    queue: Queue

    def settle(self, outcome: Outcome) -> None:
        self.queue.note(outcome)
        is_endless = (
            self._settings.retries == UNLIMITED and outcome.delivery.attempt >= MOST_ATTEMPTS
        )
        if is_endless and outcome.failure:
            why = f"a message has failed {MOST_ATTEMPTS} times: {outcome.failure.detail}"
            raise RuntimeError(why) from outcome.failure.error
        super().settle(outcome)


class MemoryConsumer:
    """A consumer's runner, which handles one list of messages after another."""

    def __init__(self, spec: ConsumerSpec, dedup: Dedup | None, loop: EventLoop) -> None:
        overrides = {
            "queue": spec.queue,
            "pool": "threads",
            "retry_delay": 0,
            "delayed_retry": True,
            "throttle_rate": 0,
            "batch_wait": min(spec.options.get("batch_wait", BATCH_WAIT), BATCH_WAIT),
            "dead_letter_routing_key": f"{spec.queue}.dead",
        }
        self._settings = broker.settings(**{**spec.options, **overrides})
        self._runner = create_runner(self._settings, spec, dedup, loop)

    def consume(
        self, messages: Iterable[Message], lose_after: int | None, timeout: float
    ) -> list[MessageResult]:
        """Run until each message is settled. Raises TimeoutError."""
        queue = Queue(self._settings.queue, messages, lose_after)
        consumer = WatchedConsumer(self._settings, self._runner, ConsumerMetrics(), queue)
        consumer.queue = queue
        try:
            broker.serve(consumer, queue, timeout)
        except TimeoutError:
            text = f"no handler has returned for {timeout:g} s; set a timeout to interrupt it"
            raise TimeoutError(text) from None
        return queue.results

    def close(self) -> None:
        """Stop the runner."""
        self._runner.close()
        self._runner.join(2 * BATCH_WAIT)


def consume(
    handler: Callable[..., object],
    messages: Iterable[Body],
    *,
    retries: int = RETRIES,
    dedup: Dedup | None = None,
    handler_timeout: float | None = None,
    batch: int | None = None,
    prefetch: int | None = None,
    concurrency: int | None = None,
    lose_connection_after: int | None = None,
    timeout: float = 30.0,
) -> Consumed:
    """Run a handler until each message is acknowledged or dead-lettered, and return the history.

    Payloads get the ids `test-1`, `test-2` and so on. `lose_connection_after` drops the
    connection once, after that many outcomes and before their acks. The other arguments match the
    MQ_ variables; the environment is ignored. Times are in seconds.

    Raises ConfigError for invalid input, and TimeoutError after `timeout` without progress.
    """
    if why := handlers.find_problem(handler):
        raise loader.config_error(handlers.VARIABLE, loader.name(handler), why)
    options = {
        "retries": retries,
        "handler_timeout": handler_timeout,
        "batch": batch,
        "prefetch": prefetch,
        "concurrency": concurrency,
    }
    given = [as_message(each, number) for number, each in enumerate(messages, 1)]
    spec = ConsumerSpec(NAME, handler, options)
    with (
        Capture() as capture,
        closing(EventLoop()) as loop,
        closing(capture.run(MemoryConsumer, spec, dedup, loop)) as consumer,
    ):
        results = capture.run(consumer.consume, given, lose_connection_after, timeout)
    return Consumed(tuple(results), tuple(capture.messages))


def as_message(given: Body, number: int) -> Message:
    """Return a Message as it is, or else one with this payload and the id `test-NUMBER`."""
    if isinstance(given, Message):
        return given
    body, properties, _ = encode_message(given, f"test-{number}")
    message = Message(body)
    message.properties = properties
    return message
