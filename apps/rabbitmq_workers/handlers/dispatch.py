"""Chooses among the handlers of one queue. It never looks at a body, and runs no user code.

1. A message goes to the handler of its type.
2. If the type doesn't decide, it goes to the handler with a matching exchange and routing key.
3. A queue's only handler takes every message that contradicts neither its types nor its keys.
4. The rest goes to the handler with `type="*"`.
5. Without such a handler, it goes to the only handler whose generic model it may be, or fails.
"""

import difflib
import json
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import combinations, pairwise, product

from rabbitmq_workers.errors import ConfigError, UnknownTypeError
from rabbitmq_workers.handlers.signatures import HandlerSpec, is_async
from rabbitmq_workers.message import Message, decode_short_string
from rabbitmq_workers.payloads import payloads

ANY_TYPE = "*"
NO_HANDLER = ""
"""Stands in for the handler's name when no handler takes a message."""
MAX_LISTED = 5
"""The most names that an error message lists."""


@dataclass(frozen=True)
class Keys:
    """The routing keys with which one handler binds its queue to an exchange."""

    exchange: str
    exchange_type: str
    patterns: tuple[str, ...]

    @classmethod
    def from_handler(
        cls, spec: HandlerSpec, queue: str, exchange_types: Mapping[str, str]
    ) -> Keys | None:
        """Return a handler's keys, or None if it names no exchange."""
        if spec.exchange is None:
            return None

        exchange_type = exchange_types.get(spec.exchange, "topic")
        default = {"topic": "#", "direct": queue, "fanout": ""}[exchange_type]
        return cls(spec.exchange, exchange_type, spec.routing_keys or (default,))

    def match(self, message: Message) -> bool:
        """Return True if a message was first published to this exchange, with a matching key."""
        if message.original_exchange != self.exchange:
            return False

        key = decode_short_string(message.original_routing_key) or ""
        return any(key_matches(self.exchange_type, pattern, key) for pattern in self.patterns)

    def cover(self, other: Keys) -> bool:
        """Return True if a pattern here matches one of `other`, as `order.*` does `order.paid`."""
        if other.exchange != self.exchange:
            return False

        pairs = product(self.patterns, other.patterns)
        return any(key_matches(self.exchange_type, own, theirs) for own, theirs in pairs)

    def __str__(self) -> str:
        return f"{self.exchange}:{','.join(self.patterns)}"


@dataclass(frozen=True, eq=False)
class Handler:
    """A validated handler, with the message types and routing keys that select it."""

    name: str
    """Unique on its queue. Logs, metrics and dead letters use it."""
    spec: HandlerSpec
    types: tuple[str, ...]
    """The message types from `type=`, or else from the annotation's classes. May be empty."""
    keys: Keys | None
    synonyms: tuple[payloads.Synonym, ...]
    """The other types that the annotation's generic models may be published as."""

    def allows_type(self, kind: str | None) -> bool:
        """Return True unless a message's type contradicts the handler's."""
        if not kind:
            return not self.spec.is_periodic  # A stray message must not start a run.
        return not self.types or kind in self.types

    def allows_key(self, message: Message) -> bool:
        """Return True unless the message came through an exchange and misses the handler's keys."""
        return not self.keys or not message.original_exchange or self.keys.match(message)

    def takes_synonym(self, message: Message) -> bool:
        """Return True if the message may be one of the handler's generic models."""
        return any(each.matches(message) for each in self.synonyms) and self.allows_key(message)

    def __str__(self) -> str:
        return str(self.spec)


class HandlerTable:
    """A queue's handlers. Creating it raises ConfigError if they can't share a queue."""

    def __init__(
        self, queue: str, specs: Sequence[HandlerSpec], exchange_types: Mapping[str, str]
    ) -> None:
        self.handlers = _create_handlers(queue, specs, exchange_types)
        for first, second in pairwise(self.handlers):
            _check_sibling(first, second)
            _check_sibling(second, first)

        self._by_type: dict[str, list[Handler]] = {}
        for handler in self.handlers:
            for kind in handler.types:
                self._by_type.setdefault(kind, []).append(handler)
        self._untyped = [each for each in self.handlers if not each.types]

        for alike in (*self._by_type.values(), self._untyped):
            for first, second in combinations(alike, 2):
                _check_distinct(first, second)

        self._catch_alls = self._by_type.pop(ANY_TYPE, [])
        self._specific = [each for each in self.handlers if each not in self._catch_alls]
        self._has_keys = any(each.keys for each in self.handlers)

    def find(self, message: Message) -> Handler | None:
        """Return a message's handler, or None if it has none."""
        kind = message.type
        if kind in self._by_type and len(self._by_type[kind]) == 1:
            [owner] = self._by_type[kind]
            if owner.allows_key(message):
                return owner
            # The key doesn't match. One class may serve several events, so prefer another handler
            # that is bound to this key.
            return self._find_by_key(message) or owner

        if self._has_keys and (handler := self._find_by_key(message)):
            return handler

        # A catch-all doesn't count, or adding one would take messages away from a lone handler.
        if len(self._specific) == 1:
            [lone] = self._specific
            if lone.allows_type(kind) and lone.allows_key(message):
                return lone

        return self._find_catch_all(message) or self._find_by_synonym(message)

    def explain(self, message: Message) -> UnknownTypeError:
        """Return the error for a message that has no handler."""
        if self.handlers[0].spec.is_periodic and message.type:
            return UnknownTypeError(
                f"This worker has no periodic handler named {message.type!r}. Deploy that handler,"
                " or remove its schedule."
            )

        found = payloads.describe_type(message)
        if self._has_keys:
            found += f" and {_describe_key(message)}"

        owners = {kind: each for each in _bound(self._specific, message) for kind in each.types}
        if owners and message.type and message.type not in self._by_type:
            nearest = _nearest_first(list(owners), message)
            return UnknownTypeError(
                f"The message has {found}. The routing key matches, but the type doesn't: the"
                f" handlers for that key take the type {_list(nearest)}. If one of them should take"
                " this message, add the message's type to its decorator, as in"
                f" type={json.dumps([*owners[nearest[0]].types, message.type])}. Otherwise, deploy"
                " a handler for that type."
            )

        return UnknownTypeError(
            f"The message has {found}, so the worker can't choose a handler. The queue's handlers"
            f" take {self._describe_expected(message)}. {self._advise(message)}"
        )

    def _find_by_key(self, message: Message) -> Handler | None:
        if kind := message.type:
            groups = [self._by_type.get(kind, []), self._untyped, self._catch_alls]
        else:
            groups = [self._specific, self._catch_alls]

        for group in groups:
            if matching := _bound(group, message):
                return _only(matching)
        return None

    def _find_catch_all(self, message: Message) -> Handler | None:
        allowed = [each for each in self._catch_alls if each.allows_key(message)]
        without_keys = [each for each in allowed if not each.keys]
        return _only(without_keys or allowed)

    def _find_by_synonym(self, message: Message) -> Handler | None:
        if message.type in self._by_type:
            return None

        return _only([each for each in self._specific if each.takes_synonym(message)])

    def _describe_expected(self, message: Message) -> str:
        expected = []
        if known := list(self._by_type):
            expected.append(f"the type {_list(_nearest_first(known, message))}")
        if keys := [str(each.keys) for each in self.handlers if each.keys]:
            expected.append(f"the routing keys {_list(keys)}")
        return ", or ".join(expected)

    def _advise(self, message: Message) -> str:
        if not message.type:
            return (
                'Publish the message with a type, or add a handler with type="*" to take the'
                " messages that no other handler takes."
            )
        if message.type in self._by_type:
            return (
                "Several handlers share that type, so publish the message with the routing key of"
                " one of them."
            )
        return (
            "Deploy a handler for that type, or add the type to the type= of an existing handler."
        )


def key_matches(exchange_type: str, pattern: str, routing_key: str) -> bool:
    """Return True if an exchange of this type routes the key to a binding with this pattern."""
    if exchange_type == "direct":
        return pattern == routing_key
    if exchange_type == "topic":
        dotted_key = f".{routing_key}" if routing_key else ""
        return _compile_topic(pattern).fullmatch(dotted_key) is not None
    return True


@cache
def _compile_topic(pattern: str) -> re.Pattern[str]:
    """Compile a topic pattern, in which `*` stands for one word and `#` for zero or more.

    The regex expects a dot before every word, including the first, so that `#` can match no word.
    """
    wildcards = {"*": r"\.[^.]*", "#": r"(\.[^.]*)*"}
    words = pattern.split(".") if pattern else []
    return re.compile("".join(wildcards.get(word) or re.escape(f".{word}") for word in words))


def _create_handlers(
    queue: str, specs: Sequence[HandlerSpec], exchange_types: Mapping[str, str]
) -> list[Handler]:
    counts = Counter(spec.name for spec in specs)

    handlers = []
    for spec in specs:
        types = spec.types or tuple(payloads.find_types(spec.signature.payload))
        synonyms = {} if spec.types else payloads.find_synonyms(spec.signature.payload)
        keys = Keys.from_handler(spec, queue, exchange_types)

        name = spec.name
        if counts[name] > 1:  # such as a `handle` in each module
            marks = [*types[:1], str(keys)] if keys else types[:1]
            name = f"{name}[{' '.join(marks)}]"
        handlers.append(Handler(name, spec, types, keys, tuple(synonyms.values())))
    return handlers


def _check_sibling(one: Handler, other: Handler) -> None:
    if one.spec.is_periodic != other.spec.is_periodic:
        periodic, ordinary = (one, other) if one.spec.is_periodic else (other, one)
        raise ConfigError(
            f"The periodic handler {periodic} can't share a queue with the handler {ordinary},"
            " because a backlog would make it miss its runs. Give your periodic handlers their own"
            ' queue, such as queue="periodic".'
        )
    if one.spec.signature.takes_batches:
        raise ConfigError(
            f"The handler {one} takes batches, so it can't share a queue with the handler {other}."
            " Give one of them its own queue."
        )
    if is_async(one.spec.function) and not is_async(other.spec.function):
        raise ConfigError(
            f"The async handler {one} can't share a queue with the regular function {other}. Make"
            " both async or both regular, or give one of them its own queue."
        )

    # A handler without a type or key takes every message once it is alone. If the other handler
    # were removed, this one would get the messages still queued for it.
    if not (one.types or one.keys):
        raise ConfigError(
            f"The handlers {one} and {other} would get the same messages. Give one of them its own"
            " queue. To share a queue, each handler needs a type= that its messages are published"
            f" with, or an exchange= and a routing_key=, and {one.spec.name!r} has neither."
        )


def _check_distinct(first: Handler, second: Handler) -> None:
    """Refuse two handlers that share a type, or have none, unless their keys tell them apart."""
    shared = [kind for kind in first.types if kind in second.types]
    if first.keys and second.keys:
        if first.keys.cover(second.keys) or second.keys.cover(first.keys):
            raise ConfigError(
                f"The handlers {first} and {second} would get the same messages, because their"
                f" routing keys {first.keys} and {second.keys} overlap. Give each handler a"
                " different routing_key= or type=, or its own queue."
            )
        return

    is_one_for_the_rest = shared == [ANY_TYPE] and (first.keys or second.keys)
    if not is_one_for_the_rest:
        raise ConfigError(
            f"The handlers {first} and {second} would get the same messages, because both take the"
            f" type {shared[0]!r}. Give one of them its own queue, or another type=."
        )


def _bound(handlers: list[Handler], message: Message) -> list[Handler]:
    """Return the handlers whose exchange and routing keys match a message."""
    return [each for each in handlers if each.keys and each.keys.match(message)]


def _nearest_first(types: list[str], message: Message) -> list[str]:
    """Sort types by how much they resemble a message's type, which may be mistyped."""
    return difflib.get_close_matches(message.type or "", types, len(types), cutoff=0)


def _only(handlers: list[Handler]) -> Handler | None:
    return handlers[0] if len(handlers) == 1 else None


def _describe_key(message: Message) -> str:
    if not message.original_exchange:
        return "no routing key"
    return (
        f"the routing key {message.original_routing_key!r} on the exchange"
        f" {message.original_exchange!r}"
    )


def _list(names: list[str]) -> str:
    listed = ", ".join(names[:MAX_LISTED])
    if len(names) > MAX_LISTED:
        return f"{listed} and {len(names) - MAX_LISTED} more"
    return listed
