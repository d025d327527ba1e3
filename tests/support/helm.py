"""The real Helm CLIs, each with its own home folder."""

import os
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from devcluster.host.programs import Program
from tests.support.tools import HELM3, HELM4

HELMS = {"helm 3": HELM3, "helm 4": HELM4}


def homes(folder: Path) -> Mapping[str, str]:
    """Return the variables that point Helm's settings, caches and logins at a folder."""
    return {f"HELM_{kind}_HOME": str(folder / kind.lower()) for kind in ("CONFIG", "CACHE", "DATA")}


@dataclass(frozen=True)
class Helm:
    """A Helm CLI whose settings, caches and logins are under `home`."""

    tool: Program
    home: Path

    def run(self, *words: str | Path) -> subprocess.CompletedProcess[str]:
        """Run Helm and return the result."""
        return subprocess.run(
            [self.tool.path(), *words],
            env={**os.environ, **homes(self.home), "HOME": str(self.home)},
            capture_output=True,
            text=True,
            check=False,
        )

    def __call__(self, *words: str | Path) -> str:
        """Run Helm, assert that it succeeds and return its output."""
        done = self.run(*words)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout
