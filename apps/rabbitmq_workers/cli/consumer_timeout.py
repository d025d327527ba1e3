"""How long the broker must let a consumer hold a message."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.limits import Limits
from rabbitmq_workers.settings import NO_QUEUE, for_queue, validate_settings

ANY_URL = "amqp://user:password@localhost/"
"""Settings need one, but nothing connects."""


def consumer_timeout(spec: ConsumerSpec, worker_wide: Mapping[str, Any] = {}) -> int | None:
    """Return the seconds that a consumer needs, or None if RabbitMQ's default is enough.

    `worker_wide` has settings by field, which the consumer's options override. Raises ConfigError.
    """
    worker = validate_settings({**worker_wide, "url": ANY_URL, "queue": NO_QUEUE})
    settings = for_queue(worker, spec.queue, spec.options)
    return Limits.for_consumer(settings, spec).consumer_timeout
