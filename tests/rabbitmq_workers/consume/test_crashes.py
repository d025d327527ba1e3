"""Messages that kill the process, or that would fill its memory."""

from contextlib import closing
from functools import partial
from itertools import accumulate
from typing import Any

import pytest
from pika import BasicProperties
from pika.spec import Basic

from rabbitmq_workers import Message
from rabbitmq_workers.cli.dead.report import DeadLetter
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

LIMIT = 5
POISON_DELIVERY_COUNT = 4
KB = 1000
SLEEPER = """
async def app(body: bytes):
    say("started", size=len(body))
    await asyncio.sleep(0.1)
    say("finished", size=len(body))
"""


def handled(*workers: WorkerProcess) -> set[str]:
    return {line["body"] for each in workers for line in each.find("finished", handled=True)}


def peak(worker: WorkerProcess, field: str | None = None) -> int:
    """Return the most handlers that ran at once, or the highest sum of their `field`."""
    signs = {"started": 1, "finished": -1}
    steps = [
        signs[line["event"]] * line.get(field or "", 1)
        for line in worker.lines
        if line["event"] in signs
    ]
    return int(max(accumulate(steps)))


def run_sleeper(shop: AppHarness, bodies: list[bytes]) -> WorkerProcess:
    shop.first.publish(*bodies)
    worker = shop.run(SLEEPER, shop.first.queue, prefetch_bytes=1000 * KB, count=len(bodies))
    assert worker.exit_code() == 0
    assert len(worker.find("finished")) == len(bodies)
    return worker


@pytest.mark.parametrize("handler", ["scripted:handle", "scripted:handle_async"])
def test_poison_message_is_logged_before_the_fifth_crash_and_dead_lettered_alone(
    harness: WorkerHarness, handler: str
) -> None:
    harness.redeclare(delivery_limit=LIMIT)
    good = [f"slow 0.02 {number}" for number in range(20)]
    harness.publish(*map(str.encode, good[:5]))
    harness.publish(b"crash", properties=BasicProperties(message_id="deadly"))
    harness.publish(*map(str.encode, good[5:]))

    workers = [harness.start("run", handler=handler, concurrency=4)]

    def is_done() -> bool:
        if workers[-1].ended:
            workers.append(harness.start("run", handler=handler, concurrency=4))
        return handled(*workers) == set(good) and harness.dead_letters > 0

    wait_until(is_done, within_s=60)

    assert sum(bool(each.find("started", body="crash")) for each in workers) == LIMIT + 1
    lines = workers[POISON_DELIVERY_COUNT].lines
    events = [(line["event"], line.get("id") or line.get("body")) for line in lines]
    assert events.index(("isolating", "deadly")) < events.index(("started", "crash"))

    [(properties, body)] = harness.fetch(harness.dead)
    letter = DeadLetter.from_message(Message(body, headers=properties.headers))
    assert (body, letter.type) == (b"crash", "delivery_limit")
    assert "may crash" in str(letter.message)


def test_suspects_that_reach_a_busy_worker_run_alone_and_then_it_widens_again(
    harness: WorkerHarness,
) -> None:
    harness.redeclare(delivery_limit=LIMIT)
    harness.publish(*[b"slow 0.05 suspect"] * 3)
    with harness.broker.channel() as channel:

        def take_all() -> list[Any]:
            return [wait_until(lambda: channel.basic_get(harness.queue)[0]) for _ in range(3)]

        for _ in range(POISON_DELIVERY_COUNT - 1):
            for method in take_all():
                channel.basic_reject(method.delivery_tag)
        take_all()  # Closing the channel raises each delivery count once more.

        worker = harness.start("run", handler="scripted:handle", concurrency=4)
        harness.publish(b"slow 0.5 busy")
        worker.wait_for("started")

    worker.until(lambda: len(worker.find("finished")) == 4, "the suspects")
    assert (peak(worker), len(worker.find("isolating"))) == (1, 3)

    harness.publish(*[b"slow 0.3"] * 4)
    worker.until(lambda: peak(worker) == 4, "the full concurrency")


def test_three_cut_connections_leave_the_concurrency_as_it_was(shop: AppHarness) -> None:
    source = """
    import threading

    together = threading.Barrier(4)

    def app(message: Message):
        together.wait()
        say("together", cuts=message.headers.get("x-delivery-count", 0))
        time.sleep(1)
    """
    shop.first.redeclare(delivery_limit=LIMIT)
    shop.first.publish(*[b"job"] * 4)

    with closing(FaultProxy(shop.first.broker.amqp_port)) as proxy:
        worker = shop.run(
            source, shop.first.queue, url=proxy.url, concurrency=4, reconnect_wait=0.05
        )
        worker.wait_for("together")
        for cuts in (1, 2, 3):
            proxy.cut()
            worker.until(partial(worker.find, "together", cuts=cuts), "four jobs at once", 20)

    assert not worker.find("isolating")


def test_backlog_of_large_messages_stays_within_the_bytes_and_the_log_says_what_to_lower(
    shop: AppHarness,
) -> None:
    worker = run_sleeper(shop, [b"x" * 50 * KB] * 60)
    assert 10 <= peak(worker) <= 11
    [line] = worker.find("large_messages", prefetch=10)
    assert "lower `prefetch` and `concurrency`" in line["detail"]


def test_large_messages_behind_small_ones_stay_within_the_bytes(shop: AppHarness) -> None:
    worker = run_sleeper(shop, [b"x"] * 20 + [b"x" * 50 * KB] * 60)
    assert peak(worker, "size") <= 1051 * KB
    assert not worker.find("isolating")


def test_one_large_message_does_not_slow_the_worker_for_good(shop: AppHarness) -> None:
    assert peak(run_sleeper(shop, [b"x" * 2000 * KB] + [b"x"] * 300)) >= 50


@pytest.mark.parametrize("settings", [{"idle_exit": 1}, {"count": 1}], ids=["direct", "backlog"])
def test_consumer_that_widens_its_prefetch_cancels_the_old_subscription_before_any_ack(
    harness: WorkerHarness, settings: dict[str, int]
) -> None:
    """After an ack, the old subscription would get a message, which the cancel would requeue."""
    harness.publish(b"first")
    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        proxy.from_broker.bytes_per_second = 2000  # The handler ends before the broker replies.
        proxy.to_broker.record = sent = bytearray()
        assert harness.start("run", url=proxy.url, **settings).exit_code() == 0

    cancel, ack = (sent.index(method.INDEX.to_bytes(4)) for method in (Basic.Cancel, Basic.Ack))
    assert cancel < ack


def test_process_killed_by_a_signal_without_a_name_is_replaced(shop: AppHarness) -> None:
    source = """
    app = App()

    @app.consumer(FIRST, pool="processes", concurrency=1, retries=0)
    def handle(body: str):
        if body == "die":
            os.kill(os.getpid(), 36)
        say("good")
    """
    shop.first.publish(b"die", b"good")
    worker = shop.run(source)
    worker.until(lambda: worker.find("good") or len(worker.find("failed")) > 1, "the end")

    [failed] = worker.find("failed")
    assert failed["detail"] == "ProcessCrashError: The handler's process ended with signal 36."
