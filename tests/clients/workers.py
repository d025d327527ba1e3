"""Runs programs as a release's producer and consumer, with the values of the clients' guide."""

from __future__ import annotations

import os
import re
from pathlib import Path
from subprocess import Popen
from typing import Any

import yaml

from chartproof.chart.values import merge
from devcluster.engines.pods import pod_spec, read_variables
from devcluster.host.process_group import ProcessGroup
from tests.admin.deployment import Deployment
from tests.clients.libraries import PROGRAMS
from tests.docs.guide import read_files
from tests.support.waiting import wait_until

TIMEOUT_SECONDS = 180


class Workers:
    """A producer and a consumer, as plain processes that share one log."""

    def __init__(self, deployment: Deployment, folder: Path) -> None:
        self.deployment = deployment
        self._folder = folder
        self._log = folder / "workers.log"
        self._log.touch()
        self._processes = ProcessGroup()

        own = read_files("getting-started/own-images.md")
        for name, text in (own | read_files("guides/chart/clients.md")).items():
            (folder / name).write_text(text)

    @property
    def output(self) -> str:
        """What the programs have printed so far."""
        return self._log.read_text()

    def install(self, *files: str, **values: Any) -> None:
        """Deploy with the guide's own.yaml, overridden by its other `files` and then `values`."""
        merged: dict[str, Any] = {}
        for name in ("own.yaml", *files):
            merged = merge(merged, yaml.safe_load((self._folder / name).read_text()))

        self._release = self.deployment.render(merge(merged, values))
        self.deployment.broker.deploy(self._release)
        self.reconcile()

    def reconcile(self) -> None:
        """Run one pass of the reconciler, and expect no warnings or errors."""
        findings = self.deployment.pod.reconcile()
        assert all(finding.severity == "note" for finding in findings), findings

    def produce(self, program: list[str], *bodies: str) -> None:
        """Publish these bodies with a program, and expect it to succeed."""
        process = self.start("producer", [*program, "produce", *bodies])
        assert process.wait(TIMEOUT_SECONDS) == 0, self.output

    def consume(self, program: list[str]) -> None:
        """Start a program's consumer."""
        self.start("consumer", [*program, "consume"])

    def start(self, worker: str, command: list[str]) -> Popen[bytes]:
        """Start a command with the environment that the chart gives this worker's container."""
        image = {
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(PROGRAMS / "python"),
            "PYTHONDONTWRITEBYTECODE": "1",
        }
        variables = image | self._variables(worker)
        with self._log.open("ab") as log:
            return self._processes.start(command, variables, self._folder, log)

    def wait_for_output(self, *texts: str, times: int = 1) -> None:
        """Wait until the programs have printed each text that many times."""
        wait_until(lambda: min(map(self.output.count, texts)) >= times, TIMEOUT_SECONDS, 0.1)

    def take(self, queue: str) -> dict[str, Any]:
        """Wait for a message, and remove it. Returns it as the management API does."""
        wait_until(lambda: self.deployment.depth(queue), TIMEOUT_SECONDS, 0.2)
        request = {"count": 1, "ackmode": "ack_requeue_false", "encoding": "auto"}
        (message,) = self.deployment.send("POST", "queues", "/", queue, "get", **request)
        return dict(message)

    def close(self) -> None:
        """Kill the programs."""
        self._processes.close()

    def _variables(self, worker: str) -> dict[str, str]:
        """Return a worker's variables as Kubernetes expands them, with our broker's address."""
        (container,) = pod_spec(self._release.get("Deployment", worker))["containers"]
        variables = read_variables(self._release, container)

        broker = self.deployment.broker
        url = re.sub(r"@[^/]+", f"@{broker.address}:{broker.amqp_port}", variables["MQ_URL"])
        expanded = {name: text.replace("$(MQ_URL)", url) for name, text in variables.items()}
        return expanded | {"MQ_URL": url}
