"""Finds where a task would get another value than its sender passed.

A plain value is input for its annotation, which may convert it: a tuple to a list, a dict to a
model, "7" to 7. A model or a dataclass is already complete, so its fields must arrive as they are.
"""

from collections import deque
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, fields, is_dataclass, replace
from functools import cached_property, lru_cache, partial
from math import isfinite
from pathlib import PurePath
from types import NoneType
from typing import Any, get_args, get_origin

from pydantic import BaseModel, RootModel, TypeAdapter
from pydantic_core import to_json

from rabbitmq_workers.payloads import is_record
from rabbitmq_workers.type_hints import EXTRA_ITEMS, find_fields, find_members, split_generic

ARRAYS = (list, tuple, set, frozenset, deque)
PLAIN = (str, dict, *ARRAYS)
ABSENT = object()

AMBIGUOUS = (
    "JSON doesn't say which member of the union it is. Narrow the annotation, or give a union of"
    " models a discriminator."
)
CHANGED = (
    "The field must read back the JSON that it writes. Look for an alias that works only one way,"
    " for exclude=True, and for a validator or a serializer that changes the value."
)
NOT_FINITE = (
    "Pydantic writes infinity and NaN as null. Pass None, or set ser_json_inf_nan='constants' in"
    " the model's config."
)


@dataclass
class Place:
    """Where a value is among a task's arguments."""

    path: str
    annotations: list[Any]
    """The annotations that may apply here. There are several inside a union of containers."""
    is_complete: bool = False
    """True inside a model or a dataclass, whose validators have already run."""

    @cached_property
    def members(self) -> list[Any]:
        """The types that the annotations allow, besides None."""
        return [
            member.hint
            for each in self.annotations
            for member in find_members(each)
            if member.hint is not NoneType
        ]

    def enter(self, key: object) -> Place:
        """Return the place of a field, of a dict's value, or of the item with this index."""
        annotations = [_annotation_at(member, key) for member in self.members]
        return Place(f"{self.path}.{key}", annotations, self.is_complete)


def find_difference(name: str, annotation: Any, sent: object, received: object) -> str | None:
    """Describe the first change to an argument, and its cure. It quotes no value, but dict keys."""
    if _are_equal(sent, received):
        return None
    return next(_compare(Place(name, [annotation]), sent, received), None)


def _compare(place: Place, sent: Any, received: Any) -> Iterator[str]:
    if _are_equal(sent, received) or isinstance(sent, Iterator):  # Writing has used it up.
        return

    difference = next(_compare_by_kind(place, sent, received), None)
    if difference and not _is_tidied(place, sent, received):
        yield difference


def _compare_by_kind(place: Place, sent: Any, received: Any) -> Iterator[str]:
    if _is_other_member(place, sent, received):
        kinds = f"{type(received).__name__} instead of {type(sent).__name__}"
        yield f"{place.path} would arrive as {kinds}. {AMBIGUOUS}"
    elif isinstance(sent, RootModel):
        root = received.root if isinstance(received, RootModel) else received
        yield from _compare(replace(place.enter("root"), is_complete=True), sent.root, root)
    elif isinstance(received, RootModel):
        yield from _compare(place.enter("root"), sent, received.root)
    elif _is_instance(sent) and _is_instance(received):
        yield from _compare_fields(place, sent, received)
    elif _has_fields(sent) and _has_fields(received):
        yield from _compare_entries(place, sent, received)
    elif isinstance(sent, ARRAYS) and isinstance(received, set | frozenset):
        yield from _compare_unordered(place, sent, received)
    elif isinstance(sent, ARRAYS) and isinstance(received, ARRAYS) and len(sent) == len(received):
        yield from _compare_items(place, list(sent), list(received))
    elif received is None and isinstance(sent, float) and not isfinite(sent):
        yield f"{place.path} would arrive with another value. {NOT_FINITE}"
    elif place.is_complete and _text(sent) != _text(received):
        yield f"{place.path} would arrive with another value. {CHANGED}"


def _compare_fields(place: Place, sent: object, received: object) -> Iterator[str]:
    """Compare two models or dataclasses. Their classes may differ if every field arrives."""
    inside = Place(place.path, _find_variants(place, type(received)), is_complete=True)
    arrived = _fields(received)

    for name, value in _fields(sent).items():
        if name not in arrived:
            kind = type(received).__name__
            yield (
                f"{place.path}.{name} wouldn't arrive, because the task would get a {kind} instead"
                f" of a {type(sent).__name__}. Pass a {kind}, or name your class in the annotation."
            )
        elif not _are_equal(value, arrived[name]):
            yield from _compare(inside.enter(name), value, arrived[name])


def _find_variants(place: Place, record: type) -> list[Any]:
    """Return a generic class as the annotation has it: with arguments, and maybe several times."""
    if not hasattr(record, "__parameters__"):
        return [record]

    generic, _ = split_generic(record)
    return [member for member in place.members if split_generic(member)[0] is generic] or [record]


def _compare_entries(place: Place, sent: object, received: object) -> Iterator[str]:
    """Compare a dict with a dict, or with a model or a dataclass."""
    given, arrived = _fields(sent), _fields(received)
    if _is_instance(sent):
        place = replace(place, is_complete=False)  # Its serializers decide what the dict holds.

    for key in given:
        if key in arrived and not _are_equal(given[key], arrived[key]):
            inside = place.enter(key)
            if isinstance(received, BaseModel) and key not in received.model_fields_set:
                inside = replace(inside, is_complete=True)  # The model reads only the key's alias.
            yield from _compare(inside, given[key], arrived[key])

    if _is_instance(sent) or _is_instance(received):
        return  # A dict has a model's aliases, and a model ignores unknown keys as in Model(**it).

    # Keys that were converted keep their order.
    new_keys = (key for key in arrived if key not in given)
    for key in (key for key in given if key not in arrived):
        new_key = next(new_keys, ABSENT)
        if new_key is ABSENT or _has_become_text(key, new_key):
            yield (
                f"The key {key!r} of {place.path} wouldn't arrive as it is. Use only str keys, or"
                " annotate the keys, as in dict[int, str]. A TypedDict must list every key."
            )
        else:
            yield from _compare(
                Place(f"A key of {place.path}", [], place.is_complete), key, new_key
            )
            yield from _compare(place.enter(key), given[key], arrived[new_key])


def _compare_items(place: Place, sent: list[object], received: list[object]) -> Iterator[str]:
    if not _are_equal(sent, received):
        for index, pair in enumerate(zip(sent, received, strict=True)):
            yield from _compare(place.enter(index), *pair)


def _compare_unordered(place: Place, sent: Collection[Any], received: Any) -> Iterator[str]:
    """Look for each item in a set. To avoid trying all pairs, try an item with equal JSON first."""
    with suppress(TypeError):  # An item may be unhashable, such as a dict for a frozen model.
        sent = [item for item in sent if item not in received]
    if not sent:
        return

    by_text = {_text(item): item for item in received}
    inside = replace(place.enter(0), path=f"{place.path}.*")

    def differ(item: object, other: object) -> bool:
        return any(_compare(inside, item, other))

    for item in sent:
        likeliest = by_text.get(_text(item), next(iter(received), None))
        if differ(item, likeliest) and all(differ(item, other) for other in received):
            yield from _compare(inside, item, likeliest)


def _is_tidied(place: Place, sent: object, received: object) -> bool:
    """Return True if validators turn the sent value into the received one, and then leave it alone.

    Nothing has validated a default, a dataclass's field, or a value that was assigned to a model.
    Unlike a conversion, tidying changes nothing the second time.
    """
    if isinstance(sent, BaseModel) and type(sent) is type(received):
        return _settles(partial(_validate_fields, type(sent)), _fields(sent), _fields(received))

    # Validating a bare container would lose the same keys as the worker, and so hide that loss.
    is_container = _has_fields(sent) or isinstance(sent, ARRAYS)
    return any(
        _settles(partial(_validate, annotation), sent, received)
        for annotation in place.annotations
        if not is_container or _has_validator(annotation)
    )


def _settles(validate: Callable[[Any], object], sent: object, received: object) -> bool:
    try:
        return bool(validate(sent) == received == validate(received))
    except Exception:  # A user's validator can raise anything.
        return False


def _validate(annotation: Any, value: object) -> object:
    return _adapter(annotation).validate_python(value)


def _validate_fields(model: type[BaseModel], values: Mapping[str, Any]) -> Mapping[str, Any] | None:
    """Return the fields of a new model with these values, or None if it ignores one of them."""
    aliases = {name: field.alias for name, field in model.model_fields.items()}
    new = model.model_validate({aliases.get(name) or name: values[name] for name in values})
    return _fields(new) if new.model_fields_set.issuperset(values) else None


def _has_validator(annotation: Any) -> bool:
    return any(hasattr(each, "func") for each in getattr(annotation, "__metadata__", ()))


def _is_other_member(place: Place, sent: object, received: object) -> bool:
    """Return True if a union has the sent value's class, but has read the JSON as another."""
    if type(sent) is type(received):
        return False

    classes = {get_origin(member) or member for member in place.members}
    sent_as, arrived_as = (
        next((each for each in type(value).__mro__ if each in classes), None)
        for value in (sent, received)
    )
    if sent_as is None or arrived_as is None or sent_as is arrived_as:
        return False
    return not _is_other_form(sent, received)


def _is_other_form(sent: object, received: object) -> bool:
    """Return True for one thing in two forms, as in `str | Path` or `list | tuple`."""
    if isinstance(sent, str | PurePath) and isinstance(received, str | PurePath):
        return True
    if isinstance(received, bytes):  # In `bytes | str`, the text may be the name of a file.
        return False
    return type(sent) in PLAIN and _text(sent) == _text(received)


def _has_become_text(key: object, new_key: object) -> bool:
    """Return True for a key such as 7, which JSON turns into text only because it is a key."""
    return isinstance(new_key, str) and not to_json(key).startswith(b'"')


def _annotation_at(container: Any, key: object) -> Any:
    """Return the annotation of a container's field, value or item, or Any if it has none."""
    kind = get_origin(container) or container
    if is_record(kind):
        hints = find_fields(container)
        return hints[key] if key in hints else hints.get(EXTRA_ITEMS, Any)

    if isinstance(kind, type) and hasattr(kind, "_fields"):  # a NamedTuple
        return dict(enumerate(find_fields(container).values())).get(key, Any)  # type: ignore[call-overload]

    arguments = [each for each in get_args(container) if each is not Ellipsis]
    if kind is tuple and isinstance(key, int) and key < len(arguments):
        return arguments[key]
    return arguments[-1] if arguments else Any


@lru_cache(maxsize=1024)
def _adapter(annotation: Any) -> TypeAdapter[Any]:
    return TypeAdapter(annotation)


def _are_equal(sent: object, received: object) -> bool:
    try:
        return bool(sent == received)
    except Exception:  # such as the ValueError of a NumPy array
        return False


def _is_instance(value: object) -> bool:
    """Return True for an instance of a model or a dataclass."""
    return isinstance(value, BaseModel) or is_dataclass(type(value))


def _has_fields(value: object) -> bool:
    return isinstance(value, Mapping) or _is_instance(value)


def _fields(value: Any) -> Mapping[Any, Any]:
    """Return a dict itself, or the public fields of a model or a dataclass."""
    if isinstance(value, Mapping):
        return value
    if isinstance(value, BaseModel):
        own = {name: vars(value).get(name) for name in type(value).model_fields}
        return own | (value.model_extra or {})
    return {field.name: getattr(value, field.name, None) for field in fields(value)}


def _text(value: object) -> str:
    """Return a value's JSON without quotes, which is the same for a date and for its string."""
    try:
        # Only a field's own serializer can write an unknown class, so such objects count as equal.
        return to_json(value, fallback=lambda each: type(each).__name__).decode().strip('"')
    except ValueError:  # such as bytes that aren't UTF-8
        return repr(value)
