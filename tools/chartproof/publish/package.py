"""Reproducible chart archives.

`helm package` depends on file times and untracked files. This module packages a copy of what the
loader read, with the same time on every file.
"""

import hashlib
import os
import shlex
import shutil
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart import helm_sdk
from chartproof.chart.chart import Chart
from chartproof.chart.inputs import inputs_of
from chartproof.errors import InputError
from chartproof.files import write
from chartproof.git import Git, find_clone

SOURCE_DATE_EPOCH = "SOURCE_DATE_EPOCH"
OLDEST = 315_532_800
"""1980-01-01 as a Unix time, the earliest that every archive format supports."""
SHOWN = 10


@dataclass(frozen=True)
class Package:
    """An archive on disk."""

    path: Path
    digest: str
    """SHA-256 in hexadecimal."""


def package(
    chart: Path,
    destination: Path,
    *,
    version: str | None = None,
    app_version: str | None = None,
    allow_dirty: bool = False,
) -> Package:
    """Package a chart folder into `destination`. The same files give the same bytes.

    Raises InputError for an invalid chart, uncommitted changes or missing subcharts.
    """
    if chart.is_file():
        raise InputError(f"{chart}: expected a chart's folder, this is a file")
    loaded = Chart.load(chart)
    _check_dependencies(loaded)
    top = Git(chart).top if shutil.which("git") else None
    if top and not allow_dirty:
        inputs = sorted(str(it) for it in inputs_of(chart) if it.is_relative_to(top.resolve()))
        check_committed(chart, *inputs, otherwise=", or pass --allow-dirty")
    when = given_time()
    with loaded.on_disk() as copy, TemporaryDirectory() as folder:
        for file in copy.rglob("*"):
            os.utime(file, (OLDEST if when is None else when,) * 2)
        try:
            archive = helm_sdk.package(copy, Path(folder, "packed"), version, app_version)
        except helm_sdk.SdkError as error:
            is_version = version and "semantic version" in str(error)
            what = f"--version {version}" if is_version else chart
            raise InputError(f"{what}: {error}") from error
        content = archive.read_bytes()
    destination.mkdir(parents=True, exist_ok=True)
    target = destination / archive.name
    write(target, content)
    return Package(target, hashlib.sha256(content).hexdigest())


def _check_dependencies(chart: Chart) -> None:
    """Raise InputError if a subchart is missing, or has another version than Chart.yaml says."""
    versions = {
        it["name"]: it.get("version", "") for it in chart.metadata.get("dependencies") or []
    }
    names = [*chart.missing_dependencies, *chart.outdated_dependencies]
    missing = [f"{name} {versions[name]}".strip() for name in names]
    if missing:
        raise InputError(
            f"{chart.path}: charts/ lacks {', '.join(missing)}, which Chart.yaml requires;"
            f" run: helm dependency build {shlex.quote(str(chart.path))}"
        )


def given_time() -> int | None:
    """Return SOURCE_DATE_EPOCH if it is set. Raises InputError if it is invalid."""
    given = os.environ.get(SOURCE_DATE_EPOCH)
    # Archives store 32-bit times.
    if given and not (given.isdecimal() and int(given) < 1 << 32):
        raise InputError(f"{SOURCE_DATE_EPOCH}={given}: expected seconds since 1970")
    return int(given) if given else None


def check_committed(folder: Path, *paths: str, otherwise: str = "") -> None:
    """Raise InputError if a folder or `paths` have uncommitted changes.

    Submodules are skipped, because git would run programs from their settings.
    """
    status = ("status", "--porcelain", "-z", "--ignore-submodules=dirty")
    git = Git(find_clone(folder) or folder)
    lines = git.output(*status, "--", str(folder.resolve()), *paths).split("\0")
    changes = [" ".join(line.split(maxsplit=1)) for line in lines if line.strip()]
    if changes:
        shown = "\n".join(f"  {change}" for change in changes[:SHOWN])
        more = f"\n  and {len(changes) - SHOWN} more" if len(changes) > SHOWN else ""
        raise InputError(
            f"{folder}: found uncommitted changes; commit them{otherwise}:\n{shown}{more}"
        )
