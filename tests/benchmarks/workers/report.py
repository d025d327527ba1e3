"""Formats the results as tables, and computes the ratios for the final JSON line."""

from collections.abc import Callable, Iterator, Mapping, Sequence

from rich.table import Table

from tests.benchmarks.workers.contestants import LIBRARIES
from tests.benchmarks.workers.sample import Sample, clean, typical

Runs = Mapping[str, Sequence[Sample]]
HEADINGS = ("", "messages/s", "slowest - fastest", "messages / CPU s", "peak MB", "runs")


def rows(runs: Runs) -> Iterator[tuple[str, ...]]:
    """Yield a table row for each contestant, the fastest first."""
    medians = {name: typical(samples) for name, samples in runs.items()}
    for name in sorted(medians, key=lambda each: -medians[each].rate):
        median, rates = medians[name], [sample.rate for sample in clean(runs[name])]
        disturbed = len(runs[name]) - sum(sample.is_clean for sample in runs[name])
        yield (
            name,
            f"{median.rate:,.0f}",
            f"{min(rates):,.0f} - {max(rates):,.0f}",
            f"{10_000 / median.cpu_10k:,.0f}",
            f"{median.rss_mb:.0f}",
            f"{len(runs[name])}" + (f", {disturbed} disturbed" if disturbed else ""),
        )


def table(title: str, runs: Runs) -> Table:
    """Make the table for a terminal."""
    table = Table(title=title, title_justify="left")
    for heading in HEADINGS:
        table.add_column(heading, justify="right" if heading else "left")
    for row in rows(runs):
        table.add_row(*row)
    return table


def markdown(results: Mapping[str, Runs], figure: Callable[[Sequence[Sample]], float]) -> str:
    """Write a table of one figure, by workload and library. Of our two APIs, take the worse."""
    lines = [f"| | {' | '.join(LIBRARIES)} |", "|---" * (1 + len(LIBRARIES)) + "|"]
    for workload, runs in results.items():
        cells = []
        for library in LIBRARIES:
            figures = [figure(runs[name]) for name in runs if name.startswith(library)]
            cells.append(f"{min(figures):,.0f}" if figures else "")
        lines.append(f"| {workload} | {' | '.join(cells)} |")

    return "\n".join(lines) + "\n"


def ratios(runs: Runs) -> dict[str, float]:
    """Return our ratio to the best framework for each figure. Above 1, our workers are better."""
    medians = {name: typical(samples) for name, samples in runs.items()}
    own = [sample for name, sample in medians.items() if name.startswith("workers")]
    rivals = [
        sample for name, sample in medians.items() if not name.startswith(("workers", "pika"))
    ]
    if not (own and rivals):
        return {}
    # Compare the worse of our APIs (sync or async) with the best framework.
    return {
        "rate": round(min(it.rate for it in own) / max(it.rate for it in rivals), 2),
        "per_cpu_second": round(
            min(it.cpu_10k for it in rivals) / max(it.cpu_10k for it in own), 2
        ),
    }
