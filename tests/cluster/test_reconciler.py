"""Sequences of upgrades on a real Kubernetes: when Helm returns, the broker matches the values."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from devcluster.engine import Cluster
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import batches
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    BROKERS,
    GENTLE_RATE,
    create_target,
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4")]

CHART = REPOSITORY / "chart"
NO_WORKERS = "producer.enabled=false,consumer.enabled=false"
# With dead letters off, the queue's policy contains only the TTL.
AUDIT_QUEUE = "queues.audit.messageTtlSeconds=3,queues.audit.deadLetter.enabled=false"
FIRST = f"users.app.password=one,{AUDIT_QUEUE}"
FIRST_BINDING = r"queues.rows.bindings.amq\.topic={row.*}"
POLICIES = "networkPolicy.enabled=true"
BAD_POLICY = "policies.bad.pattern=^x,policies.bad.definition.bogus=1"
# Prints the broker's users, policies and bindings. It uses the reconciler's API client, which needs
# far less CPU time than rabbitmqctl.
READ_DEFINITIONS = """
import json, os
from admin.common.management import log_in
from admin.common.settings import Login, Settings
settings = Settings.from_environment(os.environ)
found = log_in(settings, settings.logins()).get("definitions")
from admin.topology.plan import changed_fields
print(json.dumps({
    "users": {
        user["name"]: [
            password for password in ("one", "two", "three")
            if not changed_fields("user", {"password": password, "tags": user["tags"]}, user)
        ]
        for user in found["users"]
    },
    "policies": {
        policy["name"].removeprefix("chart:").partition("|")[0]: policy["definition"]
        for policy in found["policies"]
    },
    "bound": [each["destination"] for each in found["bindings"] if each["source"] == "amq.topic"],
}))
"""


class UpgradeClient(ReleaseClient):
    """Upgrades a release, and reads its broker's users and policies."""

    def upgrade(self, sets: str, *words: str | Path, code: int = 0) -> str:
        """Install or upgrade, keeping the earlier values."""
        usual = ("--install", "--reset-then-reuse-values", "--wait", "--timeout=10m")
        image = f"--values={worker_image_values(self.target.cluster)}"
        return self.helm("upgrade", CHART, *usual, image, *words, f"--set={sets}", code=code)

    def broker(self) -> Any:
        """Return the policies, the bound queues, and for each user the passwords that match."""
        return json.loads(self.in_reconciler("-c", READ_DEFINITIONS)[1])


@pytest.fixture(scope="module")
def client(cluster: Cluster) -> Iterator[UpgradeClient]:
    """Install a release with traffic."""
    client = UpgradeClient(create_target(cluster, "sequence"))
    flowing = f"audit=true,producer.rate={GENTLE_RATE}"
    client.upgrade(f"{flowing},{POLICIES},{FIRST}")
    yield client
    delete_namespace(client.target)


@pytest.fixture(scope="module")
def without_workers(client: UpgradeClient) -> UpgradeClient:
    """Remove the workers from `client`'s release, and restore its first users and queues."""
    client.upgrade(f"{NO_WORKERS},{FIRST}", "--reset-values")
    return client


@pytest.fixture
def newcomer(cluster: Cluster) -> Iterator[UpgradeClient]:
    """Provide an empty namespace."""
    target = create_target(cluster, "applied")
    yield UpgradeClient(target)
    delete_namespace(target)


def test_upgrades_and_rollback_under_traffic_arrive_without_restart_or_loss(
    client: UpgradeClient,
) -> None:
    client.kubectl("create", "secret", "generic", "crm", "--from-literal=password=three")
    starts = client.broker_pods()
    assert client.broker()["policies"]["audit"] == {"message-ttl": 3000}
    with loses_nothing(client.target):
        renamed = (
            "producer.queue=orders,consumer.queues={orders},"
            "workers.old.role=consumer,workers.old.queues={test}"
        )
        client.upgrade(f"users.app.password=two,queues.audit.messageTtlSeconds=null,{renamed}")
        second = client.revision()
        broker = client.broker()
        assert broker["users"]["app"] == ["two"]
        assert broker["policies"]["audit"] == {"overflow": "reject-publish"}
        assert "orders" in broker["policies"]

        others = "users.crm.existingSecret=crm,users.app=null,broker.auth.workerUsername=courier"
        output = client.upgrade(f"{others},queues.audit=null")
        assert "user app: deleted at" in output
        report = client.in_reconciler("-m", "admin", "doctor")[1]
        assert "queue audit: no longer in the values" in report
        users = client.broker()["users"]
        assert (users["crm"], {"worker", "courier", "app"} & users.keys()) == (
            ["three"],
            {"courier"},
        )

        client.helm("rollback", "--wait", "--timeout=10m", str(second))
        users = client.broker()["users"]
        assert (users["app"], {"worker", "courier", "crm"} & users.keys()) == (["two"], {"worker"})
    assert client.broker_pods() == starts


def test_release_without_workers_passes_helm_test_with_its_warnings(
    without_workers: UpgradeClient,
) -> None:
    report = without_workers.helm("test", "--logs")
    assert "warning: values: broker.replicas is 1" in report
    assert "The brokers and queues are healthy" in report


def test_upgrade_that_the_broker_refuses_is_rolled_back(without_workers: UpgradeClient) -> None:
    client = without_workers
    output = client.upgrade(f"users.crm.password=one,{BAD_POLICY}", "--rollback-on-failure", code=1)
    assert "policy chart:bad: the broker refuses to create it" in output
    assert "has been rolled back" in output
    assert "crm" not in client.broker()["users"]
    assert client.in_reconciler("-m", "admin", "doctor")[0] == 0


def test_upgrade_and_rollback_by_helm_3_change_users_and_policies_and_repeat_no_batch(
    without_workers: UpgradeClient, tmp_path: Path
) -> None:
    client = UpgradeClient(without_workers.target, HELM3)
    batch = tmp_path / "batch.yaml"
    batch.write_text(yaml.safe_dump(batches.GATED_BATCH))
    client.upgrade("users.app.password=one", "-f", batch)
    script = batches.start_script(client, queue="-")

    client.delete_pods(batches.wait_for_line(client, "at the gate"))
    changes = "users.app.password=two,queues.audit=null,workers.batch.logLevel=debug"
    client.upgrade(f"{changes},{FIRST_BINDING}", "-f", batch)
    broker = client.broker()
    assert (broker["users"]["app"], broker["bound"]) == (["two"], ["rows"])
    assert "message-ttl" not in broker["policies"]["audit"]
    refusal = client.upgrade("queues.rows.bindings=null", "-f", batch, code=1)
    assert "set queues.rows.bindings to {}" in refusal

    replacement = batches.wait_for_line(client, "at the gate")
    client.kubectl("exec", replacement, "--container=batch", "--", "touch", batches.GATE)
    assert script.wait(timeout=300) == 0

    client.helm("rollback", "--wait", "--timeout=10m")
    broker = client.broker()
    assert (broker["users"]["app"], broker["policies"]["audit"]) == (["one"], {"message-ttl": 3000})
    assert broker["bound"] == []
    assert len(batches.runs(client)) == 1
    code, output = client.in_reconciler("-m", "admin", "wait-empty", "rows", "--timeout=0")
    assert (code, "Messages may still be unhandled" in output) == (1, True), output
    assert batches.take_ids(client) == {"first": 2, "last": 1}


def test_kubectl_apply_delivers_every_change_and_refills_an_emptied_broker(
    newcomer: UpgradeClient,
) -> None:
    client = newcomer

    def apply(sets: str) -> None:
        values = f"{NO_WORKERS},broker.persistence.enabled=false,broker.auth.existingSecret=mine"
        image = f"--values={worker_image_values(client.target.cluster)}"
        manifests = client.helm("template", CHART, image, f"--set={values},{sets}")
        client.kubectl("apply", "--filename=-", text=manifests)

    def has_password(password: str) -> bool:
        code, output = client.in_reconciler("-c", READ_DEFINITIONS)
        return code == 0 and json.loads(output)["users"].get("app") == [password]

    keys = ("password", "worker-password", "erlang-cookie")
    client.kubectl(
        "create", "secret", "generic", "mine", *(f"--from-literal={k}={k * 3}" for k in keys)
    )
    for password, more in [
        ("one", "queues.a.type=quorum"),
        ("two", "reconciler.podLabels.team=shop"),
    ]:
        apply(f"users.app.password={password},{more}")
        wait_for(lambda password=password: has_password(password))
    before = client.broker_pods()
    client.delete_pods(f"--selector={BROKERS}", "--now")
    wait_for(lambda: has_password("two"))
    assert client.broker_pods() != before
