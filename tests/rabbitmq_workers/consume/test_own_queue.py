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


@contextmanager
def policy(harness, **definition):
    """Give the queue a policy, which no worker can see."""
    path = f"/api/policies/%2F/{harness.queue}"
    keys = {name.replace("_", "-"): value for name, value in definition.items()}
    body = {"pattern": f"^{harness.queue}$", "definition": keys}
    assert harness.broker.ask(path, "PUT", body)[0] == 201
    yield
    harness.broker.ask(path, "DELETE")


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

    run_until_dead_letter(own, backoff=600)

    wait_until(lambda: own.delayed("10m") >= len(failing))
    assert set(bodies(own, f"{own.queue}.delay.10m")) == failing
    assert bodies(own, own.dead) == [b"crash"]


@pytest.mark.slow
@pytest.mark.parametrize("limit", [1, 3])
def test_crash_loop_loses_nothing_to_the_delivery_limit_of_a_policy(either, limit):
    declare(either)
    good = {f"slow 0.01 {number}" for number in range(13)}

    with policy(either, delivery_limit=limit):
        either.publish(b"good", b"crash", *map(str.encode, good))
        workers = run_until_dead_letter(either)

    dead = {body.decode() for body in bodies(either, either.dead)}
    assert "crash" in dead
    wait_until(lambda: good <= dead.union(*map(handled, workers)))
    assert dead == {"crash"} or isinstance(either.broker, OldBroker)


@pytest.mark.slow
def test_good_messages_that_are_renewed_behind_a_crashing_one_still_run(either):
    declare(either, x_delivery_limit=7)
    suspected = BasicProperties(headers={"x-carried-delivery-count": 4})
    either.publish(b"good")
    either.publish(b"crash", b"good 1", b"good 2", properties=suspected)

    while start(either, idle_exit=2, prefetch=20).exit_code():
        either.publish(b"good")  # Other traffic widens the prefetch.

    assert set(bodies(either, either.dead)) <= {b"crash"}


@pytest.mark.parametrize(
    "variables",
    [{}, {"inspect_queue": False, "hint_dead_letters": "policy"}],
    ids=["without the configure permission", "left alone by the chart"],
)
def test_message_survives_more_cuts_than_a_limit_that_the_worker_cannot_see(own, variables):
    declare(own, x_delivery_limit=1)
    own.broker.declare(own.dead)
    own.publish(b"hang")

    with user(own) as url, closing(FaultProxy(own.broker.amqp_port)) as proxy:
        url = url.replace(str(own.broker.amqp_port), str(proxy.port))
        worker = start(own, url=url, reconnect_wait=0.05, concurrency=4, **variables)
        for calls in (1, 2, 3, 4):
            worker.until(lambda n=calls: len(worker.find("started")) >= n, f"call {calls}", 20)
            proxy.cut()

    assert {line["attempt"] for line in worker.find("started")} == {1}


@pytest.mark.parametrize("is_full", [False, True], ids=["with room", "full"])
def test_good_message_runs_after_one_failed_delivery_with_a_limit_of_one(shop, is_full):
    source = """
    def app(message: Message):
        say("seen", redelivered=message.redelivered, key=message.original_routing_key,
            headers=list(message.headers))
    """
    own = shop.first
    own.broker.delete(own.queue)
    room = {"x_max_length_bytes": 1, "x_overflow": "reject-publish"} if is_full else {}
    declare(own, x_delivery_limit=1, **room)
    own.declare_delay_queues()
    properties = BasicProperties(headers={"x-first-death-reason": "rejected"})
    own.publish(b"good", properties=properties)
    fail_deliveries(own, 1)

    worker = shop.run(source, own.queue)

    worker.until(lambda: worker.find("dead_lettered") or worker.find("seen"), "its end")
    assert worker.stop() == 0
    [seen] = worker.find("seen", redelivered=True, key=own.queue)
    assert "x-first-death-reason" in seen["headers"]
    assert (own.broker.depth(own.queue), own.dead_letters) == (0, 0)


@pytest.mark.parametrize(("failures", "renewals"), [(1, 0), (2, 1)])
def test_message_keeps_its_place_after_one_failed_delivery_with_the_definitions(
    own, failures, renewals
):
    declare(own)
    own.broker.declare(own.dead)
    with own.broker.channel() as channel:
        channel.exchange_declare(own.dead, "fanout")
    sent = ["good 1", "good 2"]

    with policy(own, delivery_limit=2):  # It has beaten the policy of `workers definitions`.
        own.publish(*map(str.encode, sent))
        fail_deliveries(own, failures)
        worker = start(own)
        worker.until(lambda: len(handled(worker)) == len(sent), "every message")

    assert len(worker.find("renewed")) == renewals
    assert handled(worker).index("good 1") == renewals


def test_redelivered_message_that_cannot_be_copied_still_runs(own):
    declare(own)
    own.publish(b"good", properties=BasicProperties(headers={"padding": "x" * 130_800}))
    fail_deliveries(own, 1)

    assert start(own).wait_for("finished")["handled"]


@pytest.mark.parametrize(
    ("arguments", "is_warned"),
    [({}, False), ({"x_delivery_limit": 0}, True), ({"x_single_active_consumer": True}, True)],
)
def test_worker_says_at_its_start_if_it_cannot_get_ahead_of_the_limit(own, arguments, is_warned):
    declare(own, **arguments)
    own.publish(b"good")

    worker = start(own, single_active_consumer="x_single_active_consumer" in arguments)

    worker.wait_for("started")
    assert bool(worker.find("unprotected")) == is_warned


def test_ordered_message_near_the_delivery_limit_becomes_a_dead_letter(own):
    declare(own)
    own.broker.declare(own.dead)
    own.publish(b"good")
    fail_deliveries(own, 15)

    worker = start(own, single_active_consumer=True)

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
        while not own.dead_letters:
            before = len(worker.find("renewed"))
            proxy.cut()
            wait_until(lambda n=before: len(worker.find("renewed")) > n or own.dead_letters)
            wait_until(lambda: own.broker.depth(own.queue) == 0)

    assert len(worker.find("started")) == 1
    properties, _ = own.fetch(own.dead)[0]
    assert "delivery limit" in properties.headers["x-exception-message"]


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


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
@pytest.mark.parametrize(("body", "calls"), [(b"bad", 4), (b"reject", 2)])
def test_retry_loop_of_a_pika_program_ends_in_the_dead_letter_queue(
    either, body, calls, dead_letters
):
    declare_with_loop(either)
    either.publish(body)

    worker = start(either, retries=2, dead_letters=dead_letters)

    worker.until(
        lambda: len(worker.find("dead_lettered") + worker.find("given_up")) >= 2, "the second round"
    )
    assert either.dead in companions(either)
    assert bodies(either, either.dead) == [body]
    assert len(worker.find("started")) == calls


@pytest.mark.parametrize("obstacle", ["permission", "auto-delete"])
def test_retry_loop_pauses_if_the_worker_may_not_declare_a_dead_letter_queue(own, obstacle):
    declare_with_loop(own)
    variables = {"dead_letters": "broker"}
    if obstacle == "auto-delete":
        variables = {"url": own.broker.url()}
        route = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": f"{own.queue}.failed"}
        own.broker.delete(own.queue)
        with own.broker.channel() as channel:
            channel.queue_declare(own.queue, durable=True, auto_delete=True, arguments=route)
    own.publish(b"reject")

    with user(own) as url:
        worker = start(own, **{"url": url, **variables})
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
    either.publish(b"good")
    with either.broker.channel() as channel:
        for tag in (1, 2):
            wait_until(lambda: channel.basic_get(either.queue)[0])
            channel.basic_reject(tag, requeue=False)

    assert start(either).wait_for("started")["attempt"] == 3


@pytest.mark.parametrize("dead_letters", ["worker", "broker"])
def test_route_that_is_bound_to_the_queue_itself_ends_in_the_dead_letter_queue(own, dead_letters):
    declare(own, x_dead_letter_exchange="amq.direct")
    with own.broker.channel() as channel:
        channel.queue_bind(own.queue, "amq.direct", own.queue)
    own.publish(b"reject")

    worker = start(own, dead_letters=dead_letters)

    worker.until(lambda: worker.find("declared") and own.dead in companions(own), "its end", 20)
    wait_until(lambda: own.dead_letters)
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
    wide = {"pattern": f"^{own.queue}\\.", "definition": {"message-ttl": 100}}
    assert own.broker.ask(f"/api/policies/%2F/{own.queue}", "PUT", wide)[0] == 201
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


def test_retry_uses_the_delay_queues_under_broker_if_the_dead_letter_queue_exists(harness):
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


def test_cuts_lose_no_message_that_has_neither_a_dead_letter_queue_nor_delay_queues(own):
    declare(own, x_delivery_limit=1)
    own.publish(b"reject")
    hinted = {"inspect_queue": False, "hint_dead_letters": "policy"}

    with closing(FaultProxy(own.broker.amqp_port)) as proxy:
        worker = start(own, url=proxy.url, reconnect_wait=0.05, **hinted)
        for rounds in (1, 2, 3):
            worker.until(lambda n=rounds: len(worker.find("kept")) >= n, f"round {rounds}", 20)
            proxy.cut()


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
