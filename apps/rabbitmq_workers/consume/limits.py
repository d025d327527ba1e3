"""How much a consumer works on at once."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.handlers import is_async, takes_batches
from rabbitmq_workers.settings import LARGEST_PREFETCH, Settings

BATCH = 50
ASYNC_CONCURRENCY = 100
MESSAGES_PER_HANDLER = 4
BATCHES_PER_HANDLER = 2


class Limits(NamedTuple):
    """The settings with their defaults, which depend on the handler."""

    concurrency: int
    batch: int
    """Messages per call; 1 unless the handler takes batches."""
    prefetch: int

    @classmethod
    def for_handler(cls, settings: Settings, handler: Callable[..., object]) -> Limits:
        """Fill in the defaults. Raises ConfigError if the settings don't fit the handler."""
        concurrency = settings.concurrency or _default_concurrency(settings, handler)

        if takes_batches(handler):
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
        prefetch = settings.prefetch or min(calls_ahead * concurrency * batch, LARGEST_PREFETCH)
        return cls(concurrency, batch, prefetch)


def _default_concurrency(settings: Settings, handler: Callable[..., object]) -> int:
    if settings.single_active_consumer or settings.pool == "processes" or takes_batches(handler):
        return 1
    return ASYNC_CONCURRENCY if is_async(handler) else 1


def _default_batch(settings: Settings) -> int:
    if settings.prefetch is None:
        return BATCH
    return max(1, min(BATCH, settings.prefetch // BATCHES_PER_HANDLER))
