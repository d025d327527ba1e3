"""Runs a source against an in-memory exchange."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

from pika import BasicProperties, spec

from rabbitmq_workers.errors import WorkersError
from rabbitmq_workers.message import Message
from rabbitmq_workers.produce import source
from rabbitmq_workers.produce.producer import create_producer
from rabbitmq_workers.produce.source import LoadedSource, PositionedSource, Source
from rabbitmq_workers.telemetry.metrics import ProducerMetrics
from rabbitmq_workers.testing import fakes
from rabbitmq_workers.testing.capture import Capture
from rabbitmq_workers.testing.fakes import QUEUE, FakeChannel


class SourceFailedError(WorkersError):
    """The source raised, timed out or yielded an invalid message, after `produced`."""

    def __init__(self, text: str, produced: Produced) -> None:
        super().__init__(text)
        self.produced = produced


@dataclass(frozen=True)
class Produced:
    """The messages that a producer published."""

    published: tuple[Message, ...]
    """Every publish in order. Resent messages have the same id and the x-republished header."""
    confirmed: tuple[Message, ...]
    """What the broker accepted, in order. A lost connection can cause duplicates."""

    @property
    def bodies(self) -> list[bytes]:
        """The bodies that the broker accepted."""
        return [message.body for message in self.confirmed]


def produce(
    given: Source | PositionedSource | str,
    *,
    count: int = 0,
    nack: Iterable[int] = (),
    unroutable: Iterable[int] = (),
    lose_connection_after: int | None = None,
    max_unconfirmed: int | None = None,
    max_body: int | None = None,
    timeout: float = 30.0,
) -> Produced:
    """Publish a source until it ends or reaches `count` messages, and return the history.

    The source is a function, or a name such as `lines:orders.txt`. `nack` and `unroutable` are
    message numbers, from 1, that the broker refuses or returns once. `lose_connection_after` drops
    the connection once, before that message's confirm. The other arguments match the MQ_ variables;
    the environment is ignored.

    Raises ConfigError, or SourceFailedError if the source fails or blocks for `timeout` seconds.

    Example:
        ```python
        from rabbitmq_workers.testing import produce

        def greetings():
            yield "hello"

        assert produce(greetings).bodies == [b"hello"]
        ```
    """
    settings = fakes.make_settings(
        rate=0, count=count, max_unconfirmed=max_unconfirmed, max_body=max_body
    )
    exchange = Exchange(nack, unroutable, lose_connection_after)

    with (
        Capture(),
        create_producer(settings, ProducerMetrics(), _load(given, settings.max_body)) as producer,
    ):
        try:
            fakes.serve(producer, exchange, timeout)
            failure = producer.failure
        except TimeoutError:
            number = len(exchange.published) + 1
            failure = f"message {number}: the source timed out after {timeout:g} s"

    produced = Produced(tuple(exchange.published), tuple(exchange.taken))
    if failure:
        raise SourceFailedError(failure, produced)
    return produced


def _load(given: Source | PositionedSource | str, max_body: int) -> LoadedSource:
    if isinstance(given, str):
        return source.load(given, max_body)
    return source.from_function(given, f"{getattr(given, '__name__', given)}")


class Exchange(FakeChannel):
    """Confirms what is published, with the failures that `produce` describes."""

    def __init__(
        self, nack: Iterable[int], unroutable: Iterable[int], lose_after: int | None
    ) -> None:
        super().__init__()
        self.published: list[Message] = []
        self.taken: list[Message] = []
        self._nack = set(nack)
        self._unroutable = set(unroutable)
        self._lose_after = lose_after
        self._numbers: dict[str | None, int] = {}
        """Message numbers by id, so that a resent message keeps its number."""
        self._last_tag = 0

    def connect(self) -> None:
        """Start a session. Delivery tags restart at 1."""
        super().connect()
        self._last_tag = 0

    def confirm_delivery(
        self, on_confirm: Callable[[Any], None], callback: Callable[[object], None]
    ) -> None:
        """Enable publisher confirms."""
        self._on_confirm = on_confirm
        self.session.call_threadsafe(lambda: callback(None))

    def add_on_return_callback(self, on_return: Callable[..., None]) -> None:
        """Register the callback for unroutable messages."""
        self._on_return = on_return

    def basic_publish(
        self,
        _exchange: str,
        _routing_key: str,
        body: bytes,
        properties: BasicProperties,
        _mandatory: bool,
    ) -> None:
        """Record a message and schedule its confirm."""
        self._last_tag += 1
        tag = self._last_tag
        method = spec.Basic.Deliver(redelivered=False, exchange="", routing_key=QUEUE)
        message = Message.delivered(method, properties, body)
        self.published.append(message)

        def answer() -> None:
            self.answers += 1
            taken = self.take(message)
            if taken is not None:
                confirm = spec.Basic.Ack if taken else spec.Basic.Nack
                self._on_confirm(SimpleNamespace(method=confirm(tag)))

        self.session.call_threadsafe(answer)

    def take(self, message: Message) -> bool | None:
        """Return True to ack a message, False to nack it, or None if the connection is lost."""
        number = self._numbers.setdefault(message.id, len(self._numbers) + 1)

        if number in self._nack:
            self._nack.remove(number)
            return False

        if number in self._unroutable:
            self._unroutable.remove(number)
            method = spec.Basic.Return(exchange="", routing_key=QUEUE)
            self._on_return(self, method, message.properties, message.body)
            return True

        self.taken.append(message)
        self.session.lost = len(self.taken) == self._lose_after
        return None if self.session.lost else True
