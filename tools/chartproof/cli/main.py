"""Registers the commands and turns errors into exit codes.

Each command imports the code that does its work lazily, to keep `--help` fast.
"""

import sys
from typing import Annotated, Any
lazy from importlib.metadata import version

import typer
from typer.core import TyperArgument, TyperCommand, TyperOption

from chartproof.cli.coverage import coverage
from chartproof.cli.dependencies import dependencies
from chartproof.cli.diff import diff
from chartproof.cli.lint import lint
from chartproof.cli.package import package
from chartproof.cli.publish import publish
from chartproof.cli.render import render
from chartproof.cli.test import test
from chartproof.errors import ChartproofError, user_errors
from chartproof.terminal import echo
lazy from chartproof.chart.helm.helm_sdk import helm_version

COMMANDS = (lint, test, coverage, diff, dependencies, render, package, publish)


class _Command(TyperCommand):
    """Shows each argument by its metavar alone. Typer would add brackets and a Python type."""

    def collect_usage_pieces(self, ctx: Any) -> list[str]:  # noqa: ARG002 - Typer passes it
        return ["[OPTIONS]", *(metavar for metavar, _ in self._arguments())]

    def format_options(self, ctx: Any, formatter: Any) -> None:
        with formatter.section("Arguments"):
            formatter.write_dl(self._arguments())

        options = [option for option in self.get_params(ctx) if isinstance(option, TyperOption)]
        shown = [option for option in options if not option.hidden]
        with formatter.section("Options"):
            formatter.write_dl([option.get_help_record(ctx) for option in shown])

    def _arguments(self) -> list[tuple[str, str]]:
        arguments = (it for it in self.params if isinstance(it, TyperArgument))
        return [(str(argument.metavar), str(argument.help)) for argument in arguments]


app = typer.Typer(
    name="chartproof",
    help="Lint, test, compare and publish Helm charts.",
    no_args_is_help=True,
    pretty_exceptions_enable=False,
    rich_markup_mode=None,
    context_settings={"help_option_names": ["--help", "-h"], "max_content_width": 100},
)
for command in COMMANDS:
    # Without short_help, the list of commands cuts a summary off instead of wrapping it.
    summary = str(command.__doc__).partition("\n")[0]
    app.command(cls=_Command, short_help=summary)(command)


def _print_version(is_requested: bool) -> None:
    if is_requested:
        echo(f"chartproof {version('chartproof')}, with Helm {helm_version()}")
        raise typer.Exit


Version = Annotated[
    bool,
    typer.Option("--version", is_eager=True, callback=_print_version, help="Show the version."),
]


@app.callback()
def _options(version: Version = False) -> None:
    """Declare the options that come before a command."""


def main() -> None:
    """Run the command line. On an error, print its message to stderr and exit with its code."""
    try:
        with user_errors():
            try:
                app()
            finally:
                sys.stdout.flush()  # A result that can't be written is a failure.
    except ChartproofError as error:
        echo(error, err=True)
        sys.exit(error.exit_code)
