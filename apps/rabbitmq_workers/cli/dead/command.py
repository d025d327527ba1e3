"""The `workers dead` command: its arguments, and how it opens the dead-letter queue."""

import argparse
import re
import sys
from collections.abc import Callable
from contextlib import closing, suppress
from datetime import timedelta
from typing import Any, NamedTuple

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.link import Link, LinkError, open_link
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.amqp.requests import NEVER_CREATED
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

ANOTHER_QUEUE = "If the dead letters are in another queue, name that queue and add --exact."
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

    Example: workers dead list orders
    Example: workers dead redrive orders --cause KeyError

    A dead letter is a message that has failed for good. Name the queue in which it failed, such as
    orders, and the command reads the dead-letter queue, orders.dead. Dead letters that you don't
    redrive or purge stay in that queue, in their order.

    The command exits with 1 if it skipped a dead letter, or if another client is reading the queue.
    In a worker's pod, it also exits with 1 if the queue's dead letters go somewhere else.
    """
    connection, settings = load_settings(ProcessSettings)
    if arguments.queue is None:
        if arguments.exact:
            raise ConfigError("--exact needs a queue. Add the name of the dead-letter queue.")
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
        return terminal.fail(error.failure)


def _act_on_one(queue: str, read: Read, arguments: argparse.Namespace) -> Exit:
    # Still read QUEUE.dead, which may hold dead letters from before the route was changed.
    other_route = None if arguments.exact else _explain_other_route(arguments.queue)
    if other_route:
        print(other_route, file=sys.stderr)

    act: Action = arguments.act
    try:
        result = act(lambda: read(queue))
    except ChannelClosedByBroker as error:
        return terminal.fail(failures.classify(error), _explain_refusal(error, queue, arguments))
    except UnreadableQueueError as error:
        print(error, file=sys.stderr)
        return Exit.FAILED
    return Exit.FAILED if other_route else result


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
        problems += [f"[{queue}] {problem}" for problem in reader.problems()]
        if reader.drain.requested:
            break

    if not problems:
        problems = [f"No dead letter has the id {missing}." for missing in sorted(missing_ids)]
    document = {"count": sum(result["count"] for result in results), "queues": results}
    return report.print_result(document, lines, problems, as_json=arguments.json)


def _find_dead_letter_queues() -> DeadLetterQueues:
    """Return the dead-letter queues of the queues that `workers run` consumes.

    Raises ConfigError.
    """
    _, settings = load_settings(ConsumerSettings)
    names, problems = [], []
    for queue in _consumed_queues(settings):
        exchange, key = _custom_route(queue, settings)
        if exchange:
            problems.append(_explain_route(queue, exchange, key))
        elif key:
            names.append(key)
        elif queue.endswith(DEAD_SUFFIX):
            names.append(queue)  # A dead-letter queue has no dead-letter queue of its own.
        else:
            names.append(queue + DEAD_SUFFIX)

    return DeadLetterQueues(list(dict.fromkeys(names)), problems)


def _custom_route(queue: str, settings: ConsumerSettings) -> tuple[str, str]:
    """Return the exchange and the key of a queue's dead letters. Both are empty for QUEUE.dead."""
    own = resolve(settings.options, {}, settings.queues.get(queue, {}))
    exchange, key = own["dead_letter_exchange"], own["dead_letter_routing_key"]
    return ("", "") if (exchange or key) == queue + DEAD_SUFFIX else (exchange, key)


def _explain_route(queue: str, exchange: str, key: str) -> str:
    if not exchange:
        return f"{queue} sends its dead letters to the queue {key}. Name it, and add --exact."

    with_key = f" with the routing key {key}" if key else ""
    return (
        f"{queue} sends its dead letters to the exchange {exchange}{with_key}. Name the queue that"
        " is bound to that exchange, and add --exact. Use the administrator's credentials, because"
        " a worker's user usually may not read that queue."
    )


def _explain_other_route(queue: str) -> str | None:
    """Say where a queue's dead letters go, if a worker's variables don't name QUEUE.dead."""
    with suppress(ConfigError):  # A mistake in the worker's settings must not stop a repair.
        _, settings = load_settings(ConsumerSettings)
        exchange, key = _custom_route(queue, settings)
        if exchange or key:
            return _explain_route(queue, exchange, key)
    return None


def _consumed_queues(settings: ConsumerSettings) -> list[str]:
    if settings.queues:
        return list(settings.queues)
    if settings.queue:
        return [settings.queue]
    if "handler" in settings.model_fields_set:
        return list(inspect_app(settings.handler).consumers)

    raise ConfigError("The queue is missing. Name it, as in `workers dead list orders`.")


def _dead_letter_queue(arguments: argparse.Namespace) -> str:
    name: str = arguments.queue
    if arguments.exact:
        return name
    name += DEAD_SUFFIX
    if len(name.encode()) > LONGEST_SHORT_STRING:
        raise ConfigError(f"{name} is too long for a queue's name. {ANOTHER_QUEUE}")
    return name


def _check_not_auto_delete(link: Link, queue: str) -> None:
    """Raise UnreadableQueueError for an auto-delete queue. It probes like `read_queue`."""
    try:
        link.call(Channel.queue_declare, queue, durable=True, arguments=NEVER_CREATED)
    except ChannelClosedByBroker as error:
        if "arg 'auto_delete'" in error.reply_text:
            raise UnreadableQueueError(
                f"{queue} is an auto-delete queue, so reading would delete it with its dead"
                " letters. Read them in the management UI instead."
            ) from None


def _scan_alone(link: Link, publisher: BackgroundPublisher, queue: str) -> Scan:
    """Start a scan. Raises UnreadableQueueError if the queue has another reader."""
    earlier_readers = link.call(Channel.queue_declare, queue, passive=True).consumer_count
    _check_not_auto_delete(link, queue)
    link.sleep(RECHECK_SECONDS)

    scan = Scan(link, publisher, queue)
    if earlier_readers or scan.other_readers:
        raise UnreadableQueueError(
            f"{queue} has another reader, such as a consumer or a second `workers dead`, which may"
            " hold some of the dead letters. Run this command again when that reader has stopped."
        )
    return scan


def _explain_refusal(
    error: ChannelClosedByBroker, queue: str, arguments: argparse.Namespace
) -> str | None:
    """Explain why QUEUE.dead can't be read, or return None to show the broker's error as it is."""
    reasons = {
        spec.NOT_FOUND: f"{queue} doesn't exist, or its broker is down. Check the queue's name.",
        spec.ACCESS_REFUSED: f"This RabbitMQ user may not read {queue}. Run the command in a pod"
        " of the queue's consumer, or with that consumer's credentials.",
    }
    reason = reasons.get(error.reply_code)
    if arguments.exact or reason is None:
        return None
    if arguments.queue and arguments.queue.endswith(DEAD_SUFFIX):
        return f"{reason} To read {arguments.queue} itself, add --exact."
    return f"{reason} {ANOTHER_QUEUE}"


def _parse_age(text: str) -> timedelta:
    match = re.fullmatch(r"([1-9]\d{0,7})([smhd])", text)
    if not match:
        raise argparse.ArgumentTypeError(
            f"{text!r} is not an age. Write a number and a unit, such as 90s, 15m, 2h or 7d."
        )
    return timedelta(seconds=int(match[1]) * SECONDS_PER_UNIT[match[2]])


def _parse_text(text: str) -> str:
    if not text:  # As from an unset shell variable.
        raise argparse.ArgumentTypeError(
            "The text is empty, so it would select every dead letter. Give the text to look for."
        )
    return text


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the subcommands and their arguments."""
    actions = command.add_subparsers(dest="action", required=True, metavar="ACTION")
    listing = _add_action(actions, "list", list_letters)
    listing.add_argument("--each", action="store_true", help="print one row for each dead letter")
    _add_action(actions, "show", show)

    moving = _add_action(actions, "redrive", redrive)
    terminal.add_queue(moving, "--to", "move them to this queue (default: where each one failed)")
    count = terminal.positive(int)
    moving.add_argument("--limit", metavar="N", type=count, help="move at most N dead letters")

    purging = _add_action(actions, "purge", purge)
    purging.add_argument("--yes", action="store_true", help="delete without asking first")


def _add_action(actions: Any, name: str, act: Action) -> argparse.ArgumentParser:
    action: argparse.ArgumentParser = actions.add_parser(
        name, help=act.__doc__, description=act.__doc__
    )
    action.set_defaults(act=act)
    text = "the queue in which the messages failed, such as orders"
    if act is list_letters:  # Only `list` has a default queue: the other actions must not guess.
        default = "(default in a worker's pod: all of the worker's queues)"
        terminal.add_queue(action, "queue", f"{text} {default}", nargs="?")
    else:
        terminal.add_queue(action, "queue", text)
    action.add_argument(
        "--exact", action="store_true", help="read QUEUE itself instead of QUEUE.dead"
    )
    action.add_argument("--json", action="store_true", help="print the result as JSON")

    select = action.add_argument_group("select only the dead letters that").add_argument
    select(
        "--cause",
        action="append",
        help="have this cause, such as KeyError or KeyError@shop.py:12, as `list` shows it",
    )
    select("--handler", metavar="NAME", action="append", help="failed in this handler")
    select("--id", nargs="+", action="extend", default=[], help="have one of these ids")
    select(
        "--body",
        metavar="TEXT",
        type=_parse_text,
        action="append",
        default=[],
        help="contain this text (repeat the option to require several texts)",
    )
    select("--older-than", metavar="AGE", type=_parse_age, help="are older than AGE, such as 7d")
    select("--newer-than", metavar="AGE", type=_parse_age, help="are newer than AGE, such as 15m")
    return action
