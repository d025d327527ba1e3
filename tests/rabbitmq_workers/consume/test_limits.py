"""The prefetch, the throttle and a runner's bookkeeping, without a broker."""

from __future__ import annotations

from contextlib import closing
from threading import Barrier, Event
from typing import Any, cast

import pytest
from pika import BasicProperties, spec

from rabbitmq_workers import ConfigError, Message
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.backlog import FAILURES_IN_A_ROW, Backlog, Throttle
from rabbitmq_workers.consume.limits import Limits
from rabbitmq_workers.consume.results import Delivery
from rabbitmq_workers.consume.retries import RetryPolicy
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.message import Result
from rabbitmq_workers.testing.fakes import make_settings
from tests.support.waiting import wait_until


def plain(_message: Message) -> None: ...
async def awaited(_message: Message) -> None: ...
def batched(_messages: list[Message]) -> None: ...


def limits_of(handler: Any, **settings: Any) -> Limits:
    spec = ConsumerSpec.from_function("queue", handler)
    return Limits.for_consumer(make_settings(**settings), spec)


def delivery(attempt: int = 1) -> Delivery:
    return Delivery(cast(Session, None), None, b"", b"", attempt, Message(b""))


@pytest.mark.parametrize(
    ("handler", "given", "expected"),
    [
        (plain, {}, (1, 1, 4)),
        (plain, {"concurrency": 8}, (8, 1, 32)),
        (plain, {"prefetch": 100}, (1, 1, 100)),
        (awaited, {}, (100, 1, 400)),
        (awaited, {"pool": "processes"}, (1, 1, 4)),
        (awaited, {"single_active_consumer": True}, (1, 1, 1)),
        (batched, {"concurrency": 2}, (2, 50, 200)),
        (batched, {"prefetch": 10}, (1, 5, 10)),
        (batched, {"concurrency": 1000}, (1000, 50, 65535)),
    ],
)
def test_prefetch_follows_concurrency_unless_set(
    handler: Any, given: dict[str, Any], expected: tuple[int, int, int]
) -> None:
    assert limits_of(handler, **given)[:3] == expected


@pytest.mark.parametrize(
    ("handler", "given", "prefetch", "consumer_timeout"),
    [
        (plain, {}, 4, None),
        (plain, {"handler_timeout": 300}, 4, None),
        (plain, {"handler_timeout": 500}, 2, None),
        (plain, {"handler_timeout": 7200}, 1, 14_700),
        (plain, {"handler_timeout": 7200, "concurrency": 8}, 8, 14_700),
        (plain, {"handler_timeout": 60, "prefetch": 100}, 100, 6360),
        (batched, {"handler_timeout": 10}, 100, None),
        (batched, {"handler_timeout": 60}, 100, 6480),
    ],
)
def test_long_timeout_lowers_the_default_prefetch_and_raises_the_consumer_timeout(
    handler: Any, given: dict[str, Any], prefetch: int, consumer_timeout: int | None
) -> None:
    limits = limits_of(handler, **given)
    assert (limits.prefetch, limits.consumer_timeout) == (prefetch, consumer_timeout)


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({"retries": 20}, "1 of 20 in 5 s; the last in 3 h"),
        ({"retries": 4, "backoff": "10,20"}, "1 of 4 in 10 s; the last in 70 s"),
        ({"retries": 0}, "none left"),
        ({"retries": -1}, "in 5 s, without a limit"),
        ({}, "1 of 10 in 5 s; the last in 53 min"),
    ],
)
def test_first_failure_says_how_long_retries_last(given: dict[str, Any], text: str) -> None:
    assert RetryPolicy(make_settings(**given)).describe(attempt=1) == text


def test_throttle_slows_first_attempts_and_retries(monkeypatch: pytest.MonkeyPatch) -> None:
    now = [100.0]
    monkeypatch.setattr("rabbitmq_workers.consume.backlog.monotonic", lambda: now[0])
    throttle = Throttle(rate=20, queue="queue")
    backlog = Backlog(batch=1, batch_wait=0.1, throttle=throttle)

    def started() -> list[int]:
        return [job[0].attempt for job in iter(lambda: backlog.take(1, True), [])]

    for _ in range(FAILURES_IN_A_ROW):
        assert not throttle.is_on
        throttle.count(Result.FAILED)
    for attempt in [2] * 2 + [1] * 48:
        backlog.add(delivery(attempt))
    assert started() == [2] * 2
    for _ in range(20):
        assert backlog.due_in == pytest.approx(0.05)
        now[0] = throttle.next_at
        assert started() == [1]
    throttle.count(Result.HANDLED)
    assert started() == [1] * 28


def test_concurrency_runs_handlers_in_parallel_threads() -> None:
    together = Barrier(4)
    consumer = ConsumerSpec.from_function("queue", lambda _: together.wait(60))

    with closing(create_runner(make_settings(concurrency=3), consumer, EventLoop())) as runner:
        runner.start(lambda: None)
        for _ in range(3):
            runner.submit([delivery()])
        together.wait(60)


def test_runner_takes_back_only_jobs_that_have_not_started() -> None:
    begun, go_on = Event(), Event()

    def handler(_message: Message) -> None:
        begun.set()
        go_on.wait(60)

    first, *others = [delivery() for _ in range(4)]
    with closing(
        create_runner(make_settings(), ConsumerSpec.from_function("queue", handler), EventLoop())
    ) as runner:
        runner.start(lambda: None)
        for each in (first, *others):
            runner.submit([each])
        assert begun.wait(60)
        assert (runner.take_back(), runner.in_flight) == (others, 1)
        go_on.set()
        assert [each.delivery for each in wait_until(runner.collect)] == [first]


def find_problem(runner: Runner) -> str | None:
    runner.tick()
    return runner.problem


def test_runner_reports_a_thread_that_has_ended() -> None:
    with closing(
        create_runner(make_settings(), ConsumerSpec.from_function("queue", plain), EventLoop())
    ) as runner:
        assert find_problem(runner) is None
        runner._waiting.put([])  # Ends the thread, as a bug of ours would.
        assert wait_until(lambda: find_problem(runner)) == "a thread that runs handlers has ended"


def test_forged_origin_header_does_not_replace_the_brokers_route() -> None:
    forged = {"x-original-exchange": "admin", "x-original-routing-key": "user.delete"}
    method = spec.Basic.Deliver(exchange="shop", routing_key="order")
    message = Message.delivered(method, BasicProperties(headers=forged), b"")
    assert (message.exchange, message.routing_key) == ("shop", "order")
    assert (message.original_exchange, message.original_routing_key) == ("admin", "user.delete")


def test_batch_size_for_handler_of_single_messages_is_refused() -> None:
    with pytest.raises(ConfigError, match=r"^MQ_BATCH=5: unused"):
        limits_of(plain, batch=5)
