"""A wrapper around the git command."""

import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import batched
from pathlib import Path
lazy import subprocess

from chartproof.errors import ChartproofError, InputError
lazy from chartproof.shell import failure, trusted_path

_MISSING_OBJECT = re.compile("lazy fetching disabled|unable to read|failed to unpack")
_FILTERS = r"^filter\..*\.(clean|smudge|process|required)$"
_SUBMODULE_ENTRY = re.compile(rb"160000 (?P<commit>\w+) \d\t(?P<path>.*)", re.DOTALL)
_REPOSITORY_SCOPES = {"local", "worktree"}


def find_clone(folder: Path) -> Path | None:
    """Return the root of the git clone that contains a folder, or None.

    Look for `.git` instead of running git. Git may not be installed, and an untrusted clone can
    point `core.worktree` at any folder.
    """
    real = Path(os.path.realpath(folder))
    for parent in (real, *real.parents):
        if (parent / ".git").exists():
            return parent
    return None


def find_superproject(folder: Path) -> Path | None:
    """Return the clone in which to look up the user's revisions for a folder, or None.

    For a folder in a submodule, that is the outer clone, unless the current directory is in the
    submodule too.
    """
    clone = find_clone(folder)
    while clone and not Path.cwd().is_relative_to(clone):
        outer = find_clone(clone.parent)
        if outer is None or clone not in Git(outer).submodules():
            break
        clone = outer
    return clone


def path_in(clone: Path, path: Path) -> str:
    """Return `path` relative to `clone`, which must be a resolved path.

    Links in the clone stay unresolved, because another revision may have something else there.
    """
    absolute = Path(os.path.normpath(path.absolute()))
    if absolute.resolve() == path.resolve():  # False if the path has `..` after a link.
        for parent in reversed(absolute.parents):
            if parent.resolve() == clone:
                return absolute.relative_to(parent).as_posix()
    return path.resolve().relative_to(clone).as_posix()


@dataclass(frozen=True)
class Git:
    """Runs git in a folder. Paths are relative to it.

    The repository may be untrusted, so its filters, fsmonitor and hooks are disabled. So is a
    partial clone's fetching of missing objects, because its settings can make that run any program.
    """

    folder: Path

    def run(
        self, *args: str, env: Mapping[str, str] | None = None, stdin: bytes = b""
    ) -> subprocess.CompletedProcess[bytes]:
        """Run git without checking its exit code. `env` extends the current environment.

        Raises ChartproofError if git isn't installed.
        """
        settings = {
            "core.fsmonitor": "false",
            "core.hooksPath": os.devnull,
            **dict.fromkeys(self._repository_filters, ""),
        }
        if find_clone(self.folder):
            # A chart could contain a bare repository. Without this setting, git would use that one
            # instead of the clone, and the chart could redefine any revision.
            settings["safe.bareRepository"] = "explicit"

        return self._run(args, {**_config_variables(settings), **(env or {})}, stdin)

    @cached_property
    def _repository_filters(self) -> list[str]:
        """The names of the filter settings in the repository's own configuration."""
        options = ("--includes", "--show-scope", "--name-only", "-z", "--get-regexp", _FILTERS)
        listed = self._run(("config", *options), {}).stdout.decode("utf-8", "surrogateescape")
        settings = batched(listed.split("\0")[:-1], 2, strict=True)
        return [name for scope, name in settings if scope in _REPOSITORY_SCOPES]

    def _run(
        self, args: Sequence[str], env: Mapping[str, str], stdin: bytes = b""
    ) -> subprocess.CompletedProcess[bytes]:
        # A prompt would hang in CI.
        environment = {**os.environ, "GIT_TERMINAL_PROMPT": "0", "LC_ALL": "C", **env}
        environment.setdefault("GIT_NO_LAZY_FETCH", "1")
        environment["PATH"] = trusted_path()  # for git itself, and for the programs that git starts

        try:
            return subprocess.run(
                ["git", *args],
                cwd=self.folder,
                env=environment,
                input=stdin,
                capture_output=True,
                check=False,
            )
        except FileNotFoundError as error:
            raise ChartproofError("git: no such program on PATH") from error

    def read(self, *args: str, env: Mapping[str, str] | None = None, stdin: bytes = b"") -> bytes:
        """Run git and return its output as bytes. Raises ChartproofError if it fails."""
        result = self.run(*args, env=env, stdin=stdin)
        if result.returncode == 0:
            return result.stdout

        message = (result.stderr or result.stdout).decode("utf-8", "replace")
        if _MISSING_OBJECT.search(message) and self._is_partial_clone():
            raise InputError(
                f"{self.folder}: this partial clone lacks files that `git {args[0]}` needs;"
                " if you cloned it yourself, set GIT_NO_LAZY_FETCH=0 to let git fetch them"
            )
        raise ChartproofError(failure(["git", *args], result.returncode, message))

    def _is_partial_clone(self) -> bool:
        return self.run("config", "--get-regexp", r"^remote\..*\.promisor$").returncode == 0

    def output(self, *args: str, env: Mapping[str, str] | None = None) -> str:
        """Run git and return its output as text. Raises ChartproofError if it fails."""
        return self.read(*args, env=env).decode("utf-8", "replace")

    def try_output(self, *args: str) -> str | None:
        """Run git and return its stripped output, or None for exit code 1 (nothing found).

        Raises InputError with git's message if git fails, as in a clone that another user owns.
        """
        result = self.run(*args)
        if result.returncode == 0:
            return result.stdout.decode("utf-8", "replace").strip()

        message = result.stderr.decode("utf-8", "replace")
        if result.returncode == 1 or not message:
            return None
        raise InputError(failure(["git", *args], result.returncode, message))

    def find_object(self, name: str) -> str | None:
        """Return the object that a revision names, or None. Raises InputError if git fails."""
        options = ("--verify", "--quiet", "--end-of-options")
        return self.try_output("rev-parse", *options, f"{name}^{{object}}")

    def submodules(self, env: Mapping[str, str] | None = None) -> dict[Path, str]:
        """Return the commit of each submodule in the index, by its folder."""
        entries = self.run("ls-files", "--stage", "-z", env=env).stdout.split(b"\0")
        links = filter(None, map(_SUBMODULE_ENTRY.fullmatch, entries))
        return {self.folder / os.fsdecode(link["path"]): link["commit"].decode() for link in links}

    @property
    def top(self) -> Path | None:
        """The root of the work tree, or None outside a repository. Raises InputError."""
        clone = self.folder if "GIT_DIR" in os.environ else find_clone(self.folder)
        if clone is None:
            return None

        top = Git(clone).try_output("rev-parse", "--show-toplevel")
        return Path(top) if top else None


def _config_variables(settings: Mapping[str, str]) -> dict[str, str]:
    """Return environment variables that override git's settings. See git-config(1)."""
    count = os.environ.get("GIT_CONFIG_COUNT") or "0"
    if not count.isdecimal():
        raise InputError(f"GIT_CONFIG_COUNT: expected a number, found {count!r}; fix or unset it")

    first = int(count)
    variables = {"GIT_CONFIG_COUNT": str(first + len(settings))}
    for number, (name, value) in enumerate(settings.items(), first):
        variables |= {f"GIT_CONFIG_KEY_{number}": name, f"GIT_CONFIG_VALUE_{number}": value}
    return variables
