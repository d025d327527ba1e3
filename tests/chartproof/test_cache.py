"""The cache folder and its locks."""

import multiprocessing
import os
import signal
import time
from pathlib import Path

import pytest

from chartproof.cache import cache_dir, locked


def test_cache_folder_comes_from_the_environment(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("CHARTPROOF_CACHE", str(tmp_path / "elsewhere"))
    assert cache_dir() == tmp_path / "elsewhere"

    monkeypatch.delenv("CHARTPROOF_CACHE")
    monkeypatch.setenv("HOME", str(tmp_path))
    assert cache_dir() == tmp_path / ".cache" / "chartproof"


def hold(lock: Path, held: Path) -> None:
    """Take a lock and keep it."""
    with locked(lock):
        held.touch()
        time.sleep(60)


def test_lock_is_released_when_its_holder_is_killed(tmp_path: Path) -> None:
    lock, held = tmp_path / "lock", tmp_path / "held"
    process = multiprocessing.get_context("spawn").Process(target=hold, args=(lock, held))
    process.start()
    while not held.exists():
        assert process.is_alive()
        time.sleep(0.02)
    waited: list[bool] = []

    def end_the_holder() -> None:
        waited.append(True)
        assert process.pid
        os.kill(process.pid, signal.SIGKILL)

    with locked(lock, waiting=end_the_holder):
        assert waited == [True]
    process.join()
