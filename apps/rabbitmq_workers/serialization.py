"""Writes payloads as JSON, and refuses those that a handler would not get back unchanged."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Mapping
from dataclasses import fields, is_dataclass
from datetime import datetime
from functools import lru_cache
from typing import Any, NamedTuple

from pydantic import BaseModel, TypeAdapter, ValidationError
from pydantic_core import PydanticSerializationError, from_json, to_json

from rabbitmq_workers.errors import BadMessageError
from rabbitmq_workers.payloads import format_errors, is_record

SCALARS = {str, int, float, bool, type(None)}
ARRAYS = (list, tuple, deque)
MAPPINGS = (dict, Mapping)
EXTRA = "model_extra"
"""Where a model has the fields that it doesn't declare."""
ANNOTATE = "convert it, or give it a field with its exact type in a model or dataclass"


class Change(NamedTuple):
    """How a value would differ after its trip. It never quotes the value, which may be secret."""

    problem: str
    path: tuple[object, ...] = ()


def serialize(payload: object) -> bytes:
    """Return a model, dataclass, dict or list as JSON. Raises BadMessageError.

    It reads the JSON back, since there are too many ways to lose data to list them: a SecretStr,
    an excluded field, a subclass in a field, infinity, a validator that changes its value again.
    """
    if isinstance(payload, list) and payload and is_record(type(payload[0])):
        raise BadMessageError(
            f"a list has no type, so its {type(payload[0]).__name__} could reach another class's"
            " handler; use publish_many() for a message each, or put the list in a class"
        )

    try:
        body = to_json(payload, by_alias=True, round_trip=True)
    except (PydanticSerializationError, ValueError) as error:
        raise BadMessageError(f"the body can't be written as JSON: {error}") from None

    if change := _find_change(payload, _read_back(payload, body)):
        path = ".".join(map(str, (type(payload).__name__, *change.path)))
        raise BadMessageError(f"{path} {change.problem}")
    return body


def _read_back(payload: object, body: bytes) -> object:
    """Return what a handler of the payload's own class would get."""
    try:
        if isinstance(payload, dict | list):
            return from_json(body)
        kind: Any = type(payload)
        return _create_adapter(kind).validate_json(body)
    except ValidationError as error:
        reason = format_errors(error)
    except Exception as error:  # from a validator, or for an annotation that pydantic can't use
        reason = f"{type(error).__name__}: {error}".splitlines()[0]

    raise BadMessageError(f"no handler could read this {type(payload).__name__}: {reason}")


@lru_cache(maxsize=1024)  # Building one takes longer than a publish.
def _create_adapter(annotation: Any) -> TypeAdapter[object]:
    adapter: TypeAdapter[object] = TypeAdapter(annotation)
    adapter.rebuild(raise_errors=True)  # Names an undefined annotation.
    return adapter


def _find_change(sent: Any, arrived: Any) -> Change | None:
    """Compare field by field: a class's own `==` may leave some out."""
    kind: Any = type(sent)
    names = _find_field_names(kind)
    if names is not None:
        if kind is not type(arrived):
            return Change(_describe(sent, arrived))
        return _compare_records(names, sent, arrived)

    if isinstance(sent, ARRAYS) and isinstance(arrived, ARRAYS) and len(sent) == len(arrived):
        return _find_first_change(zip(range(len(sent)), sent, arrived, strict=True))
    if isinstance(sent, MAPPINGS) and isinstance(arrived, MAPPINGS):
        return _compare_mappings(sent, arrived)
    return None if _is_equal(sent, arrived) else Change(_describe(sent, arrived))


@lru_cache(maxsize=1024)  # Asking pydantic for each object took half of the comparison's time.
def _find_field_names(kind: type) -> tuple[str, ...] | None:
    """Return the fields of a model or dataclass, or None for another class."""
    if issubclass(kind, BaseModel):
        has_extra = kind.model_config.get("extra") == "allow"
        return (*kind.model_fields, EXTRA) if has_extra else tuple(kind.model_fields)
    if is_dataclass(kind):
        return tuple(field.name for field in fields(kind))
    return None


def _compare_records(names: tuple[str, ...], sent: object, arrived: object) -> Change | None:
    return _find_first_change(
        [(name, getattr(sent, name, None), getattr(arrived, name, None)) for name in names]
    )


def _compare_mappings(sent: Mapping[Any, Any], arrived: Mapping[Any, Any]) -> Change | None:
    for key in sent:
        if key in arrived:
            continue
        if isinstance(key, str):
            return Change("would not arrive; check its serializers and validators", (key,))
        return Change(
            f"has a key of type {type(key).__name__}, which would arrive as str; {ANNOTATE}"
        )

    if len(arrived) > len(sent):
        return Change("would arrive with more keys; check its serializers and validators")
    return _find_first_change((key, value, arrived[key]) for key, value in sent.items())


def _find_first_change(items: Iterable[tuple[object, Any, Any]]) -> Change | None:
    for key, sent, arrived in items:
        if type(sent) in SCALARS and sent == arrived:
            continue
        if change := _find_change(sent, arrived):
            return change if key == EXTRA else change._replace(path=(key, *change.path))
    return None


def _is_equal(sent: Any, arrived: Any) -> bool:
    kind: Any = type(sent)
    is_same_class = kind is type(arrived)
    if is_same_class and kind.__eq__ is object.__eq__:
        return True  # It can't be compared. Only the user's own serializer lets it come this far.

    try:
        if isinstance(sent, datetime) and isinstance(arrived, datetime):
            return not sent - arrived  # `==` is always false in the hour that a time zone repeats.
        return bool(sent == arrived or (sent != sent and arrived != arrived))
    except (TypeError, ValueError, ArithmeticError):  # such as the `==` of a NumPy array
        return is_same_class and not isinstance(sent, datetime)


def _describe(sent: object, arrived: object) -> str:
    if hasattr(sent, "get_secret_value"):
        return "is a secret, and would arrive as asterisks; publish an id to look it up, or a str"
    if type(sent) is type(arrived):
        return (
            "would arrive with another value; check its alias, exclude, serializers and validators"
        )
    if arrived is None:
        return "would arrive as None; JSON has no infinity or NaN, and no excluded fields"
    return f"would arrive as {type(arrived).__name__}, not {type(sent).__name__}; {ANNOTATE}"
