"""Notices when a Python file is saved."""

import os
from collections.abc import Iterator
from pathlib import Path

import watchfiles

POLL_MS = 200


class OwnPythonFilter(watchfiles.PythonFilter):
    # watchfiles skips a virtualenv only if it is named .venv.
    ignore_dirs = (*watchfiles.PythonFilter.ignore_dirs, "site-packages")


def watch_files() -> Iterator[list[str]]:
    """Yield the saved Python files below this folder, or an empty list every POLL_MS."""
    for changes in watchfiles.watch(
        Path.cwd(),
        watch_filter=OwnPythonFilter(),
        rust_timeout=POLL_MS,
        yield_on_timeout=True,
        ignore_permission_denied=True,
    ):
        yield sorted({os.path.relpath(file) for _, file in changes})
