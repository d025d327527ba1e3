"""The `workers` command."""

from __future__ import annotations

import argparse
import inspect
import logging
import os
import sys
import textwrap
import threading
from collections.abc import Callable
from contextlib import closing
from typing import Any, NoReturn

from workers import dedup, handlers, health, logs
from workers.amqp.background import BackgroundPublisher
from workers.amqp.properties import keeping_bytes
from workers.amqp.session import Role, Session
from workers.commands import check, dead, dump, load, move
from workers.consume.consumer import Consumer
from workers.consume.runners import create_runner
from workers.errors import ConfigError
from workers.metrics import ConsumerMetrics, Metrics, ProducerMetrics
from workers.produce.producer import create_producer
from workers.settings import (
    NO_QUEUE,
    Settings,
    load_settings,
    renewed,
    variable_groups,
)
from workers.shutdown import Drain, Exit, end_children
from workers.worker import Worker


def produce(settings: Settings) -> Exit:
    """Publish messages from MQ_SOURCE until stopped, or until MQ_COUNT are confirmed.

    A message that the broker refuses, or that a lost connection leaves unconfirmed, is published
    again with the same id. On SIGTERM it stops reading the source and waits for confirms.
    """
    metrics = ProducerMetrics()
    with create_producer(settings, metrics) as producer:
        return _work(settings, producer, metrics, lambda: bool(producer.failure))


def consume(settings: Settings) -> Exit:
    """Pass messages to MQ_HANDLER until stopped, or until MQ_COUNT are handled.

    A message is acknowledged when its handler returns, and retried if it raises. On SIGTERM it
    finishes the running handlers and requeues the other messages.
    """
    handler = handlers.load(settings.handler)
    store = dedup.load(settings.dedup) if settings.dedup else None
    metrics = ConsumerMetrics()
    anywhere = settings.model_copy(update={"queue": NO_QUEUE})
    with (
        keeping_bytes(),
        closing(BackgroundPublisher(lambda: renewed(anywhere))) as sender,
        closing(create_runner(settings, handler, store)) as runner,
    ):
        return _work(settings, Consumer(settings, runner, metrics, sender), metrics)


class Waiter(Role):
    """A role that is done as soon as a login works and the queue exists."""

    found = False

    def begin(self, session: Session) -> None:
        """Finish: the login works and the queue exists."""
        self.found = True
        session.close()


def wait(settings: Settings) -> Exit:
    """Wait until the broker accepts the login and the queue exists.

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


def _work(
    settings: Settings,
    role: Role,
    metrics: Metrics,
    failed: Callable[[], bool] = lambda: False,
) -> Exit:
    """Run a role until it finishes or is signalled. Exit with 1 if `failed` returns True."""
    health.serve(settings.health_port, metrics.status, metrics.registry)
    drain = Drain(settings.shutdown_timeout)
    drain.listen()
    end = Worker(settings, role, drain, metrics, settings.refusal_grace).run()
    if end is Exit.DRAINED and failed():
        end = Exit.FAILED
    logs.event("ended", exit=end.name.lower())
    return end


def _settings() -> Settings:
    settings = load_settings()
    logs.set_up(settings.log_level, settings.log_format)
    return settings


WIDTH = 100
LEAVE_WITHIN = 3.0
"""Seconds to wait at exit for threads and processes that handlers started."""


def main() -> None:
    """Run the command line and exit with one of Exit's codes."""
    arguments = _parser().parse_args()
    try:
        code = arguments.run(arguments)
        sys.stdout.flush()
    except ConfigError as error:
        sys.stderr.write(f"{error}\n")
        code = Exit.MISCONFIGURED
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
    for worker in (produce, consume, wait):
        command = _command(commands, worker)
        command.epilog = _variables(worker.__name__)
        command.set_defaults(run=lambda _arguments, worker=worker: worker(_settings()))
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


def _command(commands: Any, run: Callable[..., Exit]) -> argparse.ArgumentParser:
    text = inspect.getdoc(run) or ""
    summary = text.split("\n\n")[0].replace("\n", " ")
    command: argparse.ArgumentParser = commands.add_parser(
        run.__name__,
        help=summary.rstrip("."),
        description=text,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    command.set_defaults(run=run)
    return command
