"""Installs the case everything-on, which changes as many values as possible at once.

The release starts with the case's broker and the default workers, and is then upgraded to the whole
case.
"""

from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from chartproof.chart.values import load_values, merge
from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support import everything
from tests.cluster.support.everything import CHART, SIZES
from tests.cluster.support.package_index import package_index
from tests.cluster.support.releases import (
    GENTLE_RATE,
    count_ready_pods,
    delete_namespace,
    helm,
    loses_nothing,
    rabbitmqctl,
    wait_for,
)
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm3")]

EVERYTHING = "everything"
WAIT_OPTIONS = ("--wait", "--timeout", "15m")
KEEP_DEFAULT_QUEUE = {
    # Keep the queue's name during the upgrade. After a rename under traffic, nobody would consume
    # the messages that are left in the old queue.
    "producer": {"queue": "test"},
    "consumer": {"queues": ["test"]},
}


@pytest.fixture(scope="module")
def wanted(node_cluster: NodeCluster) -> dict[str, Any]:
    """Provide the case's values, except those that an upgrade can't change."""
    values = merge(
        load_values(everything.set_up_case(node_cluster, EVERYTHING)), KEEP_DEFAULT_QUEUE
    )
    for fixed in ("labels", "annotations"):  # Volume claim templates are immutable.
        del values["broker"]["persistence"][fixed]
    return values


@pytest.fixture(scope="module")
def upgraded(
    node_cluster: NodeCluster, wanted: dict[str, Any], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Target]:
    """Install the chart with Helm 3, and upgrade it while messages flow."""
    folder = tmp_path_factory.mktemp("everything")
    before, after = folder / "before.yaml", folder / "after.yaml"
    before.write_text(yaml.safe_dump(first_values(wanted, package_index(node_cluster))))
    after.write_text(yaml.safe_dump(wanted))
    target = Target(node_cluster, EVERYTHING, EVERYTHING)
    try:
        helm(
            HELM3,
            node_cluster,
            EVERYTHING,
            "install",
            EVERYTHING,
            CHART,
            "-f",
            before,
            *WAIT_OPTIONS,
        )
        with loses_nothing(target):
            helm(
                HELM3,
                node_cluster,
                EVERYTHING,
                "upgrade",
                EVERYTHING,
                CHART,
                "-f",
                after,
                *WAIT_OPTIONS,
            )
            wait_for(lambda: count_ready_pods(Watch(target)) == SIZES)
        yield target
    finally:
        delete_namespace(target)


def first_values(wanted: dict[str, Any], index_url: str) -> dict[str, Any]:
    """Return the values for the first install, in which the workers have no prebuilt image."""
    names = ("nameOverride", "fullnameOverride", "commonLabels", "commonAnnotations")
    kept = {key: wanted[key] for key in (*names, "audit", "extraObjects", "broker")}
    changes = {
        # Set only the broker's registry: global.imageRegistry would require a worker image.
        "broker": {"image": {"registry": wanted["global"]["imageRegistry"]}},
        "workerDefaults": {"packageIndex": {"url": index_url}},
        "producer": {"rate": GENTLE_RATE},
    }
    return merge(kept, changes)


def test_the_brokers_have_the_plugins_and_settings_of_the_values(upgraded: Target) -> None:
    watch = Watch(upgraded)
    output = rabbitmqctl(watch, "eval", "application:get_env(rabbit, tcp_listen_options).")
    assert "{backlog,4096}" in output
    plugins = rabbitmqctl(watch, "eval", "rabbit_plugins:active().")
    assert "rabbitmq_shovel" in plugins
    assert "rabbitmq_mqtt" in plugins
    assert "archive" in rabbitmqctl(watch, "list_vhosts")
    assert rabbitmqctl(watch, "eval", "erlang:system_info(schedulers).").strip() == "2"


def test_helm_test_passes(upgraded: Target) -> None:
    output = helm(HELM3, upgraded.cluster, EVERYTHING, "test", EVERYTHING, "--logs")
    assert "Succeeded" in output
    # Read the init container's log directly, because Helm 3's --logs leaves it out.
    watch = Watch(upgraded)
    pods = watch.pods("app.kubernetes.io/component=test")
    (pod,) = (pod for pod in pods if pod["spec"]["containers"][0]["name"] == "consume")
    assert ".helm-test" in "\n".join(watch.log(pod, "wait-for-broker"))
