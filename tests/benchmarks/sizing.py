"""`make bench NAME=sizing`: the figures of docs/reference/benchmarks.md; JSON in the last line.

On three nodes that share this machine, it measures how evenly consumers share a queue, how KEDA
follows a backlog, and how throughput grows with consumers, queues and brokers.
"""

import json
import os
import sys
import time
from collections import defaultdict
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from chartproof.chart.values import merge
from chartproof.errors import ChartproofError
from devcluster.release.ledger import Ledger
from devcluster.release.logs import Line
from devcluster.release.watch import COMPONENT, Watch, name
from tests.cluster.support import addons
from tests.cluster.support.node_logs import following
from tests.cluster.support.nodes import private_cluster
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import count_ready_pods, create_target, wait_for

NAME = "sizing"
WINDOW_S = 15
WARM_UP_S = 3
BURST_S = 45
MOST_CONSUMERS = 8
HANDLERS = """
import time


def waits(message):
    time.sleep(0.02)


def empty(message):
    pass
"""
BASE = {
    "audit": True,
    "broker": {"resources": {"limits": {"memory": "2Gi"}}},
    "queues": {f"queue{number}": {} for number in range(4)},
    "workerDefaults": {"code": {"files": {"shop.py": HANDLERS}}},
    "consumer": {"handler": "shop:waits"},
}
KEDA = {
    "type": "keda",
    "maxReplicas": MOST_CONSUMERS,
    # Kubernetes' default waits five minutes before it removes a pod.
    "behavior": {"scaleDown": {"stabilizationWindowSeconds": 15}},
}
PROGRAMS = {"broker": b"beam.smp", "producer": b"\0produce", "consumer": b"workers\0run"}


class Bench:
    """The release under test, with message counts from its workers' logs."""

    def __init__(self, client: ReleaseClient) -> None:
        self.client = client
        self.ledger = Ledger()
        self.by_pod: defaultdict[str, Ledger] = defaultdict(Ledger)

    def record(self, _at: float, line: Line) -> None:
        """Count a log line."""
        self.ledger.record(line)
        if line.source.endswith("/consumer"):
            self.by_pod[line.source].record(line)

    def deploy(self, values: Mapping[str, Any]) -> None:
        """Install or upgrade to BASE and these values."""
        self.client.deploy(merge(BASE, values))

    def backlog(self) -> int:
        """Return how many confirmed messages are not handled yet."""
        return self.ledger.confirmed() - self.ledger.handled()

    def consumers(self) -> int:
        """Return how many pods of the default consumer are ready."""
        return count_ready_pods(Watch(self.client.target))["consumer"]

    def window(self) -> dict[str, float]:
        """Measure for WINDOW_S, and return the messages per second and each program's CPU cores."""
        time.sleep(WARM_UP_S)
        before = self._totals()
        time.sleep(WINDOW_S)
        return {key: (total - before[key]) / WINDOW_S for key, total in self._totals().items()}

    def _totals(self) -> dict[str, float]:
        messages = {"confirmed": self.ledger.confirmed(), "handled": self.ledger.handled()}
        return {**messages, **cpu_seconds()}


def cpu_seconds() -> dict[str, float]:
    """Return the CPU time of this cluster's running brokers, producers and consumers."""
    seconds = dict.fromkeys(PROGRAMS, 0.0)
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # It has just exited.
            if f"devcluster-{NAME}-" not in (process / "cgroup").read_text():
                continue
            user, system = (process / "stat").read_text().rpartition(")")[2].split()[11:13]
            for program, mark in PROGRAMS.items():
                if mark in (process / "cmdline").read_bytes():
                    seconds[program] += (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")
    return seconds


def measure_shares(bench: Bench) -> list[int]:
    """Return how many messages each of four consumers gets, at half of their capacity."""
    bench.deploy({"producer": {"rate": 100}, "consumer": {"replicas": 4}})
    wait_for(lambda: bench.backlog() <= 0)
    pods = Watch(bench.client.target).pods(f"{COMPONENT}=consumer")
    ledgers = [bench.by_pod[f"{name(pod)}/consumer"] for pod in pods]
    before = [ledger.handled() for ledger in ledgers]
    time.sleep(2 * WINDOW_S)
    return sorted(ledger.handled() - count for ledger, count in zip(ledgers, before, strict=True))


def measure_consumers(bench: Bench) -> dict[int, int]:
    """Return the messages a second that 1 to 8 consumers take from a backlog."""
    rates = {}
    for count in (1, 2, 4, MOST_CONSUMERS):
        bench.deploy({"producer": {"rate": 50 * count + 20}, "consumer": {"replicas": count}})
        rates[count] = round(bench.window()["handled"])
    return rates


def measure_autoscaling(bench: Bench) -> dict[str, int]:
    """Publish at six times one consumer's rate, then stop. Time KEDA's scale-out and scale-in."""
    idle = {"producer": {"rate": 300, "replicas": 0}, "consumer": {"autoscaling": KEDA}}
    bench.deploy(idle)
    wait_for(lambda: bench.backlog() <= 0 and bench.consumers() == 1)
    producer = bench.client.resource("deployment", "producer")

    bench.client.kubectl("scale", producer, "--replicas=1")
    began = time.monotonic()
    wait_for(lambda: bench.consumers() == MOST_CONSUMERS)
    out_s, backlog = time.monotonic() - began, bench.backlog()
    time.sleep(max(0, BURST_S - out_s))

    bench.client.kubectl("scale", producer, "--replicas=0")
    stopped = time.monotonic()
    wait_for(lambda: bench.consumers() == 1)
    in_s = time.monotonic() - stopped
    return {"out_s": round(out_s), "backlog_then": backlog, "in_s": round(in_s)}


def measure_throughput(bench: Bench, brokers: int, queues: int) -> dict[str, int]:
    """Measure throughput with one producer and one consumer per queue, and a no-op handler."""
    workers: dict[str, Any] = {}
    for number in range(queues):
        queue = f"queue{number}"
        producer = {"role": "producer", "queue": queue, "rate": 0}
        consumer = {"role": "consumer", "queues": [queue], "handler": "shop:empty", "prefetch": 300}
        workers[f"producer{number}"] = {**producer, "replicas": 1}
        workers[f"consumer{number}"] = {**consumer, "replicas": 1}
    off = {"enabled": False}
    quiet = {"broker": {"replicas": brokers}, "producer": off, "consumer": off}
    # Add the brokers before the traffic, so that new replicas needn't catch up under load.
    bench.deploy(quiet)
    bench.deploy({**quiet, "workers": workers})
    rates = bench.window()
    messages = {
        "broker": (rates["confirmed"] + rates["handled"]) / 2,
        "producer": rates["confirmed"],
        "consumer": rates["handled"],
    }
    return {
        "brokers": brokers,
        "queues": queues,
        "confirmed": round(rates["confirmed"]),
        "handled": round(rates["handled"]),
        **{f"{role}_cpu_us": round(1e6 * rates[role] / rate) for role, rate in messages.items()},
    }


def main() -> None:
    """Run all measurements on a separate cluster."""
    figures: dict[str, Any] = {"cores": os.cpu_count(), "throughput": []}
    with private_cluster(NAME) as cluster:
        bench = Bench(ReleaseClient(create_target(cluster, NAME)))
        with following(cluster.layout, NAME, ["producer*", "consumer*"], bench.record):
            figures["shares"] = measure_shares(bench)
            figures["consumers"] = measure_consumers(bench)
            addons.keda(cluster)
            figures["autoscaling"] = measure_autoscaling(bench)
            print(json.dumps(figures), flush=True)
            for brokers in (1, 3):
                for queues in (1, 2, 4):
                    figures["throughput"].append(measure_throughput(bench, brokers, queues))
                    print(figures["throughput"][-1], flush=True)
    print(json.dumps(figures))


if __name__ == "__main__":
    try:
        main()
    except ChartproofError as error:
        sys.exit(str(error))
