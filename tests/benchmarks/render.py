"""`make bench-render`: how long the chart takes to render, with its defaults and everything on.

"In process" is the CPU time of Helm's engine on a loaded chart, as in the tests. "helm template" is
the wall time of the whole command. PEERS="FOLDER..." adds other charts with their defaults. The
charts take turns, so that they share the machine's noise, and every figure is a median.
"""

from __future__ import annotations

import json
import os
import random
import sys
import time
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from rich.console import Console
from rich.table import Table

from chartproof import Chart
from chartproof.chart.options import RenderOptions
from chartproof.chart.render import render_files
from chartproof.chart.values import load_values
from tests.benchmarks.measure import Command, cost, in_turns, typical
from tests.support.tools import HELM4
from tests.support.words import Words

CHART = Path(__file__).parents[2] / "chart"
CASES = {"defaults": [], "everything-on": [CHART / "ci/everything-on-values.yaml"]}
ROUNDS = 5
RENDERS = 50


def main() -> None:
    """Print a table, and all figures as JSON in the last line."""
    chart = Chart.load(CHART)
    processes = in_turns(
        {case: partial(cost, helm_template(files)) for case, files in CASES.items()}, ROUNDS
    )
    # Keyed by the whole path, because most peers are in a folder named rabbitmq.
    peers = {folder: (Chart.load(Path(folder)), load_values([])) for folder in sys.argv[1:]}
    own = {case: (chart, load_values(files)) for case, files in CASES.items()}
    inside = in_process_ms(own | peers)
    figures: dict[str, float] = {}
    table = Table("case", title="one render of the chart, ms", title_justify="left")
    for heading in ("in process", "helm template", "our defaults / peer"):
        table.add_column(heading, justify="right")
    for case in CASES:
        outside = typical(processes[case]).wall * 1000
        table.add_row(case, f"{inside[case]:.1f}", f"{outside:.0f}")
        name = case.replace("-", "_")
        figures[f"{name}_ms"] = round(inside[case], 2)
        figures[f"{name}_helm_template_ms"] = round(outside, 1)
    for folder in peers:
        ratio = inside["defaults"] / inside[folder]
        table.add_row(folder, f"{inside[folder]:.1f}", "", f"{ratio:.2f}")
        figures[f"{folder}_ms"] = round(inside[folder], 2)
        figures[f"{folder}_ratio"] = round(ratio, 2)
    Console(width=100).print(table)
    print(json.dumps({**figures, "load_average": round(os.getloadavg()[0], 1)}))


def in_process_ms(cases: Mapping[str, tuple[Chart, Mapping[str, Any]]]) -> dict[str, float]:
    """Return the CPU time of one render of each chart with its values, in ms, after a warm-up."""
    times: dict[str, list[float]] = {name: [] for name in cases}
    for _ in range(RENDERS):
        # In a fixed order, Go's garbage collector keeps hitting the same chart.
        for name, (chart, values) in random.sample(list(cases.items()), len(cases)):
            begin = time.process_time()
            render_files(chart, values, RenderOptions())
            times[name].append(time.process_time() - begin)
    return {name: median(runs[RENDERS // 5 :]) * 1000 for name, runs in times.items()}


def helm_template(files: list[Path]) -> Command:
    """Render by the command of Helm 4."""
    words: Words = [HELM4.path(), "template", "release-name", CHART]
    return Command([*words, *(word for file in files for word in ("-f", file))], CHART, "kind: ")


if __name__ == "__main__":
    main()
