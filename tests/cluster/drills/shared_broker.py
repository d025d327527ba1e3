"""KEDA scales a service on another release's broker, as docs/guides/chart/shared-broker.md says."""

from __future__ import annotations

from pathlib import Path

import pytest

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support import addons
from tests.cluster.support.releases import count_ready_pods, wait_for
from tests.cluster.support.shared_broker import platform_reader, read_guide
from tests.docs.guide import section

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

SCALING = (
    "externalBroker.url=amqps://mq-rabbitmq-workers-broker.platform.svc/apps",
    "consumer.autoscaling.type=keda",
    "consumer.autoscaling.minReplicas=0",
    "consumer.autoscaling.keda.pollingInterval=2",
    "consumer.autoscaling.keda.cooldownPeriod=5",
)


def test_keda_scales_from_zero_with_the_management_login(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    addons.keda(cluster)
    page = read_guide(cluster).replace("values: [shop, billing]", "values: [shop, keda]")
    page = page.replace("-f - --wait", f"-f - --set {','.join(SCALING)} --wait")

    with platform_reader(cluster, tmp_path) as user:
        for heading in ("1. Install the broker", "2. Hand out the logins", "3. Install a service"):
            user.run_page(section(page, heading))

        shop = Watch(Target(cluster, "shop", "shop"))
        wait_for(lambda: count_ready_pods(shop)["consumer"] == 0)

        traffic = "--set producer.enabled=true,producer.queue=shop-orders"
        user.run(f"helm upgrade shop ./chart --namespace shop --reuse-values {traffic}")
        wait_for(lambda: count_ready_pods(shop)["consumer"] > 0)
