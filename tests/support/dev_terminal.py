"""Runs `workers dev` as in a terminal."""

import os
import re
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING

import pika
import pytest

from tests.support import program
from tests.support.processes import descendants, is_running
from tests.support.waiting import wait_until
from tests.support.worker_process import WORKERS

if TYPE_CHECKING:
    pass


class Terminal:
    """Runs `workers dev` in a folder and in its own process group, as a shell would."""

    def __init__(self, folder: Path, *options: str, **variables: str) -> None:
        self._log = folder / "terminal.log"
        self._position = 0
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                [WORKERS, "dev", "shop:app", *options],
                cwd=folder,
                env=program.environment(**variables),
                stdout=log,
                stderr=log,
                process_group=0,
            )

    @property
    def text(self) -> str:
        return self._log.read_text()

    def expect(self, pattern: str) -> re.Match[str]:
        """Wait until new output matches a pattern, and return the match."""
        expression = re.compile(pattern)
        try:
            found = wait_until(lambda: expression.search(self.text, self._position))
        except AssertionError:
            pytest.fail(f"no {pattern!r} in:\n{self.text}")
        self._position = found.end()
        return found

    def end(self, number: int, whole_group: bool) -> None:
        """Signal `workers dev`, and wait until it and its descendants are gone."""
        started = list(descendants(self.process.pid))
        (os.killpg if whole_group else os.kill)(self.process.pid, number)
        self.process.wait(60)
        wait_until(lambda: not any(map(is_running, started)))


@contextmanager
def dev(folder: Path, *options: str, **variables: str) -> Iterator[Terminal]:
    terminal = Terminal(folder, *options, **variables)
    try:
        yield terminal
    finally:
        with suppress(ProcessLookupError):
            os.killpg(terminal.process.pid, signal.SIGKILL)
        terminal.process.wait()


def declare_like_old_services(url: str) -> None:
    """Make the declarations that need the chart's settings. `orders` must be a quorum queue."""
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        channel.queue_declare("orders")
        channel.queue_declare("orders", durable=True)
        channel.queue_declare("transient")
        locator = {"x-queue-master-locator": "client-local"}
        channel.queue_declare("", exclusive=True, arguments=locator)
