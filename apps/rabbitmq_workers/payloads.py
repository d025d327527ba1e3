"""Converts between message bodies and the types that handlers take."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import is_dataclass
from types import UnionType
from typing import Annotated, Any, TypeAlias, Union, get_args, get_origin, get_type_hints

from pydantic import BaseModel, Discriminator, TypeAdapter, ValidationError

from rabbitmq_workers.errors import InvalidPayloadError, MalformedPayloadError
from rabbitmq_workers.message import Message

Decoder: TypeAlias = Callable[[Message], object]
"""Returns a message's payload. Raises InvalidPayloadError if the body doesn't fit."""

CLASS_NAME = re.compile(r"[A-Z]\w*[a-z]\w*")
MAX_FIELDS = 5
"""Invalid fields to name in an error."""


def create_decoder(annotation: Any) -> Decoder | None:
    """Return the decoder for an annotation, or None if it asks for the Message itself.

    Raises pydantic's errors for a type that it can't validate.
    """
    annotation = unalias(annotation)
    if is_message(annotation):
        return None
    if annotation is bytes:
        return lambda message: message.body
    if annotation is str:
        return _decode_text

    members = _find_members(annotation)
    if len(members) > 1:
        return _UnionDecoder(annotation, members)
    return _Decoder(annotation)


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
            raise kind(f"the body is not {self._name}: {_format_errors(error)}") from None


class _UnionDecoder:
    """Takes the member that the message's `type` names, and otherwise the one that fits best."""

    def __init__(self, annotation: Any, members: dict[Any, Any]) -> None:
        if str in members or bytes in members:
            raise TypeError("only the annotation says whether a body is JSON")

        records = [member for member in members if _is_record(member)]
        self._name = type_name(annotation)
        self._decode_any = _Decoder(annotation)
        self._decoders = {record: _Decoder(members[record]) for record in records}
        self._twins = {record: _find_twins(record, records) for record in records}
        self._has_only_records = len(records) > 1 and set(members) <= {*records, type(None)}

    def __call__(self, message: Message) -> object:
        kind = message.type or ""
        named = [record for record in self._decoders if record.__name__ == kind]
        if not named:
            named = [record for record in self._decoders if _has_subclass(record, kind)]
        if len(named) == 1:
            return self._decoders[named[0]](message)

        # Don't guess for an unknown class: Refunded(id, amount) would fit Placed(id).
        if not named and self._has_only_records and CLASS_NAME.fullmatch(kind):
            raise InvalidPayloadError(f"the message's type is {kind}; expected {self._name}")

        payload = self._decode_any(message)
        if twins := self._twins.get(type(payload)):
            names = " and ".join(record.__name__ for record in (type(payload), *twins))
            raise InvalidPayloadError(
                f"the body fits {names}; set the message's type to one of these names, or give"
                " each class a Literal field"
            )
        return payload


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


def _format_errors(error: ValidationError) -> str:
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
    """Return each member of a union with its validators. One with a discriminator counts as one."""
    annotation = unalias(annotation)

    if _is_union(annotation):
        members: dict[Any, Any] = {}
        for argument in get_args(annotation):
            members |= _find_members(argument, metadata)
        return members

    if get_origin(annotation) is Annotated:
        inner, *inner_metadata = get_args(annotation)
        if any(map(_is_discriminator, inner_metadata)):
            return {None: annotation}
        return _find_members(inner, (*inner_metadata, *metadata))

    if metadata:
        return {annotation: Annotated[(annotation, *metadata)]}
    return {annotation: annotation}


def _is_discriminator(metadata: object) -> bool:
    return isinstance(metadata, Discriminator) or bool(getattr(metadata, "discriminator", None))


def _has_subclass(record: type, name: str) -> bool:
    subclasses: list[type] = record.__subclasses__()
    return any(child.__name__ == name or _has_subclass(child, name) for child in subclasses)


def _is_record(annotation: Any) -> bool:
    if not isinstance(annotation, type):
        return False
    return issubclass(annotation, BaseModel) or is_dataclass(annotation)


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
