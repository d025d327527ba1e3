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

from rabbitmq_workers.amqp.backoff import Backoff
from rabbitmq_workers.amqp.encoding import TEXT, encode_message
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.publisher import ConfirmingPublisher, NackedError, Publication
from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.errors import BadMessageError, ConfigError, UnroutableError
from rabbitmq_workers.headers import AUDIT_ID
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.produce import checkpoint, source
from rabbitmq_workers.produce.checkpoint import Checkpoint, CheckpointWriter
from rabbitmq_workers.produce.source import LoadedSource, SourceReader
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ProducerMetrics
from rabbitmq_workers.telemetry.status import Status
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
        settings: Settings,
        reader: SourceReader,
        metrics: ProducerMetrics,
        instance: str,
    ) -> None:
        self.checkpoints: CheckpointWriter | None = None
        """Writes the checkpoint for MQ_CHECKPOINT_FILE."""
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
        sequences = (each.message.sequence for each in publications)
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
        """Resume after a backoff, and enforce the confirm timeout."""
        now = monotonic()
        if int(now) > int(self._ticked_at):  # Once a second keeps the log small.
            self._audit()
        self._count_time(now)
        if self.checkpoints is not None:
            self.checkpoints.tick(self._reader.taken, now)
        self._publish()
        session, oldest = self._session, next(iter(self._publisher.unconfirmed), None)
        if session and oldest and not session.blocked:
            waited = now - max(oldest.sent_at, session.unblocked_at)
            if waited > self._settings.confirm_timeout:
                text = f"nothing was confirmed for {waited:.0f} s"
                session.close(ConnectionFailure("confirm_timeout", text))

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
        self._audit()

    def close(self) -> None:
        """Close the source and write the final checkpoint."""
        self._reader.close()
        if self.checkpoints is not None:
            self.checkpoints.close(self._reader.taken)

    def _audit(self) -> None:
        if self._settings.audit and (through := self.confirmed_through) > self._audited:
            self._audited = through
            logs.audit("confirmed", instance=self._instance, through=through)

    def _publish(self) -> None:
        """Publish what is due and fits in the window."""
        session, now = self._session, monotonic()
        if session is None or not (session.ready and session.open):
            return
        if session.blocked or self._backpressure.is_on(now):
            return
        most = self._settings.max_unconfirmed
        if most - len(self._publisher.unconfirmed) >= max(1, most // REFILL_SHARE):
            self._send(now)
        self._finish_if_done()
        if not (self._reader.over or self._timer_is_set) and (wait := self._pace.wait(now)):
            self._timer_is_set = True
            session.call_later(max(wait, SHORTEST_WAIT), self._on_timer)

    def _due(self, room: int, now: float) -> list[Outgoing]:
        """Take the new messages that are due and may be sent."""
        if room and self.checkpoints is not None:
            room = min(room, self.checkpoints.room(self._reader.taken, now))
        taken = self._reader.take(room if self._draining else int(min(self._pace.due(now), room)))
        self._pace.spend(len(taken), now)
        return taken

    def _send(self, now: float) -> None:
        """Send again what the broker didn't take, then new messages."""
        publisher = self._publisher
        count = publisher.flush()
        self._metrics.republished.inc(count)
        if not publisher.waiting:
            due = self._due(self._settings.max_unconfirmed - len(publisher), now)
            publisher.waiting.extend(Publication(each, self._settings.queue) for each in due)
            count += publisher.flush()
        self._metrics.published.inc(count)

    def _on_timer(self) -> None:
        self._timer_is_set = False
        self._publish()

    def _on_answered(self, answered: list[Publication]) -> None:
        now = monotonic()
        confirmed = [each for each in answered if each.error is None]
        if confirmed:
            self._reader.release(sum(len(each.message.body) for each in confirmed))
            self._metrics.confirmed.inc(len(confirmed))
            self._metrics.confirm_seconds.observe(now - confirmed[0].sent_at)
        if len(confirmed) < len(answered):
            self._on_failed([each for each in answered if each.error], now)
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

    def _count_time(self, now: float) -> None:
        """Update the metrics for expected messages and blocked time."""
        passed, self._ticked_at = now - self._ticked_at, now
        if not self._reader.over:
            expected = self._pace.expected(now)
            self._metrics.expected.inc(expected - self._expected)
            self._expected = expected
        if self._session is not None and self._session.blocked:
            self._metrics.backpressure_seconds.labels("blocked").inc(passed)
        elif self._backpressure.is_on(now):
            self._metrics.backpressure_seconds.labels("refused").inc(passed)

    def _finish_if_done(self) -> None:
        if self._session and self._reader.over and not self._publisher:
            self._session.close()


INSTANCE_BYTES = 6
READ_AHEAD = 0.1
"""Seconds' worth of messages to read ahead, since a source may block."""


@contextmanager
def create_producer(
    settings: Settings, metrics: ProducerMetrics, given: LoadedSource | None = None
) -> Iterator[Producer]:
    """Open a producer on `given` or MQ_SOURCE.

    Raises ConfigError for a bad source or checkpoint.
    """
    origin = given or source.load(settings.source, settings.max_body)
    with ExitStack() as stack:
        progress = None
        if settings.checkpoint_file:
            if not origin.has_position:
                raise ConfigError(
                    f"{checkpoint.VARIABLE}={settings.checkpoint_file}:"
                    f" {source.VARIABLE}={origin.spec} has no position to resume from;"
                    " expected counter, lines:PATH or a function with start: int"
                )
            stack.enter_context(checkpoint.lock(settings.checkpoint_file))
            progress = checkpoint.load(settings.checkpoint_file, origin.spec)
        progress = progress or Checkpoint(origin.spec, secrets.token_hex(INSTANCE_BYTES), 0, 0)
        ahead = int(settings.rate * READ_AHEAD) if settings.rate else settings.max_unconfirmed
        reader = SourceReader(
            origin.open(progress.confirmed + 1),
            _message_factory(settings, progress),
            max(1, min(ahead, settings.max_unconfirmed)),
            settings.count,
            progress.confirmed,
            origin.has_position,
            settings.max_buffer_bytes,
        )
        producer = Producer(settings, reader, metrics, progress.instance)
        if settings.checkpoint_file:
            producer.checkpoints = CheckpointWriter(
                settings.checkpoint_file, progress, lambda: producer.confirmed_through
            )
        stack.callback(producer.close)
        yield producer


def _message_factory(settings: Settings, progress: Checkpoint) -> Callable[[object, int], Outgoing]:
    """Return a function that builds a message from a source's item and its number."""
    traced = Spans(settings.queue) if settings.trace else None

    def make(given: object, sequence: int) -> Outgoing:
        own_id = f"{progress.instance}-{sequence}"
        message = encode_message(given, own_id, settings.app_id, sequence, bytes_type=TEXT)
        size, most = len(message.body), settings.max_body
        if size > most:
            text = f"the body has {size} bytes; expected at most {most} (MQ_MAX_BODY)"
            raise BadMessageError(text)
        if settings.audit and message.id != own_id:
            message = message.with_headers({AUDIT_ID: own_id})
        if sequence <= progress.reserved:  # It may have been sent before.
            message = message.republished()
        return traced.outgoing(message) if traced else message

    return make
