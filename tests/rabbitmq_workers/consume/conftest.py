"""Runs apps, given as source text, on the shared broker."""

import shutil
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from textwrap import dedent
from typing import TYPE_CHECKING, Any

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.consume.delivery import Delivery
from tests.support.harness import RETRIES, WorkerHarness
from tests.support.worker_process import WorkerProcess

if TYPE_CHECKING:
    from tests.support.broker import Broker

PRELUDE = """\
import asyncio, logging, os, time
from contextlib import asynccontextmanager, contextmanager
import rabbitmq_workers
from rabbitmq_workers import App, Message

def say(event, **fields):
    logging.getLogger("shop").info(event, extra=fields)

"""


@dataclass
class AppHarness:
    """Two queues, which an app's source knows as FIRST and SECOND."""

    first: WorkerHarness
    second: WorkerHarness
    folder: Path
    _started: list[WorkerProcess] = field(default_factory=list)

    def write(self, source: str) -> None:
        """Write shop.py."""
        names = f"FIRST, SECOND = {self.first.queue!r}, {self.second.queue!r}\n"
        (self.folder / "shop.py").write_text(PRELUDE + names + dedent(source))
        # Python misses an edit that keeps the size and falls in the same second.
        shutil.rmtree(self.folder / "__pycache__", ignore_errors=True)

    def run(
        self, source: str, arguments: str = "", command: str = "run", **variables: Any
    ) -> WorkerProcess:
        """Write shop.py and start `workers COMMAND shop:app`. Name variables without MQ_."""
        self.write(source)
        settings = {
            "url": self.first.broker.url(),
            "health_port": 0,
            "retries": RETRIES,
            "backoff": 0,
            **variables,
        }
        worker = WorkerProcess(
            f"{command} shop:app {arguments}", settings, PYTHONPATH=str(self.folder)
        )
        self._started.append(worker)
        return worker

    def end(self) -> None:
        """Stop all workers and delete the second queue."""
        for worker in self._started:
            worker.end()
        self.second.end()


@pytest.fixture
def shop(broker: Broker, harness: WorkerHarness, tmp_path: Path) -> Iterator[AppHarness]:
    """Provide two fresh queues and a folder for an app."""
    shop = AppHarness(harness, WorkerHarness(broker), tmp_path)
    shop.second.declare()
    yield shop
    shop.end()


def events(worker: WorkerProcess, *names: str) -> list[str]:
    """Return those of a worker's events that have these names, in order."""
    return [line["event"] for line in worker.lines if line["event"] in names]


def delivery(attempt: int = 1) -> Delivery:
    """Return an empty delivery without a session."""
    return Delivery(None, None, b"", b"", attempt, Message(b""))
