"""Repairs the archive that Helm writes when it saves a loaded chart.

Every render starts from that archive, so it must load as the same chart as the original. But saving
can merge two subcharts into one folder, and drop dependencies from Chart.yaml. See
`writeTarContents`, `LoadArchiveFiles` and `LoadFiles` in Helm's source.
"""

import json
import re
import tarfile
import zlib
from codecs import BOM_UTF8
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from chartproof.chart.helm.archive import entries
from chartproof.errors import ChartproofError, InputError

ReadMetadata = Callable[[bytes], Mapping[str, Any]]
"""Returns the fields of a Chart.yaml, as Helm reads them. Raises ChartproofError."""

_SUBCHART = re.compile(r"[^/]+(?:/charts/(?P<name>[^/]+))+/Chart\.yaml")
_SKIPPED_FOLDER = re.compile(r"[._].*|.*\.(?:prov|tgz)", re.DOTALL)


def restore(archive: bytes, source: Path, read_metadata: ReadMetadata) -> dict[str, bytes]:
    """Return a saved archive's files by name, after undoing the changes that saving made.

    `source` is the folder or archive that Helm loaded. Raises InputError if the files would still
    load differently from `source`.
    """
    files = _separate_subcharts(entries(archive))
    _restore_dependencies(files, source, read_metadata)
    return files


def _separate_subcharts(saved: Iterable[tuple[str, bytes]]) -> dict[str, bytes]:
    """Give each subchart its own folder.

    Helm saves two versions of `db` into charts/db/, one after the other, each with its Chart.yaml
    first. From the second Chart.yaml on, that folder is renamed to charts/db-2/.
    """
    files: dict[str, bytes] = {}
    renamed: dict[str, str] = {}
    for saved_name, content in saved:
        _check_file(saved_name, content)

        if _SUBCHART.fullmatch(saved_name):
            saved_folder = saved_name.removesuffix("Chart.yaml")
            renamed = {old: new for old, new in renamed.items() if not old.startswith(saved_folder)}
            folder = _rename(saved_folder, renamed)
            while f"{folder}Chart.yaml" in files:
                folder = f"{folder.removesuffix('/')}-2/"
            renamed[saved_folder] = folder

        name = _rename(saved_name, renamed)
        if files.setdefault(name, content) != content:
            raise InputError(f"{name}: the chart has two files of this name; remove one")
    return files


def _rename(name: str, folders: Mapping[str, str]) -> str:
    folder = max(filter(name.startswith, folders), key=len, default="")
    return folders.get(folder, "") + name.removeprefix(folder)


def _check_file(name: str, content: bytes) -> None:
    if "\\" in name:
        raise InputError(
            f"{name}: has a backslash, so in a package it would be another file; rename it"
        )
    # `chartproof render` prints the names of templates and CRDs to the terminal.
    if not name.isprintable() and re.search("/(templates|crds)/", name):
        raise InputError(f"{name!r}: has an unprintable character; rename it")
    # Helm removes one byte order mark per load, so the next load would change this file again.
    if content.startswith(BOM_UTF8):
        raise InputError(f"{name}: starts with several byte order marks; remove them")

    subchart = _SUBCHART.fullmatch(name)
    if subchart and _SKIPPED_FOLDER.fullmatch(subchart["name"]):
        raise InputError(f"{name}: a package would lose a subchart of this name; change its name")


def _restore_dependencies(
    files: dict[str, bytes], source: Path, read_metadata: ReadMetadata
) -> None:
    """Put back the dependencies that saving drops from a Chart.yaml of apiVersion v1."""
    chart_files = [next(iter(files)), *filter(_SUBCHART.fullmatch, files)]
    v1_files = [name for name in chart_files if b"apiVersion: v1" in files[name].splitlines()]
    if not v1_files:
        return

    declared: dict[tuple[str, str], set[str]] = {}
    for content in _chart_files(_read_all(source)):
        with suppress(ChartproofError):  # Helm can't have loaded an unreadable Chart.yaml either.
            original = read_metadata(content)
            dependencies = json.dumps(original.get("dependencies") or [], ensure_ascii=False)
            declared.setdefault((original["name"], original["version"]), set()).add(dependencies)

    for name in v1_files:
        chart = read_metadata(files[name])
        candidates = declared.get((chart["name"], chart["version"]), set())
        if len(candidates) != 1:
            raise InputError(
                f"{name}: expected one list of dependencies for this name and version, found"
                f" {len(candidates)}; remove the other copies, or use apiVersion v2"
            )
        (dependencies,) = candidates
        if dependencies != "[]":
            files[name] += f"dependencies: {dependencies}\n".encode()


def _read_all(source: Path) -> list[tuple[str, bytes]]:
    if source.is_file():
        return entries(source.read_bytes())
    files = filter(Path.is_file, [source / "Chart.yaml", *source.glob("charts/**/*")])
    return [(file.name, file.read_bytes()) for file in files]


def _chart_files(files: Iterable[tuple[str, bytes]]) -> Iterator[bytes]:
    """Yield the content of each file that may be a Chart.yaml, including in nested archives."""
    for name, content in files:
        if "Chart.yaml" in name:
            yield content
        if ".tgz" in name:
            with suppress(tarfile.TarError, zlib.error, EOFError, OSError):
                yield from _chart_files(entries(content))
