"""Restarts the worker with `exec`, because Python can't kill a stuck thread.

Exiting would work too, but repeated exits put the container into CrashLoopBackOff.
"""

import atexit
import json
import logging
import os
import signal
import sys
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.runtime.health import Server
from rabbitmq_workers.runtime.shutdown import SIGNALS, Drain, end_children
from rabbitmq_workers.telemetry import logs

VARIABLE = "RABBITMQ_WORKERS_INHERITANCE"


class RestartPlan:
    """Drains the queues for a restart, without interrupting their handlers.

    Queues with long jobs drain first. The others keep working until those jobs have ended.
    """

    def __init__(self, runners: Mapping[str, Runner], drain: Drain) -> None:
        self.is_due = False
        """True if the worker drains in order to restart."""
        self._runners = runners
        self._drain = drain

    @property
    def stuck_queues(self) -> list[str]:
        """The queues that need the restart."""
        return [queue for queue, runner in self._runners.items() if runner.problem]

    def advance(self) -> None:
        """If a handler is stuck, drain the next queues. Call this periodically."""
        if not self.stuck_queues:
            return

        for queue in self.stuck_queues:
            runner = self._runners[queue]
            if not (self.is_due or self._drain.requested):
                self.is_due = True
                logs.event("restarting", logging.WARNING, queue=queue, detail=runner.problem)
            runner.is_restarting = True

        slow = {queue: runner for queue, runner in self._runners.items() if runner.has_long_job}
        for queue, runner in slow.items():
            if self.is_due and not runner.is_restarting:
                detail = (
                    "The worker restarts once the running handlers of this queue have finished."
                )
                logs.event("restart_postponed", logging.WARNING, queue=queue, detail=detail)
            runner.is_restarting = True
        if slow:
            return

        for runner in self._runners.values():
            runner.is_restarting = True
        if not any(runner.has_live_job for runner in self._runners.values()):
            self._drain.request()


class RestartState(NamedTuple):
    """The state that a worker passes to its replacement, in an environment variable."""

    listener: int
    """The health server's socket. It stays open, so that no probe is refused."""
    counts: dict[str, float]
    """The metrics' counters, carried over since their last increase may not have been scraped."""
    attempts: dict[str, dict[str, tuple[int, float, float]]]
    """The result of `RetryScheduler.export_attempts`, by queue."""


class Restart:
    """If requested, runs this process's command line again instead of exiting."""

    def __init__(self) -> None:
        self.inherited: RestartState | None = None
        """The state from before the restart, or None on the first start."""
        self._environment: dict[str, str] = {}
        self._folder: Path | None = None
        self._request: tuple[RestartState, Drain, Server] | None = None

    def prepare(self) -> None:
        """Note how this process started. Call this before user code can change that."""
        if text := os.environ.pop(VARIABLE, None):
            self.inherited = RestartState(*json.loads(text))
            signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)

        self._environment = dict(os.environ)
        with suppress(OSError):  # The folder may be gone.
            self._folder = Path.cwd()

        # atexit runs its handlers in reverse order, so Sentry and others flush before the restart.
        atexit.register(self.execute)

    def request(self, state: RestartState, drain: Drain, server: Server) -> None:
        """Restart instead of exiting, unless a signal asks the process to stop first."""
        # On Windows, exec creates a new process, which the supervisor wouldn't know.
        if sys.platform != "win32":
            self._request = state, drain, server

    def execute(self) -> None:
        """Replace this process, if that was requested."""
        if self._request is None:
            return

        state, drain, server = self._request
        server.pause()
        _release_resources()
        os.set_inheritable(state.listener, True)
        if self._folder:
            with suppress(OSError):
                os.chdir(self._folder)

        # PID 1 drops signals that have no handler, and exec resets the handlers. Blocked signals
        # stay pending until `prepare` unblocks them.
        signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
        environment = self._environment | {VARIABLE: json.dumps(state)}
        if not drain.was_signalled:
            command = [sys.executable, *sys.orig_argv[1:]]
            os.execve(sys.executable, command, environment)  # noqa: S606 (our own command)


def _release_resources() -> None:
    """Clean up as an exit would: flush the output, end child processes and close files."""
    with suppress(OSError, ValueError):
        sys.stdout.flush()

    end_children()
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG) != (0, 0):
            pass

    # Have exec close all other descriptors. A connection that a C library opened would otherwise
    # stay open, and keep its locks.
    for path in Path("/dev/fd").iterdir():
        if int(path.name) > 2:
            with suppress(OSError):
                os.set_inheritable(int(path.name), False)


restart = Restart()
