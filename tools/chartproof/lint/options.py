"""Lint options."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class LintOptions:
    """How to lint a chart.

    `generates_cases` adds generated cases. `crds` are folders or files with more CRDs.
    """

    generates_cases: bool = True
    crds: tuple[Path, ...] = ()


DEFAULT_OPTIONS = LintOptions()
