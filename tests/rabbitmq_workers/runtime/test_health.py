"""The liveness and readiness probes."""

import socket
import struct
import threading
from contextlib import closing
from http.client import HTTPConnection
from time import monotonic

import pytest
from prometheus_client import CollectorRegistry

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.health import MAX_CONNECTIONS
from rabbitmq_workers.telemetry.metrics import LIVE_WITHIN, ProcessStatus, Status
from tests.support.harness import WorkerHarness
from tests.support.worker_process import ask


@pytest.fixture
def status() -> Status:
    status = Status()
    status.connected = True
    return status


@pytest.mark.parametrize(
    ("field", "value", "reason"),
    [
        ("connected", False, "not connected"),
        ("blocked", True, "blocked by the broker"),
        ("draining", True, "draining"),
        ("not_ready_reason", "messages reach no queue", "messages reach no queue"),
    ],
)
def test_each_not_ready_reason_fails_readiness_but_not_liveness(
    status: Status, field: str, value: object, reason: str
) -> None:
    assert status.unready is None
    setattr(status, field, value)
    assert status.unready == reason
    assert status.stuck is None


def test_stalled_io_loop_fails_liveness(status: Status) -> None:
    status.ticked_at = monotonic() - LIVE_WITHIN - 1
    assert status.stuck == "the I/O loop has not run for 11 s"


def test_restart_that_never_ends_fails_liveness(monkeypatch: pytest.MonkeyPatch) -> None:
    assert health.Restarting().stuck is None
    monkeypatch.setattr(health, "START_SECONDS", 0)
    assert health.Restarting().stuck == "the app has not started within 0 s"


def test_request_to_paused_server_is_answered_by_its_successor(status: Status) -> None:
    server = health.serve(0, ProcessStatus({"orders": status}), CollectorRegistry())
    server.pause()

    with closing(HTTPConnection("127.0.0.1", server.port)) as connection:
        connection.request("GET", "/readyz")
        health.Server(server.socket, health.Restarting(), [])
        assert connection.getresponse().read() == b"restarting\n"


def test_health_endpoints_reflect_status(status: Status) -> None:
    port = health.serve(0, ProcessStatus({"orders": status}), CollectorRegistry()).port
    assert ask(port, "/livez") == (200, "ok\n")
    assert ask(port, "/readyz") == (200, "ok\n")
    status.blocked = True
    assert ask(port, "/readyz") == (503, "blocked by the broker\n")
    assert ask(port, "/metrics")[0] == 200
    assert ask(port, "/") == (404, "Not found. Try /livez, /readyz or /metrics.\n")
    with closing(HTTPConnection("127.0.0.1", port)) as connection:
        connection.request("HEAD", "/livez")
        assert connection.getresponse().status == 200


@pytest.mark.needs("broker")
def test_health_port_in_use_exits_with_2(harness: WorkerHarness) -> None:
    port = harness.start("run").wait_for("listening")["port"]
    second = harness.start("run", health_port=port)
    assert second.exit_code() == 2
    assert [line["line"] for line in second.lines] == [
        f"Can't listen on MQ_HEALTH_PORT={port} (Address already in use). Choose another port, or"
        " use 0 for any free port."
    ]


def test_health_host_of_another_machine_is_refused() -> None:
    with pytest.raises(ConfigError, match=r"MQ_HEALTH_HOST='192\.0\.2\.1' is not an IPv4"):
        health.serve(None, ProcessStatus({"": Status()}), CollectorRegistry(), host="192.0.2.1")


def test_incomplete_requests_do_not_exhaust_threads_or_block_probes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(health.Handler, "timeout", 2.0)
    port = health.serve(0, ProcessStatus({"": Status()}), CollectorRegistry()).port
    before = threading.active_count()
    clients = [socket.create_connection(("127.0.0.1", port)) for _ in range(3 * MAX_CONNECTIONS)]
    for client in clients:
        client.sendall(b"GET /livez HTTP/1.1\r\n")
    assert ask(port, "/livez") == (200, "ok\n")
    assert threading.active_count() <= before + MAX_CONNECTIONS + 5
    for client in clients:
        client.settimeout(health.Handler.timeout + 10)
        assert client.recv(1) == b"", "it is hung up on"
        client.close()


def test_default_health_port_in_use_falls_back_to_free_port() -> None:
    first, second = (
        health.serve(None, ProcessStatus({"": Status()}), CollectorRegistry()).port
        for _ in range(2)
    )
    assert first != second
    assert ask(second, "/livez") == (200, "ok\n")


class BrokenCollector:
    def collect(self):
        raise ConnectionRefusedError("the database is down")


def test_failed_scrape_is_logged_but_a_disconnect_is_not(status, caplog):
    probes = ProcessStatus({"orders": status})
    server = health.serve(0, probes, CollectorRegistry(), BrokenCollector())
    with socket.create_connection(("127.0.0.1", server.port)) as client:
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        client.sendall(b"GET /li")

    with pytest.raises(ConnectionError):
        ask(server.port, "/metrics")
    assert ask(server.port, "/livez") == (200, "ok\n")
    server.pause()

    [record] = [record for record in caplog.records if record.event == "request_failed"]
    assert "the database is down" in record.fields["detail"]
