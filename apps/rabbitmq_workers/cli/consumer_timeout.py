"""How long the broker must let a consumer hold a message."""

from __future__ import annotations

from collections.abc import Mapping
from math import ceil
from typing import Any

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.limits import Limits
from rabbitmq_workers.settings import NO_QUEUE, for_queue, validate_settings

BROKER_DEFAULT_SECONDS = 1800
MARGIN_SECONDS = 300
"""For the grace after a timeout, and for the confirm of a failed message's copy."""
ANY_URL = "amqp://user:password@localhost/"
"""Settings need one, but nothing connects."""


def consumer_timeout(spec: ConsumerSpec, worker_wide: Mapping[str, Any] = {}) -> int | None:
    """Return the seconds that a consumer needs, or None if RabbitMQ's default is enough.

    `worker_wide` has settings by field, which the consumer's options override. Raises ConfigError.
    """
    worker = validate_settings({**worker_wide, "url": ANY_URL, "queue": NO_QUEUE})
    settings = for_queue(worker, spec.queue, spec.options)
    if settings.handler_timeout is None:
        return None

    # The clock starts at the delivery, and the last prefetched message waits for all before it.
    limits = Limits.for_handler(settings, spec.handler)
    turns = ceil(limits.prefetch / (limits.concurrency * limits.batch))
    seconds = ceil(turns * settings.handler_timeout) + MARGIN_SECONDS
    return seconds if seconds > BROKER_DEFAULT_SECONDS else None
