"""Resolves annotations, so that an alias or a generic class behaves like what it stands for."""

import sys
from collections.abc import Hashable, Iterator, Mapping
from contextlib import suppress
from dataclasses import is_dataclass
from functools import cached_property, lru_cache, partial
from types import NoneType, SimpleNamespace
from typing import (
    Annotated,
    Any,
    Final,
    Literal,
    NamedTuple,
    NewType,
    NotRequired,
    ReadOnly,
    Required,
    TypeAliasType,
    TypeVar,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)

from pydantic import Discriminator, TypeAdapter

QUALIFIERS = (Final, NotRequired, ReadOnly, Required)
"""They say how a field may be used, and nothing about its values."""
EXTRA_ITEMS = object()
"""The key in `find_fields` for the keys that a TypedDict doesn't list."""
KEYS = object()
"""The key in `Shape.enter` for a dict's keys themselves."""

type Bindings = Mapping[TypeVar, Any]
"""The argument for each type parameter."""


class Member(NamedTuple):
    """One of the types that an annotation allows."""

    hint: Any
    """The bare type, such as `Order` or `list[Order]`."""
    validated_as: Any
    """The type with its metadata. The members under one discriminator share their whole union."""


class Shape:
    """What an annotation allows at one place. The shapes inside it are worked out only once."""

    def __init__(self, *hints: Any, is_event: bool = False) -> None:
        members = [member for hint in hints for member in find_members(hint)]
        self._members = [member for member in members if member.hint is not NoneType]
        self.classes = {get_origin(hint) or hint for hint, _ in self._members}
        self.is_untyped = not self.classes.isdisjoint((Any, object, Hashable))
        self.is_unchecked = is_event and self.is_untyped  # It is plain JSON, as from any program.
        self._create = partial(Shape, is_event=is_event)
        self._narrowed: dict[type, Shape] = {}
        self._inner: dict[object, Shape] = {}

    @cached_property
    def adapter(self) -> TypeAdapter[Any]:
        """Validates a value at this place."""
        union: Any = Union[tuple(each.validated_as for each in self._members)]  # noqa: UP007
        return TypeAdapter(union)

    @cached_property
    def fields(self) -> set[object]:
        """The names and indexes that have an annotation of their own."""
        return {key for hint, _ in self._members for key in _find_parts(hint)}

    def find_pydantic_classes(self) -> set[Any]:
        """Return the models and pydantic dataclasses at this place, and at any depth below it."""
        hints = [hint for hint, _ in self._members]
        for hint in hints:  # The list grows meanwhile.
            inside = (each.hint for it in _find_parts(hint).values() for each in find_members(it))
            hints += [each for each in inside if each not in hints]
        classes = (split_generic(hint)[0] for hint in hints)
        return {each for each in classes if hasattr(each, "__pydantic_fields__")}

    def find_class(self, value: object) -> type | None:
        """Return the nearest of a value's classes that the annotation names."""
        return next((each for each in type(value).__mro__ if each in self.classes), None)

    def narrow(self, value: object) -> Shape:
        """Return the members of the union that a validated value can have come from."""
        kind = type(value)
        if kind not in self._narrowed:
            hints = [whole for hint, whole in self._members if _can_yield(hint, kind)]
            self._narrowed[kind] = self._create(*hints or [kind])
        return self._narrowed[kind]

    def enter(self, key: object) -> Shape:
        """Return the shape of a field, of a dict's value, or of the item with this index."""
        if key not in self.fields:
            key = EXTRA_ITEMS
        if key not in self._inner:
            parts = [_find_parts(hint) for hint, _ in self._members]
            hints = (it.get(key, it.get(EXTRA_ITEMS, Any)) for it in parts)
            self._inner[key] = self._create(*hints)
        return self._inner[key]


def evaluate(annotation: Any, names: Mapping[str, Any], owner: object) -> Any:
    """Evaluate the strings and forward references in an annotation of a function or an alias.

    Raises whatever the evaluation raises, such as NameError, or ImportError for a lazy import.
    """
    parameters = {each.__name__: each for each in getattr(owner, "__type_params__", ())}
    holder = SimpleNamespace(__annotations__={"hint": annotation})
    return get_type_hints(holder, {**names, **parameters}, include_extras=True)["hint"]


def expand(hint: Any, bindings: Bindings | None = None, inside: tuple[Any, ...] = ()) -> Any:
    """Replace aliases and bound type parameters at every depth, and drop the QUALIFIERS.

    `inside` has the aliases that are being expanded. Where one refers to itself, it stays.
    Raises like `evaluate`.
    """
    bindings = bindings or {}
    if isinstance(hint, TypeVar):
        return bindings.get(hint, hint)
    if isinstance(hint, type):
        return _bind_model(hint, bindings) if bindings and is_model(hint) else hint

    origin, written = get_origin(hint), get_args(hint)
    if origin is Literal:
        return hint
    if origin in QUALIFIERS:
        return expand(written[0], bindings, inside)
    if origin is Annotated:
        inner = expand(written[0], bindings, inside)
        return hint if inner is written[0] else Annotated[inner, *written[1:]]

    arguments = tuple(expand(each, bindings, inside) for each in written)
    alias = origin or hint
    if _is_alias(alias) and alias not in inside:
        module = sys.modules.get(alias.__module__)
        value = evaluate(alias.__value__, vars(module) if module else {}, alias)
        return expand(value, _bind(alias, alias.__type_params__, arguments), (*inside, alias))

    if all(new is old for new, old in zip(arguments, written, strict=True)):
        return hint
    return origin[arguments if len(arguments) > 1 else arguments[0]]


def find_members(hint: Any, metadata: tuple[Any, ...] = ()) -> Iterator[Member]:
    """Yield the members of a union. Any other type is its own only member."""
    if isinstance(hint, type):
        yield Member(hint, _annotate(hint, metadata))
        return

    origin = get_origin(hint)
    if origin is Union:
        for argument in get_args(hint):
            yield from find_members(argument, metadata)
    elif origin is Annotated:
        inner, *own = get_args(hint)
        if any(map(_is_discriminator, own)):
            whole = _annotate(hint, metadata)
            yield from (Member(member.hint, whole) for member in find_members(inner))
        else:
            yield from find_members(inner, (*own, *metadata))
    elif isinstance(hint, NewType):
        yield from find_members(hint.__supertype__, metadata)
    elif isinstance(hint, TypeVar):
        yield from find_members(expand(read_unbound(hint)), metadata)
    elif _is_alias(origin or hint):
        yield from find_members(expand(hint), metadata)
    else:
        yield Member(hint, _annotate(hint, metadata))


def find_fields(hint: Any) -> dict[Any, Any]:
    """Return the type of each field of a model, a dataclass, a TypedDict or a NamedTuple."""
    record = get_origin(hint) or hint
    fields = _read_fields(record)
    if record is hint:
        return fields

    bindings = _bind(record, getattr(record, "__parameters__", ()), get_args(hint))
    return {name: expand(field, bindings) for name, field in fields.items()}


@lru_cache(maxsize=1024)
def find_read_keys(record: Any) -> dict[Any, str]:
    """Return the field's name for each key that a pydantic class reads."""
    config = getattr(record, "model_config", {})
    by_name = config.get("validate_by_name") or config.get("populate_by_name")

    names: dict[Any, str] = {}
    for name, field in getattr(record, "__pydantic_fields__", {}).items():
        keys = getattr(field.validation_alias, "choices", [field.validation_alias or name])
        names |= {key: name for key in [*keys, by_name and name] if isinstance(key, str)}
    return names


def read_unbound(parameter: TypeVar) -> Any:
    """Return the type that pydantic validates for a type parameter that has no argument."""
    if parameter.has_default():
        return parameter.__default__
    if parameter.__constraints__:
        return Union[parameter.__constraints__]  # noqa: UP007 (the members are a tuple)
    return parameter.__bound__ or Any


def is_model(hint: Any) -> bool:
    """Return True for a pydantic model."""
    return isinstance(hint, type) and hasattr(hint, "__pydantic_generic_metadata__")


def split_generic(hint: Any) -> tuple[Any, tuple[Any, ...]]:
    """Return `(Box, (Order,))` for `Box[Order]`, even for a model, where that is a new class."""
    if is_model(hint):
        generic = hint.__pydantic_generic_metadata__
        return generic["origin"] or hint, generic["args"]
    return get_origin(hint) or hint, get_args(hint)


def type_name(hint: Any) -> str:
    """Format an annotation without its modules, such as `list[Placed | Cancelled]`."""
    origin, arguments = get_origin(hint), get_args(hint)
    if origin is Annotated:
        return type_name(arguments[0])
    if origin is Union:
        return " | ".join(map(type_name, arguments))
    if origin is not None and arguments:
        return f"{type_name(origin)}[{', '.join(map(type_name, arguments))}]"
    if isinstance(hint, str):  # a value of a Literal
        return repr(hint)
    if hint is Ellipsis:
        return "..."
    return str(getattr(hint, "__name__", hint)).replace("NoneType", "None")


def _can_yield(hint: Any, kind: type) -> bool:
    """Return True if validating with a hint gives this class, as a TypedDict gives a dict."""
    named, _ = split_generic(hint)
    if hasattr(named, "__required_keys__"):
        return kind is dict
    if named.__module__ == "collections.abc":
        return issubclass(kind, named)
    return named is split_generic(kind)[0]


def _find_parts(hint: Any) -> dict[Any, Any]:
    """Return the types inside a container by name or index, and for KEYS and EXTRA_ITEMS."""
    kind, arguments = get_origin(hint) or hint, get_args(hint)
    if is_model(kind) or is_dataclass(kind) or hasattr(kind, "__required_keys__"):
        return find_fields(hint)
    if hasattr(kind, "_fields"):  # a NamedTuple
        return dict(enumerate(find_fields(hint).values()))
    if kind is tuple and Ellipsis not in arguments:
        return dict(enumerate(arguments))
    if not arguments:
        return {}
    return {KEYS: arguments[0], EXTRA_ITEMS: arguments[0 if kind is tuple else -1]}


def _is_alias(hint: Any) -> bool:
    """Return True for a `type` statement. One with `*Ts` or `**P` is left to pydantic."""
    if not isinstance(hint, TypeAliasType):
        return False
    return all(isinstance(parameter, TypeVar) for parameter in hint.__type_params__)


def _bind(generic: Any, parameters: tuple[Any, ...], arguments: tuple[Any, ...]) -> Bindings:
    """Give each type parameter its argument, or else its default, which may name earlier ones."""
    if len(arguments) > len(parameters) and isinstance(generic, TypeAliasType):
        raise TypeError(f"{generic.__name__} has too many type arguments")

    bindings = dict(zip(parameters, arguments, strict=False))
    for parameter in parameters[len(arguments) :]:
        if parameter.has_default():
            bindings[parameter] = expand(parameter.__default__, bindings)
    return bindings


def _bind_model(model: Any, bindings: Bindings) -> Any:
    """Fill in a model's type parameters. Its aliases stay, since its message type names them."""
    parameters = model.__pydantic_generic_metadata__["parameters"]
    if not any(parameter in bindings for parameter in parameters):
        return model
    return model[tuple(bindings.get(parameter, parameter) for parameter in parameters)]


@lru_cache(maxsize=1024)
def _read_fields(record: Any) -> dict[Any, Any]:
    # Pydantic also finds names that are local to a function.
    with suppress(NameError, ImportError):
        fields: dict[Any, Any] = (
            {name: field.rebuild_annotation() for name, field in record.model_fields.items()}
            if is_model(record)
            else get_type_hints(record, include_extras=True)
        )
        if hasattr(record, "__extra_items__"):
            fields[EXTRA_ITEMS] = record.__extra_items__
        return {name: expand(field) for name, field in fields.items()}
    return {}


def _annotate(hint: Any, metadata: tuple[Any, ...]) -> Any:
    return Annotated[hint, *metadata] if metadata else hint


def _is_discriminator(metadata: object) -> bool:
    return isinstance(metadata, Discriminator) or bool(getattr(metadata, "discriminator", None))
