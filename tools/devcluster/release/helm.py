"""Runs the Helm CLI on one release."""

import json
import os
import subprocess
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from tempfile import NamedTemporaryFile
from typing import Any

from chartproof import yamlio
from chartproof.errors import ChartproofError
from devcluster import CHART
from devcluster.engine import Cluster
from devcluster.host.programs import HELM

POLL_SECONDS = 1.0
INSTALL_TIMEOUT_SECONDS = 600
UNINSTALL_TIMEOUT_SECONDS = 180
TEST_TIMEOUT_SECONDS = 180
KEPT_REVISIONS = 5
KUBECONFIG_OVERRIDES = (
    "HELM_KUBEAPISERVER",
    "HELM_KUBEASGROUPS",
    "HELM_KUBEASUSER",
    "HELM_KUBECAFILE",
    "HELM_KUBEINSECURE_SKIP_TLS_VERIFY",
    "HELM_KUBETLS_SERVER_NAME",
    "HELM_KUBETOKEN",
)
"""Variables that would override the cluster or user in Helm's kubeconfig."""


@dataclass(frozen=True)
class Target:
    """Where a release lives."""

    cluster: Cluster
    namespace: str
    release: str


@dataclass(frozen=True)
class Revision:
    """One state of a release in Helm's history."""

    number: int
    status: str

    @property
    def pending(self) -> bool:
        """Whether an action on this revision never finished."""
        return self.status.startswith("pending-") or self.status == "uninstalling"


class HelmError(ChartproofError):
    """A failed action, with Helm's message."""


class Helm:
    """Helm actions on one release. Each raises HelmError."""

    def __init__(self, target: Target) -> None:
        self.target = target

    def history(self) -> list[Revision]:
        """Return the revisions, oldest first, or [] if the release doesn't exist."""
        try:
            revisions = json.loads(self._run("history", "--output=json"))
        except HelmError as error:
            if "release: not found" in str(error):
                return []
            raise
        return [Revision(revision["revision"], revision["status"]) for revision in revisions]

    def upgrade(self, values: Mapping[str, Any], poll: Callable[[], None]) -> None:
        """Install or upgrade the release, and wait until all of it is ready.

        Calls `poll` every second. If that raises, Helm stops and marks the revision as failed.
        """
        plain = json.loads(json.dumps(values))  # Turn the int subclass of `--set` into int.
        with NamedTemporaryFile("w", encoding="utf-8", suffix=".yaml") as file:
            file.write(yamlio.dump(plain))
            file.flush()
            self._run(
                "upgrade",
                str(CHART),
                "--install",
                "--reset-values",
                f"--values={file.name}",
                f"--history-max={KEPT_REVISIONS}",
                "--wait",
                f"--timeout={INSTALL_TIMEOUT_SECONDS}s",
                poll=poll,
            )

    def rollback(self, revision: int) -> None:
        """Roll back to a revision without waiting."""
        self._run("rollback", str(revision))

    def uninstall(self) -> None:
        """Uninstall the release, if it exists, and wait until its objects are gone."""
        timeout = f"--timeout={UNINSTALL_TIMEOUT_SECONDS}s"
        self._run("uninstall", "--ignore-not-found", "--wait", timeout)

    def test(self) -> None:
        """Run the chart's tests."""
        self._run("test", f"--timeout={TEST_TIMEOUT_SECONDS}s")

    def _run(self, action: str, *arguments: str, poll: Callable[[], None] = lambda: None) -> str:
        target = self.target
        command = [
            str(HELM.path()),
            action,
            target.release,
            *arguments,
            f"--kubeconfig={target.cluster.kubeconfig}",
            f"--kube-context={target.cluster.context}",
            f"--namespace={target.namespace}",
        ]
        environment = {
            name: value for name, value in os.environ.items() if name not in KUBECONFIG_OVERRIDES
        }

        with subprocess.Popen(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            errors="replace",
        ) as process:
            output, errors = _communicate(process, poll)

        if process.returncode != 0:
            raise HelmError(errors.strip() or f"helm {action}: exit code {process.returncode}")
        return output


def _communicate(process: subprocess.Popen[str], poll: Callable[[], None]) -> tuple[str, str]:
    """Return a process's stdout and stderr. Terminate it if `poll` raises, or on Ctrl-C."""
    try:
        while True:
            with suppress(subprocess.TimeoutExpired):
                return process.communicate(timeout=POLL_SECONDS)
            poll()
    except BaseException:
        process.terminate()
        process.communicate()
        raise
