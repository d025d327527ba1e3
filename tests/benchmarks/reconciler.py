"""`make bench-reconciler`: the reconciler's cost on a large release; JSON in the last line.

The peer is an import of the same definitions, which is how other charts apply them. It also
measures what the idle reconcilers of many services cost the broker that they share.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from time import monotonic, sleep
from typing import Any

from admin.management import log_in
from chartproof import Chart
from tests.admin.deployment import OPERATOR, Deployment
from tests.admin.services import Service, add_deployer, consuming

CHART = Path(__file__).parents[2] / "chart"
QUEUES, POLICIES, USERS = 2000, 100, 200
SERVICES = 20
IDLE_SECONDS = 60


def main() -> None:
    """Measure the default release, then the large one."""
    deployment = Deployment(Chart.load(CHART))
    with closing(deployment.broker):
        result = {"default": measure(deployment, {}), "shared": measure_shared(deployment)}
        deployment.reset()
        result["large"] = measure(deployment, large_values())
    print(json.dumps(result))


def large_values() -> dict[str, Any]:
    """Return the values. Classic queues are cheaper for the broker, and the same for us."""
    limits: list[dict[str, Any]] = [{"maxLength": 1000}] * POLICIES + [{}] * (QUEUES - POLICIES)
    queue = {"type": "classic", "deadLetter": {"enabled": False}}  # NAME.dead is a quorum queue.
    user = {"password": "password", "permissions": {"/": {"read": ".*"}}}
    return {
        "queues": {f"queue-{n}": queue | each for n, each in enumerate(limits)},
        "users": {f"user-{n}": user for n in range(USERS)},
    }


def measure(deployment: Deployment, values: dict[str, Any]) -> dict[str, float]:
    """Apply the values, then time an unchanged pass, an import, and a minute of idling."""
    pod = deployment.pod
    deployment.broker.deploy(deployment.render(values))
    began = monotonic()
    pod.start()
    while pod.status().drift:
        pass
    first_pass = monotonic() - began

    process = Path(f"/proc/{pod.pid}")
    cpu_before = cpu_seconds(process)
    sleep(IDLE_SECONDS)
    idle_cpu = cpu_seconds(process) - cpu_before
    memory = dict(line.split(":") for line in (process / "status").read_text().splitlines())
    pod.stop()

    began = monotonic()
    pod.reconcile()
    unchanged_pass = monotonic() - began
    with closing(log_in(pod.settings, pod.settings.logins())) as api:
        definitions = api.get("definitions")
        began = monotonic()
        api.request("POST", "definitions", definitions)
    return {
        "first_pass_s": round(first_pass, 2),
        "unchanged_pass_s": round(unchanged_pass, 2),
        "unchanged_import_s": round(monotonic() - began, 2),
        "idle_millicores": round(1000 * idle_cpu / IDLE_SECONDS, 1),
        "peak_memory_mb": round(int(memory["VmHWM"].split()[0]) * 1024 / 1e6, 1),
    }


def measure_shared(deployment: Deployment) -> dict[str, float]:
    """Compare the idle broker's CPU with and without the reconcilers. Each service has 7 queues."""
    add_deployer(deployment.broker, f"{OPERATOR}:{OPERATOR}", "apps")
    chart = Chart.load(CHART)
    services = [Service(chart, deployment.broker, "apps", f"app{n}") for n in range(SERVICES)]
    for service in services:
        service.upgrade(
            consuming(service.name, **{service.name: {"bindings": {"amq.topic": ["#"]}}})
        )

    def idle_millicores() -> float:
        sleep(IDLE_SECONDS / 2)  # New queues and first passes cost more.
        before = sum(map(cpu_seconds, process_tree(deployment.broker.pid)))
        sleep(2 * IDLE_SECONDS)
        after = sum(map(cpu_seconds, process_tree(deployment.broker.pid)))
        return round(1000 * (after - before) / (2 * IDLE_SECONDS), 1)

    alone = idle_millicores()
    with ExitStack() as stack:
        for service in services:
            stack.enter_context(closing(service.pod)).start()
        return {"broker_millicores_alone": alone, "with_reconcilers": idle_millicores()}


def process_tree(pid: int) -> Iterator[Path]:
    """Yield /proc/PID of a process and its descendants."""
    yield Path(f"/proc/{pid}")
    for task in Path(f"/proc/{pid}/task").iterdir():
        for child in (task / "children").read_text().split():
            yield from process_tree(int(child))


def cpu_seconds(process: Path) -> float:
    """Return a process's user and system time: fields 14 and 15 in proc_pid_stat(5)."""
    fields = (process / "stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


if __name__ == "__main__":
    main()
