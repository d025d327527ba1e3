"""Runs the real Consumer and its runners on a fake quorum queue, without waiting for retries.

As on RabbitMQ 4.3, a lost connection counts as a failed delivery, and a nack doesn't.
"""

from collections import deque
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager, closing
from dataclasses import dataclass
from queue import Empty, SimpleQueue
from time import monotonic, time
from typing import Any
from unittest.mock import patch

from pika import spec

from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.amqp.session import Session, SessionListener
from rabbitmq_workers.app import App
from rabbitmq_workers.capture import Capture, as_message, as_received
from rabbitmq_workers.consume.backlog import StopCondition
from rabbitmq_workers.consume.consumer import Consumer
from rabbitmq_workers.consume.delivery import Outcome
from rabbitmq_workers.consume.process import consumer_class
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.delays import encode_due_time
from rabbitmq_workers.headers import COUNTS, DUE_AT
from rabbitmq_workers.loading.app_loading import check_app
from rabbitmq_workers.message import Body, Message, Outgoing
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics
from rabbitmq_workers.testing.consumer import Attempt, Consumed, MessageResult

TAG = "consumer"
WITHOUT_WAITING: QueueOptions = {"backoff": (0,), "batch_wait": 0.1, "inspect_queue": False}
TIMEOUT = 30.0
"""Seconds without progress after which `consume` raises TimeoutError."""


TICK = 0.01
"""Seconds between ticks: shorter than a worker's, to keep tests fast."""
QUEUE = "queue"


class FakeSession(Session):
    """A session without a connection."""

    def __init__(self, channel: FakeChannel) -> None:
        self.channel = channel
        self.queue = channel.name
        self.vhost = "/"
        self.ready = self.blocked = False
        self.unblocked_at = 0.0
        self.finished = False
        self.lost = False
        """True after a simulated connection loss."""
        self.is_idle = False
        """True during a tick that follows a whole TICK without a callback."""
        self._callbacks: SimpleQueue[Callable[[], None]] = SimpleQueue()
        self._ticked_at = 0.0

    @property
    def open(self) -> bool:
        """True if the channel is usable."""
        return not (self.lost or self.finished)

    def close(self, failure: ConnectionFailure | None = None, _within: float = 0.0) -> None:
        """Finish, or lose the connection if there is a failure."""
        self.lost = failure is not None
        self.finished = not self.lost

    @property
    def frame_max(self) -> int:
        """RabbitMQ's default, in bytes."""
        return spec.FRAME_MAX_SIZE

    @property
    def version(self) -> tuple[int, ...]:
        """The version of RabbitMQ that the fakes follow."""
        return (4, 3)

    def call_later(self, _seconds: float, _callback: Callable[[], None]) -> None:
        """Ignore the timer, and rely on the consumer's next tick instead."""

    def call_threadsafe(self, callback: Callable[[], None]) -> None:
        """Schedule a callback. This is the only thread-safe method."""
        self._callbacks.put(callback)

    def run_once(self, listener: SessionListener) -> bool:
        """Run one iteration of the event loop. Returns True if it was idle for a whole TICK."""
        try:
            callback = self._callbacks.get(timeout=TICK)
        except Empty:
            callback = None

        if callback:
            callback()
        if not callback or monotonic() >= self._ticked_at + TICK:
            self._ticked_at = monotonic()
            self.is_idle = callback is None
            listener.tick()
            self.is_idle = False
        return callback is None


class FakeChannel:
    """A channel that does nothing, which `Queue` extends. It outlives its sessions."""

    is_open = True

    def __init__(self, name: str = QUEUE) -> None:
        self.name = name
        """The queue's name."""
        self.session = FakeSession(self)
        self.answers = 0
        """How many deliveries have been settled. `serve` uses it to detect progress."""

    def connect(self) -> None:
        """Begin a session."""
        self.session = FakeSession(self)

    def deliver(self) -> None:
        """Deliver ready messages."""

    def add_on_cancel_callback(self, _on_cancel: object) -> None:
        """Ignore it: the fake never cancels."""

    def add_on_close_callback(self, _on_close: object) -> None:
        """Ignore it: the fake never closes a channel."""


def serve(listener: SessionListener, channel: FakeChannel, timeout: float) -> None:
    """Run a listener to its end. Raises TimeoutError after `timeout` seconds without progress."""
    answers, progressed_at = -1, monotonic()
    idle_iterations = 0  # Counting idle iterations works even if a test has frozen the clock.
    while not channel.session.finished:
        channel.connect()
        session = channel.session
        listener.begin(session)

        try:
            while session.open:
                channel.deliver()
                if session.open:
                    idle_iterations += session.run_once(listener)

                if channel.answers != answers:
                    answers, progressed_at, idle_iterations = channel.answers, monotonic(), 0
                elif max(monotonic() - progressed_at, idle_iterations * TICK) > timeout:
                    raise TimeoutError
        finally:
            listener.end()


@dataclass
class Stored:
    """A message in the queue, or held by the consumer."""

    history: MessageResult
    message: Message
    """The original, or its copy for a retry."""
    failures: int = 0
    deliveries: int = 0
    """How often it was delivered before."""

    @property
    def properties(self) -> ReceivedProperties:
        """The properties of its next delivery."""
        counts = zip(COUNTS, (self.failures, self.deliveries), strict=True)
        added = {name: count for name, count in counts if count}
        if self.message.due_at:
            added[DUE_AT] = encode_due_time(time() - 1)  # Its delay is over.
        sent = Outgoing(self.message.body, self.message.properties)
        return as_received(sent.with_headers(added).properties)


class Queue(FakeChannel):
    """A fake quorum queue and its dead-letter queue.

    It drops the connection once, after the handler has finished `lose_after` messages.
    """

    blocked = False
    stall_reason = ""

    def __init__(self, name: str, messages: Iterable[Message], lose_after: int | None) -> None:
        super().__init__(name)
        self.results = [MessageResult(message) for message in messages]
        self._ready = deque(Stored(history, history.message) for history in self.results)
        self._lose_after = lose_after
        self._held: dict[int, Stored] = {}
        """Unacknowledged messages, by delivery tag. Tags never restart."""
        self._histories: dict[int, MessageResult] = {}
        self._copied: set[int] = set()
        """The tags of messages that a retry or a dead letter has replaced."""
        self._unsent_acks: list[Stored] = []
        """Messages acked before the simulated connection loss, which loses their acks too."""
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
            stored = self._settle(tag)
            stored.failures += 1
            if tag not in self._copied:
                self._ready.append(stored)

    def deliver(self) -> None:
        """Deliver up to the prefetch, and finish when no message is left."""
        while self._on_message and self._ready and len(self._held) < self._prefetch:
            stored = self._ready.popleft()
            tag = len(self._histories) + 1
            self._held[tag] = stored
            self._histories[tag] = stored.history

            message, properties = stored.message, stored.properties
            redelivered = message.redelivered or stored.deliveries > 0
            routing_key = message.routing_key
            if not (routing_key or message.exchange):
                routing_key = self.name
            method = spec.Basic.Deliver(TAG, tag, redelivered, message.exchange, routing_key)

            stored.deliveries += 1
            self._on_message(self, method, properties, message.body)

        if not (self._ready or self._held):
            self.session.close()

    def record(self, outcome: Outcome) -> None:
        """Record a handler's outcome."""
        delivery = outcome.delivery
        attempt = Attempt(delivery.message, outcome.result, error=None)  # A runner keeps no error.
        self._histories[delivery.tag].attempts.append(attempt)

        if self._lose_after is not None:
            self._lose_after -= 1
            if self._lose_after <= 0:
                self._lose_after = None
                self.session.lost = True

    def send(self, publications: list[Publication]) -> None:
        """Accept and confirm retries and dead letters."""
        for publication in publications:
            body, properties = publication.message
            tag = self._find_original(properties.message_id)
            method = spec.Basic.Deliver(TAG, 1, False, "", publication.routing_key)
            copy = Message.delivered(method, as_received(properties), body)

            self._copied.add(tag)
            if publication.routing_key == self.name:
                self._ready.append(Stored(self._histories[tag], copy))
            else:
                self._histories[tag].dead = copy
            publication.confirm.answer()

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
        tags = [held for held in self._held if held <= tag] if multiple else [tag]
        for acked in tags:
            stored = self._settle(acked)
            if self._lose_after is not None and acked not in self._copied:
                self._unsent_acks.append(stored)

    def basic_reject(self, tag: int, requeue: bool) -> None:  # noqa: ARG002 (the worker's is false)
        """Dead-letter a message as it is."""
        stored = self._settle(tag)
        method = spec.Basic.Deliver(TAG, 1, False, "", f"{self.name}.dead")
        stored.history.dead = Message.delivered(method, stored.properties, stored.message.body)

    def basic_nack(self, tag: int, requeue: bool) -> None:  # noqa: ARG002 (the worker's is true)
        """Requeue a message without counting a failure."""
        self._ready.append(self._settle(tag))

    def _find_original(self, message_id: object) -> int:
        uncopied = self._held.keys() - self._copied
        return min(tag for tag in uncopied if self._held[tag].message.id == message_id)

    def _settle(self, tag: int) -> Stored:
        self.answers += 1
        return self._held.pop(tag)


def watch(consumer: Consumer, queue: Queue) -> AbstractContextManager[object]:
    """Make a consumer report its outcomes to the fake queue, and ignore the delay of a Retry."""
    settle = consumer.settle

    def record_and_settle(outcome: Outcome) -> None:
        queue.record(outcome)

        if outcome.failure:
            outcome = outcome._replace(failure=outcome.failure._replace(retry_after=None))
        settle(outcome)

    return patch.object(consumer, "settle", record_and_settle)


def idle_clock(queue: Queue, runner: Runner) -> AbstractContextManager[object]:
    """Let `batch_wait` pass only while the consumer is idle, and no handler runs.

    On the real clock, a pause of the test's process would cut a batch in two.
    """
    now = 0.0

    def clock() -> float:
        nonlocal now
        if queue.session.is_idle and not runner.in_flight:
            now += TICK
        return now

    return patch("rabbitmq_workers.consume.backlog.monotonic", clock)


def consume(
    handler: Callable[..., object],
    messages: Iterable[Body],
    *,
    lose_connection_after: int | None = None,
    **options: Any,
) -> Consumed:
    """Deliver messages to a handler with these options of `App.consumer`, until all are settled."""
    app = App()
    app.consumer(QUEUE, **options)(handler)
    check_app(app)
    settings = ConsumerSettings.model_construct(queues={QUEUE: WITHOUT_WAITING})
    consumer_spec = app.consumers[QUEUE].resolve(settings)

    numbered = [as_message(body, number) for number, body in enumerate(messages, 1)]
    queue = Queue(QUEUE, numbered, lose_connection_after)

    with (
        Capture(),
        closing(EventLoop()) as loop,
        closing(create_runner(settings, consumer_spec, loop)) as runner,
    ):
        kind = consumer_class(consumer_spec)
        consumer = kind(settings, runner, ConsumerMetrics(), queue, StopCondition(settings))
        with watch(consumer, queue), idle_clock(queue, runner):
            serve(consumer, queue, TIMEOUT)
    return Consumed(tuple(queue.results))
