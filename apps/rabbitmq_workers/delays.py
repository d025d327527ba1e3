"""Delay queues, where a message waits on the broker for a retry or for `publish(delay=)`.

Each queue has four. One holds a message for a fixed time, then dead-letters it to the tail of its
queue. A message that comes back before it is due takes another hop, so any delay is possible.

Example:
    Declare those of `orders` with pika::

        for name, arguments in delay_queues("orders").items():
            channel.queue_declare(name, durable=True, arguments=arguments)
"""

from __future__ import annotations

from typing import Any

TTL_SECONDS = {"5s": 5, "1m": 60, "10m": 600, "6h": 21_600}
"""How long each delay queue holds a message, by the end of its name, shortest first."""


def delay_queue_name(queue: str, suffix: str) -> str:
    """Return the name of one of the delay queues of `queue`, such as `orders.delay.5s`."""
    return f"{queue}.delay.{suffix}"


def delay_queues(queue: str) -> dict[str, dict[str, Any]]:
    """Return the delay queues of `queue`: each name with the arguments to declare it with.

    They are arguments because no policy can override those.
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
