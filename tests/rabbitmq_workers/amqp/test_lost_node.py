"""A broker whose node is lost answers no packet. A broker that is only slow or blocked does."""

import asyncio
import errno
import re
import socket
import sys
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from time import sleep

import pytest
from pika.spec import Basic

from rabbitmq_workers import Publisher
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.session import Session, SessionListener
from rabbitmq_workers.settings import ConnectionSettings
from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker
from tests.support.fault_proxy import FaultProxy, drop_packets
from tests.support.harness import WorkerHarness

pytestmark = pytest.mark.slow

HEARTBEAT = 1
LONG_ENOUGH = 2.0
"""Seconds in which a session notices a lost node. pika would need at least 6."""
MORE_THAN_THE_BUFFERS = bytes(16 * 2**20)

Behavior = Callable[[Conversation], None]


class Writer(SessionListener):
    """Publishes a message every `pause` seconds, and closes the session after `seconds`."""

    def __init__(self, body: bytes = b"", pause: float = 0.1, seconds: float = LONG_ENOUGH) -> None:
        self._body = body
        self._pause = pause
        self._seconds = seconds

    def begin(self, session: Session) -> None:
        def publish() -> None:
            if session.open:
                session.channel.basic_publish("", "queue", self._body)
                session.call_later(self._pause, publish)

        publish()
        session.call_later(self._seconds, lambda: session.close(within=0.0))


@pytest.fixture
def no_election(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a session give up after HEARTBEAT, to keep the tests short."""
    monkeypatch.setattr("rabbitmq_workers.amqp.session.ELECTION_SECONDS", 0)


def lost(peer: Conversation) -> None:
    """Answer no packet."""
    drop_packets(peer.client)


def frozen(_peer: Conversation) -> None:
    """Read nothing, as in a memory alarm. The kernel still answers."""


def only_sending(peer: Conversation) -> None:
    """Drop what arrives but keep talking, as a host does that has no memory for more data."""
    drop_packets(peer.client)
    for _ in range(20):
        peer.say(b"\x08\x00\x00\x00\x00\x00\x00\xce")  # a heartbeat frame
        sleep(0.4)


def run_session(
    behave: Behavior, writer: Writer, heartbeat: int = HEARTBEAT
) -> ConnectionFailure | None:
    """Run a session, and return its failure. The broker calls `behave` after the first message."""

    def script(peer: Conversation) -> None:
        peer.greet()
        peer.open_channel()
        peer.wait_for(Basic.Publish)
        behave(peer)
        sleep(60)

    with FakeBroker(script) as fake_broker:
        settings = ConnectionSettings.model_validate(
            {"url": fake_broker.url, "heartbeat": heartbeat}
        )
        session = Session(settings, settings.broker.hosts[0], writer)
        return session.run(lambda _session: None)


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
def test_session_with_a_lost_node_ends_and_says_why() -> None:
    failure = run_session(lost, Writer(seconds=30))

    assert failure
    assert (failure.reason, failure.reconnect) == ("heartbeat", Reconnect.ALWAYS)
    assert "answered no TCP packet for 1 s." in failure.text


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
def test_session_with_a_lost_node_leaves_no_socket_that_could_send_old_messages() -> None:
    ports = []

    def remember_and_vanish(peer: Conversation) -> None:
        ports.append((peer.client.getpeername()[1], peer.client.getsockname()[1]))
        lost(peer)

    assert run_session(remember_and_vanish, Writer(seconds=30))

    ((local, remote),) = ports
    assert not re.search(rf":{local:04X} \w+:{remote:04X} ", Path("/proc/net/tcp").read_text())


@pytest.mark.needs("socket-filter")
def test_session_with_a_short_heartbeat_still_waits_for_the_election() -> None:
    assert run_session(lost, Writer()) is None


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
def test_session_with_a_long_heartbeat_waits_that_long() -> None:
    assert run_session(lost, Writer(), heartbeat=600) is None


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
def test_idle_session_counts_from_its_first_retransmission() -> None:
    # The first packet that the node misses is a heartbeat after 1 s, so the limit ends after 3 s.
    assert run_session(lost, Writer(pause=60, seconds=2.5), heartbeat=2) is None


@pytest.mark.usefixtures("no_election")
def test_session_with_a_full_send_buffer_stays_open() -> None:
    assert run_session(frozen, Writer(MORE_THAN_THE_BUFFERS, pause=60)) is None


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
def test_session_that_retransmits_but_hears_the_broker_stays_open() -> None:
    assert run_session(only_sending, Writer()) is None


@pytest.mark.needs("socket-filter")
@pytest.mark.usefixtures("no_election")
@pytest.mark.parametrize("platform", ["darwin", "linux"])
def test_session_without_tcp_info_is_left_to_the_heartbeats(
    platform: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    getsockopt = socket.socket.getsockopt
    tcp_info = (socket.IPPROTO_TCP, socket.TCP_INFO)

    def refuse_tcp_info(end: socket.socket, level: int, option: int, *size: int) -> object:
        if (level, option) == tcp_info:
            raise OSError(errno.ENOPROTOOPT, "Protocol not available")
        return getsockopt(end, level, option, *size)

    if platform == "linux":  # as in a sandbox that imitates Linux
        monkeypatch.setattr(socket.socket, "getsockopt", refuse_tcp_info)
    else:
        monkeypatch.setattr(sys, "platform", platform)
        monkeypatch.delattr(socket, "TCP_INFO")

    assert run_session(lost, Writer(seconds=0.3)) is None


@pytest.mark.needs("broker", "socket-filter")
@pytest.mark.usefixtures("no_election")
@pytest.mark.parametrize("is_async", [False, True])
def test_publish_over_tls_to_a_lost_node_is_confirmed_on_a_new_connection(
    harness: WorkerHarness, is_async: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in {**harness.broker.tls(), "heartbeat": HEARTBEAT}.items():
        monkeypatch.setenv(f"MQ_{name.upper()}", str(value))
    # Disable pika's own check, so that only the retransmissions can end the first connection.
    monkeypatch.setattr("pika.heartbeat.HeartbeatChecker.connection_is_idle", False)

    with (
        closing(FaultProxy(harness.broker.amqps_port)) as proxy,
        Publisher(proxy.url.replace("amqp:", "amqps:")) as publisher,
    ):
        publisher.publish(b"before", harness.queue)
        proxy.unplug()
        if is_async:
            asyncio.run(publisher.publish_async(b"after", harness.queue, timeout=20))
        else:
            publisher.publish(b"after", harness.queue, timeout=20)

    assert [body for _, body in harness.fetch(harness.queue)] == [b"before", b"after"]
