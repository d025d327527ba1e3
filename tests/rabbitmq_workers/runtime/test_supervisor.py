"""The reconnect loop, without a broker."""

from pathlib import Path

from devcluster.host.forward import free_ports
from rabbitmq_workers.amqp.session import SessionListener
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import load_connection
from rabbitmq_workers.telemetry.metrics import Metrics


def test_worker_backs_off_if_password_file_breaks_between_hosts(tmp_path: Path) -> None:
    class BreaksThePassword(SessionListener):
        def end(self) -> None:
            (tmp_path / "MQ_PASSWORD").write_bytes(b"\xff")

    hosts = ",".join(f"127.0.0.1:{port}" for port in free_ports(2))
    settings = load_connection(
        environ={
            "MQ_URL": f"amqp://user:password@{hosts}",
            "MQ_SECRETS_DIR": str(tmp_path),
            "MQ_RECONNECT_WAIT": "0.05",
            "MQ_REFUSAL_GRACE": "0.05",
        }
    )
    metrics = Metrics()
    supervisor = ConnectionSupervisor(settings, BreaksThePassword(), Drain(1), metrics)
    assert supervisor.run() is Exit.REFUSED
    attempts = metrics.registry.get_sample_value(
        "workers_disconnects_total", {"reason": "misconfigured"}
    )
    assert attempts is not None
    assert attempts < 15  # Three or four on average; without a backoff, about 100.
