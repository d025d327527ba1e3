"""Publishes copies of delivered messages, and waits for their confirms."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from time import monotonic
from typing import NamedTuple

from rabbitmq_workers.amqp.encoding import FRAME_RESERVE, LONGEST_SHORT_STRING
from rabbitmq_workers.amqp.properties import VerbatimProperties
from rabbitmq_workers.amqp.publisher import Publication, Sender
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.results import Delivery
from rabbitmq_workers.message import Outgoing

CONFIRM_WITHIN = 5.0
"""Seconds after which a copy counts as stalled."""

OnCopied = Callable[[str | None], None]
"""Gets None once a copy is confirmed, or else why it wasn't."""


class Copy(NamedTuple):
    """A copy that waits for its confirm."""

    delivery: Delivery
    deadline: float
    then: OnCopied


class Copies:
    """The unconfirmed copies of one session. Call its methods from the I/O thread."""

    def __init__(self, sender: Sender, acks: Acks) -> None:
        self.pending: dict[Future[None], Copy] = {}
        self.stalled: dict[Future[None], Copy] = {}
        """Those that are late, or blocked by an alarm. They may still be confirmed."""
        self._sender = sender
        self._acks = acks

    @property
    def stall_reason(self) -> str:
        """Why confirms may be late."""
        return self._sender.stall_reason

    def publish(
        self, delivery: Delivery, copy: VerbatimProperties, exchange: str, key: str, then: OnCopied
    ) -> None:
        """Publish a delivery's body with these properties, as mandatory."""
        if room_in_frame(delivery, copy) < 0:
            then("its copy's headers would not fit into a frame")
            return
        if len(key.encode()) > LONGEST_SHORT_STRING:
            then(f"the name {key!r} is too long for a queue")
            return

        message = Outgoing(delivery.body, copy, delivery.tag)
        [future] = self._sender.send([Publication(message, key, exchange)])
        self.pending[future] = Copy(delivery, monotonic() + CONFIRM_WITHIN, then)

        answered = partial(self._on_answered, future)
        future.add_done_callback(lambda _: delivery.session.call_threadsafe(answered))

    def find_stalled(self) -> bool:
        """Move late and blocked copies to `stalled`. Returns True if there were any."""
        now = monotonic()
        late = [
            future
            for future, copy in self.pending.items()
            if self._sender.blocked or now >= copy.deadline
        ]
        for future in late:
            self.stalled[future] = self.pending.pop(future)
        return bool(late)

    def cancel_stalled(self) -> list[Copy]:
        """Stop waiting for the stalled copies, and return them. They may arrive all the same."""
        cancelled = [future for future in self.stalled if future.cancel()]
        return [self.stalled.pop(future) for future in cancelled]

    def end(self) -> None:
        """Cancel everything: the broker redelivers the originals."""
        for future in (*self.pending, *self.stalled):
            future.cancel()
        self.pending.clear()
        self.stalled.clear()

    def _on_answered(self, future: Future[None]) -> None:
        copy = self.pending.pop(future, None) or self.stalled.pop(future, None)
        if copy is None:
            return

        error = future.exception()
        copy.then(None if error is None else str(error))
        self._acks.flush()


def room_in_frame(delivery: Delivery, copy: VerbatimProperties) -> int:
    """Return how many more bytes of headers fit into the frame."""
    return delivery.session.frame_max - FRAME_RESERVE - copy.size
