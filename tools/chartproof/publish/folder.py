"""Publishes to a classic repository: a folder with archives and index.yaml."""

import fcntl
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.node import Node
from chartproof.chart.helm import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.files import PART, write
from chartproof.publish.archives import Archive, Outcome, sha256
from chartproof.semver import Version

INDEX = "index.yaml"
Index = dict[str, Any]


def publish(
    archives: Sequence[Archive], folder: Path, *, url: str | None, apply: bool
) -> list[Outcome]:
    """Add the new archives, if `apply`. Without `url`, the index has relative addresses.

    Raises ChartproofError before any change if a version is published with other content.
    """
    if folder.exists() and not folder.is_dir():
        raise InputError(f"--to {folder}: expected a folder, this is a file")

    if not apply:
        index = _read_index(folder / INDEX)
        return [_look_up(archive, folder, index) for archive in archives]

    folder.mkdir(parents=True, exist_ok=True)
    with _locked(folder):
        index = _read_index(folder / INDEX)
        outcomes = [_look_up(archive, folder, index) for archive in archives]

        new = [outcome.archive for outcome in outcomes if outcome.is_new]
        if new:
            _write(folder, new, _extend_index(index, new, url))
    return outcomes


@contextmanager
def _locked(folder: Path) -> Iterator[None]:
    """Lock the folder itself, because a lock file in it would be published."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


def _read_index(file: Path) -> Index:
    """Return the index, or an empty one if there is no file. Raises InputError if it is invalid."""
    if not file.exists():
        return {"apiVersion": "v1", "entries": {}}

    text = yamlio.read_text(file)
    index = Node(file, text, yamlio.load_mapping(text, file))
    charts = index.entries().get("entries")
    if index.value.get("apiVersion") != "v1":
        raise index.error(f"apiVersion is {index.value.get('apiVersion')!r}, expected v1")
    if charts is None or charts.value is None:
        return {**index.value, "entries": {}}

    for chart in charts.entries().values():
        for entry in chart.items():
            if not isinstance(entry.value, dict) or not entry.value.get("version"):
                raise entry.error(f"expected a version of a chart, found {entry.value!r:.60}")
    return dict(index.value)


def _look_up(archive: Archive, folder: Path, index: Index) -> Outcome:
    """Say whether an archive is new. Raises ChartproofError if its version has other content."""
    file = folder / archive.file
    existing = file.read_bytes() if file.exists() else None
    entries = {str(entry["version"]): entry for entry in index["entries"].get(archive.name, [])}

    if archive.version not in entries:
        # Don't overwrite a file that the index doesn't list: somebody may have downloaded it.
        if existing is not None and existing != archive.content:
            raise archive.conflict_error(file, sha256(existing))
        return Outcome(archive, is_new=True)

    digest = str(entries[archive.version].get("digest", "unknown")).removeprefix("sha256:")
    if digest != archive.digest and existing is None:
        # For example, chart-releaser keeps only the index here. Packaging the same files again with
        # Helm gives another digest, so a different digest doesn't prove a change.
        raise ChartproofError(
            f"{folder / INDEX}: {archive} is already published, but {archive.file} isn't in this"
            " folder, so chartproof can't compare the two archives. If you have changed the chart,"
            f" bump its version. Otherwise leave {archive.path} out of the command."
        )
    if digest != archive.digest and not archive.has_same_files(existing):
        raise archive.conflict_error(folder / INDEX, digest)

    provenance = folder / f"{archive.file}.prov"
    archive.check_signature(folder, provenance.read_bytes() if provenance.exists() else None)
    return Outcome(archive, is_new=False)


def _extend_index(index: Index, archives: Sequence[Archive], url: str | None) -> Index:
    """Return the index with Helm's entries for these archives.

    Helm's own `--merge` would drop some entries, such as 1.0.0+1 when 1.0.0+2 is added.
    """
    with TemporaryDirectory() as temporary:
        for archive in archives:
            Path(temporary, archive.file).write_bytes(archive.content)
        added = helm_sdk.index(Path(temporary), url)

    charts = dict(index["entries"])
    for name, entries in added["entries"].items():
        charts[name] = sorted([*entries, *charts.get(name, [])], key=_version, reverse=True)
    return {**index, "entries": charts, "generated": added["generated"]}


def _version(entry: dict[str, Any]) -> Version:
    return Version.read(str(entry["version"])) or Version(0)


def _write(folder: Path, archives: Sequence[Archive], index: Index) -> None:
    """Write the index last, so that it never lists a missing file."""
    for leftover in folder.glob(f".*{PART}"):  # from a killed publisher
        leftover.unlink()

    for archive in archives:
        write(folder / archive.file, archive.content)
        if archive.provenance is not None:
            write(folder / f"{archive.file}.prov", archive.provenance)

    write(folder / INDEX, yamlio.dump_sorted(index).encode())
