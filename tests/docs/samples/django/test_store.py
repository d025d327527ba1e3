import asyncio
import time
from contextlib import suppress
from functools import wraps
from unittest.mock import patch

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.db import transaction
from django.tasks import signals, task
from django.tasks.exceptions import InvalidTask
from store.emails import apologize
from store.models import Booking
from store.native import add, describe
from worker import app

from rabbitmq_workers import HandlerTimeout, Reject, Retry
from rabbitmq_workers.consume.runners import invocation
from rabbitmq_workers.testing import MemoryBroker


@pytest.mark.django_db
@pytest.mark.parametrize("view", ["plain", "awaited"])
def test_view_cancels_the_tests_booking(client, view):
    Booking.objects.create(id=1)
    with patch("store.emails.deliver") as deliver:
        client.get(f"/{view}/1")

    deliver.assert_called_once_with(1)
    assert not Booking.objects.exists()


@pytest.mark.django_db(transaction=True)
def test_requests_at_once_all_run_their_tasks(async_client):
    async def request():
        await asyncio.gather(*map(async_client.get, ["/awaited/1", "/awaited/2", "/native/3"]))

    Booking.objects.bulk_create([Booking(id=1), Booking(id=2)])
    with patch("store.emails.deliver"):
        async_to_sync(request)()

    assert Booking.objects.get().id == 3


@task
def add_later(number):
    add.enqueue(number)


@pytest.mark.django_db
def test_task_that_another_task_enqueues_runs_too(django_capture_on_commit_callbacks):
    with MemoryBroker(app, eager=True), django_capture_on_commit_callbacks(execute=True):
        add_later.enqueue(7)

    assert Booking.objects.get().id == 7


@pytest.mark.django_db
def test_signals_report_each_attempt_and_one_end(django_capture_on_commit_callbacks):
    results = []

    def receiver(task_result, **_):
        results.append(task_result)

    for signal in (signals.task_enqueued, signals.task_started, signals.task_finished):
        signal.connect(receiver)

    with MemoryBroker(app, raise_errors=False), django_capture_on_commit_callbacks(execute=True):
        good, bad = add.enqueue(1), describe.enqueue(404)

    assert [it.status for it in results if it.id == good.id] == ["READY", "RUNNING", "SUCCESSFUL"]
    assert [it.attempts for it in results if it.id == bad.id] == [0, 1, 2, 3, 4, 4]
    assert results[-1].status == "FAILED"
    assert "DoesNotExist" in results[-1].errors[0].traceback


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("enqueue", [add.enqueue, async_to_sync(add.aenqueue)])
def test_task_is_sent_at_the_commit_unless_its_savepoint_is_rolled_back(broker, enqueue):
    announced = []

    def receiver(task_result, **_):
        announced.append(task_result.id)

    signals.task_enqueued.connect(receiver)
    with transaction.atomic():
        kept = enqueue(1)
        with suppress(KeyError), transaction.atomic():
            enqueue(2)
            raise KeyError
        assert broker.published() == announced == []

    assert [message.id for message in broker.published()] == announced == [kept.id]


@pytest.mark.django_db(transaction=True)
def test_task_is_sent_at_once_if_autocommit_is_off():
    transaction.set_autocommit(False)
    with MemoryBroker() as broker:
        add.enqueue(1)
        with transaction.atomic():
            add.enqueue(2)
    transaction.rollback()
    transaction.set_autocommit(True)

    assert len(broker.published()) == 2


def test_task_is_sent_without_a_database_from_plain_and_async_code():
    async def view():
        add.enqueue(2)
        await add.aenqueue(3)

    with MemoryBroker() as broker:
        add.enqueue(1)
        asyncio.run(view())
    assert len(broker.published()) == 3


def generate():
    yield


async def generate_async():
    yield


@pytest.mark.parametrize("function", [generate, generate_async])
def test_generator_is_refused(function):
    with pytest.raises(InvalidTask, match=r"test_store\.py:.* is a generator"):
        task(function)


def test_generator_behind_a_decorator_is_a_dead_letter():
    @wraps(generate)
    def decorated():
        return generate()

    hidden = task(decorated)
    with MemoryBroker(app, raise_errors=False) as broker:
        hidden.enqueue()
    assert broker.consumed("default").dead


def return_reject():
    return Reject("no")


async def return_retry():
    return Retry


@pytest.mark.parametrize("function", [return_reject, return_retry])
def test_task_that_returns_reject_or_retry_is_a_dead_letter(function):
    returning = task(function)
    with MemoryBroker(app, raise_errors=False) as broker:
        returning.enqueue()
    assert broker.consumed("default").dead


def reject_in_group():
    raise ExceptionGroup("steps", [Reject("no")])


def test_task_that_rejects_in_a_group_has_finished():
    statuses = []

    def receiver(task_result, **_):
        statuses.append(task_result.status)

    rejecting = task(reject_in_group)
    signals.task_finished.connect(receiver)

    with MemoryBroker(app):
        rejecting.enqueue()
    assert statuses == ["FAILED"]


def double(number):
    return 2 * number


async def double_async(number):
    return 2 * number


@pytest.mark.parametrize("function", [double, double_async])
def test_receiver_of_a_finished_task_gets_its_return_value(function):
    values = []

    def receiver(task_result, **_):
        values.append(task_result.return_value)

    doubling = task(function)
    signals.task_finished.connect(receiver)

    with MemoryBroker(app):
        doubling.enqueue(21)
    assert values == [42]


def test_integer_key_in_a_task_argument_arrives_as_text():
    with patch("store.native.Booking") as booking, MemoryBroker(app):
        add.enqueue({7: 3})
    assert booking.objects.create.call_args.kwargs["id"] == {"7": 3}


async def hang():
    await asyncio.Event().wait()


def test_async_task_is_cancelled_at_its_timeout_and_its_slow_receiver_finishes(settings):
    errors = []

    def receiver(task_result, **_):
        time.sleep(0.2)
        errors.append(task_result.errors[0].exception_class)

    options = {"app": "jobs.app", "retries": 0, "timeout": 1}
    settings.TASKS = {"default": settings.TASKS["default"] | {"OPTIONS": options}}
    hanging = task(hang)
    signals.task_finished.connect(receiver)

    with MemoryBroker(app, raise_errors=False):
        hanging.enqueue()
    assert errors == [HandlerTimeout]


@pytest.fixture
def run_task(settings, monkeypatch):
    """Provide a function that runs a task under a worker's timeout, and any one in OPTIONS."""

    def run(function, worker_timeout, **options):
        options |= {"app": "jobs.app", "retries": 0}
        settings.TASKS = {"default": settings.TASKS["default"] | {"OPTIONS": options}}
        declared = task(function)
        monkeypatch.setattr(invocation, "DEFAULT_TIMEOUT", worker_timeout)
        with MemoryBroker(app) as broker:
            declared.enqueue()
        return broker.consumed("default")

    return run


async def outlast_the_workers_timeout():
    await asyncio.sleep(60)


async def outlast_its_own_timeout():
    await asyncio.sleep(60)


@pytest.mark.parametrize(
    ("function", "worker_timeout", "options"),
    [(outlast_the_workers_timeout, 1, {}), (outlast_its_own_timeout, 3600, {"timeout": 1})],
)
def test_async_task_that_is_cancelled_names_its_line_and_its_timeout(
    run_task, function, worker_timeout, options
):
    with pytest.raises(HandlerTimeout, match="its timeout of 1 s") as raised:
        run_task(function, worker_timeout, **options)
    assert function.__name__ in [entry.name for entry in raised.traceback]


async def take_a_while():
    await asyncio.sleep(0.3)


def test_async_task_with_a_longer_timeout_outlasts_the_workers_timeout(run_task):
    assert not run_task(take_a_while, 0.1, timeout=3600).dead


async def time_out():
    raise TimeoutError("of the task")


def test_async_task_that_raises_timeout_error_keeps_its_own_error(run_task):
    with pytest.raises(TimeoutError, match="of the task"):
        run_task(time_out, 3600)


polls = []


async def poll_in_regular_code():
    def poll():
        for number in range(3000):
            polls.append(number)
            time.sleep(0.01)

    await sync_to_async(poll)()


def test_regular_code_that_a_cancelled_task_awaited_is_interrupted(run_task, monkeypatch):
    monkeypatch.setattr("rabbitmq_workers.testing.caller.CANCEL_SECONDS", 0.1)
    with pytest.raises(HandlerTimeout):
        run_task(poll_in_regular_code, 1)
    assert 0 < len(polls) < 3000


def test_task_without_queries_needs_no_database():
    with patch("store.emails.deliver") as deliver:
        apologize.send(1)
    deliver.assert_called_once_with(1)


def test_priorities_and_results_are_refused():
    with pytest.raises(InvalidTask, match="priority"):
        add.using(priority=1)
    with pytest.raises(NotImplementedError):
        add.get_result("1")


def test_message_that_names_another_function_is_a_dead_letter():
    with MemoryBroker(app, raise_errors=False) as broker:
        broker.publish({"args": [], "kwargs": {}}, "default", type="os.getpid")
    assert broker.consumed("default").dead
