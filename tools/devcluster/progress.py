"""Steps and how long they took: live on a terminal, and one line each elsewhere."""

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from rich.console import Console
from rich.markup import escape
from rich.progress import Progress as Live
from rich.progress import SpinnerColumn, TextColumn, TimeElapsedColumn
from rich.table import Column

from chartproof.terminal import sanitize

# Without a terminal, a step reports its status only this often.
PLAIN_EVERY_SECONDS = 60.0
# Redirected output doesn't have to fit a terminal.
PLAIN_WIDTH = 200


def console() -> Console:
    """Return a console for standard output."""
    return Console(width=None if sys.stdout.isatty() else PLAIN_WIDTH)


class Progress:
    """A thread-safe progress display."""

    def __init__(self, output: Console | None = None) -> None:
        self.console = output or console()
        self._live = Live(
            SpinnerColumn(table_column=Column(no_wrap=True)),
            TextColumn("{task.description}"),
            TimeElapsedColumn(table_column=Column(no_wrap=True)),
            # The only column that may wrap, and so the only one that shrinks.
            TextColumn("{task.fields[status]}", style="dim", table_column=Column()),
            console=self.console,
            transient=True,
            disable=not self.console.is_terminal,
        )

    @contextmanager
    def step(self, name: str) -> Iterator[Callable[[str], None]]:
        """Show a step, and mark it as done or failed. Yields a function that sets its status."""
        task = self._live.add_task(escape(sanitize(name)), total=None, status="")
        if self.console.is_terminal:
            self._live.start()
        started = reported = time.monotonic()

        def show(status: str) -> None:
            nonlocal reported
            self._live.update(task, status=escape(sanitize(status)), refresh=True)
            if not self.console.is_terminal and time.monotonic() - reported >= PLAIN_EVERY_SECONDS:
                reported = time.monotonic()
                self.note(f"  {name}: {status}")

        mark = "[red]✗[/]"
        try:
            yield show
            mark = "[green]✓[/]"
        finally:
            self._live.remove_task(task)
            line = f"{mark} {escape(sanitize(name))} ({time.monotonic() - started:.0f} s)"
            self.console.print(line, highlight=False, soft_wrap=True)
            if not self._live.tasks:
                self.close()

    def note(self, text: str) -> None:
        """Print a permanent line."""
        self.console.print(
            sanitize(text), markup=False, emoji=False, highlight=False, soft_wrap=True
        )

    def close(self) -> None:
        """Remove the live display and restore the cursor."""
        if self.console.is_terminal:
            self._live.stop()
