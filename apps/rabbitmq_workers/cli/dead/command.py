"""The `workers dead` command: list, show, redrive and purge dead letters."""

from __future__ import annotations

import argparse
import json
import re
import sys
from collections import Counter
from collections.abc import Callable, Hashable, Iterator
from contextlib import closing
from dataclasses import asdict
from datetime import UTC, datetime, timedelta
from math import inf
from typing import Any

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers import headers
from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.encoding import LONGEST_SHORT_STRING
from rabbitmq_workers.amqp.link import Link, LinkError, Received, open_link
from rabbitmq_workers.amqp.properties import copy_for_new_attempt, keep_raw_properties
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dead import report
from rabbitmq_workers.cli.dead.letter import UNKNOWN, DeadLetter
from rabbitmq_workers.cli.scan import Scan, fingerprint
from rabbitmq_workers.consume.queue_check import DEAD_LETTER_KEY
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.message import Message, Outgoing
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import NO_QUEUE, load_settings, reload_secrets
from rabbitmq_workers.telemetry import logs

SUFFIX = ".dead"
ANOTHER_QUEUE = "If the dead letters are in another queue, name that one and add --exact"
UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
SECOND_LOOK_SECONDS = 0.1
"""A classic queue doesn't show another scan for the moment in which that settles a batch."""

Selected = list[tuple[Received, DeadLetter]]
Letters = Iterator[tuple[Received, DeadLetter]]


class UnreadableQueueError(WorkersError):
    """Reading the queue would harm it, or give a wrong count."""


class Run:
    """One pass over a dead-letter queue, and what it could not do."""

    def __init__(self, scan: Scan, arguments: argparse.Namespace, drain: Drain) -> None:
        self.scan = scan
        self.arguments = arguments
        self.drain = drain
        self.skipped: Counter[str] = Counter()
        self._missing_ids = set(self.arguments.id)
        self._now = datetime.now(UTC)

    def batches(self, select: bool = True) -> Iterator[Selected]:
        """Yield the selected letters. After a signal, only read on to keep the order."""
        for batch in self.scan.batches():
            if self.drain.requested:
                self.scan.wanted = 0
                continue
            letters = [(each, DeadLetter.of(Message.delivered(*each))) for each in batch]
            self._missing_ids -= {letter.id for _, letter in letters}
            yield [each for each in letters if not select or self._selects(each[1])]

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
            return [*lines, "stopped early; run it again to continue"]
        if self.scan.unread:
            why = "they expired, or another reader has them; run it again"
            return [*lines, f"{self.scan.unread} could not be read: {why}"]
        if not self.has_read_all:
            return lines
        return lines + [f"no message has the id {each}" for each in sorted(self._missing_ids)]

    def finish(self, result: dict[str, Any], lines: list[str]) -> Exit:
        """Print the result and the problems, and return the exit code."""
        problems = self.problems()
        if self.arguments.json:
            document = {"queue": self.scan.queue, **result, "problems": problems}
            print(json.dumps(document, default=report.to_json))
        else:
            print(*map(logs.printable, [*lines, *problems]), sep="\n")
        return Exit.FAILED if problems else Exit.DRAINED

    def _selects(self, letter: DeadLetter) -> bool:
        wanted = self.arguments
        if wanted.id and letter.id not in wanted.id:
            return False
        if wanted.cause and not any(map(letter.has_cause, wanted.cause)):
            return False
        if wanted.older_than is None and wanted.newer_than is None:
            return True
        if letter.time is None:
            return False
        age = self._now - letter.time
        return (wanted.older_than or timedelta.min) <= age <= (wanted.newer_than or timedelta.max)


def list_letters(start: Callable[[], Run]) -> Exit:
    """Count the dead letters by cause."""
    run = start()
    if run.arguments.each:
        letters = [report.without_traceback(letter) for _, letter in run.letters()]
        count, result, lines = len(letters), {"letters": letters}, report.letter_table(letters)
    else:
        groups = report.group(letter for _, letter in run.letters())
        count = sum(each["count"] for each in groups)
        result, lines = {"causes": groups}, report.cause_table(groups)
    summary = f"{report.plural(count)} in {run.scan.queue}"
    if run.drain.requested or not run.has_read_all:
        summary = f"at least {summary}"
    return run.finish({"count": count, **result}, [*lines, summary])


def show(start: Callable[[], Run]) -> Exit:
    """Print the first selected dead letter, with its body and traceback."""
    run = start()
    run.scan.wanted = 1
    found = None
    for each in run.letters():
        found = found or each
        run.scan.wanted = 0
    if found is None:
        run.finish({}, [f"no dead letter in {run.scan.queue} matches"])
        return Exit.FAILED
    received, letter = found
    details = asdict(letter) | report.contents(Message.delivered(*received))
    return run.finish({"letter": details}, report.detail_lines(details))


def redrive(start: Callable[[], Run]) -> Exit:
    """Send dead letters back to the queues that they failed in, with all their retries."""
    run = start()
    run.scan.wanted = run.arguments.limit or inf
    moved: Counter[str] = Counter()
    for batch in run.batches():
        while batch and run.scan.wanted and not run.drain.requested:
            size = int(min(len(batch), run.scan.wanted))
            targets = _move(run, batch[:size])
            del batch[:size]
            moved.update(targets)
            run.scan.wanted -= len(targets)

    summary = f"moved {moved.total()} from {run.scan.queue}"
    if moved:
        summary += ": " + ", ".join(f"{count} to {queue}" for queue, count in sorted(moved.items()))
    return run.finish({"moved": moved}, [summary])


def _move(run: Run, letters: Selected) -> list[str]:
    """Move letters or count them as skipped. Returns the target of each that moved."""
    copies = [(received, copy) for received, it in letters if (copy := _copy(run, received, it))]
    errors = run.scan.publish([copy for _, copy in copies])

    targets = []
    for (received, copy), error in zip(copies, errors, strict=True):
        if error is None:
            run.scan.remove(received)
            targets.append(copy.routing_key)
        else:
            run.skipped[str(error)] += 1
    return targets


def _copy(run: Run, received: Received, letter: DeadLetter) -> Publication | None:
    """Return a letter's copy for its target, or count it as skipped."""
    arguments = run.arguments
    is_parked = arguments.max_redrives is not None and letter.redrives >= arguments.max_redrives
    target = arguments.parking if is_parked else arguments.to or letter.queue
    if not target or len(target.encode()) > LONGEST_SHORT_STRING:
        run.skipped["original queue unknown; choose a target with --to"] += 1
        return None
    if target == run.scan.queue:
        run.skipped[f"{target} is the dead-letter queue itself; choose a target with --to"] += 1
        return None
    # The dead-letter exchange is not where the message came from.
    origin = spec.Basic.Deliver(exchange=letter.exchange, routing_key=letter.routing_key)
    copy = copy_for_new_attempt(origin, received.properties.encoded)
    copy.set_header(headers.REDRIVES, letter.redrives + 1)
    copy.set_header(headers.REPUBLISHED, True)
    if copy.size > run.scan.largest_properties:
        run.skipped["the copy's headers would not fit into a frame"] += 1
        return None
    return Publication(Outgoing(received.body, copy), target)


def purge(start: Callable[[], Run]) -> Exit:
    """Delete dead letters, after asking."""
    run = start()
    letters: Letters = (
        (received, letter) for received, letter in run.letters() if _has_failed(run, letter)
    )
    if not run.arguments.yes:
        confirmed = _ask(run, letters)
        if confirmed is None:
            print("nothing was purged", file=sys.stderr)
            return Exit.FAILED
        if confirmed:  # The first pass has given them back, so that the question can wait.
            skipped, run = run.skipped, start()
            run.skipped = skipped
            letters = _find_again(run, confirmed)
    purged = 0
    for received, _ in letters:
        run.scan.remove(received)
        purged += 1
    return run.finish({"purged": purged}, [f"purged {purged} from {run.scan.queue}"])


def _has_failed(run: Run, letter: DeadLetter) -> bool:
    """Spare what a live queue may hold, unless it is named: fresh messages and returned retries."""
    if run.arguments.id or run.arguments.cause:
        return True
    if run.arguments.exact and letter.type in (UNKNOWN, "expired"):
        run.skipped["no failure is recorded, so they may be live messages"] += 1
        return False
    if letter.type == UNKNOWN:
        run.skipped[f"no failure is recorded; select them with --cause {UNKNOWN}"] += 1
        return False
    return True


def _ask(run: Run, letters: Letters) -> Counter[Hashable] | None:
    """Show the letters by cause. Returns their fingerprints, or None if the user declines."""
    fingerprints: Counter[Hashable] = Counter()

    def noted() -> Iterator[DeadLetter]:
        for received, letter in letters:
            fingerprints[fingerprint(received)] += 1
            yield letter

    groups = report.group(noted())
    if run.drain.requested or (groups and not _confirm(run, groups, fingerprints.total())):
        return None
    return fingerprints


def _find_again(run: Run, fingerprints: Counter[Hashable]) -> Letters:
    """Yield the letters that the user has seen, whatever has arrived or aged since."""
    for received, letter in run.letters(select=False):
        if fingerprints[fingerprint(received)]:
            fingerprints[fingerprint(received)] -= 1
            yield received, letter


def _confirm(run: Run, groups: list[dict[str, Any]], count: int) -> bool:
    print(*report.cause_table(groups), sep="\n", file=sys.stderr)
    question = f"Delete {report.plural(count)} from {run.scan.queue}? --yes skips this. [y/N] "
    return terminal.confirm(question, run.scan.link, lambda: run.drain.requested)


def dead(arguments: argparse.Namespace) -> Exit:
    """List, show, redrive or purge dead letters.

    It reads QUEUE.dead. Whatever isn't moved or deleted goes back in its order.
    Exits with 1 if something was skipped, or if another reader is there.
    """
    if (arguments.max_redrives is None) != (arguments.parking is None):
        raise ConfigError("--max-redrives and --parking must be used together")
    queue = _dead_letter_queue(arguments)
    settings = load_settings(queue=NO_QUEUE)
    terminal.log_to_stderr(settings)
    drain = Drain(settings.shutdown_timeout)
    drain.listen()
    try:
        with (
            keep_raw_properties(),
            closing(BackgroundPublisher(lambda: reload_secrets(settings))) as publisher,
            open_link(settings) as link,
        ):
            act: Callable[[Callable[[], Run]], Exit] = arguments.act
            return act(lambda: Run(_scan_alone(link, publisher, queue), arguments, drain))
    except LinkError as error:
        return terminal.fail(error.failure, str(error))
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error), _explain_refusal(error, queue, arguments))
    except UnreadableQueueError as error:
        print(error, file=sys.stderr)
        return Exit.FAILED


def _dead_letter_queue(arguments: argparse.Namespace) -> str:
    name: str = arguments.queue
    if arguments.exact:
        return name
    if len(f"{name}{SUFFIX}".encode()) > LONGEST_SHORT_STRING:
        raise ConfigError(f"{name}{SUFFIX} is too long for a queue's name. {ANOTHER_QUEUE}")
    return f"{name}{SUFFIX}"


def _check_not_auto_delete(link: Link, queue: str) -> None:
    """Raise UnreadableQueueError for such a queue. `inspect_queue` explains the method."""
    try:
        link.call(Channel.queue_declare, queue, durable=True, arguments={DEAD_LETTER_KEY: queue})
    except ChannelClosedByBroker as error:
        if "arg 'auto_delete'" in error.reply_text:
            raise UnreadableQueueError(
                f"{queue} is an auto-delete queue, so reading would delete it with its letters."
                " Read them on the management page"
            ) from None


def _scan_alone(link: Link, publisher: BackgroundPublisher, queue: str) -> Scan:
    """Start a scan. Raises UnreadableQueueError if the queue has another reader."""
    earlier_readers = link.call(Channel.queue_declare, queue, passive=True).consumer_count
    _check_not_auto_delete(link, queue)
    link.sleep(SECOND_LOOK_SECONDS)

    scan = Scan(link, publisher, queue)
    if earlier_readers or scan.other_readers:
        raise UnreadableQueueError(
            f"{queue} has another reader, which may hold letters: a consumer, or a second"
            " `workers dead`. Stop it or let it finish, and run this again"
        )
    return scan


def _explain_refusal(
    error: ChannelClosedByBroker, queue: str, arguments: argparse.Namespace
) -> str | None:
    """Say why QUEUE.dead can't be read. None leaves the broker's own words."""
    reasons = {
        spec.NOT_FOUND: f"{queue} doesn't exist, or its broker is down",
        spec.ACCESS_REFUSED: f"this user may not read {queue}",
    }
    reason = reasons.get(error.reply_code)
    if arguments.exact or reason is None:
        return None
    if arguments.queue.endswith(SUFFIX):
        return f"{reason}. To read {arguments.queue} itself, add --exact"
    return f"{reason}. {ANOTHER_QUEUE}"


def _age(text: str) -> timedelta:
    found = re.fullmatch(r"([1-9]\d{0,7})([smhd])", text)
    if not found:
        raise argparse.ArgumentTypeError(f"{text!r}: expected an age such as 90s, 15m, 2h or 7d")
    return timedelta(seconds=int(found[1]) * UNITS[found[2]])


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the subcommands and their arguments."""
    command.set_defaults(max_redrives=None, parking=None)
    actions = command.add_subparsers(dest="action", required=True, metavar="ACTION")
    listing = _add_action(actions, "list", list_letters)
    listing.add_argument("--each", action="store_true", help="one row per message")
    _add_action(actions, "show", show)
    count, name = terminal.positive(int), terminal.name
    moving = _add_action(actions, "redrive", redrive)
    moving.add_argument("--to", metavar="QUEUE", type=name, help="default: where each one failed")
    moving.add_argument("--limit", metavar="N", type=count, help="move at most N")
    moving.add_argument(
        "--max-redrives", metavar="N", type=count, help="park those that were redriven N times"
    )
    moving.add_argument("--parking", metavar="QUEUE", type=name, help="the queue for those")
    purging = _add_action(actions, "purge", purge)
    purging.add_argument("--yes", action="store_true", help="don't ask")


def _add_action(actions: Any, name: str, act: Callable[..., Exit]) -> argparse.ArgumentParser:
    action: argparse.ArgumentParser = actions.add_parser(
        name, help=act.__doc__, description=act.__doc__
    )
    action.set_defaults(act=act)
    action.add_argument("queue", metavar="QUEUE", type=terminal.name, help="such as orders")
    action.add_argument(
        "--exact", action="store_true", help="QUEUE is the dead-letter queue; don't add .dead"
    )
    action.add_argument(
        "--cause", action="append", help="only this type, or TYPE@file.py:line as `list` shows it"
    )
    action.add_argument("--id", nargs="+", action="extend", default=[], help="only these ids")
    action.add_argument("--older-than", metavar="AGE", type=_age, help="such as 2h or 7d")
    action.add_argument("--newer-than", metavar="AGE", type=_age, help="such as 15m")
    action.add_argument("--json", action="store_true", help="print JSON")
    return action
