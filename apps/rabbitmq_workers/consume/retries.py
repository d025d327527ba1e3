"""How often a failed message is retried, and when."""

from __future__ import annotations

from rabbitmq_workers.settings import Settings

DEFAULT_LIMIT = 20
"""RabbitMQ's default delivery limit, since 4.0."""
UNLIMITED = -1


class RetryPolicy:
    """The delays grow linearly, like those of RabbitMQ's delayed retry. Times are in seconds."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        retries = settings.retries
        if retries is None and settings.retry_queue:
            retries = DEFAULT_LIMIT  # Each copy is a new message, so the broker never gives up.
        self.retries = None if retries == UNLIMITED else retries
        """None if the worker never gives up on a message."""

    def is_last(self, attempt: int) -> bool:
        """Return True if no retry follows this attempt."""
        return self.retries is not None and attempt > self.retries

    def delay(self, attempt: int) -> float:
        """Return how long the retry after this attempt waits."""
        return min(attempt * self._settings.retry_delay, self._settings.retry_max_delay)

    def describe(self, attempt: int) -> str:
        """Say what follows a failed attempt, for the log."""
        if self.is_last(attempt):
            return "none left"
        delay = self.delay(attempt)
        if not delay:
            return "at once" if self.retries is None else f"{attempt} of {self.retries} at once"
        wait = f"in {_duration(delay)}"
        if self._settings.retries == UNLIMITED:
            return f"{wait}, without a limit"
        if self.retries is None:
            total = _duration(self._total(1, DEFAULT_LIMIT))
            return f"{wait}, up to the queue's delivery limit; {DEFAULT_LIMIT} retries last {total}"
        left = _duration(self._total(attempt, self.retries))
        return f"{attempt} of {self.retries} {wait}; the last in {left}"

    def _total(self, first: int, last: int) -> float:
        """Add up the delays after these attempts. Only those below the maximum need a loop."""
        total, attempt = 0.0, first
        while attempt < last and self.delay(attempt) < self.delay(last):
            total += self.delay(attempt)
            attempt += 1
        return total + (last - attempt + 1) * self.delay(last)


def _duration(seconds: float) -> str:
    return f"{seconds:g} s" if seconds < 120 else f"{seconds / 60:.0f} min"
