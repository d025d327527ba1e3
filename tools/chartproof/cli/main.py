"""Registers the commands and turns errors into exit codes.

Each command imports the code that does its work lazily, so that it costs the others nothing.
"""

import sys
from argparse import ArgumentParser
from collections.abc import Sequence
lazy from importlib.metadata import version

lazy from argcomplete import autocomplete

from chartproof.cli import coverage, dependencies, diff, lint, package, publish, render, test
from chartproof.cli.parsing import Commands, add_commands, run_command
from chartproof.errors import ChartproofError, user_errors
from chartproof.terminal import echo
lazy from chartproof.chart.helm.helm_sdk import helm_version
lazy from chartproof.cli import completion

COMMANDS: Commands = {
    lint.lint: lint.add_arguments,
    test.test: test.add_arguments,
    coverage.coverage: coverage.add_arguments,
    diff.diff: diff.add_arguments,
    dependencies.dependencies: dependencies.add_arguments,
    render.render: render.add_arguments,
    package.package: package.add_arguments,
    publish.publish: publish.add_arguments,
}


def main() -> None:
    """Run the command line. On an error, print its message to stderr and exit with its code."""
    try:
        with user_errors():
            try:
                if not run_command("chartproof", COMMANDS, sys.argv[1:]):
                    _run_without_command(sys.argv[1:2])
            finally:
                sys.stdout.flush()  # A result that can't be written is a failure.
    except KeyboardInterrupt:
        sys.exit(130)
    except ChartproofError as error:
        if not isinstance(error.__cause__, BrokenPipeError):  # A reader such as `head` has left.
            echo(error, err=True)
        sys.exit(error.exit_code)
    sys.exit(0)


def _run_without_command(words: Sequence[str]) -> None:
    parser = ArgumentParser(
        "chartproof", description="Lint, test, compare and publish Helm charts."
    )
    add = parser.add_argument
    add("--version", action="store_true", help="Show the version.")
    add("--install-completion", action="store_true", help="Install tab completion for your shell.")
    add("--show-completion", action="store_true", help="Print the script for tab completion.")
    add_commands(parser, COMMANDS)
    autocomplete(parser)  # This exits if the shell is asking for completions.

    # An error would quote the value of a misplaced option, which may be a password.
    arguments = parser.parse_args([word.partition("=")[0] for word in words])
    if arguments.version:
        echo(f"chartproof {version('chartproof')}, with Helm {helm_version()}")
    elif arguments.install_completion:
        echo(f"Added tab completion to {completion.install()}. Open a new terminal to use it.")
    elif arguments.show_completion:
        echo(completion.script())
    else:
        parser.exit(2, parser.format_help())
