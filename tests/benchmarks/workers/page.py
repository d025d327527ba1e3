"""Writes a run's results to docs/reference/worker-benchmarks.md."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from statistics import median

from tests.benchmarks.workers import environment
from tests.benchmarks.workers.contestants import LIBRARIES
from tests.benchmarks.workers.report import Runs, markdown
from tests.benchmarks.workers.sample import typical
from tests.benchmarks.workers.timing import DEFAULT_PREFETCH, PREFETCH, Timing

PAGE = Path(__file__).parents[3] / "docs/reference/worker-benchmarks.md"
LAST_HEADING = "\n## Behind failing messages\n\n"
"""The heading of the page's last section, which `make bench NAME=bad-deploy` writes."""


def write(results: Mapping[str, Runs], timing: Timing, rabbitmq: str) -> None:
    """Write the page, from the runs of each workload and the broker's version."""
    peers = ", ".join(f"{name} {environment.version(name)}" for name in LIBRARIES[1:])
    spreads = [
        max(sample.rate for sample in samples) / min(sample.rate for sample in samples) - 1
        for runs in results.values()
        for samples in runs.values()
    ]
    _, heading, last_section = PAGE.read_text().partition(LAST_HEADING)

    PAGE.write_text(f"""\
# Worker benchmarks

`make bench NAME=workers` writes this page. One process shares {os.cpu_count()} cores with
RabbitMQ {rabbitmq}. The peers are {peers}.

Each figure is the median of {timing.rounds} runs of {timing.seconds:g} seconds. A contestant's
fastest run is typically {median(spreads):.0%} above its slowest, and at most {max(spreads):.0%}.

## Messages per CPU second

{markdown(results, lambda samples: 10_000 / typical(samples).cpu_10k)}
## Messages per second

{markdown(results, lambda samples: typical(samples).rate)}
## Set-up

- Everybody uses one quorum queue, persistent messages and publisher confirms, and acknowledges
  after the handler. Our default prefetch is {DEFAULT_PREFETCH}, or {PREFETCH} for an async handler.
- A task carries a pydantic model of 220 bytes, which every handler validates. FastStream and pika
  send it as a plain message.
- Each caller waits for its confirm. Callers are threads, but asyncio tasks in FastStream and
  Taskiq. With 32 callers, we show the worse of `send` and `send_async`.
- Celery has its solo pool. For handlers that wait, Celery and Dramatiq have 100 threads, and the
  others {PREFETCH} async handlers.
- Bare pika is no framework: it uses callbacks in one thread.
- Our workers run with metrics and health checks. The frameworks' logs are off.

Our workers acknowledge in batches, and their callers share one connection's writes. A lone `send()`
hands its message to that connection's thread and back. That costs CPU, but keeps heartbeats going.
{heading}{last_section}""")


def write_last_section(text: str) -> None:
    """Replace the page's last section, and keep the rest."""
    rest, _, _ = PAGE.read_text().partition(LAST_HEADING)
    PAGE.write_text(f"{rest}{LAST_HEADING}{text}")
