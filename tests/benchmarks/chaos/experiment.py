"""One sequence of faults, with a ledger of every message."""

import json
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from random import Random

from devcluster.release.ledger import Ledger, Result
from devcluster.release.logs import Line
from devcluster.release.watch import API_ERRORS, Watch
from tests.benchmarks.chaos.faults import FAULTS
from tests.benchmarks.chaos.release import PRODUCERS, Release
from tests.benchmarks.chaos.timeline import Band, Sample, Timeline
from tests.cluster.support.node_logs import following
from tests.cluster.support.releases import count_ready_pods, wait_for

SAMPLE_S = 2.0
CALM_S = 5.0
SETTLE_S = 120.0
CONTAINERS = ("producer", "consumer", "plain")


class Experiment:
    """Injects faults into a release, and keeps its ledger and timeline."""

    def __init__(self, release: Release, random: Random) -> None:
        self.timeline = Timeline()
        self._confirming: set[str] = set()
        self._release = release
        self._random = random
        self._ledger = Ledger()
        self._began = time.time()

    @contextmanager
    def observing(self) -> Iterator[None]:
        """Read the workers' logs and sample the pods while the block runs."""
        stop = threading.Event()
        sampler = threading.Thread(target=self._sample, args=[stop])
        namespace = self._release.client.target.namespace
        with following(self._release.cluster.layout, namespace, CONTAINERS, self._record):
            sampler.start()
            try:
                yield
            finally:
                stop.set()
                sampler.join()

    def inject(self, faults: Iterable[str], seconds: float) -> None:
        """Inject faults for `seconds`, each after the release has recovered from the last.

        Raises AssertionError if Helm or kubectl fails, or the release doesn't recover.
        """
        self._await_calm()
        for fault in faults:
            if self._now() > seconds:
                return
            start = self._now()
            print(f"{start:6.0f} s  {fault}", flush=True)
            try:
                FAULTS[fault](self._release, self._random)
                self._release.recover()
                self._await_calm()
            finally:
                self.timeline.bands.append(Band(fault, start, self._now()))
            time.sleep(CALM_S)

    def settle(self) -> Result:
        """Wait for the messages that are confirmed so far, and count them."""
        return self._ledger.settle(SETTLE_S)

    def _await_calm(self) -> None:
        """Wait until every publisher gets confirms again, and the backlog is handled."""
        self._confirming.clear()
        wait_for(lambda: len(self._confirming) >= 2 * PRODUCERS)  # Each pod has a plain client.
        confirmed = self._ledger.confirmed()
        wait_for(lambda: self._ledger.handled() >= confirmed)

    def _record(self, at: float, line: Line) -> None:
        self._ledger.record(line)
        if line.text.startswith('{"event": "handled"'):
            # Ignore the plain pika clients' few messages, which could hide a stall of our
            # producers.
            if not all(name.startswith("plain") for name in json.loads(line.text)["ranges"]):
                self.timeline.handled_at.append(at - self._began)
        elif line.text.startswith('{"event": "confirmed"'):
            self._confirming.add(line.source)

    def _sample(self, stop: threading.Event) -> None:
        watch = Watch(self._release.client.target)
        while not stop.wait(SAMPLE_S):
            with suppress(*API_ERRORS):
                brokers = count_ready_pods(watch)["broker"]
                self.timeline.samples.append(Sample(self._now(), self._ledger.handled(), brokers))

    def _now(self) -> float:
        return time.time() - self._began
