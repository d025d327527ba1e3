"""Runs steps side by side."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor


def in_parallel[First, Second](
    first: Callable[[], First], second: Callable[[], Second]
) -> tuple[First, Second]:
    """Run both functions in threads, and return their results.

    If one raises, still wait for the other, which may hold a lock. Ctrl-C leaves the threads
    running, so the caller must then exit the process.
    """
    pool = ThreadPoolExecutor()
    first_future, second_future = pool.submit(first), pool.submit(second)
    pool.shutdown(wait=False)
    second_future.exception()  # waits
    return first_future.result(), second_future.result()
