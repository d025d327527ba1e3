"""Waits for a condition instead of a fixed time."""

from collections.abc import Callable
from time import monotonic, sleep

COMMAND_TIMEOUT_SECONDS = 16 * 60
"""The time limit for a command. It exceeds Helm's longest --timeout, so Helm reports first."""


def wait_until[Found](
    condition: Callable[[], Found | None], within_s: float = 60, every_s: float = 0.01
) -> Found:
    """Poll until `condition` returns a true value, and return it.

    Raises AssertionError after `within_s` seconds.
    """
    __tracebackhide__ = True  # pytest shows the caller's line, which has the condition.
    deadline = monotonic() + within_s
    while not (found := condition()):
        assert monotonic() < deadline, f"the condition is still false after {within_s:g} s"
        sleep(every_s)
    return found
