"""The `workers` command. Each subcommand is a function, whose docstring is its help."""

from __future__ import annotations

import argparse
import inspect
import textwrap
from collections.abc import Callable
from functools import partial
from importlib import metadata, util

from pydantic import BaseModel, TypeAdapter

from rabbitmq_workers.cli import definitions, periodic, produce, publish, run, wait
from rabbitmq_workers.cli.dead import command as dead
from rabbitmq_workers.cli.dev import command as dev
from rabbitmq_workers.cli.process import run_and_exit
from rabbitmq_workers.options import ConsumerOptions, HandlerOptions, QueueOptions
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import (
    ConnectionSettings,
    ConsumerSettings,
    ProcessSettings,
    ProducerSettings,
    as_text,
    variable,
)

WIDTH = 100
NAME_WIDTH = 27
INTRODUCTION = "Settings are environment variables. Times are in seconds."


class _Parser(argparse.ArgumentParser):
    """Lists the settings only for --help: reading their descriptions would slow every start."""

    create_epilog: Callable[[], str] | None = None

    def format_help(self) -> str:
        if self.create_epilog:
            self.epilog = self.create_epilog()
        return super().format_help()


def main() -> None:
    """Run the command line and exit with one of Exit's codes."""
    arguments = _create_parser().parse_args()
    run_and_exit(partial(arguments.run, arguments))


def _create_parser() -> argparse.ArgumentParser:
    parser = _Parser(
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

    def add(
        function: Callable[..., Exit], epilog: Callable[[], str] | None = None
    ) -> argparse.ArgumentParser:
        description = inspect.getdoc(function) or ""
        command = commands.add_parser(
            function.__name__,
            help=description.partition("\n")[0].rstrip("."),
            description=description,
            formatter_class=argparse.RawDescriptionHelpFormatter,
        )
        command.create_epilog = epilog
        command.set_defaults(run=function)
        return command

    dev.add_arguments(
        add(dev.dev, lambda: "The app runs with the settings of `workers run --help`.")
    )
    run.add_arguments(add(run.run, partial(_worker_epilog, ConsumerSettings)))
    periodic.add_schedule_arguments(
        add(periodic.schedule, partial(_worker_epilog, ProcessSettings))
    )
    publish.add_arguments(add(publish.publish, _client_epilog))
    periodic.add_trigger_arguments(add(periodic.trigger, _client_epilog))
    # The chart's copy of this package omits `values`, to save space in Helm's release Secret.
    if util.find_spec("rabbitmq_workers.cli.values"):
        from rabbitmq_workers.cli.values import command as values

        values.add_arguments(add(values.values))
    definitions.add_arguments(add(definitions.definitions))
    add(produce.produce, partial(_worker_epilog, ProducerSettings))
    add(wait.wait, partial(_worker_epilog, ProcessSettings))
    periodic.add_tick_arguments(add(periodic.tick, _client_epilog))
    dead.add_arguments(add(dead.dead, _client_epilog))
    return parser


def _version() -> str:
    try:
        return metadata.version("rabbitmq-workers")
    except metadata.PackageNotFoundError:  # It runs from a copy of the source.
        return "(unknown version: the package is not installed)"


def _worker_epilog(model: type[BaseModel]) -> str:
    """Return the end of a worker command's --help: its variables and exit codes."""
    sections = [_client_epilog(), f"the worker:\n{_format_settings(_describe_settings(model))}"]
    if model is ConsumerSettings:
        sections.append(f"options of each queue:\n{_format_settings(_describe_options())}")

    codes = [f"  {code.value}  {code.name.lower()}: {code.meaning}" for code in Exit]
    sections.append("\n".join(["exit codes:", *codes]))
    return "\n\n".join(sections)


def _client_epilog() -> str:
    """Return the end of --help for a command such as `dead`: only the connection's variables."""
    settings = _format_settings(_describe_settings(ConnectionSettings))
    return f"{INTRODUCTION}\n\nthe broker:\n{settings}"


def _describe_settings(model: type[BaseModel]) -> dict[str, str]:
    described = {}
    for name, field in model.model_fields.items():
        if field.is_required():
            described[variable(name)] = f"{field.description} (required)"
        elif field.description:
            described[variable(name)] = _with_default(field.description, field.default)
    return described


def _describe_options() -> dict[str, str]:
    described: dict[str, str] = {}
    # pydantic reads a class's own docstrings, but not inherited ones.
    for options in (HandlerOptions, ConsumerOptions, QueueOptions):
        for name, schema in TypeAdapter(options).json_schema()["properties"].items():
            text = schema.get("description", "").removesuffix(".")
            described.setdefault(variable(name), _with_default(text, schema.get("default")))
    return described


def _with_default(text: str, default: object) -> str:
    if default in (None, "", {}):
        return text
    return f"{text} (default {as_text(default)})"


def _format_settings(settings: dict[str, str]) -> str:
    indent = " " * (NAME_WIDTH + 4)
    return "\n".join(
        textwrap.fill(f"  {name:{NAME_WIDTH}}  {meaning}", WIDTH, subsequent_indent=indent)
        for name, meaning in settings.items()
    )
