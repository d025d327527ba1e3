"""Reads and validates archives before publishing."""

import base64
import hashlib
import re
import shlex
import tarfile
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import unpack_files
from chartproof.errors import ChartproofError, InputError
from chartproof.semver import is_same_version

_SIGNATURE = re.compile(rb"\n-----BEGIN PGP SIGNATURE-----\n(?:.+\n)*\n(?P<base64>[^=-]+)")
_ISSUER = re.compile(rb"\x05[\x02\x82].{4}.*?\x09[\x10\x90](?P<key_id>.{8})", re.DOTALL)
"""Matches an OpenPGP signature's creation time and issuer key ID. See RFC 4880, 5.2.3.1."""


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
        return sha256(self.content)

    @property
    def file(self) -> str:
        """The name that Helm gives the file: NAME-VERSION.tgz."""
        return f"{self.name}-{self.version}.tgz"

    def has_same_files(self, other: bytes | None) -> bool:
        """Return whether another archive has the same files, ignoring times and compression."""
        if not other:
            return False

        try:
            # Let Helm read the archive first: unlike tarfile, it refuses one that unpacks to an
            # excessive size.
            helm_sdk.metadata(other)
            return unpack_files(other) == unpack_files(self.content)
        except helm_sdk.SdkError, tarfile.TarError, OSError, EOFError, zlib.error:
            return False

    def conflict_error(self, where: Path | str, published_digest: str) -> ChartproofError:
        """Return the error for a version that is published with different content."""
        return ChartproofError(
            f"{where}: {self} is already published with different content;"
            f" bump the chart's version:\n"
            f"  published  sha256:{published_digest}\n"
            f"  {self.path}  sha256:{self.digest}"
        )

    def check_spelling(self, where: Path | str, published: Iterable[str]) -> None:
        """Raise ChartproofError if one of the `published` versions is this one, spelled otherwise.

        Helm takes v3.0.0, 3.0 and 3.0.0+b2 for 3.0.0, and would install either archive.
        """
        for version in published:
            if version != self.version and is_same_version(version, self.version):
                raise ChartproofError(
                    f"{where}: {self} is already published as {version}, which Helm takes for the"
                    " same version. Bump the chart's version"
                )

    def check_signature(self, where: Path | str, published: bytes | None) -> None:
        """Raise ChartproofError if this archive is signed and the published one lacks that signer.

        A published version never changes, so the new signature would be lost. Signing again gives
        different bytes, so any signature by the same key is accepted.
        """
        if self.provenance is None:
            return
        if published and _signer(published) == _signer(self.provenance):
            return

        found = "with another key's signature" if published else "without a signature"
        raise ChartproofError(
            f"{where}: {self} is already published {found}, and a published version never changes;"
            f" bump the chart's version to publish {self.path}.prov, or delete that file"
        )

    def __str__(self) -> str:
        return f"{self.name} {self.version}"


@dataclass(frozen=True)
class Outcome:
    """What publishing does with one archive."""

    archive: Archive
    is_new: bool
    reference: str | None = None
    """The chart's address, oci://HOST/PATH/NAME@DIGEST, if it is in a registry."""


def sha256(content: bytes) -> str:
    """Return a digest in hexadecimal."""
    return hashlib.sha256(content).hexdigest()


def _signer(provenance: bytes) -> bytes:
    """Return the id of the key that signed a provenance file, or else the whole file."""
    signature = _SIGNATURE.search(provenance)
    try:
        issuer = signature and _ISSUER.search(base64.b64decode(signature["base64"] + b"=="))
    except ValueError:
        return provenance
    return issuer["key_id"] if issuer else provenance


def read_archives(paths: Iterable[Path]) -> Sequence[Archive]:
    """Read archives and their optional .prov files.

    Raises InputError for invalid, misnamed or conflicting archives, and ChartproofError if a
    provenance file doesn't match.
    """
    archives: dict[str, Archive] = {}
    for path in paths:
        # A glob such as `dist/*` also matches .prov files. Read their archives instead.
        archive = _read(path.with_suffix("") if path.suffix == ".prov" else path)
        for other in archives.values():
            is_same = other.name == archive.name and is_same_version(other.version, archive.version)
            if is_same and other.content != archive.content:
                raise InputError(f"{path}: {archive} was already given as {other.path}")
        archives.setdefault(archive.file, archive)
    return tuple(archives.values())


def _read(path: Path) -> Archive:
    if path.is_dir():
        command = f"chartproof package {shlex.quote(str(path))}"
        raise InputError(f"{path}: expected an archive; run: {command}")
    if not path.is_file():
        raise InputError(f"{path}: no such archive")

    content = path.read_bytes()
    try:
        metadata = helm_sdk.metadata(content)
    except helm_sdk.SdkError as error:
        raise InputError(f"{path}: not a chart archive: {error}") from error

    provenance_file = path.with_name(f"{path.name}.prov")
    provenance = provenance_file.read_bytes() if provenance_file.exists() else None
    archive = Archive(path, content, provenance, metadata)

    if path.name != archive.file:
        raise InputError(
            f"{path}: contains {archive}, so Helm expects it to be named {archive.file}"
        )
    if provenance is not None and f"sha256:{archive.digest}".encode() not in provenance:
        raise ChartproofError(
            f"{provenance_file}: signs other content than {path.name};"
            " package again with --sign, or delete this file"
        )
    return archive
