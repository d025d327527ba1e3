"""An uninstall keeps the volumes, and a new release of the same name finds their messages."""

import json

import pytest
from kr8s.objects import PersistentVolumeClaim

from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.production.conftest import BROKER, CHART, NAMESPACE, SIZES, install
from tests.cluster.support.reader import RELEASE, Reader
from tests.cluster.support.releases import helm, loses_nothing, rabbitmqctl
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]


def test_reinstall_over_existing_volumes_keeps_the_messages(
    guide_reader: Reader, target: Target
) -> None:
    watch = Watch(target)
    # Also remove the pika sidecar that the chaos test added: the next release won't have its user.
    values = {"consumer": {"enabled": False}, "producer": {"extraContainers": []}}
    unread = ("--reuse-values", "--set-json", json.dumps(values), "--wait")
    helm(HELM4, target.cluster, NAMESPACE, "upgrade", RELEASE, CHART, *unread)
    with loses_nothing(target):
        helm(HELM4, target.cluster, NAMESPACE, "uninstall", RELEASE, "--cascade", "foreground")
        # Wait until the old StatefulSet is gone. A new one that finds the old pods backs off for up
        # to 1000 s. Helm 4.3's --wait isn't enough: on a busy cluster it returns or fails while
        # those pods are still stopping.
        guide_reader.run(f"kubectl wait --for=delete statefulset/{BROKER} --timeout=10m")
        claims = PersistentVolumeClaim.list(namespace=NAMESPACE, api=watch.api)
        names = sorted(claim.name for claim in claims)
        assert names == [f"data-{BROKER}-{ordinal}" for ordinal in range(3)]
        install(guide_reader)
    assert len(online(watch)) == SIZES["broker"]


def online(watch: Watch) -> list[str]:
    """Return the brokers on which the workers' queue has an online replica."""
    listed = rabbitmqctl(watch, "--formatter=json", "list_queues", "name", "online")
    return next(list(queue["online"]) for queue in json.loads(listed) if queue["name"] == "test")
