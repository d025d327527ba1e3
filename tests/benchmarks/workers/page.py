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
"""The heading of the page's last section, whose rows `make bench NAME=bad-deploy` writes."""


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

This page helps you judge whether our Python workers are fast enough for you. It compares them with
{peers}.

In each measurement, one process sends or handles messages, and shares {os.cpu_count()} cores with
RabbitMQ {rabbitmq}. To repeat the measurements and update the first two tables, run
`make bench NAME=workers`.

Each figure is the median of {timing.rounds} runs of {timing.seconds:g} seconds. Small differences
mean little: a library's fastest run is typically {median(spreads):.0%} above its slowest run, and
at most {max(spreads):.0%}.

## Messages per CPU second

This table shows how many messages a process sends or handles for each second of CPU time that it
uses. Higher is better.

A *caller* is a thread or an asyncio task that sends messages. A *regular* caller is one that isn't
async. The *prefetch* is how many messages
the broker gives a worker before the worker has to acknowledge one. In the last row, each handler
waits 20 ms, as it would for a database.

{markdown(results, lambda samples: 10_000 / typical(samples).cpu_10k)}
## Messages per second

This table shows the same runs by the clock, so it includes the time spent waiting for the broker.

{markdown(results, lambda samples: typical(samples).rate)}
Our workers handle messages cheaply because they acknowledge them in batches. Sending from many
callers is cheap because the callers share the writes of one connection.

With a single caller, our `send()` takes about 0.1 ms more CPU time than Dramatiq's. It hands each
message to the connection's own thread, and waits for that thread's answer. In return, the
connection's heartbeats keep going while your code is busy. And a signal that interrupts your code
can't break the publisher, or make it send a message twice.

## Set-up

- Every library uses one quorum (replicated) queue and persistent messages, and acknowledges a
  message after its handler has returned.
- Our default prefetch is {DEFAULT_PREFETCH}, or {PREFETCH} for an async handler.
- A task carries a pydantic model of 220 bytes, which every handler validates. FastStream and pika
  have no tasks, so they send the model as a plain message.
- Each caller waits until the broker has confirmed its message. Callers are threads, except in
  FastStream and Taskiq, where they are asyncio tasks. With 32 callers, we show the worse result of
  our `send` and `send_async`.
- Celery uses its solo pool, which runs each task in the worker's main thread.
  In the row where handlers wait, Celery and Dramatiq have 100 threads,
  and the other libraries run {PREFETCH} async handlers.
- pika is the client library that our workers are built on, and not a framework. It runs with
  callbacks in one thread.
- Our workers run with their metrics and health checks on. The frameworks' logs are off.
{heading}{last_section}""")
