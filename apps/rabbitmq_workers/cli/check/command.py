"""The `workers check` command."""

from __future__ import annotations

import argparse
import inspect
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from rabbitmq_workers import dedup, handlers
from rabbitmq_workers.app import (
    App,
    ConsumerSpec,
    check_app,
    load_app,
    select_consumers,
)
from rabbitmq_workers.cli.check.static import check_static
from rabbitmq_workers.cli.check.trial import hide_retries, try_consumer, try_source
from rabbitmq_workers.cli.destinations import undeclared
from rabbitmq_workers.cli.terminal import header, positive
from rabbitmq_workers.dispatch import Handler, HandlerTable
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.message import Message
from rabbitmq_workers.payloads import type_name
from rabbitmq_workers.produce import source
from rabbitmq_workers.produce.source import LoadedSource
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.testing.capture import Capture

KINDS = ("handler", "source", "dedup")
DEFAULT_TIMEOUT_SECONDS = 10.0
MAX_BODY_BYTES: int = Settings.model_fields["max_body"].default


def check(arguments: argparse.Namespace) -> Exit:
    """Check an app, handler, source or dedup store without a broker.

    Reports what kind it is, which variable takes it, and any problem. Try a handler with --body
    or --message, and a source with --count. Exits with 1 if that ends in a retry, a dead letter or
    an error. What the code publishes is shown, and never sent.

    Example: workers check orders:handle --body '{"id": 1}'
    """
    logs.set_up("warning", "human", sys.stderr)
    hide_retries()
    Capture().__enter__()  # Until the process ends: a handler may outlive its timeout.

    if _check(arguments, list(_messages(arguments))):
        return Exit.DRAINED
    return Exit.FAILED


def guess_kind(target: Callable[..., Any]) -> str:
    """Guess whether a callable is meant as a handler, a source or a deduplication store."""
    if inspect.isclass(target):
        return "dedup" if hasattr(target, "seen") else "handler"

    returned = loader.type_hints(target).get("return")
    if hasattr(returned, "seen"):
        return "dedup"

    parameters = loader.parameters(target)
    if parameters is None:
        return "handler"
    if any(handlers.is_message(target, parameter) for parameter in parameters):
        return "handler"
    if inspect.isgeneratorfunction(target) or inspect.isasyncgenfunction(target):
        return "source"

    needs_argument = any(
        parameter.default is parameter.empty and parameter.name != source.START
        for parameter in parameters
    )
    returns_nothing = inspect.iscoroutinefunction(target) or returned is type(None)
    return "handler" if needs_argument or returns_nothing else "source"


def _check(arguments: argparse.Namespace, messages: list[Message]) -> bool:
    """Return False if a trial fails. Raises ConfigError if the code is unusable."""
    name: str = arguments.name
    if arguments.static:
        if messages or arguments.count:
            raise ConfigError("--static runs nothing; remove it, or --body, --message and --count")
        check_static(name, imports=not arguments.skip_imports)
        print(f"{name}: no errors found without running it")
        return True

    if name == source.COUNTER or name.startswith(source.LINES):
        _reject_unused_options(arguments, "source", messages)
        return _check_source(source.load(name, MAX_BODY_BYTES), arguments, location="")

    app = loader.find("", name)
    if isinstance(app, App):
        return _check_app(app, arguments, messages)

    target = loader.load("", name)
    kind = arguments.kind or guess_kind(target)
    _reject_unused_options(arguments, kind, messages)

    if kind == "handler":
        return _check_handler(target, arguments, messages)
    if kind == "source":
        origin = source.from_function(target, name)
        return _check_source(origin, arguments, loader.defined_at(target))

    dedup.load(name)
    print(f"{dedup.VARIABLE}={name} is a deduplication store{loader.defined_at(target)}")
    return True


def _check_app(app: App, arguments: argparse.Namespace, messages: list[Message]) -> bool:
    check_app(app, "", arguments.name)
    _reject_unused_options(arguments, "handler", messages)
    specs = select_consumers(app, [arguments.queue] if arguments.queue else [])
    if messages and len(specs) > 1:
        specs = [_find_consumer(app, arguments)]

    print(f"{handlers.VARIABLE}={arguments.name} is an app")
    for spec in specs:
        for handler in HandlerTable(spec.handlers).handlers:
            print(logs.printable(f"{spec.queue}: {_describe_handler(handler)}"))
    for warning in undeclared(app):
        print(logs.printable(f"warning: {warning}"), file=sys.stderr)

    if not messages:
        return True
    return try_consumer(app, specs[0], messages, arguments.timeout)


def _find_consumer(app: App, arguments: argparse.Namespace) -> ConsumerSpec:
    """Return the only consumer that takes --type. Raises ConfigError."""
    takers = [
        spec
        for spec in app.consumers.values()
        if any(arguments.type in handler.types for handler in HandlerTable(spec.handlers).handlers)
    ]
    if len(takers) == 1:
        return takers[0]

    queues = ", ".join(app.consumers)
    raise ConfigError(f"{arguments.name} has several queues; add --queue with one of {queues}")


def _describe_handler(handler: Handler) -> str:
    signature = handler.signature
    payload = "no payload" if signature.takes_nothing else type_name(signature.payload)
    if not set(handler.types) <= set(payload.split(" | ")):
        payload += f", as the type {' or '.join(handler.types)}"
    if signature.takes_batches:
        payload = f"batches of {payload}"
    return f"{handler.name} takes {payload}{loader.defined_at(handler.spec.function)}"


def _check_handler(
    handler: Callable[..., Any], arguments: argparse.Namespace, messages: list[Message]
) -> bool:
    app = load_app(handlers.VARIABLE, arguments.name, [arguments.queue or "queue"])
    [spec] = app.consumers.values()

    kind = "a handler: each call gets one message"
    if spec.takes_batches:
        kind = "a batch handler: each call gets up to MQ_BATCH messages"
    print(f"{handlers.VARIABLE}={arguments.name} is {kind}{loader.defined_at(handler)}")

    if not messages:
        return True
    return try_consumer(app, spec, messages, arguments.timeout)


def _check_source(origin: LoadedSource, arguments: argparse.Namespace, location: str) -> bool:
    kind = "a resumable source" if origin.has_position else "a source that cannot resume"
    print(f"{source.VARIABLE}={arguments.name} is {kind}{location}")

    if not arguments.count:
        return True
    return try_source(origin, arguments.count, arguments.timeout)


def _messages(arguments: argparse.Namespace) -> Iterator[Message]:
    """Yield the messages from the command line."""
    headers = dict(map(header, arguments.header))
    for number, body in enumerate(arguments.bodies, 1):
        message_id = arguments.id or f"check-{number}"
        message = Message(body, message_id, arguments.redelivered, headers=headers)
        message.properties.type = arguments.type
        yield message


def _read_file(path: str) -> bytes:
    try:
        return Path(path).read_bytes()
    except OSError as error:
        raise argparse.ArgumentTypeError(f"{path}: {error.strerror}") from None


def _reject_unused_options(
    arguments: argparse.Namespace, kind: str, messages: list[Message]
) -> None:
    what = f"{arguments.name} is a {kind}"
    if messages and kind != "handler":
        hint = "; expected --count" if kind == "source" else ""
        raise ConfigError(f"--body and --message are for a handler; {what}{hint}")
    if arguments.count and kind != "source":
        hint = "; expected --body or --message" if kind == "handler" else ""
        raise ConfigError(f"--count is for a source; {what}{hint}")


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `check`."""
    command.add_argument("name", metavar="module:name", help="what to check")
    command.add_argument(
        "--as",
        dest="kind",
        choices=KINDS,
        help="its kind; default: detected",
    )

    static = command.add_argument_group("without running the module")
    static.add_argument(
        "--static", action="store_true", help="check only its syntax, imports and function name"
    )
    static.add_argument(
        "--skip-imports", action="store_true", help="with --static: allow missing modules"
    )

    handler = command.add_argument_group(
        "trying a handler", "Runs the handler once per message and shows any exceptions."
    )
    handler.add_argument(
        "--body",
        metavar="TEXT",
        dest="bodies",
        type=str.encode,
        action="append",
        default=[],
        help="try it on this body",
    )
    handler.add_argument(
        "--message",
        metavar="FILE",
        dest="bodies",
        type=_read_file,
        action="append",
        help="try it on the body in this file",
    )
    handler.add_argument("--queue", help="the app's queue whose handler gets them")
    handler.add_argument("--type", help="the messages' type, which selects the handler")
    handler.add_argument("--id", help="the messages' id; default: check-1, check-2 ...")
    handler.add_argument(
        "--header", metavar="NAME=VALUE", action="append", default=[], help="add a header"
    )
    handler.add_argument(
        "--redelivered", action="store_true", help="mark the messages as redelivered"
    )

    sources = command.add_argument_group("trying a source")
    sources.add_argument(
        "--count", metavar="N", type=positive(int), default=0, help="show its first N messages"
    )

    command.add_argument(
        "--timeout",
        metavar="SECONDS",
        type=positive(float),
        default=DEFAULT_TIMEOUT_SECONDS,
        help="how long a handler may run, or a source may block (default %(default)g)",
    )
