"""Decides when a worker with a stuck handler may restart."""

from __future__ import annotations

import logging
from collections.abc import Mapping

from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.telemetry import logs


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
        """Take the next step, if a handler is stuck. Call this periodically."""
        if not self.stuck_queues:
            return

        for queue in self.stuck_queues:
            runner = self._runners[queue]
            if not (self.is_due or self._drain.requested):
                self.is_due = True
                logs.event("restarting", logging.WARNING, queue=queue, detail=runner.problem)
            runner.is_retiring = True

        slow = {queue: runner for queue, runner in self._runners.items() if runner.has_long_job}
        for queue, runner in slow.items():
            if self.is_due and not runner.is_retiring:
                detail = "the restart waits for this queue's running handlers"
                logs.event("restart_postponed", logging.WARNING, queue=queue, detail=detail)
            runner.is_retiring = True
        if slow:
            return

        for runner in self._runners.values():
            runner.is_retiring = True
        if not any(runner.has_live_job for runner in self._runners.values()):
            self._drain.request()
