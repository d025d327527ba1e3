"""Keeps the rate that MQ_RATE asks for."""

from math import inf

MAX_LAG = 1.0
"""How many seconds behind MQ_RATE the producer still catches up. More would cause a burst."""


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
