"""`make bench NAME=workers`: compares our sending and handling with four frameworks and bare pika.

All contestants take turns on one broker and one quorum queue, and each figure is the median of its
runs. ONLY=TEXT selects the contestants with that text in "WORKLOAD: NAME", and QUICK=1 runs one
short round. A full run updates its tables in docs/reference/benchmarks.md, and its picture. A slow
result doesn't fail the run.
"""

import json
import os
import sys

from rich.console import Console

from chartproof.errors import ChartproofError
from tests.benchmarks import page
from tests.benchmarks.workers import picture
from tests.benchmarks.workers.broker import prepare
from tests.benchmarks.workers.contestants import WORKLOADS, Contestant
from tests.benchmarks.workers.report import Runs, markdown, ratios, table
from tests.benchmarks.workers.sample import Sample, typical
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
            for workload, contestants in WORKLOADS.items():
                if chosen := [it for it in contestants if only in f"{workload}: {it.name}"]:
                    results[workload] = in_turns(chosen, broker, timing)
                    console.print(table(workload, results[workload]))
    except ChartproofError as error:
        sys.exit(str(error))
    if not only and timing == Timing.thorough():
        update_docs(results)
    print(json.dumps({workload: ratios(runs) for workload, runs in results.items()}))


def update_docs(results: dict[str, Runs]) -> None:
    """Replace the two tables and the picture."""
    by_cpu = markdown(results, lambda samples: 10_000 / typical(samples).cpu_10k)
    by_clock = markdown(results, lambda samples: typical(samples).rate)
    page.replace_table("Messages per CPU second", by_cpu)
    page.replace_table("Messages per second", by_clock)
    picture.draw(results)


def in_turns(contestants: list[Contestant], broker: Broker, timing: Timing) -> Runs:
    """Run every contestant once a round."""
    runs: dict[str, list[Sample]] = {each.name: [] for each in contestants}
    for _ in range(timing.rounds):
        for each in contestants:
            runs[each.name].append(each.run(broker, timing))
    return runs


if __name__ == "__main__":
    main()
