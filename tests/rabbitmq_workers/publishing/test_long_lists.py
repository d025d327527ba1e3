"""`publish_many` with more messages or bytes than it sends at once."""

import asyncio
import tracemalloc
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from typing import Any

import pytest

from rabbitmq_workers import BadMessageError, Publisher, Publishing, RefusedError, UnconfirmedError
from rabbitmq_workers.amqp.background import MAX_UNCONFIRMED
from rabbitmq_workers.amqp.publisher import MAX_BUFFERED_BYTES
from rabbitmq_workers.headers import REPUBLISHED
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

MB = 1_000_000
BODIES = [b"%d" % number for number in range(3 * MAX_UNCONFIRMED + 7)]


@pytest.fixture
def publisher(harness: WorkerHarness) -> Iterator[Publisher]:
    with Publisher(harness.broker.url()) as publisher:
        yield publisher


@pytest.fixture(params=["regular", "async"])
def publish_many(request, publisher):
    if request.param == "regular":
        return publisher.publish_many
    return lambda *args, **options: asyncio.run(publisher.publish_many_async(*args, **options))


def test_long_list_arrives_once_and_in_order(harness: WorkerHarness, publish_many) -> None:
    publish_many(BODIES, harness.queue)

    arrived = harness.fetch(harness.queue)
    assert [body for _, body in arrived] == BODIES
    assert len({properties.message_id for properties, _ in arrived}) == len(BODIES)


@pytest.mark.parametrize("last", [7, Publishing(b"", priority=-1), Publishing(b"", delay=60)])
def test_invalid_last_message_stops_all_the_others(
    harness: WorkerHarness, publisher: Publisher, publish_many, last: Any
) -> None:
    queue = harness.queue.ljust(250, "x")  # No room is left for the name of a delay queue.
    harness.broker.declare(queue)

    with pytest.raises(BadMessageError):
        publish_many([*BODIES, last], queue)

    publisher.publish(b"next", queue)
    assert [body for _, body in harness.fetch(queue)] == [b"next"]
    harness.broker.delete(queue)


@pytest.mark.parametrize("room", [3, MAX_UNCONFIRMED, 2 * MAX_UNCONFIRMED + 3])
def test_error_lists_every_message_that_has_not_arrived(
    harness: WorkerHarness, publish_many, room: int
) -> None:
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, x_max_length=room, x_overflow="reject-publish")

    with pytest.raises(RefusedError) as caught:
        publish_many(BODIES, harness.queue)

    assert [message.body for message in caught.value.unconfirmed] == BODIES[room:]
    assert len({message.id for message in caught.value.unconfirmed}) == len(BODIES) - room


def test_body_larger_than_the_window_is_sent(harness: WorkerHarness, publisher: Publisher) -> None:
    bodies = [b"a", bytes(MAX_BUFFERED_BYTES + 1), bytes(MAX_BUFFERED_BYTES), b"b"]

    publisher.publish_many(bodies, harness.queue)

    assert [body for _, body in harness.fetch(harness.queue)] == bodies


@pytest.mark.parametrize(("count", "size"), [(3 * MAX_UNCONFIRMED, 8000), (12, MB)])
def test_list_arrives_in_order_although_its_connection_is_cut(
    harness: WorkerHarness, count: int, size: int
) -> None:
    bodies = [(b"%d" % number).ljust(size) for number in range(count)]

    with closing(FaultProxy(harness.broker.amqp_port)) as proxy, Publisher(proxy.url) as publisher:
        # Cut only once. A slow broker might confirm nothing of each connection's first 10 MB.
        proxy.to_broker.hold_after = 10 * MB
        with ThreadPoolExecutor(1) as pool:
            publishing = pool.submit(publisher.publish_many, bodies, harness.queue)
            wait_until(lambda: not proxy.to_broker.open.is_set())
            proxy.cut()
            proxy.to_broker.open.set()
            publishing.result()

    arrived = harness.fetch(harness.queue)
    by_id = {properties.message_id: body for properties, body in arrived}
    assert [*by_id.values()] == bodies
    assert any(REPUBLISHED in (properties.headers or {}) for properties, _ in arrived)


@pytest.mark.slow
def test_large_bodies_for_a_stalled_queue_do_not_hold_up_another_queue(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    stalled = f"{harness.queue}-stalled"
    with harness.broker.channel() as channel:
        channel.queue_declare(stalled, durable=True, arguments={"x-queue-type": "classic"})
    name = f'rabbit_misc:r(<<"/">>, queue, <<"{stalled}">>)'
    process = f"amqqueue:get_pid(element(2, rabbit_amqqueue:lookup({name})))"

    harness.broker.ctl("eval", f"sys:suspend({process}).")
    try:
        with pytest.raises(UnconfirmedError):
            publisher.publish_many([bytes(MAX_BUFFERED_BYTES)] * 2, stalled, timeout=1)
        publisher.publish(b"next", harness.queue)
    finally:
        harness.broker.ctl("eval", f"sys:resume({process}).")
        harness.broker.delete(stalled)

    assert [body for _, body in harness.fetch(harness.queue)] == [b"next"]


@pytest.mark.slow
def test_concurrent_calls_need_little_memory_beyond_their_bodies(publisher: Publisher) -> None:
    body = bytes(MB)

    async def publish_all() -> None:
        calls = [publisher.publish_async(body, "nowhere", mandatory=False) for _ in range(60)]
        await asyncio.gather(*calls)

    tracemalloc.start()
    try:
        asyncio.run(publish_all())
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert peak < 10 * MB


@pytest.mark.slow
@pytest.mark.parametrize(("count", "size"), [(60, MB), (10, 6 * MB), (30_000, 10)])
def test_list_needs_little_memory_beyond_its_bodies(publish_many, count: int, size: int) -> None:
    bodies = [bytes(size)] * count

    tracemalloc.start()
    try:
        publish_many(bodies, "nowhere", mandatory=False, timeout=60)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert peak < 10 * MB
