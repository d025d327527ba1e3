"""Runs a handler on an in-memory quorum queue, with a retry queue and dead letters but no delays.

It follows RabbitMQ 4.3 (docs: quorum-queues, "Poison Message Handling"; dlx): a requeuing reject
and a lost connection each count as a failure, and exceeding the delivery limit dead-letters.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, NamedTuple

from pika import BasicProperties, spec

from workers import handlers
from workers.consume.consumer import Consumer
from workers.consume.executor import Executor
from workers.consume.result import Outcome, Result
from workers.dedup import Dedup
from workers.handlers import AnyHandler
from workers.health import ConsumerMetrics
from workers.message import Message, with_headers
from workers.produce.publisher import Sending
from workers.settings import Settings
from workers.testing import broker
from workers.testing.broker import NAME, FakeChannel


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
    """The dead letter with its x-death headers, or None if it was acknowledged."""
    reason: str | None = None
    """RabbitMQ's reason for dead-lettering it: `rejected` or `delivery_limit`."""
    retries: int = 0
    """How often it went through the retry queue."""

    @property
    def acked(self) -> bool:
        """True when it was acknowledged; otherwise it was dead-lettered."""
        return self.dead is None

    @property
    def results(self) -> list[Result]:
        """How each of its attempts ended."""
        return [attempt.result for attempt in self.attempts]


@dataclass(frozen=True)
class Consumed:
    """The history of all messages, in input order."""

    results: tuple[MessageResult, ...]

    @property
    def acked(self) -> list[Message]:
        """The messages that were acknowledged."""
        return [fate.message for fate in self.results if fate.acked]

    @property
    def retried(self) -> list[Message]:
        """The messages that were retried at least once."""
        return [each.message for each in self.results if any(r.failed for r in each.results[:-1])]

    @property
    def dead(self) -> list[Message]:
        """The messages that were dead-lettered."""
        return [fate.message for fate in self.results if not fate.acked]


RETRY_NAME = "queue.retry"
REJECTED, DELIVERY_LIMIT, EXPIRED = "rejected", "delivery_limit", "expired"
TAG = "consumer"
_FATE = "fate"
"""An extra attribute on properties. The worker's copies keep it."""


@dataclass
class Stored:
    """A message in the queue, or held by the consumer."""

    fate: MessageResult
    body: bytes
    properties: BasicProperties
    redelivered: bool = False
    failures: int = 0
    deliveries: int = 0
    """How often it was delivered before."""

    @property
    def delivered(self) -> BasicProperties:
        """The properties for its next delivery, tagged with its history."""
        counts = {"x-delivery-count": self.failures, "x-acquired-count": self.deliveries}
        properties = with_headers(self.properties, {name: n for name, n in counts.items() if n})
        setattr(properties, _FATE, self.fate)
        return properties


OnMessage = Callable[[Any, Any, BasicProperties, bytes], None]


class Queue(FakeChannel):
    """A fake quorum queue. It loses the connection once, after `lose_after` outcomes."""

    def __init__(
        self, messages: Iterable[Message], delivery_limit: int, lose_after: int | None
    ) -> None:
        super().__init__()
        self.results = [MessageResult(each) for each in messages]
        self._ready = deque(
            Stored(fate, fate.message.body, fate.message.properties, fate.message.redelivered)
            for fate in self.results
        )
        self._open = len(self._ready)
        """How many messages are neither acknowledged nor dead-lettered."""
        self._delivery_limit = delivery_limit
        self._lose_after = lose_after
        self._noted = 0
        self._held: dict[int, Stored] = {}
        """Unacknowledged messages, by delivery tag."""
        self._delivered = 0
        """The last delivery tag."""
        self._prefetch = 1
        self._before = 0
        """The last tag of the previous subscription."""
        self._on_message: OnMessage | None = None

    def connect(self) -> None:
        """Start a session. Messages held in the previous one count as failed."""
        super().connect()
        self._on_message = None
        self._delivered = 0
        for stored in self._held.values():
            self._fail(stored)
        self._held.clear()

    def deliver(self) -> None:
        """Deliver up to the prefetch, and finish when no message is left."""
        while (
            self._on_message
            and self._ready
            and sum(tag > self._before for tag in self._held) < self._prefetch
        ):
            stored = self._ready.popleft()
            self._delivered += 1
            self._held[self._delivered] = stored
            given = stored.fate.message
            key = given.routing_key or NAME
            method = spec.Basic.Deliver(
                TAG, self._delivered, stored.redelivered, given.exchange, key
            )
            properties = stored.delivered
            stored.deliveries += 1
            self._on_message(self, method, properties, stored.body)
        if not self._open:
            self.session.close()

    def note(self, outcomes: Iterable[Outcome]) -> None:
        """Record the handlers' outcomes."""
        for (_, _, message), result, _, error in outcomes:
            self._noted += 1
            getattr(message.properties, _FATE).attempts.append(Attempt(message, result, error))
        if self._lose_after is not None and self._noted >= self._lose_after:
            self._lose_after = None
            self.session.lost = True

    def send(self, sendings: Iterable[Sending]) -> None:
        """Accept retries, and expire them straight back into the queue as new messages."""
        for sending in sendings:
            body, properties, _ = sending.message
            fate: MessageResult = getattr(properties, _FATE)
            fate.retries += 1
            self._open += 1
            self.answers += 1
            died = _died(properties, RETRY_NAME, EXPIRED, RETRY_NAME)
            self._ready.append(Stored(fate, body, died))
            sending.settle()

    def basic_qos(self, prefetch_count: int) -> None:
        """Set the prefetch."""
        self._prefetch = prefetch_count

    def basic_consume(
        self, _queue: str, on_message: OnMessage, callback: Callable[[object], None]
    ) -> str:
        """Subscribe."""

        def consuming() -> None:
            callback(spec.Basic.ConsumeOk(TAG))
            self._on_message = on_message
            self._before = self._delivered

        self.session.call_threadsafe(consuming)
        return TAG

    def basic_cancel(self, _tag: str, _callback: object = None) -> None:
        """Unsubscribe."""
        self._on_message = None

    def basic_ack(self, tag: int, multiple: bool = False) -> None:
        """Acknowledge one message, or all up to it."""
        for each in [each for each in self._held if each <= tag] if multiple else [tag]:
            self._answered(each)
            self._open -= 1

    def basic_reject(self, tag: int, requeue: bool = True) -> None:
        """Requeue a message as failed, or dead-letter it."""
        stored = self._answered(tag)
        if requeue:
            self._fail(stored)
        else:
            stored.failures += 1
            self._die(stored, REJECTED)

    def basic_nack(self, tag: int, requeue: bool) -> None:  # noqa: ARG002 (the worker's is true)
        """Requeue a message without counting a failure, as RabbitMQ 4.3 does."""
        self._take_back(self._answered(tag))

    def _answered(self, tag: int) -> Stored:
        self.answers += 1
        return self._held.pop(tag)

    def _fail(self, stored: Stored) -> None:
        """Requeue a failed message, or dead-letter it at the delivery limit."""
        stored.failures += 1
        if stored.failures > self._delivery_limit:
            self._die(stored, DELIVERY_LIMIT)
        else:
            self._take_back(stored)

    def _take_back(self, stored: Stored) -> None:
        stored.redelivered = True
        self._ready.append(stored)

    def _die(self, stored: Stored, reason: str) -> None:
        self._open -= 1
        fate = stored.fate
        fate.reason = reason
        properties = _died(stored.delivered, NAME, reason, fate.message.routing_key or NAME)
        method = spec.Basic.Deliver(TAG, 1, False, "", f"{NAME}.dead")
        fate.dead = Message.delivered(method, properties, stored.body)


def _died(
    properties: BasicProperties, queue: str, reason: str, routing_key: str
) -> BasicProperties:
    """Return the properties of a dead letter."""
    headers: Mapping[str, Any] = properties.headers or {}
    before: list[dict[str, Any]] = list(headers.get("x-death") or [])
    same = [each for each in before if (each["queue"], each["reason"]) == (queue, reason)]
    death = {
        "count": (same[0]["count"] if same else 0) + 1,
        "reason": reason,
        "queue": queue,
        "time": datetime.now(UTC).replace(microsecond=0),
        "exchange": "",
        "routing-keys": [routing_key],
    }
    last = {"x-last-death-reason": reason, "x-last-death-queue": queue, "x-last-death-exchange": ""}
    first = {name.replace("last", "first"): value for name, value in last.items()}
    kept = {name: value for name, value in headers.items() if name.startswith("x-first-death-")}
    others = [each for each in before if each not in same]
    return with_headers(properties, {"x-death": [death, *others], **last, **(kept or first)})


def consume(
    handler: AnyHandler,
    messages: Iterable[Message | bytes | str],
    *,
    delivery_limit: int = 20,
    retry_limit: int | None = None,
    dedup: Dedup | None = None,
    handler_timeout: float | None = None,
    batch: int | None = None,
    prefetch: int | None = None,
    concurrency: int | None = None,
    lose_connection_after: int | None = None,
    timeout: float = 30.0,
) -> Consumed:
    """Run a handler until each message is acknowledged or dead-lettered, and return the history.

    Plain bodies get the ids `test-1`, `test-2` and so on. Failed messages are retried
    `delivery_limit` times, or `retry_limit` times through a retry queue. `lose_connection_after`
    drops the connection once, after that many outcomes and before their acks. The other arguments
    match the MQ_ variables; the environment is ignored. Times are in seconds.

    Raises ConfigError for invalid input, and TimeoutError after `timeout` without progress.
    """
    handlers.check(handler, f"{getattr(handler, '__name__', handler)}")
    settings = broker.settings(
        retry_queue=None if retry_limit is None else RETRY_NAME,
        retry_limit=retry_limit,
        handler_timeout=handler_timeout,
        batch=batch,
        prefetch=prefetch,
        concurrency=concurrency,
    )
    given = [_message(each, number) for number, each in enumerate(messages, 1)]
    queue = Queue(given, delivery_limit, lose_connection_after)
    executor = WatchedExecutor(settings, handler, dedup, queue)
    try:
        broker.serve(Consumer(settings, executor, ConsumerMetrics(), queue.send), queue, timeout)
    except TimeoutError:
        text = f"no handler has returned for {timeout:g} s; set handler_timeout to interrupt it"
        raise TimeoutError(text) from None
    finally:
        executor.close()
    return Consumed(tuple(queue.results))


class WatchedExecutor(Executor):
    """An executor that reports its outcomes to the fake queue."""

    def __init__(
        self, settings: Settings, handler: AnyHandler, dedup: Dedup | None, queue: Queue
    ) -> None:
        self._queue = queue
        super().__init__(settings, handler, dedup)

    @property
    def least(self) -> int:
        """Prefetch fully, so that tests don't depend on the handler's speed."""
        return super().least if self._in_batches else self._settings.prefetch

    def collect(self) -> list[Outcome]:
        """Record and return the finished outcomes."""
        outcomes = super().collect()
        self._queue.note(outcomes)
        return outcomes


def _message(given: Message | bytes | str, number: int) -> Message:
    if isinstance(given, Message):
        return given
    return Message(given.encode() if isinstance(given, str) else given, f"test-{number}")
