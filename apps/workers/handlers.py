"""Handler types, and how a handler is loaded and validated."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from inspect import Parameter
from typing import Any, Protocol, TypeAlias, get_args, get_origin

from workers import loader, logs
from workers.message import Message

VARIABLE = "MQ_HANDLER"
LOGGED_BYTES = 1000
ONE = "one parameter: message: Message, or messages: list[Message]"


class Handler(Protocol):
    """A function for MQ_HANDLER that takes one message.

    Returning acknowledges it, Reject dead-letters it, and any other exception retries it.
    `message.repeated` marks a possible duplicate. Up to MQ_CONCURRENCY run at a time: plain
    handlers in threads, async handlers as tasks on one event loop.
    """

    def __call__(self, message: Message, /) -> object:
        """Handle a message."""


class BatchHandler(Protocol):
    """A handler whose parameter is annotated `list[Message]`. It gets 1 to MQ_BATCH messages.

    Returning acknowledges them all. PartialBatchFailure fails some, and other exceptions all.
    """

    def __call__(self, messages: list[Message], /) -> object:
        """Handle messages."""


AnyHandler: TypeAlias = Handler | BatchHandler


def log_message(message: Message) -> None:
    """Log the start of the body and its size: the default handler."""
    start = message.body[:LOGGED_BYTES].decode(errors="replace")
    logs.event("message", body=start, size=len(message.body), **logs.about(message))


def load(spec: str) -> AnyHandler:
    """Import and validate a handler given as `module:function`. Raises ConfigError."""
    handler = loader.load(VARIABLE, spec)
    check(handler, spec)
    return handler


def check(handler: Callable[..., Any], spec: str) -> None:
    """Raise ConfigError if a callable can't be a handler."""
    if why := _fault(handler):
        raise loader.fault(VARIABLE, spec, f"{why}{loader.where(handler)}")


def is_async(handler: Callable[..., Any]) -> bool:
    """Return True for an `async def`, also in a partial or as an object's `__call__`."""
    return inspect.iscoroutinefunction(loader.routine(handler))


def takes_batches(handler: Callable[..., Any]) -> bool:
    """Return True if the first parameter is annotated `list[Message]`."""
    parameters = loader.parameters(handler)
    if not parameters:
        return False
    annotation = _annotation(handler, parameters[0])
    if isinstance(annotation, str):
        return annotation.replace(" ", "").endswith("list[Message]")
    return get_origin(annotation) is list and get_args(annotation) == (Message,)


def is_message(function: Callable[..., Any], parameter: Parameter) -> bool:
    """Return True if a parameter's annotation or name suggests messages."""
    annotation = _annotation(function, parameter)
    if annotation is parameter.empty or isinstance(annotation, str):
        return parameter.name in ("message", "messages")
    return Message in (annotation, *get_args(annotation))


def _fault(handler: Callable[..., Any]) -> str | None:
    """Return why it can't be a handler, or None."""
    function = loader.routine(handler)
    if inspect.isclass(handler):
        return f"it is a class, not a function; expected {ONE}"
    # Their messages would be acknowledged without being handled.
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        return "it is a generator, so its body would never run"
    if takes := loader.misfit(handler):
        return f"it {takes}; expected {ONE}"
    parameters = loader.parameters(handler)
    return _annotation_fault(handler, parameters[0]) if parameters else None


def _annotation_fault(handler: Callable[..., Any], first: Parameter) -> str | None:
    """Return an error if the annotation can't be a message."""
    annotation = _annotation(handler, first)
    kind = get_origin(annotation) or annotation
    # A user's class may be a protocol that Message satisfies.
    is_other = isinstance(kind, type) and kind.__module__ in ("builtins", "collections.abc")
    if not is_other or kind is object or takes_batches(handler):
        return None
    plain = annotation.__name__ if annotation is kind else str(annotation)
    shown = plain.replace("workers.message.", "")
    return f"its parameter {first.name!r} is annotated {shown}; expected {ONE}"


def _annotation(handler: Callable[..., Any], parameter: Parameter) -> Any:
    return loader.hints(handler).get(parameter.name, parameter.annotation)
