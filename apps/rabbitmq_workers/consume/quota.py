"""MQ_COUNT and MQ_IDLE_EXIT, which end a whole process. No queue is left while others run."""

from __future__ import annotations

from threading import Lock
from time import monotonic

from rabbitmq_workers.settings import ConsumerSettings


class Quota:
    """How much a process may still do. All of its consumers share one, each from its own thread."""

    def __init__(self, settings: ConsumerSettings) -> None:
        self.is_used_up = False
        self._count = settings.count
        self._idle_exit = settings.idle_exit
        self._lock = Lock()
        self._handled: dict[str, int] = {}
        self._claimed: dict[str, int] = {}
        """By queue: the messages that were handled, are with handlers, or are about to be."""
        self._busy_at = monotonic()

    def claim(self, queue: str, handled: int, running: int, wanted: int) -> int:
        """Note a queue's progress, and return how many of `wanted` more messages it may start."""
        if not self._count:
            return wanted

        with self._lock:
            self._handled[queue] = handled
            if sum(self._handled.values()) >= self._count:
                self.is_used_up = True

            self._claimed[queue] = handled + running
            granted = max(0, min(wanted, self._count - sum(self._claimed.values())))
            self._claimed[queue] += granted
            return granted

    def note_activity(self, busy_at: float) -> None:
        """Note when a queue last had work."""
        if self._idle_exit is None:
            return

        with self._lock:
            self._busy_at = max(self._busy_at, busy_at)
            if monotonic() - self._busy_at >= self._idle_exit:
                self.is_used_up = True
