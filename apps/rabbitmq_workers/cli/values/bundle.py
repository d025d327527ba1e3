"""The files of an app's folder, for the chart's `workerDefaults.code.files`."""

import glob
import json
import math
import os
import re
import shlex
import shutil
import stat
import subprocess
import tempfile
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from importlib.util import decode_source
from pathlib import Path, PurePosixPath

from rabbitmq_workers.cli.values.requirements import (
    PYPROJECT,
    REQUIREMENTS,
    check_requirements,
    is_dependency_list,
    referenced_files,
    refuse_credentials,
)
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime.loader import LIBRARIES
lazy from rabbitmq_workers.cli.values import pyproject

KIB = 1024
MAX_CODE_BYTES = 248 * KIB
"""The most JSON that fits into the code's Secret. The chart's checks/_code.tpl says why."""
BYTES_PER_FILE = 13
"""The hash in a file's key, two quotes, a colon and a comma."""
HEADER = "# From: workers values "
"""The start of the command's output, by which a later run recognizes a saved copy."""
TOOL_FOLDERS = ("__pycache__", "node_modules", "*.egg-info")
TOOL_MARKERS = ("pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", "Chart.yaml")
"""A folder with one of these is a virtualenv, a cache or a Helm chart."""
INSTALL_MARKERS = ("pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", "*.dist-info", "EGG-INFO", "os.py")
"""A folder with one of these holds installed packages or Python itself, and not the app's code."""
PRIVATE_KEY = re.compile(
    r"-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\s|\\[rn])+\w|client-key-data: \w"
)
"""Matches a private key in a PEM file, a service account's JSON, or a kubeconfig."""
TEST_FILE = re.compile(r"(^|/)(tests/.*|tests|test_\w*|conftest)\.py$")
CODING = re.compile(r"\A((?:[ \t\f]*(?:#.*)?\n)??[ \t\f]*#.*?coding[:=][ \t]*)[-\w.]+")
"""Matches up to the end of the line that declares a module's encoding (PEP 263)."""
IGNORED = "git ignores it"


@dataclass
class Bundle:
    """The files of a folder that go into the values ("ship"), by relative path."""

    files: dict[str, str] = field(default_factory=dict)
    left_out: dict[str, str] = field(default_factory=dict)
    """Why each path is left out; empty if it simply wasn't selected. Folders end with a slash."""
    warnings: list[str] = field(default_factory=list)
    is_from_pyproject: bool = False
    """Whether requirements.txt is generated."""

    def report(self) -> Iterator[str]:
        """List the shipped files, then those left out.

        A folder that ships nothing takes one line.
        """
        yield "Shipping:"
        for path in self.files:
            is_generated = path == REQUIREMENTS and self.is_from_pyproject
            yield f"  {path}, from {PYPROJECT}" if is_generated else f"  {path}"
        if not self.left_out:
            return

        groups = self.group(self.left_out)
        lines = set()
        for path, reason in self.left_out.items():
            name = groups[path] if reason in ("", IGNORED) else path
            lines.add(f"  {name}: {reason}" if reason else f"  {name}")

        yield "Leaving out (--include adds what the app needs):"
        yield from sorted(lines)

    def group(self, paths: Collection[str]) -> dict[str, str]:
        """Map each path to its outermost folder that ships nothing, or else to itself."""
        used = {folder for path in self.files for folder in PurePosixPath(path).parents}
        groups = {}
        for path in paths:
            unused = [folder for folder in PurePosixPath(path).parents[:-1] if folder not in used]
            groups[path] = f"{unused[-1]}/" if unused else path
        return groups


class _CannotShipError(Exception):
    """A file can't be bundled. The message says why."""


def collect(
    folder: Path,
    include: Sequence[str] = (),
    output: os.stat_result | None = None,
    imported: Collection[Path] = (),
) -> Bundle:
    """Read a folder's Python files, its requirements, and what `include` names.

    The requirements are requirements.txt, or else pyproject.toml's dependencies.
    Tests stay out, unless they are among the files that the app has `imported`.

    `include` has files, folders and glob patterns, such as "templates/*.html". A file that is
    hidden, in a virtualenv or ignored by git ships only if its own path is given. `output` never
    ships. Raises ConfigError if git fails, if something that was asked for or imported can't ship,
    if the pods would refuse the requirements, or if the files don't fit into their Secret.
    """
    folder = folder.resolve()
    bundle = Bundle()
    visible, skipped = _walk(folder)
    candidates = visible
    if shutil.which("git"):
        candidates = _not_ignored(folder, visible)
    elif (folder / ".gitignore").exists():
        bundle.warnings.append(
            "git is not installed, so the code includes what .gitignore lists. Install git"
            " if those files may hold secrets."
        )

    matches = {pattern: _matching(folder, pattern, candidates) for pattern in include}
    included = {path for paths in matches.values() for path in paths}
    lists = _read_requirements(folder, candidates | included)
    modules = {path for path in candidates if path.endswith(".py")}
    tests = {path for path in modules if TEST_FILE.search(path) and folder / path not in imported}
    selected = (modules - tests) | included | lists.keys()

    for path in (visible | skipped) - selected:
        is_ignored = path not in candidates and path not in skipped
        bundle.left_out[path] = IGNORED if is_ignored else ""

    for path in sorted(selected):
        decode = _decode_module if path.endswith(".py") else bytes.decode
        try:
            text = lists[path] if path in lists else _read(folder, path, selected, decode, output)
            bundle.files[path] = text
        except _CannotShipError as error:
            bundle.left_out[path] = str(error)
            if path.endswith(".py"):
                bundle.warnings.append(f"The pods can't import {path}, because {error}.")

    ignored = _check_imported(folder, imported, visible - bundle.files.keys(), bundle)
    ignored += _check_skipped(folder, _own_modules(folder, imported, skipped) - selected)
    bundle.warnings += _describe_ignored(ignored, bundle)
    for pattern, paths in matches.items():
        _check_included(pattern, paths, bundle)
    for path, text in bundle.files.items():
        if path in lists:
            bundle.warnings += check_requirements(path, text)
        elif is_dependency_list(path):
            refuse_credentials(path, text)

    if REQUIREMENTS not in bundle.files and (folder / PYPROJECT).is_file():
        _add_pyproject(bundle, folder)

    _check_size(bundle.files)
    return bundle


def _add_pyproject(bundle: Bundle, folder: Path) -> None:
    """Generate requirements.txt. Raises ConfigError."""
    text, warnings = pyproject.copy_dependencies(folder)
    if text:
        bundle.files[REQUIREMENTS] = text
        bundle.warnings += warnings
        bundle.is_from_pyproject = True
        bundle.left_out.pop(PYPROJECT, None)


def _matching(folder: Path, pattern: str, candidates: set[str]) -> set[str]:
    """Return the files that an --include selects. Raises ConfigError."""
    relative = Path(os.path.normpath(pattern))
    if not pattern or relative.is_absolute() or ".." in relative.parts:
        raise ConfigError(
            f"--include {pattern!r} is invalid. Use a relative path inside this folder."
        )
    if (folder / relative).is_file():
        return {relative.as_posix()}

    # Path.glob refuses the pattern ".".
    matches = set(map(Path, glob.glob(str(relative), root_dir=folder, recursive=True)))  # noqa: PTH207
    return {path for path in candidates if matches & {Path(path), *Path(path).parents}}


def _check_included(pattern: str, paths: set[str], bundle: Bundle) -> None:
    """Raise ConfigError if an --include ships nothing."""
    if not paths:
        raise ConfigError(
            f"--include {pattern} matches no file. To search subfolders too, write a pattern such"
            " as '**/*.html'. To include a hidden file, or one that git ignores, give its own path."
        )
    if not paths & bundle.files.keys():
        first = min(paths)
        raise ConfigError(
            f"--include {pattern} can't include {first}, because {bundle.left_out[first]}. Remove"
            " the option, and mount the file as a volume if the app needs it."
        )


def _check_imported(
    folder: Path, imported: Collection[Path], left_out: set[str], bundle: Bundle
) -> list[str]:
    """Raise ConfigError if the pods would lack a module or package that the app has imported.

    Those that git ignores are returned instead. The app may import such a file only if it exists,
    as Django projects do local settings.
    """
    used = {place for file in imported for place in (file, *file.parents)}
    missing = sorted(path for path in left_out if folder / path in used)
    for path in missing:
        reason = bundle.left_out[path] or "it is a link to a folder, or a compiled module"
        if reason != IGNORED:
            raise ConfigError(
                f"The app imports {path}, but the pods can't have it, because {reason}. Change"
                " that, or build a custom image and pass --no-code."
            )
    return missing


def _own_modules(folder: Path, imported: Collection[Path], skipped: set[str]) -> set[str]:
    """Return the imported files in the skipped folders, except for those of installed packages."""
    prefixes = tuple(path for path in skipped if path.endswith("/"))
    files = {Path(os.path.normpath(file)) for file in imported}
    paths = {file.relative_to(folder).as_posix() for file in files if file.is_relative_to(folder)}
    return {path for path in paths if path.startswith(prefixes) and not _is_installed(folder, path)}


def _is_installed(folder: Path, path: str) -> bool:
    parents = [folder / parent for parent in PurePosixPath(path).parents[:-1]]
    if any(parent.name in LIBRARIES for parent in parents):
        return True
    return any(any(parent.glob(marker)) for parent in parents for marker in INSTALL_MARKERS)


def _check_skipped(folder: Path, modules: set[str]) -> list[str]:
    """Like `_check_imported`, for the imported modules in skipped folders."""
    needed = _not_ignored(folder, modules) if modules and shutil.which("git") else modules
    if needed:
        options = shlex.join(word for path in sorted(needed) for word in ("--include", path))
        raise ConfigError(
            f"The app imports {min(needed)}, but hidden folders, Helm charts and tools' folders"
            f" are left out of the code. Move the module to another folder, or pass {options}."
        )
    return sorted(modules)


def _describe_ignored(paths: list[str], bundle: Bundle) -> Iterator[str]:
    """Yield a warning for each imported file that git ignores, or for its whole folder."""
    groups: dict[str, list[str]] = {}
    for path, group in bundle.group(paths).items():
        groups.setdefault(group, []).append(path)

    for group, (first, *others) in groups.items():
        if others:
            yield (
                f"The app imports {first} and {len(others)} more in {group}, which git ignores."
                " If the pods need those files, list their packages in your requirements, or name"
                " each file with --include."
            )
        else:
            yield (
                f"The app imports {first}, which git ignores. If the pods need that file, pass"
                f" --include {first}."
            )


def _read_requirements(folder: Path, allowed: set[str]) -> dict[str, str]:
    """Read requirements.txt and the files that it refers to. Raises ConfigError."""
    texts: dict[str, str] = {}
    pending = [REQUIREMENTS] if REQUIREMENTS in allowed else []
    while pending:
        path = pending.pop()
        if path not in allowed:
            raise ConfigError(
                f"The requirements refer to {path}, which is missing, hidden, ignored or outside"
                " this folder. Correct that line. If the file is hidden or git ignores it, name"
                " the file with --include."
            )

        try:
            texts[path] = _read(folder, path, allowed, _decode_requirements)
        except _CannotShipError as error:
            raise ConfigError(
                f"{path} can't be included, because {error}. Replace it with a UTF-8 text file"
                " that lists the packages."
            ) from None
        pending += [other for other in referenced_files(path, texts[path]) if other not in texts]
    return texts


def _walk(folder: Path) -> tuple[set[str], set[str]]:
    """Return the paths of visible files and links, and the hidden or tool paths to skip."""
    visible, skipped = set(), set()
    for parent, folders, files in os.walk(folder):
        for name in folders + files:
            entry = Path(parent, name)
            path = entry.relative_to(folder).as_posix()
            if name in folders and _is_tool_folder(entry):
                folders.remove(name)
                skipped.add(f"{path}/")
            elif name.startswith("."):
                skipped.add(path)
            elif name not in folders or entry.is_symlink():
                visible.add(path)
    return visible, skipped


def _is_tool_folder(folder: Path) -> bool:
    if folder.name.startswith(".") or any(map(folder.match, TOOL_FOLDERS)):
        return True
    return any(os.path.lexists(folder / marker) for marker in TOOL_MARKERS)


def _not_ignored(folder: Path, paths: set[str]) -> set[str]:
    """Return the paths that git tracks, or would add. A nested repository has its own rules."""
    command = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    if any((parent / ".git").exists() for parent in (folder, *folder.parents)):
        output = _git(folder, *command)
    else:
        with tempfile.TemporaryDirectory() as empty:  # A .gitignore counts before `git init` too.
            _git(folder, f"--git-dir={empty}", "--work-tree=.", "init")
            output = _git(folder, f"--git-dir={empty}", "--work-tree=.", *command)

    listed = {entry.rstrip("/") for entry in output.split("\0") if entry}
    kept = paths & listed
    for entry in listed - paths:
        prefix = f"{entry}/"
        inner = {path.removeprefix(prefix) for path in paths if path.startswith(prefix)}
        if inner:
            kept |= {f"{entry}/{path}" for path in _not_ignored(folder / entry, inner)}
    return kept


def _git(folder: Path, *arguments: str) -> str:
    result = subprocess.run(["git", *arguments], cwd=folder, capture_output=True, check=False)
    if result.returncode:
        reason = os.fsdecode(result.stderr).partition("\n")[0]
        raise ConfigError(
            f"git can't list the files of {folder} ({reason}). Run `git status` there, and fix what"
            " it reports."
        )
    return os.fsdecode(result.stdout)


def _read(
    folder: Path,
    path: str,
    link_targets: set[str],
    decode: Callable[[bytes], str],
    output: os.stat_result | None = None,
) -> str:
    """Return a file's text. Raises _CannotShipError."""
    if "\\" in path or not path.isprintable():
        raise _CannotShipError("its path has a backslash or an unprintable character")

    file = (folder / path).resolve()
    if not file.is_relative_to(folder):
        raise _CannotShipError("it is a link that leaves the folder")
    if file.relative_to(folder).as_posix() not in link_targets:
        raise _CannotShipError("it is a link to a folder, or to a file that is left out")

    try:
        status = file.stat()
        text = _read_text(file, status, decode)
    except OSError as error:
        raise _CannotShipError(error.strerror) from None

    if text.startswith(HEADER) or (output and os.path.samestat(status, output)):
        raise _CannotShipError("it is this command's output")
    if PRIVATE_KEY.search(text):
        raise _CannotShipError("it holds a private key, which belongs in a Secret")
    return text


def _read_text(file: Path, status: os.stat_result, decode: Callable[[bytes], str]) -> str:
    if not stat.S_ISREG(status.st_mode):
        raise _CannotShipError("it is not a regular file")
    if status.st_size > 1024 * KIB:
        raise _CannotShipError("it is larger than the 1 MiB that a Secret holds")

    try:
        text = decode(file.read_bytes())
    except ValueError, SyntaxError, LookupError:  # The last two are for a module's encoding.
        raise _CannotShipError("it is not UTF-8 text") from None

    if "\0" in text:
        raise _CannotShipError("it is binary")
    return text


def _decode_module(content: bytes) -> str:
    """Decode a module as Python does. It declares UTF-8 afterwards, which the values hold."""
    return CODING.sub(r"\1utf-8", decode_source(content))


def _decode_requirements(content: bytes) -> str:
    """Decode by the byte order mark, as pip does. PowerShell writes UTF-16."""
    return content.decode(json.detect_encoding(content))


def _check_size(files: dict[str, str]) -> None:
    """Raise ConfigError if the files won't fit into their Secret."""
    sizes = {path: _json_size(path, text) for path, text in files.items()}
    total = sum(sizes.values())
    if total <= MAX_CODE_BYTES:
        return

    largest = sorted(sizes, key=lambda path: -sizes[path])[:3]
    listed = ", ".join(f"{path} ({_kib(sizes[path])})" for path in largest)
    raise ConfigError(
        f"The code takes {_kib(total)} as JSON, but the chart holds {_kib(MAX_CODE_BYTES)}."
        f" The largest files are {listed}. Include fewer files, or build a custom image and pass"
        " --no-code."
    )


def _json_size(path: str, text: str) -> int:
    quoted = json.dumps(text, ensure_ascii=False)
    escaped = sum(map(text.count, "<>&"))  # Go writes each of these as six bytes.
    return BYTES_PER_FILE + len(path.encode()) + len(quoted.encode()) + 5 * escaped


def _kib(size: int) -> str:
    return f"{math.ceil(size / KIB)} KiB"
