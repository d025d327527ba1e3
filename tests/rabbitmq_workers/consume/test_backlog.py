"""The throttle, without a broker."""

from __future__ import annotations

import pytest

from rabbitmq_workers.consume.backlog import FAILURES_IN_A_ROW, GRACE_SECONDS, Backlog, Throttle
from rabbitmq_workers.message import Result
from tests.rabbitmq_workers.consume.conftest import delivery


@pytest.fixture
def now(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """Provide the throttle's clock, which only the test moves."""
    now = [100.0]
    monkeypatch.setattr("rabbitmq_workers.consume.backlog.monotonic", lambda: now[0])
    return now


def fail(throttle: Throttle, times: int, is_last_attempt: bool = False) -> None:
    for _ in range(times):
        throttle.count(Result.FAILED, is_last_attempt)


def test_throttle_starts_ten_seconds_after_the_tenth_failure(now: list[float]) -> None:
    throttle = Throttle(rate=20, queue="queue")
    fail(throttle, FAILURES_IN_A_ROW - 1)
    now[0] += 3600
    fail(throttle, 1000)
    now[0] += GRACE_SECONDS - 1
    fail(throttle, 1000)
    assert not throttle.is_on

    now[0] += 1
    fail(throttle, 1)
    assert throttle.is_on


def test_throttle_stays_off_while_most_messages_fail_and_some_succeed(now: list[float]) -> None:
    throttle = Throttle(rate=20, queue="queue")
    for _ in range(20):
        fail(throttle, 100)
        now[0] += GRACE_SECONDS - 1
        fail(throttle, FAILURES_IN_A_ROW - 1, is_last_attempt=True)
        assert not throttle.is_on
        throttle.count(Result.HANDLED, is_last_attempt=False)


def test_throttle_with_a_rate_of_zero_never_starts(now: list[float]) -> None:
    throttle = Throttle(rate=0, queue="queue")
    fail(throttle, FAILURES_IN_A_ROW, is_last_attempt=True)
    now[0] += GRACE_SECONDS
    fail(throttle, 1)
    assert not throttle.is_on


def test_throttle_slows_first_attempts_and_retries(now: list[float]) -> None:
    throttle = Throttle(rate=20, queue="queue")
    backlog = Backlog(batch=1, batch_wait=0.1, throttle=throttle)

    def started() -> list[int]:
        return [job[0].attempt for job in iter(lambda: backlog.take(1, True), [])]

    for _ in range(FAILURES_IN_A_ROW):
        assert not throttle.is_on
        fail(throttle, 1, is_last_attempt=True)
    for attempt in [2] * 2 + [1] * 48:
        backlog.add(delivery(attempt))
    assert started() == [2] * 2
    for _ in range(20):
        assert backlog.due_in == pytest.approx(0.05)
        now[0] = throttle.next_at
        assert started() == [1]
    throttle.count(Result.HANDLED, is_last_attempt=False)
    assert started() == [1] * 28
