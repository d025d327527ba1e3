"""A confirm has one outcome, and its waiter can't harm the publisher."""

import asyncio
from functools import partial

from rabbitmq_workers import RefusedError
from rabbitmq_workers.amqp.confirm import Confirm


def test_answer_to_a_closed_event_loop_does_not_raise() -> None:
    loop = asyncio.new_event_loop()
    loop.close()
    confirm = Confirm()
    confirm.when_answered(partial(loop.call_soon_threadsafe, print))

    confirm.answer()

    assert confirm.wait(0)


def test_answer_after_a_cancel_is_ignored() -> None:
    calls: list[None] = []
    confirm = Confirm()
    confirm.when_answered(partial(calls.append, None))

    assert confirm.cancel()
    confirm.answer(RefusedError("late"))

    assert (confirm.is_cancelled, confirm.error, calls) == (True, None, [])


def test_answer_that_came_first_survives_a_cancel_and_reaches_a_late_waiter() -> None:
    calls: list[None] = []
    confirm, error = Confirm(), RefusedError("full")
    confirm.answer(error)

    confirm.when_answered(partial(calls.append, None))

    assert (confirm.cancel(), confirm.error, calls) == (False, error, [None])
