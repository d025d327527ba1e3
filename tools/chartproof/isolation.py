"""Runs work in child processes, so that a chart that crashes Helm doesn't stop the other charts.

Starting a process costs more than testing a chart, so each process is reused until it crashes,
or abandons a render that exceeds a limit.
"""

import os
import sys
import threading
from collections.abc import Callable, Generator, Mapping, Sequence
from functools import partial
from pathlib import Path
lazy import subprocess
lazy from concurrent.futures import ThreadPoolExecutor
lazy from multiprocessing.connection import Connection, Pipe

from chartproof.errors import ChartproofError, user_errors

MAX_DEFAULT_JOBS = 3
"""The default is low because each child process takes up to 500 MB of memory."""


class Child:
    """A process that calls picklable functions. `env` extends its environment."""

    def __init__(self, env: Mapping[str, str] | None = None) -> None:
        self._connection, child_end = Pipe()
        with child_end:
            self._process = subprocess.Popen(
                # -P keeps the current folder, which may be untrusted, out of the import path.
                [sys.executable, "-P", "-m", __name__, str(child_end.fileno())],
                env={**os.environ, **(env or {})},
                pass_fds=[child_end.fileno()],
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )

    def call[Result](self, work: Callable[[], Result]) -> Result | ChartproofError:
        """Return a function's result or error. Raises CalledProcessError if the child crashes."""
        try:
            self._connection.send(work)
            result: Result | ChartproofError = self._connection.recv()
        except (EOFError, OSError) as error:
            raise subprocess.CalledProcessError(self._process.wait(), __name__) from error
        return result

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        self._connection.close()


def map_charts[Result](
    work: Callable[[Path], Result], charts: Sequence[Path], jobs: int | None = None
) -> Generator[tuple[Path, Result | ChartproofError]]:
    """Yield each chart with its result or error, in order. `work` and results must be picklable."""
    if len(charts) == 1:
        yield charts[0], _attempt(partial(work, charts[0]))
        return

    children: dict[int, Child] = {}
    pool = ThreadPoolExecutor(jobs or min(os.cpu_count() or 1, MAX_DEFAULT_JOBS))
    try:
        results = pool.map(partial(_call_in_child, children, work), charts)
        yield from zip(charts, results, strict=True)
    finally:
        pool.shutdown(cancel_futures=True)
        for child in children.values():
            child.close()


def _attempt[Result](work: Callable[[], Result]) -> Result | ChartproofError:
    try:
        with user_errors():
            return work()
    except ChartproofError as error:
        return error


def _call_in_child[Result](
    children: dict[int, Child], work: Callable[[Path], Result], chart: Path
) -> Result | ChartproofError:
    thread = threading.get_ident()
    if thread not in children:
        children[thread] = Child()

    try:
        result = children[thread].call(partial(work, chart))
        is_busy = children[thread].call(threading.active_count) != 1
    except subprocess.CalledProcessError as crash:
        children.pop(thread).close()
        return ChartproofError(
            f"{chart}: chartproof crashed with exit code {crash.returncode};"
            " to see why, run the command for this chart alone"
        )

    if is_busy:
        children.pop(thread).close()  # Nothing else stops a render that has exceeded a limit.
    return result


def _main() -> None:
    parent = Connection(int(sys.argv[1]))
    # If a program that Helm starts inherited this pipe, it would keep the pipe open, and the parent
    # wouldn't notice that this process has crashed.
    os.set_inheritable(parent.fileno(), False)
    while True:
        parent.send(_attempt(parent.recv()))


if __name__ == "__main__":
    _main()
