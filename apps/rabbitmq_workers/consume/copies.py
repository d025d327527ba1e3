"""Publishes copies of delivered messages, and waits for their confirms."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import NamedTuple

from rabbitmq_workers.amqp.encoding import FRAME_RESERVE
from rabbitmq_workers.amqp.properties import VerbatimProperties
from rabbitmq_workers.amqp.publisher import Confirm, Publication, Sender
from rabbitmq_workers.consume.acks import Acks
from rabbitmq_workers.consume.results import Delivery
from rabbitmq_workers.message import LONGEST_SHORT_STRING, Outgoing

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
        self.pending: dict[Confirm, Copy] = {}
        self.stalled: dict[Confirm, Copy] = {}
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

        message = Outgoing(delivery.body, copy)
        [confirm] = self._sender.send([Publication(message, key, exchange)])
        self.pending[confirm] = Copy(delivery, monotonic() + CONFIRM_WITHIN, then)

        answered = partial(self._on_answered, confirm)
        confirm.when_answered(partial(delivery.session.call_threadsafe, answered))

    def find_stalled(self) -> bool:
        """Move late and blocked copies to `stalled`. Returns True if there were any."""
        now = monotonic()
        late = [
            confirm
            for confirm, copy in self.pending.items()
            if self._sender.blocked or now >= copy.deadline
        ]
        for confirm in late:
            self.stalled[confirm] = self.pending.pop(confirm)
        return bool(late)

    def cancel_stalled(self) -> list[Copy]:
        """Stop waiting for the stalled copies, and return them. They may arrive all the same."""
        cancelled = [confirm for confirm in self.stalled if confirm.cancel()]
        return [self.stalled.pop(confirm) for confirm in cancelled]

    def end(self) -> None:
        """Cancel everything: the broker redelivers the originals."""
        for confirm in (*self.pending, *self.stalled):
            confirm.cancel()
        self.pending.clear()
        self.stalled.clear()

    def _on_answered(self, confirm: Confirm) -> None:
        copy = self.pending.pop(confirm, None) or self.stalled.pop(confirm, None)
        if copy is None:
            return

        error = confirm.error
        copy.then(None if error is None else str(error))
        self._acks.flush()


def room_in_frame(delivery: Delivery, copy: VerbatimProperties) -> int:
    """Return how many more bytes of headers fit into the frame."""
    return delivery.session.frame_max - FRAME_RESERVE - copy.size
