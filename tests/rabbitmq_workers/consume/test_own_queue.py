"""A queue that a team's own program declared loses no failed message, or the worker refuses it."""

import json
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
from pika import BasicProperties

from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.runtime.shutdown import Exit
from tests.support import program
from tests.support.broker import OldBroker
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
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


def start(harness, **variables):
    return harness.start("run", **{"handler": "scripted:handle", "refusal_grace": 0.1, **variables})


def companions(harness):
    """Return which of the queue's dead-letter and delay queues exist."""
    names = [harness.dead, *delay_queues(harness.queue)]
    return [name for name in names if harness.broker.ask(f"/api/queues/%2F/{name}")[0] == 200]


def bodies(harness, queue):
    return [body for _, body in harness.fetch(queue)]


def handled(worker):
    return [line["body"] for line in worker.find("finished", handled=True)]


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


def fail_deliveries(harness, times):
    """Raise the delivery count of the queue's first message."""
    with harness.broker.channel() as channel:
        for tag in range(1, times + 1):
            wait_until(lambda: channel.basic_get(harness.queue)[0])
            channel.basic_reject(tag, requeue=True)


def test_two_workers_that_start_together_declare_the_missing_queues_and_run(own):
    declare(own)
    workers = [own.start("run", handler="scripted:handle") for _ in range(2)]
    for worker in workers:
        worker.until(lambda worker=worker: worker.ask("/readyz")[0] == 200, "readiness")
    own.publish(b"reject", b"bad")

    assert len(companions(own)) == 5
    wait_until(lambda: own.dead_letters == 2)
    assert any(worker.find("declared") for worker in workers)
    assert [worker.stop() for worker in workers] == [0, 0]


@pytest.mark.slow
@pytest.mark.parametrize("limit", [{}, {"x_delivery_limit": 10}], ids=["default limit", "10"])
def test_crash_loop_loses_neither_the_waiting_retries_nor_the_crashing_message(own, limit):
    declare(own, **limit)
    failing = {b"bad %d" % number for number in range(30)}
    own.publish(*failing, b"crash")

    for _ in range(21):
        worker = start(own, backoff=600)
        worker.until(
            lambda worker=worker: worker.ended or worker.find("dead_lettered"), "its end", 30
        )
        if not worker.ended:
            break

    wait_until(lambda: own.delayed("10m") >= len(failing))
    assert set(bodies(own, f"{own.queue}.delay.10m")) == failing
    assert bodies(own, own.dead) == [b"crash"]


@pytest.mark.parametrize(
    "variables",
    [{}, {"inspect_queue": False, "hint_dead_letters": "policy"}],
    ids=["without the chart", "left alone by the chart"],
)
def test_message_near_the_delivery_limit_becomes_a_dead_letter(own, variables):
    declare(own)
    own.broker.declare(own.dead)
    own.publish(b"good")
    fail_deliveries(own, 15)

    worker = start(own, **variables)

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
    own.publish(b"good")
    fail_deliveries(own, 16)

    worker = start(own, **variables)

    worker.until(lambda: worker.find("dead_lettered") or handled(worker), "its end")
    assert handled(worker) == ["good"]


@pytest.mark.slow
def test_cuts_lose_no_rejected_message(own):
    declare(own)
    rejected = {b"reject %d" % number for number in range(20)}
    own.publish(*rejected)

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05)
        worker.wait_for("finished")
        for cuts in range(22):
            worker.until(lambda: worker.ask("/readyz")[0] == 200, "a subscription")
            before = len(worker.find("connected"))
            proxy.cut()
            worker.until(lambda n=before: len(worker.find("connected")) > n, f"session {cuts}")

        assert own.dead in companions(own)
        dead = set()
        wait_until(lambda: dead.update(bodies(own, own.dead)) or dead == rejected)


@pytest.mark.parametrize(
    "variables",
    [{"single_active_consumer": True}, {}],
    ids=["ordered", "without delay queues"],
)
def test_cuts_lose_no_retry_that_waits_in_the_worker(own, variables):
    declare(own, x_delivery_limit=4, x_single_active_consumer=bool(variables))
    own.broker.declare(own.dead)
    own.publish(b"bad")

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, backoff=600, reconnect_wait=0.05, **variables)
        worker.wait_for("finished")
        for cuts in range(1, 4):
            proxy.cut()
            worker.until(lambda n=cuts: worker.metric("redelivered_total") >= n, "a redelivery")

        worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 10)
    assert bodies(own, own.dead) == [b"bad"]


@pytest.mark.slow
def test_large_rejected_messages_do_not_stop_the_worker(own):
    declare(own)
    own.publish(*[b"reject " + b"x" * 1_000_000] * 45, b"good")

    worker = start(own, log_level="warning", count=1)

    worker.until(lambda: worker.ended, "the good message", 60)
    assert own.dead_letters + own.broker.depth(own.queue) >= 45


def test_rejected_message_and_a_cut_do_not_freeze_an_ordered_queue(own):
    declare(own, x_single_active_consumer=True)
    own.publish(b"reject")

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, single_active_consumer=True, reconnect_wait=0.05)
        worker.until(lambda: worker.find("dead_lettered") or worker.find("kept"), "its end")
        proxy.cut()
        own.publish(b"good")
        worker.until(lambda: handled(worker), "the next message", 30)

    assert set(bodies(own, own.dead)) == {b"reject"}


@pytest.mark.parametrize(("body", "calls"), [(b"bad", 4), (b"reject", 2)])
def test_retry_loop_of_a_pika_program_ends_in_the_dead_letter_queue(either, body, calls):
    wait = f"{either.queue}.failed"
    back = {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": either.queue}
    either.broker.declare(wait, x_message_ttl=200, **back)
    declare(either, x_dead_letter_exchange="", x_dead_letter_routing_key=wait)
    either.publish(body)

    worker = start(either, retries=2)

    worker.until(lambda: len(worker.find("dead_lettered")) >= 2, "the second round")
    assert either.dead in companions(either)
    assert bodies(either, either.dead) == [body]
    assert len(worker.find("started")) == calls


def test_rejects_of_a_pika_program_count_as_attempts(either):
    wait = f"{either.queue}.failed"
    back = {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": either.queue}
    either.broker.declare(wait, x_message_ttl=10, **back)
    declare(either, x_dead_letter_exchange="", x_dead_letter_routing_key=wait)
    either.publish(b"good")
    with either.broker.channel() as channel:
        for tag in (1, 2):
            wait_until(lambda: channel.basic_get(either.queue)[0])
            channel.basic_reject(tag, requeue=False)

    assert start(either).wait_for("started")["attempt"] == 3


def test_route_that_is_bound_to_the_queue_itself_ends_in_the_dead_letter_queue(own):
    declare(own, x_dead_letter_exchange="amq.direct")
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.direct", own.queue)
    own.publish(b"reject")

    worker = start(own)

    worker.until(lambda: len(worker.find("dead_lettered")) >= 2, "the second round")
    assert own.dead in companions(own)
    assert bodies(own, own.dead) == [b"reject"]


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
        assert "write permission on the exchange amq.default" in refusal(start(harness, url=url))

        start(harness, url=url, dead_letters="broker")
        wait_until(lambda: harness.dead_letters)


def test_user_who_may_not_declare_runs_once_somebody_has_created_the_queues(own):
    declare(own)
    own.publish(b"reject")

    with user(own) as url:
        worker = start(own, url=url, refusal_grace=120, reconnect_wait=0.05)
        worker.wait_for("disconnected", reason="refused")
        own.broker.declare(own.dead)
        worker.wait_for("dead_lettered")


@pytest.mark.needs("rabbitmq-4.3")
def test_user_who_may_not_see_the_dead_letter_queue_is_told_the_permission(harness):
    with user(harness, read=f"^{harness.queue}$", write=r"^amq\.default$") as url:
        assert f"read permission on {harness.dead!r}" in refusal(start(harness, url=url))


def test_missing_target_in_the_settings_is_refused(own):
    declare(own)

    assert "'mistyped'" in refusal(start(own, dead_letter_routing_key="mistyped"))
    assert companions(own) == []


@pytest.mark.parametrize("limit", [{}, {"x_delivery_limit": 20}], ids=["no limit", "a limit"])
def test_ordered_queue_keeps_its_order_or_is_refused(either, limit):
    declare(either, x_single_active_consumer=True, **limit)
    sent = [b"flaky 1", b"good 2", b"good 3", b"good 4", b"good 5"]
    either.publish(*sent)

    worker = start(either, single_active_consumer=True, backoff=0.1)

    if isinstance(either.broker, OldBroker) and not limit:
        assert "x-delivery-limit" in refusal(worker)
    else:
        worker.until(lambda: len(handled(worker)) == len(sent), "every message")
        assert handled(worker) == [body.decode() for body in sent]


@pytest.mark.parametrize("is_refused", [True, False], ids=["refused", "declared"])
def test_definitions_can_be_imported_after_a_worker_has_started(
    either, tmp_path: Path, monkeypatch, is_refused
):
    (tmp_path / "shop.py").write_text(SHOP.format(queue=either.queue))
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    declare(either)
    with user(either) as url:
        detail = refusal(start(either, handler="shop:app", url=url))
        if not is_refused:
            first = start(either, handler="shop:app")
            first.wait_for("declared")
            assert first.stop() == 0

        [words] = re.findall(r"`workers ([^`]*) \| rabbitmqctl import_definitions`", detail)
        definitions = json.loads(program.run(*words.split()).stdout)
        assert either.broker.ask("/api/definitions", "POST", definitions)[0] in (200, 201, 204)
        for queue in definitions["queues"]:
            _, found = either.broker.ask(f"/api/queues/%2F/{queue['name']}")
            assert json.loads(found)["arguments"] == queue["arguments"]

        # The policy's delivery limit keeps the order, although the worker can't see the policy.
        either.publish(b"order")
        worker = start(either, handler="shop:app", single_active_consumer=True, url=url)
        worker.wait_for("dead_lettered")
    assert bodies(either, either.dead) == [b"order"]


def test_users_policy_applies_to_the_declared_queues_as_the_log_warns(own):
    policy = {"pattern": f"^{own.queue}\\.", "definition": {"message-ttl": 100}}
    assert own.broker.ask(f"/api/policies/%2F/{own.queue}", "PUT", policy)[0] == 201
    declare(own)
    own.publish(b"reject")

    worker = start(own)

    assert "a TTL or a length limit would drop" in worker.wait_for("declared")["detail"]
    worker.wait_for("dead_lettered")
    wait_until(lambda: own.dead_letters == 0)
    own.broker.ask(f"/api/policies/%2F/{own.queue}", "DELETE")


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
    own.broker.declare(failed)
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.topic", f"{own.queue}.placed")
        if key != "unbound":
            channel.queue_bind(failed, "amq.direct", failed if arguments else f"{own.queue}.placed")
        channel.basic_publish("amq.topic", f"{own.queue}.placed", b"bad")

    start(own, backoff=0.05).wait_for("dead_lettered")

    assert (own.dead in companions(own)) == (key == "unbound")
    assert bodies(own, own.dead if key == "unbound" else failed) == [b"bad"]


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

    assert own.dead in start(own).wait_for("declared")["detail"]


def test_deleted_dead_letter_queue_is_declared_again(harness):
    worker = start(harness, prefetch=20)
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
    harness.broker.delete(harness.dead)
    harness.publish(*[b"reject"] * 20)

    worker.until(lambda: len(worker.find("dead_lettered")) == 20, "the dead letters", 30)
    assert harness.dead_letters == 20


def test_message_without_room_for_a_traceback_becomes_a_dead_letter(own):
    declare(own)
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


def test_retries_without_delay_queues_do_not_hold_up_the_queue(harness):
    harness.publish(*[b"bad"] * 12, b"good")
    worker = start(harness, backoff=600)

    worker.until(lambda: handled(worker), "the good message")
    assert worker.ask("/readyz")[0] == 200


@pytest.mark.slow
def test_worker_that_is_full_of_retries_says_so_until_they_have_left(harness):
    harness.publish(*[b"flaky " + b"x" * 1_000_000] * 45)
    worker = start(harness, backoff=10, log_level="info")

    assert (
        worker.until(lambda: worker.find("held_up"), "an error", 30)[0]["level"].lower() == "error"
    )
    assert worker.ask("/readyz")[0] == 503

    worker.until(lambda: len(handled(worker)) == 45, "every message")
    worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
