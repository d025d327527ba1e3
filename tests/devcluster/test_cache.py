"""The cache's private folders and locks, and `once`, which creates a file only once."""

import multiprocessing
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from devcluster.host.cache import locked, once, private


def test_private_folder_is_readable_only_by_its_owner(tmp_path: Path) -> None:
    (tmp_path / "old").mkdir(mode=0o755)
    for name in ("old", "new/below"):
        assert private(tmp_path / name).stat().st_mode & 0o777 == 0o700


def test_once_creates_its_target_once_for_concurrent_callers(tmp_path: Path) -> None:
    made: list[Path] = []

    def make(part: Path) -> None:
        made.append(part)
        time.sleep(0.1)
        part.write_text("whole")

    target = tmp_path / "thing.tar"
    with ThreadPoolExecutor(4) as pool:
        found = list(pool.map(lambda _: once(target, make), range(4)))

    assert found == [target] * 4
    assert [part.suffix for part in made] == [".tar"]
    assert target.read_text() == "whole"


def test_once_leaves_nothing_after_a_failure_and_can_be_retried(tmp_path: Path) -> None:
    def fail(part: Path) -> None:
        part.mkdir()
        (part / "half").touch()
        raise OSError("no space")

    target = tmp_path / "thing"
    with pytest.raises(OSError, match="no space"):
        once(target, fail)
    assert not target.exists()

    assert once(target, Path.mkdir) == target
    assert list(target.iterdir()) == []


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
