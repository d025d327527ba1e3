"""The `workers publish` command."""

import argparse
import json
import os
import sys
from uuid import uuid4

from rabbitmq_workers.amqp.encoding import BINARY, JSON, TEXT
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dev.broker import DEFAULT_URL
from rabbitmq_workers.delays import seconds_left
from rabbitmq_workers.errors import BadMessageError, ConfigError, PublishError, UnconfirmedError
from rabbitmq_workers.message import Publishing
from rabbitmq_workers.publishing import Publisher
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import SECRETS_DIR, load_connection
from rabbitmq_workers.telemetry import logs

NO_URL = "MQ_URL is not set, so this command uses the broker that `workers dev` starts."


def publish(arguments: argparse.Namespace) -> Exit:
    """Publish one message, and wait until the broker has it.

    Example: workers publish orders '{"id": 1}'

    If the body is valid JSON, the message gets the content type application/json.
    """
    body = sys.stdin.buffer.read() if arguments.body == "-" else os.fsencode(arguments.body)
    message = Publishing(
        body,
        id=arguments.id or uuid4().hex,
        type=arguments.type,
        headers=dict(map(terminal.header, arguments.header)),
        content_type=_guess_content_type(body),
        delay=arguments.delay,
    )
    return publish_one(message, arguments.queue, arguments.exchange, timeout=arguments.timeout)


def publish_one(message: Publishing, queue: str, exchange: str = "", *, timeout: float) -> Exit:
    """Publish a message that has an id, and print the result. Raises ConfigError."""
    is_configured = os.environ.get("MQ_URL") or os.environ.get(SECRETS_DIR)
    url = None if is_configured else DEFAULT_URL
    load_connection(url)  # Fail early.

    try:
        with Publisher(url) as publisher:
            publisher.publish_many([message], queue, exchange, timeout=timeout)
    except BadMessageError as error:
        raise ConfigError(str(error)) from None
    except PublishError as error:
        print(logs.printable(str(error) if is_configured else f"{error} {NO_URL}"), file=sys.stderr)
        return Exit.FAILED if isinstance(error, UnconfirmedError) else Exit.REFUSED

    target = " on ".join(filter(None, [queue, exchange]))
    due = f", due in {message.delay:g} s" if seconds_left(message.delay or 0) else ""
    print(logs.printable(f"published {message.id} to {target}{due}"))
    return Exit.DRAINED


def _guess_content_type(body: bytes) -> str:
    try:
        json.loads(body.decode("utf-8-sig"))
    except UnicodeDecodeError:
        return BINARY
    except ValueError, RecursionError:
        return TEXT
    return JSON


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `publish`."""
    command.add_argument(
        "queue", metavar="QUEUE", help="the queue, or the routing key if you pass --exchange"
    )
    command.add_argument("body", metavar="BODY", help="the body, or - to read standard input")
    command.add_argument(
        "--exchange", default="", help="publish to this exchange instead of a queue"
    )
    command.add_argument("--id", help="the message's id (default: a random id)")
    command.add_argument("--type", help="the message's type, which selects its handler")
    command.add_argument(
        "--header",
        metavar="NAME=VALUE",
        action="append",
        default=[],
        help="add a header (repeatable)",
    )
    command.add_argument(
        "--delay",
        metavar="SECONDS",
        type=float,
        help="deliver the message after this delay (can't be combined with --exchange)",
    )
    command.add_argument(
        "--timeout",
        metavar="SECONDS",
        type=terminal.positive(float),
        default=5.0,
        help="how long to wait for the broker (default: %(default)g)",
    )
