"""Creates the objects and images that chart/ci/everything-on-values.yaml expects in a cluster."""

import json
from http import HTTPStatus
from pathlib import Path
from typing import Any

import kr8s
import yaml
from kr8s.objects import (
    ConfigMap,
    CustomResourceDefinition,
    Node,
    Secret,
    ServiceAccount,
    new_class,
)

from chartproof import Chart
from chartproof.shell import run
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.files import PAUSE_IMAGE
from devcluster.engines.node.machine import ctr
from devcluster.engines.node.volumes import PROVISIONER
from devcluster.release.install import ensure_namespace
from devcluster.release.watch import connect
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.releases import worker_image_name
from tests.support.custom_resources import definition
from tests.support.default_images import default_image

CHART = REPOSITORY / "chart"
CASE = CHART / "ci/everything-on-values.yaml"
OVERRIDES = Path(__file__).with_name("everything-on-here.yaml")
BROKER_IMAGE = default_image("rabbitmq")
PYTHON_IMAGE = default_image("python")
# The custom resources that the case everything-on creates. Their CRDs are enough: no controller
# needs to act on them.
KINDS = {
    "monitoring.coreos.com": ("ServiceMonitor", "PodMonitor", "PrometheusRule"),
    "gateway.networking.k8s.io": ("HTTPRoute",),
}
PriorityClass = new_class(
    "PriorityClass", "scheduling.k8s.io/v1", False, namespaced=False, plural="priorityclasses"
)
StorageClass = new_class(
    "StorageClass", "storage.k8s.io/v1", False, namespaced=False, plural="storageclasses"
)

SIZES = {"broker": 1, "reconciler": 1, "producer": 2, "consumer": 2}


def set_up_case(cluster: NodeCluster, namespace: str) -> list[Path]:
    """Create everything that the case refers to, and return the values files to install with."""
    prepare(cluster)
    prepare_namespace(cluster, namespace)
    digests = cluster.kubeconfig.with_name(f"digests-{namespace}.yaml")
    digests.write_text(yaml.safe_dump(tag_images(cluster)))
    return [CASE, OVERRIDES, digests]


def prepare(cluster: NodeCluster) -> None:
    """Create the CRDs, the PriorityClass, the StorageClass and the node labels of the case."""
    api = connect(cluster.kubeconfig, None)
    for group, kinds in KINDS.items():
        for kind in kinds:
            ensure(CustomResourceDefinition(definition(group, kind), api=api))
    ensure(PriorityClass({"metadata": {"name": "messaging"}, "value": 1000}, api=api))
    ensure(StorageClass(storage_class("folders"), api=api))
    for number, disk in enumerate(("ssd", "ssd", "any"), start=1):
        Node.get(f"node{number}", api=api).label({"disk": disk})


def prepare_namespace(cluster: NodeCluster, namespace: str) -> None:
    """Create a `restricted` namespace with the ConfigMap, ServiceAccount and Secret of the case."""
    api = connect(cluster.kubeconfig, None)
    ensure_namespace(api, namespace)
    data = {"NO_PROXY": "localhost"}
    ensure(ConfigMap({"metadata": metadata("proxies", namespace), "data": data}, api=api))
    ensure(ServiceAccount({"metadata": metadata("workers", namespace)}, api=api))
    exported = {"load_definition.json": json.dumps({"vhosts": [{"name": "archive"}]})}
    secret = {"metadata": metadata("orders-definitions", namespace), "stringData": exported}
    ensure(Secret(secret, api=api))


def tag_images(cluster: NodeCluster) -> dict[str, Any]:
    """Tag images on the nodes with the names that everything-on-values.yaml expects.

    Returns Helm values that set the digests of the broker's and the producer's images.
    """
    broker, worker = BROKER_IMAGE, worker_image_name(cluster)
    digests = {image: digest_of(cluster, image) for image in (broker, worker)}
    for source, name in (
        (broker, f"registry.example.com/mirror/rabbitmq@{digests[broker]}"),
        (worker, "registry.example.com/example/workers:1.2.3"),
        (worker, f"registry.example.com/example/producer@{digests[worker]}"),
        (worker, f"registry.example.com/plugins:{Chart.load(CHART).metadata['appVersion']}"),
        (PYTHON_IMAGE, PYTHON_IMAGE.replace("docker.io", "registry.example.com")),
        (worker, "ghcr.io/example/tail:1"),
        (worker, "ghcr.io/example/prepare:1"),
        (PAUSE_IMAGE, "registry.example.com/tail:1"),
    ):
        tag(cluster, source, name)
    return {
        "broker": {"image": {"digest": digests[broker]}},
        "producer": {"image": {"digest": digests[worker]}},
    }


def tag(cluster: NodeCluster, source: str, name: str) -> None:
    """Add the name `name` to the image `source` on every running node."""
    for node in cluster.running_nodes():
        run([*ctr(node), "images", "tag", "--force", source, name])


def digest_of(cluster: NodeCluster, image: str) -> str:
    """Return the digest of an image on the first node."""
    listed = run([*ctr(cluster.running_nodes()[0]), "images", "list", f"name=={image}"]).stdout
    return listed.splitlines()[1].split()[2]


def ensure(wanted: Any) -> None:
    """Create an object, and ignore the conflict if it already exists."""
    try:
        wanted.create()
    except kr8s.ServerError as error:
        if error.response is None or error.response.status_code != HTTPStatus.CONFLICT:
            raise


def metadata(name: str, namespace: str) -> dict[str, str]:
    """Return the metadata of an object in a namespace."""
    return {"name": name, "namespace": namespace}


def storage_class(name: str) -> dict[str, Any]:
    """Return a StorageClass that uses the test cluster's volume provisioner."""
    return {
        "metadata": {"name": name},
        "provisioner": PROVISIONER,
        "volumeBindingMode": "WaitForFirstConsumer",
    }
