"""Reads and validates archives before publishing."""

import hashlib
import tarfile
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.chart import helm_sdk
from chartproof.chart.archive import unpack_files
from chartproof.errors import ChartproofError, InputError
from chartproof.publish.provenance import check_digest, provenance_path, require_archive


@dataclass(frozen=True)
class Archive:
    """A chart archive and its provenance file, in memory."""

    path: Path
    content: bytes
    provenance: bytes | None
    metadata: Mapping[str, Any]
    """Chart.yaml, as Helm reads it."""

    @property
    def name(self) -> str:
        """The chart's name."""
        return str(self.metadata["name"])

    @property
    def version(self) -> str:
        """The chart's version."""
        return str(self.metadata["version"])

    @property
    def digest(self) -> str:
        """SHA-256 in hexadecimal."""
        return hashlib.sha256(self.content).hexdigest()

    @property
    def file(self) -> str:
        """The name that Helm gives the file: NAME-VERSION.tgz."""
        return f"{self.name}-{self.version}.tgz"

    def has_same_files(self, other: bytes | None) -> bool:
        """Return whether another archive has the same files, ignoring times and compression."""
        if not other:
            return False

        try:
            # Helm refuses archives that unpack to an excessive size, and tarfile doesn't.
            helm_sdk.metadata(other)
            return unpack_files(other) == unpack_files(self.content)
        except (helm_sdk.SdkError, tarfile.TarError, OSError, EOFError, zlib.error):
            return False

    def conflict_error(self, message: str, published: str) -> ChartproofError:
        """Return the error for a version that is published with different content."""
        return ChartproofError(
            f"{message} with different content, and published versions are immutable;"
            f" bump the chart's version:\n"
            f"  published  {published}\n"
            f"  {self.path}  sha256:{self.digest}"
        )

    def __str__(self) -> str:
        return f"{self.name} {self.version}"


def read_archives(paths: Iterable[Path]) -> Sequence[Archive]:
    """Read archives and their optional .prov files.

    Raises InputError for invalid, misnamed or conflicting archives, and ChartproofError if a
    provenance file doesn't match.
    """
    archives: dict[str, Archive] = {}
    for path in paths:
        archive = _read(require_archive(path))
        other = archives.setdefault(archive.file, archive)
        if other.digest != archive.digest:
            raise InputError(f"{path}: {archive} was already given as {other.path}")
    return tuple(archives.values())


def _read(path: Path) -> Archive:
    content = path.read_bytes()
    try:
        metadata = helm_sdk.metadata(content)
    except helm_sdk.SdkError as error:
        raise InputError(f"{path}: not a chart archive: {error}") from error

    provenance_file = provenance_path(path)
    provenance = provenance_file.read_bytes() if provenance_file.exists() else None
    archive = Archive(path, content, provenance, metadata)

    if path.name != archive.file:
        raise InputError(
            f"{path}: contains {archive}, so Helm expects it to be named {archive.file}"
        )
    if archive.provenance is not None:
        check_digest(path)
    return archive
