"""`make drills ONLY=pending_rollback`: gets releases stuck in Helm's pending-rollback state.

Each test then checks that the runbook clears that state.
"""

import uuid
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from devcluster.host.programs import Program
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    GENTLE_RATE,
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.cluster.support.rollbacks import (
    BAD_POLICY,
    BROKER,
    NO_WORKERS,
    clear_pending_rollback,
    statuses,
    under_both_helms,
)

pytestmark = [pytest.mark.needs("cluster", "helm3", "helm4"), under_both_helms]

DECLARE_CLASSIC_QUEUE = """
rabbit_amqqueue:declare(
    rabbit_misc:r(<<"/">>, queue, <<"stray">>), true, false,
    [{<<"x-queue-type">>, longstr, <<"classic">>},
     {<<"x-queue-leader-locator">>, longstr, <<"client-local">>}],
    none, <<"drill">>).
"""
REFUSAL = "queue stray. Take their messages out"


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path, helm: Program) -> Iterator[Reader]:
    user = replace(reader(cluster, f"drill-{uuid.uuid4().hex[:4]}", tmp_path), helm=helm)
    yield user
    delete_namespace(user.target)


def test_pending_rollback_to_fewer_brokers_is_cleared_whatever_came_before(user: Reader) -> None:
    client = ReleaseClient(user.target, user.helm)
    traffic = f"--set=audit=true,producer.rate={GENTLE_RATE}"
    values = (CHART, f"--values={worker_image_values(user.target.cluster)}", traffic, *WAIT_OPTIONS)
    client.helm("install", *values)

    with loses_nothing(user.target):
        # Case 1: a failed upgrade adds brokers, but Helm's deployed revision still has only one.
        client.helm("upgrade", *values, "--set=broker.replicas=3", BAD_POLICY, code=1)
        client.kubectl("exec", f"{BROKER}-2", "--", "rabbitmqctl", "eval", DECLARE_CLASSIC_QUEUE)
        brokers = client.broker_pods()
        assert REFUSAL in client.helm("rollback", "1", code=1)
        assert statuses(client) == ["deployed", "failed", "pending-rollback"]
        clear_pending_rollback(user)

        # Case 2: a rollback is refused twice, so the second-to-last revision has one broker.
        client.helm("upgrade", *values, "--set=broker.replicas=3")
        for _ in range(2):
            assert REFUSAL in client.helm("rollback", "1", code=1)
        clear_pending_rollback(user)

        # Case 3: an upgrade is refused first, so again the second-to-last revision has one broker.
        assert REFUSAL in client.helm("upgrade", *values, "--set=broker.replicas=1", code=1)
        assert REFUSAL in client.helm("rollback", "1", code=1)
        clear_pending_rollback(user)
        assert client.broker_pods() == brokers

        client.kubectl("exec", f"{BROKER}-2", "--", "rabbitmqctl", "delete_queue", "stray")
        client.helm("rollback", "1", *WAIT_OPTIONS)

    wait_for(lambda: len(client.broker_pods()) == 1)
    client.doctor()


def test_pending_rollback_under_a_full_quota_is_cleared_or_finished(user: Reader) -> None:
    client = ReleaseClient(user.target, user.helm)
    client.helm("install", CHART, NO_WORKERS, *WAIT_OPTIONS)
    client.helm("upgrade", CHART, NO_WORKERS, "--set=queues.orders.maxLength=5", *WAIT_OPTIONS)

    # The guard's pod can't start.
    client.kubectl("create", "quota", "full", "--hard=pods=0")
    client.helm("rollback", "1", "--timeout=10s", code=1)
    clear_pending_rollback(user)
    client.kubectl("delete", "quota", "full")

    # The guard passes, but the quota refuses the Service of the `await` hook.
    client.kubectl("create", "quota", "full", "--hard=services=0")
    assert "exceeded quota" in client.helm("rollback", "1", code=1)
    assert statuses(client)[-1] == "pending-rollback"
    client.kubectl("delete", "quota", "full")

    client.helm("rollback", "1", *WAIT_OPTIONS)
    client.doctor()
