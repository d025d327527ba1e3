"""Reproducible chart archives.

The result of `helm package` depends on file times and untracked files. This module packages a copy
of the files that `Chart.load` read, with the same modification time on every file.
"""

import hashlib
import os
import shlex
import shutil
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.source.environment_files import find_environment_files
from chartproof.chart.source.inputs import find_inputs
from chartproof.chart.source.loader import staged
from chartproof.encryption import find_decrypted
from chartproof.errors import InputError
from chartproof.files import write
from chartproof.git import Git, find_clone
from chartproof.paths import list_at
from chartproof.publish.environments import check_unread, files_without
from chartproof.shell import trusted_path

SOURCE_DATE_EPOCH = "SOURCE_DATE_EPOCH"
DEFAULT_TIME = 315_532_800
"""1980-01-01 as a Unix time, the earliest that every archive format supports."""
MAX_LISTED_CHANGES = 10


@dataclass(frozen=True)
class Package:
    """An archive on disk."""

    path: Path
    digest: str
    """SHA-256 in hexadecimal."""
    left_out: tuple[Path, ...] = ()
    """The environments' files, which the archive lacks."""


@dataclass(frozen=True)
class SigningKey:
    """An OpenPGP key in the output of `gpg --export-secret-keys`."""

    name: str
    keyring: Path
    passphrase_file: Path | None = None


def package(
    chart: Path,
    destination: Path,
    *,
    version: str | None = None,
    app_version: str | None = None,
    allow_dirty: bool = False,
    key: SigningKey | None = None,
) -> Package:
    """Package a chart folder into `destination`. The same files give the same bytes.

    With `key`, also write its signature to ARCHIVE.prov.
    Raises InputError for an invalid chart or key, uncommitted changes, missing subcharts, a
    decrypted file, or a template that reads an environment's file.
    """
    if chart.is_file():
        raise InputError(f"{chart}: expected a chart's folder, this is a file")

    loaded = Chart.load(chart)
    if not loaded.source:
        raise InputError(
            f"{chart}: has only values for {loaded.name}, so there is no chart to package."
            f" To deploy the values, give Helm {loaded.download} and your values files"
        )

    _check_dependencies(loaded)
    _check_no_decrypted_files(loaded)
    left_out = find_environment_files(loaded.source)
    check_unread(loaded, loaded.source, left_out)
    if not allow_dirty:
        _check_committed(chart)

    modified = _file_time()
    with staged(files_without(loaded.source, left_out)) as copy, TemporaryDirectory() as folder:
        for file in copy.rglob("*"):
            os.utime(file, (modified, modified))

        try:
            archive = helm_sdk.package(copy, Path(folder, "packed"), version, app_version)
        except helm_sdk.SdkError as error:
            is_version = version and "semantic version" in str(error)
            culprit = f"--version {version}" if is_version else chart
            raise InputError(f"{culprit}: {error}") from error
        content = archive.read_bytes()
        provenance = _sign(archive, key) if key else None

    destination.mkdir(parents=True, exist_ok=True)
    target = destination / archive.name
    write(target, content)
    if provenance:
        write(destination / f"{archive.name}.prov", provenance)
    return Package(target, hashlib.sha256(content).hexdigest(), tuple(sorted(left_out)))


def _sign(archive: Path, key: SigningKey) -> bytes:
    """Return the content of an archive's provenance file."""
    try:
        return helm_sdk.sign(archive, key.name, key.keyring, key.passphrase_file).read_bytes()
    except helm_sdk.SdkError as error:
        raise InputError(
            f"--keyring {key.keyring}: cannot sign with {key.name!r}: {error}\n"
            "  expected the output of `gpg --export-secret-keys`,"
            " and --passphrase-file if the key has a passphrase"
        ) from error


def _check_dependencies(chart: Chart) -> None:
    """Raise InputError if a subchart is missing, or has another version than Chart.yaml says."""
    dependencies = list_at(chart.metadata, "dependencies")
    versions = {entry["name"]: entry.get("version", "") for entry in dependencies}
    names = [*chart.missing_dependencies, *chart.outdated_dependencies]
    missing = [f"{name} {versions[name]}".strip() for name in names]
    if missing:
        raise InputError(
            f"{chart.path}: charts/ lacks {', '.join(missing)}, which Chart.yaml requires;"
            f" run: helm dependency build {shlex.quote(str(chart.path))}"
        )


def _check_no_decrypted_files(chart: Chart) -> None:
    """Raise InputError if the archive would hold in plain text what the repository encrypts."""
    for file in find_decrypted([chart.locate(name) for name in chart.contents]):
        raise InputError(
            f"{file}: the repository keeps this file encrypted, but everyone could read it in the"
            " archive. List it in .helmignore, or move it out of the chart's folder"
        )


def _file_time() -> int:
    """Return SOURCE_DATE_EPOCH, or the default time. Raises InputError if it is invalid."""
    text = os.environ.get(SOURCE_DATE_EPOCH)
    if not text:
        return DEFAULT_TIME

    # Archives store 32-bit times.
    if not (text.isdecimal() and int(text) < 1 << 32):
        raise InputError(f"{SOURCE_DATE_EPOCH}={text}: expected seconds since 1970")
    return int(text)


def _check_committed(chart: Path) -> None:
    """Raise InputError if a chart, or anything that it reads, has uncommitted changes.

    Changes inside submodules are ignored: to find them, git would run any programs that a
    submodule's git configuration names.
    """
    top = Git(chart).top if shutil.which("git", path=trusted_path()) else None
    if top is None:
        return

    inputs = sorted(str(path) for path in find_inputs(chart) if path.is_relative_to(top.resolve()))
    status = ("status", "--porcelain", "-z", "--ignore-submodules=dirty")
    output = Git(find_clone(chart) or chart).output(*status, "--", str(chart.resolve()), *inputs)
    changes = [" ".join(line.split(maxsplit=1)) for line in output.split("\0") if line.strip()]
    if not changes:
        return

    lines = [f"{chart}: found uncommitted changes; commit them, or pass --allow-dirty:"]
    lines += changes[:MAX_LISTED_CHANGES]
    if len(changes) > MAX_LISTED_CHANGES:
        lines.append(f"and {len(changes) - MAX_LISTED_CHANGES} more")
    raise InputError("\n  ".join(lines))
