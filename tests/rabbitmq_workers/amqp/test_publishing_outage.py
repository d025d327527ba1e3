"""A publish that fails says why in its exception, and leaves the program's log alone."""

from __future__ import annotations

import asyncio
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing
from threading import Timer

import pytest

from rabbitmq_workers import Publisher, PublishError, publish, publish_async, publishing
from tests.support import program
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")

Send = Callable[[float], None]
"""Publishes a message with this timeout."""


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

    with Publisher() as own, publishing._publisher:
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
    Timer(0.05, proxy.down).start()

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


def test_import_leaves_pikas_level_alone() -> None:
    source = "import logging, rabbitmq_workers; assert not logging.getLogger('pika').level"
    subprocess.run([sys.executable, "-c", source], env=program.environment(), check=True)
