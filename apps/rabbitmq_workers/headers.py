"""The names of the message headers that the broker and the workers write."""

from collections.abc import Mapping
from typing import Any

REPUBLISHED = "x-republished"
"""Marks a message that was published before, with the same id."""
RETRIES = "x-retries"
"""How many attempts have failed."""
DUE_AT = "x-due-at"
"""When a delayed message may be handled, in milliseconds since 1970."""
STALE_AT = "x-stale-at"
"""When a periodic handler's next run is due, in milliseconds since 1970. This run is then stale."""
EXPIRES_AT = "x-expires-at"
"""A table of one queue's name, and when the message expires there, in milliseconds since 1970.

The name keeps the time from applying to a handler of dead letters.
"""
CARRIED_DELIVERY_COUNT = "x-carried-delivery-count"
"""The failed deliveries of a message before it was copied, which resets the broker's count."""
REDRIVES = "x-redrives"
"""How often `workers dead redrive` has sent the message back."""
HOLDS = "x-holds"
"""The message types of what a generic model holds, with their bases, if its own type doesn't say:
`["Refund"]` for `Envelope(data=refund)`."""
AUDIT_ID = "x-audit-id"
"""Holds the sequential id that MQ_AUDIT needs, if MQ_SOURCE has set the message's id itself."""

# The copy for a retry or a dead letter has a new route, and must not expire or go to CC queues.
# These headers keep the original's values.
ORIGINAL_EXCHANGE = "x-original-exchange"
ORIGINAL_ROUTING_KEY = "x-original-routing-key"
ORIGINAL_EXPIRATION = "x-original-expiration"
ORIGINAL_USER_ID = "x-original-user-id"
ORIGINAL_CC = "x-original-cc"

# The cause of a dead letter. Spring AMQP has the same names for the message and the trace.
EXCEPTION_TYPE = "x-exception-type"
EXCEPTION_MESSAGE = "x-exception-message"
EXCEPTION_LOCATION = "x-exception-location"
EXCEPTION_STACKTRACE = "x-exception-stacktrace"
ATTEMPTS = "x-attempts"
FAILED_AT = "x-failed-at"
FAILED_BY = "x-failed-by"
FAILED_QUEUE = "x-failed-queue"
FAILED_HANDLER = "x-failed-handler"
CAUSE = (
    EXCEPTION_TYPE,
    EXCEPTION_MESSAGE,
    EXCEPTION_LOCATION,
    EXCEPTION_STACKTRACE,
    ATTEMPTS,
    FAILED_AT,
    FAILED_BY,
    FAILED_QUEUE,
    FAILED_HANDLER,
)

# RabbitMQ's own (docs: quorum-queues, "Poison Message Handling"; dlx, "Effects").
DELIVERY_COUNT = "x-delivery-count"
"""A quorum queue's count of failed deliveries."""
COUNTS = (DELIVERY_COUNT, "x-acquired-count")
DEATH = "x-death"
DEATHS = (
    DEATH,
    "x-first-death-exchange",
    "x-first-death-queue",
    "x-first-death-reason",
    "x-last-death-exchange",
    "x-last-death-queue",
    "x-last-death-reason",
    "x-opt-enqueue-time",
)


def read_count(headers: Mapping[str, Any], name: str) -> int:
    """Return a header's count, or 0 if it is missing or invalid: publishers can set anything."""
    count = headers.get(name)
    return int(count) if isinstance(count, int) and 0 < count < 2**31 else 0


def read_list(headers: Mapping[str, Any], name: str) -> list[Any]:
    """Return a header if it is a list, or else an empty list."""
    items = headers.get(name)
    return items if isinstance(items, list) else []


def drop_outdated(headers: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out the headers that describe the message from which a handler has forwarded them."""
    outdated = [RETRIES, HOLDS]
    if FAILED_QUEUE not in headers:  # A dead letter that is sent back needs its first route.
        outdated += [ORIGINAL_EXCHANGE, ORIGINAL_ROUTING_KEY]
    return {name: value for name, value in headers.items() if name not in outdated}


def read_text(headers: Mapping[str, Any], name: str) -> str | None:
    """Return a header if it is text, or None."""
    text = headers.get(name)
    return text if isinstance(text, str) else None
