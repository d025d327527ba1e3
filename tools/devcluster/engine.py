"""Types that all engines share."""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.errors import InputError


def cluster_name() -> str:
    """Return $DEVCLUSTER_NAME or "devcluster". Raises InputError if it is unsafe in a path."""
    name = os.environ.get("DEVCLUSTER_NAME", "devcluster")
    if not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?", name):
        raise InputError(
            f"DEVCLUSTER_NAME: found {name!r}, expected at most 40 lower-case letters, digits "
            "and dashes, with a letter or digit at both ends"
        )
    return name


def requested_version() -> str | None:
    """Return $KUBERNETES_VERSION without a leading "v", or None. Raises InputError."""
    given = os.environ.get("KUBERNETES_VERSION")
    if not given:
        return None
    if not re.fullmatch(r"v?\d+\.\d+\.\d+", given):
        raise InputError(
            f"KUBERNETES_VERSION: found {given!r}, expected three numbers, such as 1.29.4"
        )
    return given.removeprefix("v")


@dataclass(frozen=True)
class Problem:
    """Why an engine can't run on this machine, and what to do about it."""

    reason: str
    remedy: str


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
class PodStatus:
    """The status of one pod."""

    name: str
    component: str
    ready: bool
    restarts: int = 0
    state: str = ""


@dataclass
class Cluster:
    """A running cluster, identified by a kubeconfig and a context in it."""

    kubeconfig: Path
    context: str

    def load(self, images: Sequence[Image]) -> None:
        """Do nothing. Local clusters override this to load images, and raise ChartproofError."""
