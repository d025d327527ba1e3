"""The timeline of a chaos run. Times are in seconds since the run began."""

from dataclasses import dataclass, field
from itertools import pairwise
from math import inf


@dataclass(frozen=True)
class Sample:
    """The numbers of handled messages and of ready brokers at one moment."""

    at: float
    handled: int
    brokers: int


@dataclass(frozen=True)
class Band:
    """A fault, from its start until the release had recovered."""

    fault: str
    start: float
    end: float


@dataclass
class Timeline:
    """The record of one run."""

    samples: list[Sample] = field(default_factory=list)
    bands: list[Band] = field(default_factory=list)
    handled_at: list[float] = field(default_factory=list)
    """The times at which a consumer acknowledged our producers' messages, unsorted."""

    def longest_stall(self, band: Band | None = None) -> float:
        """Return the longest gap between handled messages, in the whole run or during one fault."""
        start, end = (band.start, band.end) if band else (0.0, inf)
        # A stall may last until the run ends.
        moments = sorted([*self.handled_at, self.samples[-1].at])
        gaps = (later - at for at, later in pairwise(moments) if later > start and at < end)
        return max(gaps, default=0.0)
