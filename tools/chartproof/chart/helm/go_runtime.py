"""Go's garbage collector settings. They save 2 of 11 s when linting this repository's chart.

Go reads the environment that the process started with, so changing os.environ has no effect.
"""

import os
import sys

TUNING = {"GOGC": "off", "GOMEMLIMIT": "120MiB"}
"""Collect garbage only at this memory limit. A higher limit isn't faster."""


def restart(*commands: str) -> None:
    """Re-execute the process with `TUNING` if it is running one of `commands`.

    This costs 0.1 s, so use it only for commands that render a lot. It does nothing if chartproof
    was called from another program, or if GOGC or GOMEMLIMIT is already set.
    """
    is_command = sys.orig_argv[1:] == sys.argv and len(sys.argv) > 1 and sys.argv[1] in commands
    is_tuned = any(name in os.environ for name in TUNING)
    if is_tuned or not is_command or os.name != "posix":
        return

    command = [sys.executable, *sys.orig_argv[1:]]
    os.execve(sys.executable, command, os.environ | TUNING)  # noqa: S606 - our own command line
