"""Changes the workers' password while messages flow."""

from typing import Any

from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support.releases import loses_nothing, rabbitmqctl, wait_for


def rotate_password_without_loss(target: Target, change: Any, password: str) -> None:
    """Call `change` to set the workers' new password, and then force them to log in again.

    Check that no message is lost, and that no worker is restarted.
    """
    watch = Watch(target)
    before = _worker_pods(watch)
    with loses_nothing(target):
        change()
        wait_for(lambda: "Success" in rabbitmqctl(watch, "authenticate_user", "worker", password))
        closed = rabbitmqctl(watch, "close_all_user_connections", "worker", "rotation")
        assert "Error" not in closed
    assert _worker_pods(watch) == before, "a worker was restarted or replaced"


def _worker_pods(watch: Watch) -> list[tuple[str, int]]:
    """Return the name and the restart count of each worker pod."""
    found = [pod for pod in watch.statuses() if pod.component in ("producer", "consumer")]
    return sorted((pod.name, pod.restarts) for pod in found)
