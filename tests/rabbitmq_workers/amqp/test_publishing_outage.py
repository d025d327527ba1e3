"""A publish that fails says why in its exception, and leaves the program's log alone."""

import asyncio
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from functools import partial
from unittest.mock import Mock

import pytest

from rabbitmq_workers import Publisher, PublishError, publish, publish_async, publishing
from rabbitmq_workers.amqp import background
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.amqp.session import TICK
from rabbitmq_workers.settings import load_connection
from tests.support import program
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

Send = Callable[[float], None]
"""Publishes a message with this timeout."""


@contextmanager
def publishers_end() -> Iterator[None]:
    """After the block, wait until the thread of each publisher that the block started has ended."""
    earlier = set(threading.enumerate())
    yield
    started = [each for each in set(threading.enumerate()) - earlier if each.name == "publisher"]
    wait_until(lambda: not any(thread.is_alive() for thread in started))


@pytest.fixture
def proxy(harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch) -> Iterator[FaultProxy]:
    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        monkeypatch.setenv("MQ_URL", proxy.url)
        yield proxy


@pytest.fixture(params=["publish", "publish_async", "Publisher"])
def send(
    request: pytest.FixtureRequest,
    caplog: pytest.LogCaptureFixture,
    monkeypatch: pytest.MonkeyPatch,
) -> Iterator[Send]:
    """Publish as a program that logs at INFO, and hasn't published before."""
    caplog.set_level("NOTSET", "pika")
    caplog.set_level("INFO")
    monkeypatch.setattr(publishing._publisher, "_by_process", {})

    def send(timeout: float) -> None:
        if request.param == "publish":
            publish("hello", "nowhere", mandatory=False, timeout=timeout)
        elif request.param == "publish_async":
            asyncio.run(publish_async("hello", "nowhere", mandatory=False, timeout=timeout))
        else:
            own.publish("hello", "nowhere", mandatory=False, timeout=timeout)

    # A thread that is still connecting would log into the next test.
    with publishers_end(), Publisher() as own, publishing._publisher:
        yield send


def test_refused_connection_is_in_the_exception_and_not_in_the_log(
    proxy: FaultProxy, send: Send, caplog: pytest.LogCaptureFixture
) -> None:
    proxy.down()
    with pytest.raises(PublishError, match=rf"127\.0\.0\.1:{proxy.port}: connection refused"):
        send(0.5)
    assert not caplog.records


def test_wrong_password_is_in_the_exception_and_not_in_the_log(
    proxy: FaultProxy, send: Send, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_URL", proxy.url.replace(":guest@", ":hunter2@"))
    with pytest.raises(PublishError, match=rf"127\.0\.0\.1:{proxy.port} .*ACCESS_REF") as raised:
        send(60)
    assert "hunter2" not in str(raised.value)
    assert not caplog.records


def test_connection_lost_midway_is_in_the_exception_and_not_in_the_log(
    proxy: FaultProxy, send: Send, caplog: pytest.LogCaptureFixture
) -> None:
    send(60)
    proxy.silence()
    threading.Timer(0.05, proxy.down).start()

    cause = rf"(connection to|Can't reach) the broker at 127\.0\.0\.1:{proxy.port}\b"
    with pytest.raises(PublishError, match=cause):
        send(0.6)
    assert not caplog.records


@pytest.mark.parametrize("send", ["Publisher"], indirect=True)
@pytest.mark.parametrize("was_connected", [False, True])
def test_silent_broker_is_named_in_the_exception(
    proxy: FaultProxy, send: Send, was_connected: bool
) -> None:
    if was_connected:
        send(60)

    cause = rf"127\.0\.0\.1:{proxy.port} is not responding"
    if not was_connected:
        cause += r"\. Check .* the right host and AMQP port"
    with proxy.black_hole(proxy.from_broker), pytest.raises(PublishError, match=cause):
        send(0.5)


@pytest.mark.parametrize("send", ["Publisher"], indirect=True)
@pytest.mark.parametrize("has_published", [False, True])
def test_program_that_sets_pikas_level_gets_its_errors(
    proxy: FaultProxy, send: Send, caplog: pytest.LogCaptureFixture, has_published: bool
) -> None:
    if has_published:
        send(60)
    caplog.set_level("ERROR", "pika")

    proxy.down()
    with pytest.raises(PublishError):
        send(0.5)
    assert any(record.name.startswith("pika") for record in caplog.records)


def test_publisher_whose_caller_gives_up_during_the_backoff_does_not_connect_again(
    proxy: FaultProxy, monkeypatch: pytest.MonkeyPatch
) -> None:
    publication = Publication(encode_message("hello", "1"), "nowhere")
    give_up = Mock(side_effect=lambda _seconds: publication.confirm.cancel())
    monkeypatch.setattr(background, "time", Mock(sleep=give_up))
    load_settings = Mock(wraps=partial(load_connection, proxy.url))  # Each attempt calls it.
    proxy.down()

    with publishers_end():
        background.BackgroundPublisher(load_settings).send([publication])

    assert give_up.called
    assert load_settings.call_count == 1


def test_publisher_that_is_closed_while_it_connects_ends_and_can_publish_again(
    proxy: FaultProxy,
) -> None:
    publisher = Publisher()
    with publishers_end(), proxy.black_hole(proxy.from_broker):
        with pytest.raises(PublishError):
            publisher.publish("hello", "nowhere", mandatory=False, timeout=0.01)
        publisher.close()

    with publishers_end(), publisher:
        publisher.publish("hello", "nowhere", mandatory=False, timeout=60)
        session = publisher._background._session
        time.sleep(3 * TICK)
        assert session is not None
        assert session.open


def test_import_leaves_pikas_level_alone() -> None:
    source = "import logging, rabbitmq_workers; assert not logging.getLogger('pika').level"
    subprocess.run([sys.executable, "-c", source], env=program.environment(), check=True)
