"""A server that sends invalid frames ends the session quickly, with a readable error."""

import pytest

from rabbitmq_workers.amqp.session import CLOSE_WITHIN, Session
from rabbitmq_workers.cli.wait import Waiter
from rabbitmq_workers.settings import ConnectionSettings
from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker
from tests.rabbitmq_workers.faults import invalid_frames


@pytest.mark.parametrize("name", invalid_frames.LOGIN)
def test_invalid_handshake_frame_ends_session_with_one_line_error(
    name: str, timers: list[float]
) -> None:
    def then_hang_up(peer: Conversation) -> None:
        invalid_frames.LOGIN[name](peer)
        if name not in invalid_frames.UNNOTICED:
            peer.stay_silent()

    with FakeBroker(then_hang_up) as fake_broker:
        settings = ConnectionSettings.model_validate({"url": fake_broker.url, "connect_timeout": 1})
        failure = Session(settings, settings.broker.hosts[0], Waiter("queue")).run(
            lambda _session: None
        )
    assert failure is not None
    assert failure.text
    assert "\n" not in failure.text
    assert max(timers, default=0) <= CLOSE_WITHIN
