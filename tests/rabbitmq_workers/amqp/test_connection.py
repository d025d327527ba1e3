"""How long a worker waits between attempts, and which host it tries next."""

import errno
import socket
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import partial

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pika.exceptions import ProbableAuthenticationError, StreamLostError

from rabbitmq_workers.address import Host
from rabbitmq_workers.amqp import connection
from rabbitmq_workers.amqp.connection import Backoff, HostSelector, reconnect
from rabbitmq_workers.amqp.failures import ConnectionFailure, classify
from rabbitmq_workers.amqp.session import SessionListener
from rabbitmq_workers.settings import ConnectionSettings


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


Attempt = tuple[BaseException, float]
"""The error that ends a session, and after how many seconds."""
Delays = Callable[[Iterable[Attempt]], list[float]]

TIMED_OUT = (TimeoutError("TCP connection attempt timed out"), 3.3)
NO_ROUTE = OSError(errno.EHOSTUNREACH, "No route to host")
REFUSED = ConnectionRefusedError(errno.ECONNREFUSED, "Connection refused")
LOST_AFTER_A_MINUTE = (StreamLostError("reset by peer"), 60.0)


@pytest.fixture
def delays(monkeypatch: pytest.MonkeyPatch) -> Delays:
    """Provide a function that returns the longest delay after each attempt, on a fake clock."""
    now = 0.0
    script: Iterator[Attempt]

    class ScriptedSession:
        def __init__(self, *_arguments: object) -> None:
            self.error, self.seconds = next(script)
            self.begun = isinstance(self.error, StreamLostError)

        def run(self, _on_tick: object) -> ConnectionFailure:
            nonlocal now
            now += self.seconds
            return classify(self.error)

    def run(attempts: Iterable[Attempt]) -> list[float]:
        nonlocal script
        attempts = list(attempts)
        script = iter(attempts)
        settings = ConnectionSettings.model_validate({"url": "amqp://guest:guest@rabbit"})
        disconnects = reconnect(SessionListener(), lambda: settings, lambda _session: None, 30.0)
        return [next(disconnects).delay for _ in attempts]

    monkeypatch.setattr(connection, "Session", ScriptedSession)
    monkeypatch.setattr(connection, "monotonic", lambda: now)
    monkeypatch.setattr(connection, "Backoff", partial(Backoff, draw=longest))
    return run


@pytest.mark.parametrize("attempt", [TIMED_OUT, (NO_ROUTE, 3.0)])
def test_slow_unanswered_attempt_is_repeated_at_once_and_adds_no_backoff(
    delays: Delays, attempt: Attempt
) -> None:
    assert delays([attempt, attempt, attempt, (REFUSED, 0.0)]) == [0, 0, 0, 0.5]


@pytest.mark.parametrize("seconds", [0.0, 5.0])
@pytest.mark.parametrize(
    "error",
    [
        REFUSED,
        socket.gaierror(socket.EAI_NONAME, "Name or service not known"),
        socket.gaierror(socket.EAI_AGAIN, "Temporary failure in name resolution"),
        ProbableAuthenticationError("ConnectionClosedByBroker: (403) 'ACCESS_REFUSED'"),
    ],
)
def test_refusal_or_unknown_host_backs_off_even_if_it_is_slow(
    delays: Delays, error: BaseException, seconds: float
) -> None:
    assert delays([(error, seconds)] * 3) == [0.5, 1, 2]


@pytest.mark.parametrize("error", [TimeoutError(), NO_ROUTE])
def test_quick_unanswered_attempt_backs_off(delays: Delays, error: BaseException) -> None:
    assert delays([(error, 0.9)] * 3) == [0.5, 1, 2]


def test_long_outage_backs_off_after_the_first_attempts(delays: Delays) -> None:
    assert delays([TIMED_OUT] * 1000) == [0] * 15 + [0.5, 1, 2, 4, 8, 16] + [30] * 979


def test_outage_after_a_stable_session_starts_without_backoff_again(delays: Delays) -> None:
    attempts = [*[TIMED_OUT] * 30, LOST_AFTER_A_MINUTE, TIMED_OUT]
    assert delays(attempts)[-3:] == [30, 0.5, 0]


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
    hosts_to_try = HostSelector(shuffle=random.shuffle)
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
