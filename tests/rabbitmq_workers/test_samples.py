"""The sample producer and consumer, which the chart runs by default."""

import logging
from itertools import chain, islice

import pytest

from rabbitmq_workers.testing import MemoryBroker
from sample_workers.consumer import handle
from sample_workers.producer import greetings


@pytest.mark.parametrize(
    ("rate", "size"),
    [(None, 1), ("", 1), ("0.5", 1), ("1", 1), ("2.1", 3), ("1000000", 5000), ("0", 5000)],
)
def test_producer_yields_a_second_of_numbered_greetings_at_a_time(
    monkeypatch: pytest.MonkeyPatch, rate: str | None, size: int
) -> None:
    if rate is not None:
        monkeypatch.setenv("MQ_RATE", rate)

    batches = list(islice(greetings(), 3))

    assert [len(batch) for batch in batches] == [size] * 3
    for number, greeting in enumerate(chain(*batches), start=1):
        assert greeting == f"Hello World {number}!"


@pytest.mark.parametrize(
    ("body", "text"),
    [
        pytest.param("Grüße 1!\n".encode(), "Grüße 1!\n", id="text"),
        pytest.param(b"", "", id="empty"),
        pytest.param(b"a\xff", "a\N{REPLACEMENT CHARACTER}", id="binary"),
        pytest.param(b"a" * 1000 + b"b", "a" * 1000, id="long"),
    ],
)
def test_consumer_logs_the_start_and_the_size_of_any_body_in_the_queue_test(
    caplog: pytest.LogCaptureFixture, body: bytes, text: str
) -> None:
    with caplog.at_level(logging.INFO), MemoryBroker({"test": handle}) as broker:
        broker.publish(body, "test")

    (record,) = caplog.records
    assert (record.levelname, record.message) == ("INFO", "received")
    assert (vars(record)["body"], vars(record)["size"]) == (text, len(body))


@pytest.mark.parametrize("queue", ["orders", "test.dead", "tests"])
def test_consumer_of_another_queue_retries_all_but_the_producers_messages(queue: str) -> None:
    foreign = [b"", b'{"id": 1}', b"Hello World!", b"Hello World 1! Please ship it."]
    with MemoryBroker({queue: handle}, raise_errors=False) as broker:
        consumed = broker.deliver(queue, [*foreign, *next(greetings())])

    assert [message.body for message in consumed.acked] == [b"Hello World 1!"]
    assert [message.body for message in consumed.retried] == foreign
