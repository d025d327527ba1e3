"""The lines of a producer's log that say how far it is."""

from time import monotonic

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import ProducerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import PUBLISH_METRICS

INTERVAL_SECONDS = 5.0


class Progress:
    """Counts all confirmed messages of the process, since a source may also call `publish`."""

    def __init__(self, settings: ProducerSettings) -> None:
        self._settings = settings
        self._started_at = self._logged_at = monotonic()
        self._logged = 0

    def log_start(self) -> None:
        """Log what the producer publishes, and how fast."""
        settings = self._settings
        detail = "The rate has no limit."
        if settings.rate:
            detail = (
                f"The rate is limited to {settings.rate:g} per second. For no limit, set MQ_RATE=0"
                " (in the chart, the worker's rate)."
            )
        logs.event(
            "started",
            source=settings.source,
            queue=settings.queue,
            rate=settings.rate,
            detail=detail,
        )

    def log_if_due(self) -> None:
        """Log a new total every few seconds, except in a Deployment, which has no end to reach."""
        if self._settings.is_deployment or monotonic() < self._logged_at + INTERVAL_SECONDS:
            return

        confirmed = PUBLISH_METRICS.count_confirmed()
        if confirmed > self._logged:
            self._logged, self._logged_at = confirmed, monotonic()
            logs.event("progress", confirmed=confirmed, seconds=self._seconds)

    def log_end(self, code: Exit, has_source_ended: bool) -> None:
        """Log the producer's last line."""
        logs.event(
            "ended",
            exit=code.name.lower(),
            confirmed=PUBLISH_METRICS.count_confirmed(),
            seconds=self._seconds,
            source_ended=has_source_ended,
        )

    @property
    def _seconds(self) -> float:
        return round(monotonic() - self._started_at, 1)
