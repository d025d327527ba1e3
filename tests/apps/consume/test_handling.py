"""Batches, deadlines, processes, retries and de-duplication, with a real broker."""

from __future__ import annotations

import signal
import struct
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path

import pytest
from pika import BasicProperties

from tests.apps.conftest import DELIVERY_LIMIT, WorkerHarness, failed_deliveries
from tests.apps.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

POOLS = ["threads", "processes"]
RETRY_MS = 300
HEADERS_FLAG = 1 << 13
"""Of properties, AMQP 0-9-1, 4.2.5."""


@pytest.mark.parametrize("pool", POOLS)
def test_a_batch_handler_gets_many_at_once_and_all_is_acknowledged(
    harness: WorkerHarness, pool: str
) -> None:
    produced = harness.produce(200)
    consumer = harness.start(
        "consume", handler="trial:add_up", pool=pool, count=200, prefetch=100, batch=40
    )
    assert consumer.exit_code() == 0
    sizes = [line["size"] for line in consumer.find("batch")]
    assert sum(sizes) == 200
    assert max(sizes) == 40
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert harness.broker.depth(harness.queue) == 0


@pytest.mark.parametrize("pool", POOLS)
def test_a_batch_handler_may_fail_some_and_refuse_some(harness: WorkerHarness, pool: str) -> None:
    harness.produce(20)
    consumer = harness.start("consume", handler="trial:fail_poison_of_many", pool=pool)
    consumer.until(lambda: harness.dead_letters == 4, "four dead letters")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 16
    assert len(consumer.find("rejected")) == 2
    assert len(consumer.find("failed")) == 2 * (DELIVERY_LIMIT + 1)
    dead = sorted(body for _, body in harness.fetch(harness.dead))
    assert dead == [b"Hello World %d!" % n for n in (13, 17, 3, 7)]


@pytest.mark.parametrize("pool", POOLS)
def test_a_batch_that_fails_as_a_whole_comes_again(harness: WorkerHarness, pool: str) -> None:
    harness.produce(5)
    consumer = harness.start("consume", handler="trial:fail_all", pool=pool, batch_wait=0.01)
    consumer.until(lambda: harness.dead_letters == 5, "all in the dead letters")
    assert consumer.stop() == 0
    assert not consumer.handled


@pytest.mark.parametrize(
    ("pool", "handler"), [("threads", "trial:wait_for_long"), ("processes", "trial:stuck_in_c")]
)
def test_a_handler_over_its_time_is_ended_and_holds_up_nothing(
    harness: WorkerHarness, pool: str, handler: str
) -> None:
    harness.produce(5)
    consumer = harness.start("consume", handler=handler, pool=pool, handler_timeout=0.3)
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    assert consumer.ask("/livez") == (200, "ok\n")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 4
    timeouts = consumer.find("timeout")
    assert len(timeouts) == DELIVERY_LIMIT + 1
    assert timeouts[0]["detail"] == "the handler ran longer than 0.3 s"


def test_a_thread_that_cannot_be_interrupted_ends_liveness_and_loses_nothing(
    harness: WorkerHarness,
) -> None:
    produced = harness.produce(3)
    consumer = harness.start("consume", handler="trial:stuck_in_c", handler_timeout=0.5)
    consumer.until(lambda: consumer.ask("/livez")[0] == 503, "the end of liveness")
    _, words = consumer.ask("/livez")
    assert "cannot be interrupted" in words
    consumer.signal(signal.SIGKILL)
    second = harness.start("consume", count=1)
    assert second.exit_code() == 0
    assert set(second.handled) <= produced
    assert set(consumer.handled) | set(second.handled) == produced


def test_a_process_that_dies_fails_its_message_alone(harness: WorkerHarness) -> None:
    harness.produce(5)
    consumer = harness.start("consume", handler="trial:die_beside_a_fork", pool="processes")
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 4
    details = {line["detail"] for line in consumer.find("failed")}
    assert details == {"the handler's process ended with SIGKILL"}


def test_what_a_handler_raises_in_its_process_is_told_with_its_traceback(
    harness: WorkerHarness,
) -> None:
    harness.produce(3)
    consumer = harness.start("consume", handler="trial:fail_on_poison", pool="processes")
    line = consumer.wait_for("failed", detail="ValueError: cannot digest a 3")
    assert 'raise ValueError("cannot digest a 3")' in line["traceback"]
    assert consumer.stop() == 0


def test_each_thread_has_a_process_and_it_ends_with_the_worker(harness: WorkerHarness) -> None:
    harness.produce(100)
    # One that is done at once may leave nothing to the other.
    consumer = harness.start(
        "consume", 0.01, handler="trial:say_where", pool="processes", concurrency=2, count=100
    )
    assert consumer.exit_code() == 0
    assert len({line["process"] for line in consumer.find("ran")}) == 2


def delay_retries(harness: WorkerHarness, milliseconds: int) -> None:
    """Replace the queue by one that holds failed messages back."""
    harness.broker.delete(harness.queue)
    harness.broker.declare(
        harness.queue,
        x_queue_type="quorum",
        x_delivery_limit=2,
        x_dead_letter_exchange="",
        x_dead_letter_routing_key=harness.dead,
        x_delayed_retry_type="failed",
        x_delayed_retry_min=milliseconds,
        x_delayed_retry_max=2 * milliseconds,
    )


def test_a_broker_that_can_delay_a_retry_does_so_for_failed_messages(
    harness: WorkerHarness,
) -> None:
    delay_retries(harness, 3_600_000)
    harness.produce(3)
    consumer = harness.start("consume", handler="trial:fail_on_poison")
    consumer.wait_for("failed")
    later = harness.produce(2)
    consumer.until(lambda: later <= consumer.handled.keys(), "messages that overtake the retry")
    assert consumer.stop() == 0
    assert len(consumer.find("failed")) == 1


def test_delayed_retries_count_towards_the_delivery_limit(harness: WorkerHarness) -> None:
    delay_retries(harness, RETRY_MS)
    harness.produce(3)
    consumer = harness.start("consume", handler="trial:fail_on_poison")
    consumer.until(lambda: len(consumer.find("failed")) == 3, "two retries")
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    assert consumer.stop() == 0


@pytest.fixture
def rest(harness: WorkerHarness) -> str:
    """Give a retry queue beside the queue."""
    name = f"{harness.queue}.retry"
    harness.broker.declare(
        name,
        x_queue_type="quorum",
        x_message_ttl=RETRY_MS,
        x_dead_letter_exchange="",
        x_dead_letter_routing_key=harness.queue,
        x_dead_letter_strategy="at-least-once",
        x_overflow="reject-publish",
    )
    return name


def test_a_failed_message_rests_in_the_retry_queue_and_comes_back_as_it_was(
    harness: WorkerHarness, rest: str
) -> None:
    # Another user has signed it, and had a copy sent to a second queue.
    given = {"price": 19.99, "CC": [harness.dead]}
    with harness.broker.channel() as channel:
        properties = BasicProperties(message_id="a-1", user_id="guest", headers=given)
        channel.basic_publish("", harness.queue, b"x", properties)
    user = f"other-{harness.queue}"
    harness.broker.add_user(user, "s3cret")
    url = harness.broker.url(user, "s3cret")
    consumer = harness.start("consume", url=url, handler="trial:spoil", retry_queue=rest, count=1)
    assert consumer.exit_code() == 0
    harness.broker.delete_user(user)
    harness.broker.delete(rest)
    assert consumer.handled == {"a-1": 1}
    assert [(line["price"], line["body"]) for line in consumer.find("came")] == [(19.99, "x")] * 3
    assert len(consumer.find("failed")) == 2
    assert harness.broker.depth(harness.queue) == 0
    assert harness.dead_letters == 1, "the copy was sent again"


def runs(process: int) -> bool:
    """Tell whether a process has not ended; nobody may ask for the end of an orphan."""
    with suppress(OSError):
        return "(zombie)" not in Path(f"/proc/{process}/status").read_text()
    return False


def end_by_term(consumer: WorkerProcess) -> None:
    """Ask it to end, for which it has no time."""
    assert consumer.stop() == 4


def end_by_kill(consumer: WorkerProcess) -> None:
    """Give it no chance."""
    consumer.signal(signal.SIGKILL)
    consumer.exit_code()


@pytest.mark.parametrize(
    ("pool", "end"),
    [("processes", end_by_term), ("processes", end_by_kill), ("threads", end_by_term)],
)
def test_no_process_of_a_handler_outlives_its_worker(
    harness: WorkerHarness, pool: str, end: Callable[[WorkerProcess], None]
) -> None:
    harness.produce(1)
    handler = "trial:have_another_program_take_long"
    consumer = harness.start("consume", handler=handler, pool=pool, shutdown_timeout=0.2)
    processes = consumer.wait_for("ran")["processes"]
    assert all(map(runs, processes))
    end(consumer)
    consumer.until(lambda: not any(map(runs, processes)), "end of the handler's processes")


def test_a_message_out_of_retries_is_dead_lettered_with_its_count(
    harness: WorkerHarness, rest: str
) -> None:
    harness.produce(5)
    consumer = harness.start(
        "consume", handler="trial:fail_on_poison", retry_queue=rest, retry_limit=2
    )
    consumer.until(lambda: harness.dead_letters == 1, "a dead letter")
    assert consumer.metric("retried_total") == 2
    assert consumer.stop() == 0
    assert len(consumer.find("failed")) == 3
    consumer.wait_for("given_up")
    [(properties, body)] = harness.fetch(harness.dead)
    assert body == b"Hello World 3!"
    assert properties.headers is not None
    assert properties.headers["x-retries"] == 2
    assert (harness.broker.depth(harness.queue), harness.broker.depth(rest)) == (0, 0)
    harness.broker.delete(rest)


def with_headers(table: bytes) -> bytes:
    """Return encoded properties that are nothing but headers."""
    return struct.pack(">HI", HEADERS_FLAG, len(table)) + table


def timestamp(seconds: int) -> bytes:
    """Return the header `t`, a time in seconds since 1970."""
    return b"\x01tT" + struct.pack(">Q", seconds)


def nested(depth: int) -> bytes:
    """Return the header `n`, tables in tables."""
    table = b""
    for _ in range(depth):
        table = b"\x01nF" + struct.pack(">I", len(table)) + table
    return table


class Odd(BasicProperties):
    """Properties with headers as some other client writes them."""

    def __init__(self, table: bytes) -> None:
        super().__init__()
        self._table = table

    def encode(self) -> list[bytes]:
        return [with_headers(self._table)]


def test_headers_of_other_clients_are_read_or_make_a_dead_letter_of_their_message_alone(
    harness: WorkerHarness,
) -> None:
    produced = harness.produce(10)
    with harness.broker.channel() as channel:
        for size in (10, 200_000):  # in one frame and in several
            channel.basic_publish("", harness.queue, b"x" * size, Odd(timestamp(2**62)))
        channel.basic_publish("", harness.queue, b"x", Odd(nested(100)))
    produced |= harness.produce(200)
    consumer = harness.start("consume", handler="trial:read_headers")
    consumer.until(lambda: consumer.handled.keys() == produced, "all others")
    assert consumer.metric("consumed_total", result="handled") == 2 + len(produced)
    assert harness.dead_letters == 1
    assert consumer.stop() == 0
    assert not consumer.find("disconnected")
    assert harness.broker.depth(harness.queue) == 0


def test_while_the_broker_is_short_of_memory_retries_wait_and_all_else_goes_on(
    harness: WorkerHarness, rest: str
) -> None:
    produced = harness.produce(40)
    harness.broker.ctl("set_vm_memory_high_watermark", "0")
    try:
        # No more than ten are given out before the broker reads an ack.
        consumer = harness.start(
            "consume", handler="trial:fail_on_poison", retry_queue=rest, prefetch=10
        )
        consumer.until(lambda: len(consumer.handled) == 36, "all but the four that fail")
        consumer.wait_for("blocked")
    finally:
        harness.broker.ctl("set_vm_memory_high_watermark", "0.6")
    consumer.until(lambda: harness.broker.depth(rest) > 0, "a retry")
    assert consumer.stop() == 0
    left = [*harness.fetch(rest), *harness.fetch(harness.queue), *harness.fetch(harness.dead)]
    assert len(consumer.handled) + len(left) >= len(produced)
    harness.broker.delete(rest)


def test_a_retry_queue_that_is_missing_loses_no_message(harness: WorkerHarness) -> None:
    harness.produce(5)
    with harness.broker.channel() as channel:
        channel.basic_publish("", harness.queue, b"without an id 3!")
    consumer = harness.start("consume", handler="trial:fail_on_poison", retry_queue="no-such-queue")
    consumer.until(lambda: harness.dead_letters == 2, "two dead letters")
    consumer.wait_for("unroutable", queue="no-such-queue")
    assert consumer.stop() == 0
    assert len(consumer.handled) == 4
    for properties, _ in harness.fetch(harness.dead):
        assert properties.headers is not None
        assert "x-retries" not in properties.headers


def test_a_connection_lost_on_the_way_to_the_retry_queue_loses_no_message(
    harness: WorkerHarness, rest: str
) -> None:
    produced = harness.produce(100)
    consumer = harness.start(
        "consume",
        handler="trial:fail_at_first",
        retry_queue=rest,
        concurrency=4,
        failure_pause=0,
        reconnect_wait=0.1,
    )
    consumer.wait_for("connected")

    def lost(times: int) -> bool:
        # RabbitMQ may not know yet of a connection that was just opened. Each that is lost counts
        # as a failed delivery, of which a message may have DELIVERY_LIMIT.
        if len(consumer.find("disconnected")) < times:
            harness.broker.disconnect()
        return connected(consumer, times + 1)

    for times in (1, 2):
        consumer.until(partial(lost, times), "a new connection")
    consumer.until(lambda: produced <= consumer.handled.keys(), "all of them handled")
    assert consumer.stop() == 0
    left = harness.fetch(harness.queue) + harness.fetch(rest)
    harness.broker.delete(rest)
    assert all(
        properties.headers and (properties.headers.get("x-republished")) for properties, _ in left
    )


def test_what_comes_again_after_it_was_handled_is_known(harness: WorkerHarness) -> None:
    harness.produce(1)
    [(properties, body)] = harness.fetch(harness.queue)
    properties.headers = {"x-republished": True}
    with harness.broker.channel() as channel:
        for _ in range(3):
            channel.basic_publish("", harness.queue, body, properties)
    consumer = harness.start("consume", dedup="workers.dedup:Recent")
    consumer.until(lambda: consumer.metric("duplicates_total") == 2, "two duplicates")
    assert consumer.stop() == 0
    assert set(consumer.handled.values()) == {1}
    assert harness.broker.depth(harness.queue) == 0


def test_large_and_small_messages_come_in_their_order_and_whole(harness: WorkerHarness) -> None:
    sizes = [0, 1, 200_000, 10, 131_072, 500_000, 3] * 5
    with harness.broker.channel() as channel:
        for size in sizes:
            channel.basic_publish("", harness.queue, b"x" * size)
    consumer = harness.start("consume", handler="trial:measure", count=len(sizes))
    assert consumer.exit_code() == 0
    assert [line["size"] for line in consumer.find("measured")] == sizes


def test_a_batch_in_the_making_is_handled_before_the_worker_ends(harness: WorkerHarness) -> None:
    produced = harness.produce(3)
    consumer = harness.start("consume", handler="trial:add_up", batch=10, batch_wait=2)
    consumer.until(lambda: consumer.metric("in_flight") == 3, "a batch that waits")
    assert consumer.stop() == 0
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert not [each for each, _ in harness.fetch(harness.queue) if failed_deliveries(each)]


def connected(consumer: WorkerProcess, times: int) -> bool:
    return len(consumer.find("connected")) >= times
