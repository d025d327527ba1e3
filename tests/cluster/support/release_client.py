"""Runs Helm and kubectl against one release in the test cluster."""

import json
import subprocess
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from devcluster import CHART
from devcluster.host.programs import Program
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, name, pod_status
from tests.cluster.support.releases import BROKERS, wait_for, worker_image_values
from tests.support.tools import HELM4, KUBECTL
from tests.support.waiting import COMMAND_TIMEOUT_SECONDS

WAIT_OPTIONS = ("--wait", "--timeout=15m")


@dataclass(frozen=True)
class ReleaseClient:
    """A client for the release `target`. `tool` selects the Helm version."""

    target: Target
    tool: Program = HELM4

    def run(self, program: Program, *words: str | Path, text: str = "") -> tuple[int, str]:
        """Return a program's exit code and output. `text` is its input.

        Raises AssertionError if the program doesn't end in time.
        """
        where = [f"--kubeconfig={self.target.cluster.kubeconfig}", f"-n={self.target.namespace}"]
        try:
            done = subprocess.run(
                [program.path(), *where, *words],
                input=text,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
                timeout=COMMAND_TIMEOUT_SECONDS,
            )
        except subprocess.TimeoutExpired as error:
            raise AssertionError(f"{error}: {error.output!r}") from None
        return done.returncode, done.stdout

    def helm(self, verb: str, *words: str | Path, code: int = 0) -> str:
        """Run Helm on the release, and expect an exit code."""
        found, output = self.run(self.tool, verb, self.target.release, *words)
        assert found == code, output
        return output

    def deploy(self, values: Mapping[str, Any]) -> None:
        """Install or upgrade our chart to these values and the cluster's worker image, and wait."""
        image = f"--values={worker_image_values(self.target.cluster)}"
        given = f"--set-json={json.dumps(values)}"
        self.helm("upgrade", CHART, "--install", image, given, *WAIT_OPTIONS)

    def revision(self) -> int:
        """Return the number of the release's latest revision."""
        (latest,) = json.loads(self.helm("history", "--max=1", "--output=json"))
        return int(latest["revision"])

    def kubectl(self, *words: str, text: str = "") -> str:
        """Run kubectl, and expect success."""
        code, output = self.run(KUBECTL, *words, text=text)
        assert code == 0, output
        return output

    def delete_pods(self, *words: str) -> None:
        """Run `kubectl delete pods` with these arguments, and wait until those pods are gone.

        We don't use kubectl's own wait. A broker's replacement pod has the same name, so kubectl
        can mistake it for the deleted pod and wait for a week.
        """
        watch = Watch(self.target)
        pods = watch.pods()
        names = self.kubectl("delete", "pods", *words, "--wait=false", "--output=name").split()

        deleted = [pod for pod in pods if f"pod/{name(pod)}" in names]
        assert deleted, names
        wait_for(lambda: not any(watch.find(pod) for pod in deleted))

    def resource(self, kind: str, component: str) -> str:
        """Return a component's only object of a kind, such as deployment.apps/mq-reconciler."""
        selector = f"--selector=app.kubernetes.io/component={component}"
        (found,) = self.kubectl("get", kind, selector, "--output=name").split()
        return found

    def in_reconciler(self, *words: str) -> tuple[int, str]:
        """Run Python in the reconciler's pod."""
        reconciler = self.resource("deployment", "reconciler")
        return self.run(KUBECTL, "exec", reconciler, "-creconciler", "--", "python3", *words)

    def doctor(self, timeout: float = 300) -> Any:
        """Wait until doctor passes, and return its report."""
        deadline = time.monotonic() + timeout
        while True:  # The reconciler's pod may be replaced while we wait.
            code, output = self.in_reconciler("-m", "admin", "doctor", "--json", "--timeout=30")
            if code == 0:
                return json.loads(output)
            assert time.monotonic() < deadline, output
            time.sleep(1)

    def broker_pods(self) -> dict[str, tuple[str, int]]:
        """Return each broker's uid and number of restarts."""
        pods = Watch(self.target).pods(BROKERS)
        return {name(pod): (pod["metadata"]["uid"], pod_status(pod).restarts) for pod in pods}
