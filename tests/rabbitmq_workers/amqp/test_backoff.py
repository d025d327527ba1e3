"""The waits between attempts."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers.amqp.backoff import Backoff


def longest(_low: float, high: float) -> float:
    return high


@given(lasted=st.lists(st.floats(0, 20), max_size=2000))
def test_backoff_delay_is_between_zero_and_cap(lasted: list[float]) -> None:
    backoff = Backoff()
    assert all(0 <= backoff.delay(seconds) <= backoff.cap for seconds in lasted)


@given(
    lasted=st.lists(st.floats(0, 30), max_size=40),
    base=st.floats(0.01, 5),
    factor=st.floats(1, 100),
    stable=st.floats(0.1, 20),
)
def test_backoff_ceiling_follows_failures_since_last_stable_session(
    lasted: list[float], base: float, factor: float, stable: float
) -> None:
    backoff = Backoff(base, base * factor, stable, draw=longest)
    failures = 0
    for seconds in lasted:
        failures = 0 if seconds >= stable else failures
        expected = min(base * factor, base * 2**failures)
        assert backoff.delay(seconds) == pytest.approx(expected)
        failures += 1


def test_backoff_jitter_differs_between_workers() -> None:
    first, second = Backoff(), Backoff()
    assert [first.delay() for _ in range(5)] != [second.delay() for _ in range(5)]
