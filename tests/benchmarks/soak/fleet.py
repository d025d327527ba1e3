"""Workers that are replaced when they end, and the books of all there ever were."""

from __future__ import annotations

import signal
from collections import Counter
from dataclasses import dataclass, field
from time import monotonic, sleep
from typing import Any

from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import WorkerProcess

SHORT_TIMEOUTS = {"reconnect_wait": 1, "heartbeat": 2, "connect_timeout": 2, "confirm_timeout": 5}
"""Variables of workers that find out soon what is wrong."""
DRAIN_TIMEOUT_S = 120.0
"""Time for what is on its way when the faults are over."""
POLL_S = 0.5


@dataclass
class Fleet:
    """Producers and consumers; those of `gone` were killed or told to stop."""

    harness: WorkerHarness
    url: str
    settings: dict[str, Any]
    rate: int
    """Messages a second of each producer."""
    alive: dict[str, list[WorkerProcess]] = field(
        default_factory=lambda: {"produce": [], "run": []}
    )
    gone: dict[str, list[WorkerProcess]] = field(default_factory=lambda: {"produce": [], "run": []})
    bad_exit_codes: list[int] = field(default_factory=list)
    """Exit codes, other than 0, of workers that were told to stop."""

    def start(self, count: int) -> None:
        """Start so many of each role."""
        for role in self.alive:
            for _ in range(count):
                self.add(role)

    def add(self, role: str) -> None:
        """Start one more."""
        given: dict[str, Any] = {
            **self.settings,
            "url": self.url,
            "rate": self.rate,
            "concurrency": 4,
        }
        self.alive[role].append(self.harness.start(role, **given))

    def kill(self, role: str, number: int) -> None:
        """Kill one at once, and start another in its place."""
        self._end(role, number, signal.SIGKILL)
        self.add(role)

    def stop(self, role: str, number: int) -> None:
        """Tell one to stop, and start another when it has."""
        code = self._end(role, number, signal.SIGTERM)
        if code:
            self.bad_exit_codes.append(code)
        self.add(role)

    def finish(self) -> None:
        """Stop the producers, wait until all is handled, and stop the consumers."""
        while self.alive["produce"]:
            if code := self._end("produce", 0, signal.SIGTERM):
                self.bad_exit_codes.append(code)
        deadline = monotonic() + DRAIN_TIMEOUT_S
        while self.lost() and monotonic() < deadline:
            sleep(POLL_S)
        while self.alive["run"]:
            if code := self._end("run", 0, signal.SIGTERM):
                self.bad_exit_codes.append(code)

    def confirmed(self) -> set[str]:
        """Return the ids of all that was confirmed."""
        return {id_ for each in self._all("produce") for id_ in each.confirmed}

    def handled(self) -> Counter[str]:
        """Return how often each id was handled."""
        return sum((each.handled.copy() for each in self._all("run")), Counter())

    def lost(self) -> set[str]:
        """Return what was confirmed and not handled."""
        return self.confirmed() - self.handled().keys()

    def figures(self) -> dict[str, int]:
        """Return what it all came to, in messages."""
        confirmed, handled = self.confirmed(), self.handled()
        marked = sum((each.marked for each in self._all("run")), Counter())
        return {
            "sent": len(confirmed | handled.keys()),
            "confirmed": len(confirmed),
            "handled": len(handled),
            "lost": len(confirmed - handled.keys()),
            "disconnects": sum(
                len(each.find("disconnected")) for role in self.alive for each in self._all(role)
            ),
            "duplicates": handled.total() - len(handled),
            "unmarked_duplicates": sum(
                max(0, count - marked[id_] - 1) for id_, count in handled.items()
            ),
        }

    def _all(self, role: str) -> list[WorkerProcess]:
        return self.alive[role] + self.gone[role]

    def _end(self, role: str, number: int, how: int) -> int:
        worker = self.alive[role].pop(number)
        self.gone[role].append(worker)
        if how == signal.SIGTERM:
            worker.wait_for("connected")  # before, it may not be listening to signals yet
        worker.signal(how)
        return worker.exit_code()
