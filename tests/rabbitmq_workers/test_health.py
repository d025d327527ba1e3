"""Liveness is the I/O loop's own; readiness is whether messages move."""

from __future__ import annotations

from contextlib import closing
from http.client import HTTPConnection
from time import monotonic

import pytest
from prometheus_client import CollectorRegistry

from rabbitmq_workers.runtime import health
from rabbitmq_workers.telemetry.status import LIVE_WITHIN, ProcessStatus, Status
from tests.rabbitmq_workers.conftest import WorkerHarness
from tests.rabbitmq_workers.worker_process import ask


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


def test_uninterruptible_handler_fails_liveness(status: Status) -> None:
    status.wedged = "a handler has run for 60 s and cannot be interrupted"
    assert status.stuck == status.wedged


def test_health_endpoints_reflect_status(status: Status) -> None:
    port = health.serve(0, ProcessStatus({"orders": status}), CollectorRegistry())
    assert ask(port, "/livez") == (200, "ok\n")
    assert ask(port, "/readyz") == (200, "ok\n")
    status.blocked = True
    assert ask(port, "/readyz") == (503, "blocked by the broker\n")
    assert ask(port, "/metrics")[0] == 200
    assert ask(port, "/") == (404, "not found; try /livez, /readyz or /metrics\n")
    with closing(HTTPConnection("127.0.0.1", port)) as connection:
        connection.request("HEAD", "/livez")
        assert connection.getresponse().status == 200


@pytest.mark.needs("broker")
def test_health_port_in_use_exits_with_2(harness: WorkerHarness) -> None:
    port = harness.start("run").wait_for("listening")["port"]
    second = harness.start("run", health_port=port)
    assert second.exit_code() == 2
    assert [line["line"] for line in second.lines] == [
        f"MQ_HEALTH_PORT={port}: Address already in use; unset it or use 0 for a free port"
    ]
