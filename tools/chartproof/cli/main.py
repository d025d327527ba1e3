"""Registers the commands and turns errors into exit codes.

Commands only parse options and print. They import the rest lazily, to keep `--help` fast.
"""

import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Annotated, Any

import typer
from typer.core import TyperCommand, TyperGroup, TyperOption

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

COMMANDS: Mapping[str, Sequence[Callable[..., None]]] = {
    "Check": (lint, test, coverage, diff),
    "Develop": (dependencies, render),
    "Publish": (package, publish),
}


def _without_flag_types(parameters: list[Any]) -> list[Any]:
    """Keep the help from printing `<bool>` after each flag."""
    for parameter in parameters:
        if isinstance(parameter, TyperOption) and parameter.is_flag:
            parameter.metavar = " "
    return parameters


class _Command(TyperCommand):
    def get_params(self, ctx: Any) -> list[Any]:
        return _without_flag_types(super().get_params(ctx))


class _Group(TyperGroup):
    def get_params(self, ctx: Any) -> list[Any]:
        return _without_flag_types(super().get_params(ctx))


app = typer.Typer(
    name="chartproof",
    cls=_Group,
    help="Lint, test, compare and publish Helm charts.",
    no_args_is_help=True,
    pretty_exceptions_enable=False,
    context_settings={"help_option_names": ["--help", "-h"]},
)
for group, commands in COMMANDS.items():
    for command in commands:
        app.command(cls=_Command, rich_help_panel=group)(command)


def _print_version(is_requested: bool) -> None:
    if is_requested:
        from importlib.metadata import version

        from chartproof.chart.helm.helm_sdk import helm_version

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
            app()
    except ChartproofError as error:
        echo(error, err=True)
        sys.exit(error.exit_code)
