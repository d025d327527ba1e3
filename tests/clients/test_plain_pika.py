"""The programs of apps/examples/plain-pika do what its README says, on the chart's broker."""

from __future__ import annotations

import re
import sys
from subprocess import Popen

import pytest
import yaml

from devcluster import REPOSITORY
from tests.clients.workers import TIMEOUT_SECONDS, Workers
from tests.support.guide import read_files
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "rabbitmq-4.3")]

EXAMPLE = REPOSITORY / "apps/examples/plain-pika"
NO_RETRY_DELAY = {"arguments": {"x-delayed-retry-type": "disabled"}}
# The consumer, with work that is interrupted by a signal.
INTERRUPTED_CONSUMER = """\
import signal, sys
sys.path.insert(0, sys.argv[1])
import consumer

def handle(order):
    signal.raise_signal(signal.Signals[sys.argv[2]])
    print("handled order", order["id"])

consumer.handle = handle
consumer.main()
"""


def command(role: str) -> list[str]:
    return [sys.executable, "-u", str(EXAMPLE / f"{role}.py")]


def start(workers: Workers, role: str) -> Popen[bytes]:
    return workers.start(role, command(role))


def stop(program: Popen[bytes]) -> int:
    program.terminate()
    return program.wait(TIMEOUT_SECONDS)


def orders(workers: Workers, verb: str) -> set[str]:
    """Return the ids of the producer's orders that were "confirmed", or "handled"."""
    return set(re.findall(rf"{verb} order ([\w-]{{36}})", workers.output))


def publish(workers: Workers, *bodies: bytes) -> None:
    broker = workers.deployment.broker
    with broker.connection("app", broker.password("app")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for body in bodies:
            channel.basic_publish("", "hello", body)


def test_values_are_those_that_the_guide_to_custom_images_installs() -> None:
    on_the_page = read_files("getting-started/own-images.md")["own.yaml"]
    assert yaml.safe_load((EXAMPLE / "values.yaml").read_text()) == yaml.safe_load(on_the_page)


def test_programs_outlive_a_killed_broker_and_lose_no_confirmed_order(workers: Workers) -> None:
    workers.install()
    producer, consumer = start(workers, "producer"), start(workers, "consumer")
    workers.wait_for_output("handled")

    workers.deployment.broker.kill()
    workers.deployment.broker.start()
    workers.wait_for_output("confirmed", times=len(orders(workers, "confirmed")) + 3)

    assert stop(producer) == 0
    wait_until(lambda: orders(workers, "handled") == orders(workers, "confirmed"))
    assert stop(consumer) == 0


def test_producer_without_a_queue_confirms_nothing_until_it_is_back(workers: Workers) -> None:
    workers.install()
    workers.deployment.send("DELETE", "queues", "/", "hello")

    start(workers, "producer")
    workers.wait_for_output("UnroutableError")
    assert not orders(workers, "confirmed")

    workers.reconcile()
    workers.wait_for_output("confirmed")


@pytest.mark.extended
def test_producer_reports_a_blocked_broker_and_carries_on_afterwards(workers: Workers) -> None:
    workers.install()
    broker = workers.deployment.broker

    broker.ctl("set_disk_free_limit", "900000GB")
    try:
        start(workers, "producer")
        workers.wait_for_output("ConnectionBlockedTimeout")
        before = len(orders(workers, "confirmed"))
    finally:
        broker.ctl("set_disk_free_limit", "50MB")

    workers.wait_for_output("confirmed", times=before + 1)


def test_consumer_without_a_queue_crashes(workers: Workers) -> None:
    workers.install()
    workers.deployment.send("DELETE", "queues", "/", "hello")

    assert start(workers, "consumer").wait(TIMEOUT_SECONDS) == 1

    assert "NOT_FOUND" in workers.output


def test_consumer_retries_failed_work_but_not_invalid_json(workers: Workers) -> None:
    workers.install(queues={"hello": {"deliveryLimit": 2, **NO_RETRY_DELAY}})
    publish(workers, b"not JSON", b"{}", b'{"id": 1}')

    start(workers, "consumer")

    workers.wait_for_output("handled order 1")
    assert {workers.take("hello.dead")["payload"] for _ in range(2)} == {"not JSON", "{}"}
    assert workers.output.count("invalid JSON") == 1
    assert workers.output.count("KeyError") == 3


def test_consumer_survives_json_that_nests_too_deeply(workers: Workers) -> None:
    workers.install()
    publish(workers, b"[" * 200_000, b'{"id": 1}')

    consumer = start(workers, "consumer")

    wait_until(lambda: "handled order 1" in workers.output or consumer.poll() is not None)
    assert stop(consumer) == 0
    assert workers.output.count("invalid JSON") == 1


def start_with_function(workers: Workers, role: str, name: str, expression: str) -> Popen[bytes]:
    """Start a program after replacing one of its functions, as a reader would."""
    source = f"""
import json, sys
sys.path.insert(0, sys.argv[1])
import {role}
{role}.{name} = {expression}
{role}.main()
"""
    return workers.start(role, [sys.executable, "-u", "-c", source, str(EXAMPLE)])


def test_consumer_retries_work_that_meets_invalid_json_of_its_own(workers: Workers) -> None:
    workers.install(queues={"hello": {"deliveryLimit": 2, **NO_RETRY_DELAY}})
    publish(workers, b'{"id": 1}')

    start_with_function(workers, "consumer", "handle", "lambda order: json.loads('<html>')")

    workers.take("hello.dead")
    assert workers.output.count("json.decoder.JSONDecodeError") == 3


def test_producer_sends_an_unconfirmed_order_again_after_it_reconnects(workers: Workers) -> None:
    workers.install()
    workers.deployment.send("DELETE", "queues", "/", "hello")
    source = "lambda ids=iter(range(1, 1000)): {'id': next(ids)}"

    start_with_function(workers, "producer", "next_order", source)
    workers.wait_for_output("reconnecting")
    workers.reconcile()

    assert workers.take("hello")["payload"] == '{"id": 1}'


def test_producer_waits_for_a_source_without_orders_and_accepts_a_number_as_id(
    workers: Workers,
) -> None:
    workers.install()
    source = "lambda orders=iter([None, {'id': 7}]): next(orders, None)"

    producer = start_with_function(workers, "producer", "next_order", source)

    wait_until(lambda: "confirmed order 7" in workers.output or producer.poll() is not None)
    assert stop(producer) == 0


@pytest.mark.parametrize(("signal", "code", "left"), [("SIGTERM", 0, 2), ("SIGKILL", -9, 3)])
def test_consumer_that_is_stopped_at_work_leaves_only_unfinished_orders_in_the_queue(
    workers: Workers, signal: str, code: int, left: int
) -> None:
    workers.install(queues={"hello": NO_RETRY_DELAY})
    publish(workers, b'{"id": 1}', b'{"id": 2}', b'{"id": 3}')

    program = [sys.executable, "-c", INTERRUPTED_CONSUMER, str(EXAMPLE), signal]
    assert workers.start("consumer", program).wait(TIMEOUT_SECONDS) == code

    assert workers.output.count("handled") == 3 - left
    wait_until(lambda: workers.deployment.depth("hello") == left)


@pytest.mark.parametrize("role", ["producer", "consumer"])
def test_program_with_a_wrong_password_exits_and_hides_it(workers: Workers, role: str) -> None:
    variables = {"MQ_URL": workers.deployment.broker.url("app", "hunter2"), "MQ_QUEUE": "hello"}

    assert workers.start_with(variables, command(role)).wait(TIMEOUT_SECONDS) == 1

    assert "ACCESS_REFUSED" in workers.output
    assert "hunter2" not in workers.output
