"""Registers the commands and turns errors into exit codes.

Commands only parse options and print. They import the rest lazily, to keep `--help` fast.
"""

import sys

import typer

from chartproof.cli.coverage import coverage
from chartproof.cli.diff import diff
from chartproof.cli.docs import docs
from chartproof.cli.graph import graph
from chartproof.cli.lint import lint
from chartproof.cli.new import new
from chartproof.cli.package import package
from chartproof.cli.publish import publish
from chartproof.cli.release import release
from chartproof.cli.render import render
from chartproof.cli.sign import sign
from chartproof.cli.test import test
from chartproof.cli.verify import verify
from chartproof.errors import ChartproofError
from chartproof.terminal import say

COMMANDS = (
    render,
    lint,
    graph,
    test,
    coverage,
    docs,
    new,
    diff,
    release,
    package,
    sign,
    verify,
    publish,
)

app = typer.Typer(
    name="chartproof",
    help="Lint, test, compare and publish Helm charts.",
    no_args_is_help=True,
    pretty_exceptions_enable=False,
)
for command in COMMANDS:
    app.command()(command)


def main() -> None:
    """Run the command line. On an error, print its message to stderr and exit with its code."""
    try:
        app()
    except ChartproofError as error:
        say(error, err=True)
        sys.exit(error.exit_code)
    except RecursionError:
        say("the chart's values or objects are nested too deeply", err=True)
        sys.exit(2)
    except OSError as error:
        say(f"{error.filename}: {error.strerror}" if error.filename else error, err=True)
        sys.exit(1)
