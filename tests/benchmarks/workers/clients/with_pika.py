"""Bare pika with the same payload: the baseline for any library that is built on pika."""

from collections import deque
from collections.abc import Callable, Iterator
from functools import partial
from itertools import islice
from typing import Any

import pika
from clients.meter import METER, PREFETCH, QUEUE, URL, WAIT, fail
from clients.payload import ORDER, Order, large_bodies

PERSISTENT = pika.BasicProperties(delivery_mode=2, content_type="application/json")


def publish(window: int) -> None:
    """Publish continuously, with up to `window` messages awaiting their confirms."""
    _publish(iter(ORDER.model_dump_json, None), window)


def publish_large(count: int) -> None:
    """Publish a list of large bodies, with a window that keeps pika's buffer small."""
    _publish(iter(large_bodies(count)), window=4)


def _publish(bodies: Iterator[str | bytes], window: int) -> None:
    def begin(channel: Any) -> None:
        unconfirmed: deque[int] = deque()
        tag = 0

        def fill(_frame: object = None) -> None:
            nonlocal tag
            for body in islice(bodies, window - len(unconfirmed)):
                channel.basic_publish("", QUEUE, body, PERSISTENT, True)
                tag += 1
                unconfirmed.append(tag)

        def confirmed(frame: Any) -> None:
            method = frame.method
            if method.NAME != "Basic.Ack":
                fail()
            before = len(unconfirmed)
            if method.multiple:
                while unconfirmed and unconfirmed[0] <= method.delivery_tag:
                    unconfirmed.popleft()
            else:
                unconfirmed.remove(method.delivery_tag)
            METER.count(before - len(unconfirmed))
            fill()

        channel.add_on_return_callback(fail)
        channel.confirm_delivery(confirmed, callback=fill)

    _run(begin)


def consume(waits: int) -> None:
    """Validate each message, and acknowledge it at once or, with `waits`, from a timer."""

    def begin(channel: Any) -> None:
        def finish(tag: int) -> None:
            channel.basic_ack(tag)
            METER.count()

        def delivered(_channel: object, method: Any, _properties: object, body: bytes) -> None:
            Order.model_validate_json(body)
            if waits:
                channel.connection.ioloop.call_later(WAIT, partial(finish, method.delivery_tag))
            else:
                finish(method.delivery_tag)

        def ready(_frame: object) -> None:
            channel.basic_consume(QUEUE, delivered)

        channel.basic_qos(prefetch_count=PREFETCH, callback=ready)

    _run(begin)


def relay(_unused: int) -> None:
    """Publish each message again, and wait for the confirm before taking the next one."""

    def begin(channel: Any) -> None:
        waiting: deque[tuple[int, bytes]] = deque()

        def publish_first() -> None:
            body = Order.model_validate_json(waiting[0][1]).model_dump_json()
            channel.basic_publish("", f"{QUEUE}.next", body, PERSISTENT, True)

        def delivered(_channel: object, method: Any, _properties: object, body: bytes) -> None:
            waiting.append((method.delivery_tag, body))
            if len(waiting) == 1:
                publish_first()

        def confirmed(frame: Any) -> None:
            if frame.method.NAME != "Basic.Ack":
                fail()
            channel.basic_ack(waiting.popleft()[0])
            METER.count()
            if waiting:
                publish_first()

        channel.add_on_return_callback(fail)
        channel.confirm_delivery(confirmed)
        channel.basic_qos(prefetch_count=PREFETCH)
        channel.basic_consume(QUEUE, delivered)

    _run(begin)


def fill(count: int) -> None:
    """Publish `count` copies of the first message in the queue."""
    with pika.BlockingConnection(pika.URLParameters(URL)) as connection:
        _, properties, body = connection.channel().basic_get(QUEUE, auto_ack=True)

    def begin(channel: Any) -> None:
        sent = 0
        unconfirmed: set[int] = set()

        def more(_frame: object = None) -> None:
            nonlocal sent
            while sent < count and len(unconfirmed) < 500:
                channel.basic_publish("", QUEUE, body, properties, mandatory=True)
                sent += 1
                unconfirmed.add(sent)

        def confirmed(frame: Any) -> None:
            nonlocal unconfirmed
            # Confirms can arrive out of order: one for a single tag may precede a `multiple` one
            # for earlier tags.
            tag = frame.method.delivery_tag
            if frame.method.multiple:
                unconfirmed = {each for each in unconfirmed if each > tag}
            else:
                unconfirmed.discard(tag)
            if sent == count and not unconfirmed:
                channel.connection.ioloop.stop()
            more()

        channel.confirm_delivery(confirmed, callback=more)

    _run(begin)


def _run(begin: Callable[[Any], None]) -> None:
    connection = pika.SelectConnection(
        pika.URLParameters(URL),
        on_open_callback=lambda opened: opened.channel(on_open_callback=begin),
        on_open_error_callback=fail,
        on_close_callback=fail,
    )
    connection.ioloop.start()
