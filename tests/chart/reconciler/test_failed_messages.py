"""What becomes of messages that fail, on a real broker under the chart's definitions."""

import os
import subprocess
import sys
from typing import Any

import pika
import pytest

from tests.chart.support.running import ChartBroker
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker", "rabbitmq-4.3")


@pytest.fixture
def broker(topology_broker: ChartBroker) -> ChartBroker:
    return topology_broker


def fail(broker: ChartBroker, queue: str, times: int) -> None:
    """Receive a queue's message and reject it with requeue, `times` times."""
    with broker.connection("admin", "admin-password") as connection:
        channel = connection.channel()
        for _ in range(times):
            tag, _, _ = receive(channel, queue)
            channel.basic_reject(tag, requeue=True)


def receive(channel: Any, queue: str) -> tuple[int, dict[str, Any], bytes]:
    """Wait for a queue's next message, and return its delivery tag, headers and body."""
    method, properties, body = wait_until(
        lambda: got if (got := channel.basic_get(queue))[0] else None
    )
    return method.delivery_tag, properties.headers or {}, body


def publish(broker: ChartBroker, queue: str, body: bytes) -> None:
    """Publish a message, and wait until the broker has it."""
    with broker.connection("admin", "admin-password") as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("", queue, body, mandatory=True)


def assert_that_a_dead_letter_outlives_its_readers(
    broker: ChartBroker, queue: str = "test", limit: int = 5
) -> None:
    """Fail a message until it is dead-lettered, and check that it survives more redeliveries."""
    publish(broker, queue, b"poison")
    fail(broker, queue, limit + 1)
    dead = f"{queue}.dead"
    for _ in range(3):
        # Closing a connection with an unacknowledged message counts as a failed delivery.
        with broker.connection("admin", "admin-password") as connection:
            assert receive(connection.channel(), dead)[2] == b"poison"
    with broker.connection("admin", "admin-password") as connection:
        channel = connection.channel()
        tag, headers, _ = receive(channel, dead)
        assert headers["x-first-death-reason"] == "delivery_limit"
        channel.basic_ack(tag)


@pytest.mark.parametrize(("queue", "limit"), [("test", 5), ("orders", 3)])
def test_dead_letter_survives_repeated_redelivery(
    broker: ChartBroker, queue: str, limit: int
) -> None:
    assert_that_a_dead_letter_outlives_its_readers(broker, queue, limit)


def test_dead_letter_survives_under_a_higher_priority_policy(
    broker: ChartBroker,
) -> None:
    pattern, definition = r"^test\.dead$", '{"max-length": 1000}'
    broker.ctl("set_policy", "--priority=5000", "--apply-to=queues", "mine", pattern, definition)
    try:
        assert_that_a_dead_letter_outlives_its_readers(broker)
    finally:
        broker.ctl("clear_policy", "mine")


def test_dead_letter_survives_in_a_queue_declared_without_the_argument(
    broker: ChartBroker,
) -> None:
    with broker.connection("admin", "admin-password") as connection:
        channel = connection.channel()
        channel.queue_delete("test.dead")
        channel.queue_declare("test.dead", durable=True, arguments={"x-queue-type": "quorum"})
        channel.queue_bind("test.dead", "test.dead")
    assert_that_a_dead_letter_outlives_its_readers(broker)


def workers_dead(broker: ChartBroker, command: str) -> str:
    """Run `workers dead COMMAND test` as the workers' user, and return its output."""
    environment = {"MQ_URL": broker.url("worker", "worker-password"), "MQ_QUEUE": "test"}
    done = subprocess.run(
        [
            sys.executable,
            "-c",
            "from rabbitmq_workers.cli.main import main; main()",
            "dead",
            command,
            "test",
        ],
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_workers_user_may_redrive_dead_letters(broker: ChartBroker) -> None:
    publish(broker, "test", b"mended")
    fail(broker, "test", 6)
    assert workers_dead(broker, "list")
    assert "mended" in workers_dead(broker, "show")
    assert workers_dead(broker, "redrive") == "moved 1 from test.dead: 1 to test\n"
    with broker.connection("worker", "worker-password") as connection:
        channel = connection.channel()
        tag, _, body = receive(channel, "test")
        channel.basic_ack(tag)
    assert body == b"mended"


def test_delayed_retry_arguments_make_a_message_wait_longer_after_each_failure(
    broker: ChartBroker,
) -> None:
    publish(broker, "orders", b"fails three times")
    fail(broker, "orders", 2)
    with broker.connection("admin", "admin-password") as connection:
        channel = connection.channel()
        first, _, _ = receive(channel, "orders")
        publish(broker, "orders", b"fails once")
        second, _, _ = receive(channel, "orders")
        for tag in (first, second):
            channel.basic_reject(tag, requeue=True)
        retried = [receive(channel, "orders")[2] for _ in range(2)]
        channel.basic_ack(multiple=True)
    assert retried == [b"fails once", b"fails three times"]


def test_expired_message_moves_to_the_dead_letter_queue_of_the_values(broker: ChartBroker) -> None:
    publish(broker, "pause", b"later")
    with broker.connection("worker", "worker-password") as connection:
        channel = connection.channel()
        assert channel.basic_get("test")[0] is None
        tag, headers, body = receive(channel, "test")
        assert (headers["x-first-death-queue"], body) == ("pause", b"later")
        channel.basic_ack(tag)


def test_workers_user_may_park_a_message_and_gets_it_back(broker: ChartBroker) -> None:
    with broker.connection("worker", "worker-password") as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        soon = pika.BasicProperties(expiration="50")
        channel.basic_publish("", "thumbnails.delay.5s", b"later", soon, mandatory=True)
        tag, headers, body = receive(channel, "thumbnails")
        channel.basic_ack(tag)
    assert (headers["x-first-death-reason"], body) == ("expired", b"later")


def test_a_consumers_classic_queue_dead_letters_a_rejected_message(broker: ChartBroker) -> None:
    publish(broker, "thumbnails", b"broken")
    with broker.connection("worker", "worker-password") as connection:
        channel = connection.channel()
        channel.basic_reject(receive(channel, "thumbnails")[0], requeue=False)
        tag, _, body = receive(channel, "thumbnails.dead")
        channel.basic_ack(tag)
    assert body == b"broken"
