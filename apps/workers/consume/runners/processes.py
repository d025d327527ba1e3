"""Runs handlers in child processes, for CPU-bound work and code that may crash."""

from __future__ import annotations

import os
import select
import signal
import socket
import subprocess
import sys
import time
from contextlib import suppress
from multiprocessing.connection import Connection
from threading import Thread
from typing import Any

from workers import handlers, logs
from workers.consume.reports import Reporter
from workers.consume.results import Failure, Failures
from workers.consume.runners.base import Invocation
from workers.consume.runners.deadline import too_late
from workers.consume.runners.event_loop import EventLoop
from workers.consume.runners.threads import Call, ThreadRunner, call_handler
from workers.errors import ConfigError, WorkersError
from workers.message import Message
from workers.settings import Settings
from workers.shutdown import guard_forks, own

END_WITHIN = 5.0
"""Seconds to wait for a process to exit before killing it."""
LEAVE_WITHIN = 0.5
"""Seconds that a process gets to exit cleanly once its worker is gone."""


class ProcessCrashError(WorkersError):
    """A handler's process ended during a call."""


class ProcessRunner(ThreadRunner):
    """Each thread passes its jobs to a process of its own."""

    def close(self) -> None:
        """Stop the processes immediately."""
        super().close()
        for process in self._processes:  # Signal them all first, so they exit in parallel.
            process.hang_up()
        for process in self._processes:
            process.close()

    def _create_calls(self) -> list[Call]:
        reporter = self._invocation.reporter
        count = self.limits.concurrency
        self._processes = [Process(self._settings, reporter) for _ in range(count)]
        for process in self._processes:
            process.wait_until_ready()
        return [process.handle for process in self._processes]


class Process:
    """One thread's child process. If it dies or times out, the next message replaces it."""

    def __init__(self, settings: Settings, reporter: Reporter) -> None:
        self._settings = settings
        self._reporter = reporter
        self._start()

    def wait_until_ready(self) -> None:
        """Wait until the handler is loaded. Raises ConfigError if that fails."""
        try:
            fault: ConfigError | None = self._connection.recv()
        except (EOFError, OSError):
            raise ConfigError(f"MQ_HANDLER={self._settings.handler}: {self._end()}") from None
        if fault:
            raise fault

    def handle(self, messages: list[Message]) -> Failures:
        """Call the handler in the child, which logs its errors.

        Raises HandlerTimeout, ProcessCrashError, or ConfigError if a new child can't load it.
        """
        if self._child.poll() is not None:
            self._end()
            self._start()
            self.wait_until_ready()
        timeout = self._settings.handler_timeout
        try:
            self._connection.send((messages, self._reporter.causes.copy()))
            if not self._connection.poll(timeout):
                self._kill()
                self._end()
                raise too_late(timeout)
            failures: dict[int, Failure] = self._connection.recv()
        except (EOFError, OSError):
            raise ProcessCrashError(self._end()) from None
        for failure in failures.values():
            self._reporter.remember(failure)
        return {messages[index]: failure for index, failure in failures.items()}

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
            handler = handlers.load(settings.handler)
        except ConfigError as error:
            connection.send(error)
            return
        invocation, loop = Invocation(settings, handler), EventLoop(timeout=None)
        connection.send(None)
        while True:
            # All children share what is known, or each would log a retry's traceback again.
            messages, invocation.reporter.causes = connection.recv()
            failures = call_handler(invocation, handler, loop, messages)
            # The worker may not be able to unpickle an exception's class.
            by_index = {messages.index(it): failures[it]._replace(error=None) for it in failures}
            connection.send(by_index)


def _end_with_worker(descriptor: int) -> None:
    """Kill this process group once the worker is gone."""
    watch = select.poll()
    watch.register(descriptor, 0)  # only report a hangup
    watch.poll()
    time.sleep(LEAVE_WITHIN)
    os.killpg(0, signal.SIGKILL)
