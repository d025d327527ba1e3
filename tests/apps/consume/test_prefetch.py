"""A consumer holds what it can do soon, and pauses where everything fails."""

from __future__ import annotations

import time
from typing import Any, cast

import pytest

from tests.apps.conftest import WorkerHarness, failed_deliveries
from workers import Message
from workers.amqp.session import Session
from workers.consume import prefetch
from workers.consume.prefetch import IN_A_ROW, Pause, PoisonWatch, Prefetch
from workers.consume.result import Delivery, Outcome, Result
from workers.shutdown import Exit

LIMIT = 1000


def outcomes(count: int, result: Result = Result.HANDLED, took: float = 0.0) -> list[Outcome]:
    return [Outcome(Delivery(cast(Session, None), 1, Message(b"x")), result, took)] * count


def finish(held: Prefetch, finished: list[Outcome]) -> None:
    for _ in finished:
        held.took(1)
    held.measure(finished)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """Give a clock that tests turn."""
    now = [0.0]
    monkeypatch.setattr(prefetch, "monotonic", lambda: now[0])
    return now


@pytest.mark.parametrize(("took", "wanted"), [(0.0001, 100), (0.04, 50), (0.5, 4), (18, 2)])
def test_two_threads_have_a_second_of_work_ahead(took: float, wanted: int) -> None:
    held = Prefetch(100, LIMIT)
    assert held.wanted(threads=2, least=2) == 2
    finish(held, outcomes(3, took=took))
    assert held.wanted(threads=2, least=2) == wanted


def test_failures_say_nothing_of_the_pace() -> None:
    held = Prefetch(100, LIMIT)
    finish(held, outcomes(3, Result.FAILED))
    assert held.wanted(threads=1, least=1) == 1


def test_large_bodies_are_held_in_small_numbers() -> None:
    held = Prefetch(100, LIMIT)
    finish(held, outcomes(3))
    for _ in range(5):
        held.took(300)
    assert held.crowded(5)
    assert held.wanted(threads=1, least=1) == 3


def test_handlers_that_have_become_slow_are_known_before_they_end(clock: list[float]) -> None:
    held = Prefetch(100, LIMIT)
    held.took(1)
    held.measure(outcomes(1))
    clock[0] = 600  # idle
    held.took(1)
    assert not held.stalled()
    clock[0] += 18
    held.measure([])  # as each tick does
    assert held.stalled()
    assert held.wanted(threads=1, least=1) == 1


def test_pauses_double_until_a_message_is_handled(clock: list[float]) -> None:
    pause = Pause(longest=1)
    assert not pause.begins(outcomes(IN_A_ROW - 1, Result.FAILED), in_flight=5)
    lengths, tries = [], []
    for _ in range(6):
        assert pause.begins(outcomes(1, Result.FAILED), in_flight=0)
        assert not pause.begins(outcomes(1, Result.FAILED), in_flight=0), "it is one pause, not two"
        lengths.append(pause.seconds)
        tries.append(pause.tries)
        assert not pause.ends()
        clock[0] += pause.seconds
        assert pause.ends()
        assert not pause.begins(outcomes(1, Result.FAILED), in_flight=1), "others may be fine"
        assert not pause.begins([], in_flight=0)
    assert lengths == [0.1, 0.2, 0.4, 0.8, 1, 1]
    assert tries == [1, 2, 3, 4, 5, 6]
    assert not pause.begins(outcomes(1), in_flight=0)
    assert (pause.failures, pause.seconds, pause.tries) == (0, 0, 0)


def declare(harness: WorkerHarness, **arguments: Any) -> None:
    """Make the queue anew, without a dead-letter exchange."""
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, **arguments)


@pytest.mark.needs("broker")
def test_an_outage_costs_no_message(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="quorum")
    produced = harness.produce(100)
    consumer = harness.start(
        "consume", handler="trial:fail_until", seconds=time.time() + 5, failure_pause=30
    )
    warning = consumer.wait_for("no_dead_letters")
    assert warning["queue"] == harness.queue
    consumer.wait_for("paused", seconds=0.8)
    status, words = consumer.ask("/readyz")
    assert (status, words.split(":")[0]) in ((503, "paused for 0.8 s"), (200, "ok\n"))
    consumer.until(lambda: len(consumer.handled) == 100, "all of them")
    assert consumer.handled == dict.fromkeys(produced, 1)
    assert consumer.stop() == 0


@pytest.mark.needs("broker")
def test_messages_that_always_fail_keep_no_others_back(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="classic")
    harness.produce(3)
    with harness.broker.channel() as channel:
        for body in (b"3!", b"3!", *[b"good"] * 5):
            channel.basic_publish("", harness.queue, body)
    consumer = harness.start("consume", handler="trial:fail_on_poison", failure_pause=30)
    consumer.until(
        lambda: consumer.metric("consumed_total", result="handled") == 2 + 5,
        "all but the three that fail",
    )
    consumer.end()


@pytest.mark.needs("broker")
def test_a_message_alone_is_tried_once_after_each_pause(harness: WorkerHarness) -> None:
    harness.redeclare(delivery_limit=20)
    harness.produce(3)
    handler = "trial:fail_until"
    consumer = harness.start(
        "consume", handler=handler, seconds=time.time() + 3600, failure_pause=30
    )
    consumer.wait_for("paused", seconds=1.6)
    assert len(consumer.find("failed")) <= IN_A_ROW + 1 + 2 + 3 + 3 + 3
    assert harness.dead_letters == 0
    consumer.end()


@pytest.mark.needs("broker")
def test_a_queue_that_goes_with_its_last_consumer_keeps_its_messages_until_then(
    harness: WorkerHarness,
) -> None:
    harness.broker.delete(harness.queue)
    with harness.broker.channel() as channel:
        channel.queue_declare(harness.queue, durable=True, auto_delete=True)
    harness.produce(200)
    consumer = harness.start("consume", handler="trial:slow", seconds=0.01, count=200)
    assert consumer.exit_code() == 0
    assert len(consumer.handled) == 200
    assert consumer.find("auto_delete", queue=harness.queue)


@pytest.mark.needs("broker")
def test_a_stream_is_refused(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="stream")
    consumer = harness.start("consume")
    assert consumer.exit_code() == Exit.REFUSED
    assert "is a stream" in consumer.find("refused")[0]["detail"]


@pytest.mark.needs("broker")
def test_no_message_is_held_until_the_broker_takes_it_back(harness: WorkerHarness) -> None:
    declare(harness, x_queue_type="quorum", x_consumer_timeout=4000)
    harness.produce(12)
    consumer = harness.start("consume", handler="trial:slow", seconds=0.5, count=12)
    assert consumer.exit_code() == 0
    assert set(consumer.handled.values()) == {1}
    assert not consumer.find("disconnected")


@pytest.mark.needs("broker")
def test_a_consumer_whose_handler_turns_slow_requeues_what_it_prefetched(
    harness: WorkerHarness,
) -> None:
    with harness.broker.channel() as channel:
        for seconds in [b"0"] * 200 + [b"2"] * 100:
            channel.basic_publish("", harness.queue, seconds)
    consumer = harness.start("consume", handler="trial:sleep_as_told")
    consumer.until(lambda: consumer.metric("consumed_total", result="handled") > 200, "a slow one")
    consumer.until(lambda: harness.broker.depth(harness.queue) > 80, "requeued messages")
    assert consumer.stop() == 0
    assert not any(failed_deliveries(properties) for properties, _ in harness.fetch(harness.queue))


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    "arguments",
    [
        {"x_dead_letter_exchange": "not-there"},
        {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": "not-there"},
    ],
)
def test_dead_letters_that_lead_nowhere_are_told(
    harness: WorkerHarness, arguments: dict[str, str]
) -> None:
    declare(harness, x_queue_type="quorum", **arguments)
    warning = harness.start("consume").wait_for("no_dead_letters")
    assert "names 'not-there', which doesn't exist" in warning["detail"]


@pytest.mark.needs("broker")
def test_two_slow_workers_share_two_messages(harness: WorkerHarness) -> None:
    harness.produce(2)
    consumers = [
        harness.start("consume", handler="trial:slow", seconds=4, count=1) for _ in range(2)
    ]
    assert [consumer.exit_code() for consumer in consumers] == [0, 0]
    assert [len(consumer.handled) for consumer in consumers] == [1, 1]
    assert not consumers[0].find("no_dead_letters")


@pytest.mark.needs("broker")
def test_large_bodies_after_small_ones_are_given_back(harness: WorkerHarness) -> None:
    with harness.broker.channel() as channel:
        for size in [1] * 200 + [100_000] * 50:
            channel.basic_publish("", harness.queue, b"x" * size)
    consumer = harness.start("consume", handler="trial:slow_when_large", max_buffer_bytes=400_000)
    consumer.until(lambda: bool(consumer.find("measured", size=100_000)), "large ones")
    consumer.until(lambda: 1 <= consumer.metric("in_flight") <= 4, "no more than may be held")
    assert len(consumer.find("measured", size=100_000)) < 40, "it is only the end of the queue"
    assert consumer.stop() == 0
    assert len(consumer.find("measured")) + len(harness.fetch(harness.queue)) == 250


def message(count: int | None, redelivered: bool = True) -> Message:
    headers = None if count is None else {"x-delivery-count": count}
    return Message(b"body", redelivered=redelivered, headers=headers)


def test_a_message_that_was_counted_has_the_next_one_taken_alone() -> None:
    suspects = PoisonWatch(most=10)
    assert suspects.due, "nobody knows what killed the process before"
    suspects.look_at(message(count=1))
    assert suspects.due


@pytest.mark.parametrize(("count", "redelivered"), [(None, False), (None, True), (0, True)])
def test_one_that_was_not_counted_is_the_last_to_be_taken_alone(
    count: int | None, redelivered: bool
) -> None:
    suspects = PoisonWatch(most=10)
    suspects.look_at(message(count, redelivered))
    assert not suspects.due


def test_no_more_are_taken_alone_than_one_worker_can_have_held() -> None:
    suspects = PoisonWatch(most=2)
    for _ in range(2):
        suspects.look_at(message(count=1))
    assert not suspects.due


@pytest.mark.needs("broker")
def test_a_queue_with_a_single_active_consumer_is_consumed(harness: WorkerHarness) -> None:
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, x_queue_type="quorum", x_single_active_consumer=True)
    produced = harness.produce(300)
    consumer = harness.start("consume", count=300)
    assert consumer.exit_code() == 0
    assert consumer.handled.keys() == produced
    assert not consumer.find("disconnected")
