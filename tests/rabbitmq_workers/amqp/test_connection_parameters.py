"""`connection_parameters` connects a team's own pika code with the worker's settings."""

from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pika
import pytest
from pika.exceptions import AMQPConnectionError

from rabbitmq_workers import ConfigError, connection_parameters
from tests.support.broker import Broker
from tests.support.certificates import Authority

needs_broker = pytest.mark.needs("broker")


@pytest.fixture
def user(broker: Broker) -> Iterator[str]:
    name = f"pika-{uuid4()}"
    broker.add_user(name, "old")
    yield name
    broker.delete_user(name)


def connects() -> bool:
    with pika.BlockingConnection(connection_parameters()) as connection:
        return connection.channel().is_open


@needs_broker
def test_next_call_reads_a_changed_password_from_the_mounted_files(
    broker: Broker, user: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    (tmp_path / "MQ_URL").write_text(broker.url(user, "").replace(":@", "@"))
    (tmp_path / "MQ_PASSWORD").write_text("old")
    assert connects()

    broker.add_user(user, "new/pass#word")
    with pytest.raises(AMQPConnectionError, match="ACCESS_REFUSED"):
        connects()

    (tmp_path / "MQ_PASSWORD").write_text("new/pass#word")
    assert connects()


@needs_broker
def test_tls_settings_connect_only_to_a_trusted_broker(
    broker: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in broker.tls().items():
        monkeypatch.setenv(f"MQ_{name.upper()}", str(value))
    assert connects()

    monkeypatch.setenv("MQ_TLS_CA", str(Authority(tmp_path).ca))
    with pytest.raises((AMQPConnectionError, OSError), match="CERTIFICATE_VERIFY_FAILED"):
        connects()


@needs_broker
def test_pika_tries_the_next_host_if_the_first_is_down(
    broker: Broker, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MQ_URL", broker.url().replace("@", "@127.0.0.1:1,"))

    assert connects()


def test_heartbeat_is_left_to_the_broker_although_mq_heartbeat_is_set(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_URL", "amqp://user:password@one,two")
    monkeypatch.setenv("MQ_HEARTBEAT", "10")

    heartbeats = {each.host: each.heartbeat for each in connection_parameters()}

    assert heartbeats == dict.fromkeys(["one", "two"], pika.ConnectionParameters().heartbeat)


@pytest.mark.parametrize(
    ("variables", "error"),
    [
        ({}, "MQ_URL is not set"),
        ({"MQ_URL": "http://user:secret@host"}, "MQ_URL must start with amqp://"),
        ({"MQ_URL": "amqps://user:secret@host", "MQ_TLS_CA": "/missing"}, "MQ_TLS_CA=/missing"),
    ],
)
def test_missing_or_bad_setting_raises_config_error_without_the_password(
    monkeypatch: pytest.MonkeyPatch, variables: dict[str, str], error: str
) -> None:
    for name, value in variables.items():
        monkeypatch.setenv(name, value)

    with pytest.raises(ConfigError, match=error) as caught:
        connection_parameters()

    assert "secret" not in str(caught.value)
