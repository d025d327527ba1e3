"""A second connection to a handler's process, which answers even while the handler runs."""

import traceback
from collections.abc import Callable
from contextlib import suppress
from multiprocessing.connection import Connection
from threading import Lock
from time import monotonic
from types import TracebackType
from typing import Any

from prometheus_client import REGISTRY, Metric
from prometheus_client.registry import Collector

from rabbitmq_workers.runtime.shutdown import begin_shutdown
from rabbitmq_workers.telemetry.metrics import add_up, only_cumulative

ANSWER_SECONDS = 0.5
"""How long to wait for a process. It can't answer while its handler holds the GIL."""
MAX_UNANSWERED = 2
SHUTDOWN = "shutdown"
"""The one request that gets no answer."""


class Inspector(Collector):
    """The parent's end: asks a child, or its replacement, for metrics and its stack.

    Thread-safe.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._connection: Connection[Any, Any] | None = None
        self._unanswered = 0
        self._metrics: list[Metric] = []
        self._earlier_metrics: list[Metric] = []

    def connect(self, connection: Connection[Any, Any]) -> None:
        """Switch to a new child process."""
        with self._lock:
            self._connection = connection
            self._unanswered = 0

    def disconnect(self) -> None:
        """Disconnect from a child that has ended. Keep its counters, so that totals never fall."""
        with self._lock:
            if self._connection is None:
                return

            with suppress(EOFError, OSError):
                while self._connection.poll():  # Read the metrics that it sent before exiting.
                    self._metrics, _ = self._connection.recv()
            self._connection.close()
            self._connection = None

            self._earlier_metrics = add_up(only_cumulative(self._earlier_metrics + self._metrics))
            self._metrics = []

    def collect(self) -> list[Metric]:
        """Return the child's user metrics, or the last known ones if it doesn't answer."""
        with self._lock:
            self._ask()
            return self._earlier_metrics + self._metrics

    def read_stack(self) -> str:
        """Return the handler's current stack, or an empty string if the child doesn't answer."""
        with self._lock:
            return self._ask()

    def announce_shutdown(self) -> None:
        """Make `is_shutting_down` return True in the child."""
        with self._lock, suppress(OSError):
            if self._connection:
                self._connection.send(SHUTDOWN)

    def _ask(self) -> str:
        if self._connection is None:
            return ""

        stack = ""
        deadline = monotonic() + ANSWER_SECONDS
        with suppress(EOFError, OSError):
            if self._unanswered < MAX_UNANSWERED:
                self._connection.send(None)
                self._unanswered += 1

            while self._unanswered and self._connection.poll(max(0, deadline - monotonic())):
                self._metrics, stack = self._connection.recv()
                self._unanswered -= 1
        return stack


class Responder:
    """The child's end. `locate` returns the current stack of its handler."""

    def __init__(
        self, connection: Connection[Any, Any], locate: Callable[[], TracebackType | None]
    ) -> None:
        self._connection = connection
        self._locate = locate
        self._lock = Lock()

    def run(self) -> None:
        """Answer until the worker is gone."""
        with suppress(EOFError, OSError):
            while True:
                if self._connection.recv() == SHUTDOWN:
                    begin_shutdown()
                else:
                    self._respond()

    def close(self) -> None:
        """Send the final metrics, and no more stacks.

        Formatting a stack imports modules, and an import in a daemon thread can deadlock the exit.
        """
        self._locate = lambda: None
        self._respond()

    def _respond(self) -> None:
        """Send the metrics and the stack."""
        with self._lock, suppress(OSError):
            self._connection.send((self._collect(), "".join(traceback.format_tb(self._locate()))))

    def _collect(self) -> list[Metric]:
        try:
            return add_up(REGISTRY.collect())  # Plain copies, which the worker can unpickle.
        except Exception:  # A user's collector is broken.
            return []
