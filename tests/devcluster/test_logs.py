"""Each log line is emitted once, across pod restarts and reconnects."""

import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import httpx
import kr8s
import pytest

from devcluster.release import logs as follow
from devcluster.release.logs import FileFollower, Line, PodFollower
from tests.support.waiting import wait_until


@dataclass
class Container:
    """A container whose log a test writes; `runs` has the lines of each run, the last one live."""

    pod: str
    kind: str = "containerStatuses"
    runs: list[list[str]] = field(default_factory=lambda: [[]])
    phase: str = "Running"
    ended: bool = False

    def write(self, clock: int, text: str) -> None:
        self.runs[-1].append(f"2026-01-01T00:00:{clock:02}.000000000Z {text}")

    def restart(self) -> None:
        self.runs.append([])

    def status(self) -> dict[str, Any]:
        state = {"terminated": {"exitCode": 0}} if self.ended else {"running": {}}
        return {"name": "worker", "restartCount": len(self.runs) - 1, "state": state}

    def as_pod(self) -> dict[str, Any]:
        created = "2026-01-01T00:00:00Z"
        return {
            "metadata": {"name": self.pod, "uid": self.pod, "creationTimestamp": created},
            "status": {"phase": self.phase, self.kind: [self.status()]},
        }


class FakeWatch:
    """Stands in for a `Watch`: an API server whose every answer a test controls."""

    def __init__(self, *containers: Container) -> None:
        self.containers = {container.pod: container for container in containers}
        self.requests = 0
        self.refused = 0
        self.broken = False

    def pods(self, _selector: str) -> list[dict[str, Any]]:
        if self.broken:
            self.refused += 1
            raise httpx.ConnectError("refused")
        return [container.as_pod() for container in self.containers.values()]

    def find(self, pod: dict[str, Any]) -> dict[str, Any] | None:
        found = {again["metadata"]["uid"]: again for again in self.pods("")}
        return found.get(pod["metadata"]["uid"])

    def log(self, pod: dict[str, Any], container: str, **options: Any) -> Iterator[str]:
        assert container == "worker"
        self.requests += 1
        if self.broken:
            raise httpx.ReadError("reset")
        if (found := self.containers.get(pod["metadata"]["name"])) is None:
            raise kr8s.ServerError("not found")
        run = found.runs[-2] if options.get("previous") else found.runs[-1]
        # Like the API server, round to whole seconds, which repeats some lines.
        since = options.get("since_time", "")[:19]
        yield from [line for line in run if line[:19] >= since]


@pytest.fixture(autouse=True)
def _hurry(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(follow, "POLL_SECONDS", 0.01)


class Lines(list[Line]):
    """Collects the lines that a follower emits."""

    def texts(self) -> list[str]:
        return [line.text for line in self]


def followed(watch: FakeWatch, lines: Lines, history_s: float = 1e9) -> PodFollower:
    return PodFollower(watch, "", lines.append, history_s)


def test_line_that_the_server_repeats_is_emitted_once() -> None:
    pod = Container("a")
    pod.write(1, "one")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines):
        wait_until(lambda: watch.requests > 3, within_s=10)
        pod.write(2, "two")
        wait_until(lambda: "two" in lines.texts(), within_s=10)
    assert lines.texts() == ["one", "two"]


def test_kubelets_error_in_place_of_a_log_hides_no_later_line() -> None:
    pod = Container("a")
    pod.runs[-1].append("unable to retrieve container logs for containerd://5f0c")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines):
        wait_until(lambda: watch.requests > 2, within_s=10)
        pod.write(1, "one")
        wait_until(lambda: "one" in lines.texts(), within_s=10)
    assert lines.texts() == ["one"]


def test_existing_pod_is_followed_from_its_recent_lines() -> None:
    pod = Container("a")
    pod.write(1, "long ago")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines, history_s=0):
        wait_until(lambda: watch.requests > 2, within_s=10)
    assert lines == []


def test_new_pod_is_followed_from_its_first_line() -> None:
    old, new = Container("old"), Container("new")
    old.write(1, "from the old")
    new.write(1, "from the new")
    watch, lines = FakeWatch(old), Lines()
    with followed(watch, lines):
        watch.containers["new"] = new
        wait_until(lambda: len(lines) == 2, within_s=10)
    assert {line.source: line.whole for line in lines} == {"old/worker": False, "new/worker": True}
    assert [line.text for line in lines if line.early] == ["from the old"]


def test_container_restart_loses_no_line_of_the_previous_run() -> None:
    pod = Container("a")
    pod.write(1, "first run")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines):
        wait_until(lambda: len(lines) == 1, within_s=10)
        pod.write(2, "last words")
        pod.restart()
        pod.write(3, "second run")
        wait_until(lambda: "second run" in lines.texts(), within_s=10)
    assert lines.texts() == ["first run", "last words", "second run"]
    assert [line.whole for line in lines] == [False, False, True]


def test_broken_connection_resumes_after_the_last_line() -> None:
    pod = Container("a")
    pod.write(1, "before")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines):
        wait_until(lambda: len(lines) == 1, within_s=10)
        watch.broken = True
        pod.write(2, "meanwhile")
        time.sleep(0.05)
        watch.broken = False
        wait_until(lambda: len(lines) == 2, within_s=10)
    assert lines.texts() == ["before", "meanwhile"]


def test_pod_deleted_before_the_end_of_its_log_is_marked_as_cut() -> None:
    watch, lines = FakeWatch(Container("a")), Lines()
    with followed(watch, lines):
        wait_until(lambda: watch.requests > 0, within_s=10)
        watch.broken = True
        wait_until(lambda: watch.refused > 1, within_s=10)
        del watch.containers["a"]
        watch.broken = False
        wait_until(lambda: not _following(), within_s=10)
    assert lines == [Line("a/worker", "", whole=False, cut=True)]


def test_pod_deleted_after_its_last_line_is_not_marked_as_cut() -> None:
    watch, lines = FakeWatch(Container("a")), Lines()
    with followed(watch, lines):
        wait_until(lambda: watch.requests > 1, within_s=10)
        del watch.containers["a"]
        wait_until(lambda: not _following(), within_s=10)
    assert lines == []


def test_an_init_container_that_ended_is_read_once() -> None:
    pod = Container("a", kind="initContainerStatuses", ended=True)
    pod.write(1, "done")
    watch, lines = FakeWatch(pod), Lines()
    with followed(watch, lines):
        wait_until(lambda: not _following(), within_s=10)
    assert (lines.texts(), watch.requests) == (["done"], 1)


def _following() -> bool:
    return any(thread.name.endswith("/worker") for thread in threading.enumerate())


def test_files_are_read_from_their_first_line_and_as_they_grow(tmp_path: Path) -> None:
    log = tmp_path / "consumer-0.log"
    log.write_text("one\ntw")
    files, lines = [log], Lines()
    with FileFollower(lambda: files, lines.append):
        wait_until(lambda: len(lines) == 1, within_s=10)
        with log.open("a") as more:
            more.write("o\n")
        wait_until(lambda: len(lines) == 2, within_s=10)
        later = tmp_path / "consumer-1.log"
        later.write_text("three\n")
        files.append(later)
        wait_until(lambda: len(lines) == 3, within_s=10)
    assert lines.texts() == ["one", "two", "three"]
    assert all(line.whole for line in lines)


def test_logs_exit_quietly_when_the_pipe_is_closed() -> None:
    write = "from devcluster.status import Line, write\nwhile True: write(Line('a', 'b', True))"
    with subprocess.Popen(
        [sys.executable, "-c", write], stdout=subprocess.PIPE, stderr=subprocess.PIPE
    ) as logs:
        assert logs.stdout
        assert logs.stdout.readline() == b"a | b\n"
        logs.stdout.close()
        assert logs.stderr
        assert logs.stderr.read() == b""
    assert logs.returncode == 0
