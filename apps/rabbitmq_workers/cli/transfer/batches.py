"""The transfer of a queue's messages from one broker to another, one batch at a time."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from time import monotonic
from typing import Any

from pika import spec
from pika.channel import Channel
from pika.exceptions import ChannelClosedByBroker

from rabbitmq_workers.amqp.link import Link, Received
from rabbitmq_workers.amqp.properties import copy_for_forwarding
from rabbitmq_workers.amqp.publisher import ConfirmingPublisher, NackedError, Publication
from rabbitmq_workers.amqp.session import LINGER
from rabbitmq_workers.cli.transfer.delayed import arrival_queue
from rabbitmq_workers.errors import UnroutableError
from rabbitmq_workers.headers import REPUBLISHED
from rabbitmq_workers.message import Outgoing
from rabbitmq_workers.settings import LARGEST_PREFETCH

SETTLE_TIMEOUT_SECONDS = 5.0
"""How long the source may take to apply the acknowledgements of a batch."""


@dataclass
class Queue:
    """A queue of the source, and the state of its transfer."""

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
    def target(self) -> str:
        """The target's queue that gets its messages."""
        return arrival_queue(self.name)

    @property
    def problem(self) -> str:
        """Why the messages stay on the source; empty if they can move."""
        return self.failure or self.obstacle


class Transfer:
    """Publishes batches to the target, and acknowledges at the source what the target confirms.

    Use it under `keep_raw_properties()`. All methods raise LinkError.
    """

    def __init__(self, source: Link, target: Link, window: int) -> None:
        self._source = source
        self._target = target
        # Never adapted: to keep the order, a batch must cover all that a killed one gave back.
        self._window = min(window, LARGEST_PREFETCH)
        self._confirming: Channel | None = None
        self._publisher: ConfirmingPublisher
        self._sent: dict[Publication, Any] = {}
        """The delivery of each message that the target hasn't answered."""
        self._confirmed: list[Any] = []
        self._rejection = ""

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
            counts = self._source.call(Channel.queue_declare, queue.name, passive=True)
            queue.left = counts.message_count
            if counts.consumer_count:
                queue.obstacle = "it has consumers on the source; switch or stop them"
            elif queue.left:
                side = "target"
                self._target.call(Channel.queue_declare, queue.target, passive=True)
        except ChannelClosedByBroker as error:
            queue.obstacle = f"{side}: {error.reply_text}"

    def move_batch(self, queue: Queue) -> None:
        """Move up to a window of the `left` messages; update the counts, and `failure`."""
        size = min(queue.left, self._window)
        self._sent = {}
        self._confirmed = []
        self._rejection = ""

        try:
            channel = self._source.channel()
            try:
                self._publish(queue.target, self._source.receive(queue.name, size))
            finally:
                if channel.is_open:  # Delivery tags mean nothing on another channel.
                    self._settle(channel, queue, size)
            queue.failure = self._rejection
        except ChannelClosedByBroker as error:
            queue.failure = error.reply_text
            if "user_id property" in error.reply_text:
                queue.failure += "; give that user the impersonator tag on the target"

    def _publish(self, name: str, deliveries: Iterator[Received]) -> None:
        self._enable_confirms()
        try:
            for method, properties, body in deliveries:
                if self._rejection:
                    continue

                copy = copy_for_forwarding(method, properties.encoded)
                if method.redelivered:
                    copy.add_header(REPUBLISHED, True)
                publication = Publication(Outgoing(body, copy), name)
                self._sent[publication] = method
                self._publisher.waiting.append(publication)
                self._publisher.flush()
        finally:  # No confirm may be left to count for the next batch.
            while waiting := len(self._sent):
                self._target.expect(lambda: len(self._sent) < waiting)
            self._target.channel()  # Raises if the target has refused a message.

    def _enable_confirms(self) -> None:
        channel = self._target.channel()
        if channel is self._confirming:
            return

        ready: list[bool] = []
        self._confirming = channel
        # A new one, since what a closed channel left unconfirmed stays on the source.
        self._publisher = ConfirmingPublisher(self._on_answered, self._window)
        self._publisher.attach(channel, lambda: ready.append(True))
        self._target.expect(lambda: ready)

    def _on_answered(self, answered: list[Publication]) -> None:
        for publication in answered:
            method = self._sent.pop(publication)
            if publication.error is None:
                self._confirmed.append(method)
            elif isinstance(publication.error, UnroutableError):
                self._rejection = "the target queue was deleted"
            elif isinstance(publication.error, NackedError):
                self._rejection = "the target queue rejects messages; check its length limit"

    def _settle(self, channel: Channel, queue: Queue, size: int) -> None:
        """Acknowledge what is confirmed, give back the rest, and wait until both take effect."""
        tags = sorted(method.delivery_tag for method in self._confirmed)
        if len(tags) == size:
            channel.basic_ack(tags[-1], multiple=True)
        else:
            for tag in tags:
                channel.basic_ack(tag)
            if self._source.session.version >= (4, 3):
                # Unlike a closed channel, this doesn't count towards the delivery limit.
                channel.basic_nack(0, multiple=True, requeue=True)
            else:  # A nack would send them to the back of a quorum queue.
                self._source.sleep(LINGER)
                channel.close()

        queue.moved += len(tags)
        queue.marked += sum(method.redelivered for method in self._confirmed)
        queue.left -= len(tags)
        self._wait_until_settled(queue)

        if len(tags) < size and channel.is_open:
            # pika hides a delivery that follows the cancel. The next batch must not ack it.
            channel.close()

    def _wait_until_settled(self, queue: Queue) -> None:
        """A quorum queue counts a cancelled consumer until all its messages are settled."""
        deadline = monotonic() + SETTLE_TIMEOUT_SECONDS
        while True:
            counts = self._source.call(Channel.queue_declare, queue.name, passive=True)
            if not counts.consumer_count:
                queue.left = min(queue.left, counts.message_count)
                return
            if monotonic() > deadline:
                self.inspect(queue)
                return
