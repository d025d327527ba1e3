"""Runs programs as a release's producer and consumer, with the values of the clients' guide."""

import os
import re
import shutil
from pathlib import Path
from subprocess import Popen
from typing import Any

import yaml

from chartproof.chart.values import merge
from devcluster.engines.pods import pod_spec, read_variables
from devcluster.host.process_group import ProcessGroup
from tests.clients.libraries import PROGRAMS
from tests.support.deployment import Deployment
from tests.support.doctor import loss_warnings
from tests.support.guide import File, read_page, steps
from tests.support.waiting import wait_until

TIMEOUT_SECONDS = 180
TLS_MOUNT = "/run/secrets/broker-tls"


class Workers:
    """A producer and a consumer, as plain processes that share one log."""

    def __init__(self, deployment: Deployment, folder: Path) -> None:
        self.deployment = deployment
        self.folder = folder
        self._log = folder / "workers.log"
        self._log.touch()
        self._processes = ProcessGroup()

        pages = read_page("getting-started/own-images.md") + read_page("guides/chart/clients.md")
        for step in steps(pages):
            if isinstance(step, File):
                step.write(folder)

    @property
    def output(self) -> str:
        """What the programs have printed so far."""
        return self._log.read_text()

    def clear_output(self) -> None:
        """Forget what the programs have printed so far."""
        self._log.write_text("")

    def install(self, *files: str, **values: Any) -> None:
        """Deploy with the guide's own.yaml, overridden by its other `files` and then `values`."""
        merged: dict[str, Any] = {}
        for name in ("own.yaml", *files):
            merged = merge(merged, yaml.safe_load((self.folder / name).read_text()))

        self._values = merge(merged, values)
        self._release = self.deployment.render(self._values)
        self.deployment.broker.deploy(self._release)
        self.reconcile()

    def turn_on_tls(self, client: str) -> None:
        """Give the programs the guide's tls.yaml, without the lines for other clients."""
        lines = (self.folder / "tls.yaml").read_text().splitlines()
        kept = [line for line in lines if "#" not in line or client in line.partition("#")[2]]
        values = yaml.safe_load("\n".join(kept))
        if not values["workerDefaults"]["env"]:
            del values["workerDefaults"]

        # Helm would find the generated password in the cluster.
        values["users"] = {"app": {"password": self.deployment.broker.password("app")}}
        self._release = self.deployment.render(merge(self._values, values))

    def mount_ca(self, certificate: Path) -> None:
        """Put a CA into `folder`, which stands in for TLS_MOUNT."""
        shutil.copy(certificate, self.folder / "ca.crt")

    def reconcile(self) -> None:
        """Run one pass of the reconciler, and expect no warnings or errors."""
        findings = self.deployment.pod.reconcile()
        assert all(finding.severity == "note" for finding in findings), findings

    def produce(self, program: list[str], *bodies: str) -> None:
        """Publish these bodies with a program, and expect it to succeed."""
        self.run([*program, "produce", *bodies])

    def run(self, command: list[str]) -> None:
        """Run a command as the producer, and expect it to succeed."""
        assert self.start("producer", command).wait(TIMEOUT_SECONDS) == 0, self.output

    def consume(self, program: list[str]) -> None:
        """Start a program's consumer."""
        self.start("consumer", [*program, "consume"])

    def start(self, worker: str, command: list[str]) -> Popen[bytes]:
        """Start a command with the environment that the chart gives this worker's container."""
        return self.start_with(self._variables(worker), command)

    def start_with(self, variables: dict[str, str], command: list[str]) -> Popen[bytes]:
        """Start a command with these variables, and those of its image."""
        image = {
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(PROGRAMS / "python"),
            "PYTHONDONTWRITEBYTECODE": "1",
        }
        with self._log.open("ab") as log:
            return self._processes.start(command, image | variables, self.folder, log)

    def wait_for_output(self, *texts: str, times: int = 1) -> None:
        """Wait until the programs have printed each text that many times."""
        wait_until(lambda: min(map(self.output.count, texts)) >= times, TIMEOUT_SECONDS, 0.1)

    def take(self, queue: str) -> dict[str, Any]:
        """Wait for a message, and remove it. Returns it as the management API does."""
        wait_until(lambda: self.deployment.depth(queue), TIMEOUT_SECONDS, 0.2)
        request = {"count": 1, "ackmode": "ack_requeue_false", "encoding": "auto"}
        (message,) = self.deployment.send("POST", "queues", "/", queue, "get", **request)
        return dict(message)

    def queues_at_risk(self) -> list[str]:
        """Return the queues that can lose messages, according to `doctor`."""
        return [finding.subject for finding in loss_warnings(self.deployment)]

    def close(self) -> None:
        """Kill the programs."""
        self._processes.close()

    def _variables(self, worker: str) -> dict[str, str]:
        """Return a worker's variables as Kubernetes expands them, with our broker's address."""
        (container,) = pod_spec(self._release.get("Deployment", worker))["containers"]
        variables = read_variables(self._release, container)

        broker = self.deployment.broker
        port = broker.amqps_port if variables["MQ_URL"].startswith("amqps") else broker.amqp_port
        url = re.sub(r"@[^/]+", f"@{broker.address}:{port}", variables["MQ_URL"])
        for name, text in variables.items():
            variables[name] = text.replace("$(MQ_URL)", url).replace(TLS_MOUNT, str(self.folder))
        return variables | {"MQ_URL": url}
