"""The user's own cluster, used only with `--context`."""

import os
from pathlib import Path

import yaml

from chartproof import yamlio
from chartproof.errors import ChartproofError, InputError, did_you_mean
from devcluster.engine import Cluster, Problem
from devcluster.release.watch import connect


class ContextEngine:
    """An existing cluster, which devcluster never creates or deletes."""

    name = "context"

    def __init__(self, context: str) -> None:
        self.context = context

    def problem(self) -> Problem | None:
        """Return a problem unless the context exists and its cluster answers."""
        try:
            connect(find(self.context), self.context)
        except ChartproofError as error:
            return Problem(str(error), "see kubectl config get-contexts")
        return None

    def running(self) -> bool:
        """Return whether the cluster responds."""
        return self.problem() is None

    def connect(self) -> Cluster:
        """Return the cluster."""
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
            names = [entry["name"] for entry in config.get("contexts") or []]
        except (OSError, yaml.YAMLError, AttributeError, KeyError, TypeError) as error:
            raise InputError(f"{file}: cannot read the kubeconfig: {error}") from error
        if context in names:
            return file
        known += names

    choices = ", ".join(known) or "none"
    raise InputError(f"no context {context}{did_you_mean(context, known)} among: {choices}")
