"""Recognizing snapshots that differ because git has converted the line endings of a chart.

Helm renders and hashes files as they are, so a checksum really changes. A converted chart only
explains a failure, and never lets a test pass.
"""

from collections.abc import Iterator

from chartproof.chart.chart import Chart, with_files
from chartproof.testing.snapshots.downloads import folder_of

_CURE = (
    "To get LF on every system, add the line `* text=auto eol=lf` to .gitattributes,\n"
    "run `git add .gitattributes` and `git add --renormalize .`, and commit."
)
_ADVICE = {
    b"\n": (
        "the chart's files have CRLF line endings, which change what Helm renders.\n"
        f"{_CURE} Then clone the repository again."
    ),
    b"\r\n": (
        "the snapshots were written from a checkout with CRLF line endings,"
        f" which change what Helm renders.\n{_CURE} Then update the snapshots."
    ),
}
"""What to say if the snapshots match the chart with these line endings."""


def other_checkouts(chart: Chart) -> Iterator[tuple[Chart, str]]:
    """Yield the chart with other line endings, and the advice for snapshots that match it."""
    for ending, advice in _ADVICE.items():
        converted = _with_ending(chart, ending)
        if converted.contents != chart.contents:
            yield converted, advice


def _with_ending(chart: Chart, ending: bytes) -> Chart:
    converted = {
        name: content.replace(b"\r\n", b"\n").replace(b"\n", ending)
        for name, content in chart.contents.items()
        # Git converts neither a binary file, nor the files in a downloaded archive.
        if b"\0" not in content and folder_of(name) in chart.local_charts
    }
    return with_files(chart, converted)
