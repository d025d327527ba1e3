"""Keeps what a process publishes, so that nothing reaches a real broker."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from concurrent.futures import Future
from contextvars import copy_context
from typing import ParamSpec, Self, TypeVar

from pika import BasicProperties, spec

from rabbitmq_workers import delays, publishing
from rabbitmq_workers.amqp.properties import ReceivedProperties
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.message import Message

Arguments = ParamSpec("Arguments")
Returned = TypeVar("Returned")


class Capture:
    """Within a `with` block, it gets and confirms the messages of every Publisher."""

    stall_reason = ""
    blocked = False

    def __init__(self) -> None:
        self.messages: list[Message] = []
        """In the order of publishing, each with its exchange and routing key."""

    def __enter__(self) -> Self:
        publishing.replacements.append(self)
        return self

    def __exit__(self, *_error: object) -> None:
        publishing.replacements.remove(self)

    def run(
        self,
        function: Callable[Arguments, Returned],
        *arguments: Arguments.args,
        **options: Arguments.kwargs,
    ) -> Returned:
        """Call a function whose runners stay captured, even if a handler outlives the block."""
        context = copy_context()
        context.run(publishing.replacement.set, self)
        return context.run(function, *arguments, **options)

    def send(self, publications: Iterable[Publication]) -> list[Future[None]]:
        """Keep messages, and return their confirms."""
        confirms = []
        for publication in publications:
            properties = as_received(publication.message.properties)
            routing_key = publication.routing_key

            # A delayed message is kept as it will leave its delay queue.
            owner = delays.find_owner(routing_key)
            if owner and not publication.exchange:
                routing_key, properties.expiration = owner, None

            method = spec.Basic.Deliver("", 1, False, publication.exchange, routing_key)
            self.messages.append(Message.delivered(method, properties, publication.message.body))
            confirms.append(make_confirm())
        return confirms


def as_received(properties: BasicProperties) -> ReceivedProperties:
    """Return properties as they would arrive over the network."""
    return ReceivedProperties().decode(b"".join(properties.encode()))


def make_confirm() -> Future[None]:
    """Return a confirm that has arrived."""
    confirm: Future[None] = Future()
    confirm.set_result(None)
    return confirm
