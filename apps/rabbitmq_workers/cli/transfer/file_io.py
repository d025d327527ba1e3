"""Files and pipes for commands that hold a connection.

A pipe can stall for any time. A plain read or write would then miss heartbeats and signals.
"""

from __future__ import annotations

import os
import select
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.telemetry import logs

STANDARD = "-"
"""The file name for standard input or output."""
STDIN = 0
STDOUT = 1
CHUNK_BYTES = 64 * 1024
STALL_SECONDS = 0.25
"""The time between calls of `on_stall`."""


class Input:
    """Buffered reading. It calls `on_stall` while a pipe is empty."""

    def __init__(self, descriptor: int, on_stall: Callable[[], None]) -> None:
        self._descriptor = descriptor
        self._on_stall = on_stall
        self._buffer = bytearray()

    def read(self, size: int) -> bytes:
        """Return `size` bytes, or fewer at the end of the file."""
        while len(self._buffer) < size:
            while not select.select([self._descriptor], [], [], STALL_SECONDS)[0]:
                self._on_stall()
            chunk = os.read(self._descriptor, CHUNK_BYTES)
            if not chunk:
                break
            self._buffer += chunk

        content = bytes(memoryview(self._buffer)[:size])
        del self._buffer[:size]
        return content


class Output:
    """Buffered writing. It calls `on_stall` while a pipe is full."""

    def __init__(self, descriptor: int, on_stall: Callable[[], None]) -> None:
        self._descriptor = descriptor
        self._on_stall = on_stall
        self._buffer = bytearray()
        # A pipe that is ready only promises to take PIPE_BUF bytes without blocking.
        self._largest_write = CHUNK_BYTES if is_regular(descriptor) else select.PIPE_BUF

    def write(self, content: bytes) -> None:
        """Write now or later."""
        self._buffer += content
        if len(self._buffer) >= CHUNK_BYTES:
            self.flush()

    def flush(self) -> None:
        """Write what is buffered."""
        while self._buffer:
            while not select.select([], [self._descriptor], [], STALL_SECONDS)[1]:
                self._on_stall()
            written = os.write(self._descriptor, self._buffer[: self._largest_write])
            del self._buffer[:written]


def is_regular(descriptor: int) -> bool:
    """Return True for a file on disk, which can be read twice."""
    return stat.S_ISREG(os.fstat(descriptor).st_mode)


@contextmanager
def open_input(name: str) -> Iterator[int]:
    """Give the descriptor of a file, or of standard input. Raises ConfigError."""
    if name == STANDARD:
        if os.isatty(STDIN):
            raise ConfigError(
                "standard input is a terminal; expected a dump."
                " Redirect it, and run `kubectl exec` with -i and without -t"
            )
        yield STDIN
        return

    try:
        descriptor = os.open(name, os.O_RDONLY)
    except OSError as error:
        why = f"{error.strerror}; expected a readable dump. Check the path"
        raise _file_error(name, why) from None
    try:
        yield descriptor
    finally:
        os.close(descriptor)


@contextmanager
def create_output(name: str) -> Iterator[int]:
    """Give the descriptor of a new private file, or of standard output. Raises ConfigError.

    The file gets its name only if the block succeeds, and is deleted otherwise.
    """
    if name == STANDARD:
        if os.isatty(STDOUT):
            raise ConfigError(
                "standard output is a terminal; expected a file or a pipe."
                " Redirect it, and run `kubectl exec` without -t"
            )
        yield STDOUT
        return

    _check_unused(name)
    partial = Path(f"{name}.partial")
    descriptor = _create(partial)
    try:
        yield descriptor
        os.fsync(descriptor)
        _check_unused(name)  # Somebody may have created it since.
        partial.rename(name)
    except BaseException:
        partial.unlink(missing_ok=True)
        raise
    finally:
        os.close(descriptor)


def _check_unused(name: str) -> None:
    if not name:
        raise ConfigError("FILE is empty; expected a new file's name, or - for standard output")
    if os.path.lexists(name):
        raise _file_error(name, "exists; expected a new file. Choose another name, or delete it")


def _create(path: Path) -> int:
    try:
        return os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    except FileExistsError:
        why = "exists: another dump is running or was killed. Choose another name, or delete it"
    except OSError as error:
        why = f"{error.strerror}; expected a writable folder. Choose one, or - for standard output"
    raise _file_error(str(path), why)


def _file_error(name: str, why: str) -> ConfigError:
    return ConfigError(f"{logs.printable(name)}: {why}")
