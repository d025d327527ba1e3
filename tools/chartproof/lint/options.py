"""Lint options."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class LintOptions:
    """How to lint a chart.

    `generates_cases` adds generated cases. `crds` are folders or files with more CRDs.
    `server` names a kubeconfig context that gets every case as a server-side dry run.
    """

    generates_cases: bool = True
    crds: tuple[Path, ...] = ()
    server: str | None = None


DEFAULT_OPTIONS = LintOptions()
