"""Sequences of upgrades on a real Kubernetes: when Helm returns, the broker matches the values."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import operators
from tests.cluster.support.releases import (
    BROKERS,
    GENTLE_RATE,
    create_target,
    end,
    loses_nothing,
    wait_for,
    worker_image,
)
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4")]

CHART = REPOSITORY / "chart"
NO_WORKERS = "producer.enabled=false,consumer.enabled=false"
# Without dead letters, the TTL is all that the queue's policy holds.
AUDIT_QUEUE = "queues.audit.messageTtlSeconds=3,queues.audit.deadLetter.enabled=false"
FIRST = f"users.app.password=one,{AUDIT_QUEUE}"
POLICIES = "networkPolicy.enabled=true"
BAD_POLICY = "policies.bad.pattern=^x,policies.bad.definition.bogus=1"
# The reconciler's own client, which costs far less than rabbitmqctl.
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
}))
"""


class Operator(operators.Operator):
    """Upgrades a release, and looks at its broker."""

    def upgrade(self, sets: str, *words: str | Path, code: int = 0) -> str:
        """Install or upgrade, keeping the earlier values."""
        usual = ("--install", "--reset-then-reuse-values", "--wait", "--timeout=10m")
        image = f"--values={worker_image(self.target.cluster)}"
        return self.helm("upgrade", CHART, *usual, image, *words, f"--set={sets}", code=code)

    def broker(self) -> Any:
        """Return the broker's users, with the passwords that we know, and its policies."""
        return json.loads(self.in_reconciler("-c", READ_DEFINITIONS)[1])


@pytest.fixture(scope="module")
def operator(cluster: NodeCluster) -> Iterator[Operator]:
    """Install a release with traffic."""
    operator = Operator(create_target(cluster, "sequence"))
    flowing = f"audit=true,producer.rate={GENTLE_RATE}"
    operator.upgrade(f"{flowing},{POLICIES},{FIRST}")
    yield operator
    end(operator.target)


@pytest.fixture(scope="module")
def without_workers(operator: Operator) -> Operator:
    """Remove that release's workers, and go back to its first users and queues."""
    operator.upgrade(f"{NO_WORKERS},{FIRST}", "--reset-values")
    return operator


@pytest.fixture
def newcomer(cluster: NodeCluster) -> Iterator[Operator]:
    """Provide an empty namespace."""
    target = create_target(cluster, "applied")
    yield Operator(target)
    end(target)


def test_upgrades_and_rollback_under_traffic_arrive_without_restart_or_loss(
    operator: Operator,
) -> None:
    operator.kubectl("create", "secret", "generic", "crm", "--from-literal=password=three")
    starts = operator.broker_pods()
    assert operator.broker()["policies"]["audit"] == {"message-ttl": 3000}
    with loses_nothing(operator.target):
        renamed = (
            "producer.queue=orders,consumer.queues={orders},"
            "workers.old.role=consumer,workers.old.queues={test}"
        )
        operator.upgrade(f"users.app.password=two,queues.audit.messageTtlSeconds=null,{renamed}")
        second = operator.revision()
        broker = operator.broker()
        assert (broker["users"]["app"], broker["policies"].get("audit")) == (["two"], None)
        assert "orders" in broker["policies"]

        others = "users.crm.existingSecret=crm,users.app=null,broker.auth.workerUsername=courier"
        output = operator.upgrade(f"{others},queues.audit=null")
        assert "user app: deleted at" in output
        report = operator.in_reconciler("-m", "admin", "doctor")[1]
        assert "queue audit: no longer in the values" in report
        users = operator.broker()["users"]
        assert (users["crm"], {"worker", "courier", "app"} & users.keys()) == (
            ["three"],
            {"courier"},
        )

        operator.helm("rollback", "--wait", "--timeout=10m", str(second))
        users = operator.broker()["users"]
        assert (users["app"], {"worker", "courier", "crm"} & users.keys()) == (["two"], {"worker"})
    assert operator.broker_pods() == starts


def test_release_without_workers_passes_helm_test_with_its_warnings(
    without_workers: Operator,
) -> None:
    report = without_workers.helm("test", "--logs")
    assert "warning: values: broker.replicas is 1" in report
    assert "The release is healthy" in report


def test_upgrade_that_the_broker_refuses_is_rolled_back(without_workers: Operator) -> None:
    operator = without_workers
    output = operator.upgrade(
        f"users.crm.password=one,{BAD_POLICY}", "--rollback-on-failure", code=1
    )
    assert "policy chart:bad: the broker refuses to create it" in output
    assert "has been rolled back" in output
    assert "crm" not in operator.broker()["users"]
    assert operator.in_reconciler("-m", "admin", "doctor")[0] == 0


def test_upgrade_and_rollback_by_helm_3_change_the_brokers_users_and_policies(
    without_workers: Operator,
) -> None:
    operator = Operator(without_workers.target, HELM3)
    output = operator.upgrade("users.app.password=two,queues.audit=null")
    assert "policy chart:audit: deleted at" in output
    assert operator.broker()["users"]["app"] == ["two"]
    operator.helm("rollback", "--wait", "--timeout=10m")
    broker = operator.broker()
    assert (broker["users"]["app"], broker["policies"]["audit"]) == (["one"], {"message-ttl": 3000})


def test_kubectl_apply_delivers_every_change_and_refills_an_emptied_broker(
    newcomer: Operator,
) -> None:
    operator = newcomer

    def apply(sets: str) -> None:
        values = f"{NO_WORKERS},broker.persistence.enabled=false,broker.auth.existingSecret=mine"
        image = f"--values={worker_image(operator.target.cluster)}"
        manifests = operator.helm("template", CHART, image, f"--set={values},{sets}")
        operator.kubectl("apply", "--filename=-", text=manifests)

    def has_password(password: str) -> bool:
        code, output = operator.in_reconciler("-c", READ_DEFINITIONS)
        return code == 0 and json.loads(output)["users"].get("app") == [password]

    keys = ("password", "worker-password", "erlang-cookie")
    operator.kubectl(
        "create", "secret", "generic", "mine", *(f"--from-literal={k}={k * 3}" for k in keys)
    )
    for password, more in [
        ("one", "queues.a.type=quorum"),
        ("two", "reconciler.podLabels.team=shop"),
    ]:
        apply(f"users.app.password={password},{more}")
        wait_for(lambda password=password: has_password(password))
    before = operator.broker_pods()
    operator.delete_pods(f"--selector={BROKERS}", "--now")
    wait_for(lambda: has_password("two"))
    assert operator.broker_pods() != before
