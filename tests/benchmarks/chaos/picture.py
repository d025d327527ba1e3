"""Draws a timeline as SVG."""

from itertools import accumulate
from pathlib import Path

from tests.benchmarks.chaos.timeline import Timeline
from tests.benchmarks.drawing import ACCENT, new_figure, save

# Producers report once a second, so a rate over one sample would jitter.
RATE_SAMPLES = 3
BANDS = ("#f7ecd6", "#e6ebf5")
"""Two colors tell neighboring faults apart."""
INK = "#1f2a44"
LABEL_ROWS = 30
"""This many names of faults fit under each other."""


def draw(timeline: Timeline, title: str, file: Path) -> None:
    """Write two plots, in which time runs down: the rate and the brokers. Faults are bands."""
    figure = new_figure(height_inches=6.5)
    figure.suptitle(title, size=12, weight="bold")
    rate, brokers = plots = figure.subplots(1, 2, sharey=True, width_ratios=[2, 1])
    samples = timeline.samples
    times = [sample.at for sample in samples]

    spans = list(zip(samples, samples[RATE_SAMPLES:], strict=False))
    middles = [(first.at + last.at) / 2 for first, last in spans]
    handled = [(last.handled - first.handled) / (last.at - first.at) for first, last in spans]
    rate.plot(handled, middles, color=ACCENT)
    rate.set_xlabel("handled\na second")

    brokers.plot([sample.brokers for sample in samples], times, color=INK)
    brokers.set_xlabel("ready\nbrokers")

    for plot in plots:
        plot.set_ylim(times[-1], 0)
        plot.update_datalim([(0, 0)])
        plot.tick_params(left=False)
        plot.locator_params(axis="x", nbins=4, integer=True)
        for number, band in enumerate(timeline.bands):
            plot.axhspan(band.start, band.end, color=BANDS[number % 2], zorder=0)

    names = [band.fault.replace("-", " ") for band in timeline.bands]
    rate.set_yticks(label_times(timeline), names)
    brokers.secondary_yaxis("right").set_ylabel("seconds")

    save(figure, file)


def label_times(timeline: Timeline) -> list[float]:
    """Return where to name each fault: in its middle, or lower if that overlaps the last name."""
    row = timeline.samples[-1].at / LABEL_ROWS
    middles = [(band.start + band.end) / 2 for band in timeline.bands]
    return list(accumulate(middles, lambda last, middle: max(middle, last + row)))
