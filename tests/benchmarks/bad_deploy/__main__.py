"""`make bench NAME=bad-deploy`: measures how long failing messages delay good ones.

It writes the last section of docs/reference/worker-benchmarks.md, and prints JSON as its last line.
A slow result doesn't fail the run.
"""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from time import monotonic, sleep
from typing import NamedTuple

from tests.benchmarks.bad_deploy.worker import COMMANDS, Worker, running_worker
from tests.benchmarks.workers import page
from tests.support.broker import Broker
from tests.support.waiting import wait_until

ROUNDS = 2
GOOD = 150
PER_SECOND = 5
"""Sending the good messages takes 30 seconds, so our and Dramatiq's first retries compete."""
FILE_BYTES = 1000

Waits = dict[str, dict[str, list[float]]]
"""The longest wait of each round in seconds, by case and library."""


class Case(NamedTuple):
    """A scenario: how many messages fail, and after how many seconds."""

    backlog: int
    """The number of failing messages that wait before the first good one."""
    fails_after: float = 0
    bad_per_good: int = 0
    """The number of further failing messages that are sent before each good one."""


CASES = {
    "1,000 that fail at once": Case(1000),
    "3,000 that fail at once": Case(3000),
    "19 of every 20 fail at once": Case(0, bad_per_good=19),
    "15 that fail after 10 s": Case(15, fails_after=10),
}


def main() -> None:
    """Run every case in every library, and write the page."""
    results: Waits = {name: {library: [] for library in COMMANDS} for name in CASES}

    with Broker() as broker:

        def record(name: str, library: str) -> None:
            results[name][library].append(longest_wait(broker, library, CASES[name]))
            print(f"{name}: {library}: {results[name][library]}", flush=True)

        runs = [(name, library) for _ in range(ROUNDS) for name in CASES for library in COMMANDS]
        sleeping = [run for run in runs if CASES[run[0]].fails_after]

        # Workers that mostly sleep can share the cores. The others take turns.
        with ThreadPoolExecutor(len(sleeping)) as pool:
            for future in [pool.submit(record, *run) for run in sleeping]:
                future.result()
        for run in runs:
            if run not in sleeping:
                record(*run)

    page.write_last_section(describe(results))
    print(json.dumps(results))


def longest_wait(broker: Broker, library: str, case: Case) -> float:
    """Return the longest time from a good message's send to its handler, in seconds."""
    bad = {"kind": "upload", "size": FILE_BYTES, "delay": case.fails_after}

    with running_worker(broker, library) as worker:
        # The gate holds the started worker, so that it can't handle the backlog while that is sent.
        worker.send({"kind": "gate"})
        worker.wait_for_attempts("gate", 1)
        worker.send(bad, case.backlog)
        check_backlog(broker, worker, case.backlog)
        (worker.folder / "open").touch()

        start = monotonic()
        for number in range(GOOD):
            sleep(max(0, start + number / PER_SECOND - monotonic()))
            worker.send(bad, case.bad_per_good)
            worker.send({"kind": "good"})

        worker.wait_for_attempts("good", GOOD)
        return round(max(worker.waits("good")), 1)


def check_backlog(broker: Broker, worker: Worker, backlog: int) -> None:
    """Raise AssertionError unless the broker holds the gate and the whole, untried backlog."""

    def count_messages() -> int:
        _, queues = broker.ask(f"/api/queues/{worker.vhost}")
        return sum(queue.get("messages", 0) for queue in json.loads(queues))

    wait_until(lambda: count_messages() == backlog + 1, every_s=0.5)
    assert not worker.waits("upload"), "the worker has started before the clock"


def describe(results: Waits) -> str:
    """Return the page's section."""

    def cell(waits: list[float]) -> str:
        return ", ".join(f"{seconds:.1f}" for seconds in waits)

    rows = "\n".join(
        f"| {name} | {' | '.join(map(cell, row.values()))} |" for name, row in results.items()
    )
    return f"""\
In `make bench NAME=bad-deploy`, a queue gets {PER_SECOND} good messages a second, {GOOD} in all,
after or among uploads to a service that is down. The table has a good one's longest wait in
seconds, in each of {ROUNDS} runs.

| the bad messages | {" | ".join(COMMANDS)} |
|---|---|---|---|
{rows}

Each worker has started, and has the whole backlog ahead of it, when the clock starts. It runs one
handler at a time, with its default retry delays. Celery has its prefork pool and
[our guide's settings](../guides/chart/clients.md#celery), and Dramatiq its classic queues.

Mostly, the wait is the time that the failures take. But after ten seconds without a success,
[we slow down](../guides/workers/retries.md#outages) to 20 attempts a second, so a long backlog
takes us longer.
"""


if __name__ == "__main__":
    main()
