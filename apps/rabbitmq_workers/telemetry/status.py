"""The state behind the liveness and readiness probes."""

from __future__ import annotations

from collections.abc import Mapping
from time import monotonic

LIVE_WITHIN = 10.0
"""Seconds without a tick of the I/O loop before liveness fails."""


class Status:
    """The state of one queue's worker. Only the I/O thread writes it."""

    def __init__(self) -> None:
        self.ticked_at = monotonic()
        self.connected = False
        self.blocked = False
        self.draining = False
        self.has_ended = False
        self.not_ready_reason: str | None = None
        """Any other reason why messages don't flow."""

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart. Broker outages never count."""
        silent_seconds = monotonic() - self.ticked_at
        if silent_seconds > LIVE_WITHIN:
            return f"the I/O loop has not run for {silent_seconds:.0f} s"
        return None

    @property
    def unready(self) -> str | None:
        """Why messages can't flow, or None."""
        if self.draining:
            return "draining"
        if not self.connected:
            return "not connected"
        if self.blocked:
            return "blocked by the broker"
        return self.not_ready_reason


class ProcessStatus:
    """The state of all queues of a process. Each reason names its queue if there are several."""

    def __init__(self, by_queue: Mapping[str, Status]) -> None:
        self._by_queue = by_queue

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart, or None."""
        return self._join({queue: status.stuck for queue, status in self._running.items()})

    @property
    def unready(self) -> str | None:
        """Why messages can't flow on every queue, or None."""
        reasons = {queue: status.unready for queue, status in self._running.items()}
        return self._join(reasons) if reasons else "draining"

    @property
    def _running(self) -> dict[str, Status]:
        return {queue: status for queue, status in self._by_queue.items() if not status.has_ended}

    def _join(self, reasons: Mapping[str, str | None]) -> str | None:
        if len(self._by_queue) == 1:
            return next(iter(reasons.values()), None)

        lines = [f"queue {queue!r}: {reason}" for queue, reason in reasons.items() if reason]
        return "; ".join(lines) or None
