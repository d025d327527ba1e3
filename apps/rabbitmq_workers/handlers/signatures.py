"""Reads and validates the signatures of handlers, lifespans and message contexts."""

import inspect
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    asynccontextmanager,
    contextmanager,
    suppress,
)
from dataclasses import dataclass, field, replace
from functools import cached_property
from inspect import Parameter
from typing import Any, TypeVar, get_args, get_origin

from pydantic import PydanticUndefinedAnnotation, PydanticUserError

from rabbitmq_workers.errors import ConfigError, Reject, Retry, ungroup
from rabbitmq_workers.message import Message
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.payloads import payloads, type_hints
from rabbitmq_workers.payloads.payloads import Decoder
from rabbitmq_workers.payloads.type_hints import type_name
from rabbitmq_workers.runtime import loader

type Manager = AbstractContextManager[object] | AbstractAsyncContextManager[object]
type _ManagerOrGenerator = Manager | Iterator[object] | AsyncIterator[object]
type Lifespan = Callable[[], _ManagerOrGenerator] | Callable[[Any], _ManagerOrGenerator]
"""A function that opens what the handlers share, yields once, and then cleans up.

Pass the function to `App` as `lifespan`. The function takes no arguments, or the app. It may be
async, and may return a context manager instead of yielding.

Example:
    ```python
    from concurrent.futures import ThreadPoolExecutor

    from rabbitmq_workers import App

    shared = {}

    def lifespan():
        with ThreadPoolExecutor() as pool:
            shared["pool"] = pool
            yield

    app = App(lifespan=lifespan)
    ```
"""
type MessageContext = Callable[[], _ManagerOrGenerator] | Callable[[Any], _ManagerOrGenerator]
"""A function like a `Lifespan`, which wraps each call of a handler.

Pass the function to `App` or to a decorator as `message_context`. The function takes no arguments,
or the `Message`, or a batch's list of messages. For example, to give each call its own Flask app
context, write `App(message_context=flask_app.app_context)`.

Example:
    ```python
    import time

    from rabbitmq_workers import App, Message

    def measure(message: Message):
        started = time.monotonic()
        try:
            yield
        finally:
            print(f"{message.id} took {time.monotonic() - started:.1f} s")

    app = App(message_context=measure)
    ```
"""

VARIABLE = "MQ_HANDLER"
TYPES = "a pydantic model, a dataclass, dict, str, bytes or Message, or a list such as list[dict]"
USE_WRAPS = "If the function is a decorator's wrapper, put @functools.wraps on it."
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)


class UndefinedNameError(ConfigError):
    """An annotation names something that its module has not defined, or not yet."""


@dataclass(frozen=True)
class Signature:
    """What a handler's parameters ask for."""

    payload: Any = Message
    """The type of one message's payload."""
    decode: Decoder | None = None
    """None if the payload is the Message itself."""
    takes_batches: bool = False
    takes_message: bool = False
    """True if the handler also takes the Message: after the payload, or first for a task."""
    takes_arguments: bool = False
    """True for a task: its payload is a dict of keyword arguments."""
    takes_nothing: bool = False
    """True if the handler is called without arguments."""

    @classmethod
    def from_handler(cls, handler: Callable[..., Any]) -> Signature:
        """Read a handler's signature. Raises ConfigError."""
        parameters = loader.parameters(handler) or []
        positional = [parameter for parameter in parameters if parameter.kind in POSITIONAL]
        annotation = resolve_annotation(handler, positional[0]) if positional else Message
        is_batch = (get_origin(annotation) or annotation) is list
        takes_message = len(positional) > 1 and _is_for_message(handler, positional[1], is_batch)

        if mismatch := loader.describe_mismatch(handler, arguments=2 if takes_message else 1):
            raise ConfigError(
                f"The handler {describe(handler)} {mismatch}, but a worker passes only the"
                " message's body, and optionally the Message. Write its parameters like (body:"
                " dict) or (body: dict, message: Message)."
            )

        try:
            [payload] = get_args(annotation) if is_batch else [annotation]
            return cls(payload, payloads.create_decoder(payload), is_batch, takes_message)
        except ConfigError as error:
            reason = f"which is ambiguous. {error}"
        except PydanticUserError, TypeError, ValueError:
            reason = f"which a worker can't read from a message's body. Use {TYPES}."
        except Exception as error:  # A field's annotation may run a lazy import.
            reason = explain_unresolved(error)

        subject = describe_parameter(handler, positional[0])
        raise ConfigError(f"{subject} has the annotation {type_name(annotation)}, {reason}")


@dataclass(frozen=True)
class HandlerSpec:
    """One handler: its function, and the arguments of its decorator."""

    function: Callable[..., Any]
    options: QueueOptions = field(default_factory=QueueOptions)
    """The options that its decorator sets.

    After `ConsumerSpec.resolve`, every option is present.
    """
    context: MessageContext | None = None
    types: tuple[str, ...] = ()
    """What `type=` names. Without it, the annotation decides."""
    exchange: str | None = None
    routing_keys: tuple[str, ...] = ()
    """Empty for the exchange's default key."""
    is_periodic: bool = False

    def __str__(self) -> str:
        return describe(self.function)

    @property
    def name(self) -> str:
        """The function's name."""
        return loader.name(self.function)

    @cached_property
    def signature(self) -> Signature:
        """The function's arguments. Raises ConfigError."""
        has_no_parameter = self.types and loader.parameters(self.function) == []
        if has_no_parameter or (self.is_periodic and _needs_no_argument(self.function)):
            return Signature(takes_nothing=True)
        return Signature.from_handler(self.function)

    def with_options(self, options: QueueOptions) -> HandlerSpec:
        """Return a copy with other options. It shares the signature, which is slow to build."""
        changed = replace(self, options=options)
        vars(changed)["signature"] = self.signature
        return changed

    def check(self) -> None:
        """Raise ConfigError, with its name and location, if the function can't be a handler."""
        _check_callable(self.function)
        if self.is_periodic:
            _check_periodic_parameters(self.function)
        if not (self.signature.takes_nothing or self.signature.takes_arguments):
            _check_annotated(self.function)
        if self.context is not None:
            _check_context(self.function, self.context)


class ManagerFactory:
    """Calls a user's function for a context manager, with an argument only if it needs one."""

    def __init__(self, function: Callable[..., object]) -> None:
        self._function = function
        self._takes_argument = loader.describe_mismatch(function, arguments=0) is not None

    def __call__(self, argument: object) -> Manager:
        """Return a new context manager. Raises TypeError if the function returns anything else."""
        returned = self._function(argument) if self._takes_argument else self._function()

        if inspect.isgenerator(returned):
            return contextmanager(lambda: returned)()
        if inspect.isasyncgen(returned):
            return asynccontextmanager(lambda: returned)()
        if isinstance(returned, AbstractContextManager | AbstractAsyncContextManager):
            return returned

        if inspect.iscoroutine(returned):
            returned.close()
        raise TypeError(
            f"The function {describe(self._function)} returned {type(returned).__name__}, which is"
            " not a context manager. Return a context manager, or put a yield between the"
            " function's setup and its cleanup."
        )


def describe(function: Callable[..., Any]) -> str:
    """Return a function's name and place for an error, such as `'book' (shop.py:12)`."""
    return f"{loader.name(function)!r}{loader.defined_at(function)}"


def describe_parameter(handler: Callable[..., Any], parameter: Parameter) -> str:
    """Return the subject of an error about a parameter."""
    return f"The parameter {parameter.name!r} of the handler {describe(handler)}"


def describe_unnamed(handler: Callable[..., Any], parameter: Parameter) -> str:
    """Return the error for `*args` or `**kwargs`, which often belong to a decorator's wrapper."""
    stars = "*" if parameter.kind is Parameter.VAR_POSITIONAL else "**"
    return (
        f"The handler {describe(handler)} takes {stars}{parameter.name}, so a worker can't tell"
        f" what to pass. Give each parameter a name and a type annotation. {USE_WRAPS}"
    )


def is_async(handler: Callable[..., Any]) -> bool:
    """Return True for an `async def`, also in a partial or as an object's `__call__`."""
    return inspect.iscoroutinefunction(loader.unwrap_callable(handler))


def raise_if_retry_or_reject(returned: Any) -> None:
    """Raise a Retry or a Reject that a handler has returned, or its message would be acknowledged.

    Like `raise`, this accepts the class as well as an instance, and a group that holds one.
    """
    for member in ungroup(returned):
        kind = member if isinstance(member, type) else type(member)
        if issubclass(kind, (Retry, Reject)):
            raise returned


def _is_message(function: Callable[..., Any], parameter: Parameter) -> bool:
    """Return True if a parameter's annotation or name suggests messages."""
    if parameter.annotation is not parameter.empty:
        with suppress(ConfigError):  # The annotation may be importable only by type checkers.
            annotation = resolve_annotation(function, parameter)
            return Message in (annotation, *get_args(annotation))
    return parameter.name in ("message", "messages")


def _is_named_like_message(parameter: Parameter) -> bool:
    return parameter.name.lstrip("_") in ("", "message")


def _needs_no_argument(function: Callable[..., Any]) -> bool:
    """Return True if all parameters are optional, and the first doesn't ask for the Message."""
    parameters = loader.parameters(function) or []
    if parameters and _is_message(function, parameters[0]):
        return False
    return loader.describe_mismatch(function, arguments=0) is None


def _check_callable(handler: Callable[..., Any]) -> None:
    if inspect.isclass(handler):
        raise ConfigError(f"The handler {describe(handler)} is a class. Use a function instead.")

    function = loader.unwrap_callable(handler)
    # Calling a generator function runs none of its code, so messages would be acknowledged
    # unhandled.
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise ConfigError(
            f"The handler {describe(handler)} is a generator, so its code would never run. Remove"
            " its yield."
        )


def _check_periodic_parameters(handler: Callable[..., Any]) -> None:
    if _needs_no_argument(handler):
        return

    parameters = loader.parameters(handler) or []
    first = parameters[0]
    if first.annotation is first.empty:
        if _is_named_like_message(first):
            return
    elif resolve_annotation(handler, first) in (Message, Message | None):
        return

    names = ", ".join(parameter.name for parameter in parameters)
    raise ConfigError(
        f"The periodic handler {describe(handler)} takes ({names}), but a scheduled run has no"
        " arguments. Remove the parameters, or give each a default. The handler may also take"
        " message: Message."
    )


def _check_annotated(handler: Callable[..., Any]) -> None:
    """Refuse a parameter that doesn't say whether it wants the body or the Message."""
    parameters = loader.parameters(handler)
    if not parameters or inspect.isbuiltin(handler):
        return

    first = parameters[0]
    if _is_named_like_message(first):
        return

    is_annotated = first.kind in POSITIONAL and first.annotation is not first.empty
    annotation = resolve_annotation(handler, first) if is_annotated else Any
    if annotation in (Any, object) or isinstance(annotation, TypeVar):
        if first.kind is Parameter.VAR_POSITIONAL:
            raise ConfigError(describe_unnamed(handler, first))

        is_top_level = getattr(handler, "__qualname__", "").isidentifier()
        advice = "" if is_top_level else f" {USE_WRAPS}"
        raise ConfigError(
            f"{describe_parameter(handler, first)} needs a type annotation, such as dict for a JSON"
            f" body, or str for text.{advice}"
        )


def _check_context(handler: Callable[..., Any], context: MessageContext) -> None:
    if _is_async_only(context) and not is_async(handler):
        raise ConfigError(
            f"The handler {describe(handler)} is a regular function, but its message context"
            f" {loader.name(context)!r} is async. Make the handler and its decorators async, or"
            " pass the handler a regular message_context of its own."
        )


def _is_async_only(function: Callable[..., object]) -> bool:
    """Return True if a function is known to make a context manager that needs `async with`."""
    if inspect.isclass(function):
        return hasattr(function, "__aenter__") and not hasattr(function, "__enter__")
    return inspect.isasyncgenfunction(inspect.unwrap(function))


def _is_for_message(handler: Callable[..., Any], second: Parameter, is_batch: bool) -> bool:
    """Return True if the second parameter asks for the messages. Raises ConfigError."""
    if not _is_message(handler, second):
        return False

    annotation = resolve_annotation(handler, second)
    if second.annotation is not second.empty and (get_origin(annotation) is list) != is_batch:
        expected = "list[Message], because the handler takes a batch" if is_batch else "Message"
        found = type_name(annotation)
        raise ConfigError(
            f"{describe_parameter(handler, second)} has the annotation {found}. Change the"
            f" annotation to {expected}."
        )
    return True


def resolve_annotation(handler: Callable[..., Any], parameter: Parameter) -> Any:
    """Return a parameter's type; Message if it has none. Raises ConfigError."""
    if parameter.annotation is parameter.empty:
        return Message

    # The other annotations aren't evaluated: they may use names that only type checkers import.
    function = loader.find_definition(handler)
    names = {"Message": Message, **getattr(function, "__globals__", {})}
    try:
        annotation = type_hints.evaluate(parameter.annotation, names, function)
        if isinstance(annotation, TypeVar) and type_hints.read_unbound(annotation) is not Any:
            annotation = type_hints.evaluate(type_hints.read_unbound(annotation), names, function)
        return type_hints.expand(annotation)
    except Exception as error:
        written = loader.quote_annotation(handler, parameter.name)
        raise UndefinedNameError(
            f"{describe_parameter(handler, parameter)} has the annotation {written},"
            f" {explain_unresolved(error)}"
        ) from None


def explain_unresolved(error: Exception) -> str:
    """Return the end of an error about an annotation whose evaluation has raised."""
    if isinstance(error, PydanticUndefinedAnnotation):
        # Pydantic reports a failed lazy import as a NameError, which it then wraps.
        original = getattr(error.__cause__, "__cause__", None)
        if isinstance(original, ImportError):
            return explain_unresolved(original)
        return (
            f"which uses the undefined name {error.name!r}. Import that name in the module of the"
            " class that uses it."
        )
    if isinstance(error, ImportError):
        return (
            f"which needs an import that fails: {error}. Correct the import, or install the package"
            " that provides it."
        )
    if isinstance(error.__cause__, ImportError):  # Python's note on a lazy module that raises
        return (
            f"which needs a module whose import raised {type(error).__name__}:"
            f" {error}{loader.raised_at(error)}."
        )
    if isinstance(error, NameError):
        return (
            f"which can't be evaluated: {error}. Define or import the name at the top level of the"
            " module, and not under `if TYPE_CHECKING`."
        )
    return f"which can't be evaluated: {error}. Correct the annotation."
