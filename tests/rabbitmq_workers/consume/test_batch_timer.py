"""A timer ends a partial batch's wait. Without the timer, the batch waits for the next tick."""

from unittest.mock import patch

from tests.rabbitmq_workers.fake_queue import FakeSession, consume


def test_partial_batch_gets_a_timer_again_after_a_lost_connection() -> None:
    def handle(_bodies: list[str]) -> None:
        pass

    # The fake's timers never fire, so the first timer is still set when the connection is lost.
    with patch.object(FakeSession, "call_later", autospec=True) as call_later:
        consume(handle, ["a", "b"], lose_connection_after=1, batch=10)

    sessions = [call.args[0] for call in call_later.call_args_list]
    assert [session.lost for session in sessions] == [True, False]
