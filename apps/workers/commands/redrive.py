"""The `workers redrive` command, which moves dead letters back to their queues."""

from __future__ import annotations

import argparse
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from queue import Empty, SimpleQueue
from time import sleep, time
from typing import Any

from pika import BasicProperties, spec
from pika.adapters.thread_safe_connection import Channel
from pika.exceptions import AMQPError

from workers.amqp.faults import Fault, judge
from workers.amqp.session import connect
from workers.commands import terminal
from workers.consume.consumer import LINGER
from workers.consume.retry import RETRIES, reset_properties
from workers.settings import ConfigError, load_settings
from workers.shutdown import Drain, Exit

REDRIVES = "x-redrives"
"""Header: how often `workers redrive` has moved the message back."""


@dataclass(frozen=True)
class DeadLetter:
    """A message's history, read from RabbitMQ's headers (docs: dlx, "Effects")."""

    id: str | bytes | None
    reason: str | None
    """Why it was last dead-lettered: rejected, expired, maxlen or delivery_limit."""
    deaths: int
    died_at: float | None
    """When it was last dead-lettered, as a Unix timestamp."""
    queue: str | None
    """The original queue: the first to dead-letter it, or the last if it used a retry queue."""
    exchange: str
    """The original exchange. Empty for the default exchange, and after retries."""
    routing_key: str
    redrives: int

    @classmethod
    def of(cls, properties: BasicProperties) -> DeadLetter:
        """Parse a message's properties. Reason and queue are None if it was never dead-lettered."""
        headers: Mapping[str, Any] = properties.headers or {}
        # The newest entry comes first. Publishers can set this header to anything.
        deaths: Any = headers.get("x-death")
        listed = deaths if isinstance(deaths, list) else []
        known = [each for each in listed if isinstance(each, Mapping)]
        last, first = (known[0], known[-1]) if known else ({}, {})
        origin = _text(headers.get("x-first-death-queue")) or _text(first.get("queue"))
        keys = first.get("routing-keys") or [""]
        return cls(
            id=properties.message_id,
            reason=_text(last.get("reason")) or _text(headers.get("x-last-death-reason")),
            deaths=sum(_number(each.get("count")) for each in known),
            died_at=_seconds(last.get("time")),
            queue=_text(last.get("queue")) if RETRIES in headers else origin,
            exchange=str(first.get("exchange") or ""),
            routing_key=str(keys[0]),
            redrives=_number(headers.get(REDRIVES)),
        )


def _text(value: object) -> str | None:
    return value if isinstance(value, str) else None


def _number(value: object) -> int:
    return value if isinstance(value, int) else 0


def _seconds(value: object) -> float | None:
    if not isinstance(value, datetime):
        return None
    return (value if value.tzinfo else value.replace(tzinfo=UTC)).timestamp()


class Redrive:
    """Republishes each dead letter, and acknowledges it once the copy is confirmed.

    Skipped messages stay unacknowledged until the end, then are requeued in order. Since RabbitMQ
    4.3, those nacks don't count as failures. Messages that arrive during the run are ignored, so
    one that fails again can't cause a loop.
    """

    def __init__(self, plan: argparse.Namespace, confirm_timeout: float) -> None:
        self.moved: Counter[str] = Counter()
        """How many messages went to each queue."""
        self.left: Counter[str] = Counter()
        """How many could not be moved, by reason."""
        self.rows: list[tuple[DeadLetter, str | None]] = []
        """A dry run's messages and their targets, in queue order."""
        self.found: set[str | bytes | None] = set()
        """The ids of the matching messages seen so far."""
        self.complete = False
        """Whether the run finished without interruption."""
        self._plan = plan
        self._confirm_timeout = confirm_timeout
        self._answers: SimpleQueue[object] = SimpleQueue()

    def run(self, channel: Channel, drain: Drain) -> None:
        """Move the messages now in the queue, unless stopped. Propagates pika's errors."""
        channel.add_on_return_callback(lambda _, method, *__: self._answers.put(method))
        channel.confirm_delivery(lambda frame: self._answers.put(frame.method))
        remaining = None
        while remaining != 0 and not self._is_enough and not drain.requested:
            method, properties, body = channel.basic_get(self._plan.source)
            if method is None:
                break
            remaining = (method.message_count + 1 if remaining is None else remaining) - 1
            letter = DeadLetter.of(properties)
            if not self._plan.id or letter.id in self._plan.id:
                self.found.add(letter.id)
                self._move(channel, method.delivery_tag, letter, properties, body)
        self.complete = not drain.requested
        # Tag 0 means every unacknowledged message on this channel.
        channel.basic_nack(0, multiple=True, requeue=True)
        sleep(LINGER)

    @property
    def _is_enough(self) -> bool:
        taken = self.moved.total() + len(self.rows)
        return bool(self._plan.limit) and taken >= self._plan.limit

    def _move(
        self, channel: Channel, tag: int, letter: DeadLetter, properties: Any, body: bytes
    ) -> None:
        most = self._plan.max_redrives
        is_parked = most is not None and letter.redrives >= most
        target = self._plan.parking if is_parked else self._plan.to or letter.queue
        if self._plan.dry_run:
            self.rows.append((letter, target))
        if target is None:
            self.left["original queue unknown; choose a target with --to"] += 1
        elif not self._plan.dry_run:
            more = {REDRIVES: letter.redrives + 1}
            copied = reset_properties(properties, more, letter.exchange, letter.routing_key)
            channel.basic_publish("", target, body, copied, mandatory=True)
            answer = self._answers.get(timeout=self._confirm_timeout)
            if isinstance(answer, spec.Basic.Return):
                self._answers.get(timeout=self._confirm_timeout)  # Discard the ack that follows.
                self.left[f"there is no queue {target!r}"] += 1
            elif isinstance(answer, spec.Basic.Nack):
                self.left[f"queue {target!r} is full or unavailable"] += 1
            else:
                channel.basic_ack(tag)
                self.moved[target] += 1


HEADINGS = ("ID", "REASON", "DEATHS", "AGE", "REDRIVES", "TARGET")
UNITS = ((86400, "d"), (3600, "h"), (60, "m"), (1, "s"))
NOTHING = "-"


def redrive(arguments: argparse.Namespace) -> Exit:
    """Move dead letters back to their original queues, or to another queue.

    Each message leaves FROM only after its copy is confirmed. The copy has no x-death headers,
    and its x-redrives header is incremented. Uses the MQ_ variables except MQ_QUEUE. Exits with 1 if
    some messages could not be moved.
    """
    if arguments.to == arguments.source:
        raise ConfigError(f"--to {arguments.to}: this is the source queue; choose another")
    if (arguments.max_redrives is None) != (arguments.parking is None):
        raise ConfigError("--max-redrives and --parking must be used together")
    settings = load_settings(queue=arguments.source)
    terminal.log_to_stderr(settings)
    job = Redrive(arguments, settings.confirm_timeout)
    drain = Drain(settings.shutdown_timeout)
    drain.listen()
    fault = None
    try:
        with connect(settings) as connection:
            job.run(connection.channel(), drain)
    except Empty:
        fault = Fault("confirm_timeout", f"no confirm in {settings.confirm_timeout:g} s")
    except (AMQPError, OSError) as error:
        fault = judge(error)
    sys.stdout.writelines(f"{line}\n" for line in _report(job, arguments))
    if fault:
        return terminal.fail(fault)
    done = job.complete and not job.left and job.found >= set(arguments.id)
    return Exit.DRAINED if done else Exit.FAILED


def _report(job: Redrive, plan: argparse.Namespace) -> Iterator[str]:
    """Yield the report: what moved, why some messages stayed, and which ids were not found."""
    if plan.dry_run:
        yield from terminal.table([HEADINGS, *(_cells(*row) for row in job.rows)])
        count = sum(target is not None for _, target in job.rows)
        yield f"would move {count} from {plan.source}"
    else:
        where = ", ".join(f"{count} to {queue}" for queue, count in sorted(job.moved.items()))
        yield f"moved {job.moved.total()} from {plan.source}{where and f': {where}'}"
    for why, count in sorted(job.left.items()):
        yield f"skipped {count}: {why}"
    if not job.complete:
        yield "stopped early; run it again to continue"
        return
    for each in sorted(set(plan.id) - job.found):
        yield f"no message has the id {each}"


def _cells(letter: DeadLetter, target: str | None) -> tuple[str, ...]:
    age = None if letter.died_at is None else _age(time() - letter.died_at)
    cells = (letter.id, letter.reason, str(letter.deaths), age, str(letter.redrives), target)
    return tuple(str(cell or NOTHING) for cell in cells)


def _age(seconds: float) -> str:
    """Format an age in its largest unit, rounded down: 3d, 5h, 12m, 7s."""
    whole = max(0, int(seconds))
    size, unit = next((each for each in UNITS if whole >= each[0]), UNITS[-1])
    return f"{whole // size}{unit}"


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the command's arguments."""
    command.add_argument("source", metavar="FROM", help="the dead-letter queue")
    command.add_argument(
        "--to", metavar="QUEUE", help="the target; default: each message's original queue"
    )
    command.add_argument(
        "--limit",
        metavar="N",
        type=terminal.positive(int),
        default=0,
        help="move at most N messages; default: all",
    )
    command.add_argument(
        "--id", metavar="ID", nargs="+", default=[], help="move only the messages with these ids"
    )
    command.add_argument(
        "--max-redrives",
        metavar="N",
        type=terminal.positive(int),
        help="send messages that were already redriven N times to --parking",
    )
    command.add_argument("--parking", metavar="QUEUE", help="the queue for those messages")
    command.add_argument(
        "--dry-run", action="store_true", help="show what would be moved and change nothing"
    )
