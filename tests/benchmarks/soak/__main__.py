"""`make soak-workers SECONDS=600 SEED=1`: random faults, and what they cost; JSON in the last line.

Two producers and two consumers work through a proxy on one broker. The seed gives the faults, their
order, lengths and pauses. It ends with 1 where a message was lost, or came twice without a mark, or
a worker that was told to stop did not do so in good order.

SEED=0 gives no fault, but a steady flow from one producer to one consumer: no connection may end.
"""

from __future__ import annotations

import json
import sys
from collections import Counter
from random import Random
from time import monotonic, sleep

from chartproof.errors import ChartproofError
from tests.benchmarks.soak.faults import FAULTS, FaultContext
from tests.benchmarks.soak.fleet import SHORT_TIMEOUTS, Fleet
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.fault_proxy import FaultProxy
from tests.support.broker import Broker

DELIVERY_LIMIT = 20
"""RabbitMQ's own default."""
PAUSE_S = 3.0
"""The longest time between two faults."""


def main() -> None:
    """Run it; arguments are the seconds and the seed."""
    try:
        seconds, seed = float(sys.argv[1]), int(sys.argv[2])
    except (IndexError, ValueError):
        sys.exit("usage: python -m tests.benchmarks.soak SECONDS SEED; expected two numbers")
    try:
        with Broker() as broker:
            random = Random(seed) if seed else None  # noqa: S311 - no secret
            found, bad_exit_codes = soak(broker, seconds, random)
    except ChartproofError as error:
        sys.exit(str(error))
    if bad_exit_codes:
        print(f"ended with {', '.join(map(str, bad_exit_codes))} in place of 0 when told to stop")
    print(json.dumps(found))
    disconnected = found["disconnects"] and not found["faults"]
    sys.exit(bool(found["lost"] or found["unmarked_duplicates"] or disconnected or bad_exit_codes))


def soak(broker: Broker, seconds: float, random: Random | None) -> tuple[dict[str, int], list[int]]:
    """Return the figures, and the exit codes that should have been 0."""
    harness = WorkerHarness(broker, delivery_limit=DELIVERY_LIMIT)
    harness.declare()
    proxy = FaultProxy(broker.amqp_port)
    fleet = Fleet(harness, proxy.url, *((SHORT_TIMEOUTS, 150) if random else ({}, 100)))
    counted: Counter[str] = Counter()
    try:
        fleet.start(2 if random else 1)
        if random:
            counted = inject_faults(FaultContext(broker, proxy, fleet, random), seconds)
        else:
            sleep(seconds)
        fleet.finish()
        dead = broker.depth(harness.dead)
        print(f"{dead} dead letters; faults: {dict(counted.most_common())}")
        return {**fleet.figures(), "faults": counted.total()}, fleet.bad_exit_codes
    finally:
        harness.end()
        proxy.close()


def inject_faults(context: FaultContext, seconds: float) -> Counter[str]:
    """Bring one fault after the other for so many seconds, and return how many of each."""
    counted: Counter[str] = Counter()
    began = monotonic()
    while monotonic() - began < seconds:
        sleep(context.random.uniform(0.5, PAUSE_S))
        name = context.random.choice(list(FAULTS))
        print(f"{monotonic() - began:7.1f} s  {name}", flush=True)
        FAULTS[name](context)
        counted[name] += 1
    return counted


if __name__ == "__main__":
    main()
