"""`make bench NAME=interfaces`: times each interface at a usual size, and at ten times that size.

Each figure is the median of ROUNDS runs (default 3) of a whole process, including its start-up.
ONLY=TEXT selects the rows with that text in their name. The table is Markdown.
"""

import json
import os
import sys
from typing import Any

from chartproof.errors import ChartproofError
from tests.benchmarks.interfaces import charts, workers
from tests.benchmarks.interfaces.rows import FACTOR, OURS, Result, Row
from tests.benchmarks.measure import Cost
from tests.support.broker import Broker

HEADINGS = (
    "interface",
    "usual size",
    "seconds",
    "CPU seconds",
    "growth",
    "peak MB",
    "peer",
    "speed by CPU",
    "speed by the clock",
)


def main() -> None:
    """Print a line for each row, and the rows' ratios as JSON in the last line."""
    only = os.environ.get("ONLY", "")
    print(_line(*HEADINGS), "|---" * len(HEADINGS) + "|", sep="\n")

    try:
        with Broker() as broker:
            results = [run(row) for row in workers.rows(broker) if only in row.name]
        results += [run(row) for row in charts.rows() if only in row.name]
    except ChartproofError as error:
        sys.exit(str(error))

    print(json.dumps({result.row.name: ratios(result) for result in results}))


def run(row: Row) -> Result:
    """Measure a row at both sizes, and print its line."""
    rounds = int(os.environ.get("ROUNDS", "3"))
    usual, large = (row.measure(row.usual_size * factor, rounds) for factor in (1, FACTOR))
    result = Result(row, usual, large)

    figures = ratios(result)
    print(
        _line(
            row.name,
            f"{row.usual_size:,} {row.unit}",
            _both(usual[OURS], large[OURS], "{0.wall:.2f}"),
            _both(usual[OURS], large[OURS], "{0.cpu:.2f}"),
            str(figures["growth"]),
            _both(usual[OURS], large[OURS], "{0.peak_mb:.0f}"),
            f"{result.peer}, {large[result.peer].peak_mb:.0f} MB" if result.peer else "",
            " → ".join(map(str, figures.get("speed_by_cpu", ()))),
            " → ".join(map(str, figures.get("speed_by_clock", ()))),
        ),
        flush=True,
    )
    return result


def ratios(result: Result) -> dict[str, Any]:
    """Return the growth, and our speed at both sizes as a multiple of the peer's."""
    figures: dict[str, Any] = {"growth": round(result.growth, 1)}
    if result.peer:
        pairs = [(costs[OURS], costs[result.peer]) for costs in (result.usual, result.large)]
        figures["speed_by_cpu"] = [round(peer.cpu / ours.cpu, 2) for ours, peer in pairs]
        figures["speed_by_clock"] = [round(peer.wall / ours.wall, 2) for ours, peer in pairs]
    return figures


def _both(usual: Cost, large: Cost, template: str) -> str:
    return f"{template.format(usual)} → {template.format(large)}"


def _line(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"


if __name__ == "__main__":
    main()
