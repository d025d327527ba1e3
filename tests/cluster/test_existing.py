"""An install into a namespace that has the volumes of an earlier release."""

import subprocess

import pytest
from kr8s.objects import PersistentVolumeClaim

from devcluster.engine import Cluster
from devcluster.release.watch import Watch
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.releases import create_target
from tests.support.tools import HELM4
from tests.support.words import Words

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"


def test_install_over_the_volumes_of_more_brokers_is_refused(
    cluster: Cluster,
) -> None:
    target = create_target(cluster, "twice")
    claim = {
        "metadata": {"name": "data-twice-rabbitmq-workers-broker-1", "namespace": "twice"},
        "spec": {
            "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Gi"}},
            "volumeName": "earlier",
        },
    }
    PersistentVolumeClaim(claim, api=Watch(target).api).create()
    command: Words = [HELM4.path(), "install", "twice", CHART, "--namespace", "twice"]
    refused = subprocess.run(
        [*command, "--kubeconfig", cluster.kubeconfig, "--set", "workerDefaults.image.tag=v1"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert refused.returncode != 0
    assert (
        "and left the PersistentVolumeClaim data-twice-rabbitmq-workers-broker-1" in refused.stderr
    )
    assert "- workerDefaults.image.registry is empty" in refused.stderr
    assert Watch(target).pods() == []
