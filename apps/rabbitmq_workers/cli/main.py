"""The `workers` command. Each subcommand is a function, whose docstring is its help."""

import argparse
import inspect
from collections.abc import Callable
from functools import partial
from importlib import metadata, util

from rabbitmq_workers.cli import definitions, periodic, produce, publish, run, wait
from rabbitmq_workers.cli.dead import command as dead
from rabbitmq_workers.cli.dev import command as dev
from rabbitmq_workers.cli.help import epilog
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.runtime.shutdown import Exit


class _Parser(argparse.ArgumentParser):
    """Lists the settings only for --help: reading their descriptions would slow every start."""

    def format_help(self, formatter: argparse.HelpFormatter | None = None) -> str:
        if command := self.get_default("run"):
            self.epilog = epilog(command.__name__)
        return super().format_help(formatter)


def main() -> None:
    """Run the command line and exit with one of Exit's codes."""
    arguments = _create_parser().parse_args()
    run_and_exit(partial(arguments.run, arguments))


def _create_parser() -> argparse.ArgumentParser:
    parser = _Parser(
        prog="workers",
        description="Run Python handlers for RabbitMQ messages. To try an app, start with `dev`.",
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

    def add(function: Callable[..., Exit]) -> argparse.ArgumentParser:
        description = inspect.getdoc(function) or ""
        command = commands.add_parser(
            function.__name__,
            help=description.partition("\n")[0].rstrip("."),
            description=description,
            formatter_class=argparse.RawDescriptionHelpFormatter,
        )
        command.set_defaults(run=function)
        return command

    dev.add_arguments(add(dev.dev))
    run.add_arguments(add(run.run))
    publish.add_arguments(add(publish.publish))
    dead.add_arguments(add(dead.dead))
    periodic.add_trigger_arguments(add(periodic.trigger))
    # The chart's copy of this package omits `values`, to save space in Helm's release Secret.
    if util.find_spec("rabbitmq_workers.cli.values"):
        from rabbitmq_workers.cli.values import command as values

        values.add_arguments(add(values.values))
    definitions.add_arguments(add(definitions.definitions))
    periodic.add_schedule_arguments(add(periodic.schedule))
    produce.add_arguments(add(produce.produce))
    add(wait.wait)
    periodic.add_tick_arguments(add(periodic.tick))
    return parser


def _version() -> str:
    try:
        return metadata.version("rabbitmq-workers")
    except metadata.PackageNotFoundError:  # It runs from a copy of the source.
        return "(unknown version: the package is not installed)"
