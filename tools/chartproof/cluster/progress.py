"""Stages and how long they took: live on a terminal, plain lines elsewhere."""

import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager

from rich.console import Console
from rich.markup import escape
from rich.progress import Progress as Live
from rich.progress import SpinnerColumn, TextColumn, TimeElapsedColumn
from rich.table import Table

from chartproof.terminal import legible

# The minimum interval between progress lines when the output isn't a terminal.
PLAIN_EVERY_S = 5.0
# Redirected output doesn't have to fit a terminal.
PLAIN_WIDTH = 200


def console() -> Console:
    """Return a console for standard output."""
    return Console(width=None if sys.stdout.isatty() else PLAIN_WIDTH)


def timing_table(timings: Sequence[tuple[str, float]], total_s: float) -> Table:
    """Tabulate the stage times and the total. Stages may overlap."""
    shown = Table(box=None, show_header=False, pad_edge=False)
    shown.add_column()
    shown.add_column(justify="right")
    for stage, seconds in timings:
        shown.add_row(stage, f"{seconds:.1f} s")
    shown.add_row("total", f"{total_s:.1f} s", style="bold")
    return shown


class Progress:
    """A thread-safe progress display. `timings` lists the successful stages and their seconds."""

    def __init__(self, shown_on: Console | None = None) -> None:
        self.console = shown_on or console()
        self.timings: list[tuple[str, float]] = []
        self._started = time.monotonic()
        self.live = Live(
            SpinnerColumn(),
            TextColumn("{task.description}"),
            TimeElapsedColumn(),
            TextColumn("{task.fields[detail]}", style="dim"),
            console=self.console,
            transient=True,
            disable=not self.console.is_terminal,
        )

    @property
    def seconds(self) -> float:
        """The elapsed time."""
        return time.monotonic() - self._started

    @contextmanager
    def stage(self, name: str) -> Iterator[Callable[[str], None]]:
        """Time and display a stage. Yields a function that updates its status line."""
        task = self.live.add_task(escape(name), total=None, detail="")
        self.live.start()
        if not self.console.is_terminal:
            self.note(f"  {name} ...")
        started = time.monotonic()
        ended = f"[red]✗[/] {escape(name)}: stopped after"
        printed, printed_at = "", -PLAIN_EVERY_S

        def detail(text: str) -> None:
            nonlocal printed, printed_at
            self.live.update(task, detail=escape(legible(text)), refresh=True)
            due = time.monotonic() - printed_at >= PLAIN_EVERY_S
            if not self.console.is_terminal and text != printed and due:
                printed, printed_at = text, time.monotonic()
                self.note(f"  {name}: {text}")

        try:
            yield detail
            self.timings.append((name, time.monotonic() - started))
            ended = f"[green]✓[/] {escape(name)}:"
        finally:
            self.live.remove_task(task)
            seconds = time.monotonic() - started
            self.console.print(f"{ended} {seconds:.1f} s", highlight=False, soft_wrap=True)
            if not self.live.tasks:
                self.live.stop()

    def note(self, text: str) -> None:
        """Print a permanent line."""
        self.console.print(legible(text), markup=False, highlight=False, soft_wrap=True)
