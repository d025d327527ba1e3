"""The time limit of a render.

Nothing can interrupt Helm, so a render runs in a thread that is abandoned when its time is up.
"""

import os
from collections.abc import Callable
from concurrent.futures import Future
from threading import TIMEOUT_MAX, Thread
from typing import TypeVar

from chartproof.errors import InputError

Result = TypeVar("Result")

VARIABLE = "CHARTPROOF_RENDER_TIMEOUT"
DEFAULT_SECONDS = 60

_abandoned: dict[Thread, str] = {}
"""The renders that ran out of time, each with its error message."""


def call(render: Callable[[], Result], case: str) -> Result:
    """Return the result of a render, or raise TimeoutError.

    That is no ChartproofError, so that no caller takes it for a chart's refusal and tries again.
    While an abandoned render still runs, every other render raises its error at once.
    """
    for thread, message in [*_abandoned.items()]:
        if thread.is_alive():
            raise TimeoutError(message)

    seconds = _seconds()
    future: Future[Result] = Future()
    # Python would wait for an executor's thread when it exits.
    thread = Thread(target=_complete, args=(future, render), daemon=True)
    thread.start()
    thread.join(min(seconds, TIMEOUT_MAX))
    if future.done():
        return future.result()

    prefix = f"case {case}: " if case else ""
    _abandoned[thread] = (
        f"{prefix}the render didn't end within {seconds} seconds."
        f" Look for a huge loop in the templates, or set {VARIABLE} to more seconds"
    )
    raise TimeoutError(_abandoned[thread])


def _complete(future: Future[Result], render: Callable[[], Result]) -> None:
    try:
        future.set_result(render())
    except Exception as error:
        future.set_exception(error)


def _seconds() -> int:
    text = os.environ.get(VARIABLE) or str(DEFAULT_SECONDS)
    if not text.isdecimal() or int(text) == 0:
        raise InputError(f"{VARIABLE}: expected a whole number of seconds above 0, found {text!r}")
    return int(text)
