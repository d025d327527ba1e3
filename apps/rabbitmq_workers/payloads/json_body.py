"""Writes a payload as JSON, and refuses values that wouldn't arrive as they were sent."""

import sys
from collections import deque
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from functools import lru_cache
from itertools import chain
from typing import Any

from pydantic import BaseModel, Secret
from pydantic_core import SchemaSerializer, from_json

from rabbitmq_workers.errors import BadMessageError

SCALARS = {str, int, float, bool, type(None)}
MASK = "**********"
"""What pydantic writes in place of a secret. A subclass of Secret can choose another mask."""
UNPRINTABLE = b"<unprintable "
"""What pydantic writes in place of a Decimal if a signal handler raises meanwhile."""
WRITER = SchemaSerializer({"type": "any"}, {"ser_json_inf_nan": "constants"})


def encode_json(payload: object, name: str, **options: Any) -> bytes:
    """Serialize with pydantic's options, or raise BadMessageError. `name` is for error messages."""
    if "sqlmodel" in sys.modules:  # To search every program's bodies would slow down publishing.
        for value in walk(payload):
            _check_complete(value)
    else:
        _check_complete(payload)

    options |= {"by_alias": True, "warnings": False}
    try:
        body = WRITER.to_json(payload, **options)
        unprintable = body.count(UNPRINTABLE)  # The user's own text would come a second time.
        again = WRITER.to_json(payload, **options) if unprintable else b""
        is_damaged = unprintable != again.count(UNPRINTABLE)
        if not (is_damaged or MASK.encode() in body or _has_own_mask(payload)):
            return body
        values = WRITER.to_python(payload, **options)
    except (TypeError, ValueError) as error:
        is_lazy = "__proxy__" in str(error)  # The class of Django's gettext_lazy().
        advice = "Convert it to a type such as str or dict. For a database row, send its id."
        if is_lazy:
            advice = "Call str() on the lazy string."
        raise BadMessageError(
            f"A value in {name} can't be written as JSON ({error}). {advice}"
        ) from None

    if is_damaged:
        raise BadMessageError(
            f"A value in {name} can't be written as JSON, because an exception such as a timeout"
            " interrupted pydantic. Python has logged that exception. Send the message again."
        )
    if path := next(_find_masked(values, from_json(body), name), None):
        raise BadMessageError(
            f"The message has a secret in {path}, which would arrive as asterisks. Send an id with"
            " which the handler can look up the secret."
        )
    return body


def check_no_form(value: object, path: str) -> None:
    """Raise BadMessageError if a value holds Django's `request.POST`, or Flask's `request.form`."""
    if type(value) in SCALARS:
        return
    if isinstance(value, dict) and hasattr(value, "getlist"):
        raise BadMessageError(
            f"The value of {path} is a {type(value).__name__}, whose fields would arrive as lists."
            " Send dict(form.items()) instead, or dict(form.lists()) to keep repeated fields."
        )

    for key, item in _items(value):
        if isinstance(item, (dict, list, tuple)):
            check_no_form(item, f"{path}.{key}")


def _check_complete(payload: object) -> None:
    """Raise BadMessageError for a model that lacks fields, which pydantic would silently omit.

    This happens to a SQLModel row after a database commit, until one of its fields is read.
    """
    if not isinstance(payload, BaseModel):
        return

    model = type(payload)
    if missing := _field_names(model).difference(vars(payload)):
        raise BadMessageError(
            f"The {model.__name__} has no value for {', '.join(sorted(missing))}. If it is a"
            " database row that expired at a commit, send the row's id, or refresh the row first."
        )


@lru_cache(maxsize=1024)
def _field_names(model: type[BaseModel]) -> frozenset[str]:
    return frozenset(model.model_fields)


def _has_own_mask(payload: object) -> bool:
    """Return True if a payload holds a Secret. Only a program with a subclass of it searches."""
    return bool(Secret.__subclasses__()) and any(isinstance(it, Secret) for it in walk(payload))


def walk(payload: object) -> Iterator[object]:
    """Yield a payload, and everything inside it that is written and isn't a scalar."""
    waiting = [payload]
    seen = {}  # It keeps computed values alive, so that their ids aren't reused.
    while waiting:
        value = waiting.pop()
        if type(value) in SCALARS or id(value) in seen:
            continue

        seen[id(value)] = value
        yield value
        waiting += _written_values(value)


def _written_values(value: Any) -> Iterable[object]:
    if isinstance(value, BaseModel):
        names = [name for name, field in type(value).model_fields.items() if not field.exclude]
        computed = [getattr(value, name) for name in type(value).model_computed_fields]
        return [*map(vars(value).get, names), *computed, *(value.model_extra or {}).values()]
    if is_dataclass(type(value)):
        return [getattr(value, field.name, None) for field in fields(value)]
    return chain.from_iterable(_items(value))


def _find_masked(value: object, written: object, path: str) -> Iterator[str]:
    """Yield the path of each secret in `value` that is masked in `written`, the parsed JSON."""
    if isinstance(value, Secret) and written == str(value) != str(value.get_secret_value()):
        yield path

    may_be_secret = hasattr(value, "get_secret_value") or isinstance(value, Iterator)  # used up
    if may_be_secret and MASK in str(written):
        yield path

    written_items = dict(_items(written))
    for key, item in _items(value):
        yield from _find_masked(key, MASK, f"a key of {path}")
        yield from _find_masked(item, written_items.get(key, MASK), f"{path}.{key}")


def _items(value: object) -> Iterator[tuple[object, object]]:
    if isinstance(value, Mapping):
        yield from value.items()
    elif isinstance(value, list | tuple | set | frozenset | deque):
        yield from enumerate(value)
