"""Follows the workers' logs in the nodes' files.

Logs that come through the kubelet cost it CPU for each line, and end when its node is cut off.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import BinaryIO

from devcluster.logs import Line
from devcluster.node.layout import ClusterLayout

POLL_S = 0.2

Emit = Callable[[float, Line], None]
"""Takes the Unix time of a line, and the line."""


def log_folders(layout: ClusterLayout, namespace: str) -> list[Path]:
    """Return the folder of each pod's logs. Its name is NAMESPACE_POD_UID."""
    pattern = f"upper/var/log/pods/{namespace}_*"
    return [folder for node in layout.nodes() for folder in node.folder.glob(pattern)]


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
            if tag == "F":  # "P" is a part of a long line.
                yield datetime.fromisoformat(stamp).timestamp(), self.parts
                self.parts = ""


@contextmanager
def following(
    layout: ClusterLayout, namespace: str, containers: Sequence[str], emit: Emit
) -> Iterator[None]:
    """Emit each line of the containers that match one of the patterns, while the block runs."""
    began, stop = time.time(), threading.Event()
    logs: dict[int, LogFile] = {}  # by inode, because the kubelet rotates them

    def open_new(*, whole: bool) -> None:
        for folder in log_folders(layout, namespace):
            with suppress(FileNotFoundError):  # The pod was deleted just now.
                open_in(folder, whole=whole)

    def open_in(folder: Path, *, whole: bool) -> None:
        for path in (path for name in containers for path in folder.glob(f"{name}/*.log")):
            if (inode := path.stat().st_ino) not in logs:
                source = f"{folder.name.split('_')[1]}/{path.parent.name}"
                logs[inode] = LogFile(source, files.enter_context(path.open("rb")), whole)

    def follow() -> None:
        while not stop.wait(POLL_S):
            with suppress(FileNotFoundError):  # A node was stopped just now.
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
