"""Lets a benchmark client measure its own throughput, CPU time and memory."""

import json
import os
import resource
from pathlib import Path
from threading import Lock
from time import monotonic

URL = os.environ.get("BENCH_URL", "")
QUEUE = os.environ.get("BENCH_QUEUE", "")
WAIT = 0.02
"""Seconds that the async handler waits."""
PREFETCH = int(os.environ.get("BENCH_PREFETCH", "300"))
WARM_UP = float(os.environ.get("BENCH_WARM_UP", "1"))
SECONDS = float(os.environ.get("BENCH_SECONDS", "5"))
WAITING = int(os.environ.get("BENCH_WAITING", "0")) or float("inf")
"""The number of messages in the queue when a consumer starts. The run ends once all are handled."""


def processor_seconds() -> float:
    """Return the CPU seconds that all threads of this process have used so far."""
    usage = resource.getrusage(resource.RUSAGE_SELF)
    return usage.ru_utime + usage.ru_stime


class Meter:
    """Counts finished messages, and ends the process after the warm-up and the measured time.

    It prints `{"messages", "seconds", "cpu", "rss_mb"}` as JSON, and exits without shutting the
    framework down.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._total = 0
        self._begun: float | None = None
        self._measured: tuple[float, float, int] | None = None

    def count(self, messages: int = 1) -> None:
        """Count messages that were confirmed or acknowledged."""
        with self._lock:
            self._count(messages)

    def _count(self, messages: int) -> None:
        self._total += messages
        now = monotonic()
        if self._measured is None:
            self._begun = self._begun or now
            if now - self._begun >= WARM_UP:
                self._measured = now, processor_seconds(), self._total
            return
        since, cpu, before = self._measured
        if now - since >= SECONDS or self._total >= WAITING:
            figures = {
                "messages": self._total - before,
                "seconds": now - since,
                "cpu": processor_seconds() - cpu,
                "rss_mb": peak_mb(),
            }
            # Frameworks redirect sys.stdout, so write to the file descriptor.
            os.write(1, b"\n" + json.dumps(figures).encode() + b"\n")
            os._exit(0)


def peak_mb() -> float:
    """Return this process's peak memory. getrusage would include the peak from before exec."""
    status = Path("/proc/self/status").read_text()
    return int(status.split("VmHWM:")[1].split()[0]) / 1024


METER = Meter()


def fail(*causes: object) -> None:
    """Exit at once, because a returned, refused or lost message makes the figures invalid."""
    os.write(2, f"a message was returned or refused, or the connection lost: {causes}\n".encode())
    os._exit(1)
