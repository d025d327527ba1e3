"""Decides which files chartproof may read on behalf of an untrusted chart. See SECURITY.md."""

import errno
import os
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from chartproof.errors import ChartproofError, InputError
from chartproof.git import Git, find_clone

SETTINGS_FILE = "chartproof.yaml"


def is_chart(folder: Path) -> bool:
    """Return whether a folder has a Chart.yaml."""
    return os.path.lexists(folder / "Chart.yaml")


class Workspace:
    """The files of the project that contains a folder.

    A file belongs to the project if it is under `root`, isn't in `.git`, and git doesn't ignore it.
    A link is judged by its target. Methods take paths as the user would type them, and repeat them
    in error messages.
    """

    def __init__(self, folder: Path) -> None:
        self.folder = Path(os.path.realpath(folder))
        self._ignored: dict[Path, set[Path] | None] = {}

    @cached_property
    def clone(self) -> Path | None:
        """The root of the git clone that contains `self.folder`, or None."""
        return find_clone(self.folder)

    @cached_property
    def settings_folder(self) -> Path | None:
        """The closest folder that has a chartproof.yaml and is not a chart, or None."""
        for folder in (self.folder, *self.folder.parents):
            if os.path.lexists(folder / SETTINGS_FILE) and not is_chart(folder):
                return folder
            if folder == self.clone:
                break
        return None

    @property
    def root(self) -> Path:
        """The project's top folder."""
        return self.clone or self.settings_folder or self.folder

    def repository_root(self, start: Path) -> Path:
        """Return the folder that holds the snapshots and the baseline.

        That is the folder of the shared chartproof.yaml, or else the clone. Without either, it is
        `start` if that contains `self.folder`, and otherwise the parent of `self.folder`.
        """
        if root := self.settings_folder or self.clone:
            return root

        start = start.resolve()
        return start if self.folder.is_relative_to(start) else self.folder.parent

    def find(self, file: Path) -> Path | None:
        """Return `file` if it exists, or None. Raises InputError if it may not be read.

        Use this only for names that chartproof chooses, such as chartproof.yaml. For a path that
        the chart supplies, use `resolve`.
        """
        if not os.path.lexists(file):
            return None

        real = self._real_path(file)
        # chartproof chose the name, so a regular file in the chart's folder is safe to read even
        # if git ignores it. Skip `resolve`, which runs git.
        is_plain = real.name == file.name and not file.is_symlink()
        if not (is_plain and real.is_relative_to(self.folder)):
            self.resolve(file)
        return file if real.is_file() else None

    def resolve(self, path: Path) -> Path:
        """Follow a path's links. Raises InputError unless the target belongs to the project."""
        real = self._real_path(path)

        if not real.is_relative_to(self.root):
            hint = "" if self.clone else ", or keep both in one git repository"
            raise InputError(
                f"{path}: leads to {real}; expected a file of the project in {self.root}."
                f" Copy it there{hint}"
            )
        if _is_in_git_folder(real.relative_to(self.root)):
            raise InputError(f"{path}: leads to {real}; expected a file outside .git")
        if self.is_ignored(real):
            raise InputError(f"{path}: leads to {real}; expected a file that git doesn't ignore")
        if not (real.is_file() or real.is_dir()):
            raise InputError(f"{path}: leads to {real}; expected a file or a folder")

        return real

    def find_chart(self, path: Path) -> Path | None:
        """Return the resolved folder of another chart, or None if it is missing or may not be read.

        Outside a clone, any chart may be read. In a clone, the chart must be in the clone too. Git
        must not ignore it, unless git also ignores `self.folder`.
        """
        is_bounded = self.clone is not None and not self._is_folder_ignored
        try:
            real = self.resolve(path) if is_bounded else self._real_path(path)
        except InputError:
            return None

        is_inside = self.clone is None or real.is_relative_to(self.clone)
        return real if is_inside and is_chart(real) else None

    def entries(self, real_folder: Path) -> list[Path]:
        """Return what a resolved folder contains, in order, without `.git`."""
        return sorted(it for it in real_folder.iterdir() if not _is_in_git_folder(Path(it.name)))

    def is_ignored(self, real: Path) -> bool:
        """Return whether git ignores a resolved path.

        If git ignores `self.folder` as a whole, as it may a build folder, the files in it don't
        count as ignored.
        """
        if self._is_folder_ignored:
            return not real.is_relative_to(self.folder) and self._git_ignores(real)
        return self._git_ignores(real)

    @cached_property
    def _is_folder_ignored(self) -> bool:
        return self._git_ignores(self.folder)

    def _git_ignores(self, real: Path) -> bool:
        if self.clone is None or real in (self.clone, real.parent):
            return False
        ignored = self._ignored_in(real.parent)
        return ignored is None or real in ignored

    def _ignored_in(self, folder: Path) -> set[Path] | None:
        """Return what git ignores in a folder's clone, or None if it ignores the whole folder."""
        if folder not in self._ignored:
            if not folder.is_relative_to(self.root):
                self._ignored[folder] = set()
            elif self._git_ignores(folder):
                self._ignored[folder] = None
            elif os.path.lexists(folder / ".git"):  # A submodule counts too.
                self._ignored[folder] = _list_ignored(folder)
            else:
                self._ignored[folder] = self._ignored_in(folder.parent)
        return self._ignored[folder]

    def _real_path(self, path: Path) -> Path:
        # Without `strict`, realpath treats a component that it can't examine as a plain folder,
        # even if it is a link out of the project.
        try:
            return Path(os.path.realpath(path, strict=True))
        except ValueError as error:
            raise InputError(f"{path}: not a valid path") from error
        except OSError as error:
            problem = "links in a circle" if error.errno == errno.ELOOP else error.strerror
            raise InputError(f"{path}: leads to no file: {problem}") from error


def _is_in_git_folder(relative: Path) -> bool:
    # Some file systems ignore case.
    return any(part.lower() == ".git" for part in relative.parts)


def _list_ignored(clone: Path) -> set[Path]:
    """Return a clone's ignored files and folders, or an empty set if git is missing or fails."""
    options = ("-z", "--others", "--ignored", "--exclude-standard", "--directory")
    with suppress(ChartproofError):
        listed = Git(clone).read("ls-files", *options, env={"GIT_DIR": str(clone / ".git")})
        return {clone / os.fsdecode(name) for name in listed.split(b"\0") if name}
    return set()
