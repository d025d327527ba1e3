"""The benchmark's workloads, and the client that each library runs for each of them."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass, replace
from pathlib import Path

from chartproof.errors import ChartproofError
from tests.benchmarks.workers import environment
from tests.benchmarks.workers.broker import VHOST, check_quorum, fresh_queue
from tests.benchmarks.workers.sample import BackgroundLoad, Sample
from tests.benchmarks.workers.timing import DEFAULT_PREFETCH, PREFETCH, Timing
from tests.support.broker import Broker

HERE = Path(__file__).parent
TIME_LIMIT_S = 60
PLAIN_LIBRARIES = ("workers", "pika", "Celery", "Dramatiq")
ASYNC_LIBRARIES = ("FastStream", "Taskiq")
LIBRARIES = PLAIN_LIBRARIES + ASYNC_LIBRARIES
DECLARE_THEIR_QUEUE = ("Dramatiq", "Taskiq")
FASTEST = {"workers": 14_000, "pika": 14_000}
FASTEST_FRAMEWORK = 5000
"""The highest expected rates, in messages per second, used to prefill a consumer's queue.

A consumer that exceeds its rate empties the queue early, and is measured for a shorter time.
"""


@dataclass(frozen=True)
class Contestant:
    """A function of `clients/with_LIBRARY.py`, and its argument."""

    library: str
    function: str
    argument: int
    prefetch: int = PREFETCH

    @property
    def name(self) -> str:
        """The contestant's name in the tables."""
        return f"{self.library}, async" if self.function.endswith("_async") else self.library

    def run(self, broker: Broker, timing: Timing) -> Sample:
        """Measure one run. Raises ChartproofError with the client's stderr if it fails."""
        url = broker.url(vhost=VHOST)
        fresh_queue(url, None if self.library in DECLARE_THEIR_QUEUE else "quorum")
        waiting = 0
        if self.function == "consume":
            waiting = timing.messages(FASTEST.get(self.library, FASTEST_FRAMEWORK))
            self._fill(timing.variables(url), waiting)
        background = BackgroundLoad.begin()
        variables = timing.variables(url, waiting, self.prefetch)
        output = _run(self.library, self.function, self.argument, variables)
        sample = Sample(**json.loads(output.splitlines()[-1]))
        sample = replace(sample, background_cores=background.cores())
        check_quorum(broker, self.library)
        return sample

    def _fill(self, variables: dict[str, str], count: int) -> None:
        """Fill the queue with copies of a message in the library's own format."""
        _run(self.library, "publish", 1, variables | {"BENCH_WARM_UP": "0", "BENCH_SECONDS": "0"})
        _run("pika", "fill", count, variables)


def _plain_publishers(callers: int) -> list[Contestant]:
    return [Contestant(library, "publish", callers) for library in PLAIN_LIBRARIES]


def _async_publishers(callers: int) -> list[Contestant]:
    peers = [Contestant(library, "publish", callers) for library in ASYNC_LIBRARIES]
    return [Contestant("workers", "publish_async", callers), *peers]


WORKLOADS = {
    "send, 1 regular caller": _plain_publishers(1),
    "send, 1 async caller": _async_publishers(1),
    "send, 32 callers": _plain_publishers(32) + _async_publishers(32),
    f"handle, prefetch {DEFAULT_PREFETCH}": [
        Contestant(library, "consume", 0, DEFAULT_PREFETCH) for library in LIBRARIES
    ],
    f"handle, prefetch {PREFETCH}": [Contestant(library, "consume", 0) for library in LIBRARIES],
    "handle, waiting 20 ms": [Contestant(library, "consume", 1) for library in LIBRARIES],
}


def _run(library: str, function: str, argument: int, variables: dict[str, str]) -> str:
    python = sys.executable if library == "workers" else environment.python()
    words = [str(python), "-m", "clients.run", f"with_{library.lower()}", function, str(argument)]
    done = subprocess.run(
        words,
        cwd=HERE,
        env={**os.environ, **variables, "PYTHONPATH": str(HERE)},
        capture_output=True,
        text=True,
        timeout=TIME_LIMIT_S,
    )
    if done.returncode:
        raise ChartproofError(f"{' '.join(words)}: exit code {done.returncode}: {done.stderr}")
    return done.stdout
