"""The user's own cluster, used only with `--context`."""

import os
from pathlib import Path

import yaml

from chartproof import yamlio
from chartproof.cluster.engine import Check, Cluster
from chartproof.cluster.progress import Progress
from chartproof.cluster.watch import connect
from chartproof.errors import ChartproofError, InputError, meant


class ContextEngine:
    """An existing cluster, which chartproof never creates or deletes."""

    name = "context"

    def __init__(self, context: str) -> None:
        self.context = context

    def check(self) -> Check:
        """Usable when the context exists and its cluster answers."""
        try:
            api = connect(find(self.context), self.context)
        except ChartproofError as error:
            return Check(False, str(error), "see kubectl config get-contexts")
        return Check(True, f"Kubernetes {api.version()['gitVersion']} is reachable")

    def running(self) -> bool:
        """Return whether the cluster responds."""
        return self.check().usable

    def start(self, progress: Progress) -> Cluster:
        """Return the cluster; there is nothing to start."""
        del progress
        return Cluster(find(self.context), self.context)

    def stop(self) -> None:
        """Do nothing."""


def find(context: str) -> Path:
    """Find `context` in $KUBECONFIG or ~/.kube/config, and return its file. Raises InputError."""
    known: list[str] = []
    listed = os.environ.get("KUBECONFIG") or "~/.kube/config"
    for file in (Path(name).expanduser() for name in listed.split(os.pathsep)):
        if not file.is_file():
            continue
        try:
            config = yamlio.load(file.read_text())
            names = [found["name"] for found in config.get("contexts") or []]
        except (OSError, yaml.YAMLError, AttributeError, KeyError, TypeError) as error:
            raise InputError(f"{file}: cannot read the kubeconfig: {error}") from error
        if context in names:
            return file
        known += names
    there = ", ".join(known) or "none"
    raise InputError(f"no context {context}{meant(context, known)} among: {there}")
