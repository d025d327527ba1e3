"""Follows the logs of many pods, or many files, at once."""

import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import kr8s

from devcluster.release.helm import Target
from devcluster.release.watch import (
    API_ERRORS,
    COMPONENT,
    Object,
    Watch,
    container_statuses,
    has_started,
    name,
)

POLL_SECONDS = 1.0
HISTORY_SECONDS = 120.0
# Reconnect after this much silence, because a dead connection looks like a quiet pod.
SILENCE_SECONDS = 15.0
# The format of the kubelet's timestamps, in nanoseconds.
TIMESTAMP = "%Y-%m-%dT%H:%M:%S.%f000Z"


@dataclass(frozen=True)
class Line:
    """A line that `source`, a pod's container, logged.

    `whole` means that the container's log is read from its first line. `early` means that the line
    was logged before the follower started. `cut` marks a Line without text, which says that the pod
    vanished before its log was read to the end.
    """

    source: str
    text: str
    whole: bool
    early: bool = False
    cut: bool = False


Emit = Callable[[Line], None]


def follower(target: Target, emit: Emit, component: str = "") -> PodFollower:
    """Return a context manager that follows the logs of a release, or of one component."""
    selector = f"{COMPONENT}={component}" if component else ""
    return PodFollower(Watch(target), selector, emit, HISTORY_SECONDS)


class PodFollower:
    """Follows every container of the pods that match a selector, including future pods.

    Logs of existing pods start `history_s` seconds back. Each line is emitted once, even across
    reconnects. If a pod vanishes before the end of its log is read, a `cut` marker is emitted.
    """

    def __init__(self, watch: Watch, selector: str, emit: Emit, history_s: float) -> None:
        self._watch = watch
        self._selector = selector
        self._emit = emit

        now = datetime.now(UTC)
        self._began = now.strftime(TIMESTAMP)
        self._since = (now - timedelta(seconds=history_s)).strftime(TIMESTAMP)

        self._stop = threading.Event()
        self._followed: set[tuple[str, str]] = set()
        self._has_polled = threading.Event()

    def __enter__(self) -> PodFollower:
        threading.Thread(target=self._poll, daemon=True).start()
        self._has_polled.wait()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()

    def _poll(self) -> None:
        while not self._stop.is_set():
            with suppress(*API_ERRORS):
                for pod in self._watch.pods(self._selector):
                    self._follow_new(pod)
                self._has_polled.set()
            self._stop.wait(POLL_SECONDS)

    def _follow_new(self, pod: Object) -> None:
        for status in container_statuses(pod):
            key = (pod["metadata"]["uid"], status["name"])
            if key in self._followed or not has_started(status):
                continue

            self._followed.add(key)
            source = f"{name(pod)}/{status['name']}"
            is_new = self._has_polled.is_set()
            arguments = (source, pod, status["name"], is_new)
            threading.Thread(target=self._follow, args=arguments, name=source, daemon=True).start()

    def _follow(self, source: str, pod: Object, container: str, whole: bool) -> None:
        stream = _Stream(self._watch, pod, container, "" if whole else self._since)
        current: Object | None = pod
        is_read_to_end = False
        while not self._stop.is_set():
            try:
                current = self._watch.find(pod)
                for text in stream.read(current or pod):
                    early = not stream.whole and stream.last < self._began
                    self._emit(Line(source, text, stream.whole, early))
                    if self._stop.is_set():
                        return
                is_read_to_end = True
            except API_ERRORS:  # The next poll shows whether the pod or the connection was lost.
                if current is not None:
                    is_read_to_end = False

            if current is None and not is_read_to_end:
                self._emit(Line(source, "", stream.whole, cut=True))
            if current is None or _has_finished(current, container):
                return
            self._stop.wait(POLL_SECONDS)


class _Stream:
    """One container's log across reconnects and restarts, deduplicated by timestamp.

    The kubelet's timestamps have a fixed width, so they sort as text. `since` is such a timestamp,
    or empty to read from the start.
    """

    def __init__(self, watch: Watch, pod: Object, container: str, since: str) -> None:
        self._watch = watch
        self._container = container
        self.last = since
        self.whole = not since
        self._restarts = 0 if self.whole else self._count_restarts(pod)

    def read(self, pod: Object) -> Iterator[str]:
        """Yield new lines until the log ends or goes silent."""
        restarts = self._count_restarts(pod)
        if self._restarts < restarts:
            with suppress(kr8s.ServerError):  # The kubelet may have dropped the previous log.
                yield from self._read_new(pod, previous=True)
            self._restarts = restarts
            self.whole = True
        yield from self._read_new(pod, follow=True, timeout=SILENCE_SECONDS)

    def _read_new(self, pod: Object, **options: Any) -> Iterator[str]:
        if self.last:
            options["since_time"] = self.last
        for line in self._watch.log(pod, self._container, timestamps=True, **options):
            stamp, _, text = line.partition(" ")
            # For a container that it has just removed, the kubelet sends an error as the log.
            if stamp[:4].isdigit() and stamp > self.last:
                self.last = stamp
                yield text

    def _count_restarts(self, pod: Object) -> int:
        return next(
            int(status["restartCount"])
            for status in container_statuses(pod)
            if status["name"] == self._container
        )


def _has_finished(pod: Object, container: str) -> bool:
    """Return whether a container will never write again."""
    status = pod["status"]
    if status["phase"] in ("Succeeded", "Failed"):
        return True
    return any(
        init["name"] == container and "terminated" in init["state"]
        for init in status.get("initContainerStatuses", [])
    )


class FileFollower:
    """Follows each file that `files` returns from its first line, including future files."""

    def __init__(self, files: Callable[[], Iterable[Path]], emit: Emit) -> None:
        self._files = files
        self._emit = emit
        self._stop = threading.Event()
        self._offsets: dict[Path, int] = {}

    def __enter__(self) -> FileFollower:
        threading.Thread(target=self._poll, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()

    def _poll(self) -> None:
        while not self._stop.is_set():
            for file in self._files():
                self._read_new(file)
            self._stop.wait(POLL_SECONDS)

    def _read_new(self, file: Path) -> None:
        with file.open("rb") as log:
            log.seek(self._offsets.get(file, 0))
            for line in log:
                if not line.endswith(b"\n"):
                    return  # still being written
                self._offsets[file] = self._offsets.get(file, 0) + len(line)
                text = line.decode(errors="replace").rstrip("\n")
                self._emit(Line(file.stem, text, whole=True))
