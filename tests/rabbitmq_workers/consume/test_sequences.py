"""Random sequences of messages, failures, delays, cuts, drains, kills and alarms do no harm.

For a long run, set SEQUENCES to the number of examples.
"""

import os
import signal
import time
from collections.abc import Iterator
from itertools import accumulate
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    precondition,
    rule,
    run_state_machine_as_test,
)
from pika import BasicProperties

from rabbitmq_workers import Publisher
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.raw_headers import RawHeaders, nested
from tests.rabbitmq_workers.user_code.scripted import RETRY_AFTER
from tests.support.broker import Broker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.needs("broker"), pytest.mark.slow]

KINDS = ("good", "slow 0.05", "flaky", "later", "bad", "slow-bad 0.1", "reject", "odd")
ALWAYS_FAIL = ("bad", "slow-bad", "reject", "odd", "hang", "crash")
FAIL_ONCE = ("flaky", "later")
DELIVERY_LIMIT = 5
NEAR_DEFAULT_LIMIT = 15
CRASHES_UNTIL_ISOLATED = 4
MAX_COSTLY = 2
"""The most crashing, hanging or long messages in one sequence, because each takes seconds."""


def has_started_long_job(worker: WorkerProcess) -> bool:
    lines = worker.find("started")
    bodies = [body for line in lines for body in line.get("bodies") or [line["body"]]]
    return any(body.startswith(("long", "hang")) for body in bodies)


class ConsumerMachine(RuleBasedStateMachine):
    """One real consumer at a time. The model is the published bodies, and when each is due."""

    def __init__(self, broker: Broker) -> None:
        super().__init__()
        self.harness = WorkerHarness(broker, delivery_limit=DELIVERY_LIMIT)
        self.harness.declare()
        self.harness.declare_delay_queues()
        self.proxy = FaultProxy(broker.amqp_port)
        self.workers: list[WorkerProcess] = []
        self.variables: dict[str, Any] = {}

        self.due_at: dict[str, float] = {}
        self.dead: dict[str, bool] = {}
        """For each dead letter, whether the broker's delivery limit caused it."""
        self.interruptions = 0
        self.survivable = DELIVERY_LIMIT
        """The most interruptions that make no dead letter of a good message."""
        self.costly = 0
        self.has_alarm = False
        self.had_alarm = False

    @initialize(
        handler=st.sampled_from(["handle", "handle_async", "handle_batch"]),
        concurrency=st.integers(1, 4),
        retries=st.integers(0, 2),
        backoff=st.sampled_from([0, 0.2]),
        is_single_active=st.booleans(),
        is_own_queue=st.booleans(),
    )
    def configure(
        self, handler: str, is_single_active: bool, is_own_queue: bool, **variables: Any
    ) -> None:
        self.variables = {"handler": f"scripted:{handler}", "timeout": 1, **variables}
        arguments = {"x_queue_type": "quorum", "x_delivery_limit": DELIVERY_LIMIT}
        if handler == "handle_batch":
            self.variables["batch"] = 4
        if is_single_active:
            self.variables |= {"single_active_consumer": True, "concurrency": 1}
            arguments["x_single_active_consumer"] = True

        if is_own_queue:  # It has no route, and RabbitMQ's default limit.
            del arguments["x_delivery_limit"]
            self.harness.broker.delete(self.harness.queue)
            self.harness.broker.declare(self.harness.queue, **arguments)
            self.survivable = NEAR_DEFAULT_LIMIT - 1
        else:
            self.harness.replace_queue(**arguments)

        self.start()
        self.workers[-1].until(lambda: self.workers[-1].ask("/readyz")[0] == 200, "readiness")

    def start(self, **overrides: Any) -> None:
        variables = self.variables | overrides
        worker = self.harness.start("run", url=self.proxy.url, reconnect_wait=0.05, **variables)
        self.workers.append(worker)
        worker.wait_for("connected")

    def stop(self, ending: signal.Signals) -> int:
        if ending == signal.SIGKILL or "single_active_consumer" in self.variables:
            self.interruptions += 1
        self.workers[-1].signal(ending)
        return self.workers[-1].exit_code()

    def restart_if_crashed(self) -> None:
        if self.workers[-1].ended:
            assert self.workers[-1].exit_code() == -signal.SIGKILL
            self.start()

    def name(self, kind: str, delay: float = 0.0) -> bytes:
        """Add a message to the model, and return its body."""
        body = f"{kind} {len(self.due_at)}"
        self.due_at[body] = time.time() + delay
        return body.encode()

    @precondition(lambda self: not self.has_alarm)
    @rule(kinds=st.lists(st.sampled_from(KINDS), min_size=1, max_size=12))
    def publish(self, kinds: list[str]) -> None:
        self.restart_if_crashed()
        with self.harness.broker.channel() as channel:
            channel.confirm_delivery()
            for kind in kinds:
                properties = RawHeaders(nested(40)) if kind == "odd" else None
                channel.basic_publish("", self.harness.queue, self.name(kind), properties)

    @precondition(lambda self: not self.has_alarm and self.costly < MAX_COSTLY)
    @rule(kind=st.sampled_from(["crash", "hang"]))
    def publish_costly_among_good(self, kind: str) -> None:
        self.costly += 1
        if kind == "crash":
            # An ordered batch can't isolate a message, so the whole batch reaches the limit.
            is_shared = {"batch", "single_active_consumer"} <= self.variables.keys()
            self.interruptions += self.survivable + 1 if is_shared else CRASHES_UNTIL_ISOLATED
        self.publish(["slow 0.05", "good", kind, "good", "slow 0.05"])

    @precondition(lambda self: not self.has_alarm)
    @rule(kind=st.sampled_from(["good", "flaky", "bad"]), delay=st.sampled_from([0.1, 0.5, 1.5]))
    def publish_delayed(self, kind: str, delay: float) -> None:
        with Publisher(self.harness.broker.url()) as publisher:
            publisher.publish(self.name(kind, delay), self.harness.queue, delay=delay)

    @rule()
    def cut_connection(self) -> None:
        self.interruptions += 1
        self.proxy.cut()

    @rule(ending=st.sampled_from([signal.SIGTERM, signal.SIGKILL]))
    def restart(self, ending: signal.Signals) -> None:
        assert self.stop(ending) in (0, -signal.SIGKILL)
        self.start()

    @precondition(lambda self: not self.has_alarm and self.costly < MAX_COSTLY)
    @rule(seconds=st.sampled_from([1.7, 30]))
    def roll_out_during_long_job(self, seconds: float) -> None:
        """Replace the worker during a job. A 1.7 s job ends just after it was handed back."""
        self.costly += 1
        assert self.stop(signal.SIGTERM) in (0, -signal.SIGKILL)
        self.harness.publish(self.name("long"))

        self.start(seconds=seconds, shutdown_timeout=2, timeout=60)
        worker = self.workers[-1]
        worker.until(lambda: worker.ended or has_started_long_job(worker), "a long job")

        assert self.stop(signal.SIGTERM) in (0, Exit.UNDRAINED, -signal.SIGKILL)
        self.start()

    @precondition(lambda self: not self.has_alarm)
    @rule()
    def publish_retry_that_is_never_due(self) -> None:
        """Publish a retry that is due tomorrow. It must neither run nor delay other messages."""
        headers = {"x-retries": 1, "x-due-at": int(time.time() + 86_400) * 1000}
        self.harness.publish(b"good never", properties=BasicProperties(headers=headers))

    @precondition(lambda self: not self.had_alarm)
    @rule()
    def raise_alarm(self) -> None:
        # Stagger the delays, so that a message fails during the alarm even if raising it is slow.
        for delay in (1.0, 2.0, 3.0):
            self.publish_delayed("flaky", delay)
        self.has_alarm = self.had_alarm = True
        self.harness.broker.ctl("set_vm_memory_high_watermark", "0")

    @precondition(lambda self: self.has_alarm)
    @rule()
    def clear_alarm(self) -> None:
        self.harness.broker.ctl("set_vm_memory_high_watermark", "0.6")
        self.has_alarm = False

    def teardown(self) -> None:
        try:
            if self.has_alarm:
                self.clear_alarm()
            if self.workers:
                self.check_none_is_lost()
                self.check_no_good_one_is_dead()
                self.check_none_is_early()
                self.check_concurrency()
        finally:
            self.harness.end()
            self.proxy.close()

    def check_none_is_lost(self) -> None:
        """Each message ends up handled, or as a dead letter."""

        def find_missing() -> set[str]:
            self.restart_if_crashed()
            with keep_raw_properties():
                for properties, body in self.harness.fetch(self.harness.dead):
                    headers = properties.headers or {}
                    is_near_limit = "delivery limit" in headers.get("x-exception-message", "")
                    is_over_limit = headers.get("x-last-death-reason") == "delivery_limit"
                    self.dead[body.decode()] = is_near_limit or is_over_limit
            return self.due_at.keys() - self.handled() - self.dead.keys()

        try:
            wait_until(lambda: not find_missing(), within_s=90, every_s=0.1)
        finally:
            assert not find_missing(), self.workers[-1].lines[-10:]

    def check_no_good_one_is_dead(self) -> None:
        may_fail = ALWAYS_FAIL if self.variables["retries"] else ALWAYS_FAIL + FAIL_ONCE
        for body, is_over_limit in self.dead.items():
            is_excused = is_over_limit and self.interruptions > self.survivable
            assert body.startswith(may_fail) or is_excused, body

    def check_none_is_early(self) -> None:
        first_starts: dict[tuple[str, int], float] = {}
        for body, attempt, at in self.starts():
            assert at >= self.due_at[body], body
            first_starts.setdefault((body, attempt), at)

        for (body, attempt), at in first_starts.items():
            delay = self.variables["backoff"]
            if body.startswith("later") and attempt == 2 and "batch" not in self.variables:
                delay = RETRY_AFTER
            if attempt > 1:
                assert at >= first_starts[body, attempt - 1] + delay, body

    def check_concurrency(self) -> None:
        steps = {"started": 1, "finished": -1}
        for worker in self.workers:
            running = accumulate(steps.get(line["event"], 0) for line in worker.lines)
            assert max(running) <= self.variables["concurrency"]

    def handled(self) -> set[str]:
        lines = [line for each in self.workers for line in each.find("finished", handled=True)]
        return {body for line in lines for body in line.get("bodies") or [line["body"]]}

    def starts(self) -> Iterator[tuple[str, int, float]]:
        """Yield the body, the attempt and the time of each message that a handler got."""
        for worker in self.workers:
            for line in worker.find("started"):
                bodies = line.get("bodies") or [line["body"]]
                attempts = line.get("attempts") or [line["attempt"]]
                for body, attempt in zip(bodies, attempts, strict=True):
                    yield body, attempt, line["at"]


def test_random_sequences_lose_nothing_spare_good_messages_and_run_none_early(
    broker: Broker,
) -> None:
    examples = int(os.environ.get("SEQUENCES", "3"))
    # A race can't be reproduced, so Hypothesis's shrinking would only waste time.
    once = settings(
        max_examples=examples,
        stateful_step_count=10,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
    )
    machine: Any = lambda: ConsumerMachine(broker)  # noqa: E731 (typed as a class, but only called)
    run_state_machine_as_test(machine, settings=once)
