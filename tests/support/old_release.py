"""An earlier release of this repository, for the drills that open what it has stored."""

import os
import sys
from pathlib import Path

from chartproof.shell import run
from devcluster import REPOSITORY

FORMAT_1 = "4b523091"
"""The commit of 0.5.0. To try another one, pass OLD=COMMIT to `make drills`."""


def check_out(folder: Path) -> Path:
    """Clone the old release into a new folder, with its own programs in .venv/bin."""
    run(["git", "clone", "--quiet", "--no-checkout", REPOSITORY, folder])
    run(["git", "-C", folder, "checkout", "--quiet", os.environ.get("OLD", FORMAT_1)])
    run(["make", "-C", folder, ".venv/runtime", f"PYTHON={sys.executable}"])
    return folder
