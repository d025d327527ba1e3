"""Shared fixtures for the engine tests."""

import io
from pathlib import Path

import pytest
from rich.console import Console

from devcluster.progress import Progress
from tests.devcluster.standins import StandIns


@pytest.fixture
def cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide an empty cache."""
    folder = tmp_path / "cache"
    monkeypatch.setenv("DEVCLUSTER_CACHE", str(folder))
    return folder


@pytest.fixture
def stand_ins(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> StandIns:
    """Provide a PATH that contains only fake programs."""
    folder = tmp_path / "path"
    folder.mkdir()
    monkeypatch.setenv("PATH", str(folder))
    return StandIns(folder)


@pytest.fixture
def progress() -> Progress:
    """Provide a progress display that writes to memory: `progress.console.file`."""
    return Progress(Console(file=io.StringIO(), width=120))


def printed(progress: Progress) -> str:
    """Return the progress display's output."""
    assert isinstance(progress.console.file, io.StringIO)
    return progress.console.file.getvalue()
