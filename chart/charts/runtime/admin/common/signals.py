"""Keeps SIGTERM from interrupting a step that must finish."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def defer_sigterm() -> Iterator[None]:
    """Hold SIGTERM back until the block ends.

    Any other thread could receive the signal in the meantime. So start threads within such a block,
    and they never receive it.
    """
    blocked = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, blocked)
