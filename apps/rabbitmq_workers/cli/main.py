"""The `workers` command. Each subcommand is a function, whose docstring is its help."""

from __future__ import annotations

import argparse
import inspect
from collections.abc import Callable
from functools import partial
from importlib import metadata, util

from rabbitmq_workers.cli import definitions, epilogs, produce, publish, run, tick, trigger, wait
from rabbitmq_workers.cli.dead import command as dead
from rabbitmq_workers.cli.dev import command as dev
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import (
    ConsumerSettings,
    ProcessSettings,
    ProducerSettings,
)


def main() -> None:
    """Run the command line and exit with one of Exit's codes."""
    arguments = _create_parser().parse_args()
    run_and_exit(partial(arguments.run, arguments))


def _create_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="workers",
        description="Publish to RabbitMQ and consume from it without losing a message.",
    )
    parser.add_argument(
        "-V",
        "--version",
        action="version",
        version=f"workers {_version()}",
        help="show the version",
    )
    commands = parser.add_subparsers(
        title="commands (each has its own --help)", required=True, metavar="COMMAND"
    )

    def add(function: Callable[..., Exit], epilog: str | None = None) -> argparse.ArgumentParser:
        description = inspect.getdoc(function) or ""
        command = commands.add_parser(
            function.__name__,
            help=description.partition("\n")[0].rstrip("."),
            description=description,
            epilog=epilog,
            formatter_class=argparse.RawDescriptionHelpFormatter,
        )
        command.set_defaults(run=function)
        return command

    client_settings = epilogs.for_client()
    dev.add_arguments(add(dev.dev, "The app runs with the settings of `workers run --help`."))
    run.add_arguments(add(run.run, epilogs.for_worker(ConsumerSettings)))
    publish.add_arguments(add(publish.publish, client_settings))
    trigger.add_arguments(add(trigger.trigger, client_settings))
    # The chart's copy lacks this command, which would only fill Helm's release Secret.
    if util.find_spec("rabbitmq_workers.cli.values"):
        from rabbitmq_workers.cli.values import command as values

        values.add_arguments(add(values.values))
    definitions.add_arguments(add(definitions.definitions))
    add(produce.produce, epilogs.for_worker(ProducerSettings))
    add(wait.wait, epilogs.for_worker(ProcessSettings))
    tick.add_arguments(add(tick.tick, client_settings))
    dead.add_arguments(add(dead.dead, client_settings))
    return parser


def _version() -> str:
    try:
        return metadata.version("rabbitmq-workers")
    except metadata.PackageNotFoundError:  # It runs from a copy of the source.
        return "(unknown version: the package is not installed)"
