"""Handing messages to threads and taking what became of them."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from threading import Barrier, Event
from time import sleep
from typing import Any, cast

import pytest

from tests.support.waiting import wait_until
from workers.amqp.session import Session
from workers.consume.executor import Executor
from workers.consume.result import Delivery, Outcome, Result
from workers.message import Message
from workers.testing import broker

SESSION = cast(Session, object())
PATIENCE = 60.0


def messages(count: int) -> list[Delivery]:
    return [Delivery(SESSION, tag, Message(b"%d" % tag)) for tag in range(1, count + 1)]


def started(
    handler: Callable[[Any], object],
    on_finished: Callable[[], None] = lambda: None,
    enough: int = 1,
    **settings: float,
) -> Executor:
    executor = Executor(broker.settings(**settings), handler, None)
    executor.start(on_finished, enough)
    return executor


def all_of(executor: Executor, count: int) -> list[Outcome]:
    """Collect so many outcomes, as the I/O thread does at its ticks."""
    outcomes: list[Outcome] = []

    def has_all() -> bool:
        outcomes.extend(executor.collect())
        return len(outcomes) >= count

    wait_until(has_all, every_s=0.001)
    return outcomes


def tags(outcomes: list[Outcome]) -> list[int]:
    return [outcome.delivery.tag for outcome in outcomes]


def nothing(_message: Message) -> None:
    """Handle at once."""


def test_each_delivery_has_one_outcome_whoever_takes_it() -> None:
    executor = started(nothing, enough=10, concurrency=8)
    given = messages(3000)
    for at in range(0, len(given), 7):
        executor.put(given[at : at + 7])
    outcomes = all_of(executor, len(given))
    assert sorted(tags(outcomes)) == [delivery.tag for delivery in given]
    assert {outcome.result for outcome in outcomes} == {Result.HANDLED}
    assert executor.in_flight == 0


def test_all_threads_work_at_the_same_time() -> None:
    together = Barrier(4)
    executor = started(lambda _message: together.wait(PATIENCE), concurrency=4)
    executor.put(messages(4))
    assert len(all_of(executor, 4)) == 4


def test_a_thread_that_has_nothing_left_says_so_once_for_all_of_its_outcomes() -> None:
    said, told = [], Event()

    def on_finished() -> None:
        said.append(True)
        told.set()

    executor = started(nothing, on_finished, enough=1000)
    executor.put(messages(100))
    assert told.wait(PATIENCE)
    sleep(0.05)
    assert len(said) == 1
    assert len(executor.collect()) == 100


def test_enough_outcomes_are_told_of_while_the_thread_still_works() -> None:
    told, go_on = Event(), Event()

    def handler(message: Message) -> None:
        if message.body == b"6":
            go_on.wait(PATIENCE)

    executor = started(handler, told.set, enough=5)
    executor.put(messages(10))
    assert told.wait(PATIENCE)
    assert len(executor.collect()) == 5
    go_on.set()
    assert len(all_of(executor, 5)) == 5


def test_what_no_handler_has_begun_can_be_taken_back() -> None:
    begun, go_on = Event(), Event()

    def handler(_message: Message) -> None:
        begun.set()
        go_on.wait(PATIENCE)

    executor = started(handler)
    executor.put(messages(5))
    assert begun.wait(PATIENCE)
    assert [delivery.tag for delivery in executor.take_back()] == [2, 3, 4, 5]
    assert executor.in_flight == 1
    go_on.set()
    assert tags(all_of(executor, 1)) == [1]
    assert executor.in_flight == 0


def test_a_thread_that_has_ended_is_known(monkeypatch: pytest.MonkeyPatch) -> None:
    def judge(*_: object) -> None:
        raise SystemExit  # it never raises; this stands for a fault of ours

    monkeypatch.setattr("workers.consume.executor.judge", judge)
    monkeypatch.setattr("threading.excepthook", lambda _raised: None)
    executor = started(nothing)
    assert executor.enforce_deadlines() is None
    executor.put(messages(1))
    fault = wait_until(executor.enforce_deadlines, PATIENCE)
    assert fault == "a thread that runs handlers has ended"


def test_threads_end_after_what_they_have_to_do() -> None:
    executor = started(nothing, concurrency=3)
    executor.put(messages(10))
    executor.close()
    assert len(all_of(executor, 10)) == 10
    for thread in executor._threads:
        thread.join(PATIENCE)
        assert not thread.is_alive()


@pytest.fixture
def sizes() -> list[int]:
    return []


def noting(sizes: list[int]) -> Callable[[list[Message]], None]:
    def handler(batch: list[Message]) -> None:
        sizes.append(len(batch))

    return handler


def test_a_batch_takes_as_many_as_there_are_up_to_its_size(sizes: list[int]) -> None:
    executor = started(noting(sizes), batch=40, batch_wait=0.01, concurrency=2)
    executor.put(messages(100))
    outcomes = all_of(executor, 100)
    assert sorted(sizes) == [20, 40, 40]
    assert sorted(tags(outcomes)) == list(range(1, 101))


def test_a_batch_waits_for_more_until_its_time_is_over(sizes: list[int]) -> None:
    executor = started(noting(sizes), batch=10, batch_wait=0.3)
    for delivery in messages(3):
        executor.put([delivery])
        sleep(0.05)
    all_of(executor, 3)
    assert sizes == [3]


def test_a_full_batch_does_not_wait(sizes: list[int]) -> None:
    executor = started(noting(sizes), batch=3, batch_wait=60)
    executor.put(messages(2))
    sleep(0.05)
    executor.put(messages(1))
    all_of(executor, 3)
    assert sizes == [3]


@pytest.fixture(autouse=True)
def no_thread_raises(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    raised: list[object] = []
    monkeypatch.setattr("threading.excepthook", raised.append)
    yield
    assert not raised
