"""Converts between message bodies and the types that handlers take."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from types import UnionType
from typing import Annotated, Any, NewType, TypeAlias, Union, get_args, get_origin, get_type_hints

from pydantic import BaseModel, Discriminator, TypeAdapter, ValidationError

from rabbitmq_workers.errors import (
    ConfigError,
    InvalidPayloadError,
    MalformedPayloadError,
    UnknownTypeError,
)
from rabbitmq_workers.message import Message
from rabbitmq_workers.message_types import is_record, names_of

Decoder: TypeAlias = Callable[[Message], object]
"""Returns a message's payload. Raises InvalidPayloadError if the body doesn't fit."""

MAX_FIELDS = 5
"""Invalid fields to name in an error."""


def create_decoder(annotation: Any) -> Decoder | None:
    """Return the decoder for an annotation, or None if it asks for the Message itself.

    Raises pydantic's errors for a type that it can't validate, or ConfigError like `find_types`.
    """
    annotation = unalias(annotation)
    if is_message(annotation):
        return None
    if annotation is bytes:
        return lambda message: message.body
    if annotation is str:
        return _decode_text

    if find_types(annotation):
        return _TypedDecoder(annotation)

    _check_members(_find_members(annotation))
    return _Decoder(annotation)


def find_types(annotation: Any) -> dict[str, type]:
    """Return the class for each message type that an annotation takes, aliases included.

    Raises ConfigError if two classes have one name.
    """
    by_name: dict[str, type] = {}
    for record in filter(is_record, _find_members(annotation)):
        for name in names_of(record):
            other = by_name.setdefault(name, record)
            if other is not record:
                raise ConfigError(describe_namesakes(name, other, record))
    return by_name


def describe_namesakes(name: str, *records: type) -> str:
    """Explain that these classes have one name."""
    classes = " and ".join(f"{record.__module__}.{record.__qualname__}" for record in records)
    return f"{classes} both have the type {name!r}; rename one, or name it with @message_type"


def unalias(annotation: Any) -> Any:
    """Return what a `type` statement stands for, or else the annotation itself."""
    while type(annotation).__name__ == "TypeAliasType":  # of typing or typing_extensions
        annotation = annotation.__value__
    return annotation


def is_message(annotation: Any) -> bool:
    """Return True for Message, and for the annotations that say nothing more specific."""
    if _is_union(annotation):
        return set(get_args(annotation)) == {Message, type(None)}

    is_protocol = getattr(annotation, "_is_protocol", False) and get_origin(annotation) is None
    return is_protocol or any(annotation is each for each in (Message, Any, object))


def type_name(annotation: Any) -> str:
    """Format an annotation without its modules, such as `list[Placed | Cancelled]`."""
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin is Annotated:
        return type_name(arguments[0])
    if _is_union(annotation):
        return " | ".join(map(type_name, arguments))
    if origin is not None and arguments:
        return f"{type_name(origin)}[{', '.join(map(type_name, arguments))}]"
    if annotation is Ellipsis:
        return "..."
    return str(getattr(annotation, "__name__", annotation)).replace("NoneType", "None")


class _Decoder:
    def __init__(self, annotation: Any) -> None:
        self._name = type_name(annotation)
        self._adapter: TypeAdapter[object] = TypeAdapter(annotation)
        self._adapter.rebuild(raise_errors=True)  # Finds undefined names now.

        is_annotated = get_origin(annotation) is Annotated
        self._is_json = not (is_annotated and get_args(annotation)[0] in (str, bytes))

    def __call__(self, message: Message) -> object:
        try:
            if self._is_json:
                return self._adapter.validate_json(message.body)
            return self._adapter.validate_python(message.body)
        except ValidationError as error:
            kind = MalformedPayloadError if _is_malformed(error) else InvalidPayloadError
            # Without the cause, which quotes the body: it may be secret.
            raise kind(f"the body is not {self._name}: {format_errors(error)}") from None


class _TypedDecoder:
    """Takes the class that the message's type names, or without one the class that fits best."""

    def __init__(self, annotation: Any) -> None:
        members = _find_members(annotation)
        _check_members(members)

        self._name = type_name(annotation)
        self._decode_any = _Decoder(annotation)

        decoders = {
            record: self._decode_any if len(members) == 1 else _Decoder(member)
            for record, member in members.items()
            if is_record(record)
        }
        self._by_type = {name: decoders[record] for name, record in find_types(annotation).items()}

        # A discriminator tells its members apart.
        plain = [record for record in decoders if not _has_discriminator(members[record])]
        self._twins = {record: _find_twins(record, plain) for record in plain}

    def __call__(self, message: Message) -> object:
        if kind := message.type:
            # Never guess: a DeleteAccount(user) would fit Welcome(user).
            if kind not in self._by_type:
                raise UnknownTypeError(f"the message's type is {kind!r}; expected {self._name}")
            return self._by_type[kind](message)

        payload = self._decode_any(message)
        if twins := self._twins.get(type(payload)):
            names = " and ".join(names_of(record)[0] for record in (type(payload), *twins))
            raise UnknownTypeError(
                f"the body fits {names}; set the message's type to one of these names, or give"
                " each class a Literal field"
            )
        return payload


def _check_members(members: dict[Any, Any]) -> None:
    if len(members) > 1 and (str in members or bytes in members):
        raise TypeError("only the annotation says whether a body is JSON")


def _decode_text(message: Message) -> str:
    try:
        return message.body.decode()
    except UnicodeDecodeError as error:
        reason = f"the body is not str: byte {error.start} is not UTF-8"
        raise MalformedPayloadError(reason) from None


def _is_malformed(error: ValidationError) -> bool:
    """Return True if the body as a whole can't be parsed, whatever its fields should be."""
    first = error.errors(include_input=False)[0]
    return not first["loc"] and first["type"] in ("json_invalid", "string_unicode")


def format_errors(error: ValidationError) -> str:
    """Format pydantic's errors as `items.0.price: Field required`."""
    lines = []
    for details in error.errors(include_input=False)[:MAX_FIELDS]:
        path = ".".join(map(str, details["loc"]))
        lines.append(f"{path}: {details['msg']}" if path else details["msg"])

    if error.error_count() > MAX_FIELDS:
        lines.append(f"and {error.error_count() - MAX_FIELDS} more")
    return "; ".join(lines)


def _is_union(annotation: Any) -> bool:
    return get_origin(annotation) in (Union, UnionType)


def _find_members(annotation: Any, metadata: tuple[Any, ...] = ()) -> dict[Any, Any]:
    """Return the annotation that validates each member of a union, or the only class."""
    annotation = unalias(annotation)

    if _is_union(annotation):
        members: dict[Any, Any] = {}
        for argument in get_args(annotation):
            members |= _find_members(argument, metadata)
        return members

    whole = Annotated[(annotation, *metadata)] if metadata else annotation
    if get_origin(annotation) is Annotated:
        inner, *inner_metadata = get_args(annotation)
        if _has_discriminator(annotation):
            return dict.fromkeys(_find_members(inner), whole)
        return _find_members(inner, (*inner_metadata, *metadata))

    if isinstance(annotation, NewType):
        return _find_members(annotation.__supertype__, metadata)
    if is_record(get_origin(annotation)):  # a generic dataclass
        return {get_origin(annotation): whole}
    return {annotation: whole}


def _has_discriminator(annotation: Any) -> bool:
    return any(map(_is_discriminator, getattr(annotation, "__metadata__", ())))


def _is_discriminator(metadata: object) -> bool:
    return isinstance(metadata, Discriminator) or bool(getattr(metadata, "discriminator", None))


def _find_twins(record: type, records: list[type]) -> list[type]:
    """Return the other classes with the same fields. pydantic would always take the first."""
    with suppress(NameError):  # Only pydantic may be able to resolve a name.
        return [
            other for other in records if other is not record and _shape(other) == _shape(record)
        ]
    return []


def _shape(record: type) -> object:
    if issubclass(record, BaseModel):
        fields = record.model_fields.items()
        return {field.alias or name: field.annotation for name, field in fields}
    return get_type_hints(record)
