"""The `workers produce` command: a loop over `publish_many`."""

from __future__ import annotations

import argparse
import inspect
import logging
import secrets
from collections.abc import Generator, Iterable
from math import inf
from threading import Lock, Thread
from time import monotonic, sleep
from typing import Any

from rabbitmq_workers.amqp.background import PublishingListener
from rabbitmq_workers.amqp.connection import Backoff
from rabbitmq_workers.amqp.encoding import ITERABLE_PAYLOADS, encode_message
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.publisher import Publication, Sender
from rabbitmq_workers.amqp.session import TICK, Session
from rabbitmq_workers.errors import BadMessageError, ConfigError, UnroutableError
from rabbitmq_workers.headers import AUDIT_ID
from rabbitmq_workers.message import Body, Outgoing
from rabbitmq_workers.publishing import Publisher
from rabbitmq_workers.runtime import health, loader
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ProducerSettings, load_settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import (
    PUBLISH_METRICS,
    ProcessMetrics,
    ProducerMetrics,
    Status,
)

VARIABLE = "MQ_SOURCE"
MAX_LAG = 1.0
"""How many seconds behind MQ_RATE the producer still catches up. More would cause a burst."""
CLOSE_WITHIN = 1.0
"""Seconds to wait for a source to close."""


def produce(_arguments: argparse.Namespace) -> Exit:
    """Publish the messages that a generator yields.

    Example: MQ_QUEUE=orders MQ_SOURCE=shop:new_orders workers produce

    The producer runs until the generator ends, or until MQ_COUNT messages are confirmed. On
    SIGTERM, the producer stops reading the generator and waits for the broker's confirms.

    If the broker refuses a message, or the connection is lost before the confirm, the producer
    publishes the message again with the same id.
    """
    connection, settings = load_settings(ProducerSettings)
    logs.set_up(settings.log_level, settings.log_format)

    metrics = ProducerMetrics()
    drain = Drain(settings.shutdown_timeout)
    producer = Producer(settings, connection.confirm_timeout, drain, metrics)

    process = ProcessMetrics({settings.queue: metrics})
    health.serve(settings.health_port, process.status, process.registry, host=settings.health_host)
    drain.listen()

    # A daemon, so that a source that blocks can't hold up the exit.
    thread = Thread(target=producer.reader.run, name="source", daemon=True)
    thread.start()
    code = ConnectionSupervisor(connection, producer, drain, metrics).run()
    drain.request()
    thread.join(CLOSE_WITHIN)
    producer.reader.audit()

    if code is Exit.DRAINED and producer.reader.has_failed:
        code = Exit.FAILED
    elif code is Exit.DRAINED and producer.reader.has_unsent:
        code = Exit.UNDRAINED
    logs.event("ended", exit=code.name.lower())
    return code


def open_source(spec: str) -> Iterable[Body]:
    """Call the function that MQ_SOURCE names. Raises ConfigError."""
    if ":" not in spec:
        reason = "Write it as module:function, such as shop:new_orders."
        raise loader.config_error(VARIABLE, spec, reason)

    function = loader.find(VARIABLE, spec)

    def invalid(problem: str, advice: str) -> ConfigError:
        reason = f"The source{loader.defined_at(function)} {problem}. {advice}"
        return loader.config_error(VARIABLE, spec, reason)

    if not callable(function):
        raise invalid(f"is of type {type(function).__name__}", "Name a generator function.")
    if inspect.isasyncgenfunction(function) or inspect.iscoroutinefunction(function):
        raise invalid("is async", "Write it as a regular function that yields messages.")
    if mismatch := loader.describe_mismatch(function, arguments=0):
        raise invalid(mismatch, "Remove its parameters, or give them defaults.")

    try:
        items: object = function()
    except (Exception, SystemExit) as error:
        reason = f"The source raised {type(error).__name__}: {error}{loader.raised_at(error)}."
        raise loader.config_error(VARIABLE, spec, reason) from error

    if items is None:
        raise invalid(
            "has already run, and returned None",
            "Each restart or retry runs it again, and repeats whatever it has published. If the"
            " function publishes by itself, add `yield from ()` at its end, and set the producer's"
            " kind to Job in the chart's values. Otherwise, use yield for each message.",
        )
    if isinstance(items, ITERABLE_PAYLOADS) or not isinstance(items, Iterable):
        raise invalid(f"returned {type(items).__name__}", "Use yield for each message instead.")
    return items


class SourceReader:
    """Publishes a source at MQ_RATE. The source continues once what it yielded is confirmed."""

    def __init__(
        self, settings: ProducerSettings, sender: Sender, drain: Drain, status: Status
    ) -> None:
        self.limiter = RateLimiter(settings.rate, monotonic())
        self.has_failed = False
        self.has_unsent = False
        self._settings = settings
        self._drain = drain
        self._status = status
        self._publisher = NumberingPublisher(settings, sender)
        self._source = open_source(settings.source)

        self._lock = Lock()
        """Keeps a message from being taken just after a shutdown has found nothing in flight."""
        self._taken = 0
        self._confirmed = 0
        self._audited = 0
        self._has_ended = False

    @property
    def in_flight(self) -> int:
        """How many messages have left the source and are not confirmed."""
        with self._lock:
            return 0 if self._has_ended else self._taken - self._confirmed

    @property
    def is_done(self) -> bool:
        """True if it will publish nothing more."""
        return self._has_ended or not (self._wanted or self.in_flight)

    def run(self) -> None:
        """Publish until the source ends or fails, MQ_COUNT is reached, or a shutdown begins."""
        try:
            self._publish_source()
            if isinstance(self._source, Generator):
                self._source.close()  # Run its `finally` blocks.
        except BadMessageError as error:
            self._fail(str(error))
        except BaseException as error:  # A SystemExit would end this thread silently.
            where = loader.raised_at(error)
            text = logs.error_text(error)
            self._fail(f"The source raised {type(error).__name__}: {text}{where}.")
        finally:
            self._has_ended = True

    def audit(self) -> None:
        """With MQ_AUDIT, log the sequence number up to which all messages are confirmed."""
        if self._settings.audit and self._confirmed > self._audited:
            self._audited = self._confirmed
            logs.audit("confirmed", instance=self._publisher.instance, through=self._audited)

    @property
    def _wanted(self) -> float:
        """How many more messages to take from the source."""
        if self._drain.requested:
            return 0
        return (self._settings.count or inf) - self._taken

    def _publish_source(self) -> None:
        for item in self._source:
            messages: list[Any] = item if isinstance(item, list) else [item]
            with self._lock:
                wanted = self._wanted
                taken = messages[: int(min(wanted, len(messages)))]
                self._taken += len(taken)
            if not wanted:
                return

            self._publish(taken)
            if unsent := self.in_flight:
                # Don't resume the source, or an outbox would mark these messages as sent.
                detail = "These messages were not sent, because the producer stopped in an outage."
                logs.event("unsent", logging.WARNING, count=unsent, detail=detail)
                self.has_unsent = True
                return

            # Resume the source after a fully published list, even the last one, so that an outbox
            # can mark those rows as sent.
            is_whole_list = isinstance(item, list) and len(taken) == len(item)
            if not (self._wanted or is_whole_list):
                return

    def _publish(self, messages: list[Body]) -> None:
        """Publish messages and wait for their confirms. Give up in a shutdown without a broker."""
        start = 0
        while start < len(messages):
            count = self._wait_until_due(len(messages) - start)
            if not count:
                return
            self.limiter.spend(count, monotonic())

            due = messages[start : start + count]
            self._publisher.publish_many(due, self._settings.queue, timeout=None)
            self._confirmed += count
            start += count

    def _wait_until_due(self, most: int) -> int:
        """Wait for a connection and for MQ_RATE, and return how many messages to publish now.

        A shutdown doesn't wait: it publishes all the messages, or none if there is no connection.
        """
        while not self._drain.requested:
            now = monotonic()
            if not self._status.connected:
                sleep(TICK)
            elif due := self.limiter.due(now):
                return int(min(due, most))
            else:
                sleep(min(self.limiter.wait(now), TICK))
        return most if self._status.connected else 0

    def _fail(self, reason: str) -> None:
        self.has_failed = True
        logs.event("source_failed", logging.ERROR, sequence=self._publisher.number, detail=reason)


class NumberingPublisher(Publisher):
    """Publishes on the producer's connection, with ids that an audit can count: INSTANCE-NUMBER."""

    def __init__(self, settings: ProducerSettings, sender: Sender) -> None:
        super().__init__()
        self.instance = secrets.token_hex(6)
        self.number = 1
        """The sequence number of the next message."""
        self._max_body = settings.max_body
        self._audits = settings.audit
        self._producer = sender

    @property
    def _sender(self) -> Sender:
        return self._producer

    def _encode_message(self, message: Body, app_id: str) -> Outgoing:
        audit_id = f"{self.instance}-{self.number}"
        outgoing = encode_message(message, audit_id, app_id)
        if len(outgoing.body) > self._max_body:
            raise BadMessageError(
                f"The body has {len(outgoing.body)} bytes, but MQ_MAX_BODY allows {self._max_body}."
                " Store large data elsewhere, and send its id in the message."
            )

        self.number += 1
        if self._audits and outgoing.id != audit_id:
            return outgoing.with_headers({AUDIT_ID: audit_id})
        return outgoing


class Producer(PublishingListener):
    """Publishes the reader's messages. It resends refused ones, since no caller could react."""

    def __init__(
        self,
        settings: ProducerSettings,
        confirm_timeout: float,
        drain: Drain,
        metrics: ProducerMetrics,
    ) -> None:
        super().__init__(settings.max_unconfirmed, PUBLISH_METRICS)
        self.queue = settings.queue
        self.reader = SourceReader(settings, self, drain, metrics.status)
        self._confirm_timeout = confirm_timeout
        self._metrics = metrics
        self._backoff = Backoff()
        self._held_until = 0.0
        self._ticked_at = monotonic()
        metrics.gauge("unconfirmed", "Messages not confirmed yet", lambda: len(self._publisher))

    @property
    def in_flight(self) -> int:
        """How many messages have left the source and are not confirmed."""
        return self.reader.in_flight

    def tick(self) -> None:
        """Publish, report the progress, and close a session that is finished or stalled."""
        super().tick()
        now = monotonic()
        self._report(now)

        if self._session is None:
            return
        if self.reader.is_done:
            self._session.close()
        elif not self.blocked:
            self._enforce_confirm_timeout(self._session, now)

    def _flush(self) -> None:
        if monotonic() >= self._held_until:
            super()._flush()

    def _on_answered(self, publications: list[Publication]) -> None:
        confirmed = [publication for publication in publications if not publication.error]
        refused = [publication for publication in publications if publication.error]
        if refused:
            self._hold(refused[0])
            self._publisher.resend(refused)
        else:
            self._release()
        super()._on_answered(confirmed)

    def _hold(self, refused: Publication) -> None:
        """Pause publishing after a refusal, unless it is already paused."""
        now = monotonic()
        if now < self._held_until:
            return
        self._held_until = now + self._backoff.delay()

        is_unroutable = isinstance(refused.error, UnroutableError)
        reason = "messages reach no queue" if is_unroutable else "the broker refuses messages"
        if self._metrics.status.not_ready_reason != reason:
            self._metrics.status.not_ready_reason = reason
            detail = str(refused.error)
            logs.event("held", logging.WARNING, reason=reason, id=refused.message.id, detail=detail)

    def _release(self) -> None:
        if self._metrics.status.not_ready_reason:
            self._metrics.status.not_ready_reason = None
            self._backoff = Backoff()
            logs.event("released")

    def _enforce_confirm_timeout(self, session: Session, now: float) -> None:
        oldest = next(iter(self._publisher.unconfirmed), None)
        if oldest is None:
            return

        waited = now - max(oldest.sent_at, session.unblocked_at)
        if waited > self._confirm_timeout:
            text = f"The broker has confirmed nothing for {waited:.0f} s."
            session.close(ConnectionFailure("confirm_timeout", text))

    def _report(self, now: float) -> None:
        if int(now) > int(self._ticked_at):  # Audit only once a second, to keep the log small.
            self.reader.audit()

        elapsed = now - self._ticked_at
        self._ticked_at = now
        self._metrics.expected.inc(self.reader.limiter.rate * elapsed)
        if self.blocked:
            self._metrics.backpressure_seconds.labels("blocked").inc(elapsed)
        elif now < self._held_until:
            self._metrics.backpressure_seconds.labels("refused").inc(elapsed)


class RateLimiter:
    """Keeps `rate` messages per second without drift; 0 means no limit. Times are in seconds."""

    def __init__(self, rate: float, now: float) -> None:
        self.rate = rate
        self._next = now

    def wait(self, now: float) -> float:
        """Return the seconds until a message is due; 0 when one is due already."""
        return max(0.0, self._next - now) if self.rate else 0.0

    def due(self, now: float) -> float:
        """Return how many whole messages are due; infinitely many without a limit."""
        if not self.rate:
            return inf
        late = min(now - self._next, MAX_LAG)
        return int(late * self.rate) + 1 if late >= 0 else 0

    def spend(self, count: int, now: float) -> None:
        """Count messages as sent."""
        if self.rate:
            self._next = max(self._next, now - MAX_LAG) + count / self.rate
