"""The actions of `workers dead`. Each one's docstring is its help."""

import argparse
import json
import os
import sys
from collections import Counter
from collections.abc import Callable, Hashable, Iterator
from dataclasses import asdict
from datetime import UTC, datetime, timedelta
from math import inf
from typing import Any

from pika import spec

from rabbitmq_workers import headers
from rabbitmq_workers.amqp.link import Received
from rabbitmq_workers.amqp.properties import copy_for_new_attempt
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dead import report
from rabbitmq_workers.cli.dead.report import UNKNOWN, DeadLetter
from rabbitmq_workers.cli.dead.scan import Scan, fingerprint
from rabbitmq_workers.message import LONGEST_SHORT_STRING, Message, Outgoing
from rabbitmq_workers.runtime.shutdown import Drain, Exit

Batch = list[tuple[Received, DeadLetter]]
Letters = Iterator[tuple[Received, DeadLetter]]


class LetterReader:
    """Selects dead letters in one pass over their queue, and collects the problems to report."""

    def __init__(self, scan: Scan, arguments: argparse.Namespace, drain: Drain) -> None:
        self.scan = scan
        self.arguments = arguments
        self.drain = drain
        self.skipped: Counter[str] = Counter()
        self.missing_ids = set(self.arguments.id)
        self._now = datetime.now(UTC)

    def batches(self, select: bool = True) -> Iterator[Batch]:
        """Yield the selected letters in batches.

        After a stop signal it yields no more, but reads on until the scan can requeue the letters
        in their order.
        """
        for batch in self.scan.batches():
            if self.drain.requested:
                self.scan.wanted = 0
                continue

            letters = [
                (received, DeadLetter.from_message(Message.delivered(*received)))
                for received in batch
            ]
            self.missing_ids -= {letter.id for _, letter in letters}
            if select:
                letters = [pair for pair in letters if self._is_selected(*pair)]
            yield letters

    def letters(self, select: bool = True) -> Letters:
        """Like `batches`, one by one."""
        for batch in self.batches(select):
            yield from batch

    @property
    def has_read_all(self) -> bool:
        """True if the pass has seen every letter that was in the queue when the pass began."""
        return self.scan.seen == self.scan.total

    def problems(self) -> list[str]:
        """Return a line for each thing that was left undone."""
        skipped = sorted(self.skipped.items())
        lines = [f"Skipped {report.plural(count)}. {why}" for why, count in skipped]
        if count := self.scan.not_returned:
            lines.append(
                f"{report.plural(count)} did not return to the queue. The warning `not_returned`"
                " says why."
            )

        if self.drain.requested:
            lines.append("The command was stopped early. Run it again to continue.")
        elif self.scan.unread:
            lines.append(
                f"{report.plural(self.scan.unread)} could not be read, because of an expiry or"
                " another reader. Run the command again."
            )
        elif self.has_read_all:
            lines += [f"No dead letter has the id {each}." for each in sorted(self.missing_ids)]
        return lines

    def finish(self, result: dict[str, Any], lines: list[str]) -> Exit:
        """Print the result and the problems, and return the exit code."""
        document = {"queue": self.scan.queue, **result}
        return report.print_result(document, lines, self.problems(), as_json=self.arguments.json)

    def _is_selected(self, received: Received, letter: DeadLetter) -> bool:
        ids, causes = self.arguments.id, self.arguments.cause
        if ids and letter.id not in ids:
            return False
        if causes and not any(map(letter.has_cause, causes)):
            return False
        if self.arguments.handler and letter.handler not in self.arguments.handler:
            return False
        if not all(_contains(received.body, text) for text in self.arguments.body):
            return False
        return self._has_selected_age(letter)

    def _has_selected_age(self, letter: DeadLetter) -> bool:
        minimum, maximum = self.arguments.older_than, self.arguments.newer_than
        if minimum is None and maximum is None:
            return True
        if letter.time is None:
            return False

        age = self._now - letter.time
        return (minimum or timedelta.min) <= age <= (maximum or timedelta.max)


def _contains(body: bytes, text: str) -> bool:
    r"""Find the text as it was typed, or as JSON may escape it, such as \u00fc for ü."""
    escaped = "".join(char if char.isascii() else json.dumps(char).strip('"') for char in text)
    return os.fsencode(text) in body or escaped.encode() in body


Action = Callable[[Callable[[], LetterReader]], Exit]
"""An action takes a function that starts a pass over the queue, since `purge` needs two passes."""


def list_letters(start_reading: Callable[[], LetterReader]) -> Exit:
    """Count the dead letters by cause."""
    reader = start_reading()
    return reader.finish(*count_letters(reader))


def count_letters(reader: LetterReader) -> tuple[report.Row, list[str]]:
    """Read a queue for `list`, and return the result as data and as lines."""
    if reader.arguments.each:
        letters = [report.without_traceback(letter) for _, letter in reader.letters()]
        count = len(letters)
        result = {"letters": letters}
        lines = report.letter_table(letters)
    else:
        groups = report.group(letter for _, letter in reader.letters())
        count = sum(group["count"] for group in groups)
        result = {"causes": groups}
        lines = report.cause_table(groups)

    summary = f"{report.plural(count)} in {reader.scan.queue}"
    if reader.drain.requested or not reader.has_read_all:
        summary = f"at least {summary}"
    return {"count": count, **result}, [*lines, summary]


def show(start_reading: Callable[[], LetterReader]) -> Exit:
    """Print the first selected dead letter, with its body and traceback."""
    reader = start_reading()
    reader.scan.wanted = 1
    first = None
    for pair in reader.letters():  # Don't break: the scan requeues the letters at its end.
        first = first or pair
        reader.scan.wanted = 0

    if first is None:
        reader.finish({}, [f"{reader.scan.queue} has no matching dead letter."])
        return Exit.FAILED

    received, letter = first
    details = asdict(letter) | report.contents(Message.delivered(*received))
    return reader.finish({"letter": details}, report.detail_lines(details))


def redrive(start_reading: Callable[[], LetterReader]) -> Exit:
    """Send dead letters back to the queues that they failed in, with fresh retries."""
    reader = start_reading()
    reader.scan.wanted = reader.arguments.limit or inf
    moved: Counter[str] = Counter()
    for batch in reader.batches():
        while batch and reader.scan.wanted and not reader.drain.requested:
            size = int(min(len(batch), reader.scan.wanted))
            targets = _move(reader, batch[:size])
            del batch[:size]
            moved.update(targets)
            reader.scan.wanted -= len(targets)

    summary = f"moved {moved.total()} from {reader.scan.queue}"
    if moved:
        summary += ": " + ", ".join(f"{count} to {queue}" for queue, count in sorted(moved.items()))
    elif reader.scan.seen and not reader.problems():
        summary += ". No dead letter matches. To see them all, run `workers dead list QUEUE`."
    return reader.finish({"moved": moved}, [summary])


def _move(reader: LetterReader, letters: Batch) -> list[str]:
    """Redrive letters, or count them as skipped. Returns the target queue of each moved letter."""
    copies = []
    for received, letter in letters:
        if copy := _copy(reader, received, letter):
            copies.append((received, copy))
    errors = reader.scan.publish([copy for _, copy in copies])

    targets = []
    for (received, copy), error in zip(copies, errors, strict=True):
        if error is None:
            reader.scan.remove(received)
            targets.append(copy.routing_key)
        else:
            reader.skipped[str(error)] += 1
    return targets


def _copy(reader: LetterReader, received: Received, letter: DeadLetter) -> Publication | None:
    """Return the copy to publish for a redrive, or count the letter as skipped and return None."""
    target = reader.arguments.to or letter.queue
    if not target or len(target.encode()) > LONGEST_SHORT_STRING:
        reader.skipped["The original queue is unknown. Choose a target with --to."] += 1
        return None
    if target == reader.scan.queue:
        reader.skipped[f"{target} is the dead-letter queue. Choose another target with --to."] += 1
        return None

    # Keep the message's original route, not its route to the dead-letter queue.
    origin = spec.Basic.Deliver(exchange=letter.exchange, routing_key=letter.routing_key)
    copy = copy_for_new_attempt(origin, received.properties.encoded)
    copy.drop_headers(*headers.CAUSE)
    copy.set_header(headers.REDRIVES, letter.redrives + 1)
    copy.set_header(headers.REPUBLISHED, True)
    if copy.size > reader.scan.largest_properties:
        reason = "The headers are too large to copy. Read the body with `workers dead show --json`."
        reader.skipped[reason] += 1
        return None
    return Publication(Outgoing(received.body, copy), target)


def purge(start_reading: Callable[[], LetterReader]) -> Exit:
    """Delete dead letters for good, after asking you to confirm."""
    reader = start_reading()
    letters: Letters = (
        (received, letter) for received, letter in reader.letters() if _has_failed(reader, letter)
    )

    if not reader.arguments.yes:
        confirmed = _ask(reader, letters)
        if confirmed is None:
            hint = "" if os.isatty(0) else " To purge without a terminal to answer in, add --yes."
            print(f"Nothing was purged.{hint}", file=sys.stderr)
            return Exit.FAILED
        if confirmed:  # The first pass requeued the letters before asking, so read them again.
            skipped = reader.skipped
            reader = start_reading()
            reader.skipped = skipped
            letters = _find_again(reader, confirmed)

    purged = 0
    for received, _ in letters:
        reader.scan.remove(received)
        purged += 1
    return reader.finish({"purged": purged}, [f"purged {purged} from {reader.scan.queue}"])


def _has_failed(reader: LetterReader, letter: DeadLetter) -> bool:
    """Return True if a message may be purged, or else count it as skipped.

    A message without a recorded failure may be no dead letter at all. With --exact, an expired
    message may be a retry back from a delay queue. Only --id or --cause can select these.
    """
    if reader.arguments.id or reader.arguments.cause:
        return True
    if reader.arguments.exact and letter.type in (UNKNOWN, "expired"):
        reason = (
            f"No failure is recorded, so these may be live messages. If {reader.scan.queue} holds"
            " only dead letters, select them by their cause, such as expired. To see how, run"
            " `workers dead purge --help`."
        )
        reader.skipped[reason] += 1
        return False
    if letter.type == UNKNOWN:
        reader.skipped[f"No failure is recorded. To purge these too, pass --cause {UNKNOWN}."] += 1
        return False
    return True


def _ask(reader: LetterReader, letters: Letters) -> Counter[Hashable] | None:
    """Show the letters by cause. Returns their fingerprints, or None if the user declines."""
    fingerprints: Counter[Hashable] = Counter()

    def remember() -> Iterator[DeadLetter]:
        for received, letter in letters:
            fingerprints[fingerprint(received)] += 1
            yield letter

    groups = report.group(remember())
    if reader.drain.requested:
        return None
    if groups and not _confirm(reader, groups, fingerprints.total()):
        return None
    return fingerprints


def _find_again(reader: LetterReader, fingerprints: Counter[Hashable]) -> Letters:
    """Yield exactly the letters that the user confirmed. The filters might select others by now."""
    for received, letter in reader.letters(select=False):
        key = fingerprint(received)
        if fingerprints[key]:
            fingerprints[key] -= 1
            yield received, letter


def _confirm(reader: LetterReader, groups: list[dict[str, Any]], count: int) -> bool:
    print(*report.cause_table(groups), sep="\n", file=sys.stderr)
    question = f"Delete {report.plural(count)} from {reader.scan.queue}? [y/N] "
    return terminal.confirm(question, reader.scan.link, lambda: reader.drain.requested)
