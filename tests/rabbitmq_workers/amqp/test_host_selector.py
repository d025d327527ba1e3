"""Which host a worker tries next."""

from __future__ import annotations

from collections import Counter

from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp.backoff import HostSelector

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
