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

from rabbitmq_workers.amqp.encoding import ITERABLE_PAYLOADS
from rabbitmq_workers.errors import BadMessageError, ConfigError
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

    Example:
        ```python
        from rabbitmq_workers import Publishing

        def orders():  # MQ_SOURCE=shop:orders workers produce
            for number in range(1, 4):
                yield Publishing({"id": number}, id=f"order-{number}")
        ```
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


def load(spec: str, max_body: int) -> LoadedSource:
    """Load the source that MQ_SOURCE names, for bodies up to `max_body` bytes.

    Raises ConfigError.
    """
    if spec == COUNTER:
        return LoadedSource(spec, greetings, has_position=True)
    if spec.startswith(LINES):
        return _load_lines(spec, spec.removeprefix(LINES), max_body)

    if ":" not in spec:
        nearest = difflib.get_close_matches(spec, [COUNTER], n=1)
        hint = f"did you mean {nearest[0]}?" if nearest else f"expected {SHAPES}"
        raise loader.config_error(VARIABLE, spec, f"there is no such source; {hint}")
    return from_function(loader.load(VARIABLE, spec), spec)


def greetings(start: int = 1) -> Iterator[bytes]:
    """Yield "Hello World N!" forever, from N = `start`."""
    for number in count(start):
        yield b"Hello World %d!" % number


def _load_lines(spec: str, path: str, max_body: int) -> LoadedSource:
    if path == STANDARD_INPUT:
        # Not sys.stdin: Python crashes at exit if a thread is blocked reading it.
        stdin = open(0, "rb", closefd=False)  # noqa: SIM115 - it has no path
        return LoadedSource(spec, lambda _: _read_lines(stdin, max_body), has_position=False)

    try:
        is_file = stat.S_ISREG(os.stat(path).st_mode)  # noqa: PTH116 - no Path for an empty name
    except OSError as error:
        raise loader.config_error(VARIABLE, spec, f"{error.strerror}; expected {SHAPES}") from None

    def read(start: int) -> Iterator[bytes]:
        try:
            file = Path(path).open("rb")  # noqa: SIM115 - _read_lines closes it
        except OSError as error:
            raise loader.config_error(VARIABLE, spec, str(error.strerror)) from None

        lines = _read_lines(file, max_body)
        skipped = sum(1 for _ in islice(lines, start - 1))
        if skipped < start - 1:
            raise loader.config_error(
                VARIABLE, spec, f"it has {skipped} lines, and {start - 1} were published before"
            )
        return lines

    return LoadedSource(spec, read, has_position=is_file)


def _read_lines(file: BinaryIO, max_body: int) -> Iterator[bytes]:
    """Yield lines without line breaks. An oversized line is cut just above the limit."""
    with file:
        while line := file.readline(max_body + 2):
            yield line.removesuffix(b"\n")


def from_function(function: Callable[..., Any], spec: str) -> LoadedSource:
    """Wrap a user function, called `spec` in errors. Raises ConfigError if it isn't a source."""

    def invalid(reason: str) -> ConfigError:
        return loader.config_error(VARIABLE, spec, f"{reason}{loader.defined_at(function)}")

    if inspect.isasyncgenfunction(function) or inspect.iscoroutinefunction(function):
        raise invalid("it is asynchronous; expected a plain generator")

    parameters = loader.parameters(function) or []
    required = [parameter.name for parameter in parameters if _is_required(parameter)]
    if set(required) - {START}:
        raise invalid(f"it takes ({', '.join(required)}); expected nothing, or start: int")

    has_position = any(
        parameter.name == START and parameter.kind is not parameter.POSITIONAL_ONLY
        for parameter in parameters
    )

    def open_at(start: int) -> Iterable[object]:
        arguments = {START: start} if has_position else {}
        items = loader.call(VARIABLE, spec, function, **arguments)
        if isinstance(items, ITERABLE_PAYLOADS) or not isinstance(items, Iterable):
            raise invalid(f"it returned {type(items).__name__}; expected a generator of messages")
        return items

    return LoadedSource(spec, open_at, has_position)


def _is_required(parameter: inspect.Parameter) -> bool:
    is_variadic = parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD)
    return parameter.default is parameter.empty and not is_variadic


CLOSE_WITHIN = 1.0
"""Seconds to wait for a source to close."""


class SourceReader:
    """Reads a source in a thread, numbering its messages from `after` + 1 to `limit` (0: no end).

    It buffers up to `ahead` messages and `max_bytes`. A list is read whole, and reading continues
    once it is confirmed.
    """

    def __init__(
        self,
        items: Iterable[object],
        build: Callable[[object, int], Outgoing],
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
        self._items = items
        self._build = build
        self._ahead = ahead
        self._limit = limit
        self._has_position = has_position
        self._max_bytes = max_bytes

        self._bytes_read = 0
        self._bytes_released = 0
        self._read = after
        self._confirmed = after
        self._messages: deque[Outgoing] = deque()

        self._changed = Event()
        self._buffer_lock = Lock()
        self._stopped = False
        self._closed = False
        self._ended = False
        self._callback: Callable[[], None] | None = None
        self._callback_lock = Lock()

        self._thread = Thread(target=self._run, name="source", daemon=True)
        self._thread.start()

    @property
    def buffered(self) -> int:
        """How many buffered messages an exit would lose. A resumable source loses none."""
        return 0 if self._has_position else len(self._messages)

    @property
    def is_exhausted(self) -> bool:
        """True once reading has ended and the buffer is empty."""
        return (self._ended or self._is_done) and not self._messages

    def take(self, count: int) -> list[Outgoing]:
        """Take up to `count` buffered messages, without blocking."""
        taken = [self._messages.popleft() for _ in range(min(count, len(self._messages)))]
        self.taken += len(taken)
        self._changed.set()
        return taken

    def confirm(self) -> None:
        """Report that all taken messages are confirmed, so the source continues after a list."""
        self._confirmed = self.taken
        self._changed.set()

    def release(self, size: int) -> None:
        """Free `size` bytes of confirmed bodies."""
        self._bytes_released += size
        # Check after the update, to see concurrent reads. Waking the reader is costly.
        if self._bytes_read - self._bytes_released + size >= self._max_bytes:
            self._changed.set()

    def stop(self) -> None:
        """Stop reading. Buffered messages can still be taken."""
        with self._buffer_lock:  # Wait for a message that is being buffered.
            self._stopped = True
        self._changed.set()

    def set_callback(self, callback: Callable[[], None] | None) -> None:
        """Atomically replace the callback that the reader calls for new messages and at the end."""
        with self._callback_lock:
            self._callback = callback

    def close(self) -> None:
        """Wait up to CLOSE_WITHIN seconds for the reader to close the source."""
        self._closed = True
        self.stop()
        self._thread.join(CLOSE_WITHIN)

    @property
    def _is_done(self) -> bool:
        return self._stopped or 0 < self._limit <= self._read

    @property
    def _has_room(self) -> bool:
        held = self._bytes_read - self._bytes_released
        return len(self._messages) < self._ahead and held < self._max_bytes

    def _run(self) -> None:
        try:
            items = iter(self._items)
            for item in items:
                if not self._buffer(item):
                    break
            if close := getattr(items, "close", None):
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
        messages: list[Outgoing] = []

        with self._buffer_lock:
            if self._is_done:  # It was resumed only to record the last list's confirms.
                return False

            room = self._limit - self._read if self._limit else len(items)
            try:
                for sequence, body in enumerate(items[:room], self._read + 1):
                    messages.append(self._build(body, sequence))
            finally:  # The messages before an invalid one are still published.
                self._bytes_read += sum(len(message.body) for message in messages)
                self._messages.extend(messages)
                self._read += len(messages)  # Last, or `is_exhausted` could miss them.

        was_empty = len(self._messages) <= len(messages)
        if was_empty:
            self._notify()

        if isinstance(item, list):
            self._wait_until(lambda: self._confirmed >= self._read or self._closed)
            return self._confirmed >= self._read and len(items) <= room

        if not self._is_done:
            self._wait_until(lambda: self._has_room or self._stopped)
        return not self._is_done

    def _wait_until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            # Clear before checking, or a wakeup could be lost.
            self._changed.clear()
            if not condition():
                self._changed.wait()

    def _notify(self) -> None:
        with self._callback_lock:
            if self._callback is not None:
                self._callback()

    def _fail(self, reason: str) -> None:
        if 0 < self._limit <= self._read:
            return  # Errors after the last requested message don't matter.

        self.failure = f"message {self._read + 1}: {reason}"
        logs.event("source_failed", logging.ERROR, sequence=self._read + 1, detail=reason)
