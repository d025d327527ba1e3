"""The producer's connection, which publishes a message until the broker takes it."""

import logging
from time import monotonic

from rabbitmq_workers.amqp.background import PublishingListener
from rabbitmq_workers.amqp.connection import Backoff
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.errors import UnroutableError
from rabbitmq_workers.produce.progress import Progress
from rabbitmq_workers.produce.reader import SourceReader
from rabbitmq_workers.produce.source import CheckedSource
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import PUBLISH_METRICS, ProducerMetrics


class Producer(PublishingListener):
    """Publishes the reader's messages. It resends refused ones, since no caller could react."""

    def __init__(
        self,
        source: CheckedSource,
        settings: ProducerSettings,
        confirm_timeout: float,
        drain: Drain,
        metrics: ProducerMetrics,
    ) -> None:
        super().__init__(settings.max_unconfirmed, PUBLISH_METRICS)
        self.queue = settings.queue
        self.reader = SourceReader(source, settings, self, drain, metrics.status)
        self.progress = Progress(settings)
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
        if int(now) > int(self._ticked_at):  # Only once a second, to keep the log small.
            self.reader.audit()
            self.progress.log_if_due()

        elapsed = now - self._ticked_at
        self._ticked_at = now
        self._metrics.expected.inc(self.reader.limiter.rate * elapsed)
        if self.blocked:
            self._metrics.backpressure_seconds.labels("blocked").inc(elapsed)
        elif now < self._held_until:
            self._metrics.backpressure_seconds.labels("refused").inc(elapsed)
