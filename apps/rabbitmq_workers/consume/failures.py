"""The path of a failed message: a retry, or a dead letter that says why."""

from __future__ import annotations

import logging
import socket
from collections import OrderedDict
from collections.abc import Callable, Hashable, Iterable
from concurrent.futures import Future
from datetime import UTC, datetime
from functools import partial
from time import monotonic
from typing import Any, NamedTuple

from rabbitmq_workers import headers
from rabbitmq_workers.amqp.encoding import FRAME_RESERVE
from rabbitmq_workers.amqp.properties import (
    ReceivedProperties,
    VerbatimProperties,
    copy_for_new_attempt,
)
from rabbitmq_workers.amqp.publisher import Publication, Sender
from rabbitmq_workers.consume.acks import Acks, audit_dead_letter
from rabbitmq_workers.consume.reports import Reporter
from rabbitmq_workers.consume.results import Delivery, Failure
from rabbitmq_workers.consume.retries import RetryPolicy
from rabbitmq_workers.errors import HandlerTimeout, Reject
from rabbitmq_workers.headers import read_count
from rabbitmq_workers.message import Message, Outgoing, Result
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

CONFIRM_WITHIN = 5.0
"""Seconds that a copy has to be confirmed."""
LONGEST_TRACEBACK = 16 * 1024
"""Bytes."""
REMEMBERED = 10_000
"""Messages whose failures the worker counts, because a classic queue doesn't."""
TAKEN_BACK = (
    "the broker took the message back, as it does after the queue's consumer timeout;"
    " raise consumer-timeout, or lower MQ_PREFETCH if messages wait for others"
)

OnCopied = Callable[[str | None], None]
"""Gets None once a copy is confirmed, or else why it wasn't."""


class _Copy(NamedTuple):
    deadline: float
    then: OnCopied


class FailurePath:
    """Settles failed messages. One is acknowledged only after its copy is confirmed."""

    def __init__(
        self, settings: Settings, acks: Acks, sender: Sender, metrics: ConsumerMetrics
    ) -> None:
        self.policy = RetryPolicy(settings)
        self.copying: dict[Future[None], _Copy] = {}
        """Copies that wait for their confirms."""
        self.delayed: dict[int, tuple[Delivery, Failure]] = {}
        """Messages that wait here for their retries, by tag. A closed channel returns them."""
        self._settings = settings
        self._acks = acks
        self._sender = sender
        self._metrics = metrics
        self._reporter = Reporter(settings, in_batches=False)
        self._rejections: OrderedDict[Hashable, int] = OrderedDict()
        self._taken_back: dict[Hashable, Failure | None] = {}
        self._has_warned = False

    def attempt(self, message: Message) -> int:
        """Return the number of the attempt that this delivery is, from 1."""
        earlier = read_count(message.headers, headers.RETRIES)
        if not message.redelivered:
            return earlier + 1
        failed = read_count(message.headers, headers.DELIVERY_COUNT)
        # A classic queue counts nothing, and passes a publisher's header on. Without an id, equal
        # bodies share our own count, so that is the last resort.
        if message.id or not failed:
            failed = max(failed, self._rejections.get(_identity(message), 0))
        return earlier + failed + 1

    def fail_unhandled(self, delivery: Delivery, unreadable: list[str | bytes]) -> Failure | None:
        """Settle a message that must not reach the handler, and return why. Otherwise None."""
        message = delivery.message
        if unreadable:
            error = Reject(f"the header {unreadable[0]!r} nests too deeply to be read")
            failure = self._reporter.report([message], error)[message]
        elif self._taken_back and message.redelivered and _identity(message) in self._taken_back:
            failure = self._taken_back.pop(_identity(message)) or self._timed_out(message)
        else:
            return None
        self.settle(delivery, failure, may_wait=False)
        return failure

    def settle(self, delivery: Delivery, failure: Failure, may_wait: bool = True) -> None:
        """Retry a message, or dead-letter it if it was rejected or has no retry left."""
        if failure.result is Result.REJECTED or self.policy.is_last(delivery.attempt):
            self._dead_letter(delivery, failure)
            return
        self._metrics.retried.inc()
        if self._settings.retry_queue:
            self._retry_through(self._settings.retry_queue, delivery, failure)
        elif self._settings.delayed_retry or not may_wait:
            self._requeue(delivery)
        else:
            self._requeue_later(delivery, failure)

    def note_taken_back(self, running: Iterable[Delivery]) -> None:
        """Fail these and the delayed messages when they return.

        RabbitMQ 4.3 doesn't count a consumer timeout as a failure, so they would loop forever.
        """
        if len(self._taken_back) > REMEMBERED:
            self._taken_back.clear()
        for delivery, failure in (*((each, None) for each in running), *self.delayed.values()):
            self._taken_back[_identity(_as_received(delivery))] = failure

    def tick(self) -> None:
        """Give up on copies that are blocked or late."""
        now = monotonic()
        for future, copy in list(self.copying.items()):
            if (self._sender.blocked or now >= copy.deadline) and future.cancel():
                del self.copying[future]
                copy.then(f"its copy was not confirmed: {self._sender.stall_reason}")

    def end(self) -> None:
        """Forget everything that is unsettled: the broker redelivers it."""
        for future in self.copying:
            future.cancel()
        self.copying.clear()
        self.delayed.clear()

    def _timed_out(self, message: Message) -> Failure:
        return self._reporter.report([message], HandlerTimeout(TAKEN_BACK))[message]

    def _requeue(self, delivery: Delivery) -> None:
        self.delayed.pop(delivery.tag, None)
        message = _as_received(delivery)
        identity, earlier = _identity(message), read_count(message.headers, headers.RETRIES)
        self._rejections[identity] = delivery.attempt - earlier
        self._rejections.move_to_end(identity)
        if len(self._rejections) > REMEMBERED:
            self._rejections.popitem(last=False)
        self._acks.reject(delivery, requeue=True)

    def _requeue_later(self, delivery: Delivery, failure: Failure) -> None:
        """Wait here, or an outage would use up all retries at once."""
        delay = self.policy.delay(delivery.attempt)
        if delay and not (self._has_warned or self._settings.single_active_consumer):
            self._has_warned = True
            detail = (
                "failed messages wait in this worker, so good ones may wait too; give the queue"
                " x-delayed-retry-type=failed and set MQ_DELAYED_RETRY, or set MQ_RETRY_QUEUE"
            )
            logs.event(
                "no_delayed_retry", logging.WARNING, queue=self._settings.queue, detail=detail
            )
        self.delayed[delivery.tag] = (delivery, failure)
        delivery.session.call_later(delay, partial(self._requeue, delivery))

    def _retry_through(self, queue: str, delivery: Delivery, failure: Failure) -> None:
        def then(copy_error: str | None) -> None:
            if copy_error is None:
                self._acks.ack(delivery)
                return
            fields = logs.message_fields(_as_received(delivery))
            logs.event(
                "retry_queue_failed", logging.ERROR, **fields, queue=queue, detail=copy_error
            )
            self._requeue_later(delivery, failure)

        copy = copy_for_new_attempt(delivery.method, delivery.properties)
        copy.set_header(headers.RETRIES, delivery.attempt)
        copy.set_header(headers.REPUBLISHED, True)
        self._publish(delivery, copy, "", queue, then)

    def _dead_letter(self, delivery: Delivery, failure: Failure) -> None:
        """AMQP 0-9-1 can't annotate a reject, so publish an annotated copy if possible."""
        exchange, key = self._settings.dead_letter_exchange, self._settings.dead_letter_routing_key
        then = partial(self._finish_dead_letter, delivery, failure)
        if not (exchange or key):
            then("MQ_DEAD_LETTER_EXCHANGE and MQ_DEAD_LETTER_ROUTING_KEY are not set")
            return

        copy = annotate(delivery, failure, self._settings.queue)
        self._publish(delivery, copy, exchange or "", key or delivery.method.routing_key, then)

    def _finish_dead_letter(
        self, delivery: Delivery, failure: Failure, copy_error: str | None
    ) -> None:
        message = _as_received(delivery)
        fields: dict[str, Any] = {"queue": self._settings.queue, **logs.message_fields(message)}
        fields |= {
            "attempts": delivery.attempt,
            "detail": failure.detail,
            "annotated": copy_error is None,
        }

        if self._settings.audit:
            audit_dead_letter(message)
        if copy_error is None:
            self._acks.ack(delivery)
        else:
            fields["reason"] = copy_error
            self._acks.reject(delivery, requeue=False)

        self._metrics.dead_lettered.labels("true" if copy_error is None else "false").inc()
        logs.event("dead_lettered", logging.WARNING, **fields)

    def _publish(
        self, delivery: Delivery, copy: VerbatimProperties, exchange: str, key: str, then: OnCopied
    ) -> None:
        if _room(delivery, copy) < 0:
            then("its copy's headers would not fit into a frame")
            return
        if self._sender.blocked:
            then(self._sender.stall_reason)
            return

        message = Outgoing(delivery.body, copy, delivery.tag)
        [future] = self._sender.send([Publication(message, key, exchange)])
        self.copying[future] = _Copy(monotonic() + CONFIRM_WITHIN, then)
        answered = partial(self._on_answered, future)
        future.add_done_callback(lambda _: delivery.session.call_threadsafe(answered))

    def _on_answered(self, future: Future[None]) -> None:
        if copy := self.copying.pop(future, None):
            error = future.exception()
            copy.then(None if error is None else str(error))
            self._acks.flush()


def annotate(delivery: Delivery, failure: Failure, queue: str) -> VerbatimProperties:
    """Return the properties of a dead letter. The traceback loses its start if it doesn't fit."""
    copy = copy_for_new_attempt(delivery.method, delivery.properties)
    copy.add_header(headers.ORIGINAL_EXCHANGE, delivery.method.exchange)
    copy.add_header(headers.ORIGINAL_ROUTING_KEY, delivery.method.routing_key)
    copy.set_header(headers.ATTEMPTS, delivery.attempt)
    copy.set_header(headers.FAILED_AT, datetime.now(UTC))

    texts = {
        headers.FAILED_BY: socket.gethostname(),
        headers.FAILED_QUEUE: queue,
        headers.EXCEPTION_TYPE: failure.type,
        headers.EXCEPTION_MESSAGE: failure.message,
        headers.EXCEPTION_LOCATION: failure.location,
    }
    for name, text in texts.items():
        copy.set_header(name, _encode(text).decode())

    copy.set_header(headers.EXCEPTION_STACKTRACE, "")  # Its name takes room too.
    size = min(_room(delivery, copy), LONGEST_TRACEBACK)
    if size > 0:
        end = _encode(failure.traceback)[-size:]
        copy.set_header(headers.EXCEPTION_STACKTRACE, end.decode(errors="ignore"))
    return copy


def _encode(text: str) -> bytes:
    return text.encode(errors="backslashreplace")  # An error may quote lone surrogates.


def _room(delivery: Delivery, copy: VerbatimProperties) -> int:
    """Return how many more bytes of headers fit into the frame."""
    return delivery.session.frame_max - FRAME_RESERVE - copy.size


def _as_received(delivery: Delivery) -> Message:
    """Return the message without the handler's changes."""
    properties = ReceivedProperties().decode(delivery.properties)
    return Message.delivered(delivery.method, properties, delivery.body)


def _identity(message: Message) -> Hashable:
    """Return what recognizes a message when it is redelivered, even without an id."""
    return message.id, hash(message.body)
