"""The files of a chart that Helm has loaded and saved.

Every render loads them again, so they must give the chart that Helm first loaded. Saving doesn't
promise that: see `writeTarContents`, `LoadArchiveFiles` and `LoadFiles` in Helm's source.
"""

import json
import re
from codecs import BOM_UTF8
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from chartproof import yamlio
from chartproof.errors import InputError
from chartproof.paths import dig

Metadata = Mapping[str, Any]
"""The fields of a Chart.yaml, as Helm loaded them."""

_SUBCHART = re.compile(r"[^/]+(?:/charts/(?P<name>[^/]+))+/Chart\.yaml")
_SKIPPED_FOLDER = re.compile(r"[._].*|.*\.(?:prov|tgz)", re.DOTALL)


def restore(
    entries: Iterable[tuple[str, bytes]], chart: Metadata, subcharts: Sequence[Metadata]
) -> dict[str, bytes]:
    """Return a saved archive's files by name, with what saving has merged or dropped.

    `subcharts` are the direct ones, in Helm's order. Raises InputError if the files would load as
    another chart.
    """
    files = _separate_subcharts(entries)
    folders = [name.removesuffix("/Chart.yaml") for name in files if _SUBCHART.fullmatch(name)]
    direct = [folder for folder in folders if folder.count("/") == 2]
    if len(direct) != len(subcharts):
        raise InputError(f"{chart['name']}: a name in a Chart.yaml can't be a folder's; change it")

    known = {chart["name"]: chart, **dict(zip(direct, subcharts, strict=True))}
    for folder in (chart["name"], *folders):
        _restore_dependencies(files, folder, known.get(folder))
    return files


def _separate_subcharts(entries: Iterable[tuple[str, bytes]]) -> dict[str, bytes]:
    """Give each subchart its own folder. Helm saves two versions into one, Chart.yaml first."""
    files: dict[str, bytes] = {}
    renamed: dict[str, str] = {}
    for saved_name, content in entries:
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
    if content.startswith(BOM_UTF8):  # Each load removes one.
        raise InputError(f"{name}: starts with several byte order marks; remove them")

    subchart = _SUBCHART.fullmatch(name)
    if subchart and _SKIPPED_FOLDER.fullmatch(subchart["name"]):
        raise InputError(f"{name}: a package would lose a subchart of this name; change its name")


def _restore_dependencies(files: dict[str, bytes], folder: str, metadata: Metadata | None) -> None:
    """Write into requirements.yaml the dependencies that saving drops from apiVersion v1."""
    requirements = f"{folder}/requirements.yaml"
    is_v1 = b"apiVersion: v1" in files.get(f"{folder}/Chart.yaml", b"").splitlines()
    if not is_v1 or _lists_dependencies(files.get(requirements, b"")):
        return

    if metadata is None:
        if any(name.startswith(f"{folder}/charts/") for name in files):
            raise InputError(
                f"{folder}: has apiVersion v1 and subcharts; list them in its requirements.yaml"
            )
    elif metadata.get("dependencies"):
        files[requirements] = json.dumps({"dependencies": metadata["dependencies"]}).encode()


def _lists_dependencies(requirements: bytes) -> bool:
    text = requirements.decode(errors="replace")
    return not yamlio.fault(text) and bool(dig(yamlio.load_all(text), 0, "dependencies"))
