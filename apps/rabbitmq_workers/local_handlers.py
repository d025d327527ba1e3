"""The handlers that this process knows, so that `publish` can check a model as `send` does."""

from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache
from typing import Any
from weakref import WeakValueDictionary

from rabbitmq_workers import payloads
from rabbitmq_workers.consumer_spec import ConsumerSpec
from rabbitmq_workers.differences import find_difference
from rabbitmq_workers.dispatch import Keys
from rabbitmq_workers.errors import BadMessageError, ConfigError, InvalidPayloadError
from rabbitmq_workers.handlers import HandlerSpec
from rabbitmq_workers.message import Message
from rabbitmq_workers.type_hints import Shape, split_generic

_consumers: WeakValueDictionary[int, ConsumerSpec] = WeakValueDictionary()


def register(consumer: ConsumerSpec) -> None:
    """Remember a queue's handlers for as long as their app keeps them."""
    _consumers[id(consumer)] = consumer
    _find_readers.cache_clear()


def check_arrival(model: Any, body: bytes, kind: str, key: str, exchange: str) -> None:
    """Raise BadMessageError if a handler of a model's class would get other values."""
    for handler, decode, shape in _find_readers(model.__class__, kind, key, exchange):
        try:
            received = decode(_create_message(body, kind, key, exchange))
            problem = find_difference(type(model).__name__, shape, model, received)
        except InvalidPayloadError as error:
            problem = str(error)
        if problem:
            raise BadMessageError(f"The handler {handler} can't get what you publish. {problem}")


@lru_cache(maxsize=1024)
def _find_readers(
    record: type, kind: str, key: str, exchange: str
) -> list[tuple[HandlerSpec, payloads.Decoder, Shape]]:
    """Return the handlers that would read such a message as this class, or as a base of it."""
    readers = []
    for handler in _find_handlers(_create_message(b"", kind, key, exchange)):
        payload, decode = handler.signature.payload, handler.signature.decode
        taken = (split_generic(each)[0] for each in payloads.find_types(payload).values())
        if decode and any(each in record.__mro__ for each in taken):
            readers.append((handler, decode, Shape(payload)))
    return readers


def _find_handlers(message: Message) -> Iterator[HandlerSpec]:
    for consumer in list(_consumers.values()):
        if _reaches(message, consumer):
            with suppress(ConfigError):  # A worker reports that when it starts.
                if handler := consumer.create_table().find(message):
                    yield handler.spec


def _reaches(message: Message, consumer: ConsumerSpec) -> bool:
    if not message.exchange:
        return message.routing_key == consumer.queue

    queue, types = consumer.queue, consumer.exchange_types
    bindings = (Keys.from_handler(handler, queue, types) for handler in consumer.handlers)
    return any(keys and keys.match(message) for keys in bindings)


def _create_message(body: bytes, kind: str, key: str, exchange: str) -> Message:
    message = Message(body)
    message.properties.type, message.routing_key, message.exchange = kind, key, exchange
    return message
