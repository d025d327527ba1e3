"""What is made once, and shared between processes."""

import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from devcluster.cache import once, private


def test_what_may_hold_passwords_is_its_owners_alone(tmp_path: Path) -> None:
    (tmp_path / "old").mkdir(mode=0o755)
    for name in ("old", "new/below"):
        assert private(tmp_path / name).stat().st_mode & 0o777 == 0o700


def test_a_thing_is_made_once_however_many_ask_for_it(tmp_path: Path) -> None:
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


def test_a_thing_that_failed_half_way_is_made_again(tmp_path: Path) -> None:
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
