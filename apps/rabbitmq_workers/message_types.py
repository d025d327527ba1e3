"""The names by which messages say which class their body is."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import is_dataclass
from typing import Any, TypeVar

from pydantic import BaseModel

from rabbitmq_workers.errors import ConfigError

Class = TypeVar("Class", bound=type)

ATTRIBUTE = "__message_type__"
MAX_NAME_BYTES = 255


def message_type(name: str, *, aliases: str | Sequence[str] = ()) -> Callable[[Class], Class]:
    """Return a decorator that sets the type of a model's or dataclass's messages.

    Without it, the type is the class's name. A subclass doesn't inherit it.

    Args:
        name: What `publish` sends as the message's `type`.
        aliases: Other types that its handler accepts, such as the name before a rename.

    Raises:
        ConfigError: A name is empty or too long, or the class is no model or dataclass.

    Example:
        ```python
        from dataclasses import dataclass

        from rabbitmq_workers import message_type

        @message_type("user.welcome", aliases=["Welcome"])
        @dataclass
        class SendWelcome:
            user: int
        ```
    """
    if isinstance(name, type):
        raise ConfigError('@message_type has no name; expected @message_type("user.welcome")')
    names = parse_names([name, *parse_names(aliases)])

    def set_names(record: Class) -> Class:
        if not is_record(record):
            raise ConfigError(
                f"@message_type({name!r}): expected a pydantic model or a dataclass below it"
            )
        setattr(record, ATTRIBUTE, names)
        return record

    return set_names


def parse_names(given: str | Sequence[str]) -> tuple[str, ...]:
    """Return one type's name, or several, without repeats. Raises ConfigError."""
    names: Sequence[Any] = given if isinstance(given, list | tuple) else [given]
    for name in names:
        is_text = isinstance(name, str) and name.isprintable()
        if not (is_text and 0 < len(name.encode()) <= MAX_NAME_BYTES):
            raise ConfigError(f"the type {name!r}: expected text of 1 to {MAX_NAME_BYTES} bytes")
    return tuple(dict.fromkeys(names))


def names_of(record: type) -> tuple[str, ...]:
    """Return the type that a class is published as, then its aliases."""
    return vars(record).get(ATTRIBUTE) or (record.__name__,)


def is_named(record: type) -> bool:
    """Return True if `message_type` has set the class's names."""
    return ATTRIBUTE in vars(record)


def is_record(annotation: object) -> bool:
    """Return True for the classes whose messages have a type: models, dataclasses, TypedDicts."""
    if not isinstance(annotation, type):
        return False

    is_typed_dict = hasattr(annotation, "__required_keys__")  # of typing or typing_extensions
    return is_typed_dict or issubclass(annotation, BaseModel) or is_dataclass(annotation)
