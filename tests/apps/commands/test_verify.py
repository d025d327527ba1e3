"""`workers verify`, before a real RabbitMQ."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess
from threading import Timer
from typing import TYPE_CHECKING

import pytest

from tests.apps import program
from tests.apps.management import serving
from workers.shutdown import Exit

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytestmark = pytest.mark.needs("broker")

PASSWORD = "check"
SIZE = "/api/health/checks/reached-target-cluster-size"


@pytest.fixture(scope="module")
def restricted(broker: Broker) -> Iterator[str]:
    """Give the address of a user who may write and read, but declare nothing."""
    broker.add_user("restricted", PASSWORD)
    yield broker.url("restricted", PASSWORD)
    broker.delete_user("restricted")


def check(url: str, *words: str, timeout: float = 0.0) -> CompletedProcess[str]:
    return program.run("verify", "--timeout", timeout, *words, MQ_URL=url, MQ_QUEUE="checked")


def test_healthy_release_passes_with_one_line_per_check(broker: Broker, restricted: str) -> None:
    management = f"http://127.0.0.1:{broker.management_port}"
    result = check(restricted, "--may-not-declare", "--management", management, "--closed", "1")
    assert (result.returncode, result.stderr) == (Exit.DRAINED, "")
    assert [line[:8] for line in result.stdout.splitlines()] == ["ok      "] * 4
    assert "restricted cannot declare queues" in result.stdout
    assert "all brokers have joined" in result.stdout


def test_user_with_declare_permission_fails_and_leaves_no_queue(broker: Broker) -> None:
    result = check(broker.url(), "--may-not-declare")
    assert result.returncode == Exit.FAILED
    assert "FAILED  guest can declare queues" in result.stdout
    assert broker.ask("/api/queues/%2F/checked.must-not-be")[0] == 404


def test_wrong_password_fails_without_leaking_it(broker: Broker) -> None:
    result = check(broker.url("guest", "s3cret"), "--may-not-declare")
    assert result.returncode == Exit.FAILED
    assert result.stdout.count("FAILED  guest cannot log in") == 2
    assert "refused" in result.stdout
    assert "s3cret" not in result.stdout + result.stderr


def test_verify_retries_until_user_exists(broker: Broker) -> None:
    late = Timer(1.5, broker.add_user, ("late", PASSWORD))
    late.start()
    try:
        result = check(broker.url("late", PASSWORD), timeout=30)
    finally:
        late.join()
        broker.delete_user("late")
    assert result.returncode == Exit.DRAINED, result.stdout


def test_undersized_cluster_fails_with_broker_reason(broker: Broker) -> None:
    with serving({SIZE: (503, {"status": "failed", "reason": "1 of 3 nodes"})}) as url:
        result = check(broker.url(), "--management", url)
    assert result.returncode == Exit.FAILED
    assert f"FAILED  {url}{SIZE} answers 503: 1 of 3 nodes" in result.stdout


def test_management_url_path_prefix_is_used(broker: Broker) -> None:
    with serving({f"/rabbitmq{SIZE}": (200, {"status": "ok"})}) as url:
        result = check(broker.url(), "--management", f"{url}/rabbitmq")
    assert "ok      all brokers have joined" in result.stdout


def test_unreachable_management_api_fails(broker: Broker) -> None:
    result = check(broker.url(), "--management", "http://127.0.0.1:1")
    assert result.returncode == Exit.FAILED
    assert "FAILED  the management API does not answer" in result.stdout


def test_open_plaintext_port_fails(broker: Broker) -> None:
    result = check(broker.url(), "--closed", str(broker.amqp_port), "1")
    assert result.returncode == Exit.FAILED
    assert f"FAILED  127.0.0.1:{broker.amqp_port} is open" in result.stdout
    assert "ok      127.0.0.1:1 is closed" in result.stdout


def test_a_wrong_address_exits_with_2(tmp_path: Path) -> None:
    assert check("amqp://u:p@h", "--management", str(tmp_path)).returncode == Exit.MISCONFIGURED


def test_queue_type_mismatch_fails_and_explains_consequence(broker: Broker, tmp_path: Path) -> None:
    (tmp_path / "password").write_text("guest")
    broker.declare("old", x_queue_type="classic")
    management = f"http://127.0.0.1:{broker.management_port}"
    login = ("--management", management, "--credentials-dir", str(tmp_path), "--username", "guest")
    result = check(broker.url(), *login, "--queues", "%2F/old=quorum")
    broker.delete("old")
    assert result.returncode == Exit.FAILED
    assert "FAILED  the queue old is of type classic, but the values say quorum" in result.stdout
    assert "a message that crashes its worker is redelivered forever" in result.stdout


def test_unauthorized_management_user_fails_and_is_named(broker: Broker, tmp_path: Path) -> None:
    management = f"http://127.0.0.1:{broker.management_port}"
    login = ("--management", management, "--credentials-dir", str(tmp_path), "--username", "nobody")
    result = check(broker.url(), *login)
    assert f"FAILED  {management} refuses the user nobody (401)" in result.stdout
