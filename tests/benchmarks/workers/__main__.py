"""`make bench-workers`: the workers beside every other way to use RabbitMQ from Python.

One producer process, then one consumer process, on one broker with one quorum queue; messages of
256 bytes, persistent, mandatory and confirmed. All contestants take turns; each figure is the
median of its runs, those apart in which others used the machine. ONLY=TEXT runs the contestants
with that text in their names, QUICK=1 one short round of all. No timing fails anything.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Sequence

from rich.console import Console

from chartproof.errors import ChartproofError
from tests.benchmarks.workers import environment, ours, page, peers
from tests.benchmarks.workers.broker import StreamBroker, prepare
from tests.benchmarks.workers.ours import Own
from tests.benchmarks.workers.peers import Peer
from tests.benchmarks.workers.report import Runs, ratios, table
from tests.benchmarks.workers.sample import Sample
from tests.benchmarks.workers.timing import Timing

ONLY = os.environ.get("ONLY", "")


def main() -> None:
    """Print tables, and all ratios as JSON in the last line."""
    console = Console(width=110)
    timing = Timing.from_environment()
    try:
        with StreamBroker() as broker:
            measure(console, prepare(broker), timing)
    except ChartproofError as error:
        sys.exit(str(error))


def measure(console: Console, url: str, timing: Timing) -> None:
    """Run all contestants; a full run also writes docs/worker-speed.md."""
    publish = in_turns((*ours.PUBLISHERS, *able(console, peers.PUBLISHERS)), url, timing)
    console.print(table("publish, confirmed", publish))
    consume = in_turns((*ours.CONSUMERS, *able(console, peers.CONSUMERS)), url, timing)
    console.print(table("consume, acknowledged", consume))
    figures = {name: round(value, 3) for name, value in ratios(publish, consume)}
    if not ONLY and timing == Timing.thorough():
        page.write(publish, consume, figures)
    print(json.dumps({**figures, "load_average": round(os.getloadavg()[0], 1)}))


def able(console: Console, contestants: Sequence[Peer]) -> Sequence[Peer]:
    """Leave out, and tell, what this machine cannot run."""
    left_out = {each.name: environment.available(each.command) for each in contestants}
    for why in filter(None, left_out.values()):
        console.print(why)
    return [each for each in contestants if left_out[each.name] is None]


def in_turns(contestants: Sequence[Own | Peer], url: str, timing: Timing) -> Runs:
    """Run every contestant once a round; one that others disturbed runs once more."""
    chosen = [each for each in contestants if ONLY in each.name]
    runs: dict[str, list[Sample]] = {each.name: [] for each in chosen}
    for _ in range(timing.rounds):
        for each in chosen:
            sample = each.run(url, timing)
            if not sample.is_clean:
                runs[each.name].append(sample)
                sample = each.run(url, timing)
            runs[each.name].append(sample)
    return runs


if __name__ == "__main__":
    main()
