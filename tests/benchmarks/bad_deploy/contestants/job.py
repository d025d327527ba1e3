"""The job that every library runs. It tells the benchmark of its progress through files."""

import json
import os
import sys
from collections.abc import Callable
from pathlib import Path
from time import sleep, time
from typing import Any

import outage

Job = dict[str, Any]

URL = os.environ["MQ_URL"]
FOLDER = Path(os.environ["BENCH_FOLDER"])
POLL_SECONDS = 0.01


def handle(job: Job) -> None:
    """Record how long the job has waited, and then do what its `kind` says.

    A "probe" only shows that the worker runs. Every other job waits while the worker is paused. A
    "good" job then does nothing more, and an "upload" without a URL raises by itself.
    """
    while job["kind"] != "probe" and (FOLDER / "paused").exists():
        sleep(POLL_SECONDS)

    with (FOLDER / job["kind"]).open("a") as waits:
        print(time() - job["sent_at"], file=waits)

    if job["kind"] == "upload":
        sleep(job.get("delay", 0))
        file = outage.read_file(job["size"])
        url = job.get("url", outage.URL)
        if url is None:
            raise outage.UploadError("the file was not stored")
        outage.upload(file, url)


def send_input(send: Callable[[Job], object]) -> None:
    """Send the job on each line of the standard input, and answer once the broker has it."""
    for line in sys.stdin:
        send(json.loads(line) | {"sent_at": time()})
        print("confirmed", flush=True)
