"""Payloads: the message type of each class, and how a body becomes what a handler takes."""

import re
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Callable
from contextlib import suppress
from dataclasses import is_dataclass
from functools import lru_cache
from types import GenericAlias, NoneType
from typing import Annotated, Any, NamedTuple, TypeVar, Union, get_args, get_origin, is_protocol

from pydantic import BaseModel, TypeAdapter, ValidationError
from pydantic_core import from_json, to_json

from rabbitmq_workers.errors import (
    ConfigError,
    InvalidPayloadError,
    MalformedPayloadError,
    UnknownTypeError,
)
from rabbitmq_workers.headers import HOLDS, read_list
from rabbitmq_workers.message import LONGEST_SHORT_STRING, Message, decode_short_string
from rabbitmq_workers.payloads.type_hints import (
    Member,
    Shape,
    expand,
    find_members,
    find_read_keys,
    is_model,
    read_unbound,
    split_generic,
    type_name,
)

type Decoder = Callable[[Message], object]
"""Returns a message's payload. Raises InvalidPayloadError if the body doesn't fit."""

TYPE_ATTRIBUTE = "__message_type__"
MAX_FIELDS = 5
"""The most invalid fields that an error message names."""
MAX_ERRORS = 1000
"""With more errors, it names none: pydantic can only list them all, at 2 kB of memory each."""
PLAIN_ENCODINGS = ("utf-8", "utf8", "identity")
ARRAY_ADVICE = (
    "The body is a JSON array. To read it, annotate the handler's parameter with pydantic's"
    " RootModel, such as RootModel[list[Order]]. A plain list means a batch of messages."
)


def message_type[Class: type](name: str) -> Callable[[Class], Class]:
    """Return a decorator that sets the message type of a pydantic model or a dataclass.

    By default, a message's type is the name of its class. With this decorator, you can rename the
    class without changing its messages. A subclass doesn't inherit the type.

    Args:
        name: The `type` that `publish` sends, and that selects the class's handler.

    Raises:
        ConfigError: The name is empty or too long, or the class is not a model or a dataclass.

    Example:
        ```python
        from dataclasses import dataclass

        from rabbitmq_workers import message_type

        @message_type("user.welcome")
        @dataclass
        class SendWelcome:
            user: int
        ```
    """
    if isinstance(name, type):
        raise ConfigError('@message_type needs a name, as in @message_type("user.welcome").')
    check_type(name)

    def set_type(record: Class) -> Class:
        if not is_record(record):
            raise ConfigError(
                f"@message_type({name!r}) needs a pydantic model or a dataclass. If the class has"
                " @dataclass, put @message_type above it."
            )
        setattr(record, TYPE_ATTRIBUTE, name)
        return record

    return set_type


def check_type(name: object) -> None:
    """Raise ConfigError unless a message can have this type."""
    size = len(name.encode()) if isinstance(name, str) and name.isprintable() else 0
    if not 0 < size <= LONGEST_SHORT_STRING:
        raise ConfigError(
            f"A message's type can't be {name!r}. Use a printable str of 1 to"
            f" {LONGEST_SHORT_STRING} bytes."
        )


def type_of(record: type) -> str:
    """Return the type that a class is published as."""
    return vars(record).get(TYPE_ATTRIBUTE) or record.__name__


def is_named(record: type) -> bool:
    """Return True if `message_type` has set the class's type."""
    return TYPE_ATTRIBUTE in vars(record)


def is_record(annotation: object) -> bool:
    """Return True for the classes whose messages have a type: models, dataclasses, TypedDicts."""
    if not isinstance(annotation, type):
        return False

    is_typed_dict = hasattr(annotation, "__required_keys__")  # of typing or typing_extensions
    return is_typed_dict or issubclass(annotation, BaseModel) or is_dataclass(annotation)


def create_decoder(annotation: Any) -> Decoder | None:
    """Return the decoder for an annotation, or None if it asks for the Message itself.

    Raises pydantic's errors for a type that it can't validate, or ConfigError like `find_types`.
    """
    annotation = expand(annotation)
    if is_message(annotation):
        return None
    if annotation is bytes:
        return lambda message: message.body
    if annotation is str:
        return _decode_text

    members = list(find_members(annotation))
    is_union = any(member.hint != members[0].hint for member in members)
    if is_union and any(member.hint in (str, bytes) for member in members):
        raise TypeError(
            "A union can't include str or bytes, because a body may or may not be JSON."
        )

    if find_types(annotation) and _needs_type(members):
        return _UnionDecoder(annotation)
    return JsonDecoder(annotation, explains_arrays=True)


def find_types(annotation: Any) -> dict[str, type]:
    """Return the class for each message type that an annotation takes.

    Raises ConfigError if two classes have one name.
    """
    return {name: _class_of(member) for name, member in _find_records(annotation).items()}


class Synonym(NamedTuple):
    """The other message types that a generic model may be published as."""

    pattern: re.Pattern[str]
    held: list[str]
    """The message types of its type arguments. Empty if it may hold something without a type."""

    def matches(self, message: Message) -> bool:
        """Return True if a message has such a type, unless its header names only other classes."""
        named = read_list(message.headers, HOLDS)
        holds_other = self.held and named and not any(each in self.held for each in named)
        return bool(self.pattern.fullmatch(message.type or "")) and not holds_other


def find_synonyms(annotation: Any) -> dict[str, Synonym]:
    """Map the message type of each generic model in an annotation to its other possible types.

    `Envelope(data=order)` is published as "Envelope", and `Envelope[Order](data=order)` as
    "Envelope[Order]". A handler's annotation may be written in either way too.
    """
    synonyms = {}
    for name, record in find_types(annotation).items():
        generic, arguments = split_generic(record)
        if not (is_model(generic) and generic.__pydantic_generic_metadata__["parameters"]):
            continue

        given = arguments or generic.__parameters__
        arguments = tuple(expand(read_unbound(it) if type(it) is TypeVar else it) for it in given)
        if all(argument is Any for argument in arguments):
            with_arguments = re.escape(generic.__name__) + r"\[.*"
        else:
            with_arguments = re.escape(generic.model_parametrized_name(arguments))
        pattern = re.compile(f"{re.escape(type_of(generic))}|{with_arguments}")
        synonyms[name] = Synonym(pattern, _name_arguments(Shape(*arguments)))
    return synonyms


def _name_arguments(shape: Shape) -> list[str]:
    classes = shape.enter(0).classes if shape.classes == {list} else shape.classes
    records = [split_generic(each)[0] for each in classes if is_model(each) or is_dataclass(each)]
    return list(map(type_of, records)) if len(records) == len(classes) else []


def name_held(record: Any) -> list[str]:
    """Return the header HOLDS, from a generic model's fields of `T`, `T | None` and `list[T]`."""
    model = record.__class__
    if not (is_model(model) and (generic := model.__pydantic_generic_metadata__["parameters"])):
        return []

    hints = [hint for each in generic for hint in (each, each | None, GenericAlias(list, each))]
    names = [name for name, it in model.model_fields.items() if it.annotation in hints]
    values = (it if isinstance(it, list) else [it] for it in map(vars(record).get, names))
    kinds = dict.fromkeys(type(item) for items in values for item in items)
    bases = (base for kind in kinds for base in kind.__mro__ if base is not BaseModel)
    return [type_of(base) for base in bases if is_record(base)]


def describe_name_clash(name: str, *records: type) -> str:
    """Return the error message for classes that have the same message type."""
    classes = " and ".join(f"{record.__module__}.{record.__qualname__}" for record in records)
    return (
        f"The classes {classes} both have the message type {name!r}. Rename one of them, or give it"
        ' another type with @message_type("NAME").'
    )


def describe_type(message: Message) -> str:
    """Return "the type 'Order'", "the type 'Envelope' with 'Order'", or "no type"."""
    held = "".join(f" with {name!r}" for name in read_list(message.headers, HOLDS)[:1])
    return f"the type {message.type!r}{held}" if message.type else "no type"


def is_message(annotation: Any) -> bool:
    """Return True for Message, and for annotations such as `object` that also get the Message."""
    if get_origin(annotation) is Union:
        return set(get_args(annotation)) == {Message, type(None)}

    return is_protocol(annotation) or any(annotation is each for each in (Message, Any, object))


class JsonDecoder:
    """Validates a body as one type. Creating it raises pydantic's errors for an unknown type."""

    def __init__(self, annotation: Any, explains_arrays: bool = False) -> None:
        self._explains_arrays = explains_arrays
        self._name = type_name(annotation)
        self._adapter: TypeAdapter[object] = TypeAdapter(annotation)
        self._adapter.rebuild(raise_errors=True)  # Finds undefined names now.
        self._shape = Shape(expand(annotation))
        self._has_unread_keys = any(map(_find_unread_keys, self._shape.find_pydantic_classes()))

        is_annotated = get_origin(annotation) is Annotated
        self._is_json = not (is_annotated and get_args(annotation)[0] in (str, bytes))

    def __call__(self, message: Message) -> object:
        body = message.body.removeprefix(BOM_UTF8)
        if self._has_unread_keys:
            with suppress(ValueError):  # The validator reports invalid JSON.
                body = to_json(_add_read_keys(from_json(body), self._shape))

        try:
            if self._is_json:
                return self._adapter.validate_json(body)
            return self._adapter.validate_python(message.body)
        except ValidationError as error:
            if _is_malformed(error):
                _refuse_other_encoding(message)
            kind = MalformedPayloadError if _is_malformed(error) else InvalidPayloadError
            text = f"The message's body doesn't match {self._name}. {_format_errors(error)}"
            if self._explains_arrays and _is_unexpected_array(error):
                text += f" {ARRAY_ADVICE}"
            # Drop pydantic's error as the cause: it quotes the body, which may be secret.
            raise kind(text) from None


class _UnionDecoder:
    """Decodes a union by the message's type, since the body alone could fit the wrong member."""

    def __init__(self, annotation: Any) -> None:
        TypeAdapter(annotation)  # Refuses a member that can't be read from a body.

        records = _find_records(annotation)
        self._synonyms = {name: it.pattern for name, it in find_synonyms(annotation).items()}
        self._by_type = {name: JsonDecoder(each.validated_as) for name, each in records.items()}

    def __call__(self, message: Message) -> object:
        if decode := self._by_type.get(message.type or ""):
            return decode(message)

        meant = [name for name, it in self._synonyms.items() if it.fullmatch(message.type or "")]
        if len(meant) == 1:
            return self._by_type[meant[0]](message)

        raise UnknownTypeError(
            f"The message has {describe_type(message)}, but the handler takes"
            f" {' or '.join(self._by_type)}. Publish the message with one of those types, or give"
            " the handler's union a pydantic discriminator."
        )


def _add_read_keys(value: Any, shape: Shape) -> object:
    """Return parsed JSON in which each written key is repeated under the key that is read."""
    if any(is_model(each) and each.__pydantic_root_model__ for each in shape.classes):
        shape = shape.enter("root")
    if isinstance(value, list):
        return [_add_read_keys(item, shape.enter(index)) for index, item in enumerate(value)]
    if not isinstance(value, dict):
        return value

    names = {key: name for it in shape.classes for key, name in find_read_keys(it).items()}
    for record in shape.classes:
        unread = _find_unread_keys(record)
        written = (key for key in unread if key in value and key not in names)
        value = {unread[key]: value[key] for key in written} | value
    return {key: _add_read_keys(it, shape.enter(names.get(key, key))) for key, it in value.items()}


@lru_cache(maxsize=1024)
def _find_unread_keys(record: Any) -> dict[str, str]:
    """Map each key that a pydantic class writes, but doesn't read, to a key that it reads."""
    read = find_read_keys(record)
    fields = ((record.__pydantic_fields__[name], name, key) for key, name in read.items())
    written = {it.serialization_alias or name: key for it, name, key in fields if not it.exclude}
    return {key: written[key] for key in written if key not in read}


def _find_records(annotation: Any) -> dict[str, Member]:
    """Return the member for each message type. Raises ConfigError if two have one type."""
    by_name: dict[str, Member] = {}
    for member in find_members(expand(annotation)):
        record = _class_of(member)
        if not is_record(record):
            continue

        name = type_of(record)
        other = by_name.get(name, member)
        if _class_of(other) is not record:
            raise ConfigError(describe_name_clash(name, _class_of(other), record))
        if other.hint != member.hint and other.validated_as is not member.validated_as:
            first, second = (f"{record.__module__}.{type_name(it.hint)}" for it in (other, member))
            raise ConfigError(
                f"The classes {first} and {second} both have the message type {name!r}. Give each"
                " kind of message its own class, or its own queue and handler."
            )
        by_name[name] = member
    return by_name


def _class_of(member: Member) -> Any:
    """Return `Box` for the dataclass `Box[Order]`, whose instances don't know their arguments."""
    return get_origin(member.hint) or member.hint


def _needs_type(members: list[Member]) -> bool:
    """Return True if only the message's type can select a member of the union.

    Members under one pydantic discriminator share an annotation, and so count as one choice.
    """
    choices = [member for member in members if member.hint is not NoneType]
    return any(
        each.hint != choices[0].hint and each.validated_as is not choices[0].validated_as
        for each in choices
    )


def _decode_text(message: Message) -> str:
    try:
        return message.body.decode()
    except UnicodeDecodeError as error:
        _refuse_other_encoding(message)
        reason = (
            f"The message's body is not text, because byte {error.start} is not valid UTF-8. To"
            " accept any body, annotate the handler's parameter as bytes."
        )
        raise MalformedPayloadError(reason) from None


def _refuse_other_encoding(message: Message) -> None:
    """Raise MalformedPayloadError if an encoding explains why a body can't be read."""
    encoding = decode_short_string(message.properties.content_encoding)
    if encoding and encoding.lower() not in PLAIN_ENCODINGS:
        raise MalformedPayloadError(
            f"The message has the content_encoding {encoding!r}, which the worker doesn't decode."
            " Annotate the handler's parameter as bytes, and decode the body yourself."
        ) from None
    if message.body.startswith((BOM_UTF16_LE, BOM_UTF16_BE)):
        raise MalformedPayloadError(
            "The message's body is UTF-16 text. Publish it as UTF-8."
        ) from None


def _is_malformed(error: ValidationError) -> bool:
    """Return True if the body as a whole can't be parsed, whatever its fields should be."""
    if error.error_count() > MAX_ERRORS:
        return False

    first = error.errors(include_input=False)[0]
    return not first["loc"] and first["type"] in ("json_invalid", "string_unicode")


def _is_unexpected_array(error: ValidationError) -> bool:
    """Return True if the whole body has the wrong type, and is a JSON array."""
    if error.error_count() > 1:
        return False

    [only] = error.errors()
    return not only["loc"] and only["type"].endswith("_type") and isinstance(only["input"], list)


def _format_errors(error: ValidationError) -> str:
    """Format pydantic's errors as `items.0.price: Field required.`"""
    if error.error_count() > MAX_ERRORS:
        return f"It has {error.error_count()} errors."

    lines = []
    for details in error.errors(include_input=False)[:MAX_FIELDS]:
        path = ".".join(map(str, details["loc"]))
        sentence = details["msg"].removesuffix(".") + "."
        lines.append(f"{path}: {sentence}" if path else sentence)

    if error.error_count() > MAX_FIELDS:
        lines.append(f"It has {error.error_count()} errors in all.")
    return " ".join(lines)
