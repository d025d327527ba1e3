"""Running work in child processes.

Each chart gets its own, so one that crashes Helm stops no other, and Helm's memory is freed.
"""

import os
import pickle
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import TypeVar

from chartproof.errors import ChartproofError, user_errors

Result = TypeVar("Result")

MAX_DEFAULT_JOBS = 3
"""Each job takes up to 300 MB."""


def map_charts(
    work: Callable[[Path], Result], charts: Sequence[Path], jobs: int | None = None
) -> Iterator[tuple[Path, Result | ChartproofError]]:
    """Yield each chart with its result or error, in order. `work` and results must be picklable."""
    if len(charts) == 1:
        yield charts[0], _attempt(partial(work, charts[0]))
        return

    pool = ThreadPoolExecutor(jobs or min(os.cpu_count() or 1, MAX_DEFAULT_JOBS))
    try:
        yield from zip(charts, pool.map(partial(_run_for_chart, work), charts), strict=True)
    finally:
        pool.shutdown(cancel_futures=True)


def _attempt(work: Callable[[], Result]) -> Result | ChartproofError:
    try:
        with user_errors():
            return work()
    except ChartproofError as error:
        return error


def _run_for_chart(work: Callable[[Path], Result], chart: Path) -> Result | ChartproofError:
    try:
        return run_in_child(partial(work, chart))
    except subprocess.CalledProcessError as crash:
        return ChartproofError(
            f"{chart}: chartproof crashed with exit code {crash.returncode};"
            " to see why, run the command for this chart alone"
        )


def run_in_child(
    work: Callable[[], Result], env: Mapping[str, str] | None = None
) -> Result | ChartproofError:
    """Call a picklable function in a child process, and return its result or error.

    `env` extends the environment. Raises CalledProcessError if the child crashes.
    """
    child = subprocess.run(
        # -P keeps the current folder, which may be a stranger's, out of the import path.
        [sys.executable, "-P", "-m", __name__],
        input=pickle.dumps(work),  # not as arguments: it may hold a password
        env={**os.environ, **(env or {})},
        capture_output=True,
        check=True,
    )
    result: Result | ChartproofError = pickle.loads(child.stdout)  # noqa: S301 - from `_main`
    return result


def _main() -> None:
    work = pickle.load(sys.stdin.buffer)  # noqa: S301 - from `run_in_child`
    pickle.dump(_attempt(work), sys.stdout.buffer)


if __name__ == "__main__":
    _main()
