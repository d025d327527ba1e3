"""Shared fixtures for the docs tests. The samples are separate projects with their own tests."""

import site
from collections.abc import Iterator
from pathlib import Path
from venv import create as create_venv

import pytest

from scripts.vendor import CONSTRAINTS
from tests.support.clones import clone_project, git
from tests.support.helm import homes
from tests.support.keys import new_key

REPOSITORY = Path(__file__).parents[2]

collect_ignore = ["samples"]


@pytest.fixture
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Provide a maintainer's clone of this repository, with a remote and a signing key."""
    folder = tmp_path / "clone"
    source = clone_project(tmp_path / "source")
    git(tmp_path, "clone", "--quiet", "--bare", str(source), str(tmp_path / "origin.git"))
    git(tmp_path, "clone", "--quiet", str(tmp_path / "origin.git"), str(folder))
    for name, text in homes(tmp_path / "helm").items():
        monkeypatch.setenv(name, text)
    for who in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{who}_NAME", "Maintainer")
        monkeypatch.setenv(f"GIT_{who}_EMAIL", "maintainer@example.com")
    with new_key() as key:
        monkeypatch.setenv("GNUPGHOME", str(key.home))
        yield folder


@pytest.fixture
def venv(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide a virtual environment that reuses this one's third-party packages.

    Its pip installs only this repository's packages, which takes seconds rather than minutes.
    """
    folder = tmp_path / "venv"
    create_venv(folder)
    (packages,) = folder.glob("lib/python*/site-packages")
    (packages / "others.pth").write_text(site.getsitepackages()[0])
    pip = folder / "bin/pip"
    pip.write_text(f'#!/bin/sh\nexec {folder}/bin/python -m pip "$@"\n')
    pip.chmod(0o755)
    monkeypatch.setenv("PIP_NO_BUILD_ISOLATION", "0")  # For pip, 0 turns build isolation off.
    monkeypatch.setenv("PIP_CONSTRAINT", CONSTRAINTS.as_uri())  # pip splits a path at spaces
    return folder
