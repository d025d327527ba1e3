"""Starts the worker again in the same process, which is the only way to end a stuck thread.

Exiting would do too, but Kubernetes waits longer and longer before it restarts a container.
"""

from __future__ import annotations

import atexit
import json
import os
import signal
import sys
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from rabbitmq_workers.runtime.health import Server
from rabbitmq_workers.runtime.shutdown import SIGNALS, Drain, end_children

VARIABLE = "RABBITMQ_WORKERS_HANDOVER"


class Handover(NamedTuple):
    """What a worker leaves to its next start."""

    listener: int
    """The health server's socket. It stays open, so that no probe is refused."""
    counts: dict[str, float]
    """The counters, whose last increase may not have been scraped."""
    turns: dict[str, dict[str, tuple[int, float]]]
    """By queue, the next attempts of the messages that no delay queue has taken."""


class Restart:
    """Repeats this process's command line at exit, on request."""

    def __init__(self) -> None:
        self.inherited: Handover | None = None
        """What the previous start left, if there was one."""
        self._environment: dict[str, str] = {}
        self._folder: Path | None = None
        self._request: tuple[Handover, Drain, Server] | None = None

    def prepare(self) -> None:
        """Note how this process started. Call this before user code can change that."""
        if text := os.environ.pop(VARIABLE, None):
            self.inherited = Handover(*json.loads(text))
            signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)

        self._environment = dict(os.environ)
        with suppress(OSError):  # The folder may be gone.
            self._folder = Path.cwd()

        # The first to register runs last, after Sentry and others have sent what they hold.
        atexit.register(self.execute)

    def request(self, handover: Handover, drain: Drain, server: Server) -> None:
        """Restart instead of exiting, unless `drain` gets a signal until then."""
        if sys.platform != "win32":  # Its exec starts another process, which no supervisor knows.
            self._request = handover, drain, server

    def execute(self) -> None:
        """Replace this process, if that was requested."""
        if self._request is None:
            return

        handover, drain, server = self._request
        server.pause()
        _release_resources()
        os.set_inheritable(handover.listener, True)
        if self._folder:
            with suppress(OSError):
                os.chdir(self._folder)

        # PID 1 drops a signal that has no handler. A blocked one waits for `prepare`.
        signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
        environment = self._environment | {VARIABLE: json.dumps(handover)}
        if not drain.was_signalled:
            command = [sys.executable, *sys.orig_argv[1:]]
            os.execve(sys.executable, command, environment)  # noqa: S606 (our own command)


def _release_resources() -> None:
    """Do what an exit would, and exec doesn't."""
    with suppress(OSError, ValueError):
        sys.stdout.flush()

    end_children()
    with suppress(ChildProcessError):
        while os.waitpid(-1, os.WNOHANG) != (0, 0):
            pass

    # A C library's connection would stay open, with its locks.
    for path in Path("/dev/fd").iterdir():
        if int(path.name) > 2:
            with suppress(OSError):
                os.set_inheritable(int(path.name), False)


restart = Restart()
