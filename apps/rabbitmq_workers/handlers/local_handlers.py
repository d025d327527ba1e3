"""The handlers that this process knows, so that `publish` can check a model as `send` does."""

from contextlib import suppress
from functools import lru_cache
from typing import Any
from weakref import WeakValueDictionary

from rabbitmq_workers.amqp.encoding import Draft
from rabbitmq_workers.errors import BadMessageError, ConfigError, InvalidPayloadError
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.handlers.dispatch import Handler, HandlerTable
from rabbitmq_workers.message import Message
from rabbitmq_workers.payloads import payloads
from rabbitmq_workers.payloads.differences import EVENT, find_difference
from rabbitmq_workers.payloads.type_hints import Shape, split_generic

_consumers: WeakValueDictionary[int, ConsumerSpec] = WeakValueDictionary()


def register(consumer: ConsumerSpec) -> None:
    """Remember a queue's handlers for as long as their app keeps them."""
    _consumers[id(consumer)] = consumer
    _find_readers.cache_clear()


def check_arrival(model: Any, draft: Draft, key: str, exchange: str) -> None:
    """Raise BadMessageError if a handler of a model's class would get other values."""
    # An exchange's routing keys may hold ids, so they stay out of the cache's key.
    for table, shapes in _find_readers(model.__class__, exchange, "" if exchange else key):
        message = Message(draft.body, headers=draft.headers)
        message.properties.type = draft.given.type or draft.type
        message.routing_key, message.exchange = key, exchange
        bindings = (each.keys and each.keys.match(message) for each in table.handlers)
        handler = table.find(message) if not exchange or any(bindings) else None
        if handler not in shapes:
            continue

        if problem := _try_out(handler, shapes[handler], model, message):
            raise BadMessageError(f"The handler {handler} can't get what you publish. {problem}")


def _try_out(handler: Handler, shape: Shape, model: object, message: Message) -> str | None:
    decode: Any = handler.spec.signature.decode
    try:
        return find_difference(type(model).__name__, shape, model, decode(message), EVENT)
    except InvalidPayloadError as error:
        return str(error)


@lru_cache(maxsize=1024)
def _find_readers(
    record: type, exchange: str, queue: str
) -> list[tuple[HandlerTable, dict[Handler, Shape]]]:
    """Return the table of each queue on a route, with its handlers that take this class."""
    readers = []
    for consumer in list(_consumers.values()):
        is_bound = any(each.exchange == exchange for each in consumer.handlers)
        if is_bound if exchange else consumer.queue == queue:
            with suppress(ConfigError):  # A worker reports that when it starts.
                table = consumer.create_table()
                takers = [each for each in table.handlers if _takes(each, record)]
                shapes = {it: Shape(it.spec.signature.payload, is_event=True) for it in takers}
                if shapes:
                    readers.append((table, shapes))
    return readers


def _takes(handler: Handler, record: type) -> bool:
    """Return True if a handler reads its messages as this class, or as a base of it."""
    taken = payloads.find_types(handler.spec.signature.payload).values()
    return any(split_generic(each)[0] in record.__mro__ for each in taken)
