"""A rollback either succeeds, or the runbook clears the pending state that it leaves.

drills/rollback.py also covers three brokers and a full quota.
"""

from collections.abc import Iterator
from dataclasses import replace

import pytest

from devcluster import CHART
from devcluster.engine import Cluster
from devcluster.host.programs import Program
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import broker_version, delete_namespace
from tests.cluster.support.rollbacks import (
    BAD_POLICY,
    BROKER,
    NO_WORKERS,
    clear_pending_rollback,
    statuses,
    under_both_helms,
)

pytestmark = [
    pytest.mark.slow,
    pytest.mark.extended,
    pytest.mark.needs("cluster", "helm3", "helm4"),
]


@pytest.fixture(scope="module")
def user(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    """Install a broker whose first revision claims to have an older RabbitMQ."""
    user = reader(cluster, "rollback", tmp_path_factory.mktemp("rollback"))
    older = "--set=broker.upgradeGuard.version=4.2.0"
    ReleaseClient(user.target).helm("install", CHART, NO_WORKERS, older, *WAIT_OPTIONS)
    yield user
    delete_namespace(user.target)


@pytest.fixture(scope="module")
def after_failed_upgrade(user: Reader) -> Reader:
    """Upgrade to the newer RabbitMQ with a bad policy: Helm applies the manifests, then fails."""
    ReleaseClient(user.target).helm("upgrade", CHART, NO_WORKERS, BAD_POLICY, code=1)
    return user


def test_rollback_of_a_service_passes_after_its_management_password_was_rotated(
    user: Reader,
) -> None:
    service = ReleaseClient(replace(user.target, release="shop"))
    rabbitmqctl = ("exec", f"{BROKER}-0", "--", "rabbitmqctl")
    service.kubectl(*rabbitmqctl, "add_user", "shop", "old")
    service.kubectl(*rabbitmqctl, "set_user_tags", "shop", "policymaker")
    service.kubectl(*rabbitmqctl, "set_permissions", "shop", ".*", ".*", ".*")
    login = ("--from-literal=username=shop", "--from-literal=password=old")
    service.kubectl("create", "secret", "generic", "shop", *login)
    values = (
        NO_WORKERS,
        "--set=broker.enabled=false,reconciler.timeoutSeconds=10",
        f"--set=externalBroker.url=amqp://shop:old@{BROKER}/",
        f"--set=externalBroker.management.url=http://{BROKER}:15672",
        "--set=externalBroker.management.existingSecret=shop",
    )
    service.helm("install", CHART, *values, *WAIT_OPTIONS)
    service.helm("upgrade", CHART, *values, "--set=queues.orders.maxLength=5", *WAIT_OPTIONS)
    service.kubectl(*rabbitmqctl, "change_password", "shop", "new")

    output = service.helm("rollback", "1", *WAIT_OPTIONS)

    assert "Correct the Secret of externalBroker.management" in output
    assert statuses(service) == ["superseded", "superseded", "deployed"]


@under_both_helms
def test_runbook_clears_a_refused_downgrade_to_the_revision_that_helm_calls_deployed(
    after_failed_upgrade: Reader, helm: Program
) -> None:
    client = ReleaseClient(after_failed_upgrade.target, helm)

    output = client.helm("rollback", "1", code=1)
    assert f"4.2.0 is older than the running {broker_version(client.target)}" in output
    assert "runbooks.md#pending-rollback" in output
    assert statuses(client) == ["deployed", "failed", "pending-rollback"]

    clear_pending_rollback(replace(after_failed_upgrade, helm=helm))
    assert statuses(client) == ["deployed", "failed"]


def test_upgrade_passes_after_the_runbook(after_failed_upgrade: Reader) -> None:
    client = ReleaseClient(after_failed_upgrade.target)
    assert "The broker matches the values" in client.helm("upgrade", CHART, NO_WORKERS)
