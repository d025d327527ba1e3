"""What the benchmarks' pictures share: a size that a phone can show, and a small SVG file."""

from pathlib import Path

import matplotlib
from matplotlib.figure import Figure

WIDTH_INCHES = 4.8
"""A phone shrinks this to three quarters, at which 11-point text is still readable."""
ACCENT, MUTED = "#d9600a", "#8a94a8"


def new_figure(height_inches: float) -> Figure:
    """Return an empty figure. Its background is white, also on a dark page."""
    matplotlib.rcParams.update(
        {
            "font.size": 11,
            "svg.fonttype": "none",  # Text stays text.
            "svg.hashsalt": "same ids in every run",
            "figure.constrained_layout.h_pad": 0.08,
            "figure.constrained_layout.w_pad": 0.08,
            "axes.spines.top": False,
            "axes.spines.right": False,
        }
    )
    return Figure(figsize=(WIDTH_INCHES, height_inches), layout="constrained")


def save(figure: Figure, file: Path) -> None:
    """Write a figure as SVG, without a date or other metadata."""
    figure.savefig(file, metadata=dict.fromkeys(["Date", "Creator", "Format", "Type"]))
