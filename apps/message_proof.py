"""Check that every confirmed message was handled or dead-lettered.

`chartproof up` runs this script as the chart's `prove` command (docs/engines.md). It reads the
release's logs, in which workers with `audit: true` write lines like these:

    {"event": "confirmed", "instance": "5f0c...", "through": 120}
    {"event": "handled", "ranges": {"5f0c...": [[1, 117], [120, 120]]}}
    {"event": "dead_lettered", "ranges": {"5f0c...": [[118, 118]]}}

The first means that the broker confirmed messages 1 to 120 of that producer process. Consumers
write the others before they acknowledge or reject a message.
"""

import json
import os
import signal
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from pathlib import Path
from typing import Any

SHOWN_LOST = 20
FLOW_S = 10
POLL_S = 0.5


@dataclass(frozen=True)
class Result:
    """Message counts, and the ids of lost messages in `lost_runs`.

    `cut` names the logs that could not be read to the end, which may explain a loss.
    """

    confirmed: int
    handled: int
    duplicates: int
    dead_lettered: int = 0
    lost_runs: Sequence[str] = ()
    cut: Sequence[str] = ()

    @property
    def lost(self) -> int:
        """How many messages were confirmed, but neither handled nor dead-lettered."""
        return self.confirmed - self.handled - self.dead_lettered

    @property
    def proven(self) -> bool:
        """Whether messages flowed and none was lost."""
        return self.confirmed > 0 and self.lost == 0

    def lost_lines(self) -> list[str]:
        """Return the first SHOWN_LOST ranges of lost ids, and a count of the rest."""
        more = len(self.lost_runs) - SHOWN_LOST
        shown = list(self.lost_runs[:SHOWN_LOST])
        return shown if more <= 0 else [*shown, f"and {more} more runs"]


@dataclass
class _Account:
    """One producer process. Its messages after `base` and up to `through` count."""

    base: int | None = None
    through: int = 0
    handled: Counter[int] = field(default_factory=Counter)
    dead_lettered: Counter[int] = field(default_factory=Counter)


class Ledger:
    """Collects audit lines in any order, each exactly once."""

    def __init__(self) -> None:
        self._accounts: defaultdict[str, _Account] = defaultdict(_Account)

    def read(self, line: str, *, whole: bool, early: bool = False) -> None:
        """Count one log line, unless it is not an audit line.

        `whole` means that the log is known from its start, and `early` that the line predates the
        recording. Messages confirmed before the recording don't count: the consumers that handled
        them may be gone.
        """
        if '"event"' not in line:
            return
        try:
            entry: Any = json.loads(line)
        except json.JSONDecodeError:
            return
        match entry:
            case {"event": "confirmed", "instance": str(instance), "through": int(through)}:
                if early:
                    return
                account = self._accounts[instance]
                if account.base is None:
                    account.base = 0 if whole else through
                account.through = max(account.through, through)
            case {"event": "handled" | "dead_lettered" as event, "ranges": dict(by_instance)}:
                for instance, ranges in by_instance.items():
                    account = self._accounts[instance]
                    noted = account.handled if event == "handled" else account.dead_lettered
                    for first, last in ranges:
                        noted.update(range(first, last + 1))

    def through(self) -> dict[str, int]:
        """Return the last confirmed sequence of each producer process."""
        return {instance: account.through for instance, account in self._accounts.items()}

    def confirmed(self) -> int:
        """Return how many messages are confirmed so far."""
        return sum(account.through - (account.base or 0) for account in self._accounts.values())

    def result(self, through: Mapping[str, int]) -> Result:
        """Count the messages up to an earlier result of `through()`."""
        confirmed = handled = duplicates = dead_lettered = 0
        lost_runs: list[str] = []
        for instance, last in through.items():
            account = self._accounts[instance]
            expected = range((account.base or 0) + 1, last + 1)
            missing = [number for number in expected if number not in account.handled]
            lost = [number for number in missing if number not in account.dead_lettered]
            unique = len(expected) - len(missing)
            confirmed += len(expected)
            handled += unique
            duplicates += sum(account.handled[number] for number in expected) - unique
            dead_lettered += len(missing) - len(lost)
            lost_runs += _runs(instance, lost)
        return Result(confirmed, handled, duplicates, dead_lettered, lost_runs)


def _runs(instance: str, numbers: Sequence[int]) -> Iterator[str]:
    """Yield message ids, merging consecutive ones into ranges."""
    # Within a range, number minus index is constant.
    for _, run in groupby(enumerate(numbers), key=lambda placed: placed[1] - placed[0]):
        (_, first), *others = run
        yield f"{instance}-{first} to -{others[-1][1]}" if others else f"{instance}-{first}"


class Proof:
    """A ledger that keeps up with the growing log file that chartproof records."""

    def __init__(self, logs: Path) -> None:
        self._logs = logs
        self._offset = 0
        self._ledger = Ledger()
        self._cut: set[str] = set()

    def confirmed(self) -> int:
        """Return the number of messages confirmed so far."""
        self._read()
        return self._ledger.confirmed()

    def settle(self, timeout_s: float = 60) -> Result:
        """Wait for the messages confirmed so far, until none is handled for `timeout_s` seconds.

        On a busy machine, consumers and their logs can be minutes behind without losing anything.
        """
        self._read()
        through = self._ledger.through()
        deadline = time.monotonic() + timeout_s
        result = self._ledger.result(through)
        while result.lost and time.monotonic() < deadline:
            time.sleep(POLL_S)
            self._read()
            missing, result = result.lost, self._ledger.result(through)
            if result.lost < missing:
                deadline = time.monotonic() + timeout_s
        return replace(result, cut=sorted(self._cut))

    def _read(self) -> None:
        with self._logs.open("rb") as file:
            file.seek(self._offset)
            for text in file:
                if not text.endswith(b"\n"):
                    return  # still being written
                self._offset += len(text)
                line = json.loads(text)
                self._ledger.read(line["text"], whole=line["whole"], early=line["early"])
                if line["cut"] and not line["source"].endswith(("/broker", "/producer")):
                    self._cut.add(line["source"])


def verdict(result: Result) -> str:
    """Summarize a result in one line."""
    if result.confirmed == 0:
        return "nothing proven: no message was confirmed while watching"
    messages = f"{result.confirmed:,} confirmed messages"
    if result.lost and result.cut:
        logs = ", ".join(result.cut)
        return f"not proven: {result.lost:,} of {messages} may be in incomplete logs: {logs}"
    if result.lost:
        return f"{result.lost:,} of {messages} were never handled"
    if result.dead_lettered:
        messages += f", but {result.dead_lettered:,} were dead-lettered"
    return f"proven: lost 0 of {messages}"


def report(result: Result) -> str:
    """Format the counts, the lost messages and the verdict."""
    counts = {
        "confirmed by the producers": result.confirmed,
        "handled by the consumers": result.handled,
        "duplicates": result.duplicates,
    }
    if result.dead_lettered:
        counts["dead-lettered by the consumers"] = result.dead_lettered
    counts["lost"] = result.lost
    left, right = max(map(len, counts)), len(f"{max(counts.values()):,}")
    rows = [f"{name:{left}}  {count:{right},}" for name, count in counts.items()]
    lost = [f"  lost: {line}" for line in result.lost_lines()]
    return "\n".join([*rows, *lost, verdict(result)])


def main() -> int:
    """Watch messages flow for FLOW_S seconds, print the report and return the exit code."""
    if "CHARTPROOF_LOGS" not in os.environ:
        print("CHARTPROOF_LOGS is not set; run: chartproof up chart", file=sys.stderr)
        return 2
    proof = Proof(Path(os.environ["CHARTPROOF_LOGS"]))
    for _ in range(FLOW_S):
        time.sleep(1)
        print(f"{proof.confirmed():,} messages confirmed", file=sys.stderr)
    result = proof.settle()
    print(report(result))
    return 0 if result.proven else 1


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # no traceback on Ctrl-C
    sys.exit(main())
