"""In-memory fakes of a session and a pika channel."""

from __future__ import annotations

from collections.abc import Callable
from queue import Empty, SimpleQueue
from time import monotonic

from pika import spec

from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.session import Role, Session

TICK = 0.01
"""Seconds between ticks: shorter than a worker's, to keep tests fast."""
QUEUE = "queue"


class FakeSession(Session):
    """A session without a connection."""

    def __init__(self, channel: FakeChannel) -> None:
        self.channel = channel  # type: ignore[assignment]
        self.queue = channel.name
        self.ready = self.blocked = False
        self.unblocked_at = 0.0
        self.finished = False
        self.lost = False
        """True after a simulated connection loss."""
        self._callbacks: SimpleQueue[Callable[[], None]] = SimpleQueue()
        self._ticked_at = 0.0

    @property
    def open(self) -> bool:
        """True if the channel is usable."""
        return not (self.lost or self.finished)

    def close(self, failure: ConnectionFailure | None = None, _within: float = 0.0) -> None:
        """Finish, or lose the connection if there is a failure."""
        self.lost = failure is not None
        self.finished = not self.lost

    def open_channel(self, _on_open: object) -> None:
        """Skip the queue inspection."""

    @property
    def frame_max(self) -> int:
        """RabbitMQ's default, in bytes."""
        return spec.FRAME_MAX_SIZE

    @property
    def version(self) -> tuple[int, ...]:
        """The version of RabbitMQ that the fakes follow."""
        return (4, 3)

    def call_later(self, _seconds: float, _callback: Callable[[], None]) -> None:
        """Leave it to the next tick."""

    def call_threadsafe(self, callback: Callable[[], None]) -> None:
        """Schedule a callback. This is the only thread-safe method."""
        self._callbacks.put(callback)

    def turn(self, role: Role) -> bool:
        """Run one iteration of the event loop. Returns True if it was idle for a whole TICK."""
        try:
            callback = self._callbacks.get(timeout=TICK)
        except Empty:
            callback = None

        if callback:
            callback()
        if not callback or monotonic() >= self._ticked_at + TICK:
            self._ticked_at = monotonic()
            role.tick()
        return callback is None


class FakeChannel:
    """The base of the fake queue and exchange. It outlives its sessions."""

    is_open = True

    def __init__(self, name: str = QUEUE) -> None:
        self.name = name
        """The queue's name."""
        self.session = FakeSession(self)
        self.answers = 0
        """How many messages the broker or the worker has answered."""

    def connect(self) -> None:
        """Begin a session."""
        self.session = FakeSession(self)

    def deliver(self) -> None:
        """Deliver ready messages."""

    def add_on_cancel_callback(self, _on_cancel: object) -> None:
        """Ignore it: the fake never cancels."""

    def add_on_close_callback(self, _on_close: object) -> None:
        """Ignore it: the fake never closes a channel."""


def serve(role: Role, channel: FakeChannel, timeout: float) -> None:
    """Run a role to completion. Raises TimeoutError after `timeout` seconds without progress."""
    answers, progressed_at = -1, monotonic()
    idle_turns = 0  # They measure the time if a test has frozen the clock.
    while not channel.session.finished:
        channel.connect()
        session = channel.session
        role.begin(session)

        try:
            while session.open:
                channel.deliver()
                if session.open:
                    idle_turns += session.turn(role)

                if channel.answers != answers:
                    answers, progressed_at, idle_turns = channel.answers, monotonic(), 0
                elif max(monotonic() - progressed_at, idle_turns * TICK) > timeout:
                    raise TimeoutError
        finally:
            role.end()
