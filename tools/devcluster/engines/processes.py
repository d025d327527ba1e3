"""The last resort of `up`: a release's broker, reconciler and workers as plain processes."""

import os
import re
import shutil
import subprocess
import sys
import time
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.chart.values import merge
from chartproof.errors import ChartproofError
from chartproof.paths import dig
from chartproof.shell import failure
from devcluster.engines.pods import NeedsKubernetesError, pod_spec, read_variables, write_volumes
from devcluster.host.broker import Installation, Node, install_newest
from devcluster.host.cache import private, remove
from devcluster.host.forward import LOOPBACK, free_ports
from devcluster.host.process_group import ProcessGroup
from devcluster.progress import Progress
from devcluster.release.ledger import Ledger
from devcluster.release.logs import FileFollower
from devcluster.release.messages import check_messages, workloads

# Paths in the chart's pods.
SECRETS = "/run/secrets/rabbitmq"
BROKER_SETTINGS = "/etc/rabbitmq/conf.d"
BROKER_HOME = "/var/lib/rabbitmq"
# The commands in .venv/bin replace those of the images.
PROGRAMS = Path(sys.executable).parent
POLL_SECONDS = 0.2


def run_as_processes(release: Release, logs: Path, progress: Progress) -> str:
    """Run a release on loopback, check its messages, stop it, and return the result in one line.

    Leaves only the folder `logs` behind. Raises NeedsKubernetesError, before anything starts, if
    the release needs a cluster, and ChartproofError if a process fails or a message is lost.
    """
    _refuse_what_needs_kubernetes(release)
    with progress.step("set up RabbitMQ"):
        rabbitmq = install_newest()

    # The reconciler waits until the broker runs the image tag's version, so make the tag match.
    values = merge(release.values, {"broker": {"image": {"tag": rabbitmq.version}}})
    release = render(release.chart, values, release.options)

    remove(logs)
    progress.note(f"The logs go to {logs}")
    with TemporaryDirectory(prefix="release-") as folder, closing(ProcessGroup()) as group:
        processes = _Processes(release, group, Path(folder), private(logs))
        with progress.step(f"start RabbitMQ {rabbitmq.version} and declare the queues"):
            processes.start_broker(rabbitmq)
            processes.reconcile()

        for worker in _workers(release):
            processes.start_worker(worker)

        ledger = Ledger()
        with FileFollower(lambda: logs.glob("*.log"), ledger.record):
            return check_messages(release, ledger, progress, processes.check)


def _workers(release: Release) -> list[Manifest]:
    ours = workloads(release, "run") + workloads(release, "produce")
    return [worker for worker in ours if worker.kind != "CronJob"]


def _refuse_what_needs_kubernetes(release: Release) -> None:
    if dig(release.values, "broker", "enabled") is False:
        raise NeedsKubernetesError("broker.enabled is false")
    if dig(release.values, "broker", "tls", "enabled"):
        raise NeedsKubernetesError("broker.tls.enabled is true")

    replicas = release.get("StatefulSet", "broker").body["spec"]["replicas"]
    if replicas != 1:
        raise NeedsKubernetesError(f"broker.replicas is {replicas}")

    runnable = [release.get("Deployment", "reconciler"), *_workers(release)]
    for workload in release.of_kind("Deployment"):
        is_idle = workload.is_hook or workload.body["spec"].get("replicas") == 0
        if not is_idle and workload not in runnable:
            raise NeedsKubernetesError(f"{workload.short_name} runs an image of its own")


class _Processes:
    """Runs the first container of each workload as a process.

    A subfolder of `folder` stands in for each container's root file system.
    """

    def __init__(self, release: Release, group: ProcessGroup, folder: Path, logs: Path) -> None:
        self._group = group
        self._folder = folder
        self._logs = logs
        self._amqp_port, self._management_port = free_ports(2)
        self._started: dict[Path, subprocess.Popen[bytes]] = {}
        self._variables: dict[str, dict[str, str]] = {}

        services = [release.get("StatefulSet", "broker"), release.get("Deployment", "reconciler")]
        for workload in services + _workers(release):
            pod = pod_spec(workload)
            container = pod["containers"][0]
            write_volumes(release, pod, container, folder / container["name"])
            self._variables[container["name"]] = read_variables(release, container)

    def start_broker(self, rabbitmq: Installation) -> None:
        """Start RabbitMQ by the chart's script, with the chart's configuration."""
        root = self._folder / "rabbitmq"
        node = Node(rabbitmq, root, self._amqp_port, self._management_port)
        shutil.copytree(f"{root}{BROKER_SETTINGS}", node.settings, dirs_exist_ok=True)
        for file in node.settings.iterdir():
            text = file.read_text().replace(SECRETS, f"{root}{SECRETS}")
            text = text.replace(BROKER_SETTINGS, str(node.settings))
            file.write_text(text.replace(BROKER_HOME, str(node.home)))

        (port,) = free_ports(1)
        metrics = f"prometheus.tcp.ip = {LOOPBACK}\nprometheus.tcp.port = {port}\n"
        (node.settings / "zz-metrics.conf").write_text(metrics)

        pod = {"POD_NAME": "broker-0", "POD_IPS": LOOPBACK, "RABBITMQ_USE_LONGNAME": "false"}
        node.environment = self._variables["rabbitmq"] | pod | node.environment
        command = ["bash", str(node.settings / "start.sh")]
        log = self._logs / "broker.log"
        with log.open("wb") as output:
            self._started[log] = node.start(self._group, output, command)

    def reconcile(self) -> None:
        """Start the reconciler, and wait until the broker matches the values, as Helm would."""
        (port,) = free_ports(1)
        in_cluster = self._variables["reconciler"]["MANAGEMENT_URL"]
        self._variables["reconciler"] |= {
            "MANAGEMENT_URL": _on_loopback(in_cluster, self._management_port),
            "RECONCILER_URL": f"http://{LOOPBACK}:{port}",
            "SECRETS_DIR": f"{self._folder}/reconciler{SECRETS}",
        }

        admin = [sys.executable, "-m", "admin"]
        address = [f"--host={LOOPBACK}", f"--port={port}"]
        self._start("reconciler", [*admin, "reconcile", *address], "reconciler.log")
        hook = self._start("reconciler", [*admin, "wait"], "await.log")
        while hook.returncode != 0:
            time.sleep(POLL_SECONDS)
            self.check()

    def start_worker(self, worker: Manifest) -> None:
        """Start each replica of a producer or a consumer."""
        container = pod_spec(worker)["containers"][0]
        name = container["name"]
        url = Path(f"{self._folder}/{name}{SECRETS}/MQ_URL")
        url.write_text(_on_loopback(url.read_text(), self._amqp_port))
        self._variables[name] |= {
            "MQ_SECRETS_DIR": str(url.parent),
            "MQ_HEALTH_HOST": LOOPBACK,
            "MQ_HEALTH_PORT": "0",
        }

        for replica in range(worker.body["spec"].get("replicas", 1)):
            self._start(name, container["command"], f"{name}-{replica}.log")

    def check(self) -> None:
        """Raise ChartproofError with the end of its log if a process has failed."""
        for log, process in self._started.items():
            if code := process.poll():
                raise ChartproofError(failure([log.stem], code, log.read_text(errors="replace")))

    def _start(self, container: str, command: list[str], log: str) -> subprocess.Popen[bytes]:
        root = self._folder / container
        variables = self._variables[container]
        code_folders = variables.get("PYTHONPATH", "").split(":")
        environment = variables | {
            "PATH": os.pathsep.join([str(PROGRAMS), *os.get_exec_path()]),
            "PYTHONPATH": os.pathsep.join(f"{root}{folder}" for folder in code_folders),
        }

        with (self._logs / log).open("wb") as output:
            process = self._group.start(command, environment, root, output)
        self._started[self._logs / log] = process
        return process


def _on_loopback(url: str, port: int) -> str:
    """Replace a URL's host and port."""
    return re.sub(r"[^@/]+:\d+(?=/|$)", f"{LOOPBACK}:{port}", url, count=1)
