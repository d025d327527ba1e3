"""Arguments and output of the commands that people run by hand."""

import argparse
import logging
import os
import signal
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from math import inf
from threading import Thread
from typing import Any

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.link import Link
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.message import LONGEST_SHORT_STRING
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import ProcessSettings
from rabbitmq_workers.telemetry import logs

STOP_SIGNALS = [
    getattr(signal, name) for name in ("SIGINT", "SIGTERM", "SIGHUP") if hasattr(signal, name)
]
"""The signals that stop a command. Windows has no SIGHUP."""


def positive(kind: type[float]) -> Callable[[str], float]:
    """Return an argparse type for a finite int or float above 0."""

    def parse(text: str) -> float:
        with suppress(ValueError):
            if 0 < kind(text) < inf:
                return kind(text)
        expected = "a whole number" if kind is int else "a number"
        raise argparse.ArgumentTypeError(f"{text!r} is invalid. Use {expected} above 0.")

    return parse


def queue_name(text: str) -> str:
    """Parse a queue's name, as an argparse type."""
    if not text.isprintable() or not 0 < len(text.encode()) <= LONGEST_SHORT_STRING:
        advice = f"Use a printable name of 1 to {LONGEST_SHORT_STRING} bytes."
        raise argparse.ArgumentTypeError(f"{text!r} is invalid. {advice}")
    return text


def add_queue(command: Any, name: str, text: str, **options: str) -> None:
    """Add an argument that names a queue, with this help text, to a parser or a group."""
    command.add_argument(name, metavar="QUEUE", type=queue_name, help=text, **options)


def header(text: str) -> tuple[str, str]:
    """Parse `--header NAME=VALUE`. Raises ConfigError."""
    key, equals, value = text.partition("=")
    if not (key and equals):
        raise ConfigError(f"--header {text} is invalid. Write it as NAME=VALUE, such as region=eu.")
    return key, value


def confirm(question: str, link: Link, is_stopped: Callable[[], bool]) -> bool:
    """Ask on standard error, and return True for yes. The link sends heartbeats meanwhile."""
    answers: list[bytes] = []

    def read() -> None:
        # Not sys.stdin: Python crashes at exit if a thread is blocked reading it.
        with suppress(OSError):
            answers.append(os.read(0, 1024))
        answers.append(b"")

    print(logs.printable(question), end="", file=sys.stderr, flush=True)
    Thread(target=read, daemon=True).start()
    link.wait(lambda: answers or is_stopped(), inf)
    return bool(answers) and answers[0].strip().lower() in (b"y", b"yes")


def ignore_signals() -> None:
    """Ignore Ctrl-C and the other stop signals, so that a clean-up can finish."""
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)


def set_up(settings: ProcessSettings) -> Drain:
    """Log to standard error, and return the drain that Ctrl-C or SIGTERM requests.

    The log has the human format, unless MQ_LOG_FORMAT is set.
    """
    is_set = "log_format" in settings.model_fields_set
    logs.set_up(settings.log_level, settings.log_format if is_set else "human", sys.stderr)

    drain = Drain(settings.shutdown_timeout)
    drain.listen()
    return drain


def fail(failure: ConnectionFailure, detail: str | None = None) -> Exit:
    """Log the failure that ended a command, and return its exit code."""
    detail = detail or failure.text

    # A missing queue is usually a typo, so a retry can't help.
    if failure.reconnect is not Reconnect.ALWAYS or failure.reason == "no_queue":
        logs.event("refused", logging.ERROR, reason=failure.reason, detail=detail)
        return Exit.REFUSED

    logs.event("disconnected", logging.ERROR, reason=failure.reason, detail=detail)
    return Exit.FAILED


def table(rows: Sequence[Sequence[object]]) -> Iterator[str]:
    """Yield one line per row, with aligned columns and escaped control characters."""
    cells = [[logs.printable(str(cell)) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    for line in cells:
        padded = [cell.ljust(width) for cell, width in zip(line, widths, strict=True)]
        yield "  ".join(padded).rstrip()
