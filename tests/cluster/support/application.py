"""Deploys the Argo CD Application of docs/guides/chart/gitops.md, and commits changes to it."""

import json
import shutil
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from chartproof.chart.values import merge
from chartproof.paths import dig
from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.argo_cd import argo_cd
from tests.cluster.support.reader import reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import TIMEOUT_SECONDS, delete_namespace, wait_for
from tests.support.clones import commit, git
from tests.support.guide import read_files, read_page, section

PAGE = read_page("guides/chart/gitops.md")


@dataclass(frozen=True)
class State:
    """The Application's status, as Argo CD reports it."""

    sync: str
    health: str
    phase: str
    """The phase of the last sync operation, such as Succeeded or Failed."""
    message: str
    is_current: bool
    """Whether Argo CD has seen the newest commit of both repositories."""

    def __str__(self) -> str:
        return f"{self.sync}, {self.health}, sync {self.phase}"


class Application:
    """The Application `demo`, with one Git repository for the chart and one for the values.

    The chart's repository has two tags: `current` is this chart, and `unguarded` is a copy that
    lets Argo CD install generated credentials.
    """

    def __init__(self, argo: ReleaseClient, namespace: str, folder: Path) -> None:
        self.reader = reader(argo.target.cluster, namespace, folder)
        self.client = ReleaseClient(self.reader.target)
        self.values: Mapping[str, Any] = {}
        self._argo = argo
        self._charts = _chart_repository(folder / "charts")
        self._config = folder / "config"
        self._config.mkdir()
        self._tag = ""

    def apply(self, tag: str = "current") -> None:
        """Apply the page's Application, with our repositories and namespaces."""
        manifest = yaml.safe_load(read_files("guides/chart/gitops.md")["application.yaml"])
        manifest["metadata"]["namespace"] = self._argo.target.namespace
        manifest["spec"]["destination"]["namespace"] = self.reader.target.namespace
        chart, values = manifest["spec"]["sources"]
        chart.update(repoURL=self._charts.as_uri(), targetRevision=tag)
        values.update(repoURL=self._config.as_uri())

        self._tag = tag
        self._argo.kubectl("apply", "--filename=-", text=yaml.safe_dump(manifest))

    def commit(self, changes: Mapping[str, Any]) -> None:
        """Commit changes to the values."""
        self.values = merge(self.values, changes)
        self.commit_file("values.yaml", yaml.safe_dump(self.values))

    def commit_file(self, name: str, text: str) -> None:
        """Commit a file beside the values."""
        (self._config / name).write_text(text)
        commit(self._config)
        self._refresh()

    def revert(self) -> None:
        """Revert the last commit."""
        git(self._config, "revert", "--no-edit", "HEAD")
        self.values = yaml.safe_load((self._config / "values.yaml").read_text())
        self._refresh()

    def wait_until(self, condition: Callable[[State], bool]) -> State:
        """Wait until Argo CD has seen the newest commits and its state meets `condition`."""
        states = []

        def is_met() -> bool:
            states.append(self._state())
            return states[-1].is_current and condition(states[-1])

        try:
            wait_for(is_met)
        except AssertionError:
            pods = self.client.kubectl("get", "pods")
            raise AssertionError(f"{states[-1]!r} after {TIMEOUT_SECONDS} s\n{pods}") from None
        return states[-1]

    def wait_until_healthy(self) -> State:
        """Wait until the newest commits are synced and healthy."""
        return self.wait_until(lambda state: str(state) == "Synced, Healthy, sync Succeeded")

    def wait_until_refused(self) -> State:
        """Wait until a sync has failed at least once."""
        return self.wait_until(lambda state: "Retrying" in state.message or state.phase == "Failed")

    def run_section(self, heading: str) -> None:
        """Run the commands in a section of the GitOps guide, with this test's namespaces."""
        text = section(PAGE, heading)
        text = text.replace("--namespace shop", f"--namespace {self.reader.target.namespace}")
        text = text.replace("--namespace argocd", f"--namespace {self._argo.target.namespace}")
        self.reader.run_page(text)

    def follow_section(self, heading: str) -> None:
        """Run a section's commands, and commit the values.yaml that the section writes."""
        self.run_section(heading)
        self.commit(yaml.safe_load((self.reader.folder / "values.yaml").read_text()))

    def secrets(self) -> dict[str, Any]:
        """Return the data of each Secret in the release's namespace."""
        found = json.loads(self.client.kubectl("get", "secrets", "--output=json"))
        return {secret["metadata"]["name"]: secret["data"] for secret in found["items"]}

    def _refresh(self) -> None:
        """Make Argo CD look for commits now, as a webhook would. It polls only every 3 minutes."""
        if self._tag:
            refresh = "argocd.argoproj.io/refresh=normal"
            self._argo.kubectl("annotate", "--overwrite", "application/demo", refresh)

    def _state(self) -> State:
        found = json.loads(self._argo.kubectl("get", "application/demo", "--output=json"))
        status = found.get("status", {})
        newest = [
            git(self._charts, "rev-parse", self._tag).strip(),
            git(self._config, "rev-parse", "HEAD").strip(),
        ]
        return State(
            sync=str(dig(status, "sync", "status")),
            health=str(dig(status, "health", "status")),
            phase=str(dig(status, "operationState", "phase")),
            message=f"{dig(status, 'operationState', 'message')} {status.get('conditions', '')}",
            is_current=dig(status, "sync", "revisions") == newest,
        )


@contextmanager
def application(cluster: NodeCluster, namespace: str, folder: Path) -> Iterator[Application]:
    """Provide an Application under a running Argo CD. Commit values before you call `apply`."""
    with argo_cd(cluster, namespace, folder / "argo-cd") as argo:
        app = Application(argo, namespace, folder)
        try:
            yield app
        finally:
            delete_namespace(app.reader.target)


def _chart_repository(folder: Path) -> Path:
    shutil.copytree(CHART, folder / "chart", ignore=shutil.ignore_patterns("__pycache__"))
    commit(folder)
    git(folder, "tag", "current")

    # The tag `unguarded` disables the guard's check for generated credentials. Argo CD then
    # installs them, as it does in a sync without hooks.
    guard = folder / "chart/templates/hooks/_guard.tpl"
    guard.write_text(guard.read_text().replace(".Release.IsInstall", "false"))
    commit(folder)
    git(folder, "tag", "unguarded")
    return folder
