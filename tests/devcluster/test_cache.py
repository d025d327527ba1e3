"""What is made once, and shared between processes."""

import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from devcluster.cache import once, private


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
