"""No retry starts after a message's expiration has passed."""

from time import time

import pytest
from pika import BasicProperties

from rabbitmq_workers import App, Message, Publishing, Retry
from rabbitmq_workers.testing import MemoryBroker
from tests.support import program
from tests.support.waiting import wait_until

needs_broker = pytest.mark.needs("broker")


def start(harness, **variables):
    return harness.start("run", handler="scripted:handle", **variables)


def attempts(worker):
    return [line["attempt"] for line in worker.find("started")]


@needs_broker
@pytest.mark.parametrize("is_single_active", [False, True])
def test_message_whose_retry_would_be_late_is_a_dead_letter_until_it_is_redriven(
    harness, is_single_active
):
    harness.declare_delay_queues()
    harness.publish(b"flaky", properties=BasicProperties(expiration="300000"))

    worker = start(harness, backoff=600, single_active_consumer=is_single_active)

    line = worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 20)[0]
    assert line["detail"].startswith("Expired: ")
    assert "ConnectionError: the database restarts" in line["detail"]
    shown = program.run("dead", "show", harness.queue, MQ_URL=harness.broker.url()).stdout
    assert "scripted.py" in shown

    program.run("dead", "redrive", harness.queue, MQ_URL=harness.broker.url())
    worker.until(lambda: attempts(worker) == [1, 1], "the redriven message")
    worker.until(lambda: len(worker.find("failed")) == 2, "its failure")
    assert (worker.stop(), len(worker.find("dead_lettered"))) == (0, 1)


@needs_broker
@pytest.mark.parametrize("has_delay_queues", [True, False])
def test_retry_in_time_runs_however_old_the_timestamp_is(harness, has_delay_queues):
    if has_delay_queues:
        harness.declare_delay_queues()
    harness.publish(b"flaky", properties=BasicProperties(expiration="600000", timestamp=1))

    assert start(harness, backoff=0.05).wait_for("finished", handled=True)


@needs_broker
def test_message_that_expires_at_once_gets_its_first_attempt(harness):
    harness.replace_queue(x_queue_type="classic")
    worker = start(harness)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")

    harness.publish(b"bad", properties=BasicProperties(expiration="0"))

    worker.wait_for("dead_lettered")
    assert attempts(worker) == [1]


@needs_broker
@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_retry_that_has_expired_behind_a_slow_message_does_not_start(harness, pool):
    worker = start(harness, pool=pool, concurrency=1, prefetch=10)
    harness.publish(b"good")
    worker.wait_for("finished")

    harness.publish(b"slow-bad 1", properties=BasicProperties(expiration="3000"))
    harness.publish(b"slow 3")

    assert worker.wait_for("dead_lettered")["detail"].startswith("Expired: ")
    assert len(worker.find("started", body="slow-bad 1")) == 1


@needs_broker
def test_expiration_in_one_queue_does_not_apply_to_the_handler_of_another(harness):
    passed = {"x-expires-at": {"orders": int(time() - 60) * 1000}}
    harness.publish(b"flaky", properties=BasicProperties(headers=passed))

    assert start(harness).wait_for("finished", handled=True)


@needs_broker
def test_dead_letter_that_is_moved_back_by_hand_runs(harness):
    harness.publish(b"bad", properties=BasicProperties(expiration="600000"))
    start(harness)

    wait_until(lambda: harness.dead_letters)
    [(properties, _)] = harness.fetch(harness.dead)
    assert "x-expires-at" not in properties.headers


@pytest.mark.parametrize(
    ("expiration", "after", "calls", "reason"),
    [
        (200, None, 1, "expired"),
        (1000, None, 3, "expired"),
        (2000, None, 4, None),
        (200, 1, 4, None),
        (None, None, 4, None),
    ],
)
def test_memory_broker_counts_the_retry_delays_against_the_expiration(
    expiration, after, calls, reason
):
    app = App()

    @app.consumer("codes", backoff=400)
    def send_code(message: Message) -> None:
        if message.attempt < 4:
            raise Retry(after=after)

    with MemoryBroker(app, raise_errors=False) as broker:
        [result] = broker.deliver("codes", [Publishing("1234", expiration=expiration)]).results

    assert (len(result.attempts), result.reason) == (calls, reason)
