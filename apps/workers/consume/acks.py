"""Acks, nacks and rejects, and their audit lines."""

from __future__ import annotations

import logging
from collections import defaultdict
from collections.abc import Iterable
from itertools import takewhile
from time import monotonic

from workers import logs
from workers.amqp.session import Session
from workers.consume.result import Delivery, Outcome, Result
from workers.consume.retry import RetryQueue, Send
from workers.health import ConsumerMetrics
from workers.message import AUDIT_ID, Message
from workers.settings import Settings


class OpenTags:
    """The unsettled delivery tags of one channel, in order.

    A multiple ack must name an unsettled tag, and tag 0 would acknowledge everything.
    """

    def __init__(self) -> None:
        self.handled = 0
        """How many deliveries are ready to acknowledge."""
        self._open: dict[int, bool] = {}

    def add(self, tag: int) -> None:
        """Track a delivery."""
        self._open[tag] = False

    def handle(self, tag: int) -> None:
        """Mark a delivery as ready to acknowledge."""
        self._open[tag] = True
        self.handled += 1

    def remove(self, tag: int) -> None:
        """Forget a delivery that was rejected or nacked."""
        del self._open[tag]

    def take(self) -> tuple[int | None, list[int]]:
        """Remove the handled tags. Returns one for a multiple ack, and those to ack singly."""
        through = list(takewhile(self._open.__getitem__, self._open))
        beyond = [tag for tag, handled in self._open.items() if handled][len(through) :]
        for tag in (*through, *beyond):
            del self._open[tag]
        self.handled = 0
        return through[-1] if through else None, beyond


ACK_SHARE = 10
"""Acks are batched: one per tenth of the prefetch, or sooner when idle or at a tick."""


class Acks:
    """Acknowledges handled messages, and requeues, retries or dead-letters the rest.

    Failed messages are rejected, which counts towards the delivery limit. Messages that no handler
    started are nacked, which doesn't count since RabbitMQ 4.3.
    """

    def __init__(self, settings: Settings, metrics: ConsumerMetrics, send: Send) -> None:
        self.handled = 0
        """How many messages were handled and count towards MQ_COUNT."""
        self.answered_at = 0.0
        """The time of the last ack, nack or reject."""
        self.ack_every = max(1, settings.prefetch // ACK_SHARE)
        self._metrics = metrics
        self._audits = settings.audit
        self._unaudited: list[Message] = []
        self._retry = (
            RetryQueue(settings.retry_queue, settings.retry_limit, send, self._on_retry)
            if settings.retry_queue
            else None
        )
        self._session: Session | None = None
        self._tags = OpenTags()

    @property
    def session(self) -> Session | None:
        """The current session, or None if it is closed."""
        session = self._session
        return session if session is not None and session.open else None

    @property
    def pending(self) -> int:
        """How many messages wait for the retry queue's confirm."""
        return len(self._retry.pending) if self._retry else 0

    @property
    def due(self) -> bool:
        """True if a batch of acks is ready to send."""
        return self._tags.handled >= self.ack_every

    def begin(self, session: Session) -> None:
        """Switch to a new session. Delivery tags restart at 1."""
        self._session = session
        self._tags = OpenTags()

    def end(self) -> None:
        """Forget unsettled messages: the broker redelivers them."""
        self._session = None
        if self._retry:
            self._retry.end()

    def expect(self, tag: int) -> None:
        """Track a delivery."""
        self._tags.add(tag)

    def settle(self, outcomes: Iterable[Outcome]) -> None:
        """Act on the handlers' outcomes. Acks wait for `flush`."""
        session = self.session
        for delivery, result, seconds, _ in outcomes:
            origin, tag, message = delivery
            self._metrics.count(result, seconds)
            if self._audits and result is Result.HANDLED:
                self._unaudited.append(message)
            if session is None or origin is not session:
                # The tag belongs to a closed channel. The broker will redeliver the message.
                self._metrics.stale.inc()
            elif result is Result.HANDLED:
                self._tags.handle(tag)
                self.handled += 1
            elif result is Result.DUPLICATE:
                self._tags.handle(tag)
            elif result is Result.REJECTED:
                self._dead_letter(delivery)
            elif self._retry is None:
                self._reject(session, tag, requeue=True)
            elif why := self._retry.publish(delivery):
                logs.event("given_up", logging.ERROR, **logs.about(message), reason=why)
                self._dead_letter(delivery)
            else:
                self._metrics.retried.inc()

    def hand_back(self, deliveries: Iterable[Delivery]) -> None:
        """Requeue messages that no handler started."""
        for session, tag, _ in deliveries:
            session.channel.basic_nack(tag, requeue=True)
            self._settled(tag)

    def flush(self) -> None:
        """Acknowledge handled messages, after writing their audit line."""
        session = self.session
        if session is None:
            return
        if self._unaudited:
            audit_handled(self._unaudited)
            self._unaudited.clear()
        if self._tags.handled:
            through, beyond = self._tags.take()
            if through:
                session.channel.basic_ack(through, multiple=True)
            for tag in beyond:
                session.channel.basic_ack(tag)
            self.answered_at = monotonic()

    def _on_retry(self, tag: int, there: bool) -> None:
        """Acknowledge a message once the retry queue has it; otherwise requeue it."""
        session = self.session
        if session is None:
            return
        if there:
            self._tags.handle(tag)
        else:
            self._reject(session, tag, requeue=True)

    def _dead_letter(self, delivery: Delivery) -> None:
        if self._audits and (ids := ranges([delivery.message])):
            logs.audit("dead_lettered", ranges=ids)
        self._reject(delivery.session, delivery.tag, requeue=False)

    def _reject(self, session: Session, tag: int, requeue: bool) -> None:
        session.channel.basic_reject(tag, requeue=requeue)
        self._settled(tag)

    def _settled(self, tag: int) -> None:
        self._tags.remove(tag)
        self.answered_at = monotonic()


def audit_handled(messages: list[Message]) -> None:
    """Log which messages were handled. `marked` are those that may be duplicates."""
    marked = ranges(each for each in messages if each.repeated)
    redelivered = sum(each.redelivered for each in messages)
    logs.audit("handled", ranges=ranges(messages), marked=marked, redelivered=redelivered)


def ranges(messages: Iterable[Message]) -> dict[str, list[list[int]]]:
    """Compress ids of the form `<instance>-<sequence>` into `[first, last]` runs by instance.

    Other ids are left out. A duplicate id appears in two runs.
    """
    sequences: defaultdict[str, list[int]] = defaultdict(list)
    for each in messages:
        instance, _, sequence = str(each.headers.get(AUDIT_ID) or each.id).rpartition("-")
        if instance and sequence.isdecimal():
            sequences[instance].append(int(sequence))
    return {instance: _runs(numbers) for instance, numbers in sequences.items()}


def _runs(numbers: Iterable[int]) -> list[list[int]]:
    runs: list[list[int]] = []
    for number in sorted(numbers):
        if runs and number == runs[-1][1] + 1:
            runs[-1][1] = number
        else:
            runs.append([number, number])
    return runs
