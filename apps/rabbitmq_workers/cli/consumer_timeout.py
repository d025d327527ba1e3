"""How long the broker must let a consumer hold a message."""

from __future__ import annotations

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.limits import Limits
from rabbitmq_workers.settings import NO_QUEUE, for_queue, validate_settings

ANY_URL = "amqp://user:password@localhost/"
"""Settings need one, but nothing connects."""


def consumer_timeout(spec: ConsumerSpec) -> int | None:
    """Return the seconds that a consumer needs, or None if RabbitMQ's default is enough.

    Raises ConfigError.
    """
    worker = validate_settings({"url": ANY_URL, "queue": NO_QUEUE})
    settings = for_queue(worker, spec.queue, spec.options)
    return Limits.for_consumer(settings, spec).consumer_timeout
