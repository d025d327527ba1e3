"""Three of the mistakes in docs/operations/upgrade.md. drills/mistakes.py covers them all."""

from collections.abc import Iterator
from dataclasses import replace

import pytest

from devcluster.engine import Cluster
from tests.cluster.support.mistakes import MISTAKES, Maintainer, installed
from tests.cluster.support.releases import create_target, delete_namespace, loses_nothing

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm4")]

ONE_BROKER = "broker.replicas=1"


@pytest.fixture(scope="module")
def maintainer(cluster: Cluster) -> Iterator[Maintainer]:
    target = create_target(cluster, "mistakes")
    yield installed(target, ONE_BROKER)
    delete_namespace(target)


def test_typo_and_missing_image_stop_no_broker(maintainer: Maintainer) -> None:
    for name in ("typo", "missing image"):
        maintainer.make_and_fix_mistake(ONE_BROKER, MISTAKES[name])


def test_broker_that_fits_no_node_is_repaired_by_corrected_values(maintainer: Maintainer) -> None:
    mistake = MISTAKES["unfit request"]
    sooner = replace(mistake, sets=f"{mistake.sets},reconciler.timeoutSeconds=20")
    with loses_nothing(maintainer.target):
        maintainer.make_and_fix_mistake(ONE_BROKER, sooner)


def test_broker_runs_erlang_as_process_1_like_the_official_image(maintainer: Maintainer) -> None:
    broker = maintainer.resource("pod", "broker")
    assert maintainer.kubectl("exec", broker, "--", "cat", "/proc/1/comm").strip() == "beam.smp"
