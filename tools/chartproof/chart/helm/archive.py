"""In-memory chart archives."""

import gzip
import io
import re
import tarfile
from collections.abc import Iterable, Mapping
from functools import lru_cache

_SCHEMA = re.compile(r"[^/]+(?:/charts/[^/]+)*/values\.schema\.json")
_END = bytes(2 * tarfile.BLOCKSIZE)
Files = Mapping[str, bytes]
"""File contents by name, in archive order."""


class _Packed(bytes):
    """An archive that remembers its files, so that nothing has to unpack it."""

    files: tuple[tuple[str, bytes], ...]


def is_schema(name: str) -> bool:
    """Return whether a file is the schema of the chart's values, or of a subchart's."""
    return _SCHEMA.fullmatch(name) is not None


@lru_cache(maxsize=16)
def add_file(archive: bytes, path: str, content: bytes) -> bytes:
    """Add a file at `path` within the chart, without unpacking the archive.

    Joined gzip files read as one (RFC 1952, 2.2), so the new tar entry goes in front of the others.
    """
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        top = next(iter(tar)).name.partition("/")[0]

    return gzip.compress(_entry(f"{top}/{path}", content)) + archive


def unpack_files(archive: bytes) -> Files:
    """Read every file of an archive."""
    return dict(entries(archive))


def entries(archive: bytes) -> list[tuple[str, bytes]]:
    """Return each file's name and content, in order. A name may come twice."""
    if isinstance(archive, _Packed):
        return [*archive.files]
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        return [(entry.name, file.read()) for entry in tar if (file := tar.extractfile(entry))]


def pack_files(files: Iterable[tuple[str, bytes]]) -> bytes:
    """Pack files without compression, because renders unpack them again."""
    listed = tuple(files)
    blocks = b"".join([*(_entry(name, content) for name, content in listed), _END])
    archive = _Packed(gzip.compress(blocks, compresslevel=0))
    archive.files = listed
    return archive


def _entry(name: str, content: bytes) -> bytes:
    return _header(name, len(content)) + content + bytes(-len(content) % tarfile.BLOCKSIZE)


@lru_cache(maxsize=4096)  # Each rewrite of a chart packs mostly the same files again.
def _header(name: str, size: int) -> bytes:
    entry = tarfile.TarInfo(name)
    entry.size = size
    return entry.tobuf(tarfile.GNU_FORMAT)  # Four times as fast as the default, PAX.
