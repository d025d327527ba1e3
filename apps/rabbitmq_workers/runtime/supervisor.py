"""Keeps a session listener connected, reports its health and drains it on request."""

import logging
from functools import partial
from time import monotonic, sleep
from typing import Any

from rabbitmq_workers.amqp.connection import Backoff, reconnect
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import TICK, Session, SessionListener
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.settings import ConnectionSettings, reload_secrets
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import Metrics

NO_QUEUE_HINT = (
    " Check the queue's name. A worker doesn't create the queue that it consumes, so add a new"
    " queue to the chart's values. Without the chart, import the output of `workers definitions`"
    " into RabbitMQ, or use `workers dev` on your own machine."
)


class ConnectionSupervisor:
    """Runs a listener in one session after another. If refused, it tries for MQ_REFUSAL_GRACE."""

    def __init__(
        self,
        settings: ConnectionSettings,
        listener: SessionListener,
        drain: Drain,
        metrics: Metrics,
    ) -> None:
        self._settings = settings
        self._listener = listener
        self._drain = drain
        self._status = metrics.status
        self._metrics = metrics
        self._refused_since: float | None = None

    def run(self) -> Exit:
        """Work and reconnect until the listener finishes or the broker refuses for good."""
        try:
            return self._run()
        finally:
            self._status.has_ended = True

    def _run(self) -> Exit:
        self._status.ticked_at = monotonic()
        load_settings = partial(reload_secrets, self._settings)
        disconnects = reconnect(
            self._listener, load_settings, self._tick, self._settings.reconnect_wait
        )

        for failure, broker, lasted, delay in disconnects:
            self._status.connected = False
            if failure is None or self._is_done:
                break

            self._metrics.disconnects.labels(failure.reason).inc()
            hint = NO_QUEUE_HINT if failure.reason == "no_queue" else ""
            fields: dict[str, Any] = {
                "reason": failure.reason,
                "detail": failure.text + hint,
                "broker": broker,
                "queue": self._listener.queue,
            }
            if self._is_final(failure, lasted or 0.0):
                logs.event("refused", logging.ERROR, **fields)
                return Exit.REFUSED

            logs.event("disconnected", logging.WARNING, **fields, retry_in=round(delay, 2))
            self._pause(delay)
            if self._is_done:
                break

        return self._exit_code()

    @property
    def _is_done(self) -> bool:
        """True once draining has finished or timed out."""
        return self._drain.expired or (self._drain.requested and not self._listener.in_flight)

    def _tick(self, session: Session) -> None:
        self._status.connected = session.ready
        self._status.blocked = session.blocked
        self._run_periodic_work()

        if self._is_done and not session.ready:
            session.close(ConnectionFailure("stopped", "The worker stopped while connecting."))
        elif self._drain.expired:
            session.close(ConnectionFailure("stopped", "The grace period is over."))

    def _run_periodic_work(self) -> None:
        """Run the listener's periodic work, and warn if the loop stalled."""
        now = monotonic()
        silent_seconds = now - self._status.ticked_at
        self._status.ticked_at = now
        if silent_seconds > self._settings.heartbeat:
            detail = (
                f"The worker sent no heartbeat for {silent_seconds:.0f} s, so the broker may"
                " disconnect it. If a CPU-bound handler holds the GIL, set MQ_POOL=processes."
            )
            logs.event("stalled", logging.WARNING, detail=detail)

        if self._drain.requested:
            self._status.draining = True
            self._listener.drain()
        self._listener.tick()
        if self._drain.is_about_to_expire:
            self._listener.hand_over()

    def _pause(self, seconds: float) -> None:
        deadline = monotonic() + seconds
        while not self._is_done:
            remaining = deadline - monotonic()
            if remaining <= 0:
                return
            sleep(min(remaining, TICK))
            self._run_periodic_work()

    def _is_final(self, failure: ConnectionFailure, lasted: float) -> bool:
        """Return True if reconnecting is pointless. A stable session restarts MQ_REFUSAL_GRACE."""
        if lasted >= Backoff.stable or failure.reconnect is not Reconnect.FOR_A_WHILE:
            self._refused_since = None
        if failure.reconnect is Reconnect.FOR_A_WHILE:
            self._refused_since = self._refused_since or monotonic()
            return monotonic() - self._refused_since >= self._settings.refusal_grace
        return failure.reconnect is Reconnect.NEVER

    def _exit_code(self) -> Exit:
        if in_flight := self._listener.in_flight:
            logs.event("undrained", logging.ERROR, in_flight=in_flight, queue=self._listener.queue)
            return Exit.UNDRAINED
        return Exit.DRAINED
