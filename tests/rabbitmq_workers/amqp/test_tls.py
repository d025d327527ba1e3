"""TLS: a worker connects only to a broker that it trusts."""

import ssl
from pathlib import Path
from typing import Any

import pytest

from rabbitmq_workers.address import TlsFiles
from rabbitmq_workers.cli.dev.topology import Management, ManagementError
from rabbitmq_workers.settings import load_connection
from tests.support.certificates import Authority
from tests.support.harness import WorkerHarness
from tests.support.management import serving

pytestmark = pytest.mark.needs("broker")


def test_messages_flow_over_mutual_tls(harness: WorkerHarness) -> None:
    producer = harness.start("produce", count=50, **harness.broker.tls())
    assert producer.exit_code() == 0
    consumer = harness.start("run", count=50, **harness.broker.tls())
    assert consumer.exit_code() == 0
    assert consumer.handled == dict.fromkeys(producer.confirmed, 1)
    assert len(producer.confirmed) == 50


def test_worker_rejects_broker_with_wrong_hostname_or_ca(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    others = {"tls_server_name": "127.0.0.1"}, {"tls_ca": Authority(tmp_path).ca}
    workers = [
        harness.start("produce", **harness.broker.tls() | other, refusal_grace=1)
        for other in others
    ]
    for worker in workers:
        assert worker.exit_code() == 3
    unnamed, unknown = (worker.find("refused", reason="untrusted")[0] for worker in workers)
    assert "127.0.0.1" in unnamed["detail"]
    assert "self-signed certificate" in unknown["detail"] or "issuer" in unknown["detail"]


def test_tls_hostname_is_verified_per_host(harness: WorkerHarness) -> None:
    port, variables = harness.broker.amqps_port, harness.broker.tls()
    del variables["tls_server_name"]
    variables["url"] = f"amqps://guest:guest@127.0.0.1:{port},127.0.0.2:{port},localhost:{port}"
    worker = harness.start("produce", **variables, count=10)
    assert worker.exit_code() == 0
    assert worker.find("connected")[0]["broker"].startswith("localhost:")
    for line in worker.find("disconnected"):
        assert line["broker"].startswith("127.0.0.")
        assert line["reason"] in {"untrusted", "unreachable"}


def test_worker_connects_once_untrusted_client_cert_is_replaced(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    certificate, key = Authority(tmp_path / "stranger").issue("worker")
    strange: dict[str, Any] = {"tls_cert": certificate, "tls_key": key}
    producer = harness.start("produce", **harness.broker.tls() | strange, count=1)
    producer.wait_for("disconnected")
    good = harness.broker.authority.issue("worker")
    for old, new in zip((key, certificate), reversed(good), strict=True):
        old.write_bytes(new.read_bytes())
    assert producer.exit_code() == 0
    assert len(producer.confirmed) == 1


def test_management_api_cert_is_verified_against_tls_server_name(
    harness: WorkerHarness,
) -> None:
    name = "rabbit.example.com"
    authority = harness.broker.authority
    variables = {"MQ_TLS_CA": harness.broker.tls()["tls_ca"], "MQ_TLS_SERVER_NAME": name}
    right = load_connection("amqps://guest:guest@host", variables)
    wrong = right.model_copy(update={"tls_server_name": "other.example.com"})
    with serving({"/policy": (201, {})}, authority.issue("management", name)) as url:
        Management(url, right).put("/policy", {})
        with pytest.raises(ManagementError, match="Hostname mismatch"):
            Management(url, wrong).put("/policy", {})


def test_context_accepts_a_plain_private_ca() -> None:
    assert not TlsFiles().context().verify_flags & ssl.VERIFY_X509_STRICT
