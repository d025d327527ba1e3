"""The soak test's worker processes, and the message counts of both running and ended ones."""

import signal
from collections import Counter
from dataclasses import dataclass, field
from time import monotonic, sleep
from typing import Any

from rabbitmq_workers.runtime.shutdown import Exit
from tests.support.harness import WorkerHarness
from tests.support.worker_process import WorkerProcess

SHORT_TIMEOUTS = {"reconnect_wait": 1, "heartbeat": 2, "connect_timeout": 2, "confirm_timeout": 5}
"""Worker settings that detect a broken connection within seconds."""
DRAIN_TIMEOUT_S = 120.0
"""How long the consumers get to handle the remaining messages after the last fault."""
POLL_S = 0.5


@dataclass
class Fleet:
    """The producers and consumers, by role: "produce" or "run".

    A worker that is killed or stopped moves from `alive` to `gone`, and a new one replaces it.
    """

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
        """Start `count` producers and `count` consumers."""
        for role in self.alive:
            for _ in range(count):
                self.add(role)

    def add(self, role: str) -> None:
        """Start one more worker of a role."""
        given: dict[str, Any] = {
            **self.settings,
            "url": self.url,
            "rate": self.rate,
            "hint_kind": "Deployment",
            "concurrency": 4,
            "handler": "trial:upload_now_and_then",
        }
        self.alive[role].append(self.harness.start(role, **given))

    def kill(self, role: str, number: int) -> None:
        """Send SIGKILL to a worker, and start a replacement."""
        self._end(role, number, signal.SIGKILL)
        self.add(role)

    def stop(self, role: str, number: int) -> None:
        """Send SIGTERM to a worker, wait until it exits, and start a replacement."""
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
        """Return the IDs of all confirmed messages."""
        return {id_ for each in self._all("produce") for id_ in each.confirmed}

    def handled(self) -> Counter[str]:
        """Return how often each id was handled."""
        return sum((each.handled.copy() for each in self._all("run")), Counter())

    def lost(self) -> set[str]:
        """Return the IDs of the messages that were confirmed but not handled."""
        return self.confirmed() - self.handled().keys()

    def figures(self) -> dict[str, int]:
        """Return the final counts of messages and disconnects."""
        confirmed, handled = self.confirmed(), self.handled()
        marked = sum((each.marked for each in self._all("run")), Counter())
        return {
            "sent": len(confirmed | handled.keys()),
            "confirmed": len(confirmed),
            "handled": len(handled),
            "lost": len(confirmed - handled.keys()),
            "failed_attempts": sum(len(each.find("failed")) for each in self._all("run")),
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
            worker.wait_for("connected")  # Before that, SIGTERM may have no handler yet.
        worker.signal(how)

        code = worker.exit_code()
        # A producer may be stopped before it has reconnected after the previous fault.
        is_expected = code == Exit.UNDRAINED and worker.find("unsent")
        return 0 if is_expected else code
