"""Draws the main workloads as bars."""

from collections.abc import Mapping
from pathlib import Path

from tests.benchmarks.drawing import ACCENT, MUTED, new_figure, save
from tests.benchmarks.workers.report import Runs
from tests.benchmarks.workers.sample import typical
from tests.benchmarks.workers.timing import DEFAULT_PREFETCH

PICTURE = Path(__file__).parents[3] / "docs/images/workers.svg"
PLOTS = {
    f"Handle, with a prefetch of {DEFAULT_PREFETCH}": [f"handle, prefetch {DEFAULT_PREFETCH}"],
    "Send from 32 callers": ["send, 32 callers"],
    "Send from one caller": ["send, 1 regular caller", "send, 1 async caller"],
}
"""The workloads in each plot, by its title."""


def draw(results: Mapping[str, Runs]) -> None:
    """Write a plot of messages per CPU second for each title. Bare pika is no framework."""
    rates = {
        title: {
            name: 10_000 / typical(samples).cpu_10k
            for workload in workloads
            for name, samples in results[workload].items()
            if name != "pika"
        }
        for title, workloads in PLOTS.items()
    }

    figure = new_figure(height_inches=5.6)
    figure.suptitle("Messages per CPU second (more is better)", size=12, weight="bold")
    plots = figure.subplots(len(rates), sharex=True, height_ratios=list(map(len, rates.values())))

    for plot, (title, by_name) in zip(plots, rates.items(), strict=True):
        names = sorted(by_name, key=by_name.__getitem__)
        colors = [ACCENT if name.startswith("workers") else MUTED for name in names]
        bars = plot.barh(names, [by_name[name] for name in names], color=colors)

        plot.bar_label(bars, fmt="{:,.0f}", padding=3)
        plot.set_title(title, loc="left", size=11, weight="bold")
        plot.margins(x=0.2)
        plot.xaxis.set_visible(False)
        plot.spines.bottom.set_visible(False)
        plot.tick_params(length=0)

    save(figure, PICTURE)
