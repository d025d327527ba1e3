"""Deduplication by message id."""

from __future__ import annotations

import inspect
from collections import OrderedDict
from collections.abc import Sequence
from concurrent.futures import Future
from threading import Lock
from typing import Any, Protocol

from rabbitmq_workers.app import App, FunctionApp
from rabbitmq_workers.message import Message
from rabbitmq_workers.runtime import loader

VARIABLE = "MQ_DEDUP"
METHODS = ("seen", "add")
RECENT_IDS = 100_000


class Dedup(Protocol):
    """A store of handled ids. MQ_DEDUP names its class or factory, which takes no arguments.

    The methods must be thread-safe. If they raise, the message fails.

    Example:
        ```python
        from rabbitmq_workers import Dedup

        class Handled:
            def __init__(self) -> None:
                self.ids: set[str] = set()  # Several workers need a database instead.

            def seen(self, message_id: str) -> bool:
                return message_id in self.ids

            def add(self, message_id: str) -> None:
                self.ids.add(message_id)

        store: Dedup = Handled()
        ```
    """

    def seen(self, message_id: str) -> bool:
        """Return True if it was handled. Called only for redelivered or republished messages."""

    def add(self, message_id: str) -> None:
        """Record a message, after its handler has returned and before the ack."""


class Recent:
    """Remembers the last `size` ids in this process. Several workers need a shared store."""

    def __init__(self, size: int = RECENT_IDS) -> None:
        self._size = size
        self._ids: OrderedDict[str, None] = OrderedDict()
        self._lock = Lock()

    def seen(self, message_id: str) -> bool:
        """Return True if the id is recent."""
        return message_id in self._ids

    def add(self, message_id: str) -> None:
        """Remember the id, and forget the oldest one when there are too many."""
        with self._lock:
            self._ids[message_id] = None
            self._ids.move_to_end(message_id)
            if len(self._ids) > self._size:
                self._ids.popitem(last=False)


class ForQueue:
    """One queue's part of a store. An exchange may route the same id to several queues."""

    def __init__(self, store: Dedup, queue: str) -> None:
        self._store = store
        self._queue = queue

    def seen(self, message_id: str) -> bool:
        """Return True if this queue's consumer handled it."""
        return self._store.seen(f"{self._queue}:{message_id}")

    def add(self, message_id: str) -> None:
        """Record it for this queue."""
        return self._store.add(f"{self._queue}:{message_id}")


def split_by_queue(store: Dedup | None, app: App, queues: Sequence[str]) -> dict[str, Dedup]:
    """Return each queue's part of a store. A function on one queue has all of it."""
    if store is None:
        return {}
    if isinstance(app, FunctionApp) and len(queues) == 1:
        return {queues[0]: store}
    return {queue: ForQueue(store, queue) for queue in queues}


def drop_duplicates(store: Dedup, messages: list[Message]) -> list[Message]:
    """Leave out the redelivered and republished messages that the store has seen."""
    return [
        message
        for message in messages
        if not (message.id and message.repeated and _require_plain(store.seen(message.id)))
    ]


def record(store: Dedup, messages: list[Message]) -> None:
    """Add handled messages to the store."""
    for message in messages:
        if message.id:
            _require_plain(store.add(message.id))  # type: ignore[func-returns-value]


def _require_plain(returned: object) -> object:
    """Refuse an answer that is still to come: it would count as true. Raises TypeError."""
    if inspect.iscoroutine(returned):
        returned.close()
    if inspect.isawaitable(returned) or isinstance(returned, Future):
        kind = type(returned).__name__
        raise TypeError(f"the deduplication store returned a {kind}; expected a plain result")
    return returned


def load(spec: str) -> Dedup:
    """Import and create the store in MQ_DEDUP. Raises ConfigError if it is invalid."""
    factory = loader.load(VARIABLE, spec)
    store: Dedup = loader.call(VARIABLE, spec, factory)

    for name in METHODS:
        if problem := _find_problem(getattr(store, name, None)):
            reason = f"{type(store).__name__}.{name}() {problem}{loader.defined_at(factory)}"
            raise loader.config_error(VARIABLE, spec, reason)

    return store


def _find_problem(method: Any) -> str | None:
    """Return why a store's method is invalid, or None."""
    if not callable(method):
        return "is missing; expected seen(message_id) and add(message_id)"
    if inspect.iscoroutinefunction(method):
        return "is async; expected a plain method"  # A coroutine would count as true.
    if mismatch := loader.describe_mismatch(method):
        return f"{mismatch}; expected one message_id: str"
    return None
