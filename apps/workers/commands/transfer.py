"""The transfer of a queue's messages from one broker to another, one batch at a time."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from time import monotonic
from typing import Any

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from workers.amqp.link import Link
from workers.amqp.session import Unconfirmed
from workers.amqp.verbatim import VerbatimProperties
from workers.consume.consumer import LINGER
from workers.message import ORIGIN, REPUBLISHED

LULL = 2.0
"""Seconds without a delivery that end a batch: messages can expire after they were counted."""
SETTLE = 5.0
"""Seconds that the source has to apply the acknowledgements of a batch."""
COUNTERS = ("x-delivery-count", "x-acquired-count")
"""Headers that count deliveries from the source queue."""


@dataclass
class Queue:
    """A queue that has the same name on both brokers, and the state of its transfer."""

    name: str
    moved: int = 0
    marked: int = 0
    """Moved messages that the source had delivered before, and that may be duplicates."""
    left: int = 0
    obstacle: str = ""
    """Why the transfer can't start at the moment."""
    failure: str = ""
    """Why it was given up. Retries could use up the delivery limit of a quorum queue."""

    @property
    def problem(self) -> str:
        """Why the messages stay on the source; empty if they can move."""
        return self.failure or self.obstacle


class Transfer:
    """Publishes batches to the target, and acknowledges at the source what the target confirms.

    Use it under `verbatim_properties()`. All methods raise LinkError.
    """

    def __init__(self, source: Link, target: Link, window: int) -> None:
        self._source = source
        self._target = target
        # Never adapted: to keep the order, a batch must cover all that a killed one gave back.
        self._window = min(window, 2**16 - 1)
        self._confirming: Channel | None = None
        self._unconfirmed: Unconfirmed[Any] = Unconfirmed()
        self._confirmed: list[Any] = []
        self._rejection = ""
        self._returned = False

    def is_circular(self) -> bool:
        """Return whether both links lead to the same virtual host, under whatever names.

        Returns False if the target's user may not declare the temporary queue that shows it.
        """
        try:
            probe = self._target.call(Channel.queue_declare, "", exclusive=True)
            self._source.call(Channel.queue_declare, probe.queue, passive=True)
        except ChannelClosedByBroker as error:
            return error.reply_code == spec.RESOURCE_LOCKED
        return True

    def inspect(self, queue: Queue) -> None:
        """Update `left` and `obstacle` without touching a message."""
        queue.obstacle = ""
        side = "source"
        try:
            found = self._source.call(Channel.queue_declare, queue.name, passive=True)
            queue.left = found.message_count
            if found.consumer_count:
                queue.obstacle = "it has consumers on the source; switch or stop them"
            elif queue.left:
                side = "target"
                self._target.call(Channel.queue_declare, queue.name, passive=True)
        except ChannelClosedByBroker as error:
            queue.obstacle = f"{side}: {error.reply_text}"

    def move_batch(self, queue: Queue) -> None:
        """Move up to a window of the `left` messages; update the counts, and `failure`."""
        size = min(queue.left, self._window)
        self._confirmed, self._rejection, self._returned = [], "", False
        try:
            self._source.call(Channel.basic_qos, prefetch_count=size)
            channel = self._source.channel()
            try:
                self._publish(queue.name, self._receive(channel, queue.name, size))
            finally:
                if channel.is_open:  # Delivery tags mean nothing on another channel.
                    self._settle(channel, queue, size)
            queue.failure = self._rejection
        except ChannelClosedByBroker as error:
            queue.failure = error.reply_text
            if "user_id property" in error.reply_text:
                queue.failure += "; give that user the impersonator tag on the target"

    def _receive(self, channel: Channel, name: str, size: int) -> Iterator[Any]:
        arrived: deque[Any] = deque()
        self._source.call(Channel.basic_consume, name, lambda _, *message: arrived.append(message))
        for _ in range(size):
            if not self._source.wait(lambda: arrived, LULL):
                break
            yield arrived.popleft()
        # Cancel before acknowledging, which would bring more deliveries.
        for tag in channel.consumer_tags:
            self._source.call(Channel.basic_cancel, tag)
        yield from arrived  # On a slow network, the lull was not the end.

    def _publish(self, name: str, deliveries: Iterator[Any]) -> None:
        channel = self._target.channel()
        if channel is not self._confirming:
            self._confirming = channel
            self._unconfirmed.lose()
            channel.add_on_return_callback(self._on_return)
            self._target.call(Channel.confirm_delivery, self._on_confirm)
        try:
            for method, properties, body in deliveries:
                if channel.is_open and not self._rejection:
                    _adjust_headers(properties, method)
                    channel.basic_publish("", name, body, properties, mandatory=True)
                    self._unconfirmed.add(method)
        finally:  # No confirm may be left to count for the next batch.
            while waiting := len(self._unconfirmed):
                self._target.expect(lambda: len(self._unconfirmed) < waiting)

    def _on_return(self, *_: object) -> None:
        # An ack follows, and a return has no delivery tag: from now on no ack can be trusted.
        self._returned = True
        self._rejection = "the target queue was deleted"

    def _on_confirm(self, frame: Any) -> None:
        answered = self._unconfirmed.settle(frame.method)
        if isinstance(frame.method, spec.Basic.Nack):
            self._rejection = "the target queue rejects messages; check its length limit"
        elif not self._returned:
            self._confirmed += answered

    def _settle(self, channel: Channel, queue: Queue, size: int) -> None:
        """Acknowledge what is confirmed, give back the rest, and wait until both take effect."""
        tags = sorted(method.delivery_tag for method in self._confirmed)
        if len(tags) == size:
            channel.basic_ack(tags[-1], multiple=True)
        else:
            for tag in tags:
                channel.basic_ack(tag)
            if self._source.version >= (4, 3):
                # Unlike a closed channel, this doesn't count towards the delivery limit.
                channel.basic_nack(0, multiple=True, requeue=True)
            else:  # A nack would send them to the back of a quorum queue.
                self._source.wait(lambda: False, LINGER)
                channel.close()
        queue.moved += len(tags)
        queue.marked += sum(method.redelivered for method in self._confirmed)
        queue.left -= len(tags)
        # A quorum queue counts a cancelled consumer until all its messages are settled.
        deadline = monotonic() + SETTLE
        while True:
            found = self._source.call(Channel.queue_declare, queue.name, passive=True)
            if not found.consumer_count:
                queue.left = min(queue.left, found.message_count)
                break
            if monotonic() > deadline:
                self.inspect(queue)
                break
        if len(tags) < size and channel.is_open:
            # pika hides a delivery that follows the cancel. The next batch must not ack it.
            channel.close()


def _adjust_headers(properties: VerbatimProperties, method: Any) -> None:
    for name in COUNTERS:
        properties.fields.pop(name, None)
    if "CC" in properties.fields:  # The target would send copies to these queues again.
        properties.fields["x-cc"] = properties.fields.pop("CC")
    if method.exchange:
        properties.add_header(ORIGIN, [method.exchange, method.routing_key])
    if method.redelivered:
        properties.add_header(REPUBLISHED, True)
