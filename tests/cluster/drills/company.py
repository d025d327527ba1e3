"""`make drills`: a release of real size grows, restarts and shrinks under traffic."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support import addons
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    GENTLE_RATE,
    create_target,
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support import company
from tests.support.company_app import TEAMS

pytestmark = pytest.mark.needs("cluster", "helm4")


@pytest.fixture
def client(cluster: NodeCluster, tmp_path: Path) -> Iterator[ReleaseClient]:
    """Install the company, with a producer for each team, and KEDA for the longest name."""
    producers = {
        f"{team}-feed": {
            "role": "producer",
            "queue": company.queues_of(team)[0],
            "rate": GENTLE_RATE,
        }
        for team in TEAMS
    }
    workers = {**producers, "notifications": {"autoscaling": {"type": "keda"}}}
    values = tmp_path / "company.yaml"
    values.write_text(yaml.safe_dump(company.values(audit=True, workers=workers)))

    addons.keda(cluster)
    client = ReleaseClient(create_target(cluster, company.OPTIONS.release))
    client.helm("install", CHART, "-f", worker_image_values(cluster), "-f", values, "--wait")
    yield client
    delete_namespace(client.target)


def upgrade(client: ReleaseClient, setting: str, code: int = 0) -> str:
    """Change one value, and expect a short output. Prints how long that took."""
    started = time.monotonic()
    output = client.helm(
        "upgrade", CHART, "--reuse-values", "--set", setting, *WAIT_OPTIONS, code=code
    )

    print(f"{setting[:40]}: {time.monotonic() - started:.0f} s, {len(output)} bytes of output")
    assert len(output) < 8000, output
    return output


def diagnosis(client: ReleaseClient) -> str:
    """Return the output of `doctor`, which must not take an election for a broken queue."""
    _, output = client.in_reconciler("-m", "admin", "doctor")
    print(f"doctor: {len(output.splitlines())} lines")
    assert "no leader" not in output
    return output


def wait_for_replicas(client: ReleaseClient, size: int) -> None:
    wait_for(lambda: {queue["replicas_online"] for queue in client.doctor()["queues"]} == {size})


def test_company_loses_nothing_from_one_broker_to_three_through_a_restart_and_back(
    client: ReleaseClient,
) -> None:
    client.kubectl("wait", "scaledobjects", "--all", "--for=condition=Ready", "--timeout=5m")

    with loses_nothing(client.target) as ledger:
        too_many = ",".join(f"orders.region-{number}.created" for number in range(200))
        refusal = upgrade(client, f"workers.orders.queues={{{too_many}}}", code=1)
        assert "Give each worker its own `user`" in refusal
        assert client.revision() == 1

        upgrade(client, "broker.replicas=3")
        wait_for_replicas(client, 3)

        broker = max(client.broker_pods())
        client.kubectl("exec", broker, "--", "rabbitmqctl", "stop_app")
        wait_for(lambda: "more: only 2 of its 3 replicas are online" in diagnosis(client))
        assert len(diagnosis(client).splitlines()) < 100
        client.kubectl("exec", broker, "--", "rabbitmqctl", "start_app")
        wait_for_replicas(client, 3)

        before = set(client.broker_pods().values())
        upgrade(client, "broker.podAnnotations.restarted=once")
        assert before.isdisjoint(client.broker_pods().values())
        wait_for_replicas(client, 3)

        upgrade(client, "broker.replicas=1")
        wait_for_replicas(client, 1)

    print(f"{ledger.confirmed()} messages confirmed")
    client.helm("test")
