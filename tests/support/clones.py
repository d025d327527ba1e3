"""Git repositories for tests."""

import os
import subprocess
from pathlib import Path

import pytest

REPOSITORY = Path(__file__).parents[2]
AUTHOR = ("-c", "user.name=Author", "-c", "user.email=author@example.com")


def git(folder: Path, *words: str) -> str:
    """Run git in a folder and return what it prints."""
    done = subprocess.run(
        ["git", *AUTHOR, *words], cwd=folder, check=True, capture_output=True, text=True
    )
    return done.stdout


def commit(folder: Path, message: str = "Change") -> None:
    """Commit everything in a folder, creating the repository if needed."""
    if not (folder / ".git").exists():
        git(folder, "init", "--quiet", "--initial-branch=main")
    git(folder, "add", "--all")
    git(folder, "commit", "--quiet", "--message", message)


def clone_project(folder: Path) -> Path:
    """Commit this project's files, as they are now, to a new repository in `folder`.

    Unlike `git clone`, this also works in a shallow clone or a source archive.
    """
    folder.mkdir(parents=True)
    git(folder, "init", "--quiet", "--initial-branch=main")
    git(folder, f"--work-tree={REPOSITORY}", "add", "--all")
    git(folder, "commit", "--quiet", "--message", "Copy the project")
    git(folder, "reset", "--quiet", "--hard")
    return folder


def pretend_another_owner(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make git distrust every repository, as if another user owned it."""
    monkeypatch.setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
    # Ignore the tests' gitconfig, which sets `safe.directory = *`, and the system's, which may too.
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("GIT_CONFIG_NOSYSTEM", "1")
