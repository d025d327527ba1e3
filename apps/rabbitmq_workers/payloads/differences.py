"""Finds where a handler would get another value than its sender passed.

1. A value whose type its annotation allows arrives as that type, and `Any` allows every type. Other
   values are input, which the annotation converts: a dict to a model, "7" to 7.
2. Every field and every key arrives.
3. A model's validators and serializers may change a value, if a second trip through JSON changes
   nothing more. The order of a list doesn't count. But a serializer may not change a text.

Validators run only on what was read from JSON, and so never on the sender's objects.
"""

from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import MISSING, fields, is_dataclass
from functools import cache, lru_cache, partial
from math import isfinite
from pathlib import PurePath
from typing import Any

from pydantic import AnyUrl, BaseModel, RootModel
from pydantic_core import from_json, to_json

from rabbitmq_workers.payloads.type_hints import KEYS, Shape, find_read_keys

ARRAYS = (list, tuple, set, frozenset, deque)
PLAIN = (str, dict, *ARRAYS)
ANYTHING = Shape(Any)

UNTYPED = (
    "would arrive as {1} instead of {0}, because its annotation doesn't name its type. Name the"
    " type in a TypedDict or a model. If all values have that type, dict[str, {0}] or list[{0}]"
    " will do. Or convert the value before you send it."
)
AMBIGUOUS = (
    "would arrive as {1} instead of {0}. JSON doesn't say which member of the union it is. Narrow"
    " the annotation, or give a union of models a discriminator."
)
CHANGED = (
    "would arrive with another value. The field must read back the JSON that it writes. Look for a"
    " one-way alias, for exclude=True, and for a serializer or a validator that changes the value."
)
NOT_FINITE = (
    "would arrive with another value. Pydantic writes infinity and NaN as null. Pass None, or set"
    " ser_json_inf_nan='constants' in the model's config."
)
LOST_FIELD = (
    "wouldn't arrive, because the handler would get a {1} instead of a {0}. Pass a {1}, or name"
    " your class in the annotation."
)
LOST_KEY = (
    "wouldn't arrive as it is. A TypedDict must list every key. In a dict, use only str keys, or"
    " annotate the keys, as in dict[{0}, str]."
)
USED_UP = "is an iterator, whose items could lose their types unnoticed. Pass a list instead."

EVENT, INPUT, IN_MODEL, SECOND_TRIP = range(4)
"""The stages of a comparison. Only in the last is every change of a value wrong.

An EVENT is a whole published model, of which a handler may read only a base class.
"""


class DifferenceError(Exception):
    """A value would arrive changed. Each container adds to the path on the way out."""

    def __init__(self, problem: str, *path: object, subject: str = "") -> None:
        self.subject, self.path, self.problem = subject, deque(path), problem


def find_difference(
    name: str, shape: Shape, sent: object, received: object, stage: int = INPUT
) -> str | None:
    """Describe the first change to a value, and its cure. It quotes no value, but dict keys."""
    try:
        _compare_at(name, shape, sent, received, stage)
    except DifferenceError as error:
        return f"{error.subject}{'.'.join(map(str, error.path))} {error.problem}"
    return None


def _compare_at(key: object, shape: Shape, sent: object, received: object, stage: int) -> None:
    try:
        if not (shape.is_unchecked or are_equal(sent, received)):
            _compare(shape, sent, received, stage)
    except DifferenceError as error:
        error.path.appendleft(key)
        raise


def _compare(shape: Shape, sent: Any, received: Any, stage: int) -> None:
    if type(sent) is not type(received):
        _check_type(shape, sent, received)
    if type(sent) is str and stage != SECOND_TRIP:
        return

    shape = shape.narrow(received)
    if _is_root_model(received) and not _is_root_model(sent):
        _compare_at("root", shape.enter("root"), sent, received.root, stage)
    elif has_fields(received) and _is_root_model(sent) == _is_root_model(received):
        _compare_fields(shape, sent, received, stage)
    elif has_fields(sent):
        _compare(shape, ANYTHING.adapter.dump_python(sent, by_alias=True), received, stage)
    elif isinstance(sent, Mapping) and isinstance(received, Mapping):
        _compare_entries(shape, sent, received, stage)
    elif isinstance(sent, ARRAYS) and isinstance(received, (*ARRAYS, Iterator)):
        _compare_items(shape, sent, received, stage)
    elif isinstance(sent, Iterator):  # Writing has used it up.
        if shape.enter(0).is_untyped and not shape.enter(0).is_unchecked:
            raise DifferenceError(USED_UP)
    elif stage == SECOND_TRIP and not _look_alike(sent, received):
        raise DifferenceError(CHANGED)


def _check_type(shape: Shape, sent: Any, received: Any) -> None:
    """Refuse a value that arrives as another type, although its annotation allows its own."""
    if received is None and isinstance(sent, float) and not isfinite(sent):
        raise DifferenceError(NOT_FINITE)

    if shape.is_untyped:
        is_json = sent is None or isinstance(sent, str | int | float | list | Mapping)
        if not (is_json or type(sent) is tuple):
            raise DifferenceError(UNTYPED.format(type(sent).__name__, type(received).__name__))
    elif len(shape.classes) > 1:
        sent_as, arrived_as = shape.find_class(sent), shape.find_class(received)
        is_other_member = sent_as and arrived_as and sent_as is not arrived_as
        if is_other_member and not _is_other_form(sent, received):
            raise DifferenceError(AMBIGUOUS.format(type(sent).__name__, type(received).__name__))


def _is_other_form(sent: object, received: object) -> bool:
    """Return True for one thing in two forms, as in `str | Path` or `list | tuple`."""
    if isinstance(sent, str | PurePath) and isinstance(received, str | PurePath):
        return True
    if isinstance(received, bytes):  # In `bytes | str`, the text may be the name of a file.
        return False
    return type(sent) in PLAIN and _look_alike(sent, received)


def _compare_fields(shape: Shape, sent: Any, received: Any, stage: int) -> None:
    """Compare a model, a dataclass or a dict with the model or dataclass that it has become."""
    arrived, is_instance = read_fields(received), has_fields(sent)
    given = read_fields(sent) if is_instance else _find_given(sent, type(received), arrived)
    if stage == EVENT:
        given = {name: given[name] for name in given if name in arrived}
    if are_equal(given, arrived):
        return

    inside = max(stage, IN_MODEL) if is_instance else stage
    has_changed = False
    for name, value in given.items():
        if name not in arrived:
            kinds = type(sent).__name__, type(received).__name__
            raise DifferenceError(LOST_FIELD.format(*kinds), name)
        if not are_equal(value, arrived[name]):
            has_changed = True
            _compare_at(name, shape.enter(name), value, arrived[name], inside)
            if is_instance and _is_miswritten(sent, type(received), name, value, arrived[name]):
                raise DifferenceError(CHANGED, name)
            if not (_was_read(shape, received, name, value) or _look_alike(value, arrived[name])):
                raise DifferenceError(CHANGED, name)

    if has_changed and inside != stage:
        again = _send_through_json(shape, received)
        if not are_equal(received, again):
            _compare(shape, received, again, SECOND_TRIP)


def _find_given(sent: object, record: Any, arrived: Mapping[str, Any]) -> Mapping[Any, Any]:
    """Return the fields that a dict names. As in `Model(**sent)`, other keys are ignored."""
    if not isinstance(sent, Mapping):
        return {}

    names = find_read_keys(record)
    return {name: sent[key] for key in sent if (name := names.get(key, key)) in arrived}


def _is_miswritten(record: object, reader: Any, name: str, sent: object, received: object) -> bool:
    """Return True if a record writes no key for a field, or changes a text inside the field."""
    try:
        written = from_json(to_json(record, by_alias=True))
    except ValueError:  # Only the model around this dataclass can write it, and is checked too.
        return False

    if isinstance(written, dict) and not _is_root_model(record):
        is_pydantic = name in getattr(reader, "__pydantic_fields__", ())
        names = find_read_keys(reader) if is_pydantic else {name: name}
        written = [written[key] for key in written if names.get(key) == name]
        if not written:
            return not _look_alike(sent, received)

    # A text that a model inside the field has changed is judged when that model is compared.
    lost = _find_texts(sent) - _find_texts(written) - _find_texts(received)
    return any(_text(text) in _text(sent) for text in lost)


def _find_texts(value: Any) -> set[str]:
    if isinstance(value, str | PurePath | AnyUrl):
        return {value if isinstance(value, str) else str(value)}

    value = read_fields(value) if has_fields(value) else value
    items = [*value, *value.values()] if isinstance(value, Mapping) else value
    return set().union(*map(_find_texts, items)) if isinstance(items, ARRAYS) else set()


def _was_read(shape: Shape, record: Any, name: str, sent: object) -> bool:
    """Return False for a field that got its default, because the body had no key for it."""
    if isinstance(record, BaseModel):
        return name in record.model_fields_set

    field = record.__dataclass_fields__[name]
    field = field.default if hasattr(field.default, "default_factory") else field  # pydantic's
    default = field.default if field.default_factory in (None, MISSING) else field.default_factory()
    if not are_equal(getattr(record, name), default):
        return True
    return are_equal(_send_through_json(shape.enter(name), sent), default)


def _compare_entries(shape: Shape, sent: Any, received: Any, stage: int) -> None:
    new_keys = (key for key in received if key not in sent)  # Converted keys keep their order.
    for key, value in sent.items():
        new_key = key if key in received else next(new_keys, MISSING)
        if new_key is MISSING or not (new_key is key or shape.enter(KEYS).is_unchecked):
            _compare_keys(shape.enter(KEYS), key, new_key, stage)
        _compare_at(key, shape.enter(key), value, received[new_key], stage)


def _compare_keys(shape: Shape, sent: object, received: object, stage: int) -> None:
    # JSON turns a key such as 7 into text only because it is a key.
    is_text = isinstance(received, str)
    if received is MISSING or (is_text and (shape.is_untyped or not _text(sent).startswith('"'))):
        problem = LOST_KEY.format(type(sent).__name__)
        raise DifferenceError(problem, subject=f"The key {sent!r} of ")

    try:
        _compare(shape, sent, received, stage)
    except DifferenceError as error:
        raise DifferenceError(error.problem, subject="A key of ") from None


def _compare_items(shape: Shape, sent: Any, received: Any, stage: int) -> None:
    """Compare items in their order. A set or a validator may also have moved or dropped one."""
    arrived: list[object] = []
    with suppress(ValueError):  # Pydantic validates an Iterable only now.
        arrived.extend(received)
    if stage == SECOND_TRIP and len(sent) != len(arrived):
        raise DifferenceError(CHANGED)
    if not arrived or are_equal(list(sent), arrived):
        return

    is_set, is_fixed = isinstance(received, set | frozenset), 0 in shape.fields
    by_text = cache(lambda: {_text(each): each for each in arrived})
    by_fingerprint = cache(lambda: {_fingerprint(text): each for text, each in by_text().items()})
    changed = cache(lambda: [by_text()[text] for text in by_text().keys() - map(_text, sent)])

    for index, item in enumerate(sent):
        # Try the likeliest partner first, because trying all would take quadratic time.
        inside, partner = shape.enter(index), arrived[min(index, len(arrived) - 1)]
        if stage != INPUT and not is_fixed:
            text = _text(item)
            partner = by_text().get(text, by_fingerprint().get(_fingerprint(text), partner))
        try:
            _compare_at("*" if is_set else index, inside, item, partner, stage)
        except DifferenceError:
            others = [by_text()[text]] if (text := _text(item)) in by_text() else changed()
            was_dropped = not (others or is_set) and len(arrived) < len(sent)
            untried = (other for other in others or arrived if other is not partner)
            is_explained = was_dropped or any(_fits(inside, item, it, stage) for it in untried)
            if is_fixed or not is_explained:
                raise


def _fingerprint(text: str) -> str:
    """Return a key for an item's JSON that stays the same if a list inside it is reordered."""
    return "".join(sorted(text))


def _fits(shape: Shape, sent: object, received: object, stage: int) -> bool:
    try:
        _compare_at(None, shape, sent, received, stage)
    except DifferenceError:
        return False
    return True


def _send_through_json(shape: Shape, value: object) -> object:
    try:
        return shape.adapter.validate_json(to_json(value, by_alias=True))
    except TypeError, ValueError:
        raise DifferenceError(CHANGED) from None


def are_equal(sent: object, received: object) -> bool:
    """Compare with ==, and return False for values that can't be compared."""
    try:
        return bool(sent == received)
    except Exception:
        # A NumPy array raises each time. An exception from a signal handler doesn't come again.
        try:
            bool(sent == received)
        except Exception:
            return False
        raise


def has_fields(value: object) -> bool:
    """Return True for an instance of a model or a dataclass."""
    return BaseModel in type(value).__mro__ or hasattr(value, "__dataclass_fields__")


def _is_root_model(value: object) -> bool:
    return RootModel in type(value).__mro__  # Pydantic's metaclass makes isinstance() slow.


def read_fields(value: Any) -> Mapping[str, Any]:
    """Return the public fields of a model or a dataclass."""
    # A model's deprecated field would warn if it were read as an attribute.
    read = vars(value).get if BaseModel in type(value).__mro__ else partial(getattr, value)
    own = {name: read(name, None) for name in _field_names(value.__class__)}
    return own | (getattr(value, "__pydantic_extra__", None) or {})


@lru_cache(maxsize=1024)
def _field_names(kind: Any) -> list[str]:
    return [each.name for each in fields(kind)] if is_dataclass(kind) else list(kind.model_fields)


def _look_alike(sent: object, received: object) -> bool:
    """Return True if only quotes tell two values' JSON apart, as for 7 and "7"."""
    return _text(sent).strip('"') == _text(received).strip('"')


def _text(value: object) -> str:
    try:
        # Only a field's own serializer can write an unknown class, so such objects count as equal.
        return to_json(value, fallback=lambda each: type(each).__name__).decode()
    except ValueError:  # such as bytes that aren't UTF-8
        return repr(value)
