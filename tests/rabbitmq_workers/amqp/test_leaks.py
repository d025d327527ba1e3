"""Hundreds of reconnects leak nothing."""

import gc
import logging
import sys
import threading
import tracemalloc
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from devcluster.host.forward import free_ports
from rabbitmq_workers import Message
from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.connection import Backoff
from rabbitmq_workers.amqp.failures import ConnectionFailure
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.amqp.session import Session, SessionListener
from rabbitmq_workers.consume.backlog import StopCondition
from rabbitmq_workers.consume.competing import CompetingConsumer
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.produce.producer import Producer
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ConnectionSettings, ConsumerSettings, ProducerSettings
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics, ProducerMetrics
from sample_workers.producer import greetings
from tests.rabbitmq_workers.conftest import consumer_of
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.needs("broker")

WARM_UP = 100
"""The number of sessions after which the process's memory has stopped growing."""
SESSIONS = 200
MAY_GROW = 16 * 1024
"""The allowed memory growth in bytes, over all sessions after the warm-up."""


class FlakyListener(SessionListener):
    """Wraps a listener, and ends each of its sessions as soon as it begins.

    The worker and the broker take turns at ending a session, and session number `sessions` closes
    normally. After each session, `after` is called with the number of sessions so far.
    """

    def __init__(
        self, listener: SessionListener, sessions: int, after: Callable[[int], None]
    ) -> None:
        self._listener = listener
        self._last = sessions
        self._after = after
        self.sessions = 0
        self.queue = listener.queue

    def begin(self, session: Session) -> None:
        self.sessions += 1
        self._listener.begin(session)
        session.call_later(0, lambda: self._lose(session))

    def tick(self) -> None:
        self._listener.tick()

    def drain(self) -> None:
        self._listener.drain()

    def end(self) -> None:
        self._listener.end()
        self._after(self.sessions)

    def _lose(self, session: Session) -> None:
        if self.sessions == self._last:
            session.close()
        elif self.sessions % 2:
            session.close(ConnectionFailure("trial", "given up by the worker"))
        else:
            session.channel.queue_declare("there-is-none", passive=True)


def nothing(_message: Message) -> None:
    """Do nothing with the message."""


def consumer(connection: ConnectionSettings, queue: str) -> tuple[SessionListener, ConsumerMetrics]:
    metrics = ConsumerMetrics()
    settings = ConsumerSettings()
    runner = create_runner(settings, consumer_of(queue, nothing).resolve(), EventLoop())
    sender = BackgroundPublisher(lambda: connection)
    return CompetingConsumer(settings, runner, metrics, sender, StopCondition(settings)), metrics


def producer(connection: ConnectionSettings, queue: str) -> tuple[SessionListener, ProducerMetrics]:
    metrics = ProducerMetrics()
    settings = ProducerSettings(queue=queue)
    return Producer(greetings, settings, connection.confirm_timeout, Drain(1.0), metrics), metrics


class Footprint:
    """Records traced memory, open files and threads, after the warm-up and at the end."""

    def __init__(self, last: int) -> None:
        self.taken: dict[int, tuple[int, int, int]] = {}
        self._last = last

    def take(self, session: int) -> None:
        if session in (WARM_UP, self._last):
            # The attribute cache of Python holds up to 4,096 names, and looks like a slow leak.
            sys._clear_internal_caches()
            gc.collect()
            files = len(list(Path("/proc/self/fd").iterdir()))
            traced = tracemalloc.get_traced_memory()[0]
            self.taken[session] = (traced, files, threading.active_count())


@pytest.fixture
def silence() -> Iterator[None]:
    """Disable logging, because pytest keeps every record, which would look like a leak."""
    logging.disable(logging.CRITICAL)
    yield
    logging.disable(logging.NOTSET)


@pytest.mark.slow
@pytest.mark.usefixtures("silence")
@pytest.mark.parametrize("listener_of", [consumer, producer])
def test_repeated_reconnects_leak_no_memory_sockets_or_threads(
    harness: WorkerHarness,
    monkeypatch: pytest.MonkeyPatch,
    listener_of: Callable[
        [ConnectionSettings, str], tuple[SessionListener, ConsumerMetrics | ProducerMetrics]
    ],
) -> None:
    monkeypatch.setattr(
        "rabbitmq_workers.amqp.connection.Backoff", lambda *_, **__: Backoff(base=0.0)
    )
    nobody = free_ports(1)[0]
    url = harness.broker.url().replace("127.0.0.1:", f"127.0.0.1:{nobody},127.0.0.1:")
    settings = ConnectionSettings.model_validate({"url": url})
    settings = settings.model_copy(update={"refusal_grace": 0.0})  # Any refusal fails the test.
    footprint = Footprint(SESSIONS)
    listener, metrics = listener_of(settings, harness.queue)
    flaky = FlakyListener(listener, SESSIONS, footprint.take)
    tracemalloc.start()
    try:
        with keep_raw_properties():
            end = ConnectionSupervisor(settings, flaky, Drain(1.0), metrics).run()
    finally:
        tracemalloc.stop()
    assert end is Exit.DRAINED
    assert flaky.sessions == SESSIONS
    (before, *things), (after, *things_after) = footprint.taken.values()
    assert after - before < MAY_GROW
    # The counts may drop, if a thread of an earlier test has ended in the meantime.
    assert all(now <= then for now, then in zip(things_after, things, strict=True))
