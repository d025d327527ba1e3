"""Jobs that outlast a shutdown go to the next worker, and don't become dead letters."""

import signal
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

LIMIT = 5
ROLLOUTS = LIMIT + 1
APP = """
    import pathlib

    app = App()
    go_on = pathlib.Path(__file__).with_name("go-on")

    @app.consumer(FIRST)
    def export(body: str, message: Message):
        say("started", body=body, attempt=message.attempt)
        while body != "short" and not go_on.exists():
            if body == "polling" and rabbitmq_workers.is_shutting_down():
                raise InterruptedError
            time.sleep(0.01)
        if body == "bad":
            raise rabbitmq_workers.Reject("too late")
        say("finished", body=body)
"""


def roll_out(shop: AppHarness, times: int, **variables: Any) -> list[WorkerProcess]:
    """Replace the worker during its job, as Kubernetes does: the next one is ready first."""
    workers = [shop.run(APP, **variables)]
    for _ in range(times):
        old = workers[-1]
        old.until(lambda old=old: set(started(old)) - {"short"}, "the long job", 20)

        workers.append(shop.run(APP, **variables))
        wait_until(lambda: workers[-1].ask("/readyz")[0] == 200)
        old.stop()

    (shop.folder / "go-on").touch()
    return workers


def started(worker: WorkerProcess) -> list[str]:
    return [line["body"] for line in worker.find("started")]


@pytest.mark.slow
def test_long_job_finishes_after_six_rollouts_within_the_same_attempt(shop: AppHarness) -> None:
    shop.first.redeclare(delivery_limit=LIMIT)
    shop.first.publish(b"long", properties=BasicProperties(headers={"x-retries": 1}))

    last = roll_out(shop, ROLLOUTS, shutdown_timeout=2)[-1]

    last.until(lambda: last.find("finished") or shop.first.dead_letters, "the job's end")
    assert shop.first.dead_letters == 0
    assert last.find("started", attempt=2)


@pytest.mark.needs("rabbitmq-4.3")
@pytest.mark.parametrize("body", ["long", "polling"])
@pytest.mark.slow
def test_single_active_queue_keeps_its_order_until_rollouts_would_make_a_dead_letter(
    shop: AppHarness, body: str
) -> None:
    shop.first.replace_queue(
        x_queue_type="quorum", x_single_active_consumer=True, x_delivery_limit=LIMIT
    )
    shop.first.publish(body.encode(), b"short")

    workers = roll_out(shop, ROLLOUTS, shutdown_timeout=1, single_active_consumer=True)

    wait_until(lambda: workers[-1].find("finished", body=body) or shop.first.dead_letters)
    assert shop.first.dead_letters == 0
    assert [started(worker) for worker in workers[:LIMIT]] == [[body]] * LIMIT


@pytest.mark.parametrize("pool", ["threads", "processes"])
@pytest.mark.slow
def test_handlers_that_end_after_their_messages_were_copied_do_not_settle_them_again(
    shop: AppHarness, pool: str
) -> None:
    shop.first.publish(b"long", b"bad")
    worker = shop.run(APP, shutdown_timeout=4, concurrency=2, pool=pool)
    worker.until(lambda: len(started(worker)) == 2, "both jobs")

    worker.signal(signal.SIGTERM)
    wait_until(lambda: shop.first.broker.depth(shop.first.queue) == 2, every_s=0.02)
    (shop.folder / "go-on").touch()

    assert worker.exit_code() in (Exit.DRAINED, Exit.UNDRAINED)
    assert not worker.find("disconnected")
    assert shop.first.dead_letters == 0
    copies = [properties.headers or {} for properties, _ in shop.first.fetch(shop.first.queue)]
    assert [headers.get("x-republished") for headers in copies] == [True, True]


def test_running_message_is_requeued_if_the_full_queue_refuses_its_copy(shop: AppHarness) -> None:
    shop.first.replace_queue(x_queue_type="classic", x_max_length=1, x_overflow="reject-publish")
    shop.first.publish(b"long")
    worker = shop.run(APP, shutdown_timeout=2, prefetch=1)
    worker.wait_for("started")
    shop.first.publish(b"short")

    assert worker.stop() == Exit.UNDRAINED
    assert [body for _, body in shop.first.fetch(shop.first.queue)] == [b"long", b"short"]
