"""Runs a plan's pods in an isolated network. Its PID namespace ensures that none outlives it."""

import json
import os
import pickle
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path

import httpx

from chartproof.files import write
from devcluster import linux
from devcluster.engine import PodStatus
from devcluster.forward import forward_in_background
from devcluster.linux import Namespace
from devcluster.processes import container
from devcluster.processes.network import Network
from devcluster.processes.plan import PodPlan, Task
from devcluster.processes.ports import PublishedPort

POLL_SECONDS = 0.2
GRACE_SECONDS = 5.0
PROBE_INTERVAL_SECONDS = 1.0
PROBE_TIMEOUT_SECONDS = 1.0
RESTART_DELAY_SECONDS = 2.0


class SupervisedContainer:
    """A container that restarts whenever it exits."""

    def __init__(self, task: Task, plan: PodPlan, network: Path, logs: Path) -> None:
        self.task = task
        self._container = replace(task.container, network=str(network))
        self._log = logs / f"{plan.name}.{task.name}.log"
        self.process: subprocess.Popen[bytes] | None = None
        self._due = 0.0
        self.starts = 0
        self.ready = False
        self.code: int | None = None

    def advance(self) -> None:
        """Probe the container, record its exit, or restart it, whichever is due."""
        now = time.monotonic()
        if not self.has_exited():
            if now >= self._due:
                self._due = now + PROBE_INTERVAL_SECONDS
                self.ready = not self.task.ready or is_ready(self.task.ready)
        elif self.process is not None:
            with self.process as process:
                self.code = process.returncode
            self.process = None
            self.ready = False
            self._due = now + RESTART_DELAY_SECONDS
        elif now >= self._due:
            with self._log.open("ab") as log:
                self.process = container.start(self._container, log)
            self.starts += 1

    @property
    def state(self) -> str:
        """A short description for the status table."""
        if self.process is not None:
            return "running"
        return f"exited with code {self.code}" if self.starts else "waiting"

    def has_exited(self) -> bool:
        """Return whether the container is stopped."""
        return self.process is None or self.process.poll() is not None


class SupervisedPod:
    """A pod: its init containers in order, then all others at once."""

    def __init__(self, plan: PodPlan, network: Path, logs: Path) -> None:
        self._plan = plan
        self._init = [SupervisedContainer(task, plan, network, logs) for task in plan.init]
        self._tasks = [SupervisedContainer(task, plan, network, logs) for task in plan.tasks]
        self.containers = [*self._init, *self._tasks]

    def advance(self) -> PodStatus:
        """Advance the current containers, and return the pod's status."""
        next_init = [running for running in self._init if running.code != 0][:1]
        active = next_init or self._tasks
        for running in active:
            running.advance()

        reported = next((running for running in active if not running.ready), active[0])
        return PodStatus(
            name=self._plan.name,
            component=self._plan.component,
            ready=not next_init and reported.ready,
            restarts=sum(max(0, running.starts - 1) for running in active),
            state=f"{reported.task.name} {reported.state}",
        )


def is_ready(address: str) -> bool:
    """Return whether an HTTP probe succeeds."""
    try:
        # Like the kubelet, skip verification: certificates don't name pod addresses.
        response = httpx.get(address, verify=False, timeout=PROBE_TIMEOUT_SECONDS, trust_env=False)  # noqa: S501
    except httpx.HTTPError:
        return False
    return 200 <= response.status_code < 400


def supervise(folder: Path) -> None:
    """Run a release's plan until SIGTERM, and keep status.json up to date."""
    stopping: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, _: stopping.append(number))

    linux.keep_mounts_private()
    linux.mount("proc", Path("/proc"))
    network = Network()

    plans: list[PodPlan]
    ports: list[PublishedPort]
    plans, ports = pickle.loads((folder / "plan").read_bytes())  # noqa: S301 - our own
    pods = [
        SupervisedPod(plan, network.add(plan.name, plan.address), folder / "logs") for plan in plans
    ]
    for port in ports:
        forward_in_background(socket.socket(fileno=port.descriptor), port.targets)

    written: list[PodStatus] = []
    while not stopping:
        statuses = [pod.advance() for pod in pods]
        if statuses != written:
            write(folder / "status.json", json.dumps([*map(asdict, statuses)]).encode())
            written = statuses
        time.sleep(POLL_SECONDS)

    _stop([running for pod in pods for running in pod.containers])


def read_statuses(folder: Path) -> list[PodStatus]:
    """Read the pod status, or return [] if none has been written yet."""
    file = folder / "status.json"
    if not file.exists():
        return []
    return [PodStatus(**body) for body in json.loads(file.read_text())]


def main() -> None:
    """Supervise the release in the folder given as the first argument."""
    namespaces = Namespace.USER | Namespace.MOUNT | Namespace.NETWORK | Namespace.PROCESS

    def inside() -> None:
        supervise(Path(sys.argv[1]))
        os._exit(0)

    sys.exit(container.isolated(namespaces, (0, 0), inside))


def _stop(containers: Sequence[SupervisedContainer]) -> None:
    """Terminate all containers. Any left after GRACE_SECONDS die with this process."""
    for running in containers:
        if running.process is not None:
            running.process.terminate()

    deadline = time.monotonic() + GRACE_SECONDS
    while time.monotonic() < deadline and not all(running.has_exited() for running in containers):
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main()
