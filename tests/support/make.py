"""Runs Makefile targets with this environment's programs."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).parents[2]
# The variables that make passes to a nested make. We remove them, so that a test's make behaves the
# same under `make test` as by hand: it prints no folder names and inherits no flags.
INHERITED = (
    *("MAKELEVEL", "MAKEFLAGS", "MFLAGS", "MAKEOVERRIDES", "MAKE_TERMOUT", "MAKE_TERMERR"),
    "ONLY",
    "ARGS",
    "MARKERS",
    "PROGRAMS",
)
ALREADY_SET_UP = ("--old-file=.venv/runtime", "--old-file=.venv/ready")


def make(
    *words: str, folder: Path = REPOSITORY, **environment: str
) -> subprocess.CompletedProcess[str]:
    """Run make in `folder`, which is this repository or a clone, and return the result.

    The targets import that folder's packages, and use this Python instead of setting up .venv.
    """
    packages = os.pathsep.join(str(folder / name) for name in ("tools", "apps"))
    own = {name: value for name, value in os.environ.items() if name not in INHERITED}
    programs = shlex.quote(str(Path(sys.executable).parent))
    return subprocess.run(
        ["make", *ALREADY_SET_UP, f"BIN={programs}", *words],
        cwd=folder,
        env={**own, "PYTHONPATH": packages, "NO_COLOR": "1", **environment},
        capture_output=True,
        text=True,
        check=False,
    )
