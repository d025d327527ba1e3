"""Runs a worker as a process, and watches its log."""

import json
import os
import signal
import urllib.error
import urllib.request
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from threading import Condition, Thread
from time import monotonic
from typing import Any

from prometheus_client.parser import text_string_to_metric_families

from tests.support import program, system_calls

WORKERS = program.WORKERS
TIMEOUT_SECONDS = 120.0
"""How long to wait for an expected event before the test fails."""
POLL_INTERVAL = 0.05

Line = dict[str, Any]


class WorkerProcess:
    """A worker process and its parsed log.

    `variables` are named without the MQ_ prefix. `network` is the path of a network namespace to
    run in.
    """

    def __init__(
        self,
        command: str,
        variables: dict[str, Any],
        network: Path | None = None,
        **environment: str,
    ) -> None:
        settings = {f"MQ_{name.upper()}": value for name, value in variables.items()}
        given = program.environment(**environment, **settings)
        self._process, [self._output] = program.start(command.split(), given, network=network)
        self.lines: list[Line] = []
        self.handled: Counter[str] = Counter()
        """How often a consumer handled each id."""
        self.marked: Counter[str] = Counter()
        """How often each id was handled with `Message.repeated` set."""
        self.reached: dict[str, int] = {}
        """The highest sequence number that a consumer has handled, by producer instance."""
        self._network = network
        self._news = Condition()
        self._reader = Thread(target=self._read, daemon=True)
        self._reader.start()

    def wait_for(self, event: str, **fields: Any) -> Line:
        """Wait until an event with these fields was logged, and return its line."""
        return self.until(lambda: self.find(event, **fields), f"{event} {fields}")[0]

    def until[Found](
        self, look: Callable[[], Found], what: str, within_s: float = TIMEOUT_SECONDS
    ) -> Found:
        """Wait until `look` finds something, and return it."""
        deadline = monotonic() + within_s
        while monotonic() < deadline:
            with self._news:
                if found := look():
                    return found
                self._news.wait(POLL_INTERVAL)
        raise AssertionError(f"no {what} in {within_s} s; the last lines: {self.lines[-5:]}")

    def find(self, event: str, **fields: Any) -> list[Line]:
        """Return the lines of an event with these fields."""
        wanted = {"event": event, **fields}
        return [line for line in self.lines if wanted == {name: line.get(name) for name in wanted}]

    @property
    def confirmed(self) -> set[str]:
        """The ids of a producer's confirmed messages."""
        lines = self.find("confirmed")
        if not lines:
            return set()
        return {f"{lines[-1]['instance']}-{n}" for n in range(1, lines[-1]["through"] + 1)}

    def ask(self, path: str) -> tuple[int, str]:
        """Return the status and body that the health server gives."""
        port = self.wait_for("listening")["port"]
        if self._network is None:
            return ask(port, path)
        # Joining a network namespace affects only the calling thread, so use a temporary one.
        with ThreadPoolExecutor(1, initializer=partial(system_calls.join, self._network)) as inside:
            return inside.submit(ask, port, path).result()

    def metric(
        self, name: str, *, of: str = "workers", queue: str | None = None, **labels: str
    ) -> float:
        """Return a metric's value, summed over handlers, or 0 if no sample has these labels yet."""
        families = text_string_to_metric_families(self.ask("/metrics")[1])
        free = {"queue", "handler"} - labels.keys()
        by_queue: defaultdict[str | None, float] = defaultdict(float)
        for sample in (sample for family in families for sample in family.samples):
            own = {key: value for key, value in sample.labels.items() if key not in free}
            if sample.name == f"{of}_{name}" and own == labels:
                by_queue[sample.labels.get("queue")] += sample.value

        found = [value for key, value in by_queue.items() if queue in (None, key)]
        assert found or labels, f"there is no metric {name}"
        return found[-1] if found else 0.0

    @property
    def sent(self) -> int:
        """How many messages a producer has published, each counted once."""
        return int(self.metric("published_total") - self.metric("republished_total"))

    def stop(self) -> int:
        """Send SIGTERM, as Kubernetes does, and return the exit code."""
        self.signal(signal.SIGTERM)
        return self.exit_code()

    def signal(self, number: int) -> None:
        """Send it a signal."""
        if not self.ended:
            os.kill(self._process.pid or 0, number)

    def exit_code(self) -> int:
        """Wait until the process has exited and its log is read, and return the exit code."""
        self._process.join(TIMEOUT_SECONDS)
        assert self._process.exitcode is not None, f"it has not ended; its lines: {self.lines[-5:]}"
        self._reader.join(TIMEOUT_SECONDS)
        return self._process.exitcode

    @property
    def ended(self) -> bool:
        """True if the process has exited, for any reason."""
        return self._process.exitcode is not None

    def end(self) -> None:
        """Kill the process, and close its output."""
        self._process.kill()
        self.exit_code()
        self._output.close()

    def _read(self) -> None:
        for line in self._output:
            try:
                entry = json.loads(line)
            except ValueError:
                entry = {"event": "not JSON", "line": line.rstrip("\n")}
            with self._news:
                self.lines.append(entry)
                if entry.get("event") == "handled" and "ranges" in entry:
                    self._enter(entry)
                self._news.notify_all()

    def _enter(self, entry: Line) -> None:
        self.handled.update(ids(entry["ranges"]))
        self.marked.update(ids(entry["marked"]))
        for instance, runs in entry["ranges"].items():
            highest = max(last for _, last in runs)
            self.reached[instance] = max(highest, self.reached.get(instance, 0))


def ids(ranges: Mapping[str, list[list[int]]]) -> Iterator[str]:
    """Expand the `[first, last]` ranges of an audit line into message ids."""
    for instance, runs in ranges.items():
        for first, last in runs:
            yield from (f"{instance}-{n}" for n in range(first, last + 1))


def ask(port: int, path: str) -> tuple[int, str]:
    """Return the status and body that a server on this machine gives."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}") as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as answer:
        with answer:
            return answer.code, answer.read().decode()
