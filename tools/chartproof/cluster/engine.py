"""Types that all engines share."""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.errors import InputError


def cluster_name() -> str:
    """Return $CHARTPROOF_CLUSTER or "chartproof". Raises InputError if it is unsafe in a path."""
    name = os.environ.get("CHARTPROOF_CLUSTER", "chartproof")
    if not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?", name):
        raise InputError(
            f"CHARTPROOF_CLUSTER: found {name!r}, expected at most 40 lower-case letters, digits "
            "and dashes, with a letter or digit at both ends"
        )
    return name


@dataclass(frozen=True)
class Check:
    """Whether an engine can run here, why, and how to fix it if not.

    `first_start_s` estimates the next start in seconds, including builds and downloads.
    """

    usable: bool
    reason: str
    remedy: str = ""
    first_start_s: int = 0


@dataclass(frozen=True)
class Image:
    """A container image in a file: an OCI archive, or one that `docker save` wrote."""

    repository: str
    tag: str
    archive: Path

    @property
    def reference(self) -> str:
        """The name pods ask for, as `repository:tag`."""
        return f"{self.repository}:{self.tag}"


@dataclass(frozen=True)
class Member:
    """The status of one pod, on any engine."""

    name: str
    component: str
    ready: bool
    restarts: int = 0
    state: str = ""


@dataclass
class Cluster:
    """A running cluster, identified by a kubeconfig and a context in it."""

    kubeconfig: Path
    context: str | None

    def load(self, images: Sequence[Image]) -> None:
        """Load images into the nodes, unless it is the user's cluster. Raises ChartproofError."""
