"""The reconnect loop."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from time import monotonic
from typing import NamedTuple

from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.backoff import Backoff, HostSelector
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Role, Session
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import ConnectionSettings


class Disconnect(NamedTuple):
    """How a session ended."""

    failure: ConnectionFailure | None
    """None if the role closed it."""
    broker: str | None
    """The last broker that was tried, as host:port/vhost."""
    lasted: float | None
    """Seconds of work, or None if the role never began."""
    delay: float
    """Seconds to wait before the next session."""


def reconnect(
    role: Role,
    load_settings: Callable[[], ConnectionSettings],
    on_tick: Callable[[Session], None],
    max_backoff: float,
) -> Iterator[Disconnect]:
    """Run a role in one session after another, for as long as the caller iterates.

    Each session gets fresh settings and the next host. The caller waits for each `delay`, which is
    0 until all hosts were tried and at most `max_backoff` seconds.
    """
    hosts = HostSelector()
    backoff = Backoff(cap=max_backoff)
    broker = None

    while True:
        lasted = None
        failure: ConnectionFailure | None
        try:
            settings = load_settings()
            host = hosts.take(settings.broker.hosts)
            broker = settings.broker.at(host)
            session = Session(settings, host, role)
        except ConfigError as error:
            hosts.reset()  # No other host can help, so back off now.
            failure = ConnectionFailure(failures.MISCONFIGURED, str(error), Reconnect.FOR_A_WHILE)
        except OSError as error:
            failure = failures.classify(error)
        else:
            started = monotonic()
            failure = session.run(on_tick)
            if session.begun:
                hosts.reset()
                lasted = monotonic() - started

        delay = 0.0
        if failure and hosts.is_exhausted:
            delay = backoff.delay(lasted or 0.0)
        yield Disconnect(failure, broker, lasted, delay)
