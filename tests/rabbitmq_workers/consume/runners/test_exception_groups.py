"""Reject and Retry inside an exception group, such as the one that a TaskGroup raises."""

import asyncio

import pytest

from rabbitmq_workers import Message, Reject, Retry
from rabbitmq_workers.consume.reports import Reporter
from rabbitmq_workers.options import resolve
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.testing import MemoryBroker, Result
from tests.rabbitmq_workers.consume.runners.child_process import child_process
from tests.rabbitmq_workers.fake_queue import consume

ERRORS = {"reject": Reject, "retry": Retry, "bug": OSError}
RESULTS = {
    "reject": [Result.REJECTED],
    "reject reject": [Result.REJECTED],
    "retry retry": [Result.RETRY, Result.RETRY],
    "reject retry": [Result.FAILED, Result.FAILED],
    "reject bug": [Result.FAILED, Result.FAILED],
    "retry bug": [Result.FAILED, Result.FAILED],
}


async def fail(name):
    raise ERRORS[name]("no such product")


async def in_group(names: str):
    async with asyncio.TaskGroup() as group:
        for name in names.split():
            group.create_task(fail(name))


async def in_nested_groups(names: str):
    async with asyncio.TaskGroup() as group:
        group.create_task(in_group(names))


def in_thread(names: str):
    asyncio.run(in_nested_groups(names))


async def returned(names: str):
    return await asyncio.gather(in_group(names), return_exceptions=True)


async def in_batch(batch: list[str]):
    await in_group(" ".join(batch))


@pytest.mark.parametrize("handler", [in_group, in_nested_groups, in_thread, returned])
def test_group_rejects_or_retries_only_if_all_its_members_do(handler):
    consumed = consume(handler, RESULTS, retries=1)

    assert [each.results for each in consumed.results] == list(RESULTS.values())


def test_rejected_batch_dead_letters_only_the_message_that_is_rejected_alone():
    bad, good = consume(in_batch, ["reject", " "], batch=2).results

    assert (bad.results, good.results) == ([Result.REJECTED], [Result.HANDLED])


def test_handlers_process_reports_the_reason_and_line_of_the_reject(tmp_path):
    source = (
        f"from {__name__} import in_thread\n"
        "from rabbitmq_workers import App\n"
        "app = App()\n"
        "app.consumer('orders')(in_thread)\n"
    )
    with child_process(tmp_path, source, in_thread) as (_, call):
        [failure] = call(b"reject").values()

    assert (failure.result, failure.detail) == (Result.REJECTED, "Reject: no such product")
    assert failure.location == f"test_exception_groups.py:{fail.__code__.co_firstlineno + 1}"


@pytest.mark.parametrize(
    ("members", "delay"),
    [
        ([Retry(after=2), ExceptionGroup("inner", [Retry(after=8)])], 8),
        ([Retry(after=2), Retry()], 60),
        ([Retry(after=90), Retry()], 90),
        ([Retry(after=0), OSError()], 60),
        ([Retry(), Retry()], None),
    ],
)
def test_group_waits_for_the_longest_delay_which_may_be_the_backoff(members, delay):
    options = resolve({}, {}, {}) | {"backoff": [5, 60]}
    reporter = Reporter(ConsumerSettings(), "orders", options)

    [failure] = reporter.report([Message(b"", attempt=2)], ExceptionGroup("all", members)).values()

    assert failure.retry_after == delay


def test_memory_broker_takes_a_group_of_rejects_as_intended():
    with MemoryBroker({"orders": in_nested_groups}) as broker:
        [order] = broker.deliver("orders", ["reject reject"]).results

    assert order.results == [Result.REJECTED]


@pytest.mark.parametrize(
    ("names", "note"), [("retry retry", "used up the retries"), ("reject bug", "failed attempt 1")]
)
def test_memory_broker_raises_a_group_that_fails_a_message(names, note):
    with MemoryBroker({"orders": in_group}) as broker, pytest.raises(ExceptionGroup, match=note):
        broker.deliver("orders", [names])
