"""A confirm has one outcome, and confirms can arrive in any order."""

from __future__ import annotations

import asyncio
from functools import partial

from hypothesis import given
from hypothesis import strategies as st
from pika.spec import Basic

from rabbitmq_workers import RefusedError
from rabbitmq_workers.amqp.publisher import Confirm, Unconfirmed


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


@given(
    steps=st.lists(
        st.integers(1, 9)
        | st.tuples(st.sampled_from([Basic.Ack, Basic.Nack]), st.integers(0, 30), st.booleans())
    )
)
def test_confirm_settles_one_tag_or_all_up_to_it_if_multiple(steps: list[object]) -> None:
    sent: Unconfirmed[int] = Unconfirmed()
    published, wire = 0, set[int]()
    for step in steps:
        if isinstance(step, int):
            for published in range(published + 1, published + step + 1):  # noqa: B020
                sent.add(published)
                wire.add(published)
        elif isinstance(step, tuple):
            answer, tag, multiple = step
            settled = {each for each in wire if each == tag or (multiple and each < tag)}
            assert sent.settle(answer(tag, multiple)) == sorted(settled)
            wire -= settled
        assert list(sent) == sorted(wire)
        assert len(sent) == len(wire)


def test_delivery_tags_restart_at_1_on_new_channel() -> None:
    sent: Unconfirmed[str] = Unconfirmed()
    sent.add("a")
    sent.add("b")
    assert sent.take_all() == ["a", "b"]
    sent.add("c")
    assert sent.settle(Basic.Ack(1)) == ["c"]
