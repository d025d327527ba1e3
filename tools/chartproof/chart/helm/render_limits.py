"""The limits of a render's time and memory.

Nothing can interrupt Helm, so a render runs in a thread that is abandoned when it exceeds a limit.
"""

import os
import resource
import sys
import time
from collections.abc import Callable
from threading import Thread

from chartproof.errors import InputError

VARIABLE = "CHARTPROOF_RENDER_TIMEOUT"
DEFAULT_SECONDS = 60
MAX_MIB = 1024
"""How much a render may add to the peak memory of the process."""
_POLL_SECONDS = 0.1

_abandoned: dict[Thread, str] = {}
"""The renders that exceeded a limit, each with its error message."""


class RunawayError(OSError):
    """A render has exceeded a limit.

    This is no ChartproofError, so that no caller takes it for a chart's refusal and tries again.
    `errors.user_errors` turns it into one.
    """


def call[Result](render: Callable[[], Result], case: str) -> Result:
    """Return the result of a render. Raises RunawayError.

    While an abandoned render still runs, every other render raises its error at once.
    """
    for thread, message in [*_abandoned.items()]:
        if thread.is_alive():
            raise RunawayError(message)

    seconds = _seconds()
    outcome: list[Result | Exception] = []
    # Python would wait for an executor's thread when it exits.
    thread = Thread(target=_complete, args=(outcome, render), daemon=True)
    if problem := _run(thread, seconds):
        _abandoned[thread] = f"case {case}: {problem}" if case else problem
        raise RunawayError(_abandoned[thread])

    if isinstance(result := outcome.pop(), Exception):
        raise result
    return result


def _run(thread: Thread, seconds: int) -> str | None:
    """Run a thread until it ends, or describe the limit that it exceeds."""
    start, mib_before = time.monotonic(), _peak_mib()
    thread.start()

    while True:
        thread.join(_POLL_SECONDS)
        if not thread.is_alive():
            return None
        if _peak_mib() - mib_before > MAX_MIB:
            return (
                f"the render took more than {MAX_MIB} MiB of memory."
                " Look for a huge loop in the templates, or a value that calls `tpl` on itself"
            )
        if time.monotonic() - start > seconds:
            return (
                f"the render didn't end within {seconds} seconds."
                f" Look for a huge loop in the templates, or set {VARIABLE} to more seconds"
            )


def _complete[Result](outcome: list[Result | Exception], render: Callable[[], Result]) -> None:
    try:
        outcome.append(render())
    except Exception as error:
        outcome.append(error)


def _peak_mib() -> int:
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak >> (20 if sys.platform == "darwin" else 10)  # macOS counts bytes, and Linux KiB.


def _seconds() -> int:
    text = os.environ.get(VARIABLE) or str(DEFAULT_SECONDS)
    if not text.isdecimal() or int(text) == 0:
        raise InputError(f"{VARIABLE}: expected a whole number of seconds above 0, found {text!r}")
    return int(text)
