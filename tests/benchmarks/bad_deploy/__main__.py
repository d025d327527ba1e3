"""`make bench NAME=bad-deploy`: measures how long failing messages delay good ones.

ONLY=TEXT selects the cases with that text in their name, and ROUNDS=1 runs each case only once.
It writes their rows in docs/reference/benchmarks.md, and prints JSON as its last line.
A slow result doesn't fail the run.
"""

import json
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from time import monotonic, sleep
from typing import NamedTuple

from tests.benchmarks import page
from tests.benchmarks.bad_deploy.worker import COMMANDS, Worker, running_worker
from tests.support.broker import Broker
from tests.support.waiting import wait_until

ROUNDS = 2
GOOD = 150
PER_SECOND = 5
"""Sending the good messages takes 30 seconds, so our and Dramatiq's first retries compete."""
FILE_BYTES = 1000
HEADING = "Behind failing messages"

Waits = dict[str, dict[str, list[float]]]
"""The longest wait of each round in seconds, by case and library."""


class Case(NamedTuple):
    """A scenario: how many messages fail, and after how many seconds."""

    backlog: int
    """The number of failing messages that wait before the first good one."""
    fails_after: float = 0
    bad_per_good: int = 0
    """The number of further failing messages that are sent before each good one."""
    concurrency: int | None = 1
    """How many handlers run at once, or None for each library's default."""


CASES = {
    "1,000 that fail at once": Case(1000),
    "3,000 that fail at once": Case(3000),
    "19 of every 20 fail at once": Case(0, bad_per_good=19),
    "15 that fail after 10 s": Case(15, fails_after=10),
    "15 that fail after 10 s, default concurrency": Case(15, fails_after=10, concurrency=None),
    "15 that fail after 10 s, concurrency of 8": Case(15, fails_after=10, concurrency=8),
}


def main() -> None:
    """Run the selected cases in every library, and write their rows."""
    rounds = int(os.environ.get("ROUNDS", ROUNDS))
    only = os.environ.get("ONLY", "")
    names = [name for name in CASES if only in name]
    if not names:
        sys.exit(f"ONLY={only}: it selects no case; expected a part of one of {list(CASES)}")

    results: Waits = {name: {library: [] for library in COMMANDS} for name in names}

    with Broker() as broker:

        def record(name: str, library: str) -> None:
            results[name][library].append(longest_wait(broker, library, CASES[name]))
            print(f"{name}: {library}: {results[name][library]}", flush=True)

        runs = [(name, library) for _ in range(rounds) for name in names for library in COMMANDS]
        sleeping = [run for run in runs if CASES[run[0]].fails_after]

        # Workers that mostly sleep can share the cores. The others take turns.
        with ThreadPoolExecutor(len(runs)) as pool:
            for future in [pool.submit(record, *run) for run in sleeping]:
                future.result()
        for run in runs:
            if run not in sleeping:
                record(*run)

    write_rows(results)
    print(json.dumps(results))


def longest_wait(broker: Broker, library: str, case: Case) -> float:
    """Return the longest time from a good message's send to its handler, in seconds."""
    bad = {"kind": "upload", "size": FILE_BYTES, "delay": case.fails_after}

    with running_worker(broker, library, case.concurrency) as worker:
        worker.send({"kind": "probe"})
        worker.wait_for_attempts("probe", 1)

        # Pause the started worker, so that it can't handle the backlog while that is sent.
        (worker.folder / "paused").touch()
        worker.send(bad, case.backlog)
        check_backlog(broker, worker, case.backlog)
        (worker.folder / "paused").unlink()

        start = monotonic()
        for number in range(GOOD):
            sleep(max(0, start + number / PER_SECOND - monotonic()))
            worker.send(bad, case.bad_per_good)
            worker.send({"kind": "good"})

        worker.wait_for_attempts("good", GOOD)
        return round(max(worker.waits("good")), 1)


def check_backlog(broker: Broker, worker: Worker, backlog: int) -> None:
    """Raise AssertionError unless the broker holds the whole, untried backlog."""

    def count_messages() -> int:
        _, queues = broker.ask(f"/api/queues/{worker.vhost}")
        return sum(queue.get("messages", 0) for queue in json.loads(queues))

    wait_until(lambda: count_messages() == backlog, every_s=0.5)
    assert not worker.waits("upload"), "the worker has started before the clock"


def write_rows(results: Waits) -> None:
    """Put these results into the page's table, and keep the rows of the other cases."""
    titles, rule, *old_rows = page.table(HEADING).splitlines()
    rows = {row.split("|")[1].strip(): row for row in old_rows}

    for name, by_library in results.items():
        cells = [", ".join(map(str, waits)) for waits in by_library.values()]
        rows[name] = f"| {name} | {' | '.join(cells)} |"

    lines = [titles, rule, *(rows[name] for name in CASES if name in rows)]
    page.replace_table(HEADING, "\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
