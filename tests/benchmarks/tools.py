"""`make bench NAME=tools`: snapshot tests and lint compared with other tools, with startup time.

A ratio above 1 means that chartproof is faster. The tools take turns, and each figure is the median
of ROUNDS runs (default 5). CASES overrides the number of cases.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console
from rich.table import Table

from chartproof.errors import ChartproofError
from tests.benchmarks import charts, peers
from tests.benchmarks.measure import Cost, cost, in_turns, noise, one_by_one, typical

CASES = {"scaffold": 20, "own": 20, "large": 40}
CHECK, LINT = "chartproof test", "chartproof lint"
UNITTEST, TEMPLATE = "helm-unittest", "helm template, one process per case"


def main() -> None:
    """Print a table for each chart, and all figures as JSON in the last line."""
    console, rounds = Console(width=100), int(os.environ.get("ROUNDS", "5"))
    figures: dict[str, float] = {}
    try:
        for kind, usual in CASES.items():
            cases = int(os.environ.get("CASES", usual))
            with TemporaryDirectory() as folder:
                runs = in_turns(ways(Path(folder) / kind, kind, cases), rounds)
            console.print(table(f"{cases} cases of the {kind} chart", runs))
            seconds = {way: typical(costs).wall for way, costs in runs.items()}
            cpu = {way: typical(costs).cpu for way, costs in runs.items()}
            figures |= {
                f"{kind}_vs_helm_unittest": round(seconds[UNITTEST] / seconds[CHECK], 2),
                f"{kind}_cpu_vs_helm_unittest": round(cpu[UNITTEST] / cpu[CHECK], 2),
                f"{kind}_vs_helm_template": round(seconds[TEMPLATE] / seconds[CHECK], 2),
                f"{kind}_lint_s": round(seconds[LINT], 2),
            }
    except ChartproofError as error:
        sys.exit(str(error))
    load = round(os.getloadavg()[0], 1)
    console.print(f"{os.cpu_count()} cores, load average {load}")
    print(json.dumps({**figures, "load_average": load}))


def ways(project: Path, kind: str, cases: int) -> Mapping[str, Callable[[], Cost]]:
    """Make a project, approve its snapshots, and return the commands to measure."""
    charts.make_project(project, kind, cases)
    cost(peers.check(project, "--update"))
    peers.write_suites(project)
    cost(peers.run_suites(project, "--update-snapshot"))
    templates = [peers.helm_template(project, case) for case in peers.cases_in(project)]
    return {
        CHECK: partial(cost, peers.check(project)),
        UNITTEST: partial(cost, peers.run_suites(project)),
        TEMPLATE: partial(one_by_one, templates),
        LINT: partial(cost, peers.lint(project / "chart")),
    }


def table(title: str, runs: Mapping[str, Sequence[Cost]]) -> Table:
    """Return a table of each tool's costs."""
    table = Table(title=title, title_justify="left")
    table.add_column("")
    for heading in ("seconds", "spread", "CPU s", "peak MB"):
        table.add_column(heading, justify="right")
    for way, costs in runs.items():
        median = typical(costs)
        cells = f"{median.wall:.2f}", f"{noise(costs):.0%}", f"{median.cpu:.2f}"
        table.add_row(way, *cells, f"{median.peak_mb:.0f}")
    return table


if __name__ == "__main__":
    main()
