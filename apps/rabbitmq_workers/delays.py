"""Delay queues, where a message waits on the broker for a retry or for `publish(delay=)`.

Each queue has four delay queues. Each holds a message for a fixed time, then dead-letters it to the
tail of the queue. One such stay is a hop. A message that comes back before it is due takes another
hop, so any delay is possible.

Example:
    Declare the delay queues of `orders` with pika::

        for name, arguments in delay_queues("orders").items():
            channel.queue_declare(name, durable=True, arguments=arguments)
"""

from collections.abc import Mapping
from datetime import timedelta
from math import ceil
from typing import Any, NamedTuple

from rabbitmq_workers.headers import DUE_AT

type Duration = float | timedelta
"""Seconds, or a timedelta."""

TTL_SECONDS = {"5s": 5, "1m": 60, "10m": 600, "6h": 21_600}
"""How long each delay queue holds a message, by the end of its name, shortest first."""
SHORTEST = next(iter(TTL_SECONDS))
SLACK_SECONDS = 1.0
"""How far a hop may overshoot the due time.

Without it, a remainder of 59.9 seconds would take twelve short hops instead of one of a minute.
"""
LONGEST_DELAY = timedelta(days=3650)
"""A longer delay is refused, since it is probably a timestamp passed by mistake."""


class Hop(NamedTuple):
    """Where a message waits next."""

    queue: str
    expiration: str | None = None
    """The AMQP `expiration` in milliseconds, for a wait shorter than the shortest queue's TTL."""


def delay_queue_name(queue: str, suffix: str) -> str:
    """Return the name of one of the delay queues of `queue`, such as `orders.delay.5s`."""
    return f"{queue}.delay.{suffix}"


def delay_queues(queue: str) -> dict[str, dict[str, Any]]:
    """Return the delay queues of `queue`: each name with the arguments to declare it with.

    No policy can change the route in these arguments, but a policy's `overflow` beats x-overflow.
    """
    return {
        delay_queue_name(queue, suffix): {
            "x-queue-type": "quorum",
            "x-message-ttl": seconds * 1000,
            "x-dead-letter-exchange": "",
            "x-dead-letter-routing-key": queue,
            "x-dead-letter-strategy": "at-least-once",
            "x-overflow": "reject-publish",  # at-least-once requires it
        }
        for suffix, seconds in TTL_SECONDS.items()
    }


def find_owner(name: str) -> str | None:
    """Return the queue that a delay queue belongs to, or None for any other name."""
    queue, _, suffix = name.rpartition(".delay.")
    return queue if queue and suffix in TTL_SECONDS else None


def next_hop(queue: str, seconds: float) -> Hop:
    """Return the longest delay queue that fits into `seconds`, or `queue` if no time is left."""
    if seconds <= 0:
        return Hop(queue)

    if seconds < TTL_SECONDS[SHORTEST]:
        return Hop(delay_queue_name(queue, SHORTEST), str(ceil(seconds * 1000)))

    fitting = [suffix for suffix, ttl in TTL_SECONDS.items() if ttl <= seconds + SLACK_SECONDS]
    return Hop(delay_queue_name(queue, fitting[-1]))


def to_seconds(delay: object) -> float:
    """Return a Duration in seconds. Raises a ValueError that says what is valid."""
    if isinstance(delay, timedelta):
        delay = delay.total_seconds()

    if isinstance(delay, bool) or not isinstance(delay, int | float):
        raise ValueError("Give a number of seconds or a timedelta.")
    if not 0 <= delay <= LONGEST_DELAY.total_seconds():
        raise ValueError(f"A delay must be between 0 seconds and {LONGEST_DELAY.days} days.")
    return float(delay)


def seconds_left(delay: object) -> float:
    """Like `to_seconds`, but a negative delay counts as 0, as when `due - now()` is overdue."""
    if isinstance(delay, timedelta):
        delay = delay.total_seconds()

    is_past = isinstance(delay, int | float) and delay < 0
    return 0.0 if is_past else to_seconds(delay)


def encode_due_time(timestamp: float) -> int:
    """Convert seconds since 1970 to the milliseconds of a header, rounding up."""
    return ceil(timestamp * 1000)


def read_due_time(headers: Mapping[str, Any]) -> float:
    """Return when a message is due, in seconds since 1970, or 0 if it was not delayed."""
    return read_time(headers, DUE_AT)


def read_time(headers: Mapping[str, Any], name: str) -> float:
    """Return a header that holds a time, in seconds since 1970, or 0 if it has none."""
    milliseconds = headers.get(name)
    if isinstance(milliseconds, int) and 0 < milliseconds < 2**47:  # Publishers can set anything.
        return milliseconds / 1000
    return 0.0
