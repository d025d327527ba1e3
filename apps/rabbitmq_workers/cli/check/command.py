"""The `workers check` command."""

from __future__ import annotations

import argparse
import inspect
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from rabbitmq_workers import dedup, handlers
from rabbitmq_workers.app import (
    App,
    ConsumerSpec,
    FunctionApp,
    check_app,
    load_app,
    select_consumers,
)
from rabbitmq_workers.cli.check.static import check_static
from rabbitmq_workers.cli.destinations import undeclared
from rabbitmq_workers.cli.terminal import header, positive
from rabbitmq_workers.errors import ConfigError, LifespanError
from rabbitmq_workers.handlers import Signature, takes_batches
from rabbitmq_workers.message import Message
from rabbitmq_workers.payloads import type_name
from rabbitmq_workers.produce import source
from rabbitmq_workers.produce.source import LoadedSource
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.contexts import ManagerFactory
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.testing import MemoryBroker, SourceFailedError, produce
from rabbitmq_workers.testing.capture import Capture

VARIABLES = {
    "handler": handlers.VARIABLE,
    "source": source.VARIABLE,
    "dedup": dedup.VARIABLE,
}
"""The variable for each kind of user code."""


def kind_of(found: Callable[..., Any]) -> str:
    """Guess whether a callable is meant as a handler, a source or a deduplication store."""
    returned = found if inspect.isclass(found) else loader.type_hints(found).get("return")
    if hasattr(returned, "seen"):
        return "dedup"
    parameters = loader.parameters(found)
    if inspect.isclass(found) or parameters is None:
        return "handler"
    if any(handlers.is_message(found, each) for each in parameters):
        return "handler"
    if inspect.isgeneratorfunction(found) or inspect.isasyncgenfunction(found):
        return "source"
    takes = any(each.default is each.empty and each.name != source.START for each in parameters)
    gives_nothing = inspect.iscoroutinefunction(found) or returned is type(None)
    return "handler" if takes or gives_nothing else "source"


SHOWN_BYTES = 40


def _try_consumer(
    app: App, spec: ConsumerSpec, messages: Sequence[Message], seconds: float
) -> bool:
    """Run a handler once per message, with a timeout. Returns True if all are acknowledged."""
    options = {
        "retries": 0,
        "handler_timeout": seconds,
        "prefetch": len(messages),
        "concurrency": 1,
    }
    if takes_batches(spec.handler):
        options["batch"] = len(messages)
    alone = FunctionApp({})
    if app.lifespan is not None:
        alone.lifespan = partial(ManagerFactory(app.lifespan), app)
    alone.consumers[spec.queue] = ConsumerSpec(spec.queue, spec.handler, options, spec.context)
    try:
        with MemoryBroker(alone, timeout=2 * seconds + 1) as broker:
            consumed = broker.deliver(spec.queue, messages)
    except TimeoutError:
        print(f"it is still running after {2 * seconds:g} s, and cannot be interrupted")
        return False
    except LifespanError as fault:
        print(logs.printable(str(fault)))
        return False
    for number, history in enumerate(consumed.results, 1):
        [(_, result, error)] = history.attempts
        why = f": {type(error).__name__}: {error}{loader.raised_at(error)}" if error else ""
        end = "ack"
        if not history.acked:
            end = "retry" if result.failed else "dead letter"
        print(logs.printable(f"message {number}  {len(history.message.body)} bytes  {end}{why}"))
    for message in broker.published():
        target = " on ".join(filter(None, [message.routing_key, message.exchange]))
        print(logs.printable(f"would publish to {target}  {'  '.join(_describe(message))}"))
    return all(history.acked for history in consumed.results)


def _try_source(origin: LoadedSource, count: int, seconds: float) -> bool:
    """Print up to `count` messages of a source, with a timeout. Returns False if it fails."""
    given = origin.open(1)
    fault = None
    try:
        produced = produce(lambda: _up_to_a_list(given), count=count, timeout=seconds)
    except SourceFailedError as failed:
        produced, fault = failed.produced, str(failed)
    for number, message in enumerate(produced.confirmed, 1):
        print(f"message {number}  {'  '.join(_describe(message))}")
    taken = len(produced.confirmed)
    if fault or taken < count:
        print(fault or f"it ended after {taken} message{'' if taken == 1 else 's'}")
    return fault is None


def _up_to_a_list(given: Iterable[object]) -> Iterator[Any]:
    """Stop after the first list: resuming the source would signal a confirm."""
    for item in given:
        if isinstance(item, list):
            yield from item
            return
        yield item


def _describe(message: Message) -> Iterator[str]:
    yield f"{len(message.body)} bytes"
    yield f"{message.content_type}"
    if message.headers:
        yield f"headers {dict(message.headers)}"
    start = message.body[:SHOWN_BYTES]
    more = "..." if len(message.body) > SHOWN_BYTES else ""
    yield f"{start.decode(errors='replace')!r}{more}"


SECONDS = 10.0
LARGEST: int = Settings.model_fields["max_body"].default


def check(arguments: argparse.Namespace) -> Exit:
    """Check an app, handler, source or dedup store without a broker.

    Reports what kind it is, which variable takes it, and any problem. Try a handler with --body
    or --message, and a source with --count. Exits with 1 if that ends in a retry, a dead letter or
    an error. What the code publishes is shown, and never sent.
    """
    logs.set_up("warning", "human", sys.stderr)
    Capture().__enter__()  # Until the process ends: a handler may outlive its timeout.
    spec: str = arguments.name
    messages = list(_messages(arguments))
    if arguments.static:
        if messages or arguments.count:
            raise ConfigError("--static runs nothing; remove it, or --body, --message and --count")
        check_static(spec, imports=not arguments.skip_imports)
        print(f"{spec}: no errors found without running it")
        return Exit.DRAINED
    is_named = spec == source.COUNTER or spec.startswith(source.LINES)
    if not is_named and isinstance(named := loader.find("", spec), App):
        return _check_app(named, arguments, messages)
    found: Any = None if is_named else loader.load("", spec)
    kind = "source" if is_named else arguments.kind or kind_of(found)
    _reject_unused_options(arguments, kind, messages)
    origin = None
    match kind:
        case "handler":
            app = load_app(handlers.VARIABLE, spec, [arguments.queue or "queue"])
            what = "a handler: each call gets one message"
            if takes_batches(found):
                what = "a batch handler: each call gets up to MQ_BATCH messages"
        case "source":
            origin = source.load(spec, LARGEST) if is_named else source.from_function(found, spec)
            what = "a resumable source" if origin.has_position else "a source that cannot resume"
        case _:
            dedup.load(spec)
            what = "a deduplication store"
    print(f"{VARIABLES[kind]}={spec} is {what}{'' if is_named else loader.defined_at(found)}")
    good = True
    if messages:
        [consumer] = app.consumers.values()
        good = _try_consumer(app, consumer, messages, arguments.timeout)
    elif origin and arguments.count:
        good = _try_source(origin, arguments.count, arguments.timeout)
    return Exit.DRAINED if good else Exit.FAILED


def _check_app(app: App, arguments: argparse.Namespace, messages: list[Message]) -> Exit:
    check_app(app, "", arguments.name)
    _reject_unused_options(arguments, "handler", messages)
    specs = select_consumers(app, [arguments.queue] if arguments.queue else [])
    if messages and len(specs) > 1:
        raise ConfigError(f"{arguments.name} has several queues; add --queue {specs[0].queue}")
    print(f"{handlers.VARIABLE}={arguments.name} is an app")
    for spec in specs:
        signature = Signature.from_handler(spec.handler)
        takes = f"{'batches of ' * signature.takes_batches}{type_name(signature.payload)}"
        print(
            logs.printable(
                f"{spec.queue}: {spec.name} takes {takes}{loader.defined_at(spec.handler)}"
            )
        )
    for warning in undeclared(app):
        print(logs.printable(f"warning: {warning}"), file=sys.stderr)
    if messages and not _try_consumer(app, specs[0], messages, arguments.timeout):
        return Exit.FAILED
    return Exit.DRAINED


def _messages(arguments: argparse.Namespace) -> Iterator[Message]:
    """Yield the messages from the command line."""
    headers = dict(map(header, arguments.header))
    for number, body in enumerate(arguments.bodies, 1):
        own_id = arguments.id or f"check-{number}"
        yield Message(body, own_id, arguments.redelivered, headers=headers)


def _read(path: str) -> bytes:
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
        choices=list(VARIABLES),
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
        type=_read,
        action="append",
        help="try it on the body in this file",
    )
    handler.add_argument("--queue", help="the app's queue whose handler gets them")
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
        default=SECONDS,
        help="how long a handler may run, or a source may block (default %(default)g)",
    )
