"""When to connect again, and to which host."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from random import SystemRandom

from rabbitmq_workers.address import Host


@dataclass
class Backoff:
    """Exponential backoff with full jitter, in seconds.

    Only a connection that lasts `stable` seconds resets it, to spare a flapping broker.
    """

    base: float = 0.5
    cap: float = 30.0
    stable: float = 10.0
    draw: Callable[[float, float], float] = SystemRandom().uniform
    _ceiling: float = field(init=False, default=0.0)

    def delay(self, lasted: float = 0.0) -> float:
        """Return the seconds to wait after a connection that stayed up for `lasted` seconds."""
        if lasted >= self.stable:
            self._ceiling = 0.0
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
