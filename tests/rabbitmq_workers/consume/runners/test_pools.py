"""What holds in every pool: contexts, background tasks and users' metrics. On a real broker."""

import re

import pytest

from tests.rabbitmq_workers.consume.conftest import AppHarness, events

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

COUNTING = """
    from contextvars import ContextVar
    from prometheus_client import Counter, Gauge, Histogram

    user = ContextVar("user", default=None)
    orders = Counter("shop_orders", "Orders")
    sizes = Histogram("shop_size", "Sizes")
    last = Gauge("shop_last", "The last order")

    def lifespan():
        yield
        say("closed")

    app = App(lifespan=lifespan)

    @app.consumer(FIRST, concurrency=1)
    {prefix}def handle(body: str) -> None:
        previous = user.get()
        user.set(body)
        orders.inc()
        sizes.observe(2)
        last.set(int(body))
        say("got", body=body, previous=previous, pid=os.getpid())
"""


@pytest.mark.parametrize(
    ("pool", "prefix"), [("threads", ""), ("threads", "async "), ("processes", "")]
)
def test_each_message_has_its_own_context_and_users_metrics_are_served(
    shop: AppHarness, pool: str, prefix: str
) -> None:
    shop.first.publish(b"1", b"2")
    worker = shop.run(COUNTING.format(prefix=prefix), pool=pool)
    worker.wait_for("got", body="2")

    assert [line["previous"] for line in worker.find("got")] == [None, None]
    assert worker.metric("orders_total", of="shop") == 2
    assert worker.metric("size_sum", of="shop") == 4
    labels = {"process": f"{shop.first.queue}-0"} if pool == "processes" else {}
    assert worker.metric("last", of="shop", **labels) == 2
    assert worker.ask("/metrics")[1].count("# TYPE shop_orders_total") == 1
    assert not re.search(r"workers_\w+_created", worker.ask("/metrics")[1])


def test_process_without_a_limit_handles_every_message(shop: AppHarness) -> None:
    shop.first.publish(b"1", b"2")
    worker = shop.run(COUNTING.format(prefix=""), pool="processes")
    worker.wait_for("got", body="2")

    first, second = (line["pid"] for line in worker.find("got"))
    assert first == second


def test_recycled_process_closes_its_lifespan_and_keeps_its_counts(shop: AppHarness) -> None:
    shop.first.publish(b"1", b"2", b"3")
    worker = shop.run(COUNTING.format(prefix=""), pool="processes", max_messages_per_process=2)
    worker.wait_for("got", body="3")

    first, second, third = (line["pid"] for line in worker.find("got"))
    assert first == second != third
    assert events(worker, "got", "closed", "failed") == ["got", "got", "closed", "got"]
    assert worker.metric("orders_total", of="shop") == 3


def test_recycling_without_processes_is_a_warning(shop: AppHarness) -> None:
    worker = shop.run(COUNTING.format(prefix=""), max_messages_per_process=2)
    assert 'without pool="processes"' in worker.wait_for("setting_unused")["detail"]


BACKGROUND = """
    flushing, tasks = set(), set()

    async def lifespan():
        global stopping
        stopping = asyncio.Event()
        yield
        stopping.set()
        await asyncio.gather(*flushing)

    async def flush():
        await stopping.wait()
        say("flushed")

    async def poll():
        try:
            say("polling")
            await asyncio.sleep(600)
        finally:
            await asyncio.sleep(0.05)
            say("cleaned up")

    app = App(lifespan=lifespan)

    @app.consumer(FIRST)
    async def handle(body: str) -> None:
        flushing.add(asyncio.create_task(flush()))
        tasks.add(asyncio.create_task(poll()))
"""


@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_sigterm_cancels_and_awaits_the_tasks_that_the_lifespan_leaves(
    shop: AppHarness, pool: str
) -> None:
    shop.first.publish(b"one")
    worker = shop.run(BACKGROUND, pool=pool)
    worker.wait_for("polling")

    assert worker.stop() == 0
    assert events(worker, "flushed", "cleaned up", "ended") == ["flushed", "cleaned up", "ended"]
