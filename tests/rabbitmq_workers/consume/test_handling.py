"""Batches, deadlines, processes and retries, with a real broker."""

import signal
from collections.abc import Callable
from functools import partial

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers.conftest import failed_deliveries
from tests.rabbitmq_workers.raw_headers import RawHeaders, nested, timestamp
from tests.support.harness import RETRIES, WorkerHarness
from tests.support.processes import is_running
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

BACKOFF = 0.05


def test_batch_handler_receives_batches_and_all_messages_are_acked(harness: WorkerHarness) -> None:
    produced = harness.produce(200)
    consumer = harness.start("run", handler="trial:add_up", count=200, prefetch=100, batch=40)
    assert consumer.exit_code() == 0
    sizes = [line["size"] for line in consumer.find("batch")]
    assert sum(sizes) == 200
    assert max(sizes) == 40
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert harness.broker.depth(harness.queue) == 0


def test_batch_handler_in_a_process_can_fail_and_reject_individual_messages(
    harness: WorkerHarness,
) -> None:
    harness.produce(20)
    consumer = harness.start("run", handler="trial:fail_poison_of_many", pool="processes")
    consumer.until(lambda: harness.dead_letters == 4, "four dead letters")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 16
    assert len(consumer.find("dead_lettered", detail="Reject: no threes")) == 2
    assert len(consumer.find("failed")) == 2 * (RETRIES + 1)
    dead = sorted(body for _, body in harness.fetch(harness.dead))
    assert dead == [b"Hello World %d!" % n for n in (13, 17, 3, 7)]


@pytest.mark.slow
def test_batch_that_fails_in_a_process_is_retried_until_dead_lettered(
    harness: WorkerHarness,
) -> None:
    harness.produce(5)
    consumer = harness.start("run", handler="trial:fail_all", pool="processes", batch_wait=0.01)
    consumer.until(lambda: harness.dead_letters == 5, "all in the dead letters")
    assert consumer.stop() == 0
    assert not consumer.handled


@pytest.mark.parametrize(
    ("pool", "handler"), [("threads", "trial:wait_for_long"), ("processes", "trial:stuck_in_c")]
)
@pytest.mark.slow
def test_timed_out_handler_is_stopped_without_blocking_others(
    harness: WorkerHarness, pool: str, handler: str
) -> None:
    harness.produce(5)
    consumer = harness.start("run", handler=handler, pool=pool, timeout=0.3, retries=0)
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    assert consumer.ask("/livez") == (200, "ok\n")
    consumer.until(lambda: len(consumer.handled) == 4, "the others")
    assert consumer.stop() == 0
    [timeout] = consumer.find("timeout")
    assert timeout["detail"] == "HandlerTimeout: The handler ran longer than its timeout of 0.3 s."


def test_handler_process_crash_fails_only_its_message(harness: WorkerHarness) -> None:
    harness.produce(5)
    consumer = harness.start("run", handler="trial:die_beside_a_fork", pool="processes", retries=1)
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    consumer.until(lambda: len(consumer.handled) == 4, "the others")
    assert consumer.stop() == 0
    details = {line["detail"] for line in consumer.find("failed")}
    assert details == {"ProcessCrashError: The handler's process ended with SIGKILL."}


@pytest.mark.slow
def test_process_pool_runs_one_process_per_concurrency_slot(harness: WorkerHarness) -> None:
    harness.produce(100)
    # The handler sleeps briefly. Otherwise one process could take all the messages.
    consumer = harness.start(
        "run", 0.01, handler="trial:say_where", pool="processes", concurrency=2, count=100
    )
    assert consumer.exit_code() == 0
    assert len({line["process"] for line in consumer.find("ran")}) == 2


def test_failed_message_returns_unchanged_from_delay_queue(
    harness: WorkerHarness,
) -> None:
    harness.declare_delay_queues()
    # The message has the `user_id` of another user than the worker's, and a CC header that routes a
    # copy to a second queue.
    given = {"price": 19.99, "CC": [harness.dead]}
    with harness.broker.channel() as channel:
        properties = BasicProperties(message_id="a-1", user_id="guest", headers=given)
        channel.basic_publish("", harness.queue, b"x", properties)
    user = f"other-{harness.queue}"
    harness.broker.add_user(user, "s3cret")
    url = harness.broker.url(user, "s3cret")
    consumer = harness.start("run", url=url, handler="trial:spoil", backoff=BACKOFF, count=1)
    assert consumer.exit_code() == 0
    harness.broker.delete_user(user)
    assert consumer.handled == {"a-1": 1}
    assert [(line["price"], line["body"]) for line in consumer.find("came")] == [(19.99, "x")] * 3
    assert len(consumer.find("failed")) == 2
    assert harness.broker.depth(harness.queue) == 0
    assert harness.dead_letters == 1, "the copy was sent again"


def end_by_term(consumer: WorkerProcess) -> None:
    """Send SIGTERM, and expect the exit code for a shutdown that timed out."""
    assert consumer.stop() == 4


def end_by_kill(consumer: WorkerProcess) -> None:
    """Send SIGKILL, and wait until the worker is gone."""
    consumer.signal(signal.SIGKILL)
    consumer.exit_code()


@pytest.mark.parametrize(
    ("pool", "end"),
    [("processes", end_by_term), ("processes", end_by_kill), ("threads", end_by_term)],
)
@pytest.mark.slow
def test_no_process_of_a_handler_outlives_its_worker(
    harness: WorkerHarness, pool: str, end: Callable[[WorkerProcess], None]
) -> None:
    harness.produce(1)
    handler = "trial:have_another_program_take_long"
    consumer = harness.start("run", handler=handler, pool=pool, shutdown_timeout=0.2)
    processes = consumer.wait_for("ran")["processes"]
    assert all(map(is_running, processes))
    end(consumer)
    consumer.until(lambda: not any(map(is_running, processes)), "end of the handler's processes")


def test_unusual_headers_are_parsed_or_dead_letter_only_that_message(
    harness: WorkerHarness,
) -> None:
    produced = harness.produce(10)
    with harness.broker.channel() as channel:
        for size in (10, 200_000):  # in one frame and in several
            channel.basic_publish("", harness.queue, b"x" * size, RawHeaders(timestamp(2**62)))
        channel.basic_publish("", harness.queue, b"x", RawHeaders(nested(100)))
    produced |= harness.produce(200)
    consumer = harness.start("run", handler="trial:read_headers")
    consumer.until(lambda: consumer.handled.keys() == produced, "all others")
    assert consumer.metric("consumed_total", result="handled") == 2 + len(produced)
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    consumer.wait_for("dead_lettered", detail="Reject: The header 'n' nests too deeply to be read.")
    assert consumer.metric("consumed_total", result="rejected") == 1
    assert consumer.stop() == 0
    assert not consumer.find("disconnected")
    assert harness.broker.depth(harness.queue) == 0


@pytest.mark.slow
def test_memory_alarm_blocks_retries_but_not_consumption(harness: WorkerHarness) -> None:
    harness.declare_delay_queues()
    harness.produce(100)
    harness.broker.ctl("set_vm_memory_high_watermark", "0")
    try:
        # Ten messages fail and stay unacknowledged during the alarm: five times the prefetch.
        consumer = harness.start("run", handler="trial:fail_on_poison", prefetch=2, backoff=600)
        consumer.until(lambda: len(consumer.handled) == 90, "all but the ten that fail")
        consumer.wait_for("delays_stalled")
    finally:
        harness.broker.ctl("set_vm_memory_high_watermark", "0.6")

    consumer.until(lambda: harness.delayed("10m") == 10, "a copy of each")
    assert consumer.stop() == 0
    assert len(consumer.find("failed")) == 10
    assert (harness.broker.depth(harness.queue), harness.dead_letters) == (0, 0)


def test_missing_delay_queue_loses_no_message(harness: WorkerHarness) -> None:
    harness.produce(5)
    with harness.broker.channel() as channel:
        channel.basic_publish("", harness.queue, b"without an id 3!")
    consumer = harness.start("run", handler="trial:fail_on_poison", backoff=BACKOFF)
    consumer.until(lambda: harness.dead_letters == 2, "two dead letters")
    consumer.wait_for("no_delay_queues")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 4
    for properties, _ in harness.fetch(harness.dead):
        assert properties.headers is not None
        assert "x-retries" not in properties.headers


def test_a_connection_lost_on_the_way_to_the_delay_queue_loses_no_message(
    harness: WorkerHarness,
) -> None:
    harness.declare_delay_queues()
    produced = harness.produce(100)
    consumer = harness.start(
        "run",
        handler="trial:fail_at_first",
        backoff=BACKOFF,
        concurrency=4,
        reconnect_wait=0.1,
    )
    consumer.wait_for("connected")

    def lost(times: int) -> bool:
        # Repeat the disconnect, because RabbitMQ may not list a new connection yet. But don't close
        # more connections than needed: each counts towards the message's DELIVERY_LIMIT.
        if len(consumer.find("disconnected")) < times:
            harness.broker.disconnect()
        return connected(consumer, times + 1)

    for times in (1, 2):
        consumer.until(partial(lost, times), "a new connection")
    consumer.until(lambda: produced <= consumer.handled.keys(), "all of them handled")
    assert consumer.stop() == 0
    left = harness.fetch(harness.queue) + harness.fetch(f"{harness.queue}.delay.5s")
    assert all(
        properties.headers and (properties.headers.get("x-republished")) for properties, _ in left
    )


@pytest.mark.slow
def test_mixed_size_messages_arrive_intact_and_in_order(harness: WorkerHarness) -> None:
    sizes = [0, 1, 200_000, 10, 131_072, 500_000, 3] * 5
    with harness.broker.channel() as channel:
        for size in sizes:
            channel.basic_publish("", harness.queue, b"x" * size)
    consumer = harness.start("run", handler="trial:measure", count=len(sizes))
    assert consumer.exit_code() == 0
    assert [line["size"] for line in consumer.find("measured")] == sizes


@pytest.mark.needs("rabbitmq-4.3")
def test_partial_batch_is_requeued_uncounted_on_sigterm(harness: WorkerHarness) -> None:
    harness.produce(3)
    consumer = harness.start("run", handler="trial:add_up", batch=10, batch_wait=60)
    consumer.until(lambda: harness.broker.depth(harness.queue) == 0, "a batch that waits")
    assert consumer.stop() == 0
    assert [failed_deliveries(each) for each, _ in harness.fetch(harness.queue)] == [0, 0, 0]


def connected(consumer: WorkerProcess, times: int) -> bool:
    return len(consumer.find("connected")) >= times
