"""The checkpoint: a producer killed at any moment loses nothing, and marks its duplicates."""

from __future__ import annotations

import json
import logging
import os
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, precondition, rule

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.produce import checkpoint
from rabbitmq_workers.produce.checkpoint import WRITE_INTERVAL, Checkpoint, CheckpointWriter

SOURCE, INSTANCE = "lines:/data/orders", "5f0c"


@pytest.fixture(scope="module", autouse=True)
def _a_kill_leaves_the_disk_as_it_is() -> Iterator[None]:
    """Wait for no disk: that is for when the power fails, and takes most of the time here."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(os, "fsync", lambda _file: None)
        yield


class KilledAtAnyMoment(RuleBasedStateMachine):
    """A producer that sends, gets confirms in order, and is killed; the model knows all of it."""

    @initialize()
    def begin(self) -> None:
        self.folder = TemporaryDirectory()
        self.path = Path(self.folder.name) / "mark"
        self.now = 0.0
        self.confirmed: set[int] = set()
        self.sent: set[int] = set()
        self.start()

    def start(self) -> None:
        mark = checkpoint.load(self.path, SOURCE) or Checkpoint(SOURCE, INSTANCE, 0, 0)
        self.mark = mark
        self.taken = mark.confirmed
        self.open: list[int] = []
        self.writer = CheckpointWriter(self.path, mark, self.confirmed_through)

    def confirmed_through(self) -> int:
        return min(self.open, default=self.taken + 1) - 1

    @rule(wanted=st.integers(1, 50))
    def send(self, wanted: int) -> None:
        for _ in range(min(wanted, self.writer.room(self.taken, self.now))):
            self.taken += 1
            marked = self.taken <= self.mark.reserved
            assert marked or self.taken not in self.sent, "a message went out twice, unmarked"
            self.sent.add(self.taken)
            self.open.append(self.taken)

    @precondition(lambda self: self.open)
    @rule(data=st.data())
    def confirm(self, data: st.DataObject) -> None:
        number = data.draw(st.sampled_from(self.open))
        self.open.remove(number)
        self.confirmed.add(number)

    @rule(seconds=st.floats(0, 3))
    def tick(self, seconds: float) -> None:
        self.now += seconds
        self.writer.tick(self.taken, self.now)

    @rule()
    def kill(self) -> None:
        self.start()

    @rule()
    def end_in_good_order(self) -> None:
        self.writer.close(self.taken)
        self.start()

    @invariant()
    def what_the_next_run_leaves_out_is_confirmed(self) -> None:
        if mark := checkpoint.load(self.path, SOURCE):
            assert set(range(1, mark.confirmed + 1)) <= self.confirmed
            assert max(self.sent, default=0) <= mark.reserved
            assert mark.instance == INSTANCE

    def teardown(self) -> None:
        self.folder.cleanup()


KilledAtAnyMoment.TestCase.settings = settings(max_examples=60, stateful_step_count=30)
TestKilledAtAnyMoment = KilledAtAnyMoment.TestCase


@settings(max_examples=30)
@given(
    source=st.text(), instance=st.text(min_size=1), confirmed=st.integers(0), more=st.integers(0)
)
def test_checkpoint_round_trips_through_file(
    source: str, instance: str, confirmed: int, more: int
) -> None:
    with TemporaryDirectory() as folder:
        path = Path(folder) / "mark"
        mark = Checkpoint(source, instance, confirmed, confirmed + more)
        checkpoint.save(path, mark)
        assert checkpoint.load(path, source) == mark
        assert [each.name for each in path.parent.iterdir()] == ["mark"]


def test_missing_checkpoint_loads_as_none(tmp_path: Path) -> None:
    assert checkpoint.load(tmp_path / "mark", SOURCE) is None


NO_MARK = "it is not a checkpoint"


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("", f"{NO_MARK}: Invalid JSON"),
        ("\x00\x00", f"{NO_MARK}: Invalid JSON"),
        ("[]", f"{NO_MARK}: Input should be an object"),
        ('{"source": "a"}', f"{NO_MARK}: instance: Field required"),
        (
            '{"source": "a", "instance": "b", "confirmed": "1", "reserved": 2}',
            f"{NO_MARK}: confirmed: Input should be a valid integer",
        ),
        (
            '{"source": "a", "instance": "b", "confirmed": true, "reserved": 2}',
            f"{NO_MARK}: confirmed: Input should be a valid integer",
        ),
        (
            '{"source": "a", "instance": "b", "confirmed": -3, "reserved": 2}',
            f"{NO_MARK}: confirmed: Input should be greater than or equal to 0",
        ),
        (
            '{"source": "counter", "instance": "b", "confirmed": 1, "reserved": 2}',
            f"it is the checkpoint of 'counter', not of '{SOURCE}'",
        ),
    ],
)
def test_corrupt_or_foreign_checkpoint_is_rejected_with_hint(
    tmp_path: Path, text: str, problem: str
) -> None:
    path = tmp_path / "mark"
    path.write_text(text)
    with pytest.raises(ConfigError) as caught:
        checkpoint.load(path, SOURCE)
    assert str(caught.value).startswith(f"MQ_CHECKPOINT_FILE={path}: {problem}")
    assert str(caught.value).endswith("delete the file to start over")


def test_inaccessible_checkpoint_raises_config_error(tmp_path: Path) -> None:
    with pytest.raises(ConfigError, match="Is a directory"):
        checkpoint.load(tmp_path, SOURCE)
    with pytest.raises(ConfigError, match="No such file or directory"):
        checkpoint.lock(tmp_path / "no-such-folder" / "mark")


def test_checkpoint_lock_excludes_second_producer(tmp_path: Path) -> None:
    held = checkpoint.lock(tmp_path / "mark")
    with pytest.raises(ConfigError, match="another producer is using it"):
        checkpoint.lock(tmp_path / "mark")
    held.close()
    checkpoint.lock(tmp_path / "mark").close()


def test_checkpoint_is_written_rarely_and_covers_all_sent_messages(tmp_path: Path) -> None:
    path = tmp_path / "mark"
    taken, writes, last = 0, 0, None
    writer = CheckpointWriter(path, Checkpoint(SOURCE, INSTANCE, 0, 0), lambda: taken)
    for _ in range(200):
        room = writer.room(taken, now=0.0)
        assert room > 0
        taken += min(room, 500)
        mark = checkpoint.load(path, SOURCE)
        assert mark
        assert mark.reserved >= taken
        writes += mark != last
        last = mark
    assert taken > 50_000
    assert writes < 20


def test_close_releases_unused_checkpoint_reservation(tmp_path: Path) -> None:
    path = tmp_path / "mark"
    writer = CheckpointWriter(path, Checkpoint(SOURCE, INSTANCE, 0, 0), lambda: 3)
    assert writer.room(0, now=0.0) > 3
    writer.close(taken=3)
    assert json.loads(path.read_text()) == {
        "source": SOURCE,
        "instance": INSTANCE,
        "confirmed": 3,
        "reserved": 3,
    }


def test_unwritable_checkpoint_blocks_publishing_until_writable(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    path = tmp_path / "folder" / "mark"
    writer = CheckpointWriter(path, Checkpoint(SOURCE, INSTANCE, 0, 0), lambda: 0)
    assert [writer.room(0, now) for now in (1.0, 1.1, 1.0 + WRITE_INTERVAL)] == [0, 0, 0]
    path.parent.mkdir()
    assert writer.room(0, 1.5 + WRITE_INTERVAL) == 0
    assert writer.room(0, 1.1 + 2 * WRITE_INTERVAL) > 0
    [line] = [record for record in caplog.records if record.levelno == logging.WARNING]
    assert vars(line).get("event") == "checkpoint_unwritten"
