"""A worker whose handlers hang restarts inside its container, unnoticed by Kubernetes."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from kr8s.objects import Pod

from devcluster.engine import Cluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.releases import (
    create_target,
    delete_namespace,
    helm,
    wait_for,
    worker_image_values,
)
from tests.rabbitmq_workers.user_code import hanging
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm4")]

VALUES = {
    "tests": {"enabled": False},
    "broker": {"resources": {"requests": {"cpu": "100m"}}},
    "workerDefaults": {"code": {"files": {"hanging.py": Path(hanging.__file__).read_text()}}},
    "producer": {"enabled": False},
    "consumer": {
        "replicas": 1,
        "handler": "hanging:app",
        "queues": ["orders", "other"],
        # A single failed probe would restart the container.
        "livenessProbe": {"periodSeconds": 1, "timeoutSeconds": 30, "failureThreshold": 1},
    },
}


@pytest.fixture
def target(cluster: Cluster, tmp_path: Path) -> Iterator[Target]:
    """Install the app."""
    target = create_target(cluster, "hung")
    (tmp_path / "values.yaml").write_text(yaml.safe_dump(VALUES))
    files = ("-f", worker_image_values(cluster), "-f", tmp_path / "values.yaml")
    helm(HELM4, cluster, "hung", "install", "hung", REPOSITORY / "chart", *files, "--wait")
    yield target
    delete_namespace(target)


def test_hung_messages_never_restart_the_container_and_good_ones_are_handled(
    target: Target,
) -> None:
    watch = Watch(target)
    [pod] = watch.pods("app.kubernetes.io/component=consumer")
    container = pod["spec"]["containers"][0]["name"]

    def find(event: str, queue: str) -> list[dict[str, Any]]:
        lines = [json.loads(line) for line in watch.log(pod, container) if line.startswith("{")]
        return [line for line in lines if (line["event"], line.get("queue")) == (event, queue)]

    fill = ["python3", "-c", "import hanging; hanging.fill()"]
    Pod(dict(pod), api=watch.api).exec(fill, container=container)
    wait_for(lambda: bool(find("waited", "orders")))
    wait_for(lambda: len(find("waited", "other")) >= hanging.OTHER_MESSAGES)

    [pod] = watch.pods("app.kubernetes.io/component=consumer")
    assert [status["restartCount"] for status in pod["status"]["containerStatuses"]] == [0]
    assert len({line["id"] for line in find("timeout", "orders")}) == hanging.HUNG_MESSAGES
    for queue in ("orders", "other"):
        longest = max(line["seconds"] for line in find("waited", queue))
        print(f"the longest wait of a good message on {queue}: {longest:.1f} s")
