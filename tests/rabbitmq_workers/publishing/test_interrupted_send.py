"""An exception from a signal handler, such as a timeout by SIGALRM, at each moment of a send."""

import inspect
import itertools
import sys
import threading
from contextlib import contextmanager

import pytest
from pydantic import BaseModel

from rabbitmq_workers import App, Publisher

pytestmark = pytest.mark.needs("broker")


class AlarmError(Exception):
    pass


class Item(BaseModel):
    id: int


@contextmanager
def alarm_at(moment):
    """Raise where Python runs signal handlers: as a function starts, or a C function returns."""
    moments = itertools.count()
    raised = []

    def profile(frame, event, function):
        # Python itself drops an exception in a finalizer, such as that of a generator.
        is_generator = frame.f_code.co_flags & inspect.CO_GENERATOR
        has_returned = event == "c_return" and function.__name__ != "__enter__"  # `with` is safe.
        is_moment = has_returned or (event == "call" and not is_generator)
        if is_moment and frame.f_code.co_filename != __file__ and next(moments) == moment:
            raised.append(f"{frame.f_code.co_filename}:{frame.f_lineno}")
            raise AlarmError

    sys.setprofile(profile)
    try:
        yield raised
    finally:
        sys.setprofile(None)


@pytest.fixture
def send(harness, monkeypatch):
    """Provide a function that sends a task through a given publisher."""

    @App().task(harness.queue)
    def pack(items: list[Item]) -> None:
        pass

    def send(publisher):
        monkeypatch.setattr("rabbitmq_workers.tasks.publish", publisher.publish)
        return lambda: pack.using(headers={"shop": 1}).send([Item(id=1), {"id": "2"}])

    return send


def interrupt(call, moment):
    """Return False if the call ended before the moment."""
    raised = ["before the call"]
    try:
        with alarm_at(moment) as raised:
            call()
    except AlarmError:
        return True

    assert not raised, "The exception was swallowed."
    return False


def test_exception_reaches_the_caller_and_the_next_send_works(harness, send):
    with Publisher(harness.broker.url()) as publisher:
        call = send(publisher)
        call()
        moment = 0
        while interrupt(call, moment):
            call()
            moment += 1

    assert moment > 100
    assert len(harness.fetch(harness.queue)) > moment


@pytest.mark.parametrize("has_started", [False, True])
def test_exception_at_the_start_of_the_thread_leaves_the_publisher_usable(
    harness, send, monkeypatch, has_started
):
    start = threading.Thread.start

    def interrupted_start(thread):
        if has_started or thread.name != "publisher":
            start(thread)
        if thread.name == "publisher":
            raise AlarmError

    with Publisher(harness.broker.url()) as publisher:
        call = send(publisher)
        with monkeypatch.context() as patch:
            patch.setattr(threading.Thread, "start", interrupted_start)
            with pytest.raises(AlarmError):
                call()
        call()

    assert harness.fetch(harness.queue)
