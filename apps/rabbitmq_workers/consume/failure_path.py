"""The path of a failed message: a retry, or a dead letter that says why."""

import logging
import shlex
import socket
from collections.abc import Hashable, Iterable
from datetime import UTC, datetime
from functools import partial
from time import time

from rabbitmq_workers import headers
from rabbitmq_workers.amqp.properties import VerbatimProperties, copy_for_new_attempt
from rabbitmq_workers.amqp.publisher import Sender
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.delivery import Delivery, Failure, count_failed_deliveries, identity
from rabbitmq_workers.consume.inspection import Inspection
from rabbitmq_workers.consume.retry_scheduler import (
    MAX_REMEMBERED,
    Copies,
    RetryScheduler,
    ScheduledAttempt,
    room_in_frame,
)
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.errors import (
    BadMessageError,
    HandlerTimeout,
    RefusedError,
    Reject,
    UnconfirmedError,
    UnroutableError,
)
from rabbitmq_workers.message import Message, Result
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics

LONGEST_TRACEBACK = 16 * 1024
"""The most bytes of a traceback that a dead letter's header holds."""
KEEP_SECONDS = 600
"""The wait before another attempt, for a message that can't become a dead letter."""
INSPECTION_WAIT_SECONDS = 0.1
"""How often a message without a dead letter checks whether the queue's route has been found."""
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
        app_name: str,
        runner: Runner,
        scheduler: RetryScheduler,
        inspection: Inspection,
        acks: Acks,
        sender: Sender,
        metrics: ConsumerMetrics,
    ) -> None:
        self._app_name = app_name
        self._scheduler = scheduler
        self._inspection = inspection
        self._spec = runner.spec
        self._is_periodic = runner.spec.handlers[0].is_periodic
        self._acks = acks
        self._sender = sender
        self._metrics = metrics
        self._dead_letters = Copies(sender, acks)
        self._dispatcher = runner.dispatcher
        self._timed_out: set[Hashable] = set()

    @property
    def in_flight(self) -> int:
        """How many copies await their confirm, not counting stalled ones."""
        return self._scheduler.in_flight + len(self._dead_letters.pending)

    def fail_unhandled(self, delivery: Delivery, unreadable: list[str | bytes]) -> Failure | None:
        """If a message must not reach the handler, fail it and return the failure."""
        message = delivery.message
        error: BaseException
        if unreadable:
            error = Reject(f"The header {unreadable[0]!r} nests too deeply to be read.")
        elif self._timed_out and message.redelivered and identity(message) in self._timed_out:
            self._timed_out.remove(identity(message))
            error = HandlerTimeout(CONSUMER_TIMED_OUT)
        elif self._is_periodic and _has_lost_too_many_calls(message):
            error = Reject(TOO_MANY_LOST_CALLS)
        else:
            return None

        reporter = self._dispatcher.reporters[self._dispatcher.find_name(message)]
        failure = reporter.report([message], error)[message]
        self.settle(delivery, failure)
        return failure

    def settle(self, delivery: Delivery, failure: Failure) -> None:
        """Retry a message, or dead-letter it if it was rejected or has no retry left."""
        policy = self._dispatcher.policy(failure.handler)
        if failure.result is Result.REJECTED or policy.is_last(delivery.attempt):
            key = delivery.as_received().original_routing_key
            self._dead_letter(delivery, failure, self._spec.dead_letter_route(key))
            return

        self._metrics.retried.labels(failure.handler).inc()
        delay = policy.delay(delivery.attempt, failure.retry_after)
        attempt = ScheduledAttempt(delivery.attempt + 1, time() + delay if delay else 0.0)
        self._scheduler.retry(delivery, attempt)

    def record_consumer_timeout(self, running: Iterable[Delivery]) -> None:
        """Remember messages that hit the consumer timeout, to fail them when they are redelivered.

        RabbitMQ 4.3 doesn't count a consumer timeout as a failure, so they would loop forever.
        """
        if len(self._timed_out) > MAX_REMEMBERED:
            self._timed_out.clear()
        self._timed_out.update(identity(delivery.as_received()) for delivery in running)

    def tick(self) -> None:
        """Check for stalled copies. If a dead letter's copy is stalled, stop waiting for it."""
        self._scheduler.tick()

        self._dead_letters.find_stalled()
        for copy in self._dead_letters.cancel_stalled():
            reason = f"The broker didn't confirm the dead letter: {self._sender.stall_reason}"
            copy.then(UnconfirmedError(reason))

    def end(self) -> None:
        """Forget everything that is unsettled: the broker redelivers it."""
        self._scheduler.end()
        self._dead_letters.end()

    def _dead_letter(self, delivery: Delivery, failure: Failure, route: tuple[str, str]) -> None:
        """Publish a copy with the failure in its headers, which a plain reject can't add."""
        then = partial(self._finish_dead_letter, delivery, failure, route)
        if self._sender.blocked:
            then(UnconfirmedError(self._sender.stall_reason))
            return

        copy = annotate(delivery, failure, self._spec.queue, self._acks.last_session.frame_max)
        self._dead_letters.publish(delivery, copy, *route, then)

    def _finish_dead_letter(
        self, delivery: Delivery, failure: Failure, route: tuple[str, str], error: Exception | None
    ) -> None:
        message = delivery.as_received()
        fields = logs.handler_fields(self._spec.queue, failure.handler)
        fields |= logs.message_fields(message)
        fields |= {"attempts": delivery.attempt, "detail": failure.detail}

        own_route = route
        if found := self._inspection.route:
            own_route = found.exchange, found.key or message.original_routing_key

        if error is None:
            self._acks.audit_dead_letter(message)
            self._acks.ack(delivery)
            self._metrics.dead_lettered.labels(failure.handler).inc()
            logs.event("dead_lettered", logging.WARNING, **fields)
        elif self._may_reject(error):
            self._acks.reject(delivery, requeue=False)
            self._metrics.given_up.inc()
            reason = (
                "The worker couldn't publish the dead letter, so it rejected the message instead."
                " The broker drops a rejected message unless the queue has a dead-letter exchange."
                f" Publishing failed with: {error}"
            )
            logs.event("given_up", logging.ERROR, **fields, reason=reason)
        elif self._inspection.is_running:
            again = partial(self._finish_dead_letter, delivery, failure, route, error)
            self._acks.last_session.call_later(INSPECTION_WAIT_SECONDS, again)
        elif own_route != route:
            # Unlike a reject, a copy shows whether the queue's dead-letter exchange has a binding.
            self._dead_letter(delivery, failure, own_route)
        else:
            attempt = ScheduledAttempt(delivery.attempt + 1, time() + KEEP_SECONDS)
            self._scheduler.keep(delivery, attempt)
            self._metrics.kept.inc()
            fields |= {"retry": f"in {KEEP_SECONDS} s", "reason": self._explain_keeping(error)}
            logs.event("kept", logging.WARNING, **fields)

    def _may_reject(self, copy_error: Exception) -> bool:
        """Return True if the broker keeps a rejected message, or the user wants it dropped."""
        if self._spec.queue.endswith(DEAD_SUFFIX):
            return False
        if self._spec.options["dead_letters"] != "worker":
            return True

        # A route that has returned or refused the copy may lose the broker's dead letter too.
        is_unanswered = isinstance(copy_error, UnconfirmedError | BadMessageError)
        return is_unanswered and self._inspection.route is not None

    def _explain_keeping(self, copy_error: Exception) -> str:
        queue = self._spec.queue
        if queue.endswith(DEAD_SUFFIX):
            return "A dead-letter queue has no dead-letter queue of its own."

        reason = f"The worker couldn't publish the dead letter. {copy_error}"
        if isinstance(copy_error, RefusedError):
            return (
                f"{reason} If the worker's user may not publish, but the broker dead-letters this"
                " queue, set MQ_DEAD_LETTERS=broker."
            )
        if not isinstance(copy_error, UnroutableError):
            return reason
        if self._spec.options["hint_dead_letters"]:
            return f"{reason} If the queue is older than its values, set queues.{queue}.adopt=true."

        session = self._acks.last_session
        version = ".".join(map(str, session.version[:2]))
        words = [self._app_name, "--vhost", session.vhost, "--rabbitmq", version]
        return (
            f"{reason} To create {queue + DEAD_SUFFIX!r}, run `workers definitions"
            f" {shlex.join(words)} | rabbitmqctl import_definitions`. If a policy dead-letters this"
            " queue, set MQ_DEAD_LETTERS=broker instead."
        )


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


def _has_lost_too_many_calls(message: Message) -> bool:
    """Apply a delivery limit to a periodic run whose full count the broker no longer knows."""
    is_copy = headers.CARRIED_DELIVERY_COUNT in message.headers
    return is_copy and count_failed_deliveries(message) >= MAX_LOST_CALLS


def _encode(text: str) -> bytes:
    return text.encode(errors="backslashreplace")  # An error may quote lone surrogates.
