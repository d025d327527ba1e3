"""The throttle, without a broker."""

from __future__ import annotations

import pytest

from rabbitmq_workers.consume.backlog import FAILURES_IN_A_ROW, Backlog, Throttle
from rabbitmq_workers.message import Result
from tests.rabbitmq_workers.consume.conftest import delivery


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
