"""The path of a failed message: a retry, or a dead letter that says why."""

import logging
import socket
from collections.abc import Hashable, Iterable
from datetime import UTC, datetime
from functools import partial
from time import time
from typing import Any

from rabbitmq_workers import headers
from rabbitmq_workers.amqp.properties import VerbatimProperties, copy_for_new_attempt
from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.amqp.requests import ask
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.delivery import Delivery, Failure, count_failed_deliveries, identity
from rabbitmq_workers.consume.failures import expiry
from rabbitmq_workers.consume.failures.inspection import Inspection, Route
from rabbitmq_workers.consume.failures.retry_scheduler import (
    MAX_REMEMBERED,
    SPARE_ROOM,
    RetryScheduler,
    ScheduledAttempt,
    room_in_frame,
)
from rabbitmq_workers.delays import find_owner
from rabbitmq_workers.errors import HandlerTimeout, Reject, UnconfirmedError, UnroutableError
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.message import Message
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

LONGEST_TRACEBACK = 16 * 1024
"""The most bytes of a traceback that a dead letter's header holds."""
KEEP_SECONDS = 600
"""How long a message that can't become a dead letter waits in a delay queue for another attempt."""
MAX_ROUNDS = 3
"""The rejects of one message that prove a dead-letter route to lead straight back."""
AT_DELIVERY_LIMIT = (
    "After {count} failed deliveries, this message has used up its queue's delivery limit. Check"
    " whether a handler crashes its worker, or whether the worker keeps losing its connection."
)
REJECTED_INSTEAD = (
    "The worker couldn't publish the dead letter, so it rejected the message instead. The broker"
    " drops a rejected message unless the queue has a dead-letter exchange. Publishing failed with:"
    " {error}"
)
LEFT_TO_BROKER = (
    "The worker rejected the message, because MQ_DEAD_LETTERS is broker. The broker drops a"
    " rejected message unless the queue has a dead-letter exchange."
)
CONSUMER_TIMED_OUT = (
    "The broker took the message back, probably because this worker held it for longer than the"
    " queue's consumer timeout. If the message was waiting behind slow messages, lower MQ_PREFETCH."
    " If the job itself takes that long, set the handler's timeout in your code. Then apply the"
    " output of `workers values` or `workers definitions` again, which raises the consumer timeout."
)
MAX_LOST_CALLS = 6
"""The failed deliveries that end a periodic run that has waited, like a delivery limit of 5."""
TOO_MANY_LOST_CALLS = (
    f"Workers have ended or lost their connection {MAX_LOST_CALLS} times while they held this run."
    " Check whether the handler crashes its pod, for example by running out of memory. If the"
    ' handler holds the GIL for a long time, give it the option pool="processes".'
)


class FailurePath:
    """Retries or dead-letters failed messages.

    Both publish a copy. The original is acknowledged only after the broker has confirmed the copy.
    """

    def __init__(
        self,
        spec: ConsumerSpec,
        scheduler: RetryScheduler,
        inspection: Inspection,
        acks: Acks,
        sender: Sender,
        metrics: ConsumerMetrics,
    ) -> None:
        self._scheduler = scheduler
        self._inspection = inspection
        self._spec = spec
        self._is_periodic = spec.handlers[0].is_periodic
        self._acks = acks
        self._sender = sender
        self._metrics = metrics
        self._copies = scheduler.copies
        self._timed_out: set[Hashable] = set()
        self._rejects_at_once = False
        """True for the rest of an alarm, once the queue's dead-letter route has been proven."""

    def count_earlier_attempts(self, exchange: str, message: Message) -> int:
        """Return a message's failed attempts before its queue's own route brought it back.

        That is the usual retry of a pika program: reject, wait in a queue with a TTL, and return.
        """
        if not self._spec.options["inspect_queue"]:
            return 0

        rejects = self._count_rejects(message)
        if not self._has_come_back(exchange, message):
            return rejects
        return rejects + headers.read_count(message.headers, headers.ATTEMPTS)

    def is_at_delivery_limit(self, message: Message) -> bool:
        """Return True if a message has used up the delivery limit of a queue that would drop it.

        A message gets three quarters of the limit. The rest is spare, since the worker may die
        before the dead letter is confirmed.
        """
        limit = self._inspection.delivery_limit
        if not (limit and message.redelivered):
            return False
        return headers.read_count(message.headers, headers.DELIVERY_COUNT) >= limit - limit // 4

    def find_refusal(self, message: Message, unreadable: list[str | bytes]) -> BaseException | None:
        """Return the error that fails a message before it reaches its handler, if there is one."""
        if unreadable:
            return Reject(f"The header {unreadable[0]!r} nests too deeply to be read.")
        if self._timed_out and message.redelivered and identity(message) in self._timed_out:
            self._timed_out.remove(identity(message))
            return HandlerTimeout(CONSUMER_TIMED_OUT)
        if self._is_periodic and _has_lost_too_many_calls(message):
            return Reject(TOO_MANY_LOST_CALLS)
        if self.is_at_delivery_limit(message):
            return Reject(AT_DELIVERY_LIMIT.format(count=count_failed_deliveries(message)))
        return None

    def retry(self, delivery: Delivery, handler: str, delay: float) -> None:
        """Schedule a message's next attempt."""
        self._metrics.retried.labels(handler).inc()
        due_at = time() + delay if delay else 0.0
        attempt = ScheduledAttempt(delivery.attempt + 1, due_at, delivery.expires_at)
        self._scheduler.retry(delivery, attempt)

    def dead_letter(self, delivery: Delivery, failure: Failure) -> None:
        """Use the queue's own route until that brings the message back, and then NAME.dead."""
        target, message = self._inspection.target, delivery.as_received()
        if self._rejects_at_once:
            self._reject(delivery, failure, UnconfirmedError(self._sender.stall_reason))
        elif self._inspection.has_hidden_route and not self._is_back_after_reject(message):
            self._reject(delivery, failure)
        elif self._may_lead_back(target) and self._has_come_back(delivery.method.exchange, message):
            self._publish(delivery, failure, self._inspection.dead_queue)
        else:
            self._publish(delivery, failure, target)

    def record_consumer_timeout(self, running: Iterable[Delivery]) -> None:
        """Remember messages that hit the consumer timeout, to fail them when they are redelivered.

        RabbitMQ 4.3 doesn't count a consumer timeout as a failure, so they would loop forever.
        """
        if len(self._timed_out) > MAX_REMEMBERED:
            self._timed_out.clear()
        self._timed_out.update(identity(delivery.as_received()) for delivery in running)

    def tick(self) -> None:
        """Leave stalled dead letters to the broker, if it is certain to keep them."""
        self._rejects_at_once &= self._sender.blocked
        if not self._scheduler.find_stalled() or self._inspection.is_last_stop:
            return

        if self._inspection.leaves_to_broker:
            self._reject_stalled(is_safe=True)
        elif any(copy.reject for copy in self._copies.stalled.values()):
            ask(self._acks.last_session, self._inspection.prove_route(), self._reject_stalled)

    def _has_come_back(self, exchange: str, message: Message) -> bool:
        """Return True if the queue's own route has returned a dead letter of this worker's."""
        own = self._inspection.own_route
        if own is None or message.headers.get(headers.FAILED_QUEUE) != self._spec.queue:
            return False

        return _has_waited(message) or exchange == own.exchange != ""

    def _is_back_after_reject(self, message: Message) -> bool:
        """Return True if the broker's dead-letter route has returned a rejected message."""
        return self._count_rejects(message) >= (1 if _has_waited(message) else MAX_ROUNDS)

    def _count_rejects(self, message: Message) -> int:
        return sum(
            headers.read_count(death, "count")
            for death in _read_deaths(message)
            if (death.get("queue"), death.get("reason")) == (self._spec.queue, "rejected")
        )

    def _may_lead_back(self, route: Route) -> bool:
        return route == self._inspection.own_route != self._inspection.dead_queue

    def _publish(self, delivery: Delivery, failure: Failure, route: Route) -> None:
        """Publish a copy with the failure in its headers, which a plain reject can't add."""
        # A delay queue has replaced the routing key of a message that was retried.
        key = route.key or delivery.as_received().original_routing_key
        frame_max = self._acks.last_session.frame_max
        copy = annotate(delivery, failure, self._spec.queue, frame_max)
        if delivery.expires_at and self._may_lead_back(route):
            expires_at = expiry.encode(self._spec.queue, delivery.expires_at)
            copy.set_header(headers.EXPIRES_AT, expires_at)
        if room_in_frame(frame_max, copy) < -SPARE_ROOM:
            copy = copy_for_new_attempt(delivery.method, delivery.properties)

        then = partial(self._on_published, delivery, failure, route)
        reject = partial(self._reject, delivery, failure)
        self._copies.publish(delivery, copy, (route.exchange, key), then, reject)

    def _on_published(
        self, delivery: Delivery, failure: Failure, route: Route, error: Exception | None
    ) -> None:
        is_looping = error is not None and self._is_back_after_reject(delivery.as_received())
        if error is None:
            self._acks.audit_dead_letter(delivery.as_received())
            self._acks.ack(delivery)
            self._metrics.dead_lettered.labels(failure.handler).inc()
            self._log("dead_lettered", logging.WARNING, delivery, failure)
        elif self._inspection.is_last_stop:
            self._try_later(delivery, failure, "A dead-letter queue has none of its own.")
        elif self._inspection.leaves_to_broker and not is_looping:
            self._reject(delivery, failure, error)
        elif self._spec.options["dead_letters"] == "off":
            self._acks.ack(delivery)
            self._metrics.given_up.inc()
            reason = "The queue's dead-letter route leads back, so the worker dropped the message."
            self._log("given_up", logging.ERROR, delivery, failure, reason=reason)
        elif route != self._inspection.dead_queue and self._spec.options["inspect_queue"]:
            self._publish(delivery, failure, self._inspection.dead_queue)
        elif route == self._inspection.dead_queue and isinstance(error, UnroutableError):
            reason = f"The queue {route.key!r} doesn't exist. {self._scheduler.advice}"
            self._try_later(delivery, failure, reason)
        else:
            reason = f"The worker couldn't publish the dead letter. {error}"
            self._try_later(delivery, failure, reason)

    def _reject_stalled(self, is_safe: bool) -> None:
        if not is_safe:
            return  # The originals wait for their confirms, as those of retries do.

        self._rejects_at_once = self._sender.blocked
        reason = f"The broker didn't confirm the dead letter: {self._sender.stall_reason}"
        dead_letters = [confirm for confirm, copy in self._copies.stalled.items() if copy.reject]
        for copy in self._copies.cancel(dead_letters):
            if copy.reject:
                copy.reject(UnconfirmedError(reason))

    def _reject(self, delivery: Delivery, failure: Failure, error: Exception | None = None) -> None:
        self._acks.reject(delivery, requeue=False)
        self._metrics.given_up.inc()
        reason = REJECTED_INSTEAD.format(error=error) if error else LEFT_TO_BROKER
        self._log("given_up", logging.ERROR, delivery, failure, reason=reason)

    def _try_later(self, delivery: Delivery, failure: Failure, reason: str) -> None:
        attempt = ScheduledAttempt(delivery.attempt + 1, time() + KEEP_SECONDS)
        self._scheduler.postpone(delivery, attempt)
        self._metrics.kept.inc()
        retry = f"in {KEEP_SECONDS} s"
        self._log("kept", logging.WARNING, delivery, failure, retry=retry, reason=reason)

    def _log(
        self, event: str, level: int, delivery: Delivery, failure: Failure, **more: Any
    ) -> None:
        fields = logs.handler_fields(self._spec.queue, failure.handler)
        fields |= logs.message_fields(delivery.as_received())
        logs.event(event, level, **fields, attempts=delivery.attempt, detail=failure.detail, **more)


def annotate(
    delivery: Delivery, failure: Failure, queue: str, frame_max: int
) -> VerbatimProperties:
    """Return the properties of a dead letter. Of a traceback that is too long, keep the end."""
    copy = copy_for_new_attempt(delivery.method, delivery.properties)
    copy.drop_headers(headers.DUE_AT)
    copy.add_header(headers.ORIGINAL_EXCHANGE, delivery.method.exchange)
    copy.add_header(headers.ORIGINAL_ROUTING_KEY, delivery.method.routing_key)
    copy.set_header(headers.ATTEMPTS, delivery.attempt)
    copy.set_header(headers.FAILED_AT, datetime.now(UTC))

    texts = {
        headers.FAILED_BY: socket.gethostname(),
        headers.FAILED_QUEUE: queue,
        headers.FAILED_HANDLER: failure.handler,
        headers.EXCEPTION_TYPE: failure.type,
        headers.EXCEPTION_MESSAGE: failure.message,
        headers.EXCEPTION_LOCATION: failure.location,
    }
    for name, text in texts.items():
        copy.set_header(name, _encode(text).decode())

    copy.set_header(headers.EXCEPTION_STACKTRACE, "")  # Count the header's name in the size.
    size = min(room_in_frame(frame_max, copy), LONGEST_TRACEBACK)
    if size > 0:
        end = _encode(failure.traceback)[-size:]
        copy.set_header(headers.EXCEPTION_STACKTRACE, end.decode(errors="ignore"))
    return copy


def _read_deaths(message: Message) -> list[dict[str, Any]]:
    deaths = headers.read_list(message.headers, headers.DEATH)
    return [each for each in deaths if isinstance(each, dict)]


def _has_waited(message: Message) -> bool:
    """Return True if the message has waited in a queue with a TTL, other than our delay queues."""
    return any(
        death.get("reason") == "expired" and not find_owner(str(death.get("queue")))
        for death in _read_deaths(message)
    )


def _has_lost_too_many_calls(message: Message) -> bool:
    """Apply a delivery limit to a periodic run whose full count the broker no longer knows."""
    is_copy = headers.CARRIED_DELIVERY_COUNT in message.headers
    return is_copy and count_failed_deliveries(message) >= MAX_LOST_CALLS


def _encode(text: str) -> bytes:
    return text.encode(errors="backslashreplace")  # An error may quote lone surrogates.
