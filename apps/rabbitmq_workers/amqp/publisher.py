"""Publishing with confirms. Every message that this package sends goes through here."""

import copy
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import takewhile
from time import monotonic, time
from typing import Any, Protocol

from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker
from pika.frame import Body, Header, Method
from pika.spec import Basic

from rabbitmq_workers import delays
from rabbitmq_workers.amqp.confirm import Confirm
from rabbitmq_workers.errors import PublishError, RefusedError, UnroutableError
from rabbitmq_workers.headers import REPUBLISHED
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.telemetry.metrics import PublishMetrics

MAX_BUFFERED_BYTES = 4 * 1024 * 1024
"""pika buffers a copy of each body, so after this many bytes, wait for the broker to read them."""
SMALL_BODY = 4088
"""This many bytes fit into one frame, even at the smallest frame size that AMQP allows."""
DECLARE = (
    "Check the {0}'s name. To create the {0}s that your app's handlers use, or that it names in"
    " app.declare_{0}(), deploy the app or run `workers dev`."
)


@dataclass(eq=False, slots=True)
class Publication:
    """A message, its destination, and the broker's answer."""

    message: Outgoing
    routing_key: str
    exchange: str = ""
    mandatory: bool = True
    """False lets the broker drop a message that reaches no queue."""
    confirm: Confirm = field(default_factory=Confirm)
    """What the caller's thread waits on. If the caller cancels it, the message isn't sent."""
    sent_at: float = 0.0
    error: PublishError | None = None
    """Why the broker didn't take it; None after a confirm."""
    delay: delays.Duration | None = None
    """The delay that the caller asked for. Only MemoryBroker reads it, to use its own clock."""


def route_to_queue(message: Outgoing, queue: str, mandatory: bool) -> Publication:
    """Address a message to a queue, or to one of its delay queues if it is not due yet."""
    headers = message.properties.headers
    seconds = delays.read_due_time(headers) - time() if headers else 0
    if seconds <= 0:
        return Publication(message, queue, mandatory=mandatory)

    hop = delays.next_hop(queue, seconds)
    properties = copy.copy(message.properties)
    properties.expiration = hop.expiration
    return Publication(message._replace(properties=properties), hop.queue)


class Sender(Protocol):
    """Publishes for any thread, like BackgroundPublisher."""

    stall_reason: str
    """Why confirms may be late."""

    @property
    def blocked(self) -> bool:
        """True during a resource alarm."""

    def send(self, publications: list[Publication]) -> None:
        """Queue messages. The broker's answer to each arrives in its `confirm`."""


class ConfirmingPublisher:
    """Publishes in order, and keeps each message until the broker has answered.

    When a channel closes, its unconfirmed messages are sent first on the next channel, marked as
    possible duplicates. `on_answered` gets the publications that each ack or nack covers.
    `on_room` runs when the broker has read a full buffer. It calls `flush`, unless its owner has
    paused, for example after a refusal.
    """

    def __init__(
        self,
        on_answered: Callable[[list[Publication]], None],
        on_room: Callable[[], None],
        max_unconfirmed: int,
        metrics: PublishMetrics | None,
    ) -> None:
        self.waiting: deque[Publication] = deque()
        """What `flush` sends next. Any thread may append."""
        self.unconfirmed: Unconfirmed[Publication] = Unconfirmed()
        self._on_answered = on_answered
        self._on_room = on_room
        self._max_unconfirmed = max_unconfirmed
        self._metrics = metrics
        self._channel: Channel | None = None
        self._buffered_bytes = 0
        """The size of the bodies that the broker may not have read yet."""
        self._resend_singly = 0
        """How many messages to resend singly, to find the one that the broker refuses."""

    def __len__(self) -> int:
        return len(self.waiting) + len(self.unconfirmed)

    def attach(self, channel: Channel, on_ready: Callable[[], None]) -> None:
        """Enable confirms on a new channel."""

        def ready(_frame: object) -> None:
            self._channel = channel
            self._buffered_bytes = 0
            on_ready()

        channel.add_on_close_callback(self._on_close)
        channel.add_on_return_callback(self._on_return)
        channel.confirm_delivery(self._on_confirm, callback=ready)

    def detach(self) -> None:
        """Forget a channel that is gone, and queue its unconfirmed messages again."""
        self._channel = None
        self.resend(self.unconfirmed.take_all())

    def resend(self, publications: Iterable[Publication]) -> None:
        """Queue messages to go first, with the same ids and marked as possible duplicates."""
        for publication in reversed(list(publications)):
            publication.message = publication.message.with_headers({REPUBLISHED: True})
            publication.error = None
            self.waiting.appendleft(publication)

    def flush(self) -> None:
        """Send waiting messages, up to the limits of unconfirmed messages and buffered bytes."""
        channel = self._channel
        if channel is None or not channel.is_open:
            return

        now = monotonic()
        count = 0
        while self.waiting and self._has_room:
            publication = self.waiting.popleft()
            if self._resend_singly:
                self._resend_singly -= 1
            if publication.confirm.is_cancelled:
                continue

            if self._metrics and publication.sent_at:
                self._metrics.republished.inc()
            publication.sent_at = now
            self.unconfirmed.add(publication)
            _write(channel, publication)
            count += 1

            self._buffered_bytes += len(publication.message.body)
            if self._buffered_bytes >= MAX_BUFFERED_BYTES:
                # This request changes nothing, and the broker answers it after reading the bodies.
                # Waiting for confirms instead would let one stalled queue hold up all the others.
                channel.basic_qos(callback=self._on_buffer_read)

        if self._metrics and count:
            self._metrics.published.inc(count)

    @property
    def _has_room(self) -> bool:
        most = 1 if self._resend_singly else self._max_unconfirmed
        return len(self.unconfirmed) < most and self._buffered_bytes < MAX_BUFFERED_BYTES

    def _on_buffer_read(self, _frame: object) -> None:
        self._buffered_bytes = 0
        self._on_room()

    def _on_confirm(self, frame: Any) -> None:
        answered = self.unconfirmed.settle(frame.method)
        if isinstance(frame.method, Basic.Nack):
            reason = (
                "The broker refused the message, because its queue is full or has lost its quorum."
                " Publish the message again when the queue has room and its brokers are up."
            )
            for publication in answered:
                publication.error = RefusedError(reason)

        if self._metrics:
            _count_answers(self._metrics, answered)
        if answered:
            self._on_answered(answered)

    def _on_return(self, _channel: object, method: Any, properties: Any, _body: bytes) -> None:
        """Mark an unroutable message as failed. The broker returns it first, and then acks it."""
        reason = describe_unroutable(method.exchange, method.routing_key)

        # A return has no delivery tag, so all messages with the same id and route fail.
        returned = (properties.message_id, method.routing_key, method.exchange)
        for publication in self.unconfirmed:
            message_id = publication.message.properties.message_id
            sent = (message_id, publication.routing_key, publication.exchange)
            if publication.mandatory and sent == returned:
                publication.error = UnroutableError(reason)

    def _on_close(self, _channel: object, error: Exception) -> None:
        """Fail the message that made the broker close the channel."""
        if not isinstance(error, ChannelClosedByBroker):
            return

        sent = self.unconfirmed.take_all()
        for publication in sent:
            publication.error = None
            if len(sent) == 1 or _matches_error(publication, error.reply_text):
                publication.error = RefusedError(explain_refusal(error.reply_text))

        refused = [publication for publication in sent if publication.error]
        self.resend(publication for publication in sent if not publication.error)
        self._resend_singly = 0 if refused else len(sent)
        if refused:
            self._on_answered(refused)


def _write(channel: Channel, publication: Publication) -> None:
    """Publish a message. A small one is buffered in one piece, with a reused method frame."""
    body, properties = publication.message
    exchange, key, mandatory = publication.exchange, publication.routing_key, publication.mandatory
    if not 0 < len(body) <= SMALL_BODY:
        channel.basic_publish(exchange, key, body, properties, mandatory)
        return

    number = channel.channel_number
    method = _encode_method(number, exchange, key, mandatory)
    content = Header(number, len(body), properties).marshal() + Body(number, body).marshal()
    channel._publish_marshaled([method + content])  # noqa: SLF001 (pika has no public way)


@lru_cache(maxsize=1024)
def _encode_method(channel: int, exchange: str, key: str, mandatory: bool) -> bytes:
    return Method(channel, Basic.Publish(0, exchange, key, mandatory)).marshal()


def _count_answers(metrics: PublishMetrics, answered: list[Publication]) -> None:
    confirmed = 0
    for publication in answered:
        if publication.error is None:
            confirmed += 1
        elif isinstance(publication.error, UnroutableError):
            metrics.returned.inc()
        else:
            metrics.nacked.inc()

    if confirmed:
        metrics.confirmed.inc(confirmed)
        metrics.confirm_seconds.observe(monotonic() - answered[0].sent_at)


def describe_unroutable(exchange: str, routing_key: str) -> str:
    """Return why a message reached no queue."""
    if exchange:
        return (
            f"No queue is bound to the exchange {exchange!r} with the routing key {routing_key!r}."
            " Check the routing key, or bind a queue with that key."
        )

    if owner := delays.find_owner(routing_key):
        return (
            f"A message for {owner!r} can't be delayed, because the delay queue {routing_key!r}"
            " doesn't exist. Check the queue's name. Only a queue that workers consume has delay"
            " queues."
        )
    return f"The queue {routing_key!r} doesn't exist. {DECLARE.format('queue')}"


def explain_refusal(reply: str) -> str:
    """Return the error for a message that made the broker close the channel with this reply."""
    text = f"The broker refused the message: {reply}."
    if "access to exchange 'amq.default'" in reply:
        return f"{text} To publish to a queue, the user needs write permission on amq.default."
    if "access to exchange" in reply:
        return f"{text} If the name is right, give the user write permission on that exchange."
    if "no exchange" in reply:
        return f"{text} {DECLARE.format('exchange')}"
    return text


def _matches_error(publication: Publication, reply: str) -> bool:
    """Return True if the broker's error names this message's exchange or size."""
    exchange = publication.exchange or "amq.default"
    return f"exchange '{exchange}'" in reply or f"size {len(publication.message.body)} " in reply


class Unconfirmed[Item]:
    """Messages that await a confirm, in publish order."""

    def __init__(self) -> None:
        self._items: dict[int, Item] = {}
        """By delivery tag."""
        self._last_tag = 0

    def __len__(self) -> int:
        return len(self._items)

    def __iter__(self) -> Iterator[Item]:
        return iter(self._items.values())

    def add(self, item: Item) -> None:
        """Track the next publish. Delivery tags count from 1."""
        self._last_tag += 1
        self._items[self._last_tag] = item

    def settle(self, answer: Basic.Ack | Basic.Nack) -> list[Item]:
        """Remove and return the messages that an ack or nack covers."""
        tags = [answer.delivery_tag]
        if answer.multiple:
            tags = list(takewhile(lambda tag: tag <= answer.delivery_tag, self._items))
        return [self._items.pop(tag) for tag in tags if tag in self._items]

    def take_all(self) -> list[Item]:
        """Remove and return everything, and reset the tags for the next channel."""
        lost = list(self)
        self._items.clear()
        self._last_tag = 0
        return lost
