"""Converts between message bodies and the types that handlers take."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import is_dataclass
from types import UnionType
from typing import Annotated, Any, TypeAlias, Union, get_args, get_origin, get_type_hints

from pydantic import BaseModel, Discriminator, TypeAdapter, ValidationError

from rabbitmq_workers.errors import InvalidPayloadError
from rabbitmq_workers.message import Message

Decoder: TypeAlias = Callable[[Message], object]
"""Returns a message's payload. Raises InvalidPayloadError if the body doesn't fit."""

CLASS_NAME = re.compile(r"[A-Z]\w*[a-z]\w*")
MOST_FIELDS = 5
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
        return _text
    if len(members := _members(annotation)) > 1:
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
            # Without the cause, which quotes the body: it may be secret.
            raise InvalidPayloadError(f"the body is not {self._name}: {_fields(error)}") from None


class _UnionDecoder:
    """Takes the member that the message's `type` names, and otherwise the one that fits best."""

    def __init__(self, annotation: Any, members: dict[Any, Any]) -> None:
        if str in members or bytes in members:
            raise TypeError("only the annotation says whether a body is JSON")
        self._name = type_name(annotation)
        self._any = _Decoder(annotation)
        records = list(filter(_is_record, members))
        self._is_closed = len(records) > 1 and set(members) <= {*records, type(None)}
        self._by_record = {each: _Decoder(members[each]) for each in records}
        self._twins = {each: _twins(each, records) for each in records}

    def __call__(self, message: Message) -> object:
        kind = message.type or ""
        named = [each for each in self._by_record if each.__name__ == kind]
        named = named or [each for each in self._by_record if _has_subclass(each, kind)]
        if len(named) == 1:
            return self._by_record[named[0]](message)
        # Refunded(id, amount) would fit Placed(id).
        if not named and self._is_closed and CLASS_NAME.fullmatch(kind):
            raise InvalidPayloadError(f"the message's type is {kind}; expected {self._name}")
        payload = self._any(message)
        if twins := self._twins.get(type(payload)):
            names = " and ".join(each.__name__ for each in (type(payload), *twins))
            raise InvalidPayloadError(
                f"the body fits {names}; set the message's type to one of these names, or give"
                " each class a Literal field"
            )
        return payload


def _text(message: Message) -> str:
    try:
        return message.body.decode()
    except UnicodeDecodeError as error:
        why = f"the body is not str: byte {error.start} is not UTF-8"
        raise InvalidPayloadError(why) from None


def _fields(error: ValidationError) -> str:
    """Format pydantic's errors as `items.0.price: Field required`."""
    lines = []
    for details in error.errors(include_input=False)[:MOST_FIELDS]:
        path = ".".join(map(str, details["loc"]))
        lines.append(f"{path}: {details['msg']}" if path else details["msg"])
    if error.error_count() > MOST_FIELDS:
        lines.append(f"and {error.error_count() - MOST_FIELDS} more")
    return "; ".join(lines)


def _is_union(annotation: Any) -> bool:
    return get_origin(annotation) in (Union, UnionType)


def _members(annotation: Any, metadata: tuple[Any, ...] = ()) -> dict[Any, Any]:
    """Return each member of a union with its validators. One with a discriminator counts as one."""
    annotation = unalias(annotation)
    if _is_union(annotation):
        members = [_members(each, metadata) for each in get_args(annotation)]
        return {kind: annotated for each in members for kind, annotated in each.items()}
    if get_origin(annotation) is Annotated:
        inner, *own = get_args(annotation)
        if not any(map(_is_discriminator, own)):
            return _members(inner, (*own, *metadata))
        return {None: annotation}
    return {annotation: Annotated[(annotation, *metadata)] if metadata else annotation}


def _is_discriminator(metadata: object) -> bool:
    return isinstance(metadata, Discriminator) or bool(getattr(metadata, "discriminator", None))


def _has_subclass(record: type, name: str) -> bool:
    subclasses: list[type] = record.__subclasses__()
    return any(it.__name__ == name or _has_subclass(it, name) for it in subclasses)


def _is_record(annotation: Any) -> bool:
    if not isinstance(annotation, type):
        return False
    return issubclass(annotation, BaseModel) or is_dataclass(annotation)


def _twins(record: type, records: list[type]) -> list[type]:
    """Return the other classes with the same fields. pydantic would always take the first."""
    with suppress(NameError):  # Only pydantic may be able to resolve a name.
        return [it for it in records if it is not record and _shape(it) == _shape(record)]
    return []


def _shape(record: type) -> object:
    if issubclass(record, BaseModel):
        fields = record.model_fields.items()
        return {each.alias or name: each.annotation for name, each in fields}
    return get_type_hints(record)
