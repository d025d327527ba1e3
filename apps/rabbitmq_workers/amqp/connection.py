"""The reconnect loop: when to connect again, and to which host."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from random import SystemRandom
from time import monotonic
from typing import NamedTuple

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp import failures
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session, SessionListener
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import ConnectionSettings

SLOW_ATTEMPT = 1.0
"""An unanswered attempt that took this many seconds needs no backoff: it has waited already."""
MAX_SKIPPED_BACKOFFS = 15
"""Enough for the 50 s in which a Service still uses a lost node. More would only fill the log."""


@dataclass
class Backoff:
    """Exponential backoff with full jitter, in seconds.

    It resets only after a connection of `stable` seconds, so a flapping broker isn't flooded.
    """

    base: float = 0.5
    cap: float = 30.0
    stable: float = 10.0
    draw: Callable[[float, float], float] = SystemRandom().uniform
    _ceiling: float = field(init=False, default=0.0)
    _skipped: int = field(init=False, default=0)

    def delay(self, lasted: float = 0.0, *, has_waited: bool = False) -> float:
        """Return the seconds to wait after a connection that stayed up for `lasted` seconds."""
        if lasted >= self.stable:
            self._ceiling = 0.0
            self._skipped = 0
        if has_waited and self._skipped < MAX_SKIPPED_BACKOFFS:
            self._skipped += 1
            return 0.0

        self._ceiling = min(self.cap, self._ceiling * 2 or self.base)
        return self.draw(0.0, self._ceiling)


@dataclass
class HostSelector:
    """Tries hosts in rounds, shuffled so that workers spread over a cluster.

    The host that failed most recently comes last in the next round.
    """

    shuffle: Callable[[list[Host]], None] = SystemRandom().shuffle
    _hosts: frozenset[Host] = field(init=False, default=frozenset())
    _remaining: list[Host] = field(init=False, default_factory=list)
    _last: Host | None = field(init=False, default=None)

    @property
    def is_exhausted(self) -> bool:
        """True once every host of this round was tried."""
        return not self._remaining

    def reset(self) -> None:
        """Start a new round."""
        self._remaining = []

    def take(self, hosts: Sequence[Host]) -> Host:
        """Return the host to try now."""
        if self.is_exhausted or self._hosts != frozenset(hosts):
            self._hosts = frozenset(hosts)
            self._remaining = list(dict.fromkeys(hosts))
            self.shuffle(self._remaining)
            self._remaining.sort(key=lambda host: host == self._last)

        self._last = self._remaining.pop(0)
        return self._last


class Disconnect(NamedTuple):
    """How a session ended."""

    failure: ConnectionFailure | None
    """None if the session was closed on purpose."""
    broker: str | None
    """The last broker that was tried, as host:port/vhost."""
    lasted: float | None
    """How many seconds the session lasted, or None if it ended before the listener began."""
    delay: float
    """Seconds to wait before the next session."""


def reconnect(
    listener: SessionListener,
    load_settings: Callable[[], ConnectionSettings],
    on_tick: Callable[[Session], None],
    max_backoff: float,
) -> Iterator[Disconnect]:
    """Run a listener in one session after another, for as long as the caller iterates.

    Each session gets fresh settings and the next host. The caller must sleep for each `delay`: 0
    while there are hosts left to try, and then a backoff of at most `max_backoff` seconds.
    """
    hosts = HostSelector()
    backoff = Backoff(cap=max_backoff)
    broker = None

    while True:
        lasted = None
        started = monotonic()
        failure: ConnectionFailure | None
        try:
            settings = load_settings()
            host = hosts.take(settings.broker.hosts)
            broker = settings.broker.at(host)
            session = Session(settings, host, listener)
        except ConfigError as error:
            hosts.reset()  # No other host can help, so back off now.
            failure = ConnectionFailure(failures.MISCONFIGURED, str(error), Reconnect.FOR_A_WHILE)
        except OSError as error:
            failure = failures.classify(error, broker or "")
        else:
            failure = session.run(on_tick)
            if session.begun:
                hosts.reset()
                lasted = monotonic() - started

        delay = 0.0
        if failure and hosts.is_exhausted:
            has_waited = failure.is_unanswered and monotonic() - started >= SLOW_ATTEMPT
            delay = backoff.delay(lasted or 0.0, has_waited=has_waited)
        yield Disconnect(failure, broker, lasted, delay)
