"""Follows the workers' logs by reading the log files on the nodes.

Streaming logs through the kubelet would cost CPU time for each line, and would stop when a test
cuts the node off.
"""

import glob
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime
from itertools import product
from pathlib import Path
from typing import BinaryIO

from devcluster.engines.node.layout import ClusterLayout
from devcluster.release.logs import Line

POLL_SECONDS = 0.2

Emit = Callable[[float, Line], None]
"""A callback that gets each log line, after the Unix time at which it was written."""


def log_files(layout: ClusterLayout, namespace: str, containers: Sequence[str]) -> Iterator[Path]:
    """Yield each container's logs. Their paths end in NAMESPACE_POD_UID/CONTAINER/RESTARTS.log."""
    for node, container in product(layout.nodes(), containers):
        pattern = f"upper/var/log/pods/{namespace}_*/{container}/*.log"
        # Path.glob would fail on a folder that vanishes.
        for name in glob.glob(pattern, root_dir=node.folder):  # noqa: PTH207
            yield node.folder / name


@dataclass
class LogFile:
    """An open log in the CRI's format. It stays readable after its pod or node is gone."""

    source: str
    file: BinaryIO
    whole: bool
    unfinished: bytes = b""
    parts: str = ""

    def read(self) -> Iterator[tuple[float, str]]:
        """Yield the time and text of each new line."""
        *records, self.unfinished = (self.unfinished + self.file.read()).split(b"\n")
        for record in records:
            stamp, _stream, tag, text = record.decode(errors="replace").split(" ", 3)
            self.parts += text
            if tag == "F":  # "F" ends a line, and "P" marks an earlier part of a long one.
                yield datetime.fromisoformat(stamp).timestamp(), self.parts
                self.parts = ""


@contextmanager
def following(
    layout: ClusterLayout, namespace: str, containers: Sequence[str], emit: Emit
) -> Iterator[None]:
    """While the block runs, emit each log line of the containers whose names match a pattern."""
    began, stop = time.time(), threading.Event()
    logs: dict[int, LogFile] = {}  # Keyed by inode, because the kubelet rotates log files.

    def open_new(*, whole: bool) -> None:
        for path in log_files(layout, namespace, containers):
            with suppress(FileNotFoundError):  # Its pod or node is gone.
                if (inode := path.stat().st_ino) not in logs:
                    source = f"{path.parents[1].name.split('_')[1]}/{path.parent.name}"
                    logs[inode] = LogFile(source, files.enter_context(path.open("rb")), whole)

    def follow() -> None:
        while not stop.wait(POLL_SECONDS):
            open_new(whole=True)
            for log in logs.values():
                for at, text in log.read():
                    emit(at, Line(log.source, text, log.whole, early=at < began))

    with ExitStack() as files:
        open_new(whole=False)
        thread = threading.Thread(target=follow)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
