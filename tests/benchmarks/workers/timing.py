"""The length and number of benchmark runs, which variables of `make bench` can change."""

import os
from dataclasses import dataclass

from tests.benchmarks.workers.broker import QUEUE

PREFETCH = 400
"""Our default for an async handler with a concurrency of 100."""
DEFAULT_PREFETCH = 4
"""Our default for a regular handler."""


@dataclass(frozen=True)
class Timing:
    """Each run's warm-up and measured time in seconds, and the number of runs per contestant."""

    warm_up: float
    seconds: float
    rounds: int

    @classmethod
    def thorough(cls) -> Timing:
        """Return the timing for the figures in the docs."""
        return cls(warm_up=0.5, seconds=2.0, rounds=3)

    @classmethod
    def from_environment(cls) -> Timing:
        """Read ROUNDS and SECONDS. QUICK=1 selects one round of one second, as a smoke test."""
        quick = bool(os.environ.get("QUICK"))
        return cls(
            warm_up=0.5,
            seconds=float(os.environ.get("SECONDS", 1 if quick else 2)),
            rounds=int(os.environ.get("ROUNDS", 1 if quick else 3)),
        )

    def messages(self, rate: float) -> int:
        """Return how many messages a run needs at `rate` messages per second."""
        return round(rate * (self.warm_up + self.seconds))

    def variables(self, url: str, waiting: int = 0, prefetch: int = PREFETCH) -> dict[str, str]:
        """Return the environment variables that configure a client."""
        return {
            "BENCH_URL": url,
            "BENCH_QUEUE": QUEUE,
            "BENCH_PREFETCH": str(prefetch),
            "BENCH_WARM_UP": str(self.warm_up),
            "BENCH_SECONDS": str(self.seconds),
            "BENCH_WAITING": str(waiting),
        }
