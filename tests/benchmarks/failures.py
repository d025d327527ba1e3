"""`make bench NAME=failures`: what failed uploads cost in memory and CPU.

It compares our workers with Celery and Dramatiq.
The workers are those of `make bench NAME=bad-deploy`: each runs one handler at a time, logs at its
default level, and schedules a retry. The last line of output is JSON, with the medians.
"""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from statistics import median
from threading import Thread
from typing import NamedTuple

from tests.benchmarks.bad_deploy.worker import COMMANDS, running_worker
from tests.rabbitmq_workers.user_code import outage
from tests.support.broker import Broker
from tests.support.processes import descendants

ROUNDS = 3


class Case(NamedTuple):
    """How many files of `size` bytes are uploaded, and where to."""

    files: int
    size: int
    url: str | None = outage.URL
    """None makes the handler raise by itself, without an HTTP client."""


class Cost(NamedTuple):
    """The peak memory of a worker's largest process, and all its processes' CPU per attempt."""

    peak_mb: float
    cpu_ms: float


def main() -> None:
    """Let the libraries take turns at each case."""
    with Broker() as broker, file_service() as url:
        cases = {
            "100 uploads of 10 MB succeed": Case(100, outage.FILE_BYTES, url),
            "100 uploads of 10 MB fail": Case(100, outage.FILE_BYTES),
            "100 handlers with 10 MB raise": Case(100, outage.FILE_BYTES, url=None),
            "300 uploads of 1 kB fail": Case(300, 1000),
        }

        results = {}
        for name, case in cases.items():
            runs = [{each: measure(broker, each, case) for each in COMMANDS} for _ in range(ROUNDS)]
            results[name] = {each: medians([run[each] for run in runs]) for each in COMMANDS}
            print(f"{name}: {results[name]}", flush=True)
    print(json.dumps(results))


def medians(costs: list[Cost]) -> dict[str, float]:
    """Return the median of each figure."""
    return {
        "peak_mb": round(median(cost.peak_mb for cost in costs)),
        "cpu_ms": round(median(cost.cpu_ms for cost in costs), 1),
    }


def measure(broker: Broker, library: str, case: Case) -> Cost:
    """Run a case in a new worker, after one message to warm it up."""
    job = {"kind": "upload", "size": case.size, "url": case.url}

    # Our retries log no traceback, so measure first attempts, of which ten a minute log one.
    with running_worker(broker, library, concurrency=1, MQ_BACKOFF="600") as worker:
        worker.send(job)
        worker.wait_for_attempts("upload", 1)
        processes = [worker.pid, *descendants(worker.pid)]
        at_start = sum(map(cpu_seconds, processes))

        worker.send(job, case.files)
        worker.wait_for_attempts("upload", 1 + case.files)
        attempts = len(worker.waits("upload")) - 1
        seconds = sum(map(cpu_seconds, processes)) - at_start
        return Cost(max(map(peak_mb, processes)), 1000 * seconds / attempts)


def cpu_seconds(process: int) -> float:
    """Return a process's user and system time: fields 14 and 15 in proc_pid_stat(5)."""
    after_name = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(after_name[11]) + int(after_name[12])) / os.sysconf("SC_CLK_TCK")


def peak_mb(process: int) -> float:
    """Return a process's peak resident memory."""
    status = Path(f"/proc/{process}/status").read_text()
    return int(status.partition("VmHWM:")[2].split()[0]) / 1024


class Sink(BaseHTTPRequestHandler):
    """Accepts every upload."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(HTTPStatus.NO_CONTENT)
        self.end_headers()


@contextmanager
def file_service() -> Iterator[str]:
    """Serve uploads on loopback, and yield the URL."""
    with HTTPServer(("127.0.0.1", 0), Sink) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


if __name__ == "__main__":
    main()
