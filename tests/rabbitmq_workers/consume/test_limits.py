"""The retry policy, the throttle and a runner's bookkeeping, without a broker."""

from __future__ import annotations

from contextlib import closing
from threading import Barrier, Event
from typing import cast

import pytest
from pika import BasicProperties, spec

from rabbitmq_workers import Message
from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.backlog import FAILURES_IN_A_ROW, Backlog, Throttle
from rabbitmq_workers.consume.delivery import Delivery
from rabbitmq_workers.consume.retries import RetryPolicy
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.message import Result
from rabbitmq_workers.options import QueueOptions, resolve
from rabbitmq_workers.settings import (
    ConsumerSettings,
)
from tests.rabbitmq_workers.conftest import consumer_of
from tests.support.waiting import wait_until


def plain(_message: Message) -> None: ...


def delivery(attempt: int = 1) -> Delivery:
    return Delivery(cast(Session, None), None, b"", b"", attempt, Message(b""))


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
def test_first_failure_says_how_long_retries_last(given: QueueOptions, text: str) -> None:
    assert RetryPolicy(resolve(given, {}, {})).describe(attempt=1) == text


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
    settings = ConsumerSettings(options={"concurrency": 3})
    consumer = consumer_of("queue", lambda _: together.wait(60))

    with closing(create_runner(settings, consumer.resolve(settings), EventLoop())) as runner:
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
        create_runner(ConsumerSettings(), consumer_of("queue", handler).resolve(), EventLoop())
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
        create_runner(ConsumerSettings(), consumer_of("queue", plain).resolve(), EventLoop())
    ) as runner:
        assert find_problem(runner) is None
        runner._waiting.put([])  # Ends the thread, as a bug of ours would.
        assert wait_until(lambda: find_problem(runner)) == "a thread that runs handlers has ended"


def test_forged_origin_header_does_not_replace_the_brokers_route() -> None:
    forged = {"x-original-exchange": "admin", "x-original-routing-key": "user.delete"}
    method = spec.Basic.Deliver(exchange="shop", routing_key="order")
    message = Message.delivered(method, BasicProperties(headers=forged), b"")
    assert (message.exchange, message.routing_key) == ("shop", "order")
    assert (message.original_exchange, message.original_routing_key) == ("shop", "order")
