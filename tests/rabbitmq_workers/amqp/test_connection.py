"""How long a worker waits between attempts, and which host it tries next."""

from __future__ import annotations

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp.connection import Backoff, HostSelector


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


THREE = [Host(name, 5672) for name in "abc"]


def test_round_tries_every_host_once() -> None:
    hosts_to_try = HostSelector()
    taken = [hosts_to_try.take(THREE) for _ in THREE]
    assert sorted(taken, key=str) == THREE
    assert hosts_to_try.is_exhausted


def test_first_host_is_randomized_per_worker() -> None:
    first = Counter(HostSelector().take(THREE) for _ in range(300))
    assert set(first) == set(THREE)


@given(st.randoms(use_true_random=False))
def test_failed_host_comes_last_in_next_round(random: object) -> None:
    hosts_to_try = HostSelector(shuffle=random.shuffle)  # type: ignore[attr-defined]
    failed = hosts_to_try.take(THREE)
    hosts_to_try.reset()
    assert hosts_to_try.is_exhausted
    assert [hosts_to_try.take(THREE) for _ in THREE][-1] == failed


def test_changed_host_list_starts_new_round() -> None:
    hosts_to_try = HostSelector()
    hosts_to_try.take(THREE)
    other = [Host("d", 5672)]
    assert hosts_to_try.take(other) == other[0]
    assert hosts_to_try.is_exhausted


def test_duplicate_host_is_tried_once() -> None:
    hosts_to_try = HostSelector()
    hosts_to_try.take([THREE[0], THREE[0]])
    assert hosts_to_try.is_exhausted
