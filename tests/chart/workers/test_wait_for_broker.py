"""The init container of a worker with `framework: none`, against a real broker."""

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from devcluster.host.forward import free_ports
from installer import wait_for_broker
from tests.support.broker import Broker

pytestmark = pytest.mark.needs("broker")


@contextmanager
def waiting(port: int, **variables: str) -> Iterator[subprocess.Popen[str]]:
    command = [sys.executable, "-IB", wait_for_broker.__file__, "127.0.0.1", str(port)]
    with subprocess.Popen(command, env=variables, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def test_wait_with_a_valid_login_over_mutual_tls_ends_without_a_word(broker: Broker) -> None:
    variables = {f"MQ_{name.upper()}": str(value) for name, value in broker.tls().items()}
    with waiting(broker.amqps_port, **variables) as process:
        assert (process.communicate()[0], process.returncode) == ("", 0)


def test_login_trusts_an_authority_without_key_usage(
    broker: Broker, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(wait_for_broker, "TIMEOUT_SECONDS", 1)
    for name, value in broker.tls().items():
        monkeypatch.setenv(f"MQ_{name.upper()}", str(value))

    wait_for_broker.wait_for_broker("127.0.0.1", broker.amqps_port)

    assert capsys.readouterr().out == ""


@pytest.mark.slow
def test_wait_ends_once_the_user_exists(broker: Broker) -> None:
    with waiting(broker.amqp_port, MQ_URL=broker.url("late", "a/b@c ü", "/")) as process:
        assert process.stdout
        assert "refuses the credentials" in process.stdout.readline()

        broker.add_user("late", "a/b@c ü")
        assert "starting anyway" not in process.stdout.read()
        assert process.wait() == 0
    broker.delete_user("late")


def test_wait_for_a_closed_port_says_so_and_ends_on_sigterm() -> None:
    (port,) = free_ports(1)
    with waiting(port, MQ_URL="amqp://a:b@host") as process:
        assert process.stdout
        assert "Connection refused" in process.stdout.readline()

        process.terminate()
        assert process.wait() == 1


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("amqp://guest:guest@host/missing", "the virtual host in MQ_URL"),
        ("amqp://guest:[guest]@[host", "not a valid URL"),
    ],
)
def test_wait_for_a_login_that_never_works_gives_up_without_the_password(
    broker: Broker,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    url: str,
    reason: str,
) -> None:
    monkeypatch.setenv("MQ_URL", url)
    monkeypatch.setattr(wait_for_broker, "TIMEOUT_SECONDS", 0)

    wait_for_broker.wait_for_broker(broker.address, broker.amqp_port)

    output = capsys.readouterr().out
    assert reason in output
    assert "guest" not in output


@pytest.mark.slow
def test_wait_ends_once_the_last_queue_exists_and_declares_none(broker: Broker) -> None:
    broker.declare("früh")
    queues = json.dumps({broker.vhost: ["früh", "late"], "elsewhere": ["never"]})
    with waiting(broker.amqp_port, MQ_URL=broker.url(), QUEUES=queues, CONFIGURE=".*") as process:
        assert process.stdout
        assert "hasn't declared the queue 'late'" in process.stdout.readline()

        broker.declare("late", x_queue_type="quorum")
        assert "starting anyway" not in process.stdout.read()
        assert process.wait() == 0
    broker.delete("früh")
    broker.delete("late")


@pytest.mark.needs("rabbitmq-4.3")
@pytest.mark.parametrize(
    ("pattern", "missing"),
    [("^other$", []), ("^(?!mine)", []), (".*", ["mine"]), (r"\p{L}", ["mine"])],
)
def test_wait_skips_a_queue_that_the_values_or_the_broker_forbid(
    broker: Broker,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    pattern: str,
    missing: list[str],
) -> None:
    broker.add_user("narrow", "narrow", configure="^mine$", read_write="^mine$")
    monkeypatch.setenv("MQ_URL", broker.url("narrow", "narrow", "/"))
    monkeypatch.setenv("QUEUES", json.dumps({"/": ["forbidden", "mine"]}))
    monkeypatch.setenv("CONFIGURE", pattern)
    monkeypatch.setattr(wait_for_broker, "TIMEOUT_SECONDS", 0)
    monkeypatch.setattr("time.sleep", lambda _: None)

    wait_for_broker.wait_for_broker(broker.address, broker.amqp_port)
    broker.delete_user("narrow")

    lines = capsys.readouterr().out.splitlines()
    assert [line.split("'")[-2] for line in lines if "waiting" in line] == missing
