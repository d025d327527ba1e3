"""How long and how often is measured, by variables of `make bench-workers`."""

from __future__ import annotations

import os
from dataclasses import dataclass

from tests.benchmarks.workers.broker import QUEUE

PREFETCH = 400
"""Our default for an async handler with a concurrency of 100."""
DEFAULT_PREFETCH = 4
"""Our default for a plain handler."""


@dataclass(frozen=True)
class Timing:
    """Seconds that are dropped and seconds that are measured, and how many rounds of all."""

    warm_up: float
    seconds: float
    rounds: int

    @classmethod
    def thorough(cls) -> Timing:
        """Return what figures that are kept are made with."""
        return cls(warm_up=0.5, seconds=2.0, rounds=3)

    @classmethod
    def from_environment(cls) -> Timing:
        """Read ROUNDS and SECONDS; QUICK=1 is one round of a second, to see that all runs."""
        quick = bool(os.environ.get("QUICK"))
        return cls(
            warm_up=0.5,
            seconds=float(os.environ.get("SECONDS", 1 if quick else 2)),
            rounds=int(os.environ.get("ROUNDS", 1 if quick else 3)),
        )

    def messages(self, rate: float) -> int:
        """Return how many messages last for a run, at so many a second."""
        return round(rate * (self.warm_up + self.seconds))

    def variables(self, url: str, waiting: int = 0, prefetch: int = PREFETCH) -> dict[str, str]:
        """Return what a client is told by its environment."""
        return {
            "BENCH_URL": url,
            "BENCH_QUEUE": QUEUE,
            "BENCH_PREFETCH": str(prefetch),
            "BENCH_WARM_UP": str(self.warm_up),
            "BENCH_SECONDS": str(self.seconds),
            "BENCH_WAITING": str(waiting),
        }
