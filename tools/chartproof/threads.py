"""A thread pool for renders."""

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

Item = TypeVar("Item")
Result = TypeVar("Result")

THREADS = 2


def parallel_map(work: Callable[[Item], Result], items: Sequence[Item]) -> list[Result]:
    """Map `work` over `items` in two threads. Helm releases the GIL while it renders."""
    with ThreadPoolExecutor(THREADS) as pool:
        return list(pool.map(work, items))
