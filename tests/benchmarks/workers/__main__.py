"""`make bench NAME=workers`: compares our sending and handling with four frameworks and bare pika.

All contestants take turns on one broker and one quorum queue, and each figure is the median of its
runs. ONLY=TEXT selects the contestants with that text in "WORKLOAD: NAME", and QUICK=1 runs one
short round. A full run writes docs/reference/worker-benchmarks.md and its picture. A slow result
doesn't fail the run.
"""

from __future__ import annotations

import json
import os
import sys

from rich.console import Console

from chartproof.errors import ChartproofError
from tests.benchmarks.workers import page, picture
from tests.benchmarks.workers.broker import prepare
from tests.benchmarks.workers.contestants import WORKLOADS, Contestant
from tests.benchmarks.workers.report import Runs, ratios, table
from tests.benchmarks.workers.sample import Sample
from tests.benchmarks.workers.timing import Timing
from tests.support.broker import Broker


def main() -> None:
    """Print tables, and all ratios as JSON in the last line."""
    console, timing = Console(width=110), Timing.from_environment()
    only = os.environ.get("ONLY", "")
    results: dict[str, Runs] = {}
    try:
        with Broker() as broker:
            prepare(broker)
            rabbitmq = broker.version
            for workload, contestants in WORKLOADS.items():
                if chosen := [it for it in contestants if only in f"{workload}: {it.name}"]:
                    results[workload] = in_turns(chosen, broker, timing)
                    console.print(table(workload, results[workload]))
    except ChartproofError as error:
        sys.exit(str(error))
    if not only and timing == Timing.thorough():
        page.write(results, timing, rabbitmq)
        picture.draw(results)
    print(json.dumps({workload: ratios(runs) for workload, runs in results.items()}))


def in_turns(contestants: list[Contestant], broker: Broker, timing: Timing) -> Runs:
    """Run every contestant once a round."""
    runs: dict[str, list[Sample]] = {each.name: [] for each in contestants}
    for _ in range(timing.rounds):
        for each in contestants:
            runs[each.name].append(each.run(broker, timing))
    return runs


if __name__ == "__main__":
    main()
