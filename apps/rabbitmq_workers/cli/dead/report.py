"""What dead letters say about their failures: plain data for --json, and lines for people."""

import base64
import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import datetime
from functools import partial
from typing import Any

from rabbitmq_workers import headers
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.delays import find_owner
from rabbitmq_workers.headers import read_count, read_text
from rabbitmq_workers.message import Message
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.telemetry import logs

UNKNOWN = "unknown"
EXPLANATIONS = {
    "delivery_limit": "This message may crash its consumers, which kept losing or returning it."
    " Look for its id in the `isolating` lines of the workers' logs."
}
"""An explanation of each reason for which RabbitMQ dead-letters a message."""

Row = dict[str, Any]
MAX_MESSAGE_CHARACTERS = 60
"""How much of an exception's message a table shows."""
MAX_BODY_CHARACTERS = 10_000
"""How much of a body or traceback `show` prints. --json has all of it."""
HIDDEN = (*headers.CAUSE, *headers.COUNTS, *headers.DEATHS)
"""Headers that `show` doesn't list, since its other fields already report the failure."""


@dataclass(frozen=True)
class DeadLetter:
    """A failure, as a worker or the broker recorded it. Fields that aren't known are None."""

    id: str | None
    type: str
    """The exception's type; RabbitMQ's reason, such as delivery_limit or expired; or UNKNOWN."""
    queue: str | None
    """The queue in which the message failed."""
    time: datetime | None
    attempts: int | None
    redrives: int
    message_type: str | None = None
    handler: str | None = None
    message: str | None = None
    location: str | None = None
    worker: str | None = None
    traceback: str | None = None
    exchange: str | None = None
    """The exchange that the message was first published to, with `routing_key`."""
    routing_key: str | None = None

    @property
    def cause(self) -> str:
        """The type and place, such as KeyError@orders.py:12."""
        return f"{self.type}@{self.location}" if self.location else self.type

    def has_cause(self, cause: str) -> bool:
        """Return True if `cause` is this letter's cause, its type, or its type without a module."""
        return cause in (self.cause, self.type, self.type.rpartition(".")[2])

    @classmethod
    def from_message(cls, message: Message) -> DeadLetter:
        """Read the failure from the headers, tolerating any value that a publisher has set."""
        table = message.headers
        redrives = read_count(table, headers.REDRIVES)
        create = partial(cls, id=message.id, message_type=message.type, redrives=redrives)

        # Workers remove x-death from their copies. So if it is present, the broker dead-lettered
        # the message, and any headers about an exception are outdated or forged.
        if death := _last_death(table):
            reason = read_text(death, "reason") or UNKNOWN
            return create(
                type=reason,
                queue=read_text(death, "queue"),
                time=_time(death.get("time")),
                attempts=None,
                message=EXPLANATIONS.get(reason),
                exchange=read_text(death, "exchange"),
                routing_key=_first_text(death.get("routing-keys")),
            )

        return create(
            type=read_text(table, headers.EXCEPTION_TYPE) or UNKNOWN,
            queue=read_text(table, headers.FAILED_QUEUE),
            time=_time(table.get(headers.FAILED_AT)),
            attempts=read_count(table, headers.ATTEMPTS) or None,
            handler=read_text(table, headers.FAILED_HANDLER) or None,
            message=read_text(table, headers.EXCEPTION_MESSAGE),
            location=read_text(table, headers.EXCEPTION_LOCATION),
            worker=read_text(table, headers.FAILED_BY),
            traceback=read_text(table, headers.EXCEPTION_STACKTRACE),
            exchange=read_text(table, headers.ORIGINAL_EXCHANGE),
            routing_key=read_text(table, headers.ORIGINAL_ROUTING_KEY),
        )


def _last_death(table: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the newest entry of x-death, which comes first (RabbitMQ's docs: dlx, "Effects").

    An entry from a delay queue is ignored. It only shows that a handler of dead letters has retried
    the message.
    """
    match table.get(headers.DEATH):
        case [dict(death), *_] if not find_owner(read_text(death, "queue") or ""):
            return death
    return {}


def _first_text(value: object) -> str | None:
    match value:
        case [str(text), *_]:
            return text
    return None


def _time(value: object) -> datetime | None:
    return value if isinstance(value, datetime) else None


def group(letters: Iterable[DeadLetter]) -> list[Row]:
    """Return a row per cause and handler, the most frequent first."""
    groups: dict[tuple[str, str | None], Row] = {}
    for letter in letters:
        key = letter.cause, letter.handler
        if key not in groups:
            groups[key] = {
                "cause": letter.cause,
                "count": 0,
                "handler": letter.handler,
                "first": None,
                "last": None,
                "message": letter.message,
            }

        row = groups[key]
        row["count"] += 1
        if letter.time is not None:
            row["first"] = min(row["first"] or letter.time, letter.time)
            row["last"] = max(row["last"] or letter.time, letter.time)
    return sorted(groups.values(), key=lambda row: -row["count"])


def without_traceback(letter: DeadLetter) -> Row:
    """Return a letter's fields and its cause, for `list --each`."""
    row = asdict(letter) | {"cause": letter.cause}
    del row["traceback"]
    return row


def contents(message: Message) -> Row:
    """Return a message's own headers and its body, as text or else as Base64."""
    visible = {name: value for name, value in message.headers.items() if name not in HIDDEN}
    row: Row = {"content_type": message.content_type, "headers": _with_text_keys(visible)}
    try:
        return row | {"body": message.body.decode()}
    except UnicodeDecodeError:
        return row | {"body_base64": base64.b64encode(message.body).decode()}


def cause_table(groups: list[Row]) -> list[str]:
    """Return the lines of `list`."""
    return _table(groups, ("cause", "count", "handler", "first", "last", "message"))


def letter_table(letters: list[Row]) -> list[str]:
    """Return the lines of `list --each`."""
    columns = ("id", "cause", "handler", "attempts", "time", "redrives", "queue", "message")
    return _table(letters, columns)


def detail_lines(details: Row) -> list[str]:
    """Return the lines of `show`."""
    blocks = ("traceback", "body", "body_base64")
    fields = [(name, value) for name, value in details.items() if name not in (*blocks, "headers")]
    fields += details["headers"].items()
    rows = [(name, _text(value)) for name, value in fields if value not in (None, "")]
    lines = list(terminal.table(rows))

    for name in blocks:
        if text := details.get(name):
            lines += ["", f"{name}:"]
            lines += [f"  {line}" for line in text[:MAX_BODY_CHARACTERS].splitlines()]
            if len(text) > MAX_BODY_CHARACTERS:
                rest = len(text) - MAX_BODY_CHARACTERS
                lines.append(f"  ... To see the other {rest} characters, add --json.")
    return lines


def plural(count: int) -> str:
    """Return "1 dead letter" or "2 dead letters"."""
    return f"{count} dead letter{'' if count == 1 else 's'}"


def print_result(document: Row, lines: list[str], problems: list[str], *, as_json: bool) -> Exit:
    """Print the document or the lines, with the problems, and return the exit code."""
    if as_json:
        print(json.dumps(document | {"problems": problems}, default=_to_json))
    else:
        print(*map(logs.printable, [*lines, *problems]), sep="\n")
    return Exit.FAILED if problems else Exit.DRAINED


def _to_json(value: object) -> str:
    """Convert what JSON has no type for."""
    return value.isoformat() if isinstance(value, datetime) else str(value)


def _table(rows: list[Row], columns: tuple[str, ...]) -> list[str]:
    if not rows:
        return []

    cells = [[name.upper() for name in columns]]
    for row in rows:
        message = row["message"] or ""
        if len(message) > MAX_MESSAGE_CHARACTERS:
            message = message[: MAX_MESSAGE_CHARACTERS - 3] + "..."

        shortened = row | {"message": message}
        cells.append([_text(shortened[name]) for name in columns])
    return list(terminal.table(cells))


def _text(value: object) -> str:
    if isinstance(value, datetime):
        return f"{value:%Y-%m-%dT%H:%M:%SZ}"
    return "-" if value is None else str(value)


def _with_text_keys(value: Any) -> Any:
    """Convert all keys to str: pika leaves names that aren't UTF-8 as bytes, which JSON refuses."""
    if isinstance(value, dict):
        return {str(name): _with_text_keys(item) for name, item in value.items()}
    if isinstance(value, list):
        return [_with_text_keys(item) for item in value]
    return value
