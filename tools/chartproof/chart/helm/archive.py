"""In-memory chart archives."""

import io
import re
import tarfile
from collections.abc import Callable, Iterable, Mapping
from typing import Any

_SCHEMA = re.compile(r"[^/]+(?:/charts/[^/]+)*/values\.schema\.json")
Files = Mapping[str, bytes]
"""File contents by name, in archive order."""
Change = Callable[[str, bytes], bytes | None]
"""Takes a file's name and content, and returns new content, or None to drop the file."""


def is_schema(name: str) -> bool:
    """Return whether a file is the schema of the chart's values, or of a subchart's."""
    return _SCHEMA.fullmatch(name) is not None


def repack(files: Files, change: Change) -> bytes:
    """Pack files after applying `change` to each."""
    changed = ((name, change(name, content)) for name, content in files.items())
    return pack_files((name, content) for name, content in changed if content is not None)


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
