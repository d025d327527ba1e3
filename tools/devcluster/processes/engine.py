"""The `processes` engine, for machines that can't run Kubernetes."""

import json
import os
import pickle
import signal
import subprocess
import sys
import time
from base64 import b64encode
from collections.abc import Sequence
from contextlib import suppress
from fcntl import LOCK_EX, LOCK_NB, flock
from pathlib import Path
from typing import IO, Any

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import ChartproofError
from chartproof.kubernetes.pods import pods as pod_templates
from chartproof.paths import fields
from chartproof.shell import failure
from devcluster.cache import cache_dir, private, remove
from devcluster.engine import PodStatus, cluster_name
from devcluster.install import summarize
from devcluster.processes import container, supervisor
from devcluster.processes.check import machine_problem
from devcluster.processes.images import BROKER_ROOT, LOOKUP
from devcluster.processes.plan import plan
from devcluster.processes.pods import WORKLOADS, Pod, hosts, pods
from devcluster.processes.ports import PublishedPort, administrator_login, published_ports
from devcluster.progress import Progress

READY_TIMEOUT_SECONDS = 180.0
STOP_TIMEOUT_SECONDS = 20.0
POLL_SECONDS = 0.2
LAST_LINES = 8
MAX_RESTARTS = 3


class ProcessesEngine:
    """Runs a release's containers in unprivileged namespaces, on a private network.

    Its folder holds their /etc files, volumes and logs, the supervisor's plan and the pod status.
    """

    name = "processes"

    def __init__(self) -> None:
        self._folder = cache_dir() / "processes" / cluster_name()
        self._lock_file = self._folder.with_suffix(".lock")
        self._supervisor: subprocess.Popen[bytes] | None = None

    problem = staticmethod(machine_problem)

    @property
    def login_file(self) -> Path:
        """The file with the name and password of the broker's administrator."""
        return self._folder / "login"

    def running(self) -> bool:
        """Return whether a supervisor runs."""
        if not self._lock_file.exists():
            return False

        lock = self._lock()
        if lock is None:
            return True
        lock.close()
        return False

    def run(self, release: Release, progress: Progress) -> list[PublishedPort]:
        """Start the release's StatefulSets and Deployments, and wait until all are ready.

        Returns the broker's ports on localhost. Stops the previous release first, but keeps claimed
        volumes. Raises ChartproofError.
        """
        replicas = pods(release)
        if not replicas:
            raise ChartproofError(
                "nothing to run: the release has no " + " and no ".join(WORKLOADS)
            )

        for owner in (template.owner for template in pod_templates(release)):
            if owner.kind not in WORKLOADS and not owner.is_hook:
                progress.note(f"{owner.kind}/{owner.name} is not run: it needs Kubernetes")

        self._stop_supervisor()
        if not BROKER_ROOT.target.exists():
            with progress.step("download RabbitMQ"):
                BROKER_ROOT.folder()

        with progress.step("start the release as processes") as show:
            self._write_files(release, replicas)
            plans = [plan(pod, self._folder) for pod in replicas]
            with published_ports(replicas) as ports:
                (self._folder / "plan").write_bytes(pickle.dumps((plans, ports)))
                self._supervisor = self._start_supervisor([port.descriptor for port in ports])

            deadline = time.monotonic() + READY_TIMEOUT_SECONDS
            while not self._is_up(self._supervisor, len(replicas), time.monotonic() > deadline):
                show(summarize(self.statuses()))
                time.sleep(POLL_SECONDS)
        return ports

    def release(self) -> str:
        """Return the release that was started last, as "NAME in NAMESPACE"."""
        file = self._folder / "release"
        return file.read_text() if file.exists() else ""

    def secrets(self) -> tuple[str, ...]:
        """Return the Secrets of the release that was started last, as JSON documents."""
        file = self._folder / "secrets.json"
        if not file.exists():
            return ()
        return tuple(json.dumps(secret) for secret in json.loads(file.read_text()))

    def statuses(self) -> Sequence[PodStatus]:
        """Return the status of each pod, or [] if nothing is running."""
        return supervisor.read_statuses(self._folder) if self.running() else []

    def logs(self, component: str) -> Sequence[Path]:
        """Return the `<pod>.<container>.log` files of a component, or of all pods for ""."""
        statuses = supervisor.read_statuses(self._folder)
        return [
            log
            for status in statuses
            if component in ("", status.component)
            for log in self._log_files(status)
        ]

    def stop(self) -> None:
        """Stop the release and delete its files."""
        self._stop_supervisor()
        remove(self._folder)
        remove(self._lock_file)

    def _write_files(self, release: Release, replicas: Sequence[Pod]) -> None:
        private(self._folder)
        for name in ("pods", "logs", "status.json", self.login_file.name):
            remove(self._folder / name)
        for name in ("etc", "logs"):
            (self._folder / name).mkdir(exist_ok=True)

        for name, text in {**LOOKUP, "hosts": hosts(release, replicas)}.items():
            (self._folder / "etc" / name).write_text(text)

        options = release.options
        (self._folder / "release").write_text(f"{options.release} in {options.namespace}")
        secrets = [_as_stored(secret) for secret in release.of_kind("Secret")]
        (self._folder / "secrets.json").write_text(json.dumps(secrets))
        if login := administrator_login(release):
            self.login_file.write_text(login)

    def _log_files(self, pod: PodStatus) -> list[Path]:
        return sorted((self._folder / "logs").glob(f"{pod.name}.*.log"))

    def _start_supervisor(self, listeners: Sequence[int]) -> subprocess.Popen[bytes]:
        """Start the supervisor. It holds the lock as long as it lives."""
        lock = self._lock()
        if lock is None:
            raise ChartproofError(f"{self._folder}: another process is starting here")
        with lock, (self._folder / "supervisor.log").open("wb") as log:
            process = subprocess.Popen(
                [sys.executable, "-P", "-m", supervisor.__name__, str(self._folder)],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                pass_fds=[lock.fileno(), *listeners],
            )
            lock.write(str(process.pid))
        return process

    def _is_up(self, process: subprocess.Popen[bytes], count: int, is_late: bool) -> bool:
        """Return whether `count` pods are ready. Raises ChartproofError when they will not be."""
        code = process.poll()
        if code is not None:
            output = (self._folder / "supervisor.log").read_text(errors="replace")
            raise ChartproofError(failure(["supervisor"], code, output))

        statuses = supervisor.read_statuses(self._folder)
        waiting = [status for status in statuses if not status.ready]
        failing = [status for status in waiting if status.restarts >= MAX_RESTARTS]
        if not failing and not is_late:
            return len(statuses) == count and not waiting

        lines = []
        for status in failing or waiting:
            lines.append(f"{status.name}: {status.state}, {status.restarts} restarts")
            for file in self._log_files(status):
                last = file.read_text(errors="replace").splitlines()[-LAST_LINES:]
                lines += [f"  {file.stem}: {line}" for line in last]
        raise ChartproofError(
            "\n".join(lines or [f"no pod came up in {READY_TIMEOUT_SECONDS:.0f} s"])
        )

    def _stop_supervisor(self) -> None:
        """Stop the supervisor and its containers. Kill it if that takes too long."""
        for number in (signal.SIGTERM, container.KILL):
            if not self.running():
                break
            with suppress(FileNotFoundError, ProcessLookupError, ValueError):  # exiting or starting
                os.kill(int(self._lock_file.read_text()), number)

            deadline = time.monotonic() + STOP_TIMEOUT_SECONDS
            while self.running() and time.monotonic() < deadline:
                time.sleep(POLL_SECONDS)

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


def _as_stored(secret: Manifest) -> dict[str, Any]:
    """Return a Secret as the API server would, with `stringData` moved into `data`."""
    data = dict(fields(secret.body, "data"))
    for key, text in fields(secret.body, "stringData").items():
        data[key] = b64encode(str(text).encode()).decode()
    metadata = {**fields(secret.body, "metadata"), "namespace": secret.namespace}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data}
