"""Runs the commands of a documentation page against a cluster."""

import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml

from devcluster.engine import Cluster
from devcluster.host.programs import Program
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.releases import create_target
from tests.support.guide import Outcome, follow
from tests.support.helm import homes
from tests.support.tools import HELM4, JQ, KUBECTL

RELEASE = "demo"
FULLNAME = f"{RELEASE}-rabbitmq-workers"


@dataclass(frozen=True)
class Reader:
    """Acts as a reader of the docs: runs commands in `folder`, in the namespace of `target`."""

    folder: Path
    target: Target
    helm: Program = HELM4

    @property
    def watch(self) -> Watch:
        """A view of the release's pods."""
        return Watch(self.target)

    def run_page(self, page: str, code: int = 0, **environment: str) -> Sequence[Outcome]:
        """Write a page's files and run its commands.

        Each command must exit with `code`, and print the lines that the page shows for it.
        """
        programs = (self.helm.path().parent, KUBECTL.path().parent, JQ.path().parent)
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("KUBECONFIG", str(self.folder / "kubeconfig"))
            for name, text in {**homes(self.folder / "helm"), **environment}.items():
                patch.setenv(name, text)
            outcomes = list(follow(page, self.folder, os.pathsep.join(map(str, programs))))
        for outcome in outcomes:
            transcript = f"$ {outcome.command.words}\n{outcome.printed}"
            assert outcome.code == code, transcript
            assert not outcome.missing, transcript
        return outcomes

    def run(self, command: str, code: int = 0) -> str:
        """Run one shell command, check its exit code, and return its output."""
        (outcome,) = self.run_page(f"```console\n$ {command}\n```\n", code)
        return outcome.printed


def reader(cluster: Cluster, namespace: str, folder: Path) -> Reader:
    """Create a namespace that enforces `restricted`, and return a Reader for it.

    `folder` gets a kubeconfig, and a link to this repository's chart unless it has a chart/.
    """
    create_target(cluster, namespace)
    if not (folder / "chart").exists():
        (folder / "chart").symlink_to(REPOSITORY / "chart")
    settings = yaml.safe_load(cluster.kubeconfig.read_text())
    for each in settings["contexts"]:
        each["context"]["namespace"] = namespace
    (folder / "kubeconfig").write_text(yaml.safe_dump(settings))
    (folder / "kubeconfig").chmod(0o600)
    return Reader(folder, Target(cluster, namespace, RELEASE))
