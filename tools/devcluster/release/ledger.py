"""Checks that every confirmed message was handled or dead-lettered.

It reads the release's logs, in which workers with `audit: true` write lines like these:

    {"event": "confirmed", "instance": "5f0c...", "through": 120}
    {"event": "handled", "ranges": {"5f0c...": [[1, 117], [120, 120]]}, "marked": {}}
    {"event": "dead_lettered", "ranges": {"5f0c...": [[118, 118]]}}

The first means that the broker confirmed messages 1 to 120 of that producer process. Consumers
write the others before they acknowledge or reject a message. `marked` has the messages that
arrived flagged as possible duplicates.
"""

import json
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any

from devcluster.release.helm import Target
from devcluster.release.logs import Line, follower

SHOWN_LOST = 10
POLL_SECONDS = 0.5


@dataclass(frozen=True)
class Result:
    """Message counts, and the ids of lost messages in `lost_ranges`.

    `unmarked_duplicates` counts the duplicates that a handler couldn't tell from a first delivery.
    `cut` names the logs that could not be read to the end, which may explain a loss.
    """

    confirmed: int
    handled: int
    duplicates: int
    dead_lettered: int = 0
    unmarked_duplicates: int = 0
    lost_ranges: list[str] = field(default_factory=list)
    cut: list[str] = field(default_factory=list)

    @property
    def lost(self) -> int:
        """How many messages were confirmed, but neither handled nor dead-lettered."""
        return self.confirmed - self.handled - self.dead_lettered

    def lost_lines(self) -> list[str]:
        """Return the first SHOWN_LOST ranges of lost ids, and a count of the rest."""
        hidden = len(self.lost_ranges) - SHOWN_LOST
        if hidden <= 0:
            return self.lost_ranges[:]
        return [*self.lost_ranges[:SHOWN_LOST], f"and {hidden} more ranges"]


@dataclass
class _ProducerRecord:
    """The messages of one producer process. Only numbers above `base` and up to `through` count."""

    base: int | None = None
    through: int = 0
    handled: Counter[int] = field(default_factory=Counter)
    dead_lettered: Counter[int] = field(default_factory=Counter)
    marked: Counter[int] = field(default_factory=Counter)

    def handled_after_base(self) -> int:
        """Count the distinct handled messages with a number above `base`."""
        earlier = sum(number in self.handled for number in range(1, (self.base or 0) + 1))
        return len(self.handled) - earlier

    def unmarked_duplicates(self) -> int:
        """Count the repeated deliveries that were not marked as possible duplicates."""
        return sum(count - 1 for count in (self.handled - self.marked).values())


class Ledger:
    """Counts messages from audit lines. Record each line once, in any order. Thread-safe."""

    def __init__(self) -> None:
        self._producers: defaultdict[str, _ProducerRecord] = defaultdict(_ProducerRecord)
        self._cut: set[str] = set()
        self._lock = threading.Lock()

    def record(self, line: Line) -> None:
        """Count the messages in an audit line, or note a log that was cut off. Ignore other lines.

        Messages confirmed before the logs were followed don't count: the consumers that handled
        them may be gone.
        """
        with self._lock:
            if line.cut and not line.source.endswith(("/broker", "/producer")):
                self._cut.add(line.source)
            self._count(line)

    def confirmed(self) -> int:
        """Return how many messages are confirmed so far."""
        with self._lock:
            return sum(
                producer.through - (producer.base or 0) for producer in self._producers.values()
            )

    def handled(self) -> int:
        """Count the distinct messages handled so far, even if their confirm isn't logged yet."""
        with self._lock:
            return sum(producer.handled_after_base() for producer in self._producers.values())

    def settle(self, timeout_s: float = 60) -> Result:
        """Wait until every message confirmed so far is handled, and return the counts.

        Give up only after `timeout_s` seconds without progress. On a busy machine, consumers and
        their logs can be minutes behind without losing anything.
        """
        with self._lock:
            through = {instance: producer.through for instance, producer in self._producers.items()}

        deadline = time.monotonic() + timeout_s
        result = self._result(through)
        while result.lost and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
            missing_before = result.lost
            result = self._result(through)
            if result.lost < missing_before:
                deadline = time.monotonic() + timeout_s
        return result

    def _count(self, line: Line) -> None:
        if '"event"' not in line.text:
            return
        try:
            entry: Any = json.loads(line.text)
        except json.JSONDecodeError:
            return

        match entry:
            case {"event": "confirmed", "instance": str(instance), "through": int(through)}:
                if line.early:
                    return
                producer = self._producers[instance]
                if producer.base is None:
                    producer.base = 0 if line.whole else through
                producer.through = max(producer.through, through)
            case {"event": "handled", "ranges": dict(by_instance)}:
                for producer, numbers in self._expand(by_instance):
                    producer.handled.update(numbers)
                for producer, numbers in self._expand(entry.get("marked", {})):
                    producer.marked.update(numbers)
            case {"event": "dead_lettered", "ranges": dict(by_instance)}:
                for producer, numbers in self._expand(by_instance):
                    producer.dead_lettered.update(numbers)

    def _expand(self, by_instance: Mapping[str, Any]) -> Iterator[tuple[_ProducerRecord, range]]:
        for instance, ranges in by_instance.items():
            for first, last in ranges:
                yield self._producers[instance], range(first, last + 1)

    def _result(self, through: Mapping[str, int]) -> Result:
        """Count each producer's messages up to its number in `through`."""
        confirmed = handled = duplicates = dead_lettered = unmarked = 0
        lost_ranges: list[str] = []
        with self._lock:
            for instance, last in through.items():
                producer = self._producers[instance]
                expected = range((producer.base or 0) + 1, last + 1)
                missing = [number for number in expected if number not in producer.handled]
                lost = [number for number in missing if number not in producer.dead_lettered]

                unique = len(expected) - len(missing)
                confirmed += len(expected)
                handled += unique
                duplicates += sum(producer.handled[number] for number in expected) - unique
                dead_lettered += len(missing) - len(lost)
                unmarked += producer.unmarked_duplicates()
                lost_ranges += _ranges(instance, lost)
            cut = sorted(self._cut)
        return Result(confirmed, handled, duplicates, dead_lettered, unmarked, lost_ranges, cut)


@contextmanager
def auditing(target: Target) -> Iterator[Ledger]:
    """Keep a ledger of a release's messages while the block runs."""
    ledger = Ledger()
    with follower(target, ledger.record):
        yield ledger


def format_result(result: Result) -> str:
    """Format the counts in one line, followed by the ids of any lost messages."""
    counts = [f"{result.confirmed:,} confirmed", f"{result.handled:,} handled"]
    if result.dead_lettered:
        counts.append(f"{result.dead_lettered:,} dead-lettered")
    counts.append(f"{result.duplicates:,} duplicates")
    if not result.lost:
        return f"Messages: {', '.join(counts)}, 0 lost"

    lines = [f"Messages: {', '.join(counts)}, {result.lost:,} never handled:"]
    lines += [f"  {line}" for line in result.lost_lines()]
    if result.cut:
        lines.append(f"They may be in logs that ended early: {', '.join(result.cut)}")
    else:
        lines.append("They are lost, or wait in a queue; check that a consumer reads each queue.")
    return "\n".join(lines)


def _ranges(instance: str, numbers: Sequence[int]) -> Iterator[str]:
    """Yield message ids, merging consecutive ones into ranges."""
    # Within a range, number minus index is constant.
    for _, group in groupby(enumerate(numbers), key=lambda pair: pair[1] - pair[0]):
        consecutive = [number for _, number in group]
        first, last = consecutive[0], consecutive[-1]
        yield f"{instance}-{first}" if first == last else f"{instance}-{first} to -{last}"
