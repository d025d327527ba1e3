"""Runs one library's worker and sender, in a virtual host of their own."""

import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from subprocess import DEVNULL, PIPE, Popen
from tempfile import TemporaryDirectory
from uuid import uuid4

from tests.support.broker import Broker
from tests.support.environments import python_with
from tests.support.guide import File, read_page, section, steps
from tests.support.program import HANDLERS
from tests.support.waiting import wait_until

TIMEOUT_SECONDS = 900
COMMANDS = {
    "workers": "rabbitmq_workers run contestants.with_workers:app",
    "Celery": "celery --app contestants.with_celery worker",
    "Dramatiq": "dramatiq contestants.with_dramatiq",
}
"""The arguments of `python -m` that start each library's worker."""
CONCURRENCY_FLAGS = {"Celery": " --concurrency {}", "Dramatiq": " --processes 1 --threads {}"}
"""Our workers have no such flag, and read MQ_CONCURRENCY instead."""


@dataclass(frozen=True)
class Worker:
    """A running worker. contestants/job.py describes its jobs and the files in `folder`."""

    pid: int
    vhost: str
    folder: Path
    sender: Popen[str]

    def send(self, job: Mapping[str, object], count: int = 1) -> None:
        """Send copies of a job, and wait for the broker's confirm of each."""
        assert self.sender.stdout
        for _ in range(count):
            print(json.dumps(job), file=self.sender.stdin, flush=True)
            assert self.sender.stdout.readline() == "confirmed\n", "the sender has failed"

    def waits(self, kind: str) -> list[float]:
        """Return the seconds from the send to the handler, for each attempt at this kind of job."""
        record = self.folder / kind
        return list(map(float, record.read_text().split())) if record.exists() else []

    def wait_for_attempts(self, kind: str, count: int) -> None:
        """Wait until the handler has started this kind of job `count` times."""
        wait_until(lambda: len(self.waits(kind)) >= count, TIMEOUT_SECONDS, every_s=0.05)


@contextmanager
def running_worker(
    broker: Broker, library: str, concurrency: int | None, **settings: str
) -> Iterator[Worker]:
    """Start a worker with these extra environment variables, and remove all of it at the end.

    It runs `concurrency` handlers at once. None leaves the library's default.
    """
    peers = python_with("celery", "dramatiq", "pika", "requests")
    python = sys.executable if library == "workers" else str(peers)
    vhost = uuid4().hex

    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))
        broker.add_vhost(vhost)
        stack.callback(broker.delete_vhost, vhost)

        variables = os.environ | {
            "PYTHONPATH": f"{Path(__file__).parent}:{HANDLERS}:{folder}",
            "MQ_URL": broker.url(vhost=vhost),
            "MQ_HEALTH_PORT": "0",
            "BENCH_FOLDER": str(folder),
            **settings,
        }
        if library == "workers":
            _import_definitions(broker, vhost, variables)
        if library == "Celery":
            _write_celeryconfig(folder)

        command = COMMANDS[library]
        if concurrency:
            command += CONCURRENCY_FLAGS.get(library, "").format(concurrency)
            variables["MQ_CONCURRENCY"] = str(concurrency)

        words = [python, "-m", *command.split()]
        worker = Popen(words, env=variables, stdout=DEVNULL, stderr=DEVNULL, process_group=0)
        stack.enter_context(worker)
        stack.callback(os.killpg, worker.pid, signal.SIGKILL)

        words = [python, "-m", f"contestants.with_{library.lower()}"]
        sender = Popen(words, env=variables, stdin=PIPE, stdout=PIPE, text=True)
        yield Worker(worker.pid, vhost, folder, stack.enter_context(sender))


def _import_definitions(broker: Broker, vhost: str, variables: dict[str, str]) -> None:
    """Declare our workers' queues, as the chart would. Celery and Dramatiq declare their own."""
    words = ["definitions", "contestants.with_workers:app", "--vhost", vhost]
    output = subprocess.check_output(
        [sys.executable, "-m", "rabbitmq_workers", *words], env=variables
    )
    status, answer = broker.ask("/api/definitions", "POST", json.loads(output))
    assert status == 204, answer


def _write_celeryconfig(folder: Path) -> None:
    for step in steps(section(read_page("guides/chart/clients.md"), "Celery")):
        if isinstance(step, File):
            step.write(folder)
