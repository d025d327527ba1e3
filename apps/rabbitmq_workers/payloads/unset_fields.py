"""Leaves out the fields that a task's sender didn't set, so that a partial update stays partial."""

from collections import deque
from collections.abc import Callable, Iterable
from functools import lru_cache
from typing import Any, Literal, get_args, get_origin

from pydantic import BaseModel, RootModel

from rabbitmq_workers.payloads.differences import are_equal, has_fields, read_fields
from rabbitmq_workers.payloads.json_body import SCALARS
from rabbitmq_workers.payloads.type_hints import is_model

type Omitter = Callable[[object], dict[str, Any]]
"""Returns the options with which pydantic leaves out a value's unset fields."""


def list_omitters(records: Iterable[Any]) -> list[Omitter]:
    """Return the ways to write the arguments of a task that reads these classes, fastest first.

    Pydantic's own way also drops a default that has changed, so the caller must check the result.
    """
    readers = frozenset(it for it in records if is_model(it) and not issubclass(it, RootModel))
    fields = [it for each in readers for it in each.model_fields.values() if not it.is_required()]
    if all(map(_is_always_sent, fields)):
        return []

    omitters: list[Omitter] = [lambda value: {"exclude": _find_unset(value, readers)}]
    has_other = any(_is_always_sent(it) or isinstance(it.default, BaseModel) for it in fields)
    if not (has_other or any(map(_may_compute_defaults, readers))):
        omitters.insert(0, lambda _: {"exclude_unset": True})
    return omitters


def _may_compute_defaults(model: Any) -> bool:
    """Return True if the model's code may fill in a field, which pydantic then counts as unset."""
    return bool(
        model.__pydantic_post_init__
        or model.__pydantic_decorators__.model_validators
        or model.model_config.get("validate_default")
        or any(it.validate_default for it in model.model_fields.values())
    )


def _is_always_sent(field: Any) -> bool:
    """Return True for a default from a factory, and for a constant, such as a discriminator."""
    is_constant = get_origin(field.annotation) is Literal and len(get_args(field.annotation)) == 1
    return is_constant or field.default_factory is not None


def _find_unset(value: Any, readers: frozenset[Any]) -> dict[Any, Any]:
    """Return the unset fields that still have the reader's default, as pydantic's `exclude`."""
    unset: dict[Any, Any] = {}
    for key, part in _list_parts(value):
        if type(part) not in SCALARS and (inside := _find_unset(part, readers)):
            unset[key] = inside

    for name, default in _find_defaults(value.__class__, readers):
        if name not in value.__pydantic_fields_set__ and _is_same(vars(value).get(name), default):
            unset[name] = True
    return unset.get("root", {}) if RootModel in value.__class__.__mro__ else unset


def _is_same(value: object, default: object) -> bool:
    if value is default:
        return True

    given = getattr(default, "model_fields_set", None)  # Pydantic's == ignores which are set.
    return are_equal(value, default) and getattr(value, "model_fields_set", None) == given


def _list_parts(value: Any) -> Iterable[tuple[Any, Any]]:
    if isinstance(value, (list, tuple, deque)):
        return enumerate(value)
    if hasattr(value, "__pydantic_fields_set__"):  # a model, which needs no copy of its fields
        value = vars(value)
    elif has_fields(value):
        value = read_fields(value)
    return value.items() if isinstance(value, dict) else ()


@lru_cache(maxsize=1024)
def _find_defaults(kind: Any, readers: frozenset[Any]) -> list[tuple[str, object]]:
    """Return the defaults that the worker can fill in. It may read a model as a base class."""
    fields: Any = next((base.model_fields for base in kind.__mro__ if base in readers), {})
    return [(name, it.default) for name, it in fields.items() if not _is_always_sent(it)]
