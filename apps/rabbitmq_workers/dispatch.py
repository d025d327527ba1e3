"""Chooses among the handlers of one queue, by the message's type."""

from __future__ import annotations

import difflib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from rabbitmq_workers import payloads
from rabbitmq_workers.errors import (
    ConfigError,
    InvalidPayloadError,
    MalformedPayloadError,
    UnknownTypeError,
)
from rabbitmq_workers.handlers import HandlerSpec, Signature, is_async
from rabbitmq_workers.message import Message
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.ticks import is_tick

NO_HANDLER = ""
"""The handler's name for a message that none takes."""
MAX_LISTED = 5
"""Names to list in an error."""
OWN_QUEUE = "give one of them its own queue"


@dataclass(frozen=True, eq=False)
class Handler:
    """A valid handler, as one of its queue's."""

    name: str
    """Unique on its queue. Logs, metrics and dead letters use it."""
    spec: HandlerSpec
    signature: Signature
    types: tuple[str, ...]
    """The message types that it takes; none if its payload is no class."""

    def __str__(self) -> str:
        return f"{self.spec.name}{loader.defined_at(self.spec.function)}"


class HandlerTable:
    """A queue's handlers, by type. Creating it raises ConfigError if they can't share a queue."""

    def __init__(self, specs: Sequence[HandlerSpec]) -> None:
        self.handlers = _create_handlers(specs)
        for sibling in self.handlers[1:]:
            _check_siblings(self.handlers[0], sibling)

        self._by_type = _index_by_type(self.handlers)
        self._for_untyped = [handler for handler in self.handlers if not handler.spec.types]
        _check_untyped(self._for_untyped)
        self._catch_all = _find_catch_all(self.handlers)

    def find(self, message: Message) -> Handler | None:
        """Return the handler if the message's type alone decides it. Runs no user code."""
        if not message.type:
            return self._for_untyped[0] if len(self._for_untyped) == 1 else None
        if handler := self._by_type.get(message.type):
            return handler

        # A new schedule's tick may precede its handler, and would pass for an empty payload.
        if is_tick(message) and (self._by_type or self.handlers[0].signature.decode):
            return None
        return self._catch_all

    def choose(self, message: Message) -> Handler:
        """Return the handler of the message's type, or without one the only handler that fits.

        Raises UnknownTypeError, MalformedPayloadError, or whatever a validator raises.
        """
        if handler := self.find(message):
            return handler
        if is_tick(message):
            raise UnknownTypeError(
                f"no periodic handler is named {message.type!r}; deploy it, or remove its schedule"
            )
        if message.type:
            raise UnknownTypeError(self._describe_unknown(message.type))

        fitting = self._find_fitting(message)
        if len(fitting) == 1:
            return fitting[0]

        names = _list([handler.name for handler in fitting]) or "no handler"
        raise UnknownTypeError(
            f"the message has no type, and its body fits {names}; publish it with one of the"
            f" types {_list(list(self._by_type))}"
        )

    def _find_fitting(self, message: Message) -> list[Handler]:
        fitting, malformed = [], []
        for handler in self._for_untyped:
            try:
                if handler.signature.decode:
                    handler.signature.decode(message)
            except UnknownTypeError:  # It fits several members of a union.
                fitting.append(handler)
            except MalformedPayloadError as error:
                malformed.append(error)
            except InvalidPayloadError:
                continue
            else:
                fitting.append(handler)

        if malformed and len(malformed) == len(self._for_untyped):
            raise malformed[0]
        return fitting

    def _describe_unknown(self, kind: str) -> str:
        known = difflib.get_close_matches(kind, self._by_type, len(self._by_type), cutoff=0)
        return (
            f"no handler takes the type {kind!r}; expected {_list(known)}. Deploy its handler, or"
            " add it to a class with @message_type(..., aliases=...)"
        )


def _create_handlers(specs: Sequence[HandlerSpec]) -> list[Handler]:
    counts = Counter(spec.name for spec in specs)

    handlers = []
    for spec in specs:
        signature = spec.read_signature()
        types = spec.types or tuple(payloads.find_types(signature.payload))

        name = spec.name
        if counts[name] > 1 and types:  # such as a `handle` in each module
            name = f"{name}[{types[0]}]"
        handlers.append(Handler(name, spec, signature, types))
    return handlers


def _find_catch_all(handlers: list[Handler]) -> Handler | None:
    """Return the handler that asks for no type, if only periodic ones share its queue."""
    others = [handler for handler in handlers if not handler.spec.is_periodic]
    return others[0] if len(others) == 1 and not others[0].types else None


def _check_siblings(first: Handler, second: Handler) -> None:
    for one, other in ((first, second), (second, first)):
        if one.signature.takes_batches:
            raise ConfigError(f"{one} takes batches, so {other} can't share its queue; {OWN_QUEUE}")
        if is_async(one.spec.function) and not is_async(other.spec.function):
            raise ConfigError(
                f"{one} is async, but {other} is not; make them alike, or {OWN_QUEUE}"
            )


def _index_by_type(handlers: list[Handler]) -> dict[str, Handler]:
    by_type: dict[str, Handler] = {}
    for handler in handlers:
        for kind in handler.types:
            other = by_type.setdefault(kind, handler)
            if other is not handler:
                raise ConfigError(
                    f"{other} and {handler} both take the type {kind!r}; give each its own class,"
                    " and each class its own name, for example with @message_type"
                )
    return by_type


def _check_untyped(handlers: list[Handler]) -> None:
    untyped = [handler for handler in handlers if not handler.types]
    if len(untyped) > 1:
        raise ConfigError(
            f"no type tells {untyped[0]} from {untyped[1]}; annotate each with a model or"
            " dataclass of its own, or set type= in its decorator"
        )


def _list(names: list[str]) -> str:
    listed = ", ".join(names[:MAX_LISTED])
    if len(names) > MAX_LISTED:
        return f"{listed} and {len(names) - MAX_LISTED} more"
    return listed
