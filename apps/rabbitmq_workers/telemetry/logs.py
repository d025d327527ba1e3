"""The worker's log: one line per event, on standard output. Errors also go to Sentry."""

import json
import logging
import sys
from contextlib import nullcontext
from contextvars import ContextVar
from datetime import UTC, datetime
from io import TextIOWrapper
from traceback import format_exception
from typing import Any, TextIO

from opentelemetry.context import Context
from opentelemetry.trace import get_current_span
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from rabbitmq_workers.errors import LifespanError
from rabbitmq_workers.message import Message, text_headers
from rabbitmq_workers.telemetry import sentry
from rabbitmq_workers.telemetry.masking import mask_secrets

NAME = "rabbitmq_workers"
RESERVED_FIELDS = ("time", "level", "event", "logger", "traceback")
RECORD_ATTRIBUTES = {*vars(logging.makeLogRecord({})), "message", "asctime"}
MAX_MESSAGE_LENGTH = 1000
"""Characters of an exception's message to keep."""
MAX_ENTRY_LENGTH = 4000
"""Characters to keep of each entry of a traceback: a frame, a message, or a line of a note."""
MAX_ENTRIES = 200
_handler: logging.Handler | None = None
_output: TextIO | None = None
"""The log's stream; None for the current sys.stdout."""

call_fields: ContextVar[dict[str, Any]] = ContextVar("call_fields")
"""The fields of each line that the handler in this context logs."""


def event(
    name: str,
    /,
    level: int = logging.INFO,
    error: BaseException | None = None,
    traceback: str = "",
    **fields: Any,
) -> None:
    """Log an event to the logger `rabbitmq_workers`, with a traceback for `error`.

    The record has the attributes `event` and `fields`. In a worker, no configuration of `logging`
    can silence it: if no other handler writes it to the console, the worker's own does.
    Secrets in the traceback and in the field `detail` are masked. An ERROR also goes to Sentry.
    A caller that already has `format_traceback(error)` passes it as `traceback`.
    """
    if "detail" in fields and isinstance(fields["detail"], str):
        fields["detail"] = mask_secrets(fields["detail"])

    # Outside a worker, the program's own configuration decides.
    logger = logging.getLogger(NAME)
    is_enabled = level >= _handler.level if _handler else logger.isEnabledFor(level)

    with sentry.reporting(name, error, fields) if level >= logging.ERROR else nullcontext():
        if is_enabled:
            record = _make_record(logger, name, level, error, fields)
            if error is not None:  # Formatters prefer this text to exc_info.
                record.exc_text = traceback or format_traceback(error)
            _write(logger, record)


def _write(logger: logging.Logger, record: logging.LogRecord) -> None:
    if _handler is None:
        logger.handle(record)
        return

    logger.disabled = False  # dictConfig() disables every logger that it doesn't name.
    try:
        logger.handle(record)
        is_written = _reaches_console(logger, record)
    except Exception:  # A broken handler must not stop the worker.
        is_written = False

    if not is_written:
        _handler.handle(record)


def _make_record(
    logger: logging.Logger,
    name: str,
    level: int,
    error: BaseException | None,
    fields: dict[str, Any],
) -> logging.LogRecord:
    """Return a record whose message has the fields too, for formatters other than ours."""
    template = name.replace("%", "%%") + "".join(f"  {field}=%s" for field in fields)
    values = tuple(printable(str(value)) for value in fields.values())
    trace = None if error is None else (type(error), error, error.__traceback__)

    try:
        record = logger.makeRecord(NAME, level, "", 0, template, values, trace)
    except Exception:  # A user's record factory is broken.
        record = logging.LogRecord(NAME, level, "", 0, template, values, trace)

    vars(record).update(event=name, fields=fields)
    return record


def format_traceback(error: BaseException) -> str:
    """Return a traceback without secrets, and with long messages cut; empty if that fails."""
    try:
        entries = format_exception(error)
    except BaseException:  # An exception's attributes can raise anything.
        return ""

    if len(entries) > MAX_ENTRIES:
        half = MAX_ENTRIES // 2
        entries[half:-half] = ["  ..."]
    return "\n".join(mask_secrets(entry.removesuffix("\n"), MAX_ENTRY_LENGTH) for entry in entries)


def _read_traceback(record: logging.LogRecord) -> str:
    if _is_event(record) and record.exc_text:  # That of a user's record isn't masked.
        return record.exc_text

    error = record.exc_info[1] if record.exc_info else None
    return "" if error is None else format_traceback(error)


def _reaches_console(logger: logging.Logger | None, record: logging.LogRecord) -> bool:
    if logger is None or (logger.name == NAME and not logger.filter(record)):
        return False

    for handler in logger.handlers:
        is_console = getattr(handler, "stream", None) in (_output, sys.stdout, sys.stderr)
        if is_console and record.levelno >= handler.level and handler.filter(record):
            return True

    return logger.propagate and _reaches_console(logger.parent, record)


def lifespan_failed(error: LifespanError) -> None:
    """Log a lifespan's failure in one line. The traceback appears only with MQ_LOG_LEVEL=debug."""
    event("lifespan_traceback", logging.DEBUG, error=error.__cause__)
    event("lifespan_failed", logging.ERROR, detail=str(error))


def handler_fields(queue: str, handler: str) -> dict[str, Any]:
    """Return the log fields that identify a handler, or only the queue if there is none."""
    return {"queue": queue, "handler": handler} if handler else {"queue": queue}


def message_fields(message: Message) -> dict[str, Any]:
    """Return the log fields that identify a message."""
    context = TraceContextTextMapPropagator().extract(text_headers(message.headers), Context())
    return {"id": message.id, **_trace_fields(context)}


def _trace_fields(context: Context | None = None) -> dict[str, Any]:
    """Return the log fields of the span in an OpenTelemetry context, by default the current one."""
    span = get_current_span(context).get_span_context()
    if not span.is_valid:
        return {}
    return {"trace_id": f"{span.trace_id:032x}", "span_id": f"{span.span_id:016x}"}


def error_text(error: BaseException) -> str:
    """Return an exception's message, shortened and masked, even if its `__str__` raises."""
    try:
        return mask_secrets(str(error), MAX_MESSAGE_LENGTH)
    except BaseException as second_error:
        return f"(its text raises {type(second_error).__name__})"


def set_up(level: str, log_format: str, stream: TextIO | None = None) -> None:
    """Send all logs to `stream`, by default standard output, in `json` or `human` format."""
    global _handler, _output
    _output = stream or sys.stdout
    if isinstance(_output, TextIOWrapper):
        # Don't lose unencodable lines, or what a handler printed before a kill.
        _output.reconfigure(errors="backslashreplace", line_buffering=True)

    _handler = logging.StreamHandler(_output)
    _handler.setLevel(level.upper())
    _handler.setFormatter(JsonFormatter() if log_format == "json" else HumanFormatter())
    logging.basicConfig(level=level.upper(), handlers=[_handler], force=True)

    # We already log pika's errors as events, so its own lines would only add noise.
    logging.getLogger("pika").setLevel("INFO" if level == "debug" else "CRITICAL")


def current_output() -> TextIO:
    """Return the stream that the log is written to."""
    return _output or sys.stdout


def _is_event(record: logging.LogRecord) -> bool:
    return record.name == NAME and hasattr(record, "event")


def _event_name(record: logging.LogRecord) -> str:
    if _is_event(record):
        return str(vars(record)["event"])
    return mask_secrets(record.getMessage())


def _collect_fields(record: logging.LogRecord) -> dict[str, Any]:
    """Return our event's fields, or for a user's record the call's fields and its `extra`."""
    fields = _trace_fields()  # Formatters run in the thread that logs, which has the span.
    if _is_event(record):
        return fields | dict(vars(record)["fields"])

    fields |= call_fields.get({})
    for name, value in vars(record).items():
        if name not in RECORD_ATTRIBUTES:
            fields[f"extra_{name}" if name in RESERVED_FIELDS else str(name)] = value
    return fields | {"logger": record.name}


class JsonFormatter(logging.Formatter):
    """Formats a record as one JSON object, including any traceback."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line."""
        line = {
            "time": datetime.fromtimestamp(record.created, UTC).isoformat(),
            "level": record.levelname.lower(),
            "event": _event_name(record),
            **_collect_fields(record),
        }
        if record.exc_info:
            line["traceback"] = _read_traceback(record)
        return _encode_json(line)


def _encode_json(line: dict[str, Any]) -> str:
    try:
        encoded = json.dumps(line, default=str, ensure_ascii=False, allow_nan=False)
    except TypeError, ValueError:  # JSON has no NaN, no cycles and only plain keys.
        encoded = json.dumps({name: str(value) for name, value in line.items()})

    if encoded.isprintable():
        return encoded
    # Escape the control characters that JSON allows (C1), since terminals act on them.
    return "".join(char if char.isprintable() else json.dumps(char)[1:-1] for char in encoded)


class HumanFormatter(logging.Formatter):
    """Formats a record for reading in a terminal."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line, and the traceback below it."""
        clock = self.formatTime(record, "%H:%M:%S")
        fields = "".join(f"  {name}={value}" for name, value in _collect_fields(record).items())
        line = printable(f"{clock} {record.levelname.lower():7} {_event_name(record)}{fields}")
        if record.exc_info:
            trace = _read_traceback(record).splitlines()
            line += "".join(f"\n  {printable(row)}" for row in trace)
        return line


def printable(text: str) -> str:
    """Escape line breaks and control characters in untrusted text."""
    if text.isprintable():
        return text
    return "".join(char if char.isprintable() else repr(char)[1:-1] for char in text)
