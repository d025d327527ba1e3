"""The producer: publishes a source until the broker has confirmed all of it."""

from __future__ import annotations

import logging
import re
import secrets
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from math import inf
from time import monotonic
from typing import Any

from pika.exceptions import ChannelClosedByBroker
from pika.spec import Basic

from workers import logs
from workers.amqp.faults import Backoff, Fault
from workers.amqp.session import Role, Session, Unconfirmed
from workers.health import ProducerMetrics, Status
from workers.message import AUDIT_ID, BadMessageError, Outgoing, outgoing
from workers.produce import checkpoint, source
from workers.produce.checkpoint import Checkpoint, CheckpointWriter
from workers.produce.source import Origin, SourceReader
from workers.settings import ConfigError, Settings
from workers.spans import Spans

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

    def asked(self, now: float) -> int:
        """Return how many messages were due since the start; 0 without a limit."""
        return int((now - self._start) * self._rate) + 1 if self._rate else 0


class Hold:
    """Backs off while the broker refuses or returns messages. Times are in seconds."""

    def __init__(self, status: Status) -> None:
        self._status = status
        self._backoff = Backoff()
        self._until = 0.0

    def on(self, now: float) -> bool:
        """Return True while backing off."""
        return now < self._until

    def back(self, not_ready_reason: str, now: float) -> None:
        """Start backing off, unless already waiting."""
        if self.on(now):
            return
        self._until = now + self._backoff.delay()
        if self._status.not_ready_reason != not_ready_reason:
            logs.event("held", logging.WARNING, reason=not_ready_reason)
        self._status.not_ready_reason = not_ready_reason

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
TOO_LARGE = re.compile(r"message size (\d+) is larger")
"""Matches RabbitMQ's error for a body over max_message_size."""


@dataclass(slots=True)
class _Sent:
    message: Outgoing
    at: float
    returned: bool = False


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
        self._sent: Unconfirmed[_Sent] = Unconfirmed()
        self._again: deque[Outgoing] = deque()
        self._session: Session | None = None
        self._draining = False
        self._timer_is_set = False
        self._pace = Pace(settings.rate, monotonic())
        self._hold = Hold(metrics.status)
        self._instance = instance
        self._audited = 0
        self._ticked_at = monotonic()
        self._asked = 0
        metrics.gauge("unconfirmed", "Messages not confirmed yet", lambda: self._open)

    @property
    def in_flight(self) -> int:
        """How many messages have left the source and are not confirmed."""
        return self._open + self._reader.at_hand

    @property
    def failure(self) -> str | None:
        """The source's error and its message number, if it failed."""
        return self._reader.failure

    @property
    def _open(self) -> int:
        """How many messages are unconfirmed or wait to be republished."""
        return len(self._sent) + len(self._again)

    @property
    def _unconfirmed(self) -> Iterator[Outgoing]:
        yield from (each.message for each in self._sent)
        yield from self._again

    @property
    def confirmed_through(self) -> int:
        """The number of the message up to which everything is confirmed."""
        first = min((each.sequence for each in self._unconfirmed), default=self._reader.taken + 1)
        return first - 1

    def begin(self, session: Session) -> None:
        """Enable confirms, then publish."""
        self._session = session
        self._timer_is_set = False
        session.channel.add_on_close_callback(self._on_channel_closed)
        session.confirm(self._on_confirm, self._on_return, self._publish)
        self._reader.tell(lambda: session.call_threadsafe(self._publish))

    def tick(self) -> None:
        """Resume after a backoff, and enforce the confirm timeout."""
        now = monotonic()
        if int(now) > int(self._ticked_at):  # Once a second keeps the log small.
            self._audit()
        self._count_time(now)
        if self.checkpoints is not None:
            self.checkpoints.tick(self._reader.taken, now)
        self._publish()
        session = self._session
        if session and self._sent and not session.blocked:
            waited = now - max(next(iter(self._sent)).at, session.unblocked_at)
            if waited > self._settings.confirm_timeout:
                text = f"nothing was confirmed for {waited:.0f} s"
                session.close(Fault("confirm_timeout", text))

    def drain(self) -> None:
        """Stop reading the source, and publish what was read regardless of the rate."""
        self._draining = True
        self._reader.stop()
        self._finish_if_done()

    def end(self) -> None:
        """Keep unconfirmed messages for the next session."""
        self._reader.tell(None)
        self._session = None
        if lost := self._sent.lose():
            self._put_again(lost)
            logs.event("unconfirmed", logging.WARNING, messages=len(lost))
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
        if session.blocked or self._hold.on(now):
            return
        room = self._settings.max_unconfirmed - len(self._sent)
        if room >= max(1, self._settings.max_unconfirmed // REFILL_SHARE):
            again = [self._again.popleft() for _ in range(min(room, len(self._again)))]
            self._send(session, [message.republished() for message in again], now)
            self._metrics.republished.inc(len(again))
            if not self._again:
                self._send(session, self._due(room - len(again), now), now)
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

    def _send(self, session: Session, messages: list[Outgoing], now: float) -> None:
        for message in messages:
            self._sent.add(_Sent(message, now))
            session.channel.basic_publish(
                "", self._settings.queue, message.body, message.properties, mandatory=True
            )
        self._metrics.published.inc(len(messages))

    def _put_again(self, sent: list[_Sent]) -> None:
        """Queue messages to be republished first, in order."""
        self._again.extendleft(each.message for each in reversed(sent))

    def _on_timer(self) -> None:
        self._timer_is_set = False
        self._publish()

    def _on_confirm(self, frame: Any) -> None:
        now = monotonic()
        settled = self._sent.settle(frame.method)
        if isinstance(frame.method, Basic.Nack):
            self._put_again(settled)
            self._metrics.nacked.inc(len(settled))
            self._hold.back("the broker refuses messages", now)
            return
        returned = [each for each in settled if each.returned]
        self._put_again(returned)
        self._reader.let_go(sum(len(each.message.body) for each in settled if not each.returned))
        if confirmed := len(settled) - len(returned):
            self._metrics.confirmed.inc(confirmed)
            self._metrics.confirm_seconds.observe(now - settled[0].at)
        if returned:
            self._hold.back("messages reach no queue", now)
        elif confirmed:
            self._hold.release()
        if not self._open:
            self._reader.confirm()
        self._publish()

    def _on_return(self, _channel: object, _method: object, properties: Any, _body: bytes) -> None:
        # Users' ids may repeat, so resend every message with this one.
        self._metrics.returned.inc()
        for each in self._sent:
            each.returned |= each.message.id == properties.message_id

    def _on_channel_closed(self, _channel: object, error: Exception) -> None:
        """Log which message is too large: the broker only names its size."""
        text = error.reply_text if isinstance(error, ChannelClosedByBroker) else ""
        size = int(found[1]) if (found := TOO_LARGE.search(text)) else None
        for message in self._unconfirmed:
            if len(message.body) == size:
                fields: dict[str, Any] = {"sequence": message.sequence, "id": message.id}
                logs.event("too_large", logging.ERROR, **fields, detail=text)
                return

    def _count_time(self, now: float) -> None:
        """Update the metrics for expected messages and blocked time."""
        passed, self._ticked_at = now - self._ticked_at, now
        if not self._reader.over:
            asked = self._pace.asked(now)
            self._metrics.expected.inc(asked - self._asked)
            self._asked = asked
        if self._session is not None and self._session.blocked:
            self._metrics.backpressure_seconds.labels("blocked").inc(passed)
        elif self._hold.on(now):
            self._metrics.backpressure_seconds.labels("refused").inc(passed)

    def _finish_if_done(self) -> None:
        if self._session and self._reader.over and not self._open:
            self._session.close()


INSTANCE_BYTES = 6
READ_AHEAD = 0.1
"""Seconds' worth of messages to read ahead, since a source may block."""


@contextmanager
def create_producer(
    settings: Settings, metrics: ProducerMetrics, given: Origin | None = None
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
                    f"{checkpoint.VARIABLE}={settings.checkpoint_file}: {source.VARIABLE}={origin.spec} has no"
                    " position to resume from; expected counter, lines:PATH or a function with"
                    " start: int"
                )
            stack.enter_context(checkpoint.lock(settings.checkpoint_file))
            progress = checkpoint.load(settings.checkpoint_file, origin.spec)
        progress = progress or Checkpoint(origin.spec, secrets.token_hex(INSTANCE_BYTES), 0, 0)
        ahead = int(settings.rate * READ_AHEAD) if settings.rate else settings.max_unconfirmed
        reader = SourceReader(
            origin.open(progress.confirmed + 1),
            _maker(settings, progress),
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


def _maker(settings: Settings, progress: Checkpoint) -> Callable[[object, int], Outgoing]:
    """Return a function that builds a message from a source's item and its number."""
    traced = Spans(settings.queue) if settings.trace else None

    def make(given: object, sequence: int) -> Outgoing:
        own_id = f"{progress.instance}-{sequence}"
        message = outgoing(given, own_id, settings.app_id, sequence)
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
