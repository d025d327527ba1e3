"""The choice of a delay queue, invalid delays, and delays under MemoryBroker."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from rabbitmq_workers import App, BadMessageError, ConfigError, Message, Publisher, Retry, publish
from rabbitmq_workers.delays import Duration, Hop, next_hop
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.fake_queue import consume
from tests.support.harness import WorkerHarness


@pytest.mark.parametrize(
    ("seconds", "hop"),
    [
        (0, Hop("q")),
        (0.0001, Hop("q.delay.5s", "1")),
        (4.5, Hop("q.delay.5s", "4500")),
        (58, Hop("q.delay.5s")),
        (59.9, Hop("q.delay.1m")),
        (3600, Hop("q.delay.10m")),
        (86_400, Hop("q.delay.6h")),
    ],
)
def test_next_hop_is_the_longest_delay_queue_that_fits(seconds: float, hop: Hop) -> None:
    assert next_hop("q", seconds) == hop


@pytest.mark.parametrize("delay", [float("nan"), float("inf"), True, "soon", 1.8e9])
def test_invalid_delay_is_refused_everywhere(delay: Any) -> None:
    with MemoryBroker(), pytest.raises(BadMessageError, match="The delay can't be"):
        publish("job", "q", delay=delay)
    with pytest.raises(ValueError, match=r"Retry\(after="):
        Retry(after=delay)
    with pytest.raises(ConfigError, match="backoff="):
        App().consumer("q", backoff=[5, delay])


@pytest.mark.needs("broker")
@pytest.mark.parametrize("delay", [0, -0.001, timedelta(days=-1)], ids=str)
def test_delay_in_the_past_means_no_delay(harness: WorkerHarness, delay: Duration) -> None:
    with Publisher(harness.broker.url()) as publisher:
        publisher.publish("job", harness.queue, delay=delay)

    [(properties, body)] = harness.fetch(harness.queue)
    assert (body, properties.headers) == (b"job", None)
    assert Retry(after=delay).after == 0


def test_negative_backoff_is_refused() -> None:
    with pytest.raises(ConfigError, match="backoff="):
        App().consumer("q", backoff=[5, -1])


@pytest.mark.parametrize(
    "given", [{"exchange": "shop"}, {"expiration": 5}, {"headers": {"CC": ["other"]}}], ids=str
)
def test_delay_is_refused_with_what_would_bypass_it(given: dict[str, Any]) -> None:
    with MemoryBroker(), pytest.raises(BadMessageError, match="a delay"):
        publish("job", "q", delay=60, **given)


def test_memory_broker_delivers_delayed_messages_by_due_time() -> None:
    bodies: list[str] = []

    def handle(body: str) -> None:
        bodies.append(body)

    tomorrow = datetime.now(UTC) + timedelta(days=1)
    with MemoryBroker({"q": handle}) as broker:
        publish("tomorrow", "q", delay=timedelta(days=1))
        publish("soon", "q", delay=2)
        publish("now", "q")
        broker.advance(timedelta(days=1))

    assert bodies == ["now", "soon", "tomorrow"]
    due_at = broker.published("q")[0].due_at
    assert due_at is not None
    assert due_at >= tomorrow


def test_forwarded_headers_cost_the_new_message_no_attempt() -> None:
    attempts: list[int] = []

    def forward(message: Message) -> None:
        if message.attempt == 1:
            raise Retry
        publish(message.body, "next", headers=message.headers)

    def handle(message: Message) -> None:
        attempts.append(message.attempt)

    with MemoryBroker({"first": forward, "next": handle}):
        publish("job", "first")

    assert attempts == [1]


@pytest.mark.parametrize("single_active", [False, True])
def test_retry_uses_up_an_attempt(single_active: bool) -> None:
    def handle(_message: Message) -> None:
        raise Retry(after=timedelta(hours=1))

    [result] = consume(handle, ["job"], retries=2, single_active_consumer=single_active).results
    assert [attempt.message.attempt for attempt in result.attempts] == [1, 2, 3]
    assert result.dead
