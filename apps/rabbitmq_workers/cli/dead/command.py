"""The `workers dead` command: its arguments, and how it opens the dead-letter queue."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Callable
from contextlib import closing
from datetime import timedelta
from typing import Any, NamedTuple

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.link import Link, LinkError, open_link
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.app import DEAD_SUFFIX
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dead import report
from rabbitmq_workers.cli.dead.actions import (
    Action,
    LetterReader,
    count_letters,
    list_letters,
    purge,
    redrive,
    show,
)
from rabbitmq_workers.cli.dead.scan import Scan
from rabbitmq_workers.cli.inspection import inspect_app
from rabbitmq_workers.consume.subscription import DEAD_LETTER_KEY
from rabbitmq_workers.errors import ConfigError, WorkersError
from rabbitmq_workers.message import LONGEST_SHORT_STRING
from rabbitmq_workers.options import resolve
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import (
    ConsumerSettings,
    ProcessSettings,
    load_settings,
    reload_secrets,
)

Read = Callable[[str], LetterReader]
"""Starts a pass over a queue."""

ANOTHER_QUEUE = "If the dead letters are in another queue, name that one and add --exact"
SECONDS_PER_UNIT = {"s": 1, "m": 60, "h": 3600, "d": 86400}
RECHECK_SECONDS = 0.1
"""The pause between two counts of a queue's consumers.

On a classic queue, a single count misses another scan that has unsubscribed to settle a batch.
"""


class DeadLetterQueues(NamedTuple):
    """The queues that hold a worker's dead letters."""

    names: list[str]
    problems: list[str]
    """A line for each queue whose dead letters can't be found."""


class UnreadableQueueError(WorkersError):
    """Reading the queue would harm it, or give a wrong count."""


def dead(arguments: argparse.Namespace) -> Exit:
    """List, show, redrive or purge dead letters.

    It reads QUEUE.dead. Whatever isn't moved or deleted goes back in its order.
    In a worker's environment, `list` needs no QUEUE: it covers all of the worker's queues.
    Exits with 1 if something was skipped, or if another reader is there.

    Example: workers dead redrive orders --cause KeyError
    """
    connection, settings = load_settings(ProcessSettings)
    if arguments.queue is None:
        if arguments.exact:
            raise ConfigError("--exact needs a QUEUE")
        queues = _find_dead_letter_queues()
    else:
        queue = _dead_letter_queue(arguments)
    drain = terminal.set_up(settings)

    try:
        with (
            keep_raw_properties(),
            closing(BackgroundPublisher(lambda: reload_secrets(connection))) as publisher,
            open_link(connection) as link,
        ):

            def read(name: str) -> LetterReader:
                return LetterReader(_scan_alone(link, publisher, name), arguments, drain)

            if arguments.queue is None:
                return _list_all(queues, read, arguments)
            return _act_on_one(queue, read, arguments)
    except LinkError as error:
        return terminal.fail(error.failure, str(error))


def _act_on_one(queue: str, read: Read, arguments: argparse.Namespace) -> Exit:
    act: Action = arguments.act
    try:
        return act(lambda: read(queue))
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error), _explain_refusal(error, queue, arguments))
    except UnreadableQueueError as error:
        print(error, file=sys.stderr)
        return Exit.FAILED


def _list_all(queues: DeadLetterQueues, read: Read, arguments: argparse.Namespace) -> Exit:
    """List several queues. If one can't be read, report that and go on with the others."""
    results: list[report.Row] = []
    lines: list[str] = []
    problems = list(queues.problems)
    missing_ids = set(arguments.id)

    for queue in queues.names:
        try:
            reader = read(queue)
            result, queue_lines = count_letters(reader)
        except ChannelClosedByBroker as error:
            problems.append(_explain_refusal(error, queue, arguments) or error.reply_text)
            continue
        except UnreadableQueueError as error:
            problems.append(str(error))
            continue

        results.append({"queue": queue, **result})
        lines += queue_lines
        missing_ids &= reader.missing_ids
        reader.missing_ids.clear()  # Report an id only if no queue has it.
        problems += [f"{queue}: {problem}" for problem in reader.problems()]
        if reader.drain.requested:
            break

    if not problems:
        problems = [f"no message has the id {missing}" for missing in sorted(missing_ids)]
    document = {"count": sum(result["count"] for result in results), "queues": results}
    return report.print_result(document, lines, problems, as_json=arguments.json)


def _find_dead_letter_queues() -> DeadLetterQueues:
    """Return the dead-letter queues of the queues that `workers run` consumes.

    Raises ConfigError.
    """
    _, settings = load_settings(ConsumerSettings)
    names, problems = [], []
    for queue in _consumed_queues(settings):
        own = resolve(settings.options, {}, settings.queues.get(queue, {}))
        exchange, key = own["dead_letter_exchange"], own["dead_letter_routing_key"]

        if exchange and exchange != queue + DEAD_SUFFIX:
            problems.append(
                f"{queue} dead-letters to the exchange {exchange}; name its queue, with --exact"
            )
        elif key and not exchange:
            names.append(key)
        elif queue.endswith(DEAD_SUFFIX):
            names.append(queue)  # A dead-letter queue has no dead-letter queue of its own.
        else:
            names.append(queue + DEAD_SUFFIX)

    return DeadLetterQueues(list(dict.fromkeys(names)), problems)


def _consumed_queues(settings: ConsumerSettings) -> list[str]:
    if settings.queues:
        return list(settings.queues)
    if settings.queue:
        return [settings.queue]
    if "handler" in settings.model_fields_set:
        return list(inspect_app(settings.handler).consumers)

    raise ConfigError("name a QUEUE, or set a worker's MQ_QUEUES, MQ_QUEUE or MQ_HANDLER")


def _dead_letter_queue(arguments: argparse.Namespace) -> str:
    name: str = arguments.queue
    if arguments.exact:
        return name
    name += DEAD_SUFFIX
    if len(name.encode()) > LONGEST_SHORT_STRING:
        raise ConfigError(f"{name} is too long for a queue's name. {ANOTHER_QUEUE}")
    return name


def _check_not_auto_delete(link: Link, queue: str) -> None:
    """Raise UnreadableQueueError for an auto-delete queue. It probes like `inspect_queue`."""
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
    link.sleep(RECHECK_SECONDS)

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
    """Explain why QUEUE.dead can't be read, or return None to show the broker's error as it is."""
    reasons = {
        spec.NOT_FOUND: f"{queue} doesn't exist, or its broker is down",
        spec.ACCESS_REFUSED: f"this user may not read {queue}; use the pod of its consumer",
    }
    reason = reasons.get(error.reply_code)
    if arguments.exact or reason is None:
        return None
    if arguments.queue and arguments.queue.endswith(DEAD_SUFFIX):
        return f"{reason}. To read {arguments.queue} itself, add --exact"
    return f"{reason}. {ANOTHER_QUEUE}"


def _parse_age(text: str) -> timedelta:
    match = re.fullmatch(r"([1-9]\d{0,7})([smhd])", text)
    if not match:
        raise argparse.ArgumentTypeError(f"{text!r}: expected an age such as 90s, 15m, 2h or 7d")
    return timedelta(seconds=int(match[1]) * SECONDS_PER_UNIT[match[2]])


def _parse_text(text: str) -> str:
    if not text:  # As from an unset shell variable.
        raise argparse.ArgumentTypeError("it is empty, so it would select every letter")
    return text


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the subcommands and their arguments."""
    actions = command.add_subparsers(dest="action", required=True, metavar="ACTION")
    listing = _add_action(actions, "list", list_letters)
    listing.add_argument("--each", action="store_true", help="one row per message")
    _add_action(actions, "show", show)

    count, name = terminal.positive(int), terminal.queue_name
    moving = _add_action(actions, "redrive", redrive)
    moving.add_argument("--to", metavar="QUEUE", type=name, help="default: where each one failed")
    moving.add_argument("--limit", metavar="N", type=count, help="move at most N")

    purging = _add_action(actions, "purge", purge)
    purging.add_argument("--yes", action="store_true", help="don't ask")


def _add_action(actions: Any, name: str, act: Action) -> argparse.ArgumentParser:
    action: argparse.ArgumentParser = actions.add_parser(
        name, help=act.__doc__, description=act.__doc__
    )
    action.set_defaults(act=act)
    queue: dict[str, Any] = {"help": "such as orders"}
    if act is list_letters:  # Only `list` has a default queue: the other actions must not guess.
        queue = {"nargs": "?", "help": "such as orders; default: all of the worker's queues"}
    action.add_argument("queue", metavar="QUEUE", type=terminal.queue_name, **queue)
    action.add_argument(
        "--exact", action="store_true", help="QUEUE is the dead-letter queue; don't add .dead"
    )
    action.add_argument(
        "--cause", action="append", help="only this type, or TYPE@file.py:line as `list` shows it"
    )
    action.add_argument(
        "--handler", metavar="NAME", action="append", help="only those that this handler failed"
    )
    action.add_argument("--id", nargs="+", action="extend", default=[], help="only these ids")
    action.add_argument(
        "--body",
        metavar="TEXT",
        type=_parse_text,
        action="append",
        default=[],
        help="only those whose body contains this text; repeat it to require several",
    )
    action.add_argument("--older-than", metavar="AGE", type=_parse_age, help="such as 2h or 7d")
    action.add_argument("--newer-than", metavar="AGE", type=_parse_age, help="such as 15m")
    action.add_argument("--json", action="store_true", help="print JSON")
    return action
