"""The worker's log: one line per event, on standard output."""

from __future__ import annotations

import json
import logging
import sys
from datetime import UTC, datetime
from io import TextIOWrapper
from typing import Any, TextIO

from workers.message import Message
from workers.tracing import current_trace

NAME = "workers"
_handler: logging.Handler | None = None
_output: TextIO | None = None
"""The log's stream; None for the current sys.stdout."""


def event(
    name: str,
    /,
    level: int = logging.INFO,
    error: BaseException | None = None,
    **fields: Any,
) -> None:
    """Log an event, with a traceback for `error`. A worker bypasses the user's logging config."""
    if _handler is None:
        logging.getLogger(NAME).log(level, name, exc_info=error, extra={"fields": fields})
    elif level >= _handler.level:
        trace = (type(error), error, error.__traceback__) if error else None
        record = logging.LogRecord(NAME, level, "", 0, name, None, trace)
        vars(record)["fields"] = fields
        _handler.handle(record)


def about(message: Message) -> dict[str, Any]:
    """Return the log fields that identify a message."""
    context = message.trace
    return {"id": message.id, **(context.fields if context else {})}


def text(error: BaseException) -> str:
    """Return an exception's message, even if its `__str__` raises."""
    try:
        return str(error)
    except BaseException as worse:
        return f"(its text raises {type(worse).__name__})"


def set_up(level: str, form: str, stream: TextIO | None = None) -> None:
    """Send all logs to `stream`, by default standard output, in `json` or `human` format."""
    global _handler, _output
    _output = stream or sys.stdout
    if isinstance(_output, TextIOWrapper):
        # Don't lose unencodable lines, or what a handler printed before a kill.
        _output.reconfigure(errors="backslashreplace", line_buffering=True)
    _handler = logging.StreamHandler(_output)
    _handler.setLevel(level.upper())
    _handler.setFormatter(JsonFormatter() if form == "json" else HumanFormatter())
    logging.basicConfig(level=level.upper(), handlers=[_handler], force=True)
    # We already log pika's errors as events, so its own lines would only add noise.
    logging.getLogger("pika").setLevel("INFO" if level == "debug" else "CRITICAL")


def _fields(record: logging.LogRecord) -> dict[str, Any]:
    # This runs in the thread that logs, so the current trace is the right one.
    context = current_trace()
    given = getattr(record, "fields", {})
    fields: dict[str, Any] = {
        **(context.fields if context else {}),
        **(given if isinstance(given, dict) else {"fields": given}),
    }
    if record.name != NAME:
        fields["logger"] = record.name
    return fields


class JsonFormatter(logging.Formatter):
    """Formats a record as one JSON object, including any traceback."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line."""
        line = {
            "time": datetime.fromtimestamp(record.created, UTC).isoformat(),
            "level": record.levelname.lower(),
            "event": record.getMessage(),
            **_fields(record),
        }
        if record.exc_info:
            line["traceback"] = self.formatException(record.exc_info)
        return json.dumps(line, default=str, ensure_ascii=False)


class HumanFormatter(logging.Formatter):
    """Formats a record for reading in a terminal."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line, and the traceback below it."""
        clock = self.formatTime(record, "%H:%M:%S")
        fields = "".join(f"  {name}={value}" for name, value in _fields(record).items())
        line = printable(f"{clock} {record.levelname.lower():7} {record.getMessage()}{fields}")
        if record.exc_info:
            trace = self.formatException(record.exc_info).splitlines()
            line += "".join(f"\n  {printable(each)}" for each in trace)
        return line


def printable(text: str) -> str:
    """Escape line breaks and control characters in untrusted text."""
    return "".join(each if each.isprintable() else repr(each)[1:-1] for each in text)


def audit(name: str, **fields: Any) -> None:
    """Write a line for MQ_AUDIT, as JSON in every log format."""
    # Bypass logging, which swallows write errors. If this fails, the ack must not be sent.
    output = _output or sys.stdout
    output.write(json.dumps({"event": name, **fields}) + "\n")
    output.flush()
