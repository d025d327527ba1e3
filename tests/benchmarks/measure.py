"""Measures the time and memory of whole processes, including their start-up."""

import os
import re
import subprocess
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median
from tempfile import TemporaryFile
from typing import Self

from chartproof.errors import ChartproofError
from chartproof.shell import failure
from tests.support.processes import descendants


@dataclass(frozen=True)
class Command:
    """A command, its working folder, and a text (`shows`) that its output must contain."""

    words: Sequence[str | Path]
    folder: Path
    shows: str = ""
    env: Mapping[str, str] = field(default_factory=dict)
    exit_code: int = 0


@dataclass(frozen=True)
class Cost:
    """Wall-clock seconds, CPU seconds, and peak resident memory in MB.

    Other load on the machine inflates the wall-clock time, but hardly the CPU time. The memory
    figure adds up the peaks of all processes and their children, even if the peaks didn't coincide.
    """

    wall: float
    cpu: float
    peak_mb: float


def cost(*commands: Command) -> Cost:
    """Run commands in parallel, and return their total cost.

    Raises ChartproofError if a command has another exit code or output than expected.
    """
    usages = []
    with ExitStack() as outputs, Peaks() as peaks:
        begin = time.perf_counter()
        started = []
        for command in commands:
            output = outputs.enter_context(TemporaryFile())
            process = _start(command, output.fileno())
            peaks.roots.append(process.pid)
            started.append((command, output, process))
        for _command, _output, process in started:
            # Popen.wait doesn't return the resource usage.
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
            usages.append(usage)
        wall = time.perf_counter() - begin
        for command, output, process in started:
            output.seek(0)
            said = output.read().decode(errors="replace")
            if process.returncode != command.exit_code or command.shows not in said:
                words = [str(word) for word in command.words]
                raise ChartproofError(failure(words, process.returncode, said))
    return Cost(
        wall,
        sum(usage.ru_utime + usage.ru_stime for usage in usages),
        peaks.sum_in_kb() / 1024,
    )


class Peaks:
    """Samples the peak memory of processes and their descendants, twenty times a second."""

    def __init__(self) -> None:
        self.roots: list[int] = []
        self._in_kb: dict[int, int] = {}
        self._ended = threading.Event()
        self._thread = threading.Thread(target=self._look)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self._thread.join()

    def sum_in_kb(self) -> int:
        """Sum up the peaks of the processes."""
        return sum(self._in_kb.values())

    def _look(self) -> None:
        while not self._ended.wait(0.05):
            for process in (each for root in self.roots for each in (root, *descendants(root))):
                # VmHWM is the peak so far, so sampling misses only a process's last 50 ms.
                with suppress(OSError):
                    status = Path(f"/proc/{process}/status").read_text()
                    if peak := re.search(r"VmHWM:\s+(\d+)", status):
                        self._in_kb[process] = int(peak[1])


def in_turns(contestants: Mapping[str, Callable[[], Cost]], rounds: int) -> dict[str, list[Cost]]:
    """Run each contestant once per round, so that a slow period affects all of them alike."""
    costs: dict[str, list[Cost]] = {name: [] for name in contestants}
    for _ in range(rounds):
        for name, contestant in contestants.items():
            costs[name].append(contestant())
    return costs


def typical(costs: Sequence[Cost]) -> Cost:
    """Take the median of each figure."""
    return Cost(
        median(cost.wall for cost in costs),
        median(cost.cpu for cost in costs),
        median(cost.peak_mb for cost in costs),
    )


def _start(command: Command, output: int) -> subprocess.Popen[bytes]:
    return subprocess.Popen(
        [str(word) for word in command.words],
        cwd=command.folder,
        env={**os.environ, **command.env},
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=subprocess.STDOUT,
    )
