"""A classic repository in a folder."""

import fcntl
import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.errors import InputError
from chartproof.files import PART, write
from chartproof.publish.repository import classic
from chartproof.publish.repository.archives import Archive
from chartproof.publish.repository.plan import Plan, Settings


@dataclass(frozen=True)
class Folder:
    """A repository's folder."""

    path: Path

    def read(self, path: str) -> bytes | None:
        """Return a file's content, or None if it doesn't exist."""
        return (self.path / path).read_bytes() if self.has(path) else None

    def has(self, path: str) -> bool:
        """Return whether a file exists."""
        return (self.path / path).is_file()


def publish(path: Path, archives: Sequence[Archive], settings: Settings, apply: bool) -> Plan:
    """Publish to a folder, holding a lock against other publishers."""
    if path.exists() and not path.is_dir():
        raise InputError(f"--to {path}: expected a folder, this is a file")

    folder = Folder(path)
    if not apply:
        return classic.plan(str(path), folder, archives, settings)

    path.mkdir(parents=True, exist_ok=True)
    lock = os.open(path, os.O_RDONLY)
    try:
        # The kernel releases the lock even if the process is killed.
        fcntl.flock(lock, fcntl.LOCK_EX)
        for leftover in path.glob(f".*{PART}"):  # left by a killed publisher
            leftover.unlink()

        plan = classic.plan(str(path), folder, archives, settings)
        for step in plan.steps:
            write(path / step.name, step.content or b"")
        os.fsync(lock)
    finally:
        os.close(lock)
    return plan
