"""`make drills`: the broker's rows of the table in docs/operations/upgrade.md, under traffic."""

import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from tests.cluster.drills.runbooks import OnCall
from tests.cluster.support.mistakes import GIVE_UP_SOON, MISTAKES, NOT_READY, Maintainer, installed
from tests.cluster.support.release_client import WAIT_OPTIONS
from tests.cluster.support.releases import create_target, delete_namespace, loses_nothing

pytestmark = pytest.mark.needs("cluster", "helm4")

SECOND_FILE = "users.billing.password=b,policies.tmp.pattern=^tmp,policies.tmp.definition.expires=9"


@pytest.fixture(scope="module", params=[1, 3], ids=["one", "three"])
def size(request: pytest.FixtureRequest) -> str:
    return f"broker.replicas={request.param}"


@pytest.fixture(scope="module")
def maintainer(cluster: NodeCluster, size: str) -> Iterator[Maintainer]:
    target = create_target(cluster, f"mistakes-{uuid.uuid4().hex[:4]}")
    yield installed(target, size)
    delete_namespace(target)


@pytest.fixture
def empty(cluster: NodeCluster) -> Iterator[Target]:
    target = create_target(cluster, f"mistakes-{uuid.uuid4().hex[:4]}")
    yield target
    delete_namespace(target)


@pytest.mark.parametrize("name", MISTAKES)
def test_mistake_in_an_upgrade_is_repaired_by_corrected_values(
    maintainer: Maintainer, size: str, name: str
) -> None:
    with loses_nothing(maintainer.target):
        maintainer.make_and_fix_mistake(size, MISTAKES[name])


def test_forgotten_values_file_keeps_the_brokers_and_lists_what_it_deletes(
    maintainer: Maintainer, size: str
) -> None:
    maintainer.apply(f"{size},{SECOND_FILE}")
    before = maintainer.broker_pods()

    with loses_nothing(maintainer.target):
        output = maintainer.apply("audit=true")
        print(output)
        assert "user billing" in output
        assert "policy chart:tmp" in output
        maintainer.helm("rollback", *WAIT_OPTIONS)

    assert maintainer.broker_pods() == before


def test_wrong_class_in_a_first_install_is_repaired_by_the_runbook(
    cluster: NodeCluster, tmp_path: Path, size: str
) -> None:
    on_call = OnCall(cluster, f"mistakes-{uuid.uuid4().hex[:4]}", tmp_path)
    maintainer = Maintainer(on_call.target)
    wrong = f"{size},{MISTAKES['wrong class'].sets},{GIVE_UP_SOON}"
    try:
        assert NOT_READY in maintainer.apply(wrong, code=1)

        on_call.run_linked_runbook(maintainer.apply(size, code=1))
        maintainer.apply(size, *WAIT_OPTIONS)
        with loses_nothing(on_call.target):
            maintainer.doctor()
    finally:
        delete_namespace(on_call.target)


@pytest.mark.parametrize("advice", ["printed", "runbook"])
def test_brokers_stuck_on_an_old_revision_are_freed(
    cluster: NodeCluster, tmp_path: Path, advice: str
) -> None:
    on_call = OnCall(cluster, f"mistakes-{uuid.uuid4().hex[:4]}", tmp_path)
    maintainer = Maintainer(on_call.target)
    try:
        maintainer.apply(f"broker.replicas=3,{MISTAKES['unfit request'].sets}", code=1)
        output = maintainer.apply(f"broker.replicas=3,{GIVE_UP_SOON}", code=1)
        print(output)

        if advice == "printed":
            maintainer.run_advised_commands(output, "delete pod")
        else:
            on_call.run_runbook("Brokers stuck on an old revision")
        maintainer.apply("broker.replicas=3", *WAIT_OPTIONS)
        with loses_nothing(on_call.target):
            maintainer.doctor()
    finally:
        delete_namespace(on_call.target)


def test_rollback_fits_into_the_quota_that_the_upgrade_did(empty: Target) -> None:
    maintainer = Maintainer(empty)
    maintainer.kubectl("create", "quota", "memory", "--hard=limits.memory=2Gi")
    maintainer.apply("broker.replicas=1", *WAIT_OPTIONS)

    with loses_nothing(empty):
        maintainer.apply("broker.extraConfig=heartbeat = 20", *WAIT_OPTIONS)
        maintainer.helm("rollback", *WAIT_OPTIONS)

        maintainer.kubectl("patch", "quota/memory", "--patch=spec: {hard: {limits.memory: 1800Mi}}")
        maintainer.helm("rollback", "--timeout=15s", code=1)
        maintainer.helm("rollback", "2", "--no-hooks", *WAIT_OPTIONS)  # As the runbook says.
