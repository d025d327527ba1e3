"""The password changes while workers run."""

from pathlib import Path

import pytest

from tests.rabbitmq_workers.faults.flow import Flow

pytestmark = pytest.mark.needs("broker")


def test_the_password_is_rotated(flow: Flow, tmp_path: Path) -> None:
    broker, user, file = flow.harness.broker, f"user-{flow.harness.queue}", tmp_path / "MQ_PASSWORD"
    broker.add_user(user, "first")
    file.write_text("first")
    flow.settings |= {
        "url": f"amqp://{user}@127.0.0.1:{broker.amqp_port}",
        "secrets_dir": tmp_path,
    }
    producer, consumer = flow.start()
    broker.add_user(user, "s3cret")
    broker.disconnect(user)
    for worker in (producer, consumer):
        worker.wait_for("disconnected", reason="refused")
    file.write_text("s3cret")
    flow.wait_for_recovery(within=10.0)
    flow.stop_and_verify()
    broker.delete_user(user)
    assert "s3cret" not in str(producer.lines + consumer.lines)


def test_the_address_file_is_temporarily_invalid(flow: Flow, tmp_path: Path) -> None:
    broker, file = flow.harness.broker, tmp_path / "MQ_URL"
    file.write_text(broker.url())
    flow.settings["secrets_dir"] = tmp_path
    producer, consumer = flow.start()
    file.write_text("amqp://guest:s3cret@127.0.0.1/a/b")
    broker.disconnect()
    for worker in (producer, consumer):
        spoilt = worker.wait_for("disconnected", reason="misconfigured")
        assert "has a slash in its virtual host" in spoilt["detail"]
        assert "s3cret" not in str(worker.lines)
    file.write_text(broker.url())
    flow.wait_for_recovery(within=10.0)
    flow.stop_and_verify()
