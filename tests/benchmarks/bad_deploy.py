"""`make bench-bad-deploy`: how long failing messages delay good ones; JSON in the last line.

Each consumer has the chart's variables and queues. Its queue gets the bad messages, then five good
ones a second. A queue without bad messages is the baseline.
"""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from itertools import product
from pathlib import Path
from time import sleep, time
from typing import Any

from chartproof import Chart, render
from tests.chart.running import ChartBroker
from tests.chart.workers import settings
from tests.rabbitmq_workers.worker_process import WorkerProcess

CHART = Path(__file__).parents[2] / "chart"
CONSUMERS: dict[str, dict[str, Any]] = {
    "default": {},
    "classic": {},
    "threads": {"concurrency": 8},
    "async": {"handler": "scripted:handle_async"},
    "processes": {"pool": "processes", "concurrency": 2},
}
CASES = [("default", 0), *product(CONSUMERS, (15, 1000))]
GOOD, PER_SECOND = 600, 5
"""Two minutes of good messages, so that the retries of a classic queue come back meanwhile."""
CATCH_UP = 130.0
"""Seconds."""


def main() -> None:
    """Run all cases side by side."""
    names = {f"{kind}-{bad}": (kind, bad) for kind, bad in CASES}
    common = {"role": "consumer", "handler": "scripted:handle"}
    values = {
        "workers": {
            name: {**common, "queues": [name], **CONSUMERS[it]} for name, (it, _) in names.items()
        },
        "queues": {name: {"type": "classic"} for name in names if name.startswith("classic")},
    }
    release = render(Chart.load(CHART), values)
    with ChartBroker(release) as broker, ThreadPoolExecutor(len(names)) as pool:
        runs = {
            name: pool.submit(longest_delay, broker, settings(release, name), bad)
            for name, (_, bad) in names.items()
        }
        print(json.dumps({name: run.result() for name, run in runs.items()}))


def longest_delay(broker: ChartBroker, variables: dict[str, str], bad: int) -> float:
    """Return the longest time from a good message's publish to its handler's end, in seconds."""
    login = ("worker", broker.password("worker"))
    given = {name.removeprefix("MQ_").lower(): text for name, text in variables.items()}
    here = {"url": broker.url(*login), "secrets_dir": "", "health_port": 0}
    consumer = WorkerProcess("run", given | here)
    try:
        consumer.wait_for("connected")
        with broker.connection(*login) as connection:
            channel = connection.channel()
            for number in range(bad):
                channel.basic_publish("", given["queue"], b"bad %d" % number)
            for _ in range(GOOD):
                channel.basic_publish("", given["queue"], b"good %f" % time())
                connection.sleep(1 / PER_SECOND)
        deadline = time() + CATCH_UP
        while len(done := consumer.find("finished", handled=True)) < GOOD:
            assert time() < deadline, f"{given['queue']}: {len(done)} of {GOOD} were handled"
            sleep(1)
        return round(max(float(line["at"]) - float(line["body"].split()[1]) for line in done), 2)
    finally:
        consumer.end()


if __name__ == "__main__":
    main()
