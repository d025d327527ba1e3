"""Messages move to another broker, here another virtual host, unchanged and in order."""

from __future__ import annotations

import copy
import re
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import islice
from multiprocessing.context import ForkServerProcess
from subprocess import CompletedProcess
from time import sleep
from typing import Any, TextIO
from uuid import uuid4

import pytest
from pika import BasicProperties

from rabbitmq_workers.amqp.link import IDLE_SECONDS
from rabbitmq_workers.amqp.properties import VerbatimProperties, keep_raw_properties
from rabbitmq_workers.cli.transfer.move import broker_settings
from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers import program
from tests.rabbitmq_workers.fault_proxy import FaultProxy
from tests.rabbitmq_workers.management import serving
from tests.support.broker import SERVER_NAME, Broker
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

QUEUE = "orders"
TYPES = ("classic", "quorum")


@dataclass
class Pair:
    """Two views of the shared broker, each with its own virtual host."""

    old: Broker
    new: Broker

    def declare(self, queue: str = QUEUE, **arguments: object) -> None:
        for side in (self.old, self.new):
            side.declare(queue, **arguments)

    def fill(self, count: int, queue: str = QUEUE, **properties: Any) -> None:
        """Publish the numbers from 0 on, as bodies of 1000 bytes."""
        before = self.old.depth(queue)
        with self.old.channel() as channel:
            for number in range(count):
                channel.basic_publish("", queue, b"%1000d" % number, BasicProperties(**properties))
            wait_until(lambda: self.old.depth(queue) == before + count)

    def send(self, queue: str = QUEUE, properties: Any = None, exchange: str = "") -> None:
        with self.old.channel() as channel:
            channel.confirm_delivery()
            channel.basic_publish(exchange, queue, b"0", properties, mandatory=True)

    def words(self, *more: str) -> list[str]:
        """Return the command line; options in `more` override its own."""
        api = f"http://127.0.0.1:{self.old.management_port}"
        return [
            "move",
            "--from",
            self.old.url(),
            "--to",
            self.new.url(),
            "--management",
            api,
            *more,
        ]

    def move(self, *more: str, **variables: object) -> CompletedProcess[str]:
        return program.run(*self.words(*more), **variables)

    @contextmanager
    def moving(self, *more: str, **variables: object) -> Iterator[tuple[ForkServerProcess, TextIO]]:
        """Run the command in the background, and kill it at the end."""
        process, [output] = program.start(self.words(*more), program.environment(**variables))
        with output:
            try:
                assert " connected " in output.readline()
                yield process, output
            finally:
                process.kill()
                process.join()

    def consumers(self) -> int:
        with self.old.channel() as channel:
            return channel.queue_declare(QUEUE, passive=True).method.consumer_count or 0


@pytest.fixture
def pair(broker: Broker) -> Iterator[Pair]:
    sides = copy.copy(broker), copy.copy(broker)
    for side in sides:
        side.vhost = f"move-{uuid4().hex[:8]}"
        broker.add_vhost(side.vhost)
    yield Pair(*sides)
    for side in sides:
        broker.delete_vhost(side.vhost)


@pytest.fixture
def proxy(broker: Broker) -> Iterator[FaultProxy]:
    proxy = FaultProxy(broker.amqp_port)
    yield proxy
    proxy.close()


def take(side: Broker, queue: str = QUEUE) -> list[tuple[int, Any]]:
    """Empty a queue, and return each message's number and properties."""
    with side.channel() as channel:
        count = side.depth(queue)
        deliveries = islice(channel.consume(queue, auto_ack=True, inactivity_timeout=30), count)
        return [(int(body or b""), properties) for _, properties, body in deliveries]


def numbers(side: Broker, queue: str = QUEUE) -> list[int]:
    return [number for number, _ in take(side, queue)]


def count_duplicates(pair: Pair, total: int) -> int:
    """Check that all messages arrived in order, and that each duplicate is marked."""
    arrived = take(pair.new)
    expected = 0
    for number, properties in arrived:
        if number < expected:
            assert properties.headers == {"x-republished": True}
        else:
            assert number == expected
            expected += 1
    assert (expected, pair.old.depth(QUEUE)) == (total, 0)
    return len(arrived) - total


def test_all_queues_move_in_order_and_are_counted(pair: Pair) -> None:
    for kind in TYPES:
        pair.declare(kind, x_queue_type=kind)
        pair.fill(25, kind)
    pair.old.declare("empty")
    done = pair.move(MQ_MAX_UNCONFIRMED=10)
    assert done.stdout.splitlines() == [
        "QUEUE    MOVED  MARKED  LEFT",
        "classic  25     0       0",
        "quorum   25     0       0",
        "moved 50, left 0",
    ]
    assert done.returncode == Exit.DRAINED
    for kind in TYPES:
        assert (numbers(pair.old, kind), numbers(pair.new, kind)) == ([], list(range(25)))


def test_only_named_queues_move_and_a_typo_moves_nothing(pair: Pair) -> None:
    for queue in (QUEUE, "mails"):
        pair.declare(queue)
        pair.send(queue)
    done = pair.move("mails", "ordrs")
    assert done.returncode == Exit.MISCONFIGURED
    assert done.stderr.endswith("has no queue 'ordrs'; did you mean 'orders'?\n")
    assert pair.move(QUEUE).returncode == Exit.DRAINED
    assert (pair.new.depth(QUEUE), pair.new.depth("mails")) == (1, 0)


def test_properties_and_priorities_are_kept(pair: Pair) -> None:
    pair.declare(x_max_priority=9)
    texts = ("content_type", "content_encoding", "correlation_id", "reply_to", "type", "app_id")
    given: dict[str, Any] = {name: name for name in texts}
    given |= {"message_id": b"\xff", "expiration": "600000", "user_id": "guest", "timestamp": 5}
    given |= {"delivery_mode": 2, "headers": {"x-death": [{"count": 2}], "x-retries": 1}}
    low, high = (BasicProperties(**given, priority=priority) for priority in (1, 7))
    pair.send(properties=low)
    pair.send(properties=high)
    pair.move()
    assert [vars(properties) for _, properties in take(pair.new)] == [vars(high), vars(low)]


def test_headers_that_pika_would_change_or_discard_arrive_byte_for_byte(pair: Pair) -> None:
    nested = b"V"
    for _ in range(40):
        nested = b"A" + struct.pack(">I", len(nested)) + nested
    fields = {
        "byte": b"b\xff",
        "short": b"s\x00\x01",
        "float": b"f" + struct.pack(">f", 0.1),
        "milliseconds": b"T" + struct.pack(">Q", 1_800_000_000_000),
        "latin-1": b"S\x00\x00\x00\x01\xe4",
        "nested": nested,
    }
    table = b"".join(bytes([len(name)]) + name.encode() + value for name, value in fields.items())

    class Foreign(BasicProperties):
        def encode(self) -> list[bytes]:
            return [struct.pack(">HI", self.FLAG_HEADERS, len(table)), table]

    pair.declare()
    pair.send(properties=Foreign())
    pair.move()
    with keep_raw_properties():
        assert [VerbatimProperties(it.encoded).raw_headers for _, it in take(pair.new)] == [fields]


def test_a_routed_message_names_its_origin_and_is_not_routed_again(pair: Pair) -> None:
    pair.declare()
    pair.declare("audit")
    with pair.old.channel() as channel:
        channel.queue_bind(QUEUE, "amq.topic", "order.*")
    pair.send("order.paid", BasicProperties(headers={"CC": ["audit"]}), "amq.topic")
    pair.move()
    [(_, properties)] = take(pair.new)
    assert properties.headers == {
        "x-original-cc": ["audit"],
        "x-original-exchange": "amq.topic",
        "x-original-routing-key": "order.paid",
    }
    assert pair.new.depth("audit") == 0


def test_another_users_messages_need_the_impersonator_tag(pair: Pair) -> None:
    user = pair.new.vhost
    pair.new.add_user(user, "s3cret")
    pair.new.permit(user, "^$", vhost=pair.new.vhost)
    pair.declare()
    pair.declare("unsigned")
    pair.fill(3, user_id="guest")
    pair.send("unsigned")
    target = ("--to", pair.new.url(user, "s3cret"))
    assert pair.move(*target).stdout.count("give that user the impersonator tag") == 1
    assert (pair.old.depth(QUEUE), pair.new.depth("unsigned")) == (3, 1)
    pair.new.ask(f"/api/users/{user}", "PUT", {"password": "s3cret", "tags": "impersonator"})
    assert pair.move(*target).returncode == Exit.DRAINED
    assert [properties.user_id for _, properties in take(pair.new)] == ["guest"] * 3
    unlisted = pair.move("--from", target[1], "--to", pair.old.url())
    assert unlisted.returncode == Exit.REFUSED
    assert "give it the management tag" in unlisted.stderr
    pair.new.delete_user(user)


def test_queues_that_cannot_move_stay_untouched_and_the_others_move(pair: Pair) -> None:
    pair.declare()
    pair.declare("busy")
    pair.declare("stream", x_queue_type="stream")
    pair.old.declare("missing\x1b")
    with pair.old.channel() as channel:
        channel.queue_declare("private", exclusive=True)
        channel.queue_declare("temporary", durable=True, auto_delete=True)
        channel.basic_consume("busy", print)
        for queue in (QUEUE, "busy", "missing\x1b", "temporary"):
            pair.send(queue)
        done = pair.move()
        for queue in ("missing\x1b", "temporary"):
            method, _, _ = channel.basic_get(queue)
            assert method is not None
            assert not method.redelivered
    assert done.returncode == Exit.FAILED
    assert [" ".join(line.split()[:7]) for line in done.stdout.splitlines()[1:]] == [
        "busy 0 0 0 it has consumers",
        r"missing\x1b 0 0 1 target: NOT_FOUND -",
        "orders 1 0 0",
        "stream 0 0 0 a stream keeps",
        "temporary 0 0 1 an auto-delete queue",
        "moved 1, left 2",
    ]
    assert "\x1b" not in done.stdout + done.stderr


@pytest.mark.parametrize("limit", [0, pytest.param(-1, marks=pytest.mark.slow)])
def test_full_target_preserves_delivery_limit_and_order_on_rerun(pair: Pair, limit: int) -> None:
    pair.old.declare(QUEUE, x_queue_type="quorum", x_delivery_limit=limit)
    pair.new.declare(QUEUE, x_max_length=50, x_overflow="reject-publish")
    pair.fill(150)
    arrived = []
    for left in (100, 50, 0):
        done = pair.move(MQ_MAX_UNCONFIRMED=40)
        assert done.stdout.endswith(f"moved 50, left {left}\n")
        assert ("rejects messages" in done.stdout) == bool(done.returncode) == bool(left)
        arrived += numbers(pair.new)
    assert arrived == list(range(150))


def test_a_low_delivery_limit_on_the_source_gets_a_warning(pair: Pair) -> None:
    for limit in (3, 20, -1):
        pair.old.declare(f"limit{limit}", x_queue_type="quorum", x_delivery_limit=limit)
    policy = {"pattern": "^orders$", "definition": {"delivery-limit": 0}}
    pair.old.ask(f"/api/policies/{pair.old.vhost}/low", "PUT", policy)
    pair.old.declare(QUEUE, x_queue_type="quorum")
    warned = re.findall(r"low_delivery_limit  queue=(\S+)  limit=(\d+)", pair.move().stderr)
    assert warned == [("limit3", "3"), (QUEUE, "0")]


def test_messages_stay_in_source_if_target_is_deleted_mid_move(
    pair: Pair, proxy: FaultProxy
) -> None:
    pair.declare()
    pair.fill(200)
    proxy.to_broker.hold_after = 1200  # within the first message
    with pair.moving("--to", f"{proxy.url}/{pair.new.vhost}") as (_, output):
        wait_until(lambda: not proxy.to_broker.open.is_set())
        pair.new.delete(QUEUE)
        proxy.to_broker.open.set()
        assert "the target queue was deleted" in output.read()
    assert numbers(pair.old) == list(range(200))


def test_expired_messages_are_not_waited_for(pair: Pair) -> None:
    pair.declare()
    pair.fill(1)
    pair.fill(3, expiration="1")  # counted until they reach the head of the queue
    done = pair.move()
    assert (done.returncode, done.stdout.splitlines()[-1]) == (Exit.DRAINED, "moved 1, left 0")


def test_slowly_arriving_message_is_not_requeued(pair: Pair, proxy: FaultProxy) -> None:
    pair.declare(x_queue_type="quorum")
    with pair.old.channel() as channel:
        channel.confirm_delivery()
        channel.basic_publish("", QUEUE, b"%500000d" % 0)
    proxy.from_broker.bytes_per_second = 500_000 / (IDLE_SECONDS + 0.7)
    assert pair.move("--from", f"{proxy.url}/{pair.old.vhost}").returncode == Exit.DRAINED
    [(_, properties)] = take(pair.new)
    assert not properties.headers


def test_one_virtual_host_under_two_addresses_is_refused(pair: Pair, proxy: FaultProxy) -> None:
    done = pair.move("--to", f"{proxy.url}/{pair.old.vhost}")
    assert done.returncode == Exit.MISCONFIGURED
    assert done.stderr.endswith("are one virtual host\n")


def test_both_brokers_and_the_management_api_can_use_tls(pair: Pair) -> None:
    pair.declare()
    pair.send()
    tls = {f"MQ_{name.upper()}": value for name, value in pair.old.tls().items()}
    url = tls.pop("MQ_URL")
    listed: dict[str, tuple[int, Any]] = {f"/api/queues/{pair.old.vhost}": (200, [{"name": QUEUE}])}
    with serving(listed, pair.old.authority.issue("management", SERVER_NAME)) as api:
        words = ["--from", f"{url}/{pair.old.vhost}", "--to", f"{url}/{pair.new.vhost}"]
        words += ["--management", api]
        assert "untrusted" in pair.move(*words, **tls, MQ_TO_TLS_SERVER_NAME="other").stderr
        assert pair.move(*words, **tls).returncode == Exit.DRAINED
    assert numbers(pair.new) == [0]


def test_the_url_overrides_a_sides_variables_which_override_the_shared_ones() -> None:
    environ = {"MQ_PASSWORD": "both", "MQ_TO_PASSWORD": "own"}
    environ |= {"MQ_USERNAME": "worker", "MQ_SECRETS_DIR": "/nowhere", "MQ_TLS_CA": "/nowhere"}
    for side, url, login in [
        ("from", "amqp://host", ("worker", "both")),
        ("to", "amqp://user@host", ("user", "own")),
        ("to", "amqp://user:typed@host", ("user", "typed")),
    ]:
        address = broker_settings(side, url, environ).broker
        assert (address.username, address.password) == login


def test_errors_give_location_without_leaking_password(pair: Pair) -> None:
    for words, code, text in [
        (["--to", pair.new.url(password="s3cret")], Exit.REFUSED, pair.new.vhost),
        (["--from", "amqp://u:s3cret@127.0.0.1:2,127.0.0.1:1"], Exit.FAILED, "127.0.0.1:1/"),
        (["--from", "http://u:s3cret@host"], Exit.MISCONFIGURED, "--from: the scheme is not"),
        (["--to", "amqp://u@host"], Exit.MISCONFIGURED, "--to: it has no password"),
        (["--management", "http://u:s3cret@host"], Exit.MISCONFIGURED, "without a login"),
        (["--management", "http://127.0.0.1:1"], Exit.FAILED, "check --management"),
        (["amqp://u:s3cret@host"], Exit.MISCONFIGURED, "has no queue"),
    ]:
        done = pair.move(*words)
        assert (done.returncode, done.stdout) == (code, "")
        [line] = done.stderr.splitlines()
        assert text in line
        assert "s3cret" not in line


@pytest.mark.parametrize("side", ["--from", "--to"])
def test_a_connection_cut_mid_batch_loses_nothing(pair: Pair, proxy: FaultProxy, side: str) -> None:
    pair.declare(x_queue_type="quorum")
    pair.fill(200)
    proxy.to_broker.cut_after = proxy.from_broker.cut_after = 130_000
    vhost = (pair.old if side == "--from" else pair.new).vhost
    done = pair.move(side, f"{proxy.url}/{vhost}", MQ_MAX_UNCONFIRMED=50)
    assert done.returncode == Exit.FAILED
    assert f"disconnected  reason=connection_lost  detail=127.0.0.1:{proxy.port}" in done.stderr
    wait_until(lambda: not pair.consumers())
    assert pair.move(MQ_MAX_UNCONFIRMED=50).returncode == Exit.DRAINED
    assert count_duplicates(pair, 200) <= 50


@pytest.mark.parametrize("kind", TYPES)
def test_ten_kills_lose_nothing_keep_the_order_and_mark_duplicates(
    pair: Pair, proxy: FaultProxy, kind: str
) -> None:
    total, window = 2000, 50
    pair.declare(x_queue_type=kind)
    pair.fill(total)
    source = ("--from", f"{proxy.url}/{pair.old.vhost}")
    target = ("--to", f"{proxy.url}/{pair.new.vhost}")
    # The network stands still after so many bytes, and then comes the kill.
    deliveries = [(source, proxy.from_broker, count) for count in (20_000, 1500, 80_000)]
    publishes = [(target, proxy.to_broker, count) for count in (30_000, 1200, 100_000)]
    confirms = [(target, proxy.from_broker, 850)]
    cancels_and_acks = [(source, proxy.to_broker, count) for count in (800, 850, 900)]
    for words, way, count in [*deliveries, *publishes, *confirms, *cancels_and_acks]:
        way.hold_after = count
        with pair.moving(*words, MQ_MAX_UNCONFIRMED=window):
            wait_until(lambda way=way: not way.open.is_set())
        proxy.cut()
        way.open.set()
        wait_until(lambda: not pair.consumers())
    assert pair.old.depth(QUEUE) > 0
    assert pair.move(MQ_MAX_UNCONFIRMED=window).returncode == Exit.DRAINED
    assert 0 < count_duplicates(pair, total) <= 10 * window


def test_sigterm_finishes_the_batch_and_leaves_no_duplicate(pair: Pair, proxy: FaultProxy) -> None:
    pair.declare(x_queue_type="quorum")
    pair.fill(200)
    proxy.to_broker.hold_after = 5000
    with pair.moving("--to", f"{proxy.url}/{pair.new.vhost}", MQ_MAX_UNCONFIRMED=10) as (
        process,
        _,
    ):
        wait_until(lambda: not proxy.to_broker.open.is_set())
        process.terminate()
        proxy.to_broker.open.set()
        process.join()
    assert (process.exitcode, pair.new.depth(QUEUE)) == (Exit.FAILED, 10)
    assert pair.move().returncode == Exit.DRAINED
    assert count_duplicates(pair, 200) == 0


def test_follow_waits_for_consumers_to_leave_and_finds_new_queues(pair: Pair) -> None:
    pair.declare()
    with pair.old.channel() as channel:
        channel.basic_consume(QUEUE, print)
        with pair.moving("--follow") as (process, output):
            assert "skipped  queue=orders  detail=it has consumers" in output.readline()
            channel.close()
            pair.declare("later")
            for queue in (QUEUE, "later"):
                pair.send(queue)
                wait_until(lambda queue=queue: pair.new.depth(queue))
            process.terminate()
            printed = output.read()
            process.join()
    assert re.search(r"progress  moved=\d  left=\d  per_second=0  time_left=0:00:\d\d", printed)
    assert printed.endswith("moved 2, left 0\n")
    assert process.exitcode == Exit.DRAINED


def test_a_blocked_target_is_waited_for_beyond_the_timeout(pair: Pair) -> None:
    pair.declare()
    pair.fill(20)
    pair.new.ctl("set_vm_memory_high_watermark", "0")
    with pair.moving(MQ_CONFIRM_TIMEOUT=1) as (_, output):
        try:
            assert "blocked" in output.readline()
            sleep(1)
        finally:
            pair.new.ctl("set_vm_memory_high_watermark", "0.6")
        assert output.read().endswith("moved 20, left 0\n")
    assert count_duplicates(pair, 20) == 0


def declare_with_delay_queues(*sides: Broker) -> None:
    for side in sides:
        side.declare(QUEUE)
        for name, arguments in delay_queues(QUEUE).items():
            side.declare(name, **arguments)


def test_named_queue_takes_its_waiting_messages_along_without_a_new_long_wait(pair: Pair) -> None:
    declare_with_delay_queues(pair.old, pair.new)
    pair.fill(3, "orders.delay.6h")

    done = pair.move(QUEUE)

    assert (done.returncode, done.stdout.splitlines()[-1]) == (0, "moved 3, left 0")
    assert pair.old.depth("orders.delay.6h") == pair.new.depth("orders.delay.6h") == 0
    wait_until(lambda: pair.new.depth("orders.delay.5s") + pair.new.depth(QUEUE) == 3)


def test_waiting_messages_are_reported_if_the_target_has_no_delay_queues(pair: Pair) -> None:
    declare_with_delay_queues(pair.old)
    pair.new.declare(QUEUE)
    pair.fill(3, "orders.delay.6h")

    done = pair.move(QUEUE)

    assert (done.returncode, done.stdout.splitlines()[-1]) == (Exit.FAILED, "moved 0, left 3")
    assert "no queue 'orders.delay.5s'" in done.stdout


def test_waiting_messages_stay_while_their_queue_has_consumers(pair: Pair) -> None:
    declare_with_delay_queues(pair.old, pair.new)
    pair.fill(3, "orders.delay.6h")

    with pair.old.channel() as channel:
        channel.basic_consume(QUEUE, print)
        done = pair.move(QUEUE)

    assert "it moves with orders" in done.stdout
    assert pair.old.depth("orders.delay.6h") == 3


def test_messages_that_come_due_during_a_move_are_not_left_behind(pair: Pair) -> None:
    declare_with_delay_queues(pair.old, pair.new)
    with pair.old.channel() as channel:
        channel.confirm_delivery()
        for number in range(300):
            expiring = BasicProperties(expiration=str(number * 10))
            channel.basic_publish("", "orders.delay.6h", b"%d" % number, expiring)

    done = pair.move(QUEUE, MQ_MAX_UNCONFIRMED=2)

    assert (done.returncode, done.stdout.splitlines()[-1]) == (0, "moved 300, left 0")
    assert pair.old.depth(QUEUE) == pair.old.depth("orders.delay.6h") == 0
