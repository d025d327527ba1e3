"""Go's garbage collector settings. By default, collecting takes a third of each render.

Go reads the environment that the process started with, so changing os.environ has no effect.
"""

import os
import sys

TUNING = {"GOGC": "400", "GOMEMLIMIT": "768MiB"}
"""Collect garbage when the heap has grown fivefold, and sooner once it nears the limit.

The limit is below `render_limits.MAX_MIB`, so that garbage alone never stops a render. With a much
lower one, Go would collect all the time for a large chart.
"""
_LARGE_VALUES = 1 << 20
"""With a values.yaml of more bytes, `TUNING` costs `diff` hundreds of MB and saves it no time."""


def restart(*commands: str) -> None:
    """Re-execute the process with `TUNING` if it is running one of `commands`.

    This starts Python twice, so use it only for commands that render a lot. It does nothing if
    chartproof was called from another program, or if GOGC or GOMEMLIMIT is already set.
    """
    is_command = sys.orig_argv[1:] == sys.argv and len(sys.argv) > 1 and sys.argv[1] in commands
    is_tuned = any(name in os.environ for name in TUNING)
    if is_tuned or not is_command or os.name != "posix":
        return

    files = filter(os.path.isfile, (f"{word}/values.yaml" for word in (".", *sys.argv[2:])))
    if sys.argv[1] == "diff" and max(map(os.path.getsize, files), default=0) > _LARGE_VALUES:
        return

    command = [sys.executable, *sys.orig_argv[1:]]
    os.execve(sys.executable, command, os.environ | TUNING)  # noqa: S606 - our own command line
