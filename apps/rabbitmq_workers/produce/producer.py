"""The producer: publishes a source until the broker has confirmed all of it."""

from __future__ import annotations

import logging
import secrets
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from itertools import chain
from math import inf
from time import monotonic
from typing import Any

from rabbitmq_workers.amqp.connection import Backoff
from rabbitmq_workers.amqp.encoding import TEXT, encode_message
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.publisher import (
    ConfirmingPublisher,
    NackedError,
    Publication,
    route_to_queue,
)
from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.errors import BadMessageError, ConfigError, UnroutableError
from rabbitmq_workers.headers import AUDIT_ID
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.produce import checkpoint, source
from rabbitmq_workers.produce.checkpoint import Checkpoint, CheckpointWriter
from rabbitmq_workers.produce.source import LoadedSource, SourceReader
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ProducerMetrics, Status
from rabbitmq_workers.telemetry.tracing import Spans

MAX_LAG = 1.0
"""Seconds of lag to catch up on. More would cause a burst."""


class Pace:
    """Keeps `rate` messages per second without drift; 0 means no limit. Times are in seconds."""

    def __init__(self, rate: float, now: float) -> None:
        self._rate = rate
        self._start = now
        self._next = now

    def wait(self, now: float) -> float:
        """Return the seconds until a message is due; 0 when one is due already."""
        return max(0.0, self._next - now) if self._rate else 0.0

    def due(self, now: float) -> float:
        """Return how many whole messages are due; infinitely many without a limit."""
        if not self._rate:
            return inf
        late = min(now - self._next, MAX_LAG)
        return int(late * self._rate) + 1 if late >= 0 else 0

    def spend(self, count: int, now: float) -> None:
        """Count messages as sent."""
        if self._rate:
            self._next = max(self._next, now - MAX_LAG) + count / self._rate

    def expected(self, now: float) -> int:
        """Return how many messages were due since the start; 0 without a limit."""
        return int((now - self._start) * self._rate) + 1 if self._rate else 0


class Backpressure:
    """Backs off while the broker refuses or returns messages. Times are in seconds."""

    def __init__(self, status: Status) -> None:
        self._status = status
        self._backoff = Backoff()
        self._until = 0.0

    def is_on(self, now: float) -> bool:
        """Return True while backing off."""
        return now < self._until

    def apply(self, reason: str, now: float) -> None:
        """Start backing off, unless already waiting."""
        if self.is_on(now):
            return

        self._until = now + self._backoff.delay()
        if self._status.not_ready_reason != reason:
            logs.event("held", logging.WARNING, reason=reason)
        self._status.not_ready_reason = reason

    def release(self) -> None:
        """Reset after a confirm."""
        if self._status.not_ready_reason:
            self._status.not_ready_reason = None
            self._backoff = Backoff()
            logs.event("released")


SHORTEST_WAIT = 0.001
"""Seconds. Above 1,000 messages per second, each timer sends several."""
REFILL_SHARE = 10
"""Refill the window once a tenth of it is free, for fewer and larger writes."""
TOO_LARGE = "is larger than"
"""Part of RabbitMQ's error for a body over max_message_size."""


class Producer(Role):
    """Publishes at a rate, and keeps up to MQ_MAX_UNCONFIRMED messages until they are confirmed.

    Refused, returned and unconfirmed messages are republished first, with the same ids.
    """

    def __init__(
        self,
        settings: ProducerSettings,
        reader: SourceReader,
        metrics: ProducerMetrics,
        instance: str,
    ) -> None:
        self.checkpoints: CheckpointWriter | None = None
        """Writes the checkpoint for MQ_CHECKPOINT_FILE."""
        self.queue = settings.queue
        self.confirm_timeout = 30.0
        self._settings = settings
        self._reader = reader
        self._metrics = metrics
        self._publisher = ConfirmingPublisher(self._on_answered, settings.max_unconfirmed)
        self._session: Session | None = None
        self._draining = False
        self._timer_is_set = False

        self._pace = Pace(settings.rate, monotonic())
        self._backpressure = Backpressure(metrics.status)
        self._instance = instance
        self._audited = 0
        self._ticked_at = monotonic()
        self._expected = 0
        metrics.gauge("unconfirmed", "Messages not confirmed yet", lambda: len(self._publisher))

    @property
    def in_flight(self) -> int:
        """How many messages have left the source and are not confirmed."""
        return len(self._publisher) + self._reader.buffered

    @property
    def failure(self) -> str | None:
        """The source's error and its message number, if it failed."""
        return self._reader.failure

    @property
    def confirmed_through(self) -> int:
        """The number of the message up to which everything is confirmed."""
        publications = chain(self._publisher.unconfirmed, self._publisher.waiting)
        sequences = (publication.message.sequence for publication in publications)
        return min(sequences, default=self._reader.taken + 1) - 1

    def begin(self, session: Session) -> None:
        """Enable confirms, then publish."""

        def ready() -> None:
            session.ready = True
            self._publish()

        self._session = session
        self._timer_is_set = False
        self._publisher.attach(session.channel, ready)
        self._reader.set_callback(lambda: session.call_threadsafe(self._publish))

    def tick(self) -> None:
        """Record progress, resume after a backoff, and enforce the confirm timeout."""
        now = monotonic()
        if int(now) > int(self._ticked_at):  # Once a second keeps the log small.
            self._write_audit_line()
        self._update_time_metrics(now)
        if self.checkpoints is not None:
            self.checkpoints.tick(self._reader.taken, now)

        self._publish()
        self._enforce_confirm_timeout(now)

    def drain(self) -> None:
        """Stop reading the source, and publish what was read regardless of the rate."""
        self._draining = True
        self._reader.stop()
        self._finish_if_done()

    def end(self) -> None:
        """Keep unconfirmed messages for the next session."""
        self._reader.set_callback(None)
        self._session = None
        if lost := len(self._publisher.unconfirmed):
            logs.event("unconfirmed", logging.WARNING, messages=lost)
        self._publisher.detach()
        self._write_audit_line()

    def close(self) -> None:
        """Close the source and write the final checkpoint."""
        self._reader.close()
        if self.checkpoints is not None:
            self.checkpoints.close(self._reader.taken)

    def _enforce_confirm_timeout(self, now: float) -> None:
        session = self._session
        oldest = next(iter(self._publisher.unconfirmed), None)
        if session is None or oldest is None or session.blocked:
            return

        waited = now - max(oldest.sent_at, session.unblocked_at)
        if waited > self.confirm_timeout:
            text = f"nothing was confirmed for {waited:.0f} s"
            session.close(ConnectionFailure("confirm_timeout", text))

    def _write_audit_line(self) -> None:
        if not self._settings.audit:
            return

        through = self.confirmed_through
        if through > self._audited:
            self._audited = through
            logs.audit("confirmed", instance=self._instance, through=through)

    def _publish(self) -> None:
        """Publish what is due and fits in the window."""
        session = self._session
        if session is None or not (session.ready and session.open):
            return

        now = monotonic()
        if session.blocked or self._backpressure.is_on(now):
            return

        window = self._settings.max_unconfirmed
        free = window - len(self._publisher.unconfirmed)
        if free >= max(1, window // REFILL_SHARE):
            self._send(now)
        self._finish_if_done()

        if self._reader.is_exhausted or self._timer_is_set:
            return
        if wait := self._pace.wait(now):
            self._timer_is_set = True
            session.call_later(max(wait, SHORTEST_WAIT), self._on_timer)

    def _take_due(self, room: int, now: float) -> list[Outgoing]:
        """Take the new messages that are due and may be sent."""
        if room and self.checkpoints is not None:
            room = min(room, self.checkpoints.room(self._reader.taken, now))
        if not self._draining:
            room = int(min(self._pace.due(now), room))

        taken = self._reader.take(room)
        self._pace.spend(len(taken), now)
        return taken

    def _send(self, now: float) -> None:
        """Send again what the broker didn't take, then new messages."""
        publisher = self._publisher
        count = publisher.flush()
        self._metrics.republished.inc(count)

        if not publisher.waiting:
            due = self._take_due(self._settings.max_unconfirmed - len(publisher), now)
            publisher.waiting.extend(
                route_to_queue(message, self._settings.queue) for message in due
            )
            count += publisher.flush()

        self._metrics.published.inc(count)

    def _on_timer(self) -> None:
        self._timer_is_set = False
        self._publish()

    def _on_answered(self, answered: list[Publication]) -> None:
        now = monotonic()
        confirmed = [publication for publication in answered if publication.error is None]
        if confirmed:
            self._reader.release(sum(len(publication.message.body) for publication in confirmed))
            self._metrics.confirmed.inc(len(confirmed))
            self._metrics.confirm_seconds.observe(now - confirmed[0].sent_at)

        if len(confirmed) < len(answered):
            self._on_failed([publication for publication in answered if publication.error], now)
        else:
            self._backpressure.release()

        if not self._publisher:
            self._reader.confirm()
        self._publish()

    def _on_failed(self, failed: list[Publication], now: float) -> None:
        """Back off, then send them again."""
        first = failed[0]
        reason = "the broker refuses messages"
        if isinstance(first.error, UnroutableError):
            reason = "messages reach no queue"
            self._metrics.returned.inc(len(failed))
        elif isinstance(first.error, NackedError):
            self._metrics.nacked.inc(len(failed))
        elif TOO_LARGE in str(first.error):
            fields: dict[str, Any] = {"sequence": first.message.sequence, "id": first.message.id}
            logs.event("too_large", logging.ERROR, **fields, detail=str(first.error))

        self._backpressure.apply(reason, now)
        self._publisher.resend(failed)

    def _update_time_metrics(self, now: float) -> None:
        """Update the metrics for expected messages and blocked time."""
        elapsed = now - self._ticked_at
        self._ticked_at = now

        if not self._reader.is_exhausted:
            expected = self._pace.expected(now)
            self._metrics.expected.inc(expected - self._expected)
            self._expected = expected

        if self._session is not None and self._session.blocked:
            self._metrics.backpressure_seconds.labels("blocked").inc(elapsed)
        elif self._backpressure.is_on(now):
            self._metrics.backpressure_seconds.labels("refused").inc(elapsed)

    def _finish_if_done(self) -> None:
        if self._session and self._reader.is_exhausted and not self._publisher:
            self._session.close()


INSTANCE_BYTES = 6
MAX_BUFFER_BYTES = 64 * 1024 * 1024
"""Of bodies that were read and are not confirmed. One body is always allowed."""
READ_AHEAD = 0.1
"""Seconds' worth of messages to read ahead, since a source may block."""


@contextmanager
def create_producer(
    settings: ProducerSettings, metrics: ProducerMetrics, loaded: LoadedSource | None = None
) -> Iterator[Producer]:
    """Open a producer on a `loaded` source, by default MQ_SOURCE.

    Raises ConfigError for a bad source or checkpoint.
    """
    loaded = loaded or source.load(settings.source, settings.max_body)
    path = settings.checkpoint_file
    if path and not loaded.has_position:
        raise ConfigError(
            f"{checkpoint.VARIABLE}={path}: {source.VARIABLE}={loaded.spec} has no position to"
            " resume from; expected counter, lines:PATH or a function with start: int"
        )

    with ExitStack() as stack:
        progress = Checkpoint(loaded.spec, secrets.token_hex(INSTANCE_BYTES), 0, 0)
        if path:
            stack.enter_context(checkpoint.lock(path))
            progress = checkpoint.load(path, loaded.spec) or progress

        reader = SourceReader(
            loaded.open(progress.confirmed + 1),
            _message_factory(settings, progress),
            ahead=_read_ahead(settings),
            limit=settings.count,
            after=progress.confirmed,
            has_position=loaded.has_position,
            max_bytes=MAX_BUFFER_BYTES,
        )
        producer = Producer(settings, reader, metrics, progress.instance)
        if path:
            producer.checkpoints = CheckpointWriter(
                path, progress, lambda: producer.confirmed_through
            )

        stack.callback(producer.close)
        yield producer


def _read_ahead(settings: ProducerSettings) -> int:
    """Return how many messages to buffer."""
    if not settings.rate:
        return settings.max_unconfirmed
    return max(1, min(int(settings.rate * READ_AHEAD), settings.max_unconfirmed))


def _message_factory(
    settings: ProducerSettings, progress: Checkpoint
) -> Callable[[object, int], Outgoing]:
    """Return a function that builds a message from a source's item and its number."""
    spans = Spans(settings.queue) if settings.trace else None

    def build(item: object, sequence: int) -> Outgoing:
        default_id = f"{progress.instance}-{sequence}"
        message = encode_message(item, default_id, settings.app_id, sequence, bytes_type=TEXT)
        if len(message.body) > settings.max_body:
            raise BadMessageError(
                f"the body has {len(message.body)} bytes; expected at most {settings.max_body}"
                " (MQ_MAX_BODY)"
            )

        if settings.audit and message.id != default_id:
            message = message.with_headers({AUDIT_ID: default_id})
        if sequence <= progress.reserved:  # It may have been sent before.
            message = message.republished()
        if spans:
            message = spans.outgoing(message)
        return message

    return build
