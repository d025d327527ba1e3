"""How a handler's return or exception becomes each message's result."""

from collections.abc import Callable
from contextlib import closing, suppress
from typing import Any

import pytest

from rabbitmq_workers import App, Message, Reject, Retry
from rabbitmq_workers.consume.delivery import Delivery, Outcome
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.message import Result
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.conftest import consumer_of
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.waiting import wait_until

HANDLED, FAILED, REJECTED = Result.HANDLED, Result.FAILED, Result.REJECTED


def outcomes(handler: Callable[[Any], object], given: Message | list[Message]) -> list[Outcome]:
    """Run one job in a runner."""

    def in_batches(messages: list[Message]) -> object:
        return handler(messages)

    messages = given if isinstance(given, list) else [given]
    job = [Delivery(None, None, b"", b"", 1, each) for each in messages]
    spec = consumer_of("queue", in_batches if given is messages else handler)
    with (
        closing(EventLoop()) as loop,
        closing(create_runner(ConsumerSettings(), spec.resolve(), loop)) as runner,
    ):
        runner.start(lambda: None)
        runner.submit(job)
        [of_job] = wait_until(runner.collect, every_s=0.001)
        return of_job


def results(handler: Callable[[Any], object], given: Message | list[Message]) -> list[Result]:
    return [each.result for each in outcomes(handler, given)]


def raising(error: BaseException) -> Callable[[object], None]:
    def handler(_messages: object) -> None:
        raise error

    return handler


@pytest.mark.parametrize(
    ("error", "result"),
    [
        (Reject("no"), REJECTED),
        (ValueError("bad"), FAILED),
        (SystemExit(1), FAILED),
        (KeyboardInterrupt(), FAILED),
    ],
)
def test_exception_type_determines_result(error: BaseException, result: Result) -> None:
    [outcome] = outcomes(raising(error), Message(b""))
    assert outcome.failure is not None
    assert (outcome.result, outcome.failure.type) == (result, type(error).__name__)


@pytest.mark.parametrize("returned", [False, "Retry", ValueError("bad"), ValueError], ids=repr)
def test_handler_return_value_is_ignored(returned: object) -> None:
    assert results(lambda _message: returned, Message(b"")) == [HANDLED]


@pytest.mark.parametrize(
    ("returned", "result"),
    [
        (Retry(after=5), Result.RETRY),
        (Retry, Result.RETRY),
        (Reject("no"), REJECTED),
        (Reject, REJECTED),
        ([None, Reject("no")], REJECTED),
    ],
    ids=repr,
)
def test_returned_retry_or_reject_counts_as_raised(returned: object, result: Result) -> None:
    async def handle_async(_message: Message) -> object:
        return returned

    assert results(lambda _message: returned, Message(b"")) == [result]
    assert results(handle_async, Message(b"")) == [result]
    assert results(lambda _messages: returned, BATCH) == [result] * 4


@pytest.mark.parametrize("context", [None, lambda: suppress(Retry)], ids=["plain", "in a context"])
def test_task_that_returns_retry_ends_as_a_dead_letter_in_a_memory_broker(context: Any) -> None:
    app = App(message_context=context)

    @app.task("mail", retries=1)
    def welcome() -> object:
        return Retry

    @app.task("texts", retries=1)
    async def remind() -> object:
        return Retry

    with MemoryBroker(app, raise_errors=False) as broker:
        welcome.send()
        remind.send()

    assert [len(broker.consumed(queue).dead) for queue in ("mail", "texts")] == [1, 1]


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_retry_that_a_process_returns_ends_as_a_dead_letter(shop: AppHarness) -> None:
    source = "app = App()\napp.consumer(FIRST)(lambda _: rabbitmq_workers.Retry('busy'))"
    shop.first.publish(b"")

    worker = shop.run(source, pool="processes", retries=1)

    [line] = worker.until(lambda: worker.find("dead_lettered"), "a dead letter", 30)
    assert (line["attempts"], line["detail"]) == (2, "Retry: busy")


class UnprintableError(Exception):
    """An exception whose `__str__` raises."""

    def __str__(self) -> str:
        """Raise an error that `except Exception` doesn't catch."""
        raise SystemExit("no text")

    __repr__ = __str__


def corrupt_and_fail(message: Message) -> None:
    """Destroy the message's properties, which the failure log needs, and then fail."""
    message.properties = None
    raise ValueError("corrupted")


@pytest.mark.parametrize("handler", [raising(UnprintableError()), corrupt_and_fail])
def test_error_that_cannot_be_logged_still_fails_message(
    handler: Callable[[object], None],
) -> None:
    assert results(handler, Message(b"")) == [FAILED]
    assert results(handler, [Message(b"")]) == [FAILED]


BATCH = [Message(b"%d" % n, f"a-{n}") for n in range(4)]


@pytest.mark.parametrize("end", [None, ValueError("all")])
def test_handler_mutating_batch_list_does_not_affect_results(end: Exception | None) -> None:
    def handler(messages: list[Message]) -> None:
        messages.clear()
        if end:
            raise end

    assert results(handler, BATCH) == [FAILED if end else HANDLED] * 4


@pytest.mark.parametrize(
    ("error", "result"), [(ValueError("all"), FAILED), (Reject("all"), REJECTED)]
)
def test_exception_applies_to_whole_batch(error: Exception, result: Result) -> None:
    assert results(raising(error), BATCH) == [result] * 4


def test_falsy_exception_in_an_awaitable_fails_the_message() -> None:
    class EmptyError(Exception):
        def __len__(self) -> int:
            return 0

    async def fail() -> None:
        raise EmptyError

    assert results(lambda _message: fail(), Message(b"")) == [FAILED]
