"""How often a failed message is retried, and when."""

from __future__ import annotations

from rabbitmq_workers.options import HandlerOptions, parse_backoff

UNLIMITED = -1


class RetryPolicy:
    """A handler's `retries` and `backoff`. Times are in seconds, and attempts count from 1."""

    def __init__(self, options: HandlerOptions) -> None:
        self._retries = options["retries"]
        self._backoff = parse_backoff(options["backoff"])

    @property
    def has_no_limit(self) -> bool:
        """True if a message is retried until it succeeds."""
        return self._retries == UNLIMITED

    def is_last(self, attempt: int) -> bool:
        """Return True if no retry follows this attempt."""
        return not self.has_no_limit and attempt > self._retries

    def delay(self, attempt: int, requested: float | None = None) -> float:
        """Return how long the retry after this attempt waits. `requested` comes from Retry."""
        if requested is not None:
            return requested
        return self._backoff[min(attempt, len(self._backoff)) - 1]

    def describe(self, attempt: int, requested: float | None = None) -> str:
        """Say what follows a failed attempt, for the log."""
        if self.is_last(attempt):
            return "none left"

        delay = self.delay(attempt, requested)
        when = f"in {_format_duration(delay)}" if delay else "at once"
        if self.has_no_limit:
            return f"{when}, without a limit"

        text = f"{attempt} of {self._retries} {when}"
        later = self._total_after(attempt)
        if later and requested is None:
            text += f"; the last in {_format_duration(delay + later)}"
        return text

    def _total_after(self, attempt: int) -> float:
        """Add up the delays that follow later attempts."""
        listed = self._backoff[attempt : self._retries]
        repeats = self._retries - attempt - len(listed)
        return sum(listed) + repeats * self._backoff[-1]


def _format_duration(seconds: float) -> str:
    if seconds < 120:
        return f"{seconds:g} s"
    if seconds < 7200:
        return f"{seconds / 60:.0f} min"
    return f"{seconds / 3600:.0f} h"
