"""A thread pool for renders."""

from collections.abc import Callable, Sequence
from operator import call
lazy from concurrent.futures import ThreadPoolExecutor

THREADS = 2


def parallel_map[Item, Result](
    work: Callable[[Item], Result], items: Sequence[Item]
) -> list[Result]:
    """Map `work` over `items` in two threads. Helm releases the GIL while it renders."""
    with ThreadPoolExecutor(THREADS) as pool:
        return list(pool.map(work, items))


def alongside[Main, Result](
    main: Callable[[], Main], jobs: Sequence[Callable[[], Result]]
) -> tuple[Main, list[Result]]:
    """Call `main` while a second thread works through `jobs`. Return the results of both.

    `main` has a core to itself. Once it has ended, two threads share the jobs that are left.
    """
    with ThreadPoolExecutor(1) as pool:
        futures = [pool.submit(job) for job in jobs]
        try:
            result = main()
        finally:
            # Cancel from the end, so that the jobs that have started are the first ones.
            left = sum(future.cancel() for future in reversed(futures))

        started = len(jobs) - left
        rest = parallel_map(call, jobs[started:])
        return result, [*(future.result() for future in futures[:started]), *rest]
