"""Where a producer's messages come from, and the thread that reads them ahead."""

from __future__ import annotations

import difflib
import inspect
import logging
import os
import stat
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import count, islice
from math import inf
from pathlib import Path
from threading import Event, Lock, Thread
from typing import Any, BinaryIO, Protocol

from rabbitmq_workers.amqp.encoding import ONE_PAYLOAD
from rabbitmq_workers.errors import BadMessageError
from rabbitmq_workers.message import Body, Outgoing
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.telemetry import logs

VARIABLE = "MQ_SOURCE"
COUNTER = "counter"
LINES = "lines:"
STANDARD_INPUT = "-"
SHAPES = "counter, lines:PATH, lines:- or module:function"
START = "start"


class Source(Protocol):
    """A function for MQ_SOURCE, usually a generator. It runs in its own thread and may block.

    If it yields a list, it continues once the whole list is confirmed. The producer exits when the
    source ends. If it raises, the producer waits for confirms and exits with 1.
    """

    def __call__(self) -> Iterable[Body | Sequence[Body]]:
        """Yield messages."""


class PositionedSource(Protocol):
    """A resumable source. It must yield the same messages in the same order in every run."""

    def __call__(self, start: int) -> Iterable[Body | Sequence[Body]]:
        """Yield messages from number `start`, counted from 1."""


@dataclass(frozen=True)
class LoadedSource:
    """A loaded source."""

    spec: str
    open: Callable[[int], Iterable[object]]
    """Opens it at a message number, always 1 without a position. Raises ConfigError."""
    has_position: bool
    """True if it can resume at any message."""


def load(spec: str, largest: int) -> LoadedSource:
    """Load the source that MQ_SOURCE names, for bodies up to `largest` bytes.

    Raises ConfigError.
    """
    if spec == COUNTER:
        return LoadedSource(spec, greetings, has_position=True)
    if spec.startswith(LINES):
        return _lines(spec, spec.removeprefix(LINES), largest)
    if ":" not in spec:
        nearest = difflib.get_close_matches(spec, [COUNTER], n=1)
        hint = f"did you mean {nearest[0]}?" if nearest else f"expected {SHAPES}"
        raise loader.config_error(VARIABLE, spec, f"there is no such source; {hint}")
    return from_function(loader.load(VARIABLE, spec), spec)


def greetings(start: int = 1) -> Iterator[bytes]:
    """Yield "Hello World N!" forever, from N = `start`."""
    for number in count(start):
        yield b"Hello World %d!" % number


def _lines(spec: str, path: str, largest: int) -> LoadedSource:
    if path == STANDARD_INPUT:
        # Not sys.stdin: Python crashes at exit if a thread is blocked reading it.
        given = open(0, "rb", closefd=False)  # noqa: SIM115 - it has no path
        return LoadedSource(spec, lambda _: _each_line(given, largest), has_position=False)
    try:
        is_file = stat.S_ISREG(os.stat(path).st_mode)  # noqa: PTH116 - no Path for an empty name
    except OSError as error:
        raise loader.config_error(VARIABLE, spec, f"{error.strerror}; expected {SHAPES}") from None

    def read(start: int) -> Iterator[bytes]:
        try:
            file = Path(path).open("rb")  # noqa: SIM115 - _each_line closes it
        except OSError as error:
            raise loader.config_error(VARIABLE, spec, str(error.strerror)) from None
        lines = _each_line(file, largest)
        skipped = sum(1 for _ in islice(lines, start - 1))
        if skipped < start - 1:
            raise loader.config_error(
                VARIABLE, spec, f"it has {skipped} lines, and {start - 1} were published before"
            )
        return lines

    return LoadedSource(spec, read, has_position=is_file)


def _each_line(file: BinaryIO, largest: int) -> Iterator[bytes]:
    """Yield lines without line breaks. An oversized line is cut just above the limit."""
    with file:
        while line := file.readline(largest + 2):
            yield line.removesuffix(b"\n")


def from_function(function: Callable[..., Any], spec: str) -> LoadedSource:
    """Wrap a user function, called `spec` in errors. Raises ConfigError if it isn't a source."""
    why = None
    parameters = loader.parameters(function) or []
    needed = [
        each.name
        for each in parameters
        if each.default is each.empty and each.kind not in (each.VAR_POSITIONAL, each.VAR_KEYWORD)
    ]
    if inspect.isasyncgenfunction(function) or inspect.iscoroutinefunction(function):
        why = "it is asynchronous; expected a plain generator"
    elif set(needed) - {START}:
        why = f"it takes ({', '.join(needed)}); expected nothing, or start: int"
    if why:
        raise loader.config_error(VARIABLE, spec, f"{why}{loader.defined_at(function)}")
    has_position = any(
        each.name == START and each.kind is not each.POSITIONAL_ONLY for each in parameters
    )

    def begin(start: int) -> Iterable[object]:
        given = loader.call(VARIABLE, spec, function, **({START: start} if has_position else {}))
        if isinstance(given, ONE_PAYLOAD) or not isinstance(given, Iterable):
            why = f"it returned {type(given).__name__}; expected a generator of messages"
            raise loader.config_error(VARIABLE, spec, f"{why}{loader.defined_at(function)}")
        return given

    return LoadedSource(spec, begin, has_position)


CLOSE_WITHIN = 1.0
"""Seconds to wait for a source to close."""


class SourceReader:
    """Reads a source in a thread, numbering its messages from `after` + 1 to `limit` (0: no end).

    It buffers up to `ahead` messages and `max_bytes`. A list is read whole, and reading continues
    once it is confirmed.
    """

    def __init__(
        self,
        given: Iterable[object],
        make: Callable[[object, int], Outgoing],
        ahead: int,
        limit: int = 0,
        after: int = 0,
        has_position: bool = False,
        max_bytes: float = inf,
    ) -> None:
        self.taken = after
        """The number of the last message that was taken."""
        self.failure: str | None = None
        """The error, if the source raised or yielded an invalid message."""
        self._given = given
        self._make = make
        self._ahead = ahead
        self._limit = limit
        self._has_position = has_position
        self._max_bytes = max_bytes
        self._bytes_read = 0
        self._bytes_released = 0
        self._read = after
        self._confirmed = after
        self._messages: deque[Outgoing] = deque()
        self._change = Event()
        self._making = Lock()
        self._stopped = False
        self._closed = False
        self._ended = False
        self._callback: Callable[[], None] | None = None
        self._callback_lock = Lock()
        self._reader = Thread(target=self._run, name="source", daemon=True)
        self._reader.start()

    @property
    def buffered(self) -> int:
        """How many buffered messages an exit would lose. A resumable source loses none."""
        return 0 if self._has_position else len(self._messages)

    @property
    def over(self) -> bool:
        """True once reading has ended and the buffer is empty."""
        return (self._ended or self._is_done) and not self._messages

    def take(self, count: int) -> list[Outgoing]:
        """Take up to `count` buffered messages, without blocking."""
        taken = [self._messages.popleft() for _ in range(min(count, len(self._messages)))]
        self.taken += len(taken)
        self._change.set()
        return taken

    def confirm(self) -> None:
        """Report that all taken messages are confirmed, so the source continues after a list."""
        self._confirmed = self.taken
        self._change.set()

    def release(self, size: int) -> None:
        """Free `size` bytes of confirmed bodies."""
        self._bytes_released += size
        # Check after the update, to see concurrent reads. Waking the reader is costly.
        if self._bytes_read - self._bytes_released + size >= self._max_bytes:
            self._change.set()

    def stop(self) -> None:
        """Stop reading. Buffered messages can still be taken."""
        with self._making:  # Wait for a message that is being buffered.
            self._stopped = True
        self._change.set()

    def set_callback(self, callback: Callable[[], None] | None) -> None:
        """Atomically replace the callback that the reader calls for new messages and at the end."""
        with self._callback_lock:
            self._callback = callback

    def close(self) -> None:
        """Wait up to CLOSE_WITHIN seconds for the reader to close the source."""
        self._closed = True
        self.stop()
        self._reader.join(CLOSE_WITHIN)

    @property
    def _is_done(self) -> bool:
        return self._stopped or 0 < self._limit <= self._read

    @property
    def _has_room(self) -> bool:
        held = self._bytes_read - self._bytes_released
        return len(self._messages) < self._ahead and held < self._max_bytes

    def _run(self) -> None:
        try:
            given = iter(self._given)
            for item in given:
                if not self._buffer(item):
                    break
            if close := getattr(given, "close", None):
                close()  # Run the generator's `finally` blocks.
        except BadMessageError as error:
            self._fail(str(error))
        except BaseException as error:  # a SystemExit would end this thread silently
            where = loader.raised_at(error)
            self._fail(f"the source raised {type(error).__name__}: {logs.error_text(error)}{where}")
        finally:
            self._ended = True
            self._notify()

    def _buffer(self, item: object) -> bool:
        """Buffer a message, or a list until it is confirmed. Returns True to keep reading."""
        items = item if isinstance(item, list) else [item]
        made: list[Outgoing] = []
        with self._making:
            if self._is_done:  # It was resumed only to record the last list's confirms.
                return False
            room = self._limit - self._read if self._limit else len(items)
            first = self._read + 1
            try:
                made.extend(self._make(each, n) for n, each in enumerate(items[:room], first))
            finally:
                self._read += len(made)
                self._bytes_read += sum(len(message.body) for message in made)
                self._messages.extend(made)
        if len(self._messages) <= len(made):
            self._notify()
        if items is item:
            self._wait_until(lambda: self._confirmed >= self._read or self._closed)
            return self._confirmed >= self._read and len(items) <= room
        if not self._is_done:
            self._wait_until(lambda: self._has_room or self._stopped)
        return not self._is_done

    def _wait_until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            # Clear before checking, or a wakeup could be lost.
            self._change.clear()
            if not condition():
                self._change.wait()

    def _notify(self) -> None:
        with self._callback_lock:
            if self._callback is not None:
                self._callback()

    def _fail(self, why: str) -> None:
        if 0 < self._limit <= self._read:
            return  # Errors after the last requested message don't matter.
        self.failure = f"message {self._read + 1}: {why}"
        logs.event("source_failed", logging.ERROR, sequence=self._read + 1, detail=why)
