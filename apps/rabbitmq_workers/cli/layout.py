"""Where a project keeps its modules."""

from __future__ import annotations

import glob
import os
from pathlib import Path


def source_folders(root: Path) -> list[Path]:
    """Return the root, its `src`, and the subfolder with Django's manage.py if just one has it."""
    folders = [root]
    if os.path.isdir(root / "src"):  # noqa: PTH112 - never raises
        folders.append(root / "src")

    scripts = glob.glob("*/manage.py", root_dir=root)  # noqa: PTH207 - skips hidden folders
    if len(scripts) == 1:
        folders.append(root / Path(scripts[0]).parent)
    return list(dict.fromkeys(folders))
