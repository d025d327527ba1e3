"""Reads the dead letters that the command line selects."""

from __future__ import annotations

import argparse
import json
import os
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

from rabbitmq_workers.amqp.link import Received
from rabbitmq_workers.cli.dead import report
from rabbitmq_workers.cli.dead.letter import DeadLetter
from rabbitmq_workers.cli.dead.scan import Scan
from rabbitmq_workers.message import Message
from rabbitmq_workers.runtime.shutdown import Drain, Exit

Batch = list[tuple[Received, DeadLetter]]
Letters = Iterator[tuple[Received, DeadLetter]]


class LetterReader:
    """One pass over a dead-letter queue, and what it could not do."""

    def __init__(self, scan: Scan, arguments: argparse.Namespace, drain: Drain) -> None:
        self.scan = scan
        self.arguments = arguments
        self.drain = drain
        self.skipped: Counter[str] = Counter()
        self.missing_ids = set(self.arguments.id)
        self._now = datetime.now(UTC)

    def batches(self, select: bool = True) -> Iterator[Batch]:
        """Yield the selected letters. After a signal, only read on to keep the order."""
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
        """True if the pass has seen every letter that the queue had at its start."""
        return self.scan.seen == self.scan.total

    def problems(self) -> list[str]:
        """Return a line for each thing that was left undone."""
        lines = [f"skipped {count}: {why}" for why, count in sorted(self.skipped.items())]
        if self.scan.not_returned:
            lines.append(f"{self.scan.not_returned} were given back but are gone; see the warning")

        if self.drain.requested:
            lines.append("stopped early; run it again to continue")
        elif self.scan.unread:
            why = "they expired, or another reader has them; run it again"
            lines.append(f"{self.scan.unread} could not be read: {why}")
        elif self.has_read_all:
            lines += [f"no message has the id {missing}" for missing in sorted(self.missing_ids)]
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
    return os.fsencode(text) in body or _escape_non_ascii(text).encode() in body


def _escape_non_ascii(text: str) -> str:
    return "".join(char if char.isascii() else json.dumps(char).strip('"') for char in text)
