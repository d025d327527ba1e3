"""The reconnect loop."""

from __future__ import annotations

import logging
from time import monotonic, sleep
from typing import Any

from workers import logs
from workers.amqp import faults
from workers.amqp.address import HostSelector
from workers.amqp.faults import Backoff, Fault, Retry
from workers.amqp.session import TICK, Role, Session
from workers.health import Metrics
from workers.settings import ConfigError, Settings, renewed
from workers.shutdown import Drain, Exit


class Worker:
    """Runs a role in one session after another. Retries refusals for `timeout` seconds."""

    def __init__(
        self, settings: Settings, role: Role, drain: Drain, metrics: Metrics, timeout: float
    ) -> None:
        self._settings = settings
        self._role = role
        self._drain = drain
        self._status = metrics.status
        self._metrics = metrics
        self._patience = timeout
        self._refused_since: float | None = None
        self._hosts = HostSelector()
        self._broker: str | None = None
        """The last broker tried, for logs."""

    def run(self) -> Exit:
        """Work and reconnect until the role finishes or the broker refuses for good."""
        backoff = Backoff(cap=self._settings.reconnect_wait)
        self._status.ticked_at = monotonic()
        while True:
            fault, lasted = self._work()
            self._status.connected = False
            if fault is None or self._over:
                return self._end()
            self._metrics.disconnects.labels(fault.reason).inc()
            if self._is_final(fault, fresh=lasted >= backoff.stable):
                logs.event("refused", logging.ERROR, **self._fields(fault))
                return Exit.REFUSED
            delay = backoff.delay(lasted) if self._hosts.over else 0.0
            retry_in = round(delay, 2)
            logs.event("disconnected", logging.WARNING, **self._fields(fault), retry_in=retry_in)
            self._pause(delay)
            if self._over:
                return self._end()

    def _work(self) -> tuple[Fault | None, float]:
        """Run one session with the current credentials. Returns its fault and seconds of work."""
        try:
            settings = renewed(self._settings)
            host = self._hosts.take(settings.broker.hosts)
            self._broker = settings.broker.at(host)
            session = Session(settings, host, self._role, self._tick)
        except ConfigError as error:
            self._hosts.renew()  # No other host can help, so back off now.
            return Fault("misconfigured", str(error), Retry.FOR_A_WHILE), 0.0
        except OSError as error:
            return faults.judge(error), 0.0
        started = monotonic()
        fault = session.run()
        if not session.begun:
            return fault, 0.0
        self._hosts.renew()
        return fault, monotonic() - started

    @property
    def _over(self) -> bool:
        """True once draining has finished or timed out."""
        return self._drain.expired or (self._drain.requested and not self._role.in_flight)

    def _fields(self, fault: Fault) -> dict[str, Any]:
        return {"reason": fault.reason, "detail": fault.text, "broker": self._broker}

    def _tick(self, session: Session) -> None:
        self._status.connected = session.ready
        self._status.blocked = session.blocked
        self._beat()
        if self._over and not session.ready:
            session.close(Fault("stopped", "stopped while connecting"))
        elif self._drain.expired:
            session.close(Fault("stopped", "the grace period is over"))

    def _beat(self) -> None:
        """Run the role's periodic work, and warn if the loop stalled."""
        silent, self._status.ticked_at = monotonic() - self._status.ticked_at, monotonic()
        if silent > self._settings.heartbeat:
            detail = (
                f"no heartbeat was sent for {silent:.0f} s; if a handler holds the GIL,"
                " set MQ_POOL=processes"
            )
            logs.event("stalled", logging.WARNING, detail=detail)
        if self._drain.requested:
            self._status.draining = True
            self._role.drain()
        self._role.tick()

    def _pause(self, seconds: float) -> None:
        until = monotonic() + seconds
        while not self._over and (left := until - monotonic()) > 0:
            sleep(min(left, TICK))
            self._beat()

    def _is_final(self, fault: Fault, fresh: bool) -> bool:
        """Return True if a refusal is permanent. `fresh` resets the grace period."""
        if fresh or fault.retry is not Retry.FOR_A_WHILE:
            self._refused_since = None
        if fault.retry is Retry.FOR_A_WHILE:
            self._refused_since = self._refused_since or monotonic()
            return monotonic() - self._refused_since >= self._patience
        return fault.retry is Retry.NEVER

    def _end(self) -> Exit:
        if left := self._role.in_flight:
            logs.event("undrained", logging.ERROR, in_flight=left)
            return Exit.UNDRAINED
        return Exit.DRAINED
