"""A scan reads a whole queue and gives it back in order."""

from collections.abc import Iterator
from contextlib import closing, contextmanager

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.link import open_link
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.cli.dead import scan
from rabbitmq_workers.settings import load_connection
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")


@contextmanager
def scanning(harness: WorkerHarness, queue: str, url: str = "") -> Iterator[scan.Scan]:
    login = load_connection(url or harness.broker.url())
    with (
        keep_raw_properties(),
        closing(BackgroundPublisher(lambda: login)) as publisher,
        open_link(login) as link,
    ):
        yield scan.Scan(link, publisher, queue)


def test_scan_of_more_batches_than_the_broker_buffers_keeps_the_order(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scan, "BATCH", 1)
    sent = [str(number).encode() for number in range(100)]
    harness.publish(*sent)
    wait_until(lambda: harness.broker.depth(harness.queue) == len(sent))
    with scanning(harness, harness.queue) as whole:
        batches = list(whole.batches())
    assert [each.body for [each] in batches] == sent
    assert [body for _, body in harness.fetch(harness.queue)] == sent


@pytest.mark.parametrize(("small", "mebibytes"), [(0, 16), (128, 32)])
def test_scan_of_large_messages_keeps_its_batches_small_even_after_small_messages(
    harness: WorkerHarness, small: int, mebibytes: int
) -> None:
    sent = [b""] * small + [bytes(2**20)] * 50
    harness.publish(*sent)
    wait_until(lambda: harness.broker.depth(harness.queue) == len(sent))

    with scanning(harness, harness.queue) as whole:
        sizes = [sum(len(each.body) for each in batch) for batch in whole.batches()]

    assert max(sizes) <= mebibytes * 2**20
    assert (whole.seen, whole.not_returned) == (len(sent), 0)


def test_scan_takes_a_slow_message_and_gives_up_on_one_that_is_gone(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("rabbitmq_workers.amqp.link.IDLE_SECONDS", 0.5)
    large = b"x" * 500_000
    harness.publish(b"gone", large)
    wait_until(lambda: harness.broker.depth(harness.queue) == 2)

    with (
        closing(FaultProxy(harness.broker.amqp_port)) as proxy,
        scanning(harness, harness.queue, proxy.url) as slow,
        harness.broker.channel() as other_reader,
    ):
        other_reader.basic_get(harness.queue, auto_ack=True)
        proxy.from_broker.bytes_per_second = len(large)
        [[received]] = slow.batches()

    assert (received.body, slow.unread) == (large, 1)


@pytest.mark.parametrize("queue_type", ["quorum", "classic"])
@pytest.mark.slow
def test_any_sequence_of_scans_that_stop_early_keeps_the_order(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch, queue_type: str
) -> None:
    monkeypatch.setattr(scan, "BATCH", 3)

    def find(body: bytes, removes: bool) -> None:
        with scanning(harness, harness.queue) as search:
            search.wanted = 1
            for batch in search.batches():
                for received in batch:
                    if received.body == body:
                        search.wanted = 0
                        if removes:
                            search.remove(received)
            assert (search.unread, search.not_returned) == (0, 0)

    @settings(max_examples=5, database=None)
    @given(st.lists(st.tuples(st.integers(0, 7), st.booleans()), max_size=4))
    @example([(6, False), (0, False), (0, True), (1, True)])
    def check(steps: list[tuple[int, bool]]) -> None:
        harness.replace_queue(x_queue_type=queue_type)
        model = [str(number).encode() for number in range(12)]
        harness.publish(*model)
        for position, removes in steps:
            wait_until(lambda: harness.broker.depth(harness.queue) == len(model))
            find(model[position], removes)
            if removes:
                del model[position]
        assert [body for _, body in harness.fetch(harness.queue)] == model

    check()
