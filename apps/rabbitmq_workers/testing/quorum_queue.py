"""An in-memory quorum queue, and a consumer on it that never waits.

As on RabbitMQ 4.3, a lost connection counts as a failed delivery, and a nack doesn't.
"""

from __future__ import annotations

from asyncio import CancelledError
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import partial
from time import time
from typing import Any

from pika import spec

from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.publisher import Confirm, Publication
from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.consumer import Consumer
from rabbitmq_workers.consume.results import Failures, Outcome
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Job, Runner
from rabbitmq_workers.consume.runners.dispatcher import Route
from rabbitmq_workers.consume.runners.threads import Handle, ThreadRunner
from rabbitmq_workers.delays import encode_due_time
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.headers import COUNTS, DUE_AT
from rabbitmq_workers.message import Body, Message, with_headers
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics
from rabbitmq_workers.testing import fakes
from rabbitmq_workers.testing.callers import Caller
from rabbitmq_workers.testing.capture import as_received, make_confirm
from rabbitmq_workers.testing.fakes import FakeChannel
from rabbitmq_workers.testing.history import Attempt, MessageResult

TAG = "consumer"
MAX_ATTEMPTS = 1000
"""Of a message whose retries have no limit."""
BATCH_WAIT = 0.1
"""Seconds, at most."""
HANDLER_ERRORS = (Exception, SystemExit, CancelledError, HandlerTimeout, BaseExceptionGroup)
"""Any other is meant for the test whose thread a handler has borrowed, such as Ctrl-C."""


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
        return as_received(with_headers(self.message.properties, added))


class Queue(FakeChannel):
    """A fake quorum queue and its dead-letter queue.

    It loses the connection once, after `lose_after` outcomes.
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
        """Acknowledged before the connection is lost. However fast that was, they come back."""
        self._prefetch = 1
        self._on_message: Callable[..., None] | None = None

    @property
    def has_ready(self) -> bool:
        """True if a message waits for its delivery."""
        return bool(self._ready)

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
        delivery, result, _, failure, _ = outcome
        attempt = Attempt(delivery.message, result, failure.error if failure else None)
        self._histories[delivery.tag].attempts.append(attempt)

        if self._lose_after is not None:
            self._lose_after -= 1
            if self._lose_after <= 0:
                self._lose_after = None
                self.session.lost = True

    def send(self, publications: Iterable[Publication]) -> list[Confirm]:
        """Accept and confirm retries and dead letters."""
        confirms: list[Confirm] = []
        for publication in publications:
            body, properties, tag = publication.message
            method = spec.Basic.Deliver(TAG, 1, False, "", publication.routing_key)
            copy = Message.delivered(method, as_received(properties), body)

            self._copied.add(tag)
            if publication.routing_key == self.name:
                self._ready.append(Stored(self._histories[tag], copy))
            else:
                self._histories[tag].dead = copy
            confirms.append(make_confirm())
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

    def _settle(self, tag: int) -> Stored:
        self.answers += 1
        return self._held.pop(tag)


class WatchedConsumer(Consumer):
    """A consumer that reports its outcomes to the fake queue."""

    fake: Queue
    caller: Caller

    def raise_if_stopped(self) -> None:
        if self.caller.reason_to_stop:
            raise self.caller.reason_to_stop

    def tick(self) -> None:
        self.raise_if_stopped()
        if not (self.fake.has_ready or self.in_flight):
            self._backlog.end_wait()  # No more can come, and the test may have frozen the clock.
        super().tick()

    def settle(self, outcome: Outcome) -> None:
        self.fake.record(outcome)

        has_no_limit = self._failures.policy(outcome.handler).has_no_limit
        if has_no_limit and outcome.failure and outcome.delivery.attempt >= MAX_ATTEMPTS:
            reason = f"a message has failed {MAX_ATTEMPTS} times: {outcome.failure.detail}"
            raise RuntimeError(reason) from outcome.failure.error

        if outcome.failure:
            outcome = outcome._replace(failure=outcome.failure._replace(retry_after=None))
        super().settle(outcome)


class CallerRunner(ThreadRunner):
    """Runs a plain handler where the caller wants it, one call at a time."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, caller: Caller) -> None:
        self._caller = caller
        spec = replace(spec, options=spec.options | {"concurrency": 1})
        super().__init__(settings, spec, caller.loop)

    def _run_job(self, call: Handle, job: Job) -> None:
        self._caller.run_job(partial(super()._run_job, call, job))

    def _finish(self, job: Job, route: Route, failures: Failures, started: float) -> None:
        for failure in failures.values():
            if failure.error and not isinstance(failure.error, HANDLER_ERRORS):
                self._caller.pass_on(failure.error)
        super()._finish(job, route, failures, started)


class MemoryConsumer:
    """Handles one list of a queue's messages after another. Raises ConfigError."""

    def __init__(self, spec: ConsumerSpec) -> None:
        overrides: QueueOptions = {
            "pool": "threads",
            "backoff": 0,
            "throttle_rate": 0,
            "batch_wait": min(spec.options.get("batch_wait", BATCH_WAIT), BATCH_WAIT),
        }
        self._settings = ConsumerSettings.model_construct(queues={spec.queue: overrides})
        self._spec = spec.resolve(self._settings)

    def consume(
        self, messages: Iterable[Message], caller: Caller, lose_after: int | None, timeout: float
    ) -> list[MessageResult]:
        """Run until each message is settled. Raises TimeoutError."""
        queue = Queue(self._spec.queue, messages, lose_after)
        runner = self._create_runner(caller)
        consumer = WatchedConsumer(self._settings, runner, ConsumerMetrics(), queue)
        consumer.fake, consumer.caller = queue, caller

        try:
            fakes.serve(consumer, queue, timeout)
            consumer.raise_if_stopped()
        except TimeoutError:
            text = f"no handler has returned for {timeout:g} s; set a timeout to interrupt it"
            raise TimeoutError(text) from None
        finally:
            runner.close()
            runner.join(2 * BATCH_WAIT)
        return queue.results

    def _create_runner(self, caller: Caller) -> Runner:
        if self._spec.is_async:
            return create_runner(self._settings, self._spec, caller.loop)
        return CallerRunner(self._settings, self._spec, caller)


def as_message(given: Body, number: int) -> Message:
    """Return a Message as it is, or else one with this payload and the id `test-NUMBER`."""
    if isinstance(given, Message):
        return given

    body, properties, _ = encode_message(given, f"test-{number}")
    message = Message(body)
    message.properties = properties
    return message
