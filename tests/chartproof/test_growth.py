"""Ten times the input takes at most twelve times the work, whatever the input's shape.

The work is counted in Python's calls, which don't depend on the machine's load.
"""

import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path

import pytest

from tests.benchmarks.interfaces import shapes
from tests.support.command_line import Run

LINT = ("lint", "old", "--all")
DIFF = ("diff", "old", "new")
FAILING_TEST = ("test", "new", "--snapshots=snapshots")


@contextmanager
def counted_calls() -> Iterator[count[int]]:
    """Advance a counter for each call and return, in all threads."""
    counter = count()

    def advance(*_: object) -> None:
        next(counter)

    threading.setprofile(advance)
    sys.setprofile(advance)
    try:
        yield counter
    finally:
        sys.setprofile(None)
        threading.setprofile(None)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("shape", "size", "words"),
    [
        (shapes.dashboard, 200, FAILING_TEST),
        (shapes.long_template, 150, DIFF),
        (shapes.renamed_objects, 15, DIFF),
        (shapes.unread_keys, 30, LINT),
        (shapes.unread_overrides, 20, LINT),
        (shapes.urls, 30, LINT),
        (shapes.wrong_fields, 15, LINT),
        (shapes.linked_objects, 60, LINT),
    ],
    ids=lambda value: value[0] if isinstance(value, tuple) else None,
)
def test_work_grows_no_faster_than_the_input(
    chartproof: Run,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    shape: shapes.Shape,
    size: int,
    words: tuple[str, ...],
) -> None:
    def work(size: int) -> int:
        shapes.write_editions(shape, size, tmp_path / str(size))
        monkeypatch.chdir(tmp_path / str(size))
        if words == FAILING_TEST:
            assert chartproof("test", "old", "--snapshots=snapshots", "--update").code == 0

        with counted_calls() as counter:
            ended = chartproof(*words)
        assert ended.out
        assert not ended.err
        return next(counter)

    work(10)  # The first run imports modules and loads schemas.
    usual = work(size)

    assert work(10 * size) <= 12 * usual
