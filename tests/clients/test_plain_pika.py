"""The programs of apps/examples/plain-pika do what its README says, on the chart's broker."""

import re
import sys
from collections.abc import Iterator
from contextlib import closing
from subprocess import Popen

import pytest
import yaml

from devcluster import REPOSITORY
from tests.clients.workers import TIMEOUT_SECONDS, Workers
from tests.support.fault_proxy import FaultProxy
from tests.support.guide import read_files
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "rabbitmq-4.3")]

EXAMPLE = REPOSITORY / "apps/examples/plain-pika"
NO_RETRY_DELAY = {"arguments": {"x-delayed-retry-type": "disabled"}}
WORK = "(confirmed|handled) order"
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


@pytest.fixture
def proxy(workers: Workers) -> Iterator[FaultProxy]:
    """Provide a proxy in front of an installed broker."""
    workers.install()
    with closing(FaultProxy(workers.deployment.broker.amqp_port)) as proxy:
        yield proxy


def command(role: str) -> list[str]:
    return [sys.executable, "-u", str(EXAMPLE / f"{role}.py")]


def start(workers: Workers, role: str) -> Popen[bytes]:
    return workers.start(role, command(role))


def start_behind(
    proxy: FaultProxy, workers: Workers, program: list[str], query: str = ""
) -> Popen[bytes]:
    url = f"amqp://app:{workers.deployment.broker.password('app')}@127.0.0.1:{proxy.port}{query}"
    return workers.start_with({"MQ_URL": url, "MQ_QUEUE": "hello"}, program)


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
    workers.wait_for_output("NO_ROUTE")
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


def with_function(role: str, name: str, expression: str) -> list[str]:
    """Return the command of a program with one of its functions replaced, as a reader would."""
    source = f"""
import json, os, sys, time
sys.path.insert(0, sys.argv[1])
import {role}
{role}.{name} = {expression}
{role}.main()
"""
    return [sys.executable, "-u", "-c", source, str(EXAMPLE)]


def start_with_function(workers: Workers, role: str, name: str, expression: str) -> Popen[bytes]:
    return workers.start(role, with_function(role, name, expression))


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


@pytest.mark.parametrize("role", ["producer", "consumer"])
def test_program_survives_a_cut_during_its_login(
    workers: Workers, proxy: FaultProxy, role: str
) -> None:
    publish(workers, b'{"id": 1}')
    proxy.to_broker.cut_after = 20  # After the protocol's header, and before the password.

    program = start_behind(proxy, workers, command(role))
    workers.wait_for_output("ProbableAuthenticationError")
    proxy.to_broker.cut_after = None

    wait_until(lambda: re.search(WORK, workers.output) or program.poll() is not None)
    assert stop(program) == 0


@pytest.mark.parametrize("role", ["producer", "consumer"])
def test_program_starts_and_stops_without_a_warning(workers: Workers, role: str) -> None:
    workers.install()
    publish(workers, b'{"id": 1}')

    program = start(workers, role)
    wait_until(lambda: re.search(WORK, workers.output))

    assert stop(program) == 0
    assert all(re.match(WORK, line) for line in workers.output.splitlines())


def test_consumer_keeps_its_connection_during_slow_work(
    workers: Workers, proxy: FaultProxy
) -> None:
    publish(workers, b'{"id": 1}', b'{"id": 2}')
    handle = "lambda order: (time.sleep(8 if order['id'] == 1 else 0), print('done', order['id']))"

    start_behind(proxy, workers, with_function("consumer", "handle", handle), "?heartbeat=2")

    wait_until(lambda: "done 2" in workers.output or "reconnecting" in workers.output, 60)
    assert workers.output == "done 1\ndone 2\n"


def test_consumer_that_loses_its_connection_skips_the_prefetched_orders(
    workers: Workers, proxy: FaultProxy
) -> None:
    publish(workers, b'{"id": 1}', b'{"id": 2}')
    handle = "lambda order: (print('began', order['id']), time.sleep(3))"
    start_behind(proxy, workers, with_function("consumer", "handle", handle))
    workers.wait_for_output("began 1")

    proxy.down()

    workers.wait_for_output("reconnecting")
    assert "began 2" not in workers.output


def test_producer_sends_an_order_again_whose_confirm_was_lost(
    workers: Workers, proxy: FaultProxy
) -> None:
    source = "lambda ids=iter(range(7, 99)): {'id': next(ids)} if os.path.exists('go') else print()"
    proxy.to_broker.record = sent = bytearray()
    start_behind(proxy, workers, with_function("producer", "next_order", source))
    wait_until(lambda: workers.output)  # The source prints a line when it has no order.

    with proxy.black_hole(proxy.from_broker):
        (workers.folder / "go").touch()
        wait_until(lambda: b'{"id": 7}' in sent)
        proxy.cut()

    workers.wait_for_output("confirmed order 7")
    assert sent.count(b'{"id": 7}') == 2


def test_consumer_crashes_when_its_queue_is_deleted(workers: Workers) -> None:
    workers.install()
    publish(workers, b'{"id": 1}')
    consumer = start(workers, "consumer")
    workers.wait_for_output("handled")

    workers.deployment.send("DELETE", "queues", "/", "hello")

    assert consumer.wait(TIMEOUT_SECONDS) == 1
    assert "NOT_FOUND" in workers.output


@pytest.mark.parametrize("role", ["producer", "consumer"])
def test_program_without_access_to_the_queue_crashes(workers: Workers, role: str) -> None:
    workers.install()
    nothing = {"configure": "^$", "write": "^$", "read": "^$"}
    workers.deployment.send("PUT", "permissions", "/", "app", **nothing)

    assert start(workers, role).wait(TIMEOUT_SECONDS) == 1

    assert "ACCESS_REFUSED" in workers.output


@pytest.mark.parametrize("role", ["producer", "consumer"])
def test_program_tries_again_if_the_virtual_host_is_refused(
    workers: Workers, proxy: FaultProxy, role: str
) -> None:
    start_behind(proxy, workers, command(role), "/missing")

    workers.wait_for_output("reconnecting", "NOT_ALLOWED", times=2)


def test_producer_repeats_an_order_that_a_full_queue_refuses(workers: Workers) -> None:
    limit = {"x-max-length": 1, "x-overflow": "reject-publish"}
    workers.install(queues={"hello": {"type": "classic", "arguments": limit}})
    publish(workers, b"first")

    start_with_function(workers, "producer", "next_order", "lambda: {'id': 7}")
    workers.wait_for_output("Basic.Nack")
    assert "confirmed" not in workers.output

    workers.take("hello")
    workers.wait_for_output("confirmed order 7")
