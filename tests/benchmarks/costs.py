"""`make bench NAME=costs`: the memory and CPU of idle queues, of processes, and of a backlog.

Every figure is the kubelet's own, for a whole container with the chart's default limits. The last
line has the figures as JSON.
"""

import json
import time
from dataclasses import dataclass
from datetime import datetime

from devcluster.release.watch import COMPONENT, Watch, name
from tests.cluster.support.batches import start_run
from tests.cluster.support.nodes import private_cluster
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import create_target, delete_namespace

NAME = "costs"
QUEUE_COUNTS = (1, 10, 50, 100)
PROCESSES = 4
BACKLOG = 1_000_000
SETTLE_S = 30
WINDOW_S = 45
MIB = 2**20
CODE = f"""
def handle(message):
    pass


def backlog():
    for _ in range({BACKLOG} // 500):
        yield [b"x" * 200] * 500
"""
WITH_CODE = {"workerDefaults": {"code": {"files": {"shop.py": CODE}}}}
OFF = {"enabled": False}


@dataclass(frozen=True)
class Usage:
    """A container's CPU time so far, and its memory without the cache of files, at one moment."""

    at: datetime
    cpu_seconds: float
    memory_mib: int


def read_usage(client: ReleaseClient, component: str) -> Usage:
    """Ask the kubelet about the main container of a component's only pod."""
    (pod,) = Watch(client.target).pods(f"{COMPONENT}={component}")
    path = f"/api/v1/nodes/{pod['spec']['nodeName']}/proxy/stats/summary"
    summary = json.loads(client.kubectl("get", "--raw", path))

    (stats,) = (each for each in summary["pods"] if each["podRef"]["name"] == name(pod))
    main_container = pod["spec"]["containers"][0]["name"]
    (container,) = (each for each in stats["containers"] if each["name"] == main_container)
    return Usage(
        at=datetime.fromisoformat(container["cpu"]["time"]),
        cpu_seconds=container["cpu"]["usageCoreNanoSeconds"] / 1e9,
        memory_mib=round(container["memory"]["rssBytes"] / MIB),
    )


def measure_idle(client: ReleaseClient, queues: int, **consumer: object) -> dict[str, int]:
    """Measure a broker, and one consumer of this many empty queues."""
    consumer["queues"] = [f"queue{number}" for number in range(queues)]
    consumer |= {"handler": "shop:handle", "replicas": 1}
    client.deploy({**WITH_CODE, "producer": OFF, "consumer": consumer})

    time.sleep(SETTLE_S)
    starts = {component: read_usage(client, component) for component in ("broker", "consumer")}
    time.sleep(WINDOW_S)

    figures = {}
    for component, start in starts.items():
        end = read_usage(client, component)
        cores = (end.cpu_seconds - start.cpu_seconds) / (end.at - start.at).total_seconds()
        figures[f"{component}_millicores"] = round(1000 * cores)
        figures[f"{component}_mib"] = end.memory_mib
    return figures


def measure_backlog(client: ReleaseClient) -> dict[str, int]:
    """Fill one queue that has no consumer, and return the broker's memory during and after that."""
    producer = {"kind": "CronJob", "source": "shop:backlog", "queue": "orders", "rate": 0}
    client.deploy({**WITH_CODE, "producer": producer, "consumer": OFF})
    start_run(client, "backlog", "producer")
    job = "job/backlog"

    peak = 0
    while not (status := client.kubectl("get", job, "--output=jsonpath={.status.conditions}")):
        peak = max(peak, read_usage(client, "broker").memory_mib)
        time.sleep(5)
    assert "Fail" not in status, status

    time.sleep(SETTLE_S)
    after = read_usage(client, "broker").memory_mib
    return {"peak_mib": max(peak, after), "after_mib": after}


def main() -> None:
    """Run all measurements on a separate cluster."""
    figures = {}
    with private_cluster(NAME) as cluster:
        client = ReleaseClient(create_target(cluster, "idle"))
        figures["processes"] = measure_idle(client, 1, pool="processes", concurrency=PROCESSES)
        for queues in QUEUE_COUNTS:
            figures[f"queues_{queues}"] = measure_idle(client, queues)
            print(json.dumps(figures), flush=True)
        delete_namespace(client.target)

        figures["backlog"] = measure_backlog(ReleaseClient(create_target(cluster, "backlog")))
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
