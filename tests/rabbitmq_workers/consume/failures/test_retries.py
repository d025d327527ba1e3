"""The retry policy, and how a failed batch runs again."""

from typing import Any

import pytest
from pika import BasicProperties, spec

from rabbitmq_workers import Message, Reject, Retry
from rabbitmq_workers.consume.failures.retries import RetryPolicy
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.options import QueueOptions, resolve
from rabbitmq_workers.testing import Consumed
from tests.rabbitmq_workers.fake_queue import consume
from tests.support.waiting import wait_until

ROWS = [str(number) for number in range(50)]


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({"retries": 20}, "1 of 20 in 5 s, the last retry in 3 h"),
        ({"retries": 4, "backoff": "10,20"}, "1 of 4 in 10 s, the last retry in 70 s"),
        ({"retries": 0}, "none left"),
        ({"retries": -1}, "in 5 s, without a limit"),
        ({}, "1 of 10 in 5 s, the last retry in 53 min"),
    ],
)
def test_first_failure_says_how_long_retries_last(given: QueueOptions, text: str) -> None:
    assert RetryPolicy(resolve(given, {}, {})).describe(attempt=1) == text


def test_forged_origin_header_does_not_replace_the_brokers_route() -> None:
    forged = {"x-original-exchange": "admin", "x-original-routing-key": "user.delete"}
    method = spec.Basic.Deliver(exchange="shop", routing_key="order")
    message = Message.delivered(method, BasicProperties(headers=forged), b"")
    assert (message.exchange, message.routing_key) == ("shop", "order")
    assert (message.original_exchange, message.original_routing_key) == ("shop", "order")


def store(
    bad: list[str], error: Exception, **options: Any
) -> tuple[Consumed, list[tuple[int, list[str]]]]:
    """Deliver ROWS to a handler that fails on `bad`. Also returns each call's attempt and rows."""
    calls = []

    def handler(rows: list[str], messages: list[Message]) -> None:
        calls.append((messages[0].attempt, rows))
        if set(rows) & set(bad):
            raise error

    return consume(handler, ROWS, **options), calls


def dead_rows(consumed: Consumed) -> list[str]:
    return [message.body.decode() for message in consumed.dead]


@pytest.mark.parametrize("error", [ValueError("constraint"), Reject("constraint"), Retry(after=1)])
@pytest.mark.parametrize("retries", [0, 2])
@pytest.mark.parametrize("bad", [["17"], ["0", "1", "2", "3", "49"]])
@pytest.mark.parametrize("is_single_active", [False, True])
def test_only_the_bad_rows_of_a_batch_become_dead_letters(
    error: Exception, retries: int, bad: list[str], is_single_active: bool
) -> None:
    consumed, _ = store(bad, error, retries=retries, single_active_consumer=is_single_active)
    assert dead_rows(consumed) == bad


def test_good_rows_of_a_failed_batch_are_handled_in_their_first_attempt() -> None:
    consumed, _ = store(["17"], ValueError(), retries=2)
    assert [message.body for message in consumed.retried] == [b"17"]


def test_outage_costs_a_batch_three_single_calls_and_its_last_attempt_runs_alone() -> None:
    _, calls = store(ROWS, ConnectionError(), retries=1)
    assert [len(rows) for attempt, rows in calls if attempt == 1] == [50, 1, 1, 1]
    assert [len(rows) for attempt, rows in calls if attempt == 2] == [1] * 50


def test_three_bad_rows_at_the_front_do_not_hold_up_the_rest_twice() -> None:
    consumed, _ = store(["0", "1", "2"], ValueError(), retries=5)
    assert max(len(result.attempts) for result in consumed.results if result.acked) == 2


def test_bad_rows_cost_no_retry_to_another_batch_that_fails_at_the_same_time(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    collect = Runner.collect

    def collect_when_all_have_finished(runner: Runner) -> object:
        wait_until(lambda: len(runner._finished) == len(runner._jobs), every_s=0.001)
        return collect(runner)

    monkeypatch.setattr(Runner, "collect", collect_when_all_have_finished)

    consumed, calls = store(["0", "1", "2", "49"], ValueError(), batch=25, retries=2)

    assert calls[:2] == [(1, ROWS[:25]), (1, ROWS[25:])]
    assert [len(result.attempts) for result in consumed.results[25:49]] == [1] * 24


def test_batch_that_raises_retry_is_not_split() -> None:
    _, calls = store(ROWS, Retry(after=1), retries=1)
    assert [len(rows) for attempt, rows in calls if attempt == 1] == [50]


def test_split_on_a_single_active_queue_keeps_the_order() -> None:
    options = {"batch": 10, "single_active_consumer": True}
    _, calls = store(["3"], Reject("constraint"), **options)
    assert [row for _, rows in calls[1:] for row in rows] == ROWS
