"""Shared fixtures for the tests of sessions."""

from collections.abc import Callable
from typing import Any

import pytest

from rabbitmq_workers.amqp.loop import SessionLoop


@pytest.fixture
def timers(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """Record the delay, in seconds, of each timer that fires in a session, including pika's.

    The longest is how long the session chose to wait, however slow the machine is.
    """
    fired: list[float] = []

    class Recording(SessionLoop):
        def call_later(self, delay: float, callback: Callable[[], None]) -> Any:
            def fire() -> None:
                fired.append(delay)
                callback()

            return super().call_later(delay, fire)

    monkeypatch.setattr("rabbitmq_workers.amqp.session.SessionLoop", Recording)
    return fired
