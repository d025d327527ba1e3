"""A progress line on standard error, for a person at a terminal."""

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

lazy from rich.console import Console
lazy from rich.progress import Progress, SpinnerColumn, TextColumn, TimeElapsedColumn

from chartproof.terminal import sanitize

_set_step: ContextVar[Callable[[str], None] | None] = ContextVar("set_step", default=None)


@contextmanager
def show(title: str) -> Iterator[None]:
    """Show a spinner, the time and a title during the block, which must print nothing."""
    is_watched = sys.stdout.isatty() and sys.stderr.isatty() and not os.getenv("CI")
    if not is_watched or os.getenv("TERM") == "dumb":
        yield
        return

    text = TextColumn("{task.description}{task.fields[step]}", markup=False)
    columns = SpinnerColumn("line"), TimeElapsedColumn(), text
    with Progress(*columns, console=Console(stderr=True), transient=True) as line:
        task = line.add_task(sanitize(title), step="")
        token = _set_step.set(lambda name: line.update(task, step=f": {name}"))
        try:
            yield
        finally:
            _set_step.reset(token)


def step(name: str) -> None:
    """Name the work that begins now, if this thread shows a progress line."""
    if set_step := _set_step.get():
        set_step(name)
