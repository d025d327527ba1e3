"""A queue that a team's own program declared loses no failed message, or the worker refuses it."""

import copy
import json
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from uuid import uuid4

import pytest
from pika import BasicProperties

from rabbitmq_workers.consume.definitions import failure_definitions
from rabbitmq_workers.runtime.shutdown import Exit
from tests.support import program
from tests.support.broker import OldBroker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.own_queue import companions, follow, handled, policy, start, start_as_told
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

SHOP = """\
from rabbitmq_workers import App, Reject

app = App()

@app.consumer({queue!r})
def book(order: bytes) -> None:
    raise Reject("no such shop")
"""


@pytest.fixture
def own(broker) -> Iterator[WorkerHarness]:
    """Provide a queue's name, and nothing on the broker."""
    harness = WorkerHarness(broker)
    yield harness
    harness.end()
    broker.delete(f"{harness.queue}.failed")


@pytest.fixture(scope="module")
def old_broker():
    with OldBroker() as broker:
        yield broker


@pytest.fixture(params=["broker", pytest.param("old_broker", marks=pytest.mark.slow)])
def either(request) -> Iterator[WorkerHarness]:
    """Like `own`, on the newest RabbitMQ and on 3.13."""
    harness = WorkerHarness(request.getfixturevalue(request.param))
    yield harness
    harness.end()
    harness.broker.delete(f"{harness.queue}.failed")


def declare(harness, **arguments):
    harness.broker.declare(harness.queue, **{"x_queue_type": "quorum", **arguments})


def declare_with_route(harness, **arguments):
    """Declare the queue with a route to QUEUE.failed, and return that name."""
    failed = f"{harness.queue}.failed"
    harness.broker.declare(failed)
    declare(harness, x_dead_letter_exchange="", x_dead_letter_routing_key=failed, **arguments)
    return failed


def protect(harness):
    """Import what a refusal's command would, without the seconds that rabbitmqctl takes."""
    version = tuple(map(int, harness.broker.version.split(".")[:2]))
    load(harness, failure_definitions([harness.queue], "/", version))


def load(harness, definitions):
    assert harness.broker.ask("/api/definitions", "POST", definitions)[0] in (200, 201, 204)


def policy_of(harness, queue):
    """Return the name of the policy that applies to a queue, and its settings."""
    _, found = harness.broker.ask("/api/queues/%2F?disable_stats=true")
    [entry] = (each for each in json.loads(found) if each["name"] == queue)
    _, applied = harness.broker.ask(f"/api/policies/%2F/{entry['policy']}")
    return entry["policy"], json.loads(applied)["definition"]


def bodies(harness, queue):
    return [body for _, body in harness.fetch(queue)]


def refusal(worker):
    worker.until(lambda: worker.ended or worker.find("started"), "its end")
    assert not worker.find("started")
    assert worker.exit_code() == Exit.REFUSED
    return worker.find("refused")[0]["detail"]


@contextmanager
def user(harness, configure="^$", write=".*", read=".*"):
    """Yield the URL of a user with these permissions."""
    broker, name = harness.broker, f"user-{harness.queue}"
    broker.add_user(name, "secret")
    rights = {"configure": configure, "write": write, "read": read}
    assert broker.ask(f"/api/permissions/%2F/{name}", "PUT", rights)[0] == 204
    yield broker.url(name, "secret")
    broker.delete_user(name)


def declare_with_loop(harness, milliseconds=200):
    """Declare the queue with the usual retry loop of a pika program."""
    wait = f"{harness.queue}.failed"
    back = {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": harness.queue}
    harness.broker.declare(wait, x_message_ttl=milliseconds, **back)
    declare(harness, x_dead_letter_exchange="", x_dead_letter_routing_key=wait)


def run_until_dead_letter(harness, **variables):
    """Restart the worker after each crash, and return the workers."""
    workers = []
    while not workers or workers[-1].ended:
        worker = start(harness, **variables)
        workers.append(worker)
        worker.until(
            lambda worker=worker: worker.ended or worker.find("dead_lettered"), "its end", 30
        )
    return workers


def fail_deliveries(harness, times):
    """Raise the delivery count of the queue's first message."""
    with harness.broker.channel() as channel:
        for tag in range(1, times + 1):
            wait_until(lambda: channel.basic_get(harness.queue)[0])
            channel.basic_reject(tag, requeue=True)


def cut(proxy, worker):
    """Cut the worker's connections, and wait for its next subscription."""
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")
    before = len(worker.find("connected"))
    proxy.cut()
    worker.until(lambda: len(worker.find("connected")) > before, "a new session")
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "a new subscription")


@pytest.mark.parametrize("kind", ["quorum", "classic"])
def test_worker_declares_nothing_and_runs_after_the_command_that_it_prints(either, kind):
    declare(either, x_queue_type=kind)
    either.publish(b"reject", b"bad", b"good")

    with policy(either, max_length=100):
        detail = refusal(start(either))
        assert companions(either) == []

        follow(either, detail)
        assert policy_of(either, either.queue) == (either.queue, {"max-length": 100})

    worker = start(either, backoff=0.05)
    wait_until(lambda: either.dead_letters == 2)
    assert handled(worker) == ["good"]
    assert not worker.find("no_delay_queues")


@pytest.mark.slow
def test_printed_command_works_for_odd_names(broker):
    shop = copy.copy(broker)
    shop.vhost = "shop-eu"
    broker.add_vhost(shop.vhost)
    odd = WorkerHarness(shop, queue="-it's $HOME (eu)")
    declare(odd)
    odd.publish(b"reject")

    start_as_told(odd).wait_for("dead_lettered")

    odd.end()
    broker.delete_vhost(shop.vhost)


def test_queue_whose_name_is_too_long_gets_no_command(broker):
    long = WorkerHarness(broker, queue="q" * 250)
    declare(long)

    worker = start(long)
    detail = refusal(worker)

    worker.end()
    broker.delete(long.queue)
    assert "shorter name" in detail
    assert "workers definitions" not in detail


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pattern", "definition"),
    [(".*", {"expires": 3000}), ("^{}", {"message_ttl": 2000}), ("^{}", {"max_length": 3})],
    ids=["expires", "TTL", "max-length"],
)
def test_users_broad_policy_drops_no_failed_message(broker, pattern, definition):
    shop = copy.copy(broker)
    shop.vhost = uuid4().hex  # A policy for everything must not reach the other tests' queues.
    broker.add_vhost(shop.vhost)
    own = WorkerHarness(shop)
    declare(own)
    worker = start_as_told(own, backoff=600)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")

    with policy(own, pattern.format(own.queue), **definition):
        for calls, body in enumerate([b"reject", b"bad"] * 5, start=1):
            own.publish(body)
            worker.until(lambda n=calls: len(worker.find("finished")) == n, "a call")
        time.sleep(4)  # Looking at the queues would keep them from expiring.

        assert len(companions(own)) == 5
        assert (own.dead_letters, own.delayed("10m")) == (5, 5)

    own.end()
    broker.delete_vhost(shop.vhost)


@pytest.mark.parametrize("expiration", [None, "600000"], ids=["plain", "with an expiration"])
def test_cut_keeps_the_order_and_the_messages_as_they_were(shop, expiration):
    source = """
    def app(message: Message):
        say("seen", body=message.body.decode(), key=message.routing_key,
            expiration=message.properties.expiration, headers=list(message.headers))
        while not os.path.exists(os.path.join(os.path.dirname(__file__), "gate")):
            time.sleep(0.01)
    """
    own = shop.first
    own.broker.delete(own.queue)
    declare(own, x_delivery_limit=20)
    protect(own)
    sent, key = [str(number) for number in range(40)], f"{own.queue}.placed"
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.topic", key)
        channel.confirm_delivery()
        for body in sent:
            channel.basic_publish("amq.topic", key, body, BasicProperties(expiration=expiration))

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = shop.run(source, own.queue, url=proxy.url, reconnect_wait=0.05, prefetch=4)
        worker.wait_for("seen")
        proxy.down()
        worker.wait_for("disconnected")
        wait_until(lambda: own.broker.depth(own.queue) == len(sent))
        (shop.folder / "gate").touch()
        proxy.up()
        worker.until(lambda: len(worker.find("seen")) > len(sent), "every message", 30)

    again = worker.find("seen")[1:]
    assert [line["body"] for line in again] == sent
    assert {(line["key"], line["expiration"]) for line in again} == {(key, expiration)}
    assert not any("x-original-routing-key" in line["headers"] for line in again)


def test_queue_that_was_replaced_while_the_worker_was_away_is_inspected_again(own):
    declare(own, x_queue_type="classic")
    protect(own)

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05, concurrency=20)
        worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
        proxy.down()
        own.broker.delete(own.queue)
        declare(own, x_delivery_limit=3)
        own.publish(b"hang")
        proxy.up()

        for calls in (1, 2, 3):
            worker.until(lambda n=calls: len(worker.find("started")) == n, f"call {calls}", 20)
            proxy.cut()
        worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 10)

    assert bodies(own, own.dead) == [b"hang"]


def test_copy_that_an_earlier_version_renewed_runs_with_its_first_routing_key(shop):
    source = """
    app = App()

    @app.consumer(FIRST, exchange="amq.topic", routing_key="order.placed")
    def place(message: Message):
        say("placed", key=message.original_routing_key, redelivered=message.redelivered)

    @app.consumer(FIRST, exchange="amq.topic", routing_key="order.cancelled")
    def cancel(message: Message):
        say("cancelled")
    """
    own = shop.first
    own.broker.delete(own.queue)
    declare(own, x_delivery_limit=3)
    route = {"x-original-exchange": "amq.topic", "x-original-routing-key": "order.placed"}
    for count in (1, 3, 20):
        headers = route | {"x-carried-delivery-count": count}
        own.publish(b"order", properties=BasicProperties(headers=headers))

    worker = shop.run(source, idle_exit=1)

    assert worker.exit_code() == 0
    assert len(worker.find("placed", key="order.placed", redelivered=True)) == 3


def test_queues_that_an_earlier_version_declared_are_enough_and_can_be_protected(own):
    declare(own)
    own.declare_delay_queues()
    own.broker.declare(own.dead, x_queue_type="quorum", x_delivery_limit=-1)
    own.publish(b"reject")
    start(own).wait_for("dead_lettered")

    with policy(own, f"^{own.queue}", max_length=3):
        protect(own)
        assert [policy_of(own, name)[0] for name in companions(own)] == companions(own)
    assert own.dead_letters == 1


@pytest.mark.slow
@pytest.mark.parametrize("limit", [{}, {"x_delivery_limit": 10}], ids=["default limit", "10"])
def test_crash_loop_loses_neither_the_waiting_retries_nor_the_crashing_message(own, limit):
    declare(own, **limit)
    protect(own)
    failing = {b"bad %d" % number for number in range(30)}
    own.publish(*failing, b"crash")

    run_until_dead_letter(own, backoff=600)

    wait_until(lambda: own.delayed("10m") >= len(failing))
    assert set(bodies(own, f"{own.queue}.delay.10m")) == failing
    assert bodies(own, own.dead) == [b"crash"]


@pytest.mark.slow
@pytest.mark.parametrize("limit", [2, 3])
def test_crash_loop_loses_nothing_to_a_low_limit_that_the_worker_can_see(either, limit):
    declare(either, x_delivery_limit=limit)
    protect(either)
    good = {f"slow 0.01 {number}" for number in range(13)}
    either.publish(b"good", b"crash", *map(str.encode, good))

    workers = run_until_dead_letter(either)

    dead = set()

    def has_every_message():
        dead.update(body.decode() for body in bodies(either, either.dead))
        return good | {"crash"} <= dead.union(*map(handled, workers))

    wait_until(has_every_message)


@pytest.mark.parametrize(("limit", "is_warned"), [(0, True), (1, True), (2, False)])
def test_worker_says_at_its_start_if_it_cannot_get_ahead_of_the_limit(own, limit, is_warned):
    declare(own, x_delivery_limit=limit)
    own.broker.declare(own.dead)

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05)
        cut(proxy, worker)

    assert len(worker.find("unprotected")) == is_warned


@pytest.mark.parametrize("is_ordered", [False, True])
def test_message_near_the_delivery_limit_becomes_a_dead_letter(own, is_ordered):
    declare(own, x_delivery_limit=20)
    own.broker.declare(own.dead)
    own.publish(b"good")
    fail_deliveries(own, 15)

    worker = start(own, single_active_consumer=is_ordered)

    worker.until(lambda: worker.find("dead_lettered") or handled(worker), "its end")
    [(properties, _)] = own.fetch(own.dead)
    assert "delivery limit" in properties.headers["x-exception-message"]


@pytest.mark.parametrize(
    ("arguments", "variables"),
    [
        ({"x_delivery_limit": 50}, {}),
        ({"x_delivery_limit": -1}, {}),
        ({}, {"dead_letters": "broker"}),
    ],
)
def test_message_that_the_broker_would_not_drop_still_runs(own, arguments, variables):
    declare(own, **arguments)
    own.broker.declare(own.dead)
    own.publish(b"good")
    fail_deliveries(own, 16)

    worker = start(own, **variables)

    worker.until(lambda: worker.find("dead_lettered") or handled(worker), "its end")
    assert handled(worker) == ["good"]


@pytest.mark.slow
def test_cuts_lose_no_rejected_message(own):
    declare(own)
    protect(own)
    rejected = {b"reject %d" % number for number in range(20)}
    own.publish(*rejected)

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05)
        worker.wait_for("finished")
        for _ in range(22):
            cut(proxy, worker)

        dead = set()
        wait_until(lambda: dead.update(bodies(own, own.dead)) or dead == rejected)


def test_cuts_lose_no_ordered_retry(own):
    declare(own, x_delivery_limit=4, x_single_active_consumer=True)
    own.broker.declare(own.dead)
    own.publish(b"bad")

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        variables = {"single_active_consumer": True, "backoff": 600, "reconnect_wait": 0.05}
        worker = start(own, url=proxy.url, **variables)
        worker.wait_for("finished")
        for cuts in range(1, 4):
            proxy.cut()
            worker.until(lambda n=cuts: worker.metric("redelivered_total") >= n, "a redelivery")

        worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 10)
    assert bodies(own, own.dead) == [b"bad"]


def test_cuts_lose_no_retry_that_waits_in_the_worker_for_lack_of_delay_queues(own):
    declare(own, x_delivery_limit=4)
    own.broker.declare(own.dead)
    own.publish(b"bad")

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, backoff=600, reconnect_wait=0.05)
        worker.wait_for("no_delay_queues")
        for cuts in range(1, 4):
            proxy.cut()
            worker.until(lambda n=cuts: worker.metric("redelivered_total") >= n, "a redelivery")
        worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 10)

    assert len(worker.find("started")) == 1
    properties, _ = own.fetch(own.dead)[0]
    assert "delivery limit" in properties.headers["x-exception-message"]


@pytest.mark.slow
def test_large_rejected_messages_do_not_stop_the_worker(own):
    declare(own)
    protect(own)
    own.publish(*[b"reject " + b"x" * 1_000_000] * 45, b"good")

    worker = start(own, log_level="warning", count=1)

    worker.until(lambda: worker.ended, "the good message", 60)
    assert own.dead_letters + own.broker.depth(own.queue) >= 45


def test_rejected_message_and_a_cut_do_not_freeze_an_ordered_queue(own):
    declare(own, x_single_active_consumer=True, x_delivery_limit=20)
    protect(own)
    own.publish(b"reject")

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, single_active_consumer=True, reconnect_wait=0.05)
        worker.until(lambda: worker.find("dead_lettered") or worker.find("kept"), "its end")
        proxy.cut()
        own.publish(b"good")
        worker.until(lambda: handled(worker), "the next message", 30)

    assert set(bodies(own, own.dead)) == {b"reject"}


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
@pytest.mark.parametrize(("body", "calls"), [(b"bad", 4), (b"reject", 2)])
def test_retry_loop_of_a_pika_program_ends_in_the_dead_letter_queue(
    either, body, calls, dead_letters
):
    declare_with_loop(either)
    protect(either)
    either.publish(body)

    worker = start(either, retries=2, dead_letters=dead_letters)

    worker.until(
        lambda: len(worker.find("dead_lettered") + worker.find("given_up")) >= 2, "the second round"
    )
    assert bodies(either, either.dead) == [body]
    assert len(worker.find("started")) == calls


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
def test_retry_loop_without_a_dead_letter_queue_pauses_and_names_the_command(own, dead_letters):
    declare_with_loop(own)
    own.declare_delay_queues()
    own.publish(b"reject")

    worker = start(own, dead_letters=dead_letters)

    reason = worker.wait_for("kept")["reason"]
    wait_until(lambda: own.delayed("10m"))
    assert len(worker.find("started")) == 2
    assert own.dead not in companions(own)

    follow(own, reason)
    own.publish(b"reject")
    wait_until(lambda: own.dead_letters)


def test_retry_loop_of_an_auto_delete_queue_pauses(own):
    declare_with_loop(own)
    route = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": f"{own.queue}.failed"}
    own.broker.delete(own.queue)
    with own.broker.channel() as channel:
        channel.queue_declare(own.queue, durable=True, auto_delete=True, arguments=route)
    own.publish(b"reject")

    worker = start(own)

    worker.until(lambda: worker.find("kept") or len(worker.find("started")) > 2, "its end")
    assert (len(worker.find("started")), companions(own)) == (2, [])


def test_retry_loop_ends_in_a_drop_if_dead_letters_are_off(own):
    declare_with_loop(own)
    own.publish(b"reject")
    worker = start(own, dead_letters="off", idle_exit=3)

    worker.until(lambda: worker.ended or len(worker.find("started")) > 2, "its end")
    assert (len(worker.find("started")), own.broker.depth(own.queue), companions(own)) == (2, 0, [])


def test_rejects_of_a_pika_program_count_as_attempts(either):
    declare_with_loop(either, milliseconds=10)
    either.declare_delay_queues()
    either.publish(b"good")
    with either.broker.channel() as channel:
        for tag in (1, 2):
            wait_until(lambda: channel.basic_get(either.queue)[0])
            channel.basic_reject(tag, requeue=False)

    assert start(either).wait_for("started")["attempt"] == 3


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
def test_route_that_is_bound_to_the_queue_itself_ends_in_the_dead_letter_queue(own, dead_letters):
    declare(own, x_dead_letter_exchange="amq.direct")
    protect(own)
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.direct", own.queue)
    own.publish(b"reject")

    start(own, dead_letters=dead_letters)

    wait_until(lambda: own.dead_letters)
    assert bodies(own, own.dead) == [b"reject"]


def test_queue_with_a_route_needs_delay_queues_and_keeps_its_route(either):
    failed = declare_with_route(either)
    either.publish(b"bad")

    detail = refusal(start(either))
    assert "nowhere to wait" in detail
    follow(either, detail)

    workers = [start(either, retries=3, backoff=0.05) for _ in range(3)]
    wait_until(lambda: either.broker.depth(failed))
    assert sum(len(worker.find("started")) for worker in workers) == 4
    assert either.dead_letters == 0


def test_route_of_a_policy_is_kept_after_the_command_for_delay_queues(own):
    failed = f"{own.queue}.failed"
    own.broker.declare(failed)
    declare(own)

    with policy(own, dead_letter_exchange="", dead_letter_routing_key=failed):
        own.publish(b"bad")
        worker = start(own, dead_letters="broker", backoff=0.05)
        advice = worker.wait_for("no_delay_queues")["detail"]
        wait_until(lambda: own.broker.depth(failed) == 1)

        follow(own, advice)
        own.publish(b"bad")
        wait_until(lambda: own.broker.depth(failed) == 2)

    assert own.dead_letters == 0


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
def test_dead_letter_queue_of_the_chart_or_an_app_comes_before_the_route(own, dead_letters):
    declare_with_route(own)
    own.broker.declare(own.dead)
    with own.broker.channel() as channel:
        channel.exchange_declare(own.dead, "fanout")
    own.publish(b"reject")

    start(own, dead_letters=dead_letters).wait_for("dead_lettered")

    assert own.dead_letters == 1


def test_routing_key_that_names_the_dead_letter_queue_comes_before_the_route(own):
    declare_with_route(own)
    protect(own)
    own.publish(b"reject")

    start(own, dead_letter_routing_key=own.dead).wait_for("dead_lettered")

    assert own.dead_letters == 1


def test_dead_letter_that_is_moved_back_takes_the_route_of_its_first_exchange_again(own):
    failed = f"{own.queue}.failed"
    own.broker.declare(failed)
    declare(own, x_dead_letter_exchange="amq.direct", x_dead_letter_routing_key=failed)
    protect(own)
    with own.broker.channel() as channel:
        channel.confirm_delivery()
        for queue in (own.queue, failed):
            channel.queue_bind(queue, "amq.direct", queue)
        channel.basic_publish("amq.direct", own.queue, b"reject")
        worker = start(own)
        wait_until(lambda: own.broker.depth(failed))

        _, properties, body = channel.basic_get(failed, auto_ack=True)
        channel.basic_publish("", own.queue, body, properties)

    worker.until(lambda: len(worker.find("dead_lettered")) == 2, "the second dead letter")
    assert (own.broker.depth(failed), own.dead_letters) == (1, 0)


def test_user_who_cannot_see_the_queues_route_is_refused_until_it_is_left_to_the_broker(either):
    failed = declare_with_route(either)
    either.publish(b"reject")

    with user(either) as url:
        detail = refusal(start(either, url=url))
        assert "workers definitions" in detail
        assert "MQ_DEAD_LETTERS=broker" in detail

        start(either, url=url, dead_letters="broker")
        wait_until(lambda: either.broker.depth(failed))
    assert companions(either) == []


def test_user_who_may_not_publish_is_refused_until_it_is_left_to_the_broker(harness):
    harness.publish(b"reject")

    with user(harness, write="^$") as url:
        detail = refusal(start(harness, url=url))
        assert "write permission on the exchange amq.default" in detail
        assert "workers definitions" not in detail

        start(harness, url=url, dead_letters="broker")
        wait_until(lambda: harness.dead_letters)


def test_waiting_worker_runs_once_somebody_has_run_its_command(own):
    declare(own)
    own.publish(b"reject")

    with user(own) as url:
        worker = start(own, url=url, refusal_grace=120, reconnect_wait=0.05)
        follow(own, worker.wait_for("disconnected", reason="refused")["detail"])
        worker.wait_for("dead_lettered")


def test_worker_of_a_release_waits_for_the_reconciler_and_names_no_command(own):
    declare(own)
    own.publish(b"reject")
    worker = start(own, hint_dead_letters="provided", refusal_grace=0.001, reconnect_wait=0.05)

    worker.until(lambda: len(worker.find("disconnected")) > 2 or worker.ended, "three attempts")
    detail = worker.wait_for("disconnected", reason="refused")["detail"]
    assert "reconciler" in detail
    assert "workers definitions" not in detail

    own.broker.declare(own.dead)
    worker.wait_for("dead_lettered")


@pytest.mark.needs("rabbitmq-4.3")
def test_user_who_may_not_see_the_dead_letter_queue_is_told_the_permission(harness):
    with user(harness, read=f"^{harness.queue}$", write=r"^amq\.default$") as url:
        detail = refusal(start(harness, url=url))

    assert f"read permission on {harness.dead!r}" in detail
    assert "workers definitions" not in detail


def test_user_who_may_not_use_the_queues_route_is_told_the_permission(own):
    declare(own, x_dead_letter_exchange="amq.direct")

    with user(own, configure=".*", write=r"^amq\.default$") as url:
        detail = refusal(start(own, url=url))

    assert "write permission on the exchange amq.direct" in detail
    assert "workers definitions" not in detail


def test_missing_target_in_the_settings_is_refused(own):
    declare(own)

    detail = refusal(start(own, dead_letter_routing_key="mistyped"))

    assert "'mistyped'" in detail
    assert "workers definitions" not in detail


@pytest.mark.parametrize("limit", [{}, {"x_delivery_limit": 20}], ids=["no limit", "a limit"])
def test_ordered_queue_keeps_its_order_or_is_refused(either, limit):
    declare(either, x_single_active_consumer=True, **limit)
    protect(either)
    sent = [b"flaky 1", b"good 2", b"good 3", b"good 4", b"good 5"]
    either.publish(*sent)

    worker = start(either, single_active_consumer=True, backoff=0.1)

    if isinstance(either.broker, OldBroker) and not limit:
        assert "x-delivery-limit" in refusal(worker)
    else:
        worker.until(lambda: len(handled(worker)) == len(sent), "every message")
        assert handled(worker) == [body.decode() for body in sent]


def import_app(harness, folder, monkeypatch):
    (folder / "shop.py").write_text(SHOP.format(queue=harness.queue))
    monkeypatch.setenv("PYTHONPATH", str(folder))
    printed = program.run("definitions", "shop:app", "--rabbitmq", harness.broker.version)
    load(harness, json.loads(printed.stdout))


def test_apps_definitions_can_be_imported_after_the_command(either, tmp_path: Path, monkeypatch):
    declare(either)
    protect(either)
    import_app(either, tmp_path, monkeypatch)
    either.publish(b"order")

    # The policy's delivery limit keeps the order, although the worker can't see the policy.
    with user(either) as url:
        worker = start(either, handler="shop:app", single_active_consumer=True, url=url)
        worker.wait_for("dead_lettered")
    assert bodies(either, either.dead) == [b"order"]


def test_apps_definitions_protect_failed_messages_and_leave_the_users_policy(
    either, tmp_path: Path, monkeypatch
):
    with policy(either, f"^{either.queue}", message_ttl=60_000):  # It has the queue's name.
        import_app(either, tmp_path, monkeypatch)

        assert policy_of(either, either.queue) == (either.queue, {"message-ttl": 60_000})
        assert len(companions(either)) == 5
        assert [policy_of(either, name)[0] for name in companions(either)] == companions(either)

    assert policy_of(either, either.queue)[1]["dead-letter-exchange"] == either.dead


@pytest.mark.parametrize(
    "variables", [{"dead_letters": "off"}, {"hint_dead_letters": "off"}, {"dead_letters": "broker"}]
)
def test_worker_declares_nothing_and_rejects_if_told_to(own, variables):
    declare(own)
    own.publish(b"bad")
    worker = start(own, **variables)

    worker.wait_for("given_up")
    assert worker.stop() == 0
    assert (own.broker.depth(own.queue), companions(own)) == (0, [])


def test_auto_delete_queue_leaves_no_queues_behind(own):
    with own.broker.channel() as channel:
        channel.queue_declare(own.queue, durable=True, auto_delete=True)
    own.publish(b"reject")
    worker = start(own)

    assert worker.wait_for("given_up")["level"].lower() == "error"
    assert companions(own) == []


def test_exclusive_queue_leaves_no_queues_behind(own):
    with own.broker.channel() as channel:
        channel.queue_declare(own.queue, exclusive=True)
        start(own).wait_for("disconnected")

    assert companions(own) == []


@pytest.mark.parametrize("key", ["its own", "the message's", "unbound"])
def test_retried_message_takes_the_queues_route_with_its_first_key(own, key):
    failed = f"{own.queue}.failed"
    arguments = {} if key == "the message's" else {"x_dead_letter_routing_key": failed}
    declare(own, x_dead_letter_exchange="amq.direct", **arguments)
    protect(own)
    own.broker.declare(failed)
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.topic", f"{own.queue}.placed")
        if key != "unbound":
            channel.queue_bind(failed, "amq.direct", failed if arguments else f"{own.queue}.placed")
        channel.basic_publish("amq.topic", f"{own.queue}.placed", b"bad")

    start(own, backoff=0.05).wait_for("dead_lettered")

    assert bodies(own, own.dead if key == "unbound" else failed) == [b"bad"]


@pytest.mark.parametrize("backoff", [0, 0.05])
def test_retried_message_that_is_left_to_the_broker_keeps_its_routing_key(either, backoff):
    failed, key = f"{either.queue}.failed", f"{either.queue}.placed"
    declare(either)
    either.declare_delay_queues()
    either.broker.declare(failed)

    with policy(either, dead_letter_exchange="amq.direct"), either.broker.channel() as channel:
        channel.queue_bind(either.queue, "amq.topic", key)
        channel.queue_bind(failed, "amq.direct", key)
        channel.basic_publish("amq.topic", key, b"bad")

        worker = start(either, backoff=backoff, dead_letters="broker")
        worker.wait_for("given_up")
        wait_until(lambda: either.broker.depth(failed), within_s=20)

    assert [line["attempt"] for line in worker.find("started")] == [1, 2, 3]


def test_retry_uses_the_delay_queues_under_broker_if_the_route_has_its_own_key(harness):
    harness.declare_delay_queues()
    with harness.broker.channel() as channel:
        channel.queue_bind(harness.queue, "amq.topic", f"{harness.queue}.placed")
        channel.basic_publish("amq.topic", f"{harness.queue}.placed", b"bad")

    start(harness, backoff=600, dead_letters="broker")

    wait_until(lambda: harness.delayed("10m"))


@pytest.mark.parametrize(
    "arguments",
    [
        {"x_queue_type": "classic", "x_message_ttl": 600_000},
        {"x_queue_type": "classic", "x_expires": 600_000, "x_message_ttl": 2**32},
        {"x_queue_type": "classic", "x_max_length": 9, "x_max_priority": 5},
        {"x_message_ttl": 600_000, "x_single_active_consumer": True},
    ],
)
def test_worker_finds_the_route_of_a_queue_with_other_arguments(own, arguments):
    failed = declare_with_route(own, **arguments)
    own.declare_delay_queues()
    own.publish(b"reject")

    start(own).wait_for("dead_lettered")

    assert bodies(own, failed) == [b"reject"]


@pytest.mark.parametrize(
    "arguments",
    [
        {"x_dead_letter_exchange": "not-there"},
        {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": "not-there"},
    ],
)
def test_route_to_a_missing_target_counts_as_no_route(own, arguments):
    declare(own, **arguments)
    own.publish(b"reject")

    start_as_told(own).wait_for("dead_lettered")

    assert own.dead_letters == 1


def test_worker_goes_on_and_loses_nothing_if_its_dead_letter_queue_is_deleted(own):
    declare(own)
    protect(own)

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, prefetch=20, reconnect_wait=0.05)
        worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
        own.broker.delete(own.dead)
        cut(proxy, worker)
        own.publish(*[b"reject"] * 20, b"good")

        wait_until(lambda: own.delayed("10m") == 20 and handled(worker))
        assert own.dead not in companions(own)

        follow(own, worker.wait_for("kept")["reason"])
        own.publish(b"reject")
        wait_until(lambda: own.dead_letters)


def test_message_without_room_for_a_traceback_becomes_a_dead_letter(own):
    declare(own)
    protect(own)
    own.publish(b"bad", properties=BasicProperties(headers={"padding": "x" * 129_000}))

    worker = start(own, backoff=0.05)

    worker.until(lambda: worker.find("dead_lettered") or worker.find("kept"), "its end")
    assert bodies(own, own.dead) == [b"bad"]


@pytest.mark.parametrize("hint", ["policy", "future"])
def test_dead_letter_that_reaches_no_queue_of_the_chart_waits_in_a_delay_queue(own, hint):
    declare(own)
    own.declare_delay_queues()
    own.publish(b"reject")

    worker = start(own, inspect_queue=False, hint_dead_letters=hint)

    wait_until(lambda: own.delayed("10m"))
    assert worker.metric("kept_total") == 1
    assert own.dead not in companions(own)


def test_cuts_lose_no_message_that_has_neither_a_dead_letter_queue_nor_delay_queues(own):
    declare(own)
    own.publish(b"reject")
    hinted = {"inspect_queue": False, "hint_dead_letters": "policy"}

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05, **hinted)
        worker.wait_for("kept")
        for cuts in (1, 2, 3):
            proxy.cut()
            worker.until(lambda n=cuts: worker.metric("redelivered_total") >= n, "a redelivery")


def test_retries_without_delay_queues_do_not_hold_up_the_queue(harness):
    harness.publish(*[b"bad"] * 12, b"good")
    worker = start(harness, backoff=600)

    worker.until(lambda: handled(worker), "the good message")
    assert worker.ask("/readyz")[0] == 200


@pytest.mark.slow
def test_worker_that_is_full_of_retries_says_so_until_they_have_left(harness):
    harness.redeclare(delivery_limit=20)  # Before RabbitMQ 4.3, each requeue counts.
    harness.publish(*[b"flaky " + b"x" * 1_000_000] * 45)
    worker = start(harness, backoff=10, log_level="info")

    assert (
        worker.until(lambda: worker.find("held_up"), "an error", 30)[0]["level"].lower() == "error"
    )
    assert worker.ask("/readyz")[0] == 503

    worker.until(lambda: len(handled(worker)) == 45, "every message")
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
