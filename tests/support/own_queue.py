"""Starts workers on a queue that the user's own program declared, as that user would."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import quote

from rabbitmq_workers.delays import delay_queues
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess


def start(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    """Start a worker that exits at once if it refuses the queue."""
    return harness.start("run", **{"handler": "scripted:handle", "refusal_grace": 0.1, **variables})


def start_as_told(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    """Start a worker. If it refuses, run the command that it prints, and start another."""
    worker = start(harness, **variables)
    worker.until(lambda: worker.find("refused") or _has_subscribed(harness, worker), "its start")
    if not worker.find("refused"):
        return worker

    follow(harness, worker.find("refused")[0]["detail"])
    return start(harness, **variables)


def follow(harness: WorkerHarness, advice: str) -> None:
    """Run the one command in a log line as it is, and wait for its queues."""
    [command] = re.findall(r"`([^`]*)`", advice)
    harness.broker.shell(command)

    expected = set(delay_queues(harness.queue))
    if not harness.queue.endswith(".dead"):
        expected.add(harness.dead)
    wait_until(lambda: set(companions(harness)) == expected)  # The import is asynchronous.


def companions(harness: WorkerHarness) -> list[str]:
    """Return which of the queue's dead-letter and delay queues exist."""
    vhost = quote(harness.broker.vhost, safe="")
    return [
        name
        for name in (harness.dead, *delay_queues(harness.queue))
        if harness.broker.ask(f"/api/queues/{vhost}/{quote(name, safe='')}")[0] == 200
    ]


def handled(worker: WorkerProcess) -> list[str]:
    """Return the bodies that `scripted:handle` has handled, in order."""
    return [line["body"] for line in worker.find("finished", handled=True)]


@contextmanager
def policy(harness: WorkerHarness, pattern: str = "", **definition: object) -> Iterator[None]:
    """Set a policy, which no worker can see. By default, it matches only the queue."""
    path = f"/api/policies/{quote(harness.broker.vhost, safe='')}/{harness.queue}"
    keys = {name.replace("_", "-"): value for name, value in definition.items()}
    body = {"pattern": pattern or f"^{harness.queue}$", "definition": keys}
    assert harness.broker.ask(path, "PUT", body)[0] == 201
    try:
        yield
    finally:
        harness.broker.ask(path, "DELETE")


def _has_subscribed(harness: WorkerHarness, worker: WorkerProcess) -> bool:
    if worker.find("started"):
        return True
    with harness.broker.channel() as channel:
        return bool(channel.queue_declare(harness.queue, passive=True).method.consumer_count)
