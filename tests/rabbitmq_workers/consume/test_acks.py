"""Acks in any order of completion, and their audit lines."""

import json
import signal
from collections import Counter
from contextlib import closing
from itertools import pairwise, permutations, product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers.consume.acks import OpenTags
from rabbitmq_workers.message import Message
from rabbitmq_workers.telemetry.audit import compress_ids, write_handled
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

TAGS = (1, 2, 4, 5)
"""The delivery tags. 3 is missing, as when pika itself rejects a message that it can't decode."""


class Channel:
    """A model of the broker's unacknowledged deliveries, to compare with OpenTags."""

    def __init__(self) -> None:
        self.tags = OpenTags()
        self.running = set(TAGS)
        self.unacked = set(TAGS)
        for tag in TAGS:
            self.tags.add(tag)

    def end(self, tag: int, handled: bool) -> None:
        """Finish the handler of a delivery. Unless `handled`, the worker rejects the message."""
        self.running.remove(tag)
        if handled:
            self.tags.handle(tag)
        else:
            self.unacked.remove(tag)
            self.tags.remove(tag)
        assert self.tags.handled == len(self.unacked) - len(self.running)

    def acknowledge(self) -> None:
        """Send the pending acks, and check that only running handlers' deliveries stay unacked."""
        through, beyond = self.tags.take()
        if through is not None:
            assert through in self.unacked, "406 PRECONDITION_FAILED - unknown delivery tag"
            self.unacked = {each for each in self.unacked if each > through}
        for tag in beyond:
            assert tag in self.unacked, "406 PRECONDITION_FAILED - unknown delivery tag"
            self.unacked.remove(tag)
        assert self.unacked == self.running


def test_acks_are_correct_for_any_completion_order_and_flush_time() -> None:
    booleans = tuple(product((True, False), repeat=len(TAGS)))
    for order, handled, acknowledged in product(permutations(TAGS), booleans, booleans):
        channel = Channel()
        for tag, is_handled, is_acknowledged in zip(order, handled, acknowledged, strict=True):
            channel.end(tag, is_handled)
            if is_acknowledged:
                channel.acknowledge()
        channel.acknowledge()


def test_no_pending_acks_returns_none_instead_of_tag_0() -> None:
    assert OpenTags().take() == (None, [])


def test_tags_after_slow_handler_are_acked_individually() -> None:
    tags = OpenTags()
    for tag in range(1, 6):
        tags.add(tag)
    for tag in (5, 2, 1, 4):
        tags.handle(tag)
    assert tags.take() == (2, [4, 5])


def message(id_: str | None, redelivered: bool = False) -> Message:
    return Message(b"", id_, redelivered, None, {})


@given(st.lists(st.integers(1, 20), max_size=60))
def test_ranges_cover_each_sequence_number_once_per_occurrence(sequences: list[int]) -> None:
    runs = compress_ids(message(f"5f0c-{each}") for each in sequences).get("5f0c", [])
    named = Counter(each for first, last in runs for each in range(first, last + 1))
    assert named == Counter(sequences)
    if len(set(sequences)) == len(sequences):
        assert all(before[1] + 1 < after[0] for before, after in pairwise(runs)), "not the longest"


def test_audit_ignores_ids_without_sequence_number() -> None:
    assert compress_ids(map(message, ["a-1", "7d9b2c", "a-", "-3", "x-y", "a-2"])) == {
        "a": [[1, 2]]
    }


def test_audit_line_marks_possible_duplicates(
    capsys: pytest.CaptureFixture[str],
) -> None:
    republished = Message(b"", "a-2", headers={"x-republished": True})
    write_handled([message("a-1"), message("b-7", redelivered=True), message(None), republished])
    lines = capsys.readouterr().out.splitlines()
    assert [json.loads(line) for line in lines] == [
        {
            "event": "handled",
            "ranges": {"a": [[1, 2]], "b": [[7, 7]]},
            "marked": {"a": [[2, 2]], "b": [[7, 7]]},
            "redelivered": 1,
        }
    ]


def test_message_with_custom_id_is_audited_by_audit_id_header() -> None:
    assert compress_ids([Message(b"", "order-5512", headers={"x-audit-id": "a-3"})]) == {
        "a": [[3, 3]]
    }


@pytest.mark.needs("broker")
@pytest.mark.parametrize("audit", [True, False])
def test_each_confirm_ack_and_dead_letter_is_audited_once_on_request(
    harness: WorkerHarness, audit: bool
) -> None:
    producer = harness.start("produce", count=4, audit=audit)
    consumer = harness.start("run", handler="trial:reject_poison", count=3, audit=audit)
    assert (producer.exit_code(), consumer.exit_code()) == (0, 0)
    confirmed = [line["through"] for line in producer.find("confirmed")]
    dead = [
        runs for line in consumer.find("dead_lettered") for runs in line.get("ranges", {}).values()
    ]
    audited = confirmed.count(4), consumer.handled.total(), dead
    assert audited == ((1, 3, [[[3, 3]]]) if audit else (0, 0, []))


@pytest.mark.needs("broker")
def test_handler_that_outlives_its_connection_acks_nothing_on_the_next_one(
    shop: AppHarness,
) -> None:
    source = """
    import threading

    app = App()
    redelivered = threading.Event()

    @app.consumer(FIRST, concurrency=2)
    def export(message: Message) -> None:
        say("started", body=message.body.decode())
        if message.redelivered:
            redelivered.set()
            time.sleep(3600)
        redelivered.wait()
    """
    shop.first.publish(b"order")
    with closing(FaultProxy(shop.first.broker.amqp_port)) as proxy:
        worker = shop.run(source, url=proxy.url, prefetch=2)
        worker.wait_for("started")

        # Both deliveries have the tag 1, so the first call's ack would settle the second delivery.
        proxy.cut()
        worker.until(lambda: worker.metric("consumed_total", result="handled"), "the first call")
        shop.first.publish(b"later")
        worker.wait_for("started", body="later")

        assert worker.metric("stale_acks_total") == 1
        worker.signal(signal.SIGKILL)

    wait_until(lambda: b"order" in [body for _, body in shop.first.fetch(shop.first.queue)])
