"""How much a consumer works on at once."""

from __future__ import annotations

from math import ceil
from typing import NamedTuple

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import LARGEST_PREFETCH, Settings, for_handler

BATCH = 50
ASYNC_CONCURRENCY = 100
MESSAGES_PER_HANDLER = 4
BATCHES_PER_HANDLER = 2
DEFAULT_CONSUMER_TIMEOUT = 1800
"""Seconds after which RabbitMQ takes an unacknowledged message back."""
SETTLE_SECONDS = 300
"""Allowed for stopping an overdue handler, and for the confirm of a failed message's copy."""
PERIODIC_TIMEOUT = DEFAULT_CONSUMER_TIMEOUT - SETTLE_SECONDS
"""Seconds for a periodic handler without a timeout: one hung run must not block all later ones."""


class Limits(NamedTuple):
    """The settings with their defaults, which depend on the handlers."""

    concurrency: int
    batch: int
    """Messages per call; 1 unless the handler takes batches."""
    prefetch: int
    consumer_timeout: int | None
    """Seconds that the queue must let a message be held; None if RabbitMQ's default is enough."""

    @classmethod
    def for_consumer(cls, settings: Settings, spec: ConsumerSpec) -> Limits:
        """Fill in the defaults. Raises ConfigError if the settings don't fit the handlers."""
        concurrency = settings.concurrency or _default_concurrency(settings, spec)
        timeout = longest_timeout(settings, spec)

        if spec.takes_batches:
            batch = settings.batch or _default_batch(settings)
            calls_ahead = BATCHES_PER_HANDLER
        elif settings.batch:
            raise ConfigError(
                f"MQ_BATCH={settings.batch}: unused, since {settings.handler} takes one message;"
                " expected a handler whose first parameter is annotated list[...]"
            )
        else:
            batch, calls_ahead = 1, MESSAGES_PER_HANDLER

        if settings.single_active_consumer:
            calls_ahead = 1  # A prefetched message would overtake one that fails.
        elif timeout:
            calls_ahead = min(calls_ahead, _calls_in_default_timeout(timeout))

        prefetch = settings.prefetch or min(calls_ahead * concurrency * batch, LARGEST_PREFETCH)
        consumer_timeout = _consumer_timeout(timeout, concurrency, batch, prefetch)
        return cls(concurrency, batch, prefetch, consumer_timeout)


def longest_timeout(settings: Settings, spec: ConsumerSpec) -> float | None:
    """Return the longest timeout of a queue's handlers, or None if none has one."""
    timeouts = [for_handler(settings, each.options).handler_timeout for each in spec.handlers]
    return max(filter(None, timeouts), default=None)


def _calls_in_default_timeout(timeout: float) -> int:
    """Return how many calls each handler may prefetch for. See `_consumer_timeout`."""
    calls = int((DEFAULT_CONSUMER_TIMEOUT - SETTLE_SECONDS) / timeout)
    return max(1, calls - 1)


def _consumer_timeout(
    timeout: float | None, concurrency: int, batch: int, prefetch: int
) -> int | None:
    """The broker's clock starts at the delivery, so it includes the wait for a free handler."""
    if timeout is None:
        return None

    calls = ceil(prefetch / (concurrency * batch))
    if batch > 1:
        calls *= 1 + batch  # A batch that fails runs again, one message at a time.
    calls += 1  # A message that must run alone waits for all others.

    seconds = ceil(calls * timeout) + SETTLE_SECONDS
    return seconds if seconds > DEFAULT_CONSUMER_TIMEOUT else None


def _default_concurrency(settings: Settings, spec: ConsumerSpec) -> int:
    if settings.single_active_consumer or settings.pool == "processes" or spec.takes_batches:
        return 1
    return ASYNC_CONCURRENCY if spec.is_async else 1


def _default_batch(settings: Settings) -> int:
    if settings.prefetch is None:
        return BATCH
    return max(1, min(BATCH, settings.prefetch // BATCHES_PER_HANDLER))
