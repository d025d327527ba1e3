"""The files of an app's folder, for the chart's `worker.code.files`."""

from __future__ import annotations

import os
import re
import shutil
import stat
import subprocess
import tempfile
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from workers.errors import ConfigError

KIB = 1024
WARN_ABOVE = 150 * KIB
"""Helm keeps the code twice in a release's Secret, which holds 1 MiB together with the chart."""
CONFIG_MAP_LIMIT = 1024 * KIB
HEADER = "# From: workers values "
"""The start of the command's output, by which a later run recognizes a saved copy."""
TOOL_FOLDERS = ("__pycache__", "node_modules", "*.egg-info")
TOOL_MARKERS = ("pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", "Chart.yaml")
"""A folder with one of these is a virtualenv, a cache or a Helm chart."""
VALUES_FILE = re.compile(r"([^/]*[-_.])?values([-_.][^/]*)?\.ya?ml")
PRIVATE_KEY = re.compile(
    r"-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\s|\\[rn])+\w|client-key-data: \w"
)
"""As in a PEM file, a service account's JSON, or a kubeconfig."""
SECRET_NAME = re.compile(r"pip\.(conf|ini)|(env|secrets?|credentials)(\.(?!py$)\w+)+")
URL_LOGIN = re.compile(r"://[^/\s:@]*:[^/\s@]+@")
USE_AN_IMAGE = "have git ignore what the app doesn't need, or build an image and pass --no-code"


@dataclass
class Bundle:
    """Texts by relative path, in order, and a warning for each surprise."""

    files: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


class _UnfitError(Exception):
    """A file can't be bundled. The message says why."""


def collect(folder: Path, exclude: Collection[os.stat_result] = ()) -> Bundle:
    """Read the folder's text files, except those that git ignores and those in `exclude`.

    Hidden files, virtualenvs, caches, charts and Helm values are left out silently; secrets,
    binary files and links to anything else with a warning. Raises ConfigError if git fails, if
    requirements have a password, or if the files don't fit into a ConfigMap.
    """
    folder = folder.resolve()
    bundle = Bundle()
    paths = set(_walk(folder))
    if shutil.which("git"):
        paths = _not_ignored(folder, paths)
    elif (folder / ".gitignore").exists():
        bundle.warnings.append("git is not installed, so the code includes what .gitignore lists")
    for path in sorted(paths):
        try:
            text = _read(folder, path, paths, exclude)
        except _UnfitError as error:
            bundle.warnings.append(f"left out {path}: {error}")
            continue
        if text is not None:
            bundle.files[path] = text
    if (folder / "pyproject.toml").exists() and "requirements.txt" not in bundle.files:
        bundle.warnings.append("pods install requirements.txt, not pyproject.toml's dependencies")
    bundle.warnings.extend(_check_size(bundle.files))
    return bundle


def _walk(folder: Path) -> Iterator[str]:
    """Yield the relative paths of files and links, except hidden ones and those of tools."""
    for parent, folders, files in os.walk(folder):
        here = Path(parent)
        folders[:] = [name for name in folders if not _is_tool_folder(here / name)]
        links = [name for name in folders if (here / name).is_symlink()]
        for name in files + links:
            if not name.startswith("."):
                yield (here / name).relative_to(folder).as_posix()


def _is_tool_folder(folder: Path) -> bool:
    if folder.name.startswith(".") or any(map(folder.match, TOOL_FOLDERS)):
        return True
    return any(os.path.lexists(folder / marker) for marker in TOOL_MARKERS)


def _not_ignored(folder: Path, paths: set[str]) -> set[str]:
    """Return the paths that git tracks, or would add. A nested repository has its own rules."""
    command = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    if any((each / ".git").exists() for each in (folder, *folder.parents)):
        output = _git(folder, *command)
    else:
        with tempfile.TemporaryDirectory() as empty:  # A .gitignore counts before `git init` too.
            _git(folder, f"--git-dir={empty}", "--work-tree=.", "init")
            output = _git(folder, f"--git-dir={empty}", "--work-tree=.", *command)
    listed = {entry.rstrip("/") for entry in output.split("\0") if entry}
    kept = paths & listed
    for entry in listed - paths:
        inner = {it.removeprefix(f"{entry}/") for it in paths if it.startswith(f"{entry}/")}
        if inner:
            kept |= {f"{entry}/{path}" for path in _not_ignored(folder / entry, inner)}
    return kept


def _git(folder: Path, *arguments: str) -> str:
    done = subprocess.run(["git", *arguments], cwd=folder, capture_output=True, check=False)
    if done.returncode:
        reason = os.fsdecode(done.stderr).partition("\n")[0]
        raise ConfigError(f"git can't list the files of {folder}: {reason}; or pass --no-code")
    return os.fsdecode(done.stdout)


def _read(
    folder: Path, path: str, paths: Collection[str], exclude: Collection[os.stat_result]
) -> str | None:
    """Return a file's text, or None for Helm values. Raises _UnfitError, ConfigError."""
    file = Path(os.path.realpath(folder / path))
    if not file.is_relative_to(folder):
        raise _UnfitError("it is a link that leaves the folder")
    if file.relative_to(folder).as_posix() not in paths:
        raise _UnfitError("it is a link to a folder, or to a file that is left out")
    is_nested_values = "/" in path and VALUES_FILE.fullmatch(file.name)
    if ".env" in file.suffixes or SECRET_NAME.fullmatch(file.name) or is_nested_values:
        raise _UnfitError("it may hold secrets, which belong in a Secret")
    try:
        status = file.stat()
        if VALUES_FILE.fullmatch(path) or any(os.path.samestat(status, it) for it in exclude):
            return None
        text = _text(file, status)
    except OSError as error:
        raise _UnfitError(error.strerror) from None
    # The file of `| tee out.yaml` is still empty.
    if text.startswith(HEADER) or (not text and file.suffix in (".yaml", ".yml")):
        return None
    if PRIVATE_KEY.search(text):
        raise _UnfitError("it holds a private key, which belongs in a Secret")
    if file.match("*requirements*.txt") and URL_LOGIN.search(text):
        raise ConfigError(
            f"{path} has a password in a URL, which a ConfigMap would expose: remove it, and set"
            " worker.packageIndex.url and worker.packageIndex.existingSecret"
        )
    if "\\" in path or not path.isprintable():
        raise _UnfitError("its path has a backslash or an unprintable character")
    return text


def _text(file: Path, status: os.stat_result) -> str:
    if not stat.S_ISREG(status.st_mode):
        raise _UnfitError("it is not a regular file")
    if status.st_size > CONFIG_MAP_LIMIT:
        raise _UnfitError("it is larger than the 1 MiB that a ConfigMap holds")
    content = file.read_bytes()
    if b"\0" in content:
        raise _UnfitError("it is binary")
    try:
        return content.decode()
    except UnicodeDecodeError:
        raise _UnfitError("it is not UTF-8 text") from None


def _check_size(files: dict[str, str]) -> list[str]:
    """Return a warning if the files are large. Raises ConfigError if they can't be installed."""
    sizes = {path: len(text.encode()) for path, text in files.items()}
    total = sum(sizes.values())
    if total <= WARN_ABOVE:
        return []
    largest = sorted(sizes, key=lambda path: -sizes[path])[:3]
    listed = ", ".join(f"{path} ({_kib(sizes[path])})" for path in largest)
    advice = f"The largest files: {listed}. To shrink it, {USE_AN_IMAGE}"
    if total > CONFIG_MAP_LIMIT:
        raise ConfigError(f"the code has {_kib(total)}, but a ConfigMap holds 1 MiB. {advice}")
    limit = _kib(WARN_ABOVE)
    return [f"the code has {_kib(total)}; above {limit}, Helm may fail to store it. {advice}"]


def _kib(size: int) -> str:
    return f"{-(-size // KIB)} KiB"
