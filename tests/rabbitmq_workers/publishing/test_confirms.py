"""A confirm has one outcome, confirms can arrive in any order, and messages keep their order."""

import asyncio
from functools import partial
from unittest.mock import Mock, patch

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pika.channel import Channel
from pika.frame import Method
from pika.spec import Basic, BasicProperties

from rabbitmq_workers import RefusedError
from rabbitmq_workers.amqp.confirm import Confirm, waiting_tasks
from rabbitmq_workers.amqp.publisher import ConfirmingPublisher, Publication, Unconfirmed
from rabbitmq_workers.message import Outgoing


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


def test_each_task_waits_for_its_own_answer_or_timeout() -> None:
    ended: list[str] = []
    confirms = {name: Confirm() for name in ("hour", "forever", "later", "soon", "cancelled")}

    async def wait(name: str, seconds: float | None) -> None:
        await waiting_tasks(asyncio.get_running_loop()).wait(confirms[name], seconds)
        ended.append(name)

    async def scenario() -> None:
        hour, forever, later, soon, cancelled = (
            asyncio.create_task(wait(name, seconds))
            for name, seconds in zip(confirms, (3600, None, 0.05, 0.01, 0.01), strict=True)
        )
        await asyncio.sleep(0)
        cancelled.cancel()
        await asyncio.gather(soon, later)
        assert sorted(ended) == ["later", "soon"]

        for name in ("cancelled", "soon", "forever", "hour"):
            await asyncio.to_thread(confirms[name].answer)
        await asyncio.gather(hour, forever)

    asyncio.run(asyncio.wait_for(scenario(), 60))
    assert ended[2:] == ["forever", "hour"]


def test_timeout_of_zero_does_not_fail_the_next_task_on_uvloop(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    # For a deadline that has passed, uvloop returns a handle without this method.
    monkeypatch.delattr(asyncio.TimerHandle, "when")

    async def scenario() -> None:
        tasks = waiting_tasks(asyncio.get_running_loop())
        await asyncio.gather(tasks.wait(Confirm(), 0), tasks.wait(Confirm(), 0.01))

    asyncio.run(scenario())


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


def test_unconfirmed_messages_are_sent_again_in_order_and_before_waiting_ones() -> None:
    publisher = ConfirmingPublisher(Mock(), Mock(), max_unconfirmed=3, metrics=None)
    for body in (b"1", b"2", b"3", b"4"):
        publisher.waiting.append(Publication(Outgoing(body, BasicProperties()), "orders"))
    assert flush_on_new_channel(publisher) == [b"1", b"2", b"3"]

    publisher.detach()

    assert flush_on_new_channel(publisher) == [b"1", b"2", b"3"]
    assert [publication.message.body for publication in publisher.waiting] == [b"4"]


def test_nack_that_covers_several_messages_fails_each_of_them() -> None:
    answered: list[Publication] = []
    publisher = ConfirmingPublisher(answered.extend, Mock(), max_unconfirmed=3, metrics=None)
    for body in (b"1", b"2", b"3"):
        publisher.waiting.append(Publication(Outgoing(body, BasicProperties()), "orders"))
    channel = Mock(Channel, channel_number=1)
    publisher.attach(channel, on_ready=publisher.flush)
    confirming = channel.confirm_delivery.call_args
    (on_confirm,) = confirming.args
    confirming.kwargs["callback"](None)

    on_confirm(Method(1, Basic.Nack(2, multiple=True)))
    on_confirm(Method(1, Basic.Ack(3)))

    refused = [isinstance(publication.error, RefusedError) for publication in answered]
    assert refused == [True, True, False]


def flush_on_new_channel(publisher: ConfirmingPublisher) -> list[bytes]:
    """Return the bodies that a publisher sends on a channel that confirms none of them."""
    channel = Mock(Channel, channel_number=1)
    channel.confirm_delivery.side_effect = lambda _on_confirm, callback: callback(None)
    with patch("rabbitmq_workers.amqp.publisher._write") as write:
        publisher.attach(channel, on_ready=publisher.flush)
    return [call.args[1].message.body for call in write.call_args_list]
