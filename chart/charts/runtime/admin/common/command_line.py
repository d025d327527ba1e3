"""What the two command lines share: `python3 -m admin` and `python3 -m admin.guard`."""

import argparse
import os
import sys
from collections.abc import Sequence

from admin.common.errors import InputError
from admin.common.settings import Settings

INTERRUPTED = 130


def run_command(parser: argparse.ArgumentParser, argv: Sequence[str] | None) -> int:
    """Run a command. Returns 0 on success, 1 on failure, and 2 for bad input."""
    arguments = parser.parse_args(argv)
    try:
        succeeded = arguments.run(Settings.from_environment(os.environ), arguments)
    except InputError as error:
        sys.stderr.write(f"error: {error}\n")
        return 2
    except KeyboardInterrupt, BrokenPipeError:
        return INTERRUPTED
    return 0 if succeeded else 1


def add_timeout(command: argparse.ArgumentParser, default: float) -> None:
    """Give a command the option --timeout."""
    description = "how long to try again (default: %(default)g)"
    command.add_argument(
        "--timeout", metavar="SECONDS", type=float, default=default, help=description
    )
