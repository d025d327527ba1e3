"""Runs one handler on a MemoryBroker."""

from collections.abc import Callable, Iterable
from typing import Any

from rabbitmq_workers import App, Body
from rabbitmq_workers.testing import Consumed, MemoryBroker


def consume(
    handler: Callable[..., object],
    messages: Iterable[Body],
    *,
    lose_connection_after: int | None = None,
    **options: Any,
) -> Consumed:
    """Deliver messages to a handler with these options of `App.consumer`."""
    app = App()
    app.consumer("queue", **options)(handler)

    with MemoryBroker(app) as broker:
        return broker.deliver("queue", messages, lose_connection_after=lose_connection_after)
