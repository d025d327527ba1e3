"""A server that is no broker ends a session with one fault that can be read, and soon."""

from __future__ import annotations

import pytest

from rabbitmq_workers.amqp.session import CLOSE_WITHIN, Session
from rabbitmq_workers.cli.wait import Waiter
from rabbitmq_workers.settings import Settings
from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker
from tests.rabbitmq_workers.faults import wrong


@pytest.mark.parametrize("name", wrong.LOGIN)
def test_invalid_handshake_frame_ends_session_with_fault(name: str, timers: list[float]) -> None:
    def then_hang_up(peer: Conversation) -> None:
        wrong.LOGIN[name](peer)
        if name not in wrong.UNNOTICED:
            peer.stay()

    with FakeBroker(then_hang_up) as fake_broker:
        settings = Settings.model_validate(
            {"url": fake_broker.url, "queue": "queue", "connect_timeout": 1}
        )
        fault = Session(settings, settings.broker.hosts[0], Waiter()).run(lambda _session: None)
    assert fault is not None
    assert fault.text
    assert "\n" not in fault.text
    assert max(timers, default=0) <= CLOSE_WITHIN
