"""One run of one contestant, and what else the machine did meanwhile."""

import os
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from time import monotonic
from typing import Self

from tests.support.processes import descendants

TICKS = os.sysconf("SC_CLK_TCK")
MAX_BACKGROUND_CORES = 0.2
"""A run counts as disturbed if unrelated processes use this many cores or more on average."""


@dataclass(frozen=True)
class Sample:
    """One measurement: the messages, the wall-clock and CPU seconds, and the peak memory."""

    messages: int
    seconds: float
    cpu: float
    rss_mb: float
    background_cores: float = 0.0

    @property
    def rate(self) -> float:
        """Messages a second."""
        return self.messages / self.seconds

    @property
    def cpu_10k(self) -> float:
        """CPU seconds per 10,000 messages."""
        return self.cpu / self.messages * 10_000

    @property
    def is_clean(self) -> bool:
        """Whether unrelated processes used too little CPU to disturb this run."""
        return self.background_cores < MAX_BACKGROUND_CORES


def clean(samples: Sequence[Sample]) -> Sequence[Sample]:
    """Return the undisturbed runs, or all runs if every one was disturbed."""
    return [sample for sample in samples if sample.is_clean] or samples


def typical(samples: Sequence[Sample]) -> Sample:
    """Return the median of each figure over the undisturbed runs, scaled to one second."""
    kept = clean(samples)
    rate = median(sample.rate for sample in kept)
    cpu_10k = median(sample.cpu_10k for sample in kept)
    return Sample(
        messages=round(rate),
        seconds=1.0,
        cpu=cpu_10k * round(rate) / 10_000,
        rss_mb=median(sample.rss_mb for sample in kept),
        background_cores=median(sample.background_cores for sample in kept),
    )


def processor_seconds(process: int) -> float:
    """Return the CPU seconds that a process has used so far, or 0 if it is gone."""
    with suppress(OSError):
        fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / TICKS
    return 0.0


class BackgroundLoad:
    """Measures how many cores the processes outside the benchmark use.

    The benchmark consists of this process and all its descendants, including those that have
    exited.
    """

    def __init__(self) -> None:
        self._begun = monotonic()
        self._busy = _busy_seconds()
        self._own = _own_seconds()

    def cores(self) -> float:
        """Return the average number of cores that were used since `begin`."""
        busy = _busy_seconds() - self._busy
        own = _own_seconds() - self._own
        return max(0.0, (busy - own) / (monotonic() - self._begun))

    @classmethod
    def begin(cls) -> Self:
        """Start measuring."""
        return cls()


def _own_seconds() -> float:
    times = os.times()
    ended = times.children_user + times.children_system
    running: Iterable[int] = (os.getpid(), *descendants(os.getpid()))
    return ended + sum(map(processor_seconds, running)) + _exited_children_seconds(running)


def _exited_children_seconds(processes: Iterable[int]) -> float:
    """Return the CPU seconds of these processes' exited children.

    The current process is skipped, because `os.times` already counts its children.
    """
    total = 0.0
    for process in processes:
        if process == os.getpid():
            continue
        with suppress(OSError):
            fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
            total += (int(fields[13]) + int(fields[14])) / TICKS
    return total


def _busy_seconds() -> float:
    """Return the CPU seconds that all cores together have been busy since boot."""
    user, nice, system, _idle, _wait, irq, softirq, steal, *_ = map(
        int, Path("/proc/stat").read_text().splitlines()[0].split()[1:]
    )
    return (user + nice + system + irq + softirq + steal) / TICKS
