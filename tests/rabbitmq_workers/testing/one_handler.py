"""Runs one handler on a MemoryBroker."""

from collections.abc import Callable, Iterable
from typing import Any

from rabbitmq_workers import App, Body
from rabbitmq_workers.testing import Consumed, MemoryBroker


def deliver(handler: Callable[..., object], messages: Iterable[Body], **options: Any) -> Consumed:
    """Deliver messages to a handler with these options of `App.consumer`. They may fail."""
    app = App()
    app.consumer("queue", **options)(handler)

    with MemoryBroker(app, raise_errors=False) as broker:
        return broker.deliver("queue", messages)
