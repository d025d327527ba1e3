"""Publishing from any thread, on a connection that another thread runs."""

import logging
import os

# gevent may patch these modules after this import, so look their names up at each use.
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.connection import Disconnect, reconnect
from rabbitmq_workers.amqp.failures import Reconnect, name_broker
from rabbitmq_workers.amqp.loop import Forked
from rabbitmq_workers.amqp.publisher import ConfirmingPublisher, Publication
from rabbitmq_workers.amqp.session import CLOSE_WITHIN, Session, SessionListener
from rabbitmq_workers.errors import ConfigError, PublishError, RefusedError
from rabbitmq_workers.settings import ConnectionSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import PublishMetrics

MAX_BACKOFF = 2.0
"""Seconds between connection attempts. Short, because a caller is waiting."""
MAX_UNCONFIRMED = 500
MESSAGE_REASONS = {reason for reason, _ in failures.CHANNEL_REASONS.values()}
"""Failures caused by one message. Only its caller gets the error; other messages are resent."""
SILENT = "is not responding."
BLOCKED = "is low on memory or disk space, so it is blocking publishers."
NOT_CONNECTED = f"The broker {SILENT}"


class PublishingListener(SessionListener):
    """Takes messages from any thread, and publishes them whenever it has a session."""

    def __init__(self, max_unconfirmed: int, metrics: PublishMetrics | None) -> None:
        self.stall_reason = NOT_CONNECTED
        """Why confirms may be late."""
        self._publisher = ConfirmingPublisher(
            self._on_answered, self._flush, max_unconfirmed, metrics
        )
        self._session: Session | None = None
        self._is_woken = False

    @property
    def blocked(self) -> bool:
        """True while a resource alarm blocks the connection."""
        session = self._session
        return session is not None and session.blocked

    def send(self, publications: list[Publication]) -> None:
        """Queue messages. The broker's answer to each arrives in its `confirm`."""
        self._enqueue(publications)

        # Waking the I/O thread costs a system call, so skip it if a wake-up is already pending.
        session = self._session
        if session is not None and not self._is_woken:
            self._is_woken = True
            session.call_threadsafe(self._flush)

    def begin(self, session: Session) -> None:
        """Enable confirms, then publish."""

        def ready() -> None:
            session.ready = True
            self._session = session
            self._flush()

        logs.event("publisher_connected", logging.DEBUG, broker=session.broker)
        self._publisher.attach(session.channel, ready)

    def tick(self) -> None:
        """Publish queued messages."""
        self._flush()

    def end(self) -> None:
        """Keep unconfirmed messages for the next session."""
        self._session = None
        self._publisher.detach()

    def fail_waiting(self, error: Exception) -> None:
        """Answer the unsent messages with an error. Call this only while there is no session."""
        while self._publisher.waiting:
            self._publisher.waiting.popleft().confirm.answer(error)

    def _enqueue(self, publications: list[Publication]) -> None:
        self._publisher.waiting.extend(publications)

    def _flush(self) -> None:
        self._is_woken = False
        session = self._session
        if session is None or not session.open:
            return

        self.stall_reason = (
            f"{name_broker(session.broker)} {BLOCKED if session.blocked else SILENT}"
        )
        if session.blocked:
            self._drop_abandoned()
        else:
            self._publisher.flush()

    def _drop_abandoned(self) -> None:
        waiting = self._publisher.waiting
        while waiting and waiting[0].confirm.is_cancelled:
            waiting.popleft()

    def _on_answered(self, publications: list[Publication]) -> None:
        for publication in publications:
            publication.confirm.answer(publication.error)
        if self._publisher.waiting:
            self._flush()


class BackgroundPublisher(PublishingListener):
    """A publisher with a thread of its own. It reloads the settings whenever it connects.

    The connection never consumes: during an alarm, the broker stops reading from connections that
    publish, and would miss their acks.
    """

    def __init__(
        self, load_settings: Callable[[], ConnectionSettings], metrics: PublishMetrics | None = None
    ) -> None:
        super().__init__(MAX_UNCONFIRMED, metrics)
        self._load_settings = load_settings
        self._process_id = os.getpid()
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._is_closed = False

        # pika logs several errors for each failed connection. Our exception has the cause.
        pika_logger = logging.getLogger("pika")
        if pika_logger.level == logging.NOTSET:
            pika_logger.setLevel(logging.CRITICAL)

    def close(self) -> None:
        """Close the connection, if this process has one."""
        self._is_closed = True  # `_on_tick` closes a connection that is still being opened.
        thread, session = self._thread, self._session
        if thread is None or session is None or os.getpid() != self._process_id:
            return

        session.call_threadsafe(session.close)
        if thread is not threading.current_thread():
            thread.join(2 * CLOSE_WITHIN)

    def _enqueue(self, publications: list[Publication]) -> None:
        if threading.current_thread() is self._thread:  # It would deadlock.
            raise PublishError(
                "A logging handler can't publish the publisher's own log records. Exclude the"
                " loggers 'rabbitmq_workers' and 'pika' from that handler."
            )

        with self._lock:
            super()._enqueue(publications)
            self._is_closed = False
            needs_thread = self._thread is None
        if needs_thread:
            threading.Thread(target=self._run, name="publisher", daemon=True).start()

    def _run(self) -> None:
        # The thread registers itself, since a signal's exception can end `start` at any point.
        with self._lock:
            if self._thread is not None:
                return
            self._thread = threading.current_thread()

        with suppress(Forked):
            try:
                self._stay_connected()
            except Exception as error:  # If this thread died silently, callers would hang.
                text = f"The publisher's thread failed with {type(error).__name__}: {error}"
                with self._lock:
                    self.fail_waiting(PublishError(text))
                    self._thread = None

    def _stay_connected(self) -> None:
        """Reconnect for as long as a caller is waiting."""
        for disconnect in reconnect(self, self._load_settings, self._on_tick, MAX_BACKOFF):
            delay = self._on_disconnect(disconnect)
            if self._end_if_idle():
                return

            time.sleep(delay)
            if os.getpid() != self._process_id:
                raise Forked
            if self._end_if_idle():
                return

    def _end_if_idle(self) -> bool:
        """Return True if no caller is waiting. The next message then starts a new thread."""
        self._drop_abandoned()
        with self._lock:
            if not self._publisher.waiting:
                self._thread = None
            return self._thread is None

    def _on_tick(self, session: Session) -> None:
        # Name the broker now: a caller may time out before any disconnect sets a reason.
        if self.stall_reason == NOT_CONNECTED:
            self.stall_reason = f"{name_broker(session.broker)} {SILENT} {failures.CHECK_BROKER}"
        self.tick()
        if self._is_closed and session.ready and len(self._publisher) == 0:
            session.close()

    def _on_disconnect(self, disconnect: Disconnect) -> float:
        """Pass a refusal on to the callers. Returns the seconds to wait."""
        failure = disconnect.failure
        was_connected = disconnect.lasted is not None
        if failure is None or (was_connected and failure.reason in MESSAGE_REASONS):
            return 0.0

        if failure.reason == failures.MISCONFIGURED:
            self.fail_waiting(ConfigError(failure.text))
            return disconnect.delay

        self.stall_reason = failure.text
        if not was_connected and failure.reconnect is not Reconnect.ALWAYS:
            self.fail_waiting(RefusedError(failure.text))
        return disconnect.delay
