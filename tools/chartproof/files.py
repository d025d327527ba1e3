"""Reading files of a limited size, and writing where a symlink could point anywhere."""

import os
from pathlib import Path

from chartproof.errors import InputError

PART = ".part"
MAX_MIB = 50
"""The limit for files that programs write, such as index.yaml."""
MAX_HANDWRITTEN_MIB = 5
"""The limit for values and settings. It is Helm's limit for a file in a chart."""


def read(file: Path, max_mib: int = MAX_MIB) -> bytes:
    """Read a file or a pipe. Raises InputError."""
    try:
        with file.open("rb") as opened:
            content = opened.read((max_mib << 20) + 1)
    except OSError as error:
        raise InputError(f"{file}: {error.strerror}") from error

    if len(content) > max_mib << 20:
        raise InputError(
            f"{file}: is larger than the limit of {max_mib} MiB."
            " Check that it is the right file, or make it smaller"
        )
    return content


def write(file: Path, content: bytes) -> None:
    """Write a file atomically. A link in its place is replaced, not followed."""
    part = file.with_name(f".{os.urandom(8).hex()}{PART}")
    try:
        with part.open("xb") as opened:
            opened.write(content)
            opened.flush()
            os.fsync(opened.fileno())  # Otherwise a power failure could leave an empty file.
        part.replace(file)
    except BaseException as error:  # Ctrl-C too
        part.unlink(missing_ok=True)
        if isinstance(error, OSError):
            error.filename = str(file)
        raise
