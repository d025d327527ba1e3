"""Connect timeouts, and failover to another host."""

import socket
from collections.abc import Iterator
from contextlib import suppress
from threading import Thread

import pytest

from devcluster.host.forward import free_ports
from rabbitmq_workers.amqp.connection import reconnect
from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect
from rabbitmq_workers.amqp.link import LinkError, open_link
from rabbitmq_workers.amqp.session import CLOSE_WITHIN, Session
from rabbitmq_workers.cli.wait import Waiter
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ConnectionSettings
from rabbitmq_workers.telemetry.metrics import Metrics
from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker, Script
from tests.support.fault_proxy import RESET, FaultProxy, drop_packets
from tests.support.harness import WorkerHarness

TIMEOUT = 0.5


def silent(_peer: Conversation) -> None:
    """Accept the connection, but never answer."""


def begun(peer: Conversation) -> None:
    """Stop in the middle of the login."""
    peer.begin()


def logged_in(peer: Conversation) -> None:
    """Complete the login, but never open the channel."""
    peer.greet()


def without_queue(peer: Conversation) -> None:
    """Open the channel, but never answer the check for the queue."""
    peer.greet()
    peer.open_channel()


def stopping(script: Script) -> Script:
    """Return a script that runs `script`, and then keeps the connection open in silence."""

    def stay_there(peer: Conversation) -> None:
        script(peer)
        peer.stay_silent()

    return stay_there


@pytest.fixture
def refuser() -> Iterator[str]:
    """Provide a URL at which each connection is reset at once, as by a proxy with no backend.

    A FaultProxy without a backend is too slow: its reset comes after pika has checked the socket.
    """

    def reset_each() -> None:
        with suppress(OSError):
            while True:
                client, _ = server.accept()
                client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
                client.close()

    with socket.create_server(("127.0.0.1", 0)) as server:
        Thread(target=reset_each, daemon=True).start()
        yield f"amqp://guest:guest@127.0.0.1:{server.getsockname()[1]}"
        server.shutdown(socket.SHUT_RDWR)


def settings(url: str, **given: object) -> ConnectionSettings:
    return ConnectionSettings.model_validate({"url": url, **given})


def session(url: str, timeout: float) -> ConnectionFailure | None:
    """Run a session, and return its failure."""
    configured = settings(url, connect_timeout=timeout)
    return Session(configured, configured.broker.hosts[0], Waiter("queue")).run(
        lambda _session: None
    )


@pytest.mark.parametrize(
    ("script", "unanswered"),
    [
        (silent, "the connection"),
        (begun, "the connection"),
        (logged_in, "the channel request"),
        (without_queue, "the queue lookup"),
    ],
)
def test_connect_times_out_at_any_handshake_step(
    script: Script, unanswered: str, timers: list[float]
) -> None:
    with FakeBroker(stopping(script)) as fake_broker:
        failure = session(fake_broker.url, TIMEOUT)
    assert_timed_out(failure, unanswered)
    assert max(timers) == TIMEOUT


def assert_timed_out(failure: ConnectionFailure | None, unanswered: str) -> None:
    assert failure
    assert (failure.reason, failure.reconnect) == ("connect_timeout", Reconnect.ALWAYS)
    assert f"didn't answer {unanswered} within 0.5 s." in failure.text


def test_connect_times_out_over_tls(timers: list[float]) -> None:
    with FakeBroker(stopping(silent)) as fake_broker:
        failure = session(fake_broker.url.replace("amqp:", "amqps:"), TIMEOUT)
        assert_timed_out(failure, "the connection")
        assert max(timers) == TIMEOUT


def test_connect_fails_within_timeout_when_host_drops_packets(timers: list[float]) -> None:
    with socket.create_server(("127.0.0.1", 0), backlog=0) as full, socket.socket() as first:
        # Linux drops new connections when the listen backlog is full, as a firewall would.
        address = full.getsockname()
        first.connect(address)
        failure = session(f"amqp://guest:guest@127.0.0.1:{address[1]}", TIMEOUT)
    assert failure is not None
    assert failure.reason in {"connect_timeout", "unreachable"}
    assert max(timers) <= TIMEOUT


@pytest.mark.needs("socket-filter")
def test_host_that_drops_packets_is_tried_again_without_backoff() -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        drop_packets(server)
        url = f"amqp://guest:guest@127.0.0.1:{server.getsockname()[1]}"
        configured = settings(url, connect_timeout=3.3)
        disconnect = next(reconnect(Waiter("queue"), lambda: configured, lambda _session: None, 30))
    assert disconnect.failure
    assert (disconnect.failure.reason, disconnect.delay) == ("unreachable", 0)


def test_connect_timeout_does_not_close_established_session() -> None:
    class Lingering(Waiter):
        def begin(self, session: Session) -> None:
            session.call_later(2 * TIMEOUT, session.close)

    with FakeBroker(stopping(Conversation.complete_handshake)) as fake_broker:
        configured = settings(fake_broker.url, connect_timeout=TIMEOUT)
        failure = Session(configured, configured.broker.hosts[0], Lingering("queue")).run(
            lambda _session: None
        )
    assert failure is None


@pytest.mark.parametrize("script", [silent, without_queue])
def test_worker_shuts_down_cleanly_while_host_hangs(script: Script, timers: list[float]) -> None:
    with FakeBroker(stopping(script)) as fake_broker:
        drain = Drain(grace=5.0, after=0.3)
        supervisor = ConnectionSupervisor(
            settings(fake_broker.url), Waiter("queue"), drain, Metrics()
        )
        assert supervisor.run() is Exit.DRAINED
        assert max(timers) <= CLOSE_WITHIN


def test_reconnect_wait_sets_backoff_cap(monkeypatch: pytest.MonkeyPatch) -> None:
    caps = []

    def backoff(cap: float) -> object:
        caps.append(cap)
        raise ZeroDivisionError

    monkeypatch.setattr("rabbitmq_workers.amqp.connection.Backoff", backoff)
    configured = settings("amqp://guest:guest@127.0.0.1:1", reconnect_wait=7)
    with pytest.raises(ZeroDivisionError):
        ConnectionSupervisor(configured, Waiter("queue"), Drain(1.0), Metrics()).run()
    assert caps == [7.0]


@pytest.mark.needs("broker")
def test_worker_fails_over_from_hanging_host(
    harness: WorkerHarness,
) -> None:
    with FakeBroker(stopping(begun)) as first, FakeBroker(stopping(silent)) as second:
        hosts = (
            f"127.0.0.1:{first.port},127.0.0.1:{second.port},127.0.0.1:{harness.broker.amqp_port}"
        )
        producer = harness.start(
            "produce", url=f"amqp://guest:guest@{hosts}", count=10, connect_timeout=TIMEOUT
        )
        assert producer.exit_code() == 0
    assert len(producer.confirmed) == 10
    waits = [line["retry_in"] for line in producer.find("disconnected", reason="connect_timeout")]
    assert not any(waits)


def test_proxy_without_backend_is_always_retryable(refuser: str) -> None:
    for _ in range(100):
        failure = session(refuser, TIMEOUT)
        assert failure
        assert failure.reconnect is Reconnect.ALWAYS
        with pytest.raises(LinkError), open_link(settings(refuser)):
            pass


@pytest.mark.needs("broker")
def test_unreachable_host_is_skipped_without_backoff(harness: WorkerHarness) -> None:
    nobody = ",".join(f"127.0.0.1:{port}" for port in free_ports(4))
    url = f"amqp://guest:guest@{nobody},127.0.0.1:{harness.broker.amqp_port}"
    producer = harness.start("produce", url=url, count=10)
    assert producer.exit_code() == 0
    [line] = producer.find("connected")
    assert line["broker"] == f"127.0.0.1:{harness.broker.amqp_port}/"
    waits = [line["retry_in"] for line in producer.find("disconnected", reason="unreachable")]
    assert len(waits) <= 4
    assert not any(waits)


@pytest.mark.needs("broker")
def test_worker_fails_over_when_connected_host_goes_down(harness: WorkerHarness) -> None:
    proxies = {
        proxy.port: proxy for proxy in (FaultProxy(harness.broker.amqp_port) for _ in range(2))
    }
    hosts = ",".join(f"127.0.0.1:{port}" for port in proxies)
    producer = harness.start(
        "produce", url=f"amqp://guest:guest@{hosts}", rate=50, hint_kind="Deployment"
    )
    first = producer.wait_for("connected")["broker"]
    proxies[int(first.rpartition(":")[2].strip("/"))].down()
    producer.until(lambda: len(producer.find("connected")) == 2, "a second connection")
    before = len(producer.confirmed)
    producer.until(lambda: len(producer.confirmed) > before, "confirms of the other")
    assert producer.find("connected")[1]["broker"] != first
    assert producer.stop() == 0
    for proxy in proxies.values():
        proxy.close()
