"""Random sequences of messages, cuts, drains and kills lose nothing.

For a long run, set SEQUENCES to the number of examples.
"""

from __future__ import annotations

import os
import signal
from itertools import accumulate
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

from rabbitmq_workers.amqp.properties import keep_raw_properties
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.fault_proxy import FaultProxy
from tests.rabbitmq_workers.raw_headers import RawHeaders, nested
from tests.rabbitmq_workers.worker_process import WorkerProcess
from tests.support.broker import Broker
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

KINDS = ("good", "bad", "flaky", "reject", "slow 0.05", "odd")
MAY_BE_DEAD = ("bad", "flaky", "reject", "odd")


class ConsumerMachine(RuleBasedStateMachine):
    """One real consumer at a time. The model is the set of published bodies."""

    def __init__(self, broker: Broker) -> None:
        super().__init__()
        self.harness = WorkerHarness(broker, delivery_limit=25)
        self.harness.declare()
        self.proxy = FaultProxy(broker.amqp_port)
        self.published: set[str] = set()
        self.workers: list[WorkerProcess] = []
        self.variables: dict[str, Any] = {}

    @initialize(
        handler=st.sampled_from(["scripted:handle", "scripted:handle_async"]),
        concurrency=st.integers(1, 4),
        retries=st.integers(0, 3),
        backoff=st.sampled_from([0, 0.02]),
    )
    def configure(self, **variables: Any) -> None:
        self.variables = variables
        self.start()

    def start(self) -> None:
        route: dict[str, Any] = {
            "url": self.proxy.url,
            "dead_letter_routing_key": self.harness.dead,
        }
        worker = self.harness.start("run", reconnect_wait=0.05, **route, **self.variables)
        self.workers.append(worker)
        worker.wait_for("connected")

    @rule(kinds=st.lists(st.sampled_from(KINDS), min_size=1, max_size=12))
    def publish(self, kinds: list[str]) -> None:
        with self.harness.broker.channel() as channel:
            channel.confirm_delivery()
            for kind in kinds:
                body = f"{kind} {len(self.published)}"
                properties = RawHeaders(nested(40)) if kind == "odd" else None
                channel.basic_publish("", self.harness.queue, body.encode(), properties)
                self.published.add(body)

    @rule()
    def cut_connection(self) -> None:
        self.proxy.cut()

    @rule(ending=st.sampled_from([signal.SIGTERM, signal.SIGKILL]))
    def restart(self, ending: signal.Signals) -> None:
        self.workers[-1].signal(ending)
        assert self.workers[-1].exit_code() in (0, -signal.SIGKILL)
        self.start()

    def teardown(self) -> None:
        try:
            if self.workers:
                assert self.workers[-1].stop() == 0
                self.check_messages()
                self.check_concurrency()
        finally:
            self.harness.end()
            self.proxy.close()

    def check_messages(self) -> None:
        """Each message was handled, or is a dead letter, or is still queued."""
        lines = [line for each in self.workers for line in each.find("finished", handled=True)]
        found, dead = {line["body"] for line in lines}, set[str]()

        def all_are_found() -> bool:  # The broker may still be requeuing or dead-lettering.
            with keep_raw_properties():
                dead.update(body.decode() for _, body in self.harness.fetch(self.harness.dead))
                found.update(body.decode() for _, body in self.harness.fetch(self.harness.queue))
            return found | dead == self.published

        wait_until(all_are_found, within_s=20, every_s=0.1)
        assert all(body.startswith(MAY_BE_DEAD) for body in dead)

    def check_concurrency(self) -> None:
        steps = {"started": 1, "finished": -1}
        for worker in self.workers:
            running = accumulate(steps.get(line["event"], 0) for line in worker.lines)
            assert max(running) <= self.variables["concurrency"]


def test_random_sequences_lose_nothing_and_keep_the_concurrency(broker: Broker) -> None:
    examples = int(os.environ.get("SEQUENCES", "5"))
    # A race doesn't replay, so shrinking would only take time.
    once = settings(
        max_examples=examples,
        stateful_step_count=10,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    machine: Any = lambda: ConsumerMachine(broker)  # noqa: E731 (typed as a class, but only called)
    run_state_machine_as_test(machine, settings=once)
