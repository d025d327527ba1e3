"""Progress output, with and without a terminal."""

import io
import re

import pytest
from rich.console import Console

from devcluster import progress as module
from devcluster.progress import Progress
from tests.devcluster.conftest import printed


def test_finished_step_prints_one_ticked_line(progress: Progress) -> None:
    with progress.step("build") as show:
        show("0 of 3")
    assert re.fullmatch(r"✓ build \(\d+ s\)\n", printed(progress))


@pytest.mark.parametrize("error", [ValueError, KeyboardInterrupt])
def test_failed_step_is_crossed_and_keeps_its_error(
    progress: Progress, error: type[BaseException]
) -> None:
    with pytest.raises(error), progress.step("build"):
        raise error
    assert re.fullmatch(r"✗ build \(\d+ s\)\n", printed(progress))


def test_long_step_without_terminal_reports_its_status_verbatim(
    progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "PLAIN_EVERY_SECONDS", 0)
    with progress.step("build [node]") as show:
        show("[bold] :smile: \x1b")
    status, end = printed(progress).splitlines()
    assert status == r"  build [node]: [bold] :smile: \x1b"
    assert end.startswith("✓ build [node] (")


def test_long_status_on_a_narrow_terminal_keeps_the_name_and_the_clock() -> None:
    screen = io.StringIO()
    with Progress(Console(file=screen, force_terminal=True, width=80)).step("install it") as show:
        start = screen.tell()
        show("consumer 1/2 (Pending), " * 5)
        assert re.search("install it .*0:00:", screen.getvalue()[start:])


def test_a_terminal_sees_each_finished_step_once() -> None:
    screen = io.StringIO()
    live = Progress(Console(file=screen, force_terminal=True, width=80))
    for name in ("one", "two"):
        with live.step(name) as show:
            show("under way")
    assert screen.getvalue().count("✓") == 2
    assert "under way" in screen.getvalue()
