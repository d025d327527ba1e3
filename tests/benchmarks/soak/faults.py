"""The soak test's faults. Each function injects one, and returns after at most a few seconds."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from random import Random
from time import sleep

from tests.benchmarks.soak.fleet import Fleet
from tests.support.broker import Broker
from tests.support.fault_proxy import Direction, FaultProxy
from tests.support.frozen import frozen


@dataclass
class FaultContext:
    """The broker, proxy and workers that a fault can break, and the seeded random generator."""

    broker: Broker
    proxy: FaultProxy
    fleet: Fleet
    random: Random

    def sleep(self, most: float) -> None:
        """Sleep for a random time of up to `most` seconds."""
        sleep(self.random.uniform(0.2, most))


def network_down(context: FaultContext) -> None:
    """Reset every connection, and refuse new ones."""
    context.proxy.down()
    context.sleep(3)
    context.proxy.up()


def connections_cut(context: FaultContext) -> None:
    """Reset every connection."""
    context.proxy.cut()


def connections_dead(context: FaultContext) -> None:
    """Silently drop all further traffic on the open connections. New connections work."""
    context.proxy.silence()


def black_hole(context: FaultContext) -> None:
    """Block all traffic for a while, in one direction or both."""
    ways = [context.proxy.to_broker, context.proxy.from_broker]
    with context.proxy.black_hole(*context.random.choice([ways, ways[:1], ways[1:]])):
        context.sleep(6)


def slow_network(context: FaultContext) -> None:
    """Limit the bandwidth for a while."""
    with restoring_traffic(context.proxy) as ways:
        for way in ways:
            way.bytes_per_second = context.random.choice([20_000.0, 100_000.0])
        context.sleep(4)


def cut_frames(context: FaultContext) -> None:
    """Cut each connection after a random number of bytes, usually in the middle of a frame."""
    with restoring_traffic(context.proxy) as ways:
        for way in ways:
            way.cut_after = context.random.randrange(2_000, 40_000)
        context.sleep(4)


def broker_killed(context: FaultContext) -> None:
    """Kill the broker, and start it again."""
    context.broker.kill()
    context.sleep(2)
    context.broker.start()


def broker_restarted(context: FaultContext) -> None:
    """Stop the broker gracefully, and start it again."""
    context.broker.stop()
    context.broker.start()


def broker_frozen(context: FaultContext) -> None:
    """Suspend the broker's processes for a while."""
    with frozen(context.broker.pid):
        context.sleep(8)


def memory_alarm(context: FaultContext) -> None:
    """Raise a memory alarm for a while, which blocks publishers."""
    context.broker.ctl("set_vm_memory_high_watermark", "0")
    context.sleep(3)
    context.broker.ctl("set_vm_memory_high_watermark", "0.6")


def producer_killed(context: FaultContext) -> None:
    """Kill a producer."""
    context.fleet.kill("produce", context.random.randrange(2))


def consumer_killed(context: FaultContext) -> None:
    """Kill a consumer."""
    context.fleet.kill("run", context.random.randrange(2))


def producer_stopped(context: FaultContext) -> None:
    """Send SIGTERM to a producer."""
    context.fleet.stop("produce", context.random.randrange(2))


def consumer_stopped(context: FaultContext) -> None:
    """Send SIGTERM to a consumer."""
    context.fleet.stop("run", context.random.randrange(2))


FAULTS: Mapping[str, Callable[[FaultContext], None]] = {
    fault.__name__.replace("_", " "): fault
    for fault in (
        network_down,
        connections_cut,
        connections_dead,
        black_hole,
        slow_network,
        cut_frames,
        broker_killed,
        broker_restarted,
        broker_frozen,
        memory_alarm,
        producer_killed,
        consumer_killed,
        producer_stopped,
        consumer_stopped,
    )
}


@contextmanager
def restoring_traffic(proxy: FaultProxy) -> Iterator[list[Direction]]:
    """Yield the proxy's two directions, and remove their limits and cuts afterwards."""
    ways = [proxy.to_broker, proxy.from_broker]
    try:
        yield ways
    finally:
        for way in ways:
            way.bytes_per_second = way.cut_after = None
