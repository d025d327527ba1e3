"""Two workers on a queue with a single active consumer keep its order."""

import json
import signal
import time
from contextlib import closing
from itertools import pairwise

import pytest
from pika import BasicProperties

from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import Line, WorkerProcess

pytestmark = [pytest.mark.needs("broker"), pytest.mark.parametrize("kind", ["classic", "quorum"])]

COUNT = 60


def declare(harness: WorkerHarness, kind: str) -> None:
    # Before RabbitMQ 4, only a queue with a limit returns a message to its front.
    limit = {"x_delivery_limit": 25} if kind == "quorum" else {}
    harness.replace_queue(x_queue_type=kind, x_single_active_consumer=True, **limit)


def calls(workers: list[WorkerProcess]) -> list[Line]:
    lines = [line for each in workers for line in each.find("started") + each.find("finished")]
    return sorted(lines, key=lambda line: line["at"])


def handled(workers: list[WorkerProcess]) -> list[bytes]:
    """Return the handled bodies in order, without the repeat that a kill may cause."""
    return list(dict.fromkeys(it["body"].encode() for it in calls(workers) if it.get("handled")))


def assert_no_overlap(workers: list[WorkerProcess]) -> None:
    for first, second in pairwise(calls(workers)):
        # A killed handler never finishes, and its message starts again.
        assert first["event"] == "finished" or first["body"] == second["body"]


def test_two_workers_keep_the_order_while_handlers_vary_in_speed(
    harness: WorkerHarness, kind: str
) -> None:
    declare(harness, kind)
    workers = [
        harness.start("run", handler="scripted:handle", single_active_consumer=True)
        for _ in range(2)
    ]
    bodies = [b"slow %g %d" % (0.05 if n // 10 % 2 else 0.001, n) for n in range(COUNT)]
    harness.publish(*bodies)
    wait_until(lambda: len(handled(workers)) == COUNT)
    assert handled(workers) == bodies
    assert_no_overlap(workers)


def test_sigterm_ends_an_idle_worker_cleanly(harness: WorkerHarness, kind: str) -> None:
    declare(harness, kind)
    worker = harness.start("run", single_active_consumer=True)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")

    assert worker.stop() == 0


def test_worker_wide_concurrency_and_prefetch_do_not_reorder_messages(
    harness: WorkerHarness, kind: str
) -> None:
    declare(harness, kind)
    bodies = [b"slow %g %d" % (0.001 if n % 4 else 0.05, n) for n in range(20)]
    bodies[10] = b"flaky 10"  # Prefetched messages would overtake its retry.
    harness.publish(*bodies)

    worker = harness.start(
        "run",
        handler="scripted:handle",
        queues=json.dumps({harness.queue: {"MQ_SINGLE_ACTIVE_CONSUMER": True}}),
        concurrency=8,
        prefetch=32,
        retries=20,
        backoff=0.1,
    )
    wait_until(lambda: len(handled([worker])) == len(bodies))

    assert handled([worker]) == bodies
    assert_no_overlap([worker])


def test_retry_that_this_worker_did_not_schedule_does_not_block_the_queue(
    harness: WorkerHarness, kind: str
) -> None:
    declare(harness, kind)
    harness.declare_delay_queues()
    headers = {"x-retries": 1, "x-due-at": int(time.time() + 900) * 1000}
    harness.publish(b"early", properties=BasicProperties(headers=headers))
    harness.publish(b"good")

    worker = harness.start("run", handler="scripted:handle", single_active_consumer=True)

    assert wait_until(lambda: handled([worker]), within_s=20) == [b"good"]
    assert harness.delayed("10m") == 1


def test_early_message_keeps_its_place_without_delay_queues(
    harness: WorkerHarness, kind: str
) -> None:
    declare(harness, kind)
    worker = harness.start("run", handler="scripted:handle", single_active_consumer=True)
    worker.wait_for("connected")

    headers = {"x-due-at": int((time.time() + 0.5) * 1000)}
    harness.publish(b"first", properties=BasicProperties(headers=headers))
    harness.publish(b"second")

    wait_until(lambda: len(handled([worker])) == 2)
    assert handled([worker]) == [b"first", b"second"]


def test_own_retry_keeps_its_place_after_a_cut_connection(
    harness: WorkerHarness, kind: str
) -> None:
    declare(harness, kind)
    harness.declare_delay_queues()
    harness.publish(b"flaky", b"good")

    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        worker = harness.start(
            "run",
            url=proxy.url,
            handler="scripted:handle",
            single_active_consumer=True,
            backoff=1,
            reconnect_wait=0.05,
        )
        worker.until(lambda: worker.find("failed") and worker.metric("retried_total"), "a retry")
        proxy.cut()
        worker.wait_for("finished", body="good")

    assert handled([worker]) == [b"flaky", b"good"]


@pytest.mark.slow
def test_order_survives_failures_a_drain_and_a_kill(harness: WorkerHarness, kind: str) -> None:
    def start() -> WorkerProcess:
        worker = harness.start(
            "run",
            handler="scripted:handle",
            single_active_consumer=True,
            retries=20,
            backoff=0.1,
        )
        worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")
        return worker

    declare(harness, kind)
    workers = [start(), start()]
    bodies = [b"slow 0.05 %d" % n if n % 5 else b"flaky %d" % n for n in range(COUNT)]
    harness.publish(*bodies)
    for active, ending in enumerate((signal.SIGTERM, signal.SIGKILL)):
        wait_until(lambda active=active: len(workers[active].find("started")) > 8)
        workers[active].signal(ending)
        assert workers[active].exit_code() == (0 if ending == signal.SIGTERM else -ending)
        workers.append(start())
    wait_until(lambda: len(handled(workers)) == COUNT)
    assert handled(workers) == bodies
    assert_no_overlap(workers)
