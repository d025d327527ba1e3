"""In-memory chart archives."""

import gzip
import io
import re
import tarfile
from collections.abc import Callable, Iterable, Mapping
from typing import Any

_SCHEMA = re.compile(r"[^/]+(?:/charts/[^/]+)*/values\.schema\.json")
Files = Mapping[str, bytes]
"""File contents by name, in archive order."""
FileChange = Callable[[str, bytes], bytes | None]
"""Takes a file's name and content, and returns new content, or None to drop the file."""


def is_schema(name: str) -> bool:
    """Return whether a file is the schema of the chart's values, or of a subchart's."""
    return _SCHEMA.fullmatch(name) is not None


def repack(files: Files, change: FileChange) -> bytes:
    """Pack files after applying `change` to each."""
    changed = ((name, change(name, content)) for name, content in files.items())
    return pack_files((name, content) for name, content in changed if content is not None)


def add_file(archive: bytes, path: str, content: bytes) -> bytes:
    """Add a file at `path` within the chart, without unpacking the archive.

    Joined gzip files read as one (RFC 1952, 2.2), so the new tar entry goes in front of the others.
    """
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        top = next(iter(tar)).name.partition("/")[0]

    entry = tarfile.TarInfo(f"{top}/{path}")
    entry.size = len(content)
    padding = bytes(-len(content) % tarfile.BLOCKSIZE)
    return gzip.compress(entry.tobuf() + content + padding) + archive


def unpack_files(archive: bytes) -> Files:
    """Read every file of an archive."""
    return dict(entries(archive))


def entries(archive: bytes) -> list[tuple[str, bytes]]:
    """Return each file's name and content, in order. A name may come twice."""
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        return [(entry.name, file.read()) for entry in tar if (file := tar.extractfile(entry))]


def pack_files(files: Iterable[tuple[str, bytes]]) -> bytes:
    """Pack files without compression, because renders unpack them again."""
    buffer = io.BytesIO()
    # GNU entries are four times as fast to write as the default PAX ones.
    options: dict[str, Any] = {"compresslevel": 0, "format": tarfile.GNU_FORMAT}
    with tarfile.open(fileobj=buffer, mode="w:gz", **options) as tar:
        for name, content in files:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()
