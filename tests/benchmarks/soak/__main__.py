"""`make soak-workers SECONDS=600 SEED=1`: counts the damage that random faults do to workers.

Two producers and two consumers reach one broker through a proxy. The seed selects the faults, their
order, their lengths and the pauses between them. The last line of output is JSON.
One message in a hundred fails its first attempt, as an upload does during an outage.

Exits with 1 if a message was lost or delivered twice without being marked as a possible duplicate,
or if a worker didn't exit with 0 after SIGTERM.

SEED=0 injects no faults. It runs one producer and one consumer, and fails if either disconnects.
"""

import json
import sys
from collections import Counter
from random import Random
from time import monotonic, sleep

from chartproof.errors import ChartproofError
from tests.benchmarks.soak.faults import FAULTS, FaultContext
from tests.benchmarks.soak.fleet import SHORT_TIMEOUTS, Fleet
from tests.support.broker import Broker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness

DELIVERY_LIMIT = 20
"""RabbitMQ's own default."""
PAUSE_S = 3.0
"""The longest time between two faults."""


def main() -> None:
    """Run the soak test. The command line has the duration in seconds and the seed."""
    try:
        seconds, seed = float(sys.argv[1]), int(sys.argv[2])
    except IndexError, ValueError:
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
    """Run the workers, and return the message counts and any nonzero exit codes after SIGTERM."""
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
    """Inject one random fault after another for `seconds`, and return the count of each."""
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
