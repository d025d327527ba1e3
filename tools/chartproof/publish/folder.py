"""Publishes to a classic repository: a folder with archives and index.yaml."""

import fcntl
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import unquote

from chartproof import yamlio
from chartproof.chart.config.node import Node
from chartproof.chart.helm import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.files import PART, write
from chartproof.paths import dig
from chartproof.publish.archives import Archive, Outcome, sha256
from chartproof.semver import Version

INDEX = "index.yaml"
Index = dict[str, Any]


def publish(
    archives: Sequence[Archive], folder: Path, *, url: str | None, apply: bool
) -> list[Outcome]:
    """Add the new and the lost archives, if `apply`. Without `url`, addresses are relative.

    Raises ChartproofError before any change if a version is published with other content.
    """
    if folder.exists() and not folder.is_dir():
        raise InputError(f"--to {folder}: expected a folder, this is a file")

    if not apply:
        index = _read_index(folder / INDEX)
        return [_look_up(archive, folder, index, url) for archive in archives]

    folder.mkdir(parents=True, exist_ok=True)
    with _locked(folder):
        index = _read_index(folder / INDEX)
        outcomes = [_look_up(archive, folder, index, url) for archive in archives]

        new = [outcome.archive for outcome in outcomes if outcome.is_new]
        if new:
            _write_archives(folder, new)
        # Write the index last, so that it never lists a missing file.
        if unlisted := [archive for archive in new if _find_entry(index, archive) is None]:
            extended = _extend_index(index, unlisted, url)
            write(folder / INDEX, yamlio.dump(extended, wraps=False, sorts=True).encode())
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


def _find_entry(index: Index, archive: Archive) -> dict[str, Any] | None:
    entries = index["entries"].get(archive.name, [])
    return {str(entry["version"]): entry for entry in entries}.get(archive.version)


def _look_up(archive: Archive, folder: Path, index: Index, url: str | None) -> Outcome:
    """Say whether the folder lacks an archive. Raises ChartproofError if it has other content."""
    entry = _find_entry(index, archive)
    if entry is None:
        archive.check_spelling(folder, _published_versions(archive.name, folder, index))
        # Don't overwrite a file that the index doesn't list: somebody may have downloaded it.
        existing = _read_if_present(folder / archive.file)
        if existing is not None and existing != archive.content:
            raise archive.conflict_error(folder / archive.file, sha256(existing))
        return Outcome(archive, is_new=True)

    address = str(dig(entry, "urls", 0) or archive.file)
    path = unquote(address.removeprefix(f"{url.rstrip('/')}/") if url else address)
    file = folder / (archive.file if "://" in path else path)
    existing = _read_if_present(file)
    provenance = _read_if_present(Path(f"{file}.prov"))
    digest = str(entry.get("digest", "unknown")).removeprefix("sha256:")

    if existing is None:
        if digest != archive.digest or path != archive.file:
            # For example, chart-releaser keeps only the index here. Packaging the same files again
            # with Helm gives another digest, so a different digest doesn't prove a change.
            raise ChartproofError(
                f"{folder / INDEX}: lists {archive} at {address}, but {archive.file} isn't in this"
                " folder, so chartproof can't compare the two archives. If you have changed the"
                " chart, bump its version. If the folder has lost the file, put the original back."
                f" Otherwise leave {archive.path} out of the command."
            )
        if provenance is not None:
            archive.check_signature(folder, provenance)
        return Outcome(archive, is_new=True)

    if not (existing == archive.content or archive.has_same_files(existing)):
        if digest != archive.digest:
            raise archive.conflict_error(folder / INDEX, digest)
        raise ChartproofError(
            f"{file}: is not the archive that {INDEX} lists. Delete the file, and publish again"
        )

    archive.check_signature(folder, provenance)
    return Outcome(archive, is_new=False)


def _published_versions(name: str, folder: Path, index: Index) -> Iterator[str]:
    """Yield a chart's versions in the index, and those in the names of its archives."""
    yield from (str(entry["version"]) for entry in index["entries"].get(name, []))
    yield from (file.stem.removeprefix(f"{name}-") for file in folder.glob(f"{name}-*.tgz"))


def _read_if_present(file: Path) -> bytes | None:
    return file.read_bytes() if file.is_file() else None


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


def _write_archives(folder: Path, archives: Sequence[Archive]) -> None:
    for leftover in folder.glob(f".*{PART}"):  # from a killed publisher
        leftover.unlink()

    for archive in archives:
        write(folder / archive.file, archive.content)
        if archive.provenance is not None:
            write(folder / f"{archive.file}.prov", archive.provenance)
