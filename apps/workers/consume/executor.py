"""Runs handlers off the I/O thread, in threads or child processes."""

from __future__ import annotations

import os
import select
import signal
import socket
import subprocess
import sys
import time
import traceback
from collections import deque
from collections.abc import Callable, Iterable
from contextlib import suppress
from multiprocessing.connection import Connection
from queue import Empty, SimpleQueue
from threading import Lock, Thread
from time import monotonic
from typing import Any, cast

from workers import handlers, logs
from workers.consume.deadline import Completion, Deadline, too_late
from workers.consume.result import Delivery, HandlerError, Outcome, failures, judge
from workers.dedup import Dedup
from workers.handlers import AnyHandler, takes_batches
from workers.message import Message, PartialBatchFailure, Reject
from workers.settings import ConfigError, Settings
from workers.shutdown import guard_forks, own
from workers.spans import Spans

MOST_AWAITED = 1000
"""The limit on concurrent async handlers: a thread waits for each."""


class Executor:
    """Runs a consumer's handlers. Call its methods from the I/O thread.

    Raises ConfigError if the settings don't fit the handler, or a process can't load it.
    """

    def __init__(self, settings: Settings, handler: AnyHandler, dedup: Dedup | None) -> None:
        self.size = settings.concurrency
        """How many handlers run at the same time."""
        self.in_flight = 0
        """Deliveries whose outcome has not been collected."""
        self._settings = settings
        self._handler = cast(Callable[[Any], object], handler)
        self._dedup = dedup
        self._in_batches = takes_batches(handler)
        if settings.batch and not self._in_batches:
            raise ConfigError(
                f"MQ_BATCH={settings.batch}: unused, since {settings.handler} takes one message;"
                " expected a handler whose first parameter is annotated list[Message]"
            )
        self._waiting: SimpleQueue[Delivery | None] = SimpleQueue()
        """Deliveries that wait for a thread. None stops a thread."""
        self._gathering = Lock()
        self._outcomes: deque[Outcome] = deque()
        self._announced = False
        self._closed = False
        self._threads: list[Thread] = []
        self._deadlines: list[Deadline] = []
        self._processes: list[Process] = []
        self._completion = Completion(settings.handler_timeout, self._make_room)
        self._handlers = self._wrap_handlers(self.size)

    def start(self, on_finished: Callable[[], None], enough: int = 1) -> None:
        """Start the threads.

        They call `on_finished` when idle or with `enough` outcomes, once per `collect`.
        """
        self._on_finished = on_finished
        self._enough = enough
        self._start(self._handlers)

    @property
    def least(self) -> int:
        """How many messages keep all handlers busy."""
        return self.size * (self._settings.batch_size if self._in_batches else 1)

    def put(self, deliveries: Iterable[Delivery]) -> None:
        """Queue deliveries for the next free threads."""
        for each in deliveries:
            self.in_flight += 1
            self._waiting.put(each)

    def take_back(self) -> list[Delivery]:
        """Remove and return the deliveries that no handler has started."""
        taken: list[Delivery] = []
        while delivery := self._next(0):
            taken.append(delivery)
        self.in_flight -= len(taken)
        return taken

    def collect(self) -> list[Outcome]:
        """Remove and return the finished outcomes."""
        # Reset first, so that an outcome added meanwhile is announced.
        self._announced = False
        taken = [self._outcomes.popleft() for _ in range(len(self._outcomes))]
        self.in_flight -= len(taken)
        return taken

    def enforce_deadlines(self) -> str | None:
        """Interrupt overdue handlers. Returns a reason if the worker needs a restart."""
        if not self._closed and not all(each.is_alive() for each in self._threads):
            return "a thread that runs handlers has ended"
        now = monotonic()
        limits: tuple[Deadline | Completion, ...] = (*self._deadlines, self._completion)
        stuck = [seconds for limit in limits if (seconds := limit.enforce(now))]
        if not stuck:
            return None
        return f"a handler has run for {max(stuck):.0f} s and cannot be interrupted"

    def close(self) -> None:
        """Stop the threads once they are idle, and the processes immediately."""
        self._closed = True
        for _ in self._threads:
            self._waiting.put(None)
        self._completion.close()
        for process in self._processes:  # Signal them all first, so they exit in parallel.
            process.hang_up()
        for process in self._processes:
            process.close()

    def _start(self, handlers: Iterable[Callable[[Any], object]]) -> None:
        for handler in handlers:
            name = f"handler-{len(self._threads)}"
            thread = Thread(target=self._run, args=(handler,), name=name, daemon=True)
            thread.start()
            self._threads.append(thread)

    def _run(self, handler: Callable[[Any], object]) -> None:
        """Handle deliveries until closed. Runs in a thread."""
        while batch := self._gather():
            started = monotonic()
            messages = [delivery.message for delivery in batch]
            verdicts = judge(handler, messages if self._in_batches else messages[0], self._dedup)
            seconds = (monotonic() - started) / len(batch)
            for delivery, (result, error) in zip(batch, verdicts, strict=True):
                self._outcomes.append(Outcome(delivery, result, seconds, error))
            enough = self._waiting.empty() or len(self._outcomes) >= self._enough
            if enough and not self._announced:
                self._announced = True
                self._on_finished()

    def _gather(self) -> list[Delivery]:
        """Wait for a message, or for a batch until it is full or MQ_BATCH_WAIT is over."""
        if not self._in_batches:
            return [delivery] if (delivery := self._waiting.get()) else []
        with self._gathering:  # One thread at a time makes fuller batches.
            delivery = self._waiting.get()
            batch: list[Delivery] = []
            until = monotonic() + self._settings.batch_wait
            while delivery:
                batch.append(delivery)
                if len(batch) == self._settings.batch_size:
                    break
                delivery = self._next(until - monotonic())
            return batch

    def _next(self, seconds: float) -> Delivery | None:
        """Return the next delivery, or None after `seconds`."""
        try:
            delivery = self._waiting.get(timeout=max(0.0, seconds))
        except Empty:
            return None
        if delivery is None:
            self._waiting.put(None)  # Leave the stop signal for an idle thread.
        return delivery

    def _make_room(self) -> None:
        """Add a thread per prefetched message, for an async handler."""
        settings = self._settings
        calls = settings.prefetch // (settings.batch_size if self._in_batches else 1)
        more = min(calls, MOST_AWAITED) - self.size
        if more > 0:
            self.size += more
            self._start(self._wrap_handlers(more))

    def _wrap_handlers(self, count: int) -> list[Callable[[Any], object]]:
        """Return `count` wrapped handlers, each with its own deadline or process."""
        settings = self._settings
        if settings.pool == "processes":
            processes = [Process(settings) for _ in range(count)]
            self._processes += processes
            for process in processes:
                process.wait_until_ready()
            return [process.handle for process in processes]
        limited = [self._handler] * count
        if settings.handler_timeout is not None:
            deadlines = [Deadline(settings.handler_timeout) for _ in range(count)]
            self._deadlines += deadlines
            limited = [deadline.limit(self._handler) for deadline in deadlines]
        completed = [self._completion.over(each) for each in limited]
        if not settings.trace:
            return list(completed)
        # Outside the deadline, so that a timeout can't interrupt the end of a span.
        return list(map(Spans(settings.queue).over, completed))


END_WITHIN = 5.0
"""Seconds to wait for a process to exit before killing it."""
LEAVE_WITHIN = 0.5
"""Seconds that a process gets to exit cleanly once its worker is gone."""


class Process:
    """One thread's child process. If it dies or times out, the next message replaces it."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._start()

    def wait_until_ready(self) -> None:
        """Wait until the handler is loaded. Raises ConfigError if that fails."""
        try:
            fault: ConfigError | None = self._connection.recv()
        except (EOFError, OSError):
            raise ConfigError(f"MQ_HANDLER={self._settings.handler}: {self._end()}") from None
        if fault:
            raise fault

    def handle(self, given: Message | list[Message]) -> None:
        """Handle a message or a batch in the child.

        Raises Reject, PartialBatchFailure, HandlerTimeout, or HandlerError for any other error or a crash.
        """
        if self._child.poll() is not None:
            self._end()
            self._start()
            self.wait_until_ready()
        timeout = self._settings.handler_timeout
        try:
            self._connection.send(given)
            if not self._connection.poll(timeout):
                self._kill()
                self._end()
                raise too_late(timeout)
            errors: dict[int, Exception] = self._connection.recv()
        except (EOFError, OSError):
            raise HandlerError(self._end()) from None
        if errors:
            raise (
                PartialBatchFailure({given[index]: error for index, error in errors.items()})
                if isinstance(given, list)
                else errors[0]
            )

    def hang_up(self) -> None:
        """Make the child exit soon, even during a handler. Thread-safe."""
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)

    def close(self) -> None:
        """Hang up, and wait until the child has ended."""
        self.hang_up()
        try:
            self._child.wait(END_WITHIN)
        except subprocess.TimeoutExpired:
            self._kill()
            self._child.wait()

    def _kill(self) -> None:
        """Kill the child's process group."""
        with suppress(ProcessLookupError):
            os.killpg(self._child.pid, signal.SIGKILL)

    def _start(self) -> None:
        self._socket, theirs = socket.socketpair()
        for each in (self._socket, theirs):
            each.setblocking(True)  # even if a handler's module has set a default timeout
        with theirs:
            # -P keeps the working directory off the path, as it is with threads.
            script = f"from {__name__} import serve; serve({theirs.fileno()})"
            self._child = subprocess.Popen(
                [sys.executable, "-P", "-c", script],
                pass_fds=[theirs.fileno()],
                process_group=0,
            )
        self._connection: Connection[Any, Any] = Connection(os.dup(self._socket.fileno()))
        self._connection.send(self._settings)

    def _end(self) -> str:
        """Clean up the child and describe its exit."""
        self._connection.close()
        self.close()
        self._socket.close()
        code = self._child.wait()
        self._kill()
        how = signal.Signals(-code).name if code < 0 else f"exit code {code}"
        return f"the handler's process ended with {how}"


def serve(descriptor: int) -> None:
    """Handle messages from a connection until it closes. Runs in the child."""
    for number in (signal.SIGTERM, signal.SIGINT):
        # The parent gets it too and lets the handler finish. Not SIG_IGN, which programs that a
        # handler starts would inherit.
        signal.signal(number, lambda *_: None)
    # A grandchild that kept the connection would hide this process's exit.
    os.set_inheritable(descriptor, False)
    own(descriptor)
    guard_forks()
    Thread(target=_end_with_worker, args=(descriptor,), daemon=True).start()
    connection: Connection[Any, Any] = Connection(descriptor)
    with suppress(EOFError, OSError):
        settings: Settings = connection.recv()
        logs.set_up(settings.log_level, settings.log_format)
        try:
            loaded: Any = handlers.load(settings.handler)
        except ConfigError as error:
            connection.send(error)
            return
        handler: Callable[[Any], object] = Completion(None).over(loaded)
        if settings.trace:
            handler = Spans(settings.queue).over(handler)
        connection.send(None)
        while True:
            given: Message | list[Message] = connection.recv()
            messages = list(given) if isinstance(given, list) else [given]
            errors = failures(handler, given)
            connection.send(
                {n: _picklable(errors[each]) for n, each in enumerate(messages) if each in errors}
            )


def _end_with_worker(descriptor: int) -> None:
    """Kill this process group once the worker is gone."""
    watch = select.poll()
    watch.register(descriptor, 0)  # only report a hangup
    watch.poll()
    time.sleep(LEAVE_WITHIN)
    os.killpg(0, signal.SIGKILL)


def _picklable(error: BaseException) -> Exception:
    """Convert an error for the worker, which may not be able to unpickle its class."""
    text = logs.text(error)
    if isinstance(error, Reject):
        return Reject(text)
    wrapped = HandlerError(f"{type(error).__name__}: {text}")
    wrapped.add_note("".join(traceback.format_exception(error)))
    return wrapped
