"""The `workers` command."""

from __future__ import annotations

import argparse
import inspect
import logging
import os
import sys
import textwrap
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.cli import check, publish, run
from rabbitmq_workers.cli.dead import command as dead
from rabbitmq_workers.cli.dev import command as dev
from rabbitmq_workers.cli.transfer import dump, load, move
from rabbitmq_workers.cli.values import command as values
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.produce.producer import create_producer
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain, Exit, end_children
from rabbitmq_workers.runtime.worker import Worker
from rabbitmq_workers.settings import Settings, load_settings, variable_groups
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import Metrics, ProcessMetrics, ProducerMetrics


def produce(settings: Settings) -> Exit:
    """Publish messages from MQ_SOURCE until stopped, or until MQ_COUNT are confirmed.

    A message that the broker refuses, or that a lost connection leaves unconfirmed, is published
    again with the same id. On SIGTERM it stops reading the source and waits for confirms.
    """
    metrics = ProducerMetrics()
    with create_producer(settings, metrics) as producer:
        process = ProcessMetrics({settings.queue: metrics})
        health.serve(settings.health_port, process.status, process.registry)
        drain = Drain(settings.shutdown_timeout)
        drain.listen()
        end = Worker(settings, producer, drain, metrics, settings.refusal_grace).run()
        if end is Exit.DRAINED and producer.failure:
            end = Exit.FAILED
        logs.event("ended", exit=end.name.lower())
        return end


class Waiter(Role):
    """A role that is done as soon as a login works and the queue exists."""

    found = False

    def begin(self, session: Session) -> None:
        """Finish: the login works and the queue exists."""
        self.found = True
        session.close()


def wait(settings: Settings) -> Exit:
    """Wait until the broker accepts the login, and MQ_QUEUE exists if it is set.

    Exits with 0 when they do, and with 1 after MQ_WAIT_TIMEOUT. Use it in an init container.
    """
    waiter = Waiter()
    drain = Drain(settings.shutdown_timeout, after=settings.wait_timeout)
    drain.listen()
    # Keep the backoff short, because a rollout is waiting.
    eager = settings.model_copy(update={"reconnect_wait": min(settings.reconnect_wait, 3.0)})
    Worker(eager, waiter, drain, Metrics(), settings.wait_timeout).run()
    logs.event("found" if waiter.found else "gave_up", queue=settings.queue)
    return Exit.DRAINED if waiter.found else Exit.FAILED


def _settings(needs_queue: bool) -> Settings:
    settings = load_settings(needs_queue=needs_queue)
    logs.set_up(settings.log_level, settings.log_format)
    return settings


WIDTH = 100
LEAVE_WITHIN = 3.0
"""Seconds to wait at exit for threads and processes that handlers started."""


def main() -> None:
    """Run the command line and exit with one of Exit's codes."""
    arguments = _parser().parse_args()
    run_command(partial(arguments.run, arguments))


def run_command(command: Callable[[], Exit]) -> NoReturn:
    """Run a command, report its error and exit."""
    with suppress(OSError):  # The folder may be gone.
        sys.path.append(str(Path.cwd()))  # Last, so that a user's file can't hide a library.
    try:
        code = command()
        sys.stdout.flush()
    except ConfigError as error:
        sys.stderr.writelines(f"{logs.printable(line)}\n" for line in str(error).split("\n"))
        code = Exit.MISCONFIGURED
    except KeyboardInterrupt:  # Before a worker has begun to drain on it.
        code = Exit.FAILED
    except BrokenPipeError:  # The reader has gone, as after `| head`.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        code = Exit.FAILED
    except Exception as error:
        logs.event("crashed", logging.CRITICAL, error=error, detail=f"{error}")
        code = Exit.FAILED
    _exit(code)


def _exit(code: Exit) -> NoReturn:
    """Exit, even if a handler left threads or processes running."""

    def insist() -> None:
        names = [thread.name for thread in threading.enumerate() if not thread.daemon]
        logs.event("left_running", logging.WARNING, threads=names)
        os._exit(code)

    last = threading.Timer(LEAVE_WITHIN, insist)
    last.daemon = True
    last.start()
    if code is Exit.UNDRAINED:
        end_children()
    sys.exit(code)


def _parser() -> argparse.ArgumentParser:
    codes = "\n".join(f"  {code.value}  {code.name.lower()}: {code.meaning}" for code in Exit)
    parser = argparse.ArgumentParser(
        prog="workers",
        description="Publish to RabbitMQ and consume from it without losing a message.",
        epilog=f"{_variables()}\n\nexit codes:\n{codes}",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    dev.add_arguments(_command(commands, dev.dev))
    consumer = _command(commands, run.run)
    consumer.epilog = _variables("run")
    run.add_arguments(consumer)
    publish.add_arguments(_command(commands, publish.publish))
    values.add_arguments(_command(commands, values.values))
    for worker in (produce, wait):
        command = _command(commands, worker)
        command.epilog = _variables(worker.__name__)
        command.set_defaults(run=lambda _, worker=worker: worker(_settings(worker is produce)))
    check.add_arguments(_command(commands, check.check))
    dead.add_arguments(_command(commands, dead.dead))
    move.add_arguments(_command(commands, move.move))
    dump.add_arguments(_command(commands, dump.dump))
    load.add_arguments(_command(commands, load.load))
    return parser


def _variables(command: str | None = None) -> str:
    """Return the help for all variables, or for one command's."""
    lines = ["Settings are environment variables. Times are in seconds."]
    for title, group in variable_groups().items():
        if command and title.startswith("workers ") and not title.startswith(f"workers {command}"):
            continue
        lines += ["", f"{title}:"]
        for name, text in group.items():
            lines += textwrap.wrap(f"  {name:26}  {text}", WIDTH, subsequent_indent=" " * 30)
    return "\n".join(lines)


def _command(
    commands: Any, function: Callable[..., Exit], aliases: Sequence[str] = ()
) -> argparse.ArgumentParser:
    text = inspect.getdoc(function) or ""
    summary = text.split("\n\n")[0].replace("\n", " ")
    command: argparse.ArgumentParser = commands.add_parser(
        function.__name__,
        aliases=aliases,
        help=summary.rstrip("."),
        description=text,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    command.set_defaults(run=function)
    return command
