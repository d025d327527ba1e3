"""The `processes` engine, for machines that can't run Kubernetes."""

import os
import pickle
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from fcntl import LOCK_EX, LOCK_NB, flock
from pathlib import Path
from typing import IO

from chartproof.cache import cache_dir, private, remove
from chartproof.chart.release import Release
from chartproof.cluster.engine import Member, cluster_name
from chartproof.cluster.install import standing
from chartproof.cluster.processes import container, supervisor
from chartproof.cluster.processes.check import check
from chartproof.cluster.processes.images import BROKER_ROOT, LOOKUP
from chartproof.cluster.processes.plan import plan
from chartproof.cluster.processes.pods import WORKLOADS, hosts, pods
from chartproof.cluster.progress import Progress
from chartproof.errors import ChartproofError
from chartproof.kubernetes.pods import pods as described
from chartproof.shell import failure

READY_S = 180.0
STOP_S = 20.0
LOOK_S = 0.2
LAST_LINES = 8
HOPELESS_RESTARTS = 3


class ProcessesEngine:
    """Runs a release's containers in unprivileged namespaces, on a private network.

    Its folder holds their /etc files, volumes and logs, the supervisor's plan and the pod status.
    """

    name = "processes"
    not_proven = (
        "Run as processes: scheduling, PodSecurity, liveness and startup probes, resource limits, "
        "real volumes and Service addresses are not proven."
    )

    def __init__(self) -> None:
        self._folder = cache_dir() / "processes" / cluster_name()
        self._lock_file = self._folder.with_suffix(".lock")
        self._supervisor: subprocess.Popen[bytes] | None = None

    check = staticmethod(check)

    def running(self) -> bool:
        """Return whether a supervisor runs."""
        if not self._lock_file.exists():
            return False
        lock = self._lock()
        if lock is not None:
            lock.close()
        return lock is None

    def run(self, release: Release, progress: Progress) -> None:
        """Start the release's StatefulSets and Deployments, and wait until all are ready.

        Stops the previous release first, but keeps claimed volumes. Raises ChartproofError.
        """
        found = pods(release)
        if not found:
            raise ChartproofError(
                "nothing to run: the release has no " + " and no ".join(WORKLOADS)
            )
        others = [pod.owner for pod in described(release) if pod.owner.kind not in WORKLOADS]
        if left := {f"{owner.kind}/{owner.name}": 0 for owner in others if not owner.is_hook}:
            progress.note(f"not run as processes: {', '.join(left)}")
        self._end()
        if not BROKER_ROOT.target.exists():
            with progress.stage("download RabbitMQ"):
                BROKER_ROOT.folder()
        with progress.stage("start the release as processes") as show:
            private(self._folder)
            for name in ("pods", "logs", "members.json"):
                remove(self._folder / name)
            for name in ("etc", "logs"):
                (self._folder / name).mkdir(exist_ok=True)
            for name, text in {**LOOKUP, "hosts": hosts(release, found)}.items():
                (self._folder / "etc" / name).write_text(text)
            options = release.options
            (self._folder / "release").write_text(f"{options.release} in {options.namespace}")
            plans = [plan(pod, self._folder) for pod in found]
            (self._folder / "plan").write_bytes(pickle.dumps(plans))
            self._supervisor = self._start()
            end = time.monotonic() + READY_S
            while not self._is_up(self._supervisor, len(found), time.monotonic() > end):
                show(standing(self.members()))
                time.sleep(LOOK_S)

    def release(self) -> str:
        """Return the release that was started last, as "NAME in NAMESPACE"."""
        file = self._folder / "release"
        return file.read_text() if file.exists() else ""

    def members(self) -> Sequence[Member]:
        """Return the status of each pod, or [] if nothing is running."""
        return supervisor.read_members(self._folder) if self.running() else []

    def logs(self, component: str) -> Sequence[Path]:
        """Return the `<pod>.<container>.log` files of a component, or of all pods for ""."""
        members = supervisor.read_members(self._folder)
        return [
            log
            for member in members
            if component in ("", member.component)
            for log in self._logs_of(member)
        ]

    def stop(self) -> None:
        """Stop the release and delete its files."""
        self._end()
        remove(self._folder)
        remove(self._lock_file)

    def _logs_of(self, pod: Member) -> list[Path]:
        return sorted((self._folder / "logs").glob(f"{pod.name}.*.log"))

    def _start(self) -> subprocess.Popen[bytes]:
        """Start the supervisor. It holds the lock as long as it lives."""
        lock = self._lock()
        if lock is None:
            raise ChartproofError(f"{self._folder}: another chartproof is starting here")
        with lock, (self._folder / "supervisor.log").open("wb") as log:
            process = subprocess.Popen(
                [sys.executable, "-P", "-m", supervisor.__name__, str(self._folder)],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                pass_fds=[lock.fileno()],
            )
            lock.write(str(process.pid))
        return process

    def _is_up(self, process: subprocess.Popen[bytes], count: int, is_late: bool) -> bool:
        """Return whether `count` pods are ready. Raises ChartproofError when they will not be."""
        if (code := process.poll()) is not None:
            said = (self._folder / "supervisor.log").read_text(errors="replace")
            raise ChartproofError(failure(["supervisor"], code, said))
        members = supervisor.read_members(self._folder)
        waiting = [member for member in members if not member.ready]
        hopeless = [member for member in waiting if member.restarts >= HOPELESS_RESTARTS]
        if not hopeless and not is_late:
            return len(members) == count and not waiting
        lines = []
        for member in hopeless or waiting:
            lines.append(f"{member.name}: {member.state}, {member.restarts} restarts")
            for file in self._logs_of(member):
                last = file.read_text(errors="replace").splitlines()[-LAST_LINES:]
                lines += [f"  {file.stem}: {line}" for line in last]
        raise ChartproofError("\n".join(lines or [f"no pod came up in {READY_S:.0f} s"]))

    def _end(self) -> None:
        """Stop the supervisor and its containers. Kill it if that takes too long."""
        for number in (signal.SIGTERM, container.KILL):
            if not self.running():
                break
            with suppress(FileNotFoundError, ProcessLookupError, ValueError):  # exiting or starting
                os.kill(int(self._lock_file.read_text()), number)
            end = time.monotonic() + STOP_S
            while self.running() and time.monotonic() < end:
                time.sleep(LOOK_S)
        if self._supervisor is not None:
            self._supervisor.wait()
            self._supervisor = None

    def _lock(self) -> IO[str] | None:
        """Take the lock, emptying its file; None while a supervisor or another start holds it."""
        self._lock_file.parent.mkdir(exist_ok=True)
        file = self._lock_file.open("a+")
        try:
            flock(file, LOCK_EX | LOCK_NB)
        except BlockingIOError:
            file.close()
            return None
        file.truncate(0)
        return file
