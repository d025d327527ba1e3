"""Deduplication by message id."""

from __future__ import annotations

import inspect
from collections import OrderedDict
from concurrent.futures import Future
from threading import Lock
from typing import Any, Protocol

from rabbitmq_workers.message import Message
from rabbitmq_workers.runtime import loader

VARIABLE = "MQ_DEDUP"
METHODS = ("seen", "add")
REMEMBERED = 100_000


class Dedup(Protocol):
    """A store of handled ids. MQ_DEDUP names its class or factory, which takes no arguments.

    The methods must be thread-safe. If they raise, the message fails.
    """

    def seen(self, message_id: str) -> bool:
        """Return True if it was handled. Called only for redelivered or republished messages."""

    def add(self, message_id: str) -> None:
        """Record a message, after its handler has returned and before the ack."""


class Recent:
    """Remembers the last `size` ids in this process. Several workers need a shared store."""

    def __init__(self, size: int = REMEMBERED) -> None:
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


def unseen(dedup: Dedup, messages: list[Message]) -> list[Message]:
    """Leave out the redelivered and republished messages that the store has seen."""
    return [it for it in messages if not (it.id and it.repeated and _result(dedup.seen(it.id)))]


def record(dedup: Dedup, messages: list[Message]) -> None:
    """Add handled messages to the store."""
    for message in messages:
        if message.id:
            _result(dedup.add(message.id))  # type: ignore[func-returns-value]


def _result(returned: object) -> object:
    """Refuse an answer that is still to come: it would count as true. Raises TypeError."""
    if inspect.iscoroutine(returned):
        returned.close()
    if inspect.isawaitable(returned) or isinstance(returned, Future):
        kind = type(returned).__name__
        raise TypeError(f"the deduplication store returned a {kind}; expected a plain result")
    return returned


def load(spec: str) -> Dedup:
    """Import and create the store in MQ_DEDUP. Raises ConfigError if it is invalid."""
    made = loader.load(VARIABLE, spec)
    dedup = loader.call(VARIABLE, spec, made)
    for name in METHODS:
        if fault := _fault(getattr(dedup, name, None)):
            kind = type(dedup).__name__
            raise loader.config_error(
                VARIABLE, spec, f"{kind}.{name}() {fault}{loader.defined_at(made)}"
            )
    return dedup  # type: ignore[no-any-return]


def _fault(method: Any) -> str | None:
    """Return why a store's method is invalid, or None."""
    if not callable(method):
        return "is missing; expected seen(message_id) and add(message_id)"
    if inspect.iscoroutinefunction(method):
        return "is async; expected a plain method"  # A coroutine would count as true.
    takes = loader.describe_mismatch(method)
    return f"{takes}; expected one message_id: str" if takes else None
