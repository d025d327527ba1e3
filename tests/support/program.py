"""Runs the `workers` command in a fork of a process that has already imported it.

A new interpreter would spend a second of CPU time on imports, in each of hundreds of tests.
"""

import atexit
import os
import sys
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from multiprocessing import get_context
from multiprocessing.connection import Connection
from multiprocessing.context import ForkServerProcess
from pathlib import Path
from subprocess import CompletedProcess
from typing import TextIO

import _workers_launcher
import rabbitmq_workers.cli.main  # noqa: F401 - loaded once, for all that are forked

HANDLERS = Path(__file__).parents[1] / "rabbitmq_workers/user_code"
WORKERS = Path(sys.executable).with_name("workers")
TIMEOUT_SECONDS = 60.0

_forks = get_context("forkserver")
_forks.set_forkserver_preload([__name__])


def run(*words: object, **variables: object) -> CompletedProcess[str]:
    """Run a command to its end, with these variables."""
    typed = list(map(str, words))
    process, outputs = start(typed, environment(**variables), count=2)
    with ThreadPoolExecutor(2) as readers:
        out, errors = readers.map(_all_of, outputs)
    process.join(TIMEOUT_SECONDS)
    assert process.exitcode is not None, "it closed its output and runs on"
    return CompletedProcess(typed, process.exitcode, out, errors)


def environment(**variables: object) -> dict[str, str]:
    """Return the environment without MQ_ variables, plus `variables` and the handlers' path."""
    kept = {name: text for name, text in os.environ.items() if not name.startswith("MQ_")}
    path = os.pathsep.join(filter(None, [str(HANDLERS), kept.get("PYTHONPATH")]))
    return {**kept, "PYTHONPATH": path, **{name: str(text) for name, text in variables.items()}}


def start(
    words: Sequence[str], variables: Mapping[str, str], count: int = 1, network: Path | None = None
) -> tuple[ForkServerProcess, list[TextIO]]:
    """Start the command, and return its process and output streams.

    A `count` of 2 gives standard output and standard error, and 1 merges them. `network` is the
    path of a network namespace to run in.
    """
    pipes = [_forks.Pipe(duplex=False) for _ in range(count)]
    writers = [writer for _, writer in pipes]
    process = _forks.Process(target=_work, args=(words, variables, writers, network))
    process.start()
    outputs: list[TextIO] = []
    for reader, writer in pipes:
        writer.close()
        outputs.append(os.fdopen(os.dup(reader.fileno()), encoding="utf-8"))
        reader.close()
    return process, outputs


def _work(
    words: Sequence[str],
    variables: Mapping[str, str],
    outputs: Sequence[Connection],
    network: Path | None,
) -> None:
    os.dup2(outputs[0].fileno(), 1)
    os.dup2(outputs[-1].fileno(), 2)
    for output in outputs:
        output.close()
    # Open new streams: the inherited ones may assume seekable files, but these are pipes.
    sys.stdout = os.fdopen(1, "w", closefd=False)
    sys.stderr = os.fdopen(2, "w", buffering=1, errors="backslashreplace", closefd=False)
    if network:
        from tests.support import system_calls

        system_calls.join(network)
    os.environ.clear()
    os.environ.update(variables)
    sys.path[:0] = variables["PYTHONPATH"].split(os.pathsep)
    sys.argv = ["workers", *words]
    sys.orig_argv = [sys.executable, str(WORKERS), *words]

    # A worker restarts from an atexit handler. multiprocessing skips those, so we run them.
    atexit._clear()
    try:
        _workers_launcher.main()
    finally:
        atexit._run_exitfuncs()


def _all_of(output: TextIO) -> str:
    with output:
        return output.read()
