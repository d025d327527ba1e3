"""`Message.is_last_attempt`, in the real consumer and under MemoryBroker."""

from collections.abc import Callable

import pytest

from rabbitmq_workers import App, Message, Publishing
from rabbitmq_workers.testing import Consumed, MemoryBroker
from tests.rabbitmq_workers.fake_queue import consume
from tests.rabbitmq_workers.testing.one_handler import deliver

Run = Callable[..., Consumed]

in_both = pytest.mark.parametrize("run", [consume, deliver], ids=["consumer", "MemoryBroker"])


def test_hand_made_message_is_a_last_attempt_only_if_it_says_so() -> None:
    assert not Message(b"").is_last_attempt
    assert Message(b"", is_last_attempt=True).is_last_attempt


@in_both
@pytest.mark.parametrize(
    ("retries", "expected"),
    [(0, [True]), (2, [False, False, True]), (-1, [False] * 4)],
)
def test_only_the_attempt_without_a_retry_is_the_last(
    run: Run, retries: int, expected: list[bool]
) -> None:
    seen = []

    def handle(message: Message) -> None:
        seen.append(message.is_last_attempt)
        if message.attempt < 4:
            raise ConnectionError

    run(handle, [b"one"], retries=retries)
    assert seen == expected


@in_both
@pytest.mark.parametrize("retries", [0, 2])
def test_failing_batch_has_a_last_attempt_only_for_its_dead_letter(run: Run, retries: int) -> None:
    given_up: list[bytes] = []

    def handle(messages: list[Message]) -> None:
        if any(message.body == b"bad" for message in messages):
            given_up.extend(message.body for message in messages if message.is_last_attempt)
            raise ConnectionError

    consumed = run(handle, [b"good", b"bad", b"good", b"bad"], retries=retries, batch=4)
    assert given_up == [message.body for message in consumed.dead] == [b"bad", b"bad"]


def test_each_handler_of_a_queue_has_its_own_last_attempt() -> None:
    app = App()
    last = {}

    def fail(message: Message) -> None:
        if message.is_last_attempt:
            last[message.type] = message.attempt
        raise ConnectionError

    @app.consumer("mail", type="welcome", retries=1)
    def welcome(message: Message) -> None:
        fail(message)

    @app.consumer("mail", type="remind")
    def remind(message: Message) -> None:
        fail(message)

    with MemoryBroker(app, raise_errors=False) as broker:
        broker.deliver("mail", [Publishing(b"", type=name) for name in ("welcome", "remind")])
    assert last == {"welcome": 2, "remind": 11}
