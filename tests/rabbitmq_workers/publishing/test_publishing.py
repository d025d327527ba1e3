"""`publish` and Publisher on a real broker."""

import asyncio
import gc
import io
import multiprocessing
import os
import subprocess
import sys
import threading
import time
import weakref
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from pika import BasicProperties, spec
from pika.exceptions import ChannelClosedByBroker

import rabbitmq_workers
from rabbitmq_workers import Publisher, Publishing
from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.message import Body
from rabbitmq_workers.publishing import TIMEOUT
from rabbitmq_workers.settings import load_connection
from rabbitmq_workers.telemetry import logs
from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker

if TYPE_CHECKING:
    from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")


@pytest.fixture
def publisher(harness: WorkerHarness) -> Iterator[Publisher]:
    publisher = Publisher(harness.broker.url())
    yield publisher
    publisher.close()


def test_published_message_keeps_all_properties(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    publisher.publish(
        "hello",
        harness.queue,
        id="one",
        headers={"x-shop": "north"},
        content_type="text/html",
        reply_to="answers",
        correlation_id="question-1",
        priority=5,
        expiration=60,
    )
    [(properties, body)] = harness.fetch(harness.queue)
    assert body == b"hello"
    assert (properties.message_id, properties.headers) == ("one", {"x-shop": "north"})
    assert (properties.content_type, properties.delivery_mode) == ("text/html", 2)
    assert (properties.reply_to, properties.correlation_id) == ("answers", "question-1")
    assert (properties.priority, properties.expiration) == (5, "60000")


def test_longest_expiration_is_the_one_that_the_broker_accepts(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    ten_years = 10 * 365 * 86_400

    publisher.publish("hello", harness.queue, expiration=ten_years)
    with pytest.raises(rabbitmq_workers.BadMessageError, match="expiration"):
        publisher.publish("hello", harness.queue, expiration=ten_years + 1)

    assert harness.broker.depth(harness.queue) == 1
    with pytest.raises(ChannelClosedByBroker, match="invalid expiration"):
        harness.publish(b"", properties=BasicProperties(expiration=f"{ten_years}001"))


@pytest.mark.parametrize("url", [None, "not a URL"], ids=["unroutable", "misconfigured"])
def test_failed_publish_frees_its_callers_variables_without_the_collector(
    harness: WorkerHarness, url: str | None
) -> None:
    publisher = Publisher(url or harness.broker.url())
    files: weakref.WeakSet[io.BytesIO] = weakref.WeakSet()

    def view(file: io.BytesIO) -> None:
        files.add(file)
        with suppress(rabbitmq_workers.WorkersError):
            publisher.publish("hello", "no-such-queue")

    async def async_view(file: io.BytesIO) -> None:
        files.add(file)
        with suppress(rabbitmq_workers.WorkersError):
            await publisher.publish_async("hello", "no-such-queue")

    with publisher:
        gc.disable()
        try:
            view(io.BytesIO())
            asyncio.run(async_view(io.BytesIO()))
            assert not files
        finally:
            gc.enable()


def test_publish_reads_env_settings_and_ignores_unknown_variables(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "MQ_PASSWORD").write_text("guest")
    monkeypatch.setenv("MQ_URL", harness.broker.url(password="wrong"))
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    monkeypatch.setenv("MQ_OF_THE_SHOP", "3")
    rabbitmq_workers.publish("hello", harness.queue)
    rabbitmq_workers.publish_many(["a", b"b", Publishing("c", id="own")], harness.queue)
    assert [body for _, body in harness.fetch(harness.queue)] == [b"hello", b"a", b"b", b"c"]
    rabbitmq_workers.publish.__self__.close()


def test_publish_without_url_names_the_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("MQ_URL", raising=False)
    with pytest.raises(rabbitmq_workers.ConfigError, match="MQ_URL is not set"):
        Publisher().publish("hello", "orders")


def test_many_threads_and_tasks_publish_at_the_same_time(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    async def tasks() -> None:
        await asyncio.gather(
            *(publisher.publish_async(f"task {n}", harness.queue) for n in range(100))
        )

    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda n: publisher.publish(f"thread {n}", harness.queue), range(100)))
    asyncio.run(tasks())
    expected = {f"{kind} {n}".encode() for kind in ("task", "thread") for n in range(100)}
    assert {body for _, body in harness.fetch(harness.queue)} == expected


def test_failed_publish_raises_immediately_without_affecting_others(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    """The error types prove that there was no wait: a timeout would raise UnconfirmedError."""
    with pytest.raises(rabbitmq_workers.UnroutableError, match="queue 'nowhere' doesn't exist"):
        publisher.publish("lost", "nowhere")
    with pytest.raises(
        rabbitmq_workers.UnroutableError, match=r"No queue is bound to the exchange 'amq\.direct'"
    ):
        publisher.publish("lost", "nowhere", "amq.direct")
    with pytest.raises(ValueError, match="body can't be of type int"):
        publisher.publish(3, harness.queue)
    with ThreadPoolExecutor(8) as threads:
        good = [threads.submit(publisher.publish, f"{n}", harness.queue) for n in range(50)]
        with pytest.raises(rabbitmq_workers.RefusedError, match="no exchange 'missing'"):
            publisher.publish("lost", "key", "missing")
        good += [threads.submit(publisher.publish, f"{n}", harness.queue) for n in range(50, 99)]
        assert [each.result() for each in good] == [None] * 99
    assert {body for _, body in harness.fetch(harness.queue)} == {
        f"{n}".encode() for n in range(99)
    }


def test_refused_message_in_batch_fails_alone(
    harness: WorkerHarness,
) -> None:
    background = BackgroundPublisher(partial(load_connection, harness.broker.url()))
    bodies: list[Body] = [f"{n}" for n in range(20)]
    bodies.insert(10, Publishing("bad", headers={"CC": "no list"}))
    messages = [encode_message(body, f"{number}") for number, body in enumerate(bodies)]
    publications = [Publication(each, harness.queue) for each in messages]
    background.send(publications)
    confirms = [each.confirm for each in publications]
    assert all(each.wait(TIMEOUT) for each in confirms)
    assert isinstance(confirms.pop(10).error, rabbitmq_workers.RefusedError)
    assert [each.error for each in confirms] == [None] * 20
    background.close()


def test_unroutable_message_is_dropped_if_not_mandatory(publisher: Publisher) -> None:
    publisher.publish("nobody waits", "gone", mandatory=False)
    asyncio.run(publisher.publish_async("nobody waits", "gone", mandatory=False))


def test_routing_key_none_is_refused_before_it_is_sent(publisher: Publisher) -> None:
    with pytest.raises(rabbitmq_workers.BadMessageError, match="is None, but it must be a str"):
        publisher.publish("reply", None)


def test_publisher_sets_the_remaining_amqp_properties(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    given: dict[str, Any] = {"type": "order", "content_encoding": "gzip", "app_id": "shop"}
    given |= {"user_id": "guest", "timestamp": 5}
    publisher.publish("x", harness.queue, persistent=False, **given)
    [(properties, _)] = harness.fetch(harness.queue)
    assert vars(properties).items() >= {**given, "delivery_mode": 1}.items()


def test_publisher_in_a_with_block_is_closed_and_freed(harness: WorkerHarness) -> None:
    before = set(threading.enumerate())
    with Publisher(harness.broker.url()) as publisher:
        publisher.publish("x", harness.queue)
        started = set(threading.enumerate()) - before
    assert started
    assert not any(thread.is_alive() for thread in started)
    reference = weakref.ref(publisher)
    del publisher
    assert reference() is None


GEVENT = """
import os, sys
if sys.argv[1] == "before":
    import gevent.monkey; gevent.monkey.patch_all()
import rabbitmq_workers
rabbitmq_workers.publish("parent", sys.argv[2])
if os.fork() == 0:
    import gevent.monkey; gevent.monkey.patch_all()
    requests = [gevent.spawn(rabbitmq_workers.publish, "child", sys.argv[2]) for _ in range(20)]
    gevent.joinall(requests, raise_error=True)
    gevent.sleep(0.3)
    os._exit(0)
assert os.wait()[1] == 0
rabbitmq_workers.publish("parent", sys.argv[2])
"""


@pytest.mark.parametrize("patched", ["before", "after"])
@pytest.mark.slow
def test_publish_works_in_a_fork_with_gevent(harness: WorkerHarness, patched: str) -> None:
    command = [sys.executable, "-c", GEVENT, patched, harness.queue]
    subprocess.run(command, env={"MQ_URL": harness.broker.url()}, check=True, timeout=60)
    bodies = [body for _, body in harness.fetch(harness.queue)]
    assert bodies == [b"parent", *[b"child"] * 20, b"parent"]


@pytest.mark.parametrize(("level", "is_logged"), [("NOTSET", False), ("INFO", True)])
def test_program_that_logs_info_gets_pikas_lines_only_if_it_asks(
    harness: WorkerHarness, caplog: pytest.LogCaptureFixture, level: str, is_logged: bool
) -> None:
    caplog.set_level(level, "pika")
    caplog.set_level("INFO")

    with Publisher(harness.broker.url()) as publisher:
        publisher.publish("hello", harness.queue)

    assert any(record.name.startswith("pika") for record in caplog.records) == is_logged


def test_publishing_from_log_handler_raises_instead_of_deadlocking(
    harness: WorkerHarness, publisher: Publisher, monkeypatch: pytest.MonkeyPatch
) -> None:
    refused: list[str] = []

    def publish(_name: str, *_level: int, **_fields: object) -> None:
        try:
            publisher.publish("a line", harness.queue)
        except rabbitmq_workers.PublishError as error:
            refused.append(str(error))

    monkeypatch.setattr(logs, "event", publish)
    publisher.publish("hello", harness.queue)
    [error] = refused
    assert error.startswith("A logging handler can't publish the publisher's own log records.")


def test_wrong_password_raises_refused_error_immediately(harness: WorkerHarness) -> None:
    with pytest.raises(rabbitmq_workers.RefusedError, match="ACCESS_REFUSED"):
        Publisher(harness.broker.url(password="wrong")).publish("hello", harness.queue)


def test_full_queue_raises_refused_error(harness: WorkerHarness, publisher: Publisher) -> None:
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, x_max_length=1, x_overflow="reject-publish")
    publisher.publish("first", harness.queue)
    with pytest.raises(rabbitmq_workers.RefusedError, match="its queue is full"):
        publisher.publish_many(["second"] * 3, harness.queue)


def confirm_first_message(client: Conversation) -> None:
    client.greet()
    client.open_channel()
    client.wait_for(spec.Confirm.Select)
    client.send(spec.Confirm.SelectOk(), 1)
    client.wait_for(spec.Basic.Publish)
    client.send(spec.Basic.Ack(1), 1)


def test_unconfirmed_message_is_republished_after_connection_loss(
    harness: WorkerHarness,
) -> None:
    def confirm_one_of_two(client: Conversation) -> None:
        confirm_first_message(client)
        client.wait_for(spec.Basic.Publish)

    broker = harness.broker.amqp_port
    with FakeBroker(confirm_one_of_two, lambda client: client.forward_to(broker)) as fake_broker:
        publisher = Publisher(f"amqp://guest:guest@127.0.0.1:{fake_broker.port}/")
        publisher.publish("one", harness.queue)
        publisher.publish("two", harness.queue, id="same")
        publisher.close()
    [(properties, body)] = harness.fetch(harness.queue)
    assert (body, properties.message_id) == (b"two", "same")
    assert properties.headers == {"x-republished": True}


def test_publish_many_error_lists_the_unconfirmed_messages_for_another_try(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    def confirm_only_the_first(client: Conversation) -> None:
        confirm_first_message(client)
        client.wait_for(spec.Connection.Close)

    messages: list[Body] = ["one", "two", Publishing("three", id="own", priority=2)]
    with (
        FakeBroker(confirm_only_the_first) as fake_broker,
        Publisher(f"amqp://guest:guest@127.0.0.1:{fake_broker.port}/") as stalled,
        pytest.raises(rabbitmq_workers.UnconfirmedError) as caught,
    ):
        stalled.publish_many(iter(messages), harness.queue, timeout=1)

    two, three = caught.value.unconfirmed
    assert (two.body, three) == ("two", messages[2])

    publisher.publish_many(caught.value.unconfirmed, harness.queue)
    arrived = [(properties.message_id, body) for properties, body in harness.fetch(harness.queue)]
    assert arrived == [(two.id, b"two"), ("own", b"three")]


@pytest.mark.slow
def test_publish_many_outlasts_its_timeout_while_confirms_arrive() -> None:
    def confirm_slowly(client: Conversation) -> None:
        client.greet()
        client.open_channel()
        client.wait_for(spec.Confirm.Select)
        client.send(spec.Confirm.SelectOk(), 1)
        for tag in range(1, 16):
            client.wait_for(spec.Basic.Publish)
            time.sleep(0.1)
            client.send(spec.Basic.Ack(tag), 1)

    with (
        FakeBroker(confirm_slowly) as fake_broker,
        Publisher(f"amqp://guest:guest@127.0.0.1:{fake_broker.port}/") as publisher,
    ):
        publisher.publish_many(["hello"] * 15, "orders", timeout=1)


def test_unroutable_async_message_is_listed_as_unconfirmed(publisher: Publisher) -> None:
    with pytest.raises(rabbitmq_workers.UnroutableError) as caught:
        asyncio.run(publisher.publish_async("hello", "no-such-queue", id="own"))
    assert caught.value.unconfirmed == [Publishing("hello", id="own")]


def test_unreachable_broker_raises_unconfirmed_error_after_timeout() -> None:
    publisher = Publisher("amqp://guest:guest@127.0.0.1:1/")
    with pytest.raises(
        rabbitmq_workers.UnconfirmedError,
        match=r"^Can't reach the broker at 127\.0\.0\.1:1: connection refused\. .* within 0\.5 s",
    ):
        publisher.publish("hello", "orders", timeout=0.5)
    with pytest.raises(TimeoutError):
        asyncio.run(publisher.publish_async("hello", "orders", timeout=0.1))


@pytest.mark.parametrize("how", ["timeout", "async timeout", "cancel"])
def test_message_is_not_sent_after_its_caller_has_given_up(
    harness: WorkerHarness, how: str
) -> None:
    has_given_up = threading.Event()

    def connect_late(client: Conversation) -> None:
        has_given_up.wait(60)
        client.forward_to(harness.broker.amqp_port)

    with (
        FakeBroker(connect_late) as slow,
        Publisher(f"amqp://guest:guest@127.0.0.1:{slow.port}/") as publisher,
    ):
        send = partial(publisher.publish_async, "abandoned", harness.queue)
        attempts = {
            "timeout": lambda: publisher.publish("abandoned", harness.queue, timeout=-1),
            "async timeout": lambda: asyncio.run(send(timeout=0.05)),
            "cancel": lambda: asyncio.run(asyncio.wait_for(send(), 0.05)),
        }
        with pytest.raises(TimeoutError):
            attempts[how]()

        has_given_up.set()
        publisher.publish("wanted", harness.queue)

    assert [body for _, body in harness.fetch(harness.queue)] == [b"wanted"]


@pytest.mark.parametrize("has_tls", [False, True])
def test_body_that_overfills_the_socket_arrives_whole(
    harness: WorkerHarness, has_tls: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = harness.broker.tls() if has_tls else {"url": harness.broker.url()}
    for name, value in settings.items():
        monkeypatch.setenv(f"MQ_{name.upper()}", str(value))
    bodies = [b"first", os.urandom(15_000_000), b"last"]

    with Publisher() as publisher:
        publisher.publish_many(bodies, harness.queue, timeout=60)

    assert [body for _, body in harness.fetch(harness.queue)] == bodies


def test_forked_child_opens_separate_connection(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    publisher.publish("parent", harness.queue)
    child = multiprocessing.get_context("fork").Process(
        target=publisher.publish, args=("child", harness.queue)
    )
    child.start()
    child.join()
    publisher.publish("parent again", harness.queue)
    assert child.exitcode == 0
    bodies = [body for _, body in harness.fetch(harness.queue)]
    assert bodies == [b"parent", b"child", b"parent again"]


def test_expiration_with_dead_letter_queue_delays_delivery(
    harness: WorkerHarness, publisher: Publisher
) -> None:
    later = f"{harness.queue}.later"
    harness.broker.declare(
        later, x_dead_letter_exchange="", x_dead_letter_routing_key=harness.queue
    )
    try:
        publisher.publish("hello", later, expiration=0.5)
        assert harness.broker.depth(harness.queue) == 0
        consumer = harness.start("run", count=1)
        assert consumer.exit_code() == 0
    finally:
        harness.broker.delete(later)


def test_fork_generates_other_ids_than_its_parent() -> None:
    script = (
        "import os; from rabbitmq_workers.publishing import _new_id; _new_id();"
        " child = os.fork(); os.write(1, _new_id().encode() + b' '); child and os.wait()"
    )
    assert len(set(subprocess.check_output([sys.executable, "-c", script]).split())) == 2


@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_worker_counts_what_its_handler_publishes_but_not_its_own_copies(
    harness: WorkerHarness, pool: str
) -> None:
    harness.publish(b"job")
    consumer = harness.start("run", handler="trial:publish_twice", pool=pool, retries=0)
    consumer.wait_for("dead_lettered")

    assert consumer.metric("published_total") == 2
    assert consumer.metric("confirmed_total") == consumer.metric("confirm_seconds_count") == 1
    assert consumer.metric("returned_total") == 1
