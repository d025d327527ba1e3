"""What a handler may look like, and what its signature asks for."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from inspect import Parameter
from typing import Any, TypeVar, get_args, get_origin

from pydantic import PydanticUndefinedAnnotation, PydanticUserError

from rabbitmq_workers import payloads
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.message import Message
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.payloads import Decoder, type_name
from rabbitmq_workers.runtime import contexts, loader
from rabbitmq_workers.runtime.contexts import MessageContext
from rabbitmq_workers.telemetry import logs

VARIABLE = "MQ_HANDLER"
LOGGED_BYTES = 1000
SHAPE = "expected a payload, and optionally message: Message"
TYPES = "expected a pydantic model, dataclass, dict, str, bytes or Message, or a list of them"
USE_WRAPS = (
    "put @functools.wraps on the decorator's wrapper, or annotate the wrapper's first parameter"
)
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)


def log_message(message: Message) -> None:
    """Log the start of the body and its size: the default handler."""
    start = message.body[:LOGGED_BYTES].decode(errors="replace")
    logs.event("message", body=start, size=len(message.body), **logs.message_fields(message))


@dataclass(frozen=True)
class Signature:
    """What a handler's parameters ask for."""

    payload: Any = Message
    """The type of one message's payload."""
    decode: Decoder | None = None
    """None if the payload is the Message itself."""
    takes_batches: bool = False
    takes_message: bool = False
    """True if a second parameter gets the Message, or the list of them."""
    takes_nothing: bool = False
    """True if it gets no argument: the message's type says it all."""

    @classmethod
    def from_handler(cls, handler: Callable[..., Any]) -> Signature:
        """Read a handler's signature. Raises ConfigError, without a location."""
        _check_callable(handler)

        parameters = loader.parameters(handler) or []
        positional = [parameter for parameter in parameters if parameter.kind in POSITIONAL]
        annotation = _resolve_annotation(handler, positional[0]) if positional else Message
        is_batch = (get_origin(annotation) or annotation) is list
        takes_message = len(positional) > 1 and _is_for_message(handler, positional[1], is_batch)

        if mismatch := loader.describe_mismatch(handler, arguments=2 if takes_message else 1):
            raise ConfigError(f"it {mismatch}; {SHAPE}")

        try:
            [payload] = get_args(annotation) if is_batch else [annotation]
            return cls(payload, payloads.create_decoder(payload), is_batch, takes_message)
        except PydanticUndefinedAnnotation as error:
            reason = f"in which {error.name!r} is not defined; import it in that class's module"
        except (PydanticUserError, TypeError, ValueError):
            reason = f"which can't be read from a body; {TYPES}"

        name = positional[0].name
        raise ConfigError(f"its parameter {name!r} is annotated {type_name(annotation)}, {reason}")


@dataclass(frozen=True)
class HandlerSpec:
    """What an app says about one handler."""

    function: Callable[..., Any]
    options: QueueOptions = field(default_factory=QueueOptions)
    """The HandlerOptions that its decorator sets; after `ConsumerSpec.resolve`, all."""
    context: MessageContext | None = None
    types: tuple[str, ...] = ()
    """The only message types that it takes. Without them, its annotation decides."""
    is_periodic: bool = False

    @property
    def name(self) -> str:
        """The function's name."""
        return loader.name(self.function)

    def read_signature(self) -> Signature:
        """Raises ConfigError, without a location."""
        has_no_parameter = self.types and loader.parameters(self.function) == []
        if has_no_parameter or (self.is_periodic and needs_no_argument(self.function)):
            _check_callable(self.function)
            return Signature(takes_nothing=True)

        signature = Signature.from_handler(self.function)
        if self.types and payloads.find_types(signature.payload):
            raise ConfigError(
                f"type= is set, but it takes {type_name(signature.payload)}, which `publish` names"
                " by its class; remove type=, and put @message_type on the class"
            )
        return signature


def find_problem(spec: HandlerSpec) -> str | None:
    """Return why a callable can't be a handler, with its location."""
    function, context = spec.function, spec.context
    try:
        _check_decorators(function)
        spec.read_signature()
    except ConfigError as error:
        return f"{error}{loader.defined_at(function)}"

    if context is not None and contexts.is_async_only(context) and not is_async(function):
        return (
            f"it is not async, but the message context {loader.name(context)} is; make it and"
            f" its decorators async, or give it a message_context of its own"
            f"{loader.defined_at(function)}"
        )
    return None


def is_async(handler: Callable[..., Any]) -> bool:
    """Return True for an `async def`, also in a partial or as an object's `__call__`."""
    return inspect.iscoroutinefunction(loader.unwrap_callable(handler))


def _is_message(function: Callable[..., Any], parameter: Parameter) -> bool:
    """Return True if a parameter's annotation or name suggests messages."""
    if parameter.annotation is not parameter.empty:
        with suppress(ConfigError):  # It may name what only type checkers import.
            annotation = _resolve_annotation(function, parameter)
            return Message in (annotation, *get_args(annotation))
    return parameter.name in ("message", "messages")


def needs_no_argument(function: Callable[..., Any]) -> bool:
    """Return True if all parameters are optional, and the first doesn't ask for the Message."""
    parameters = loader.parameters(function) or []
    if parameters and _is_message(function, parameters[0]):
        return False
    return loader.describe_mismatch(function, arguments=0) is None


def _check_callable(handler: Callable[..., Any]) -> None:
    if inspect.isclass(handler):
        raise ConfigError("it is a class; expected a function")

    function = loader.unwrap_callable(handler)
    # Their messages would be acknowledged without being handled.
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise ConfigError("it is a generator, so its body would never run")


def _check_decorators(handler: Callable[..., Any]) -> None:
    """Refuse a wrapper that hides the annotation: the function inside would get a Message."""
    function = inspect.unwrap(loader.unwrap_callable(handler))
    parameters = loader.parameters(handler)
    if not (parameters and inspect.isfunction(getattr(function, "__func__", function))):
        return

    first = parameters[0]
    if first.kind is first.VAR_POSITIONAL:
        raise ConfigError(f"it takes *{first.name}, so its payload has no type; {USE_WRAPS}")

    annotation = _resolve_annotation(handler, first)
    is_explicit = first.annotation is not first.empty and annotation not in (Any, object)
    if is_explicit and not isinstance(annotation, TypeVar):
        return

    for inner in _find_wrapped(inspect.unwrap(handler)):
        if _asks_for_payload(inner):
            raise ConfigError(f"it hides the annotations of {loader.name(inner)}; {USE_WRAPS}")


def _find_wrapped(wrapper: Callable[..., Any]) -> Iterator[Callable[..., Any]]:
    """Yield the functions that a closure or an object holds, and those that they hold."""
    waiting: list[Any] = [wrapper]
    seen = {id(wrapper)}
    while waiting:
        holder = waiting.pop()
        held = list(getattr(holder, "__dict__", {}).values())
        for cell in getattr(holder, "__closure__", None) or ():
            with suppress(ValueError):  # It is still empty.
                held.append(cell.cell_contents)

        for each in held:
            if inspect.isfunction(each) and id(each) not in seen:
                seen.add(id(each))
                waiting.append(each)
                yield each


def _asks_for_payload(function: Callable[..., Any]) -> bool:
    try:
        signature = Signature.from_handler(function)
    except ConfigError:
        return False
    return signature.decode is not None or signature.takes_batches


def _is_for_message(handler: Callable[..., Any], second: Parameter, is_batch: bool) -> bool:
    """Return True if the second parameter asks for the messages. Raises ConfigError."""
    if not _is_message(handler, second):
        return False

    annotation = _resolve_annotation(handler, second)
    if second.annotation is not second.empty and (get_origin(annotation) is list) != is_batch:
        expected = "list[Message], like the batch" if is_batch else "Message"
        found = type_name(annotation)
        raise ConfigError(
            f"its parameter {second.name!r} is annotated {found}; expected {expected}"
        )
    return True


def _resolve_annotation(handler: Callable[..., Any], parameter: Parameter) -> Any:
    """Return a parameter's type; Message if it has none. Raises ConfigError."""
    if parameter.annotation is parameter.empty:
        return Message

    try:
        return payloads.unalias(loader.resolve(handler, parameter.annotation, {"Message": Message}))
    except Exception as error:
        written = getattr(parameter.annotation, "__forward_arg__", parameter.annotation)
        raise ConfigError(
            f"its parameter {parameter.name!r} is annotated {written}, but {error};"
            " define or import it at the top of the module, outside of TYPE_CHECKING"
        ) from None
