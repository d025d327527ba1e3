"""Writing in untrusted folders, where a symlink could point anywhere."""

import os
from pathlib import Path

PART = ".part"


def write(file: Path, content: bytes) -> None:
    """Write a file atomically. A link in its place is replaced, not followed."""
    part = file.with_name(f".{os.urandom(8).hex()}{PART}")
    with part.open("xb") as opened:
        opened.write(content)
        opened.flush()
        os.fsync(opened.fileno())  # Otherwise a power failure could leave an empty file.

    part.replace(file)
