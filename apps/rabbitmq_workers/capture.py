"""Keeps what a process publishes, so that nothing reaches a real broker."""

import asyncio
import copy
from collections import deque
from collections.abc import Awaitable, Callable
from contextvars import Context, copy_context
from typing import NamedTuple, Self

from pika import BasicProperties, spec

from rabbitmq_workers import delays, publishing
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.errors import PublishError
from rabbitmq_workers.message import Body, Message


class Routed(NamedTuple):
    """A message on its way to one queue."""

    queue: str
    message: Message
    delay: delays.Duration | None = None


class Capture:
    """Stands in for the broker connection of every Publisher, within a `with` block.

    `route` returns a message's queues, or raises PublishError. By default, nothing is refused.
    """

    stall_reason = ""
    blocked = False

    def __init__(self, route: Callable[[Publication], list[str]] | None = None) -> None:
        self._route = route
        self.messages: list[Message] = []
        """In the order of publishing, each with its exchange and routing key."""
        self.routed: deque[Routed] = deque()
        """The routed messages that MemoryBroker has not taken yet."""
        self.after_send: Callable[[], None] = lambda: None
        """Called in the publisher's thread, once its messages are routed."""
        self.after_send_async: Callable[[], Awaitable[None]] = lambda: asyncio.sleep(0)
        """Awaited by `publish_async` instead."""

    def __enter__(self) -> Self:
        publishing.replacements.append(self)
        return self

    def __exit__(self, *_error: object) -> None:
        publishing.replacements.remove(self)

    def create_context(self) -> Context:
        """Return a context whose publishes are captured, even after the `with` block has ended."""
        context = copy_context()
        context.run(publishing.replacement.set, self)
        return context

    def send(self, publications: list[Publication]) -> None:
        """Keep the messages that a broker would take, and refuse the others."""
        for publication in publications:
            try:
                self._keep(publication)
            except PublishError as error:
                publication.confirm.answer(error)
            else:
                publication.confirm.answer()

    def _keep(self, publication: Publication) -> None:
        queues = self._route(publication) if self._route else []

        sent = copy.copy(publication.message.properties)
        if sent.headers:
            sent.headers = {name: value for name, value in sent.headers.items() if name != "BCC"}

        # Record a delayed message as it will arrive: addressed to its queue, not to the delay
        # queue.
        routing_key = publication.routing_key
        owner = delays.find_owner(routing_key)
        if owner and not publication.exchange:
            routing_key, sent.expiration = owner, None

        message = as_delivered(publication.message.body, sent, routing_key, publication.exchange)
        self.messages.append(message)
        for queue in queues:
            self.routed.append(
                Routed(delays.find_owner(queue) or queue, message, publication.delay)
            )


def as_delivered(body: bytes, properties: BasicProperties, key: str, exchange: str = "") -> Message:
    """Return a published message on its way to a queue, with the route that it takes there."""
    method = spec.Basic.Deliver(consumer_tag="", delivery_tag=1, exchange=exchange, routing_key=key)
    message = Message.delivered(method, as_received(properties), body)
    message.exchange, message.routing_key = exchange, key  # A copy's first route is for handlers.
    return message


def as_received(properties: BasicProperties) -> ReceivedProperties:
    """Return properties as they would arrive over the network."""
    return ReceivedProperties().decode(b"".join(properties.encode()))


def as_message(given: Body, number: int) -> Message:
    """Return a Message as it is, or else one with this payload and the id `test-NUMBER`."""
    if isinstance(given, Message):
        return given

    body, properties = encode_message(given, f"test-{number}")
    message = Message(body)
    message.properties = as_received(properties)
    return message
