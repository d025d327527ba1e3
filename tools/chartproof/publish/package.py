"""Reproducible chart archives.

`helm package` depends on file times and untracked files. This module packages a copy that has only
tracked files, all with the same time.
"""

import hashlib
import os
import shlex
import shutil
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart import helm_sdk
from chartproof.chart.chart import Chart
from chartproof.errors import InputError
from chartproof.files import check_inside, clone_of, write
from chartproof.git import Git

SOURCE_DATE_EPOCH = "SOURCE_DATE_EPOCH"
OLDEST = 315_532_800
"""1980-01-01 as a Unix time, the earliest that every archive format supports."""
LOCAL = "file://"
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
    parents: tuple[Path, ...] = (),
) -> Package:
    """Package a chart folder into `destination`. The same files give the same bytes.

    `parents` are the folders of the charts that this one is being packaged into.
    Raises InputError for an invalid chart, uncommitted changes or missing subcharts.
    """
    if chart.is_file():
        raise InputError(f"{chart}: expected a chart's folder, this is a file")
    Chart.load(chart)
    when = given_time()
    with TemporaryDirectory() as folder:
        # The archive is named after the chart, so the folder's name doesn't matter.
        copy = Path(folder, "chart")
        _stage(chart, copy, allow_dirty)
        add_subcharts(chart, copy, allow_dirty=allow_dirty, parents=parents)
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


def add_subcharts(
    chart: Path, copy: Path, *, allow_dirty: bool = False, parents: tuple[Path, ...] = ()
) -> None:
    """Add missing subcharts to a copy of a chart. Raises InputError if one can't be found.

    `file://` dependencies are packaged. Others come from charts/, even if git ignores them.
    """
    loaded, parents = Chart.load(copy), (*parents, chart.resolve())
    asked = {one["name"]: one for one in loaded.metadata.get("dependencies") or []}
    for name in loaded.missing_dependencies:
        repository = str(asked[name].get("repository", ""))
        if repository.startswith(LOCAL):
            folder = (chart / repository.removeprefix(LOCAL)).resolve()
            if not (folder / "Chart.yaml").is_file():
                where = f"no chart at {repository}, that is {folder}"
                raise InputError(f"{chart}/Chart.yaml: {name}: {where}")
            if folder in parents:
                raise InputError(
                    f"{chart}/Chart.yaml: {name}: {repository} is a circular dependency"
                )
            if clone_of(chart) and not allow_dirty:
                check_inside(chart, [repository.removeprefix(LOCAL)], ", or pass --allow-dirty")
            package(folder, copy / "charts", allow_dirty=allow_dirty, parents=parents)
        elif chart != copy:
            (copy / "charts").mkdir(exist_ok=True)
            for archive in (chart / "charts").glob(f"{name}-*.tgz"):
                shutil.copyfile(archive, copy / "charts" / archive.name)
    if still := Chart.load(copy).missing_dependencies if asked else []:
        names = ", ".join(f"{name} {asked[name].get('version', '')}".strip() for name in still)
        raise InputError(
            f"{chart}: charts/ lacks {names}, which Chart.yaml requires;"
            f" run: helm dependency build {shlex.quote(str(chart))}"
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
    lines = Git(folder).git(*status, "--", ".", *paths).split("\0")
    changes = [" ".join(line.split(maxsplit=1)) for line in lines if line.strip()]
    if changes:
        shown = "\n".join(f"  {change}" for change in changes[:SHOWN])
        more = f"\n  and {len(changes) - SHOWN} more" if len(changes) > SHOWN else ""
        raise InputError(
            f"{folder}: found uncommitted changes; commit them{otherwise}:\n{shown}{more}"
        )


def _stage(chart: Path, copy: Path, allow_dirty: bool) -> None:
    """Copy the files to package, resolving symlinks.

    In a clone, these are the tracked files, plus unignored ones with `allow_dirty`. Raises
    InputError for uncommitted changes, and for links that would publish any other file.
    """
    folder = chart.resolve()
    top = Git(chart).top if shutil.which("git") else None
    if top is None:
        known = set(_all_files(folder))
    else:
        top = top.resolve()
        listed = Git(top).git("ls-files", "-z", "--cached", "--recurse-submodules")
        if allow_dirty:
            listed += Git(top).git("ls-files", "-z", "--others", "--exclude-standard")
        known = {top / name for name in listed.split("\0") if name}
    own = sorted(file for file in known if file.is_relative_to(folder))
    if top and not allow_dirty:
        linked = {file.resolve() for file in own if file.is_symlink()}
        inside = sorted(str(path) for path in linked if path.is_relative_to(top))
        check_committed(chart, *inside, otherwise=", or pass --allow-dirty")
    for file in own:
        _copy(file, copy / file.relative_to(folder), known)


def _all_files(chart: Path) -> Iterator[Path]:
    for folder, folders, files in os.walk(chart):
        links = [name for name in folders if Path(folder, name).is_symlink()]
        folders[:] = set(folders) - {".git"}
        yield from (Path(folder, name) for name in (*files, *links))


def _copy(
    source: Path, target: Path, known: Collection[Path], within: tuple[Path, ...] = ()
) -> None:
    """Copy a file, or all known files in a linked folder."""
    real = source.resolve()
    if real in known and real.is_file():
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(real, target)
        return
    below = [file for file in known if file.is_relative_to(real)]
    if source.is_symlink() and (not below or source.is_relative_to(real) or real in within):
        raise InputError(
            f"{source}: links to {real}; expected a file that git tracks, or one in the chart"
        )
    for file in below:
        _copy(file, target / file.relative_to(real), known, (*within, real))
