"""`make drills ONLY=pod_fields`: hostAliases, hooks and a parent's storage class on a cluster."""

import json
from collections.abc import Iterator

import pytest

from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.everything import storage_class
from tests.cluster.support.reader import FULLNAME, Reader, reader
from tests.cluster.support.releases import delete_namespace, wait_for, worker_image_values
from tests.support.tools import HELM3

pytestmark = pytest.mark.needs("cluster", "helm3", "helm4")

PARENT = """\
apiVersion: v2
name: platform
version: 1.0.0
dependencies: [{name: rabbitmq-workers, version: "*", repository: file://../chart, alias: mq}]
"""
PLATFORM = """\
global: {storageClass: folders}
mq:
  producer: {enabled: false}
  consumer: {enabled: false}
  vhosts: [apps]
  users:
    shop:
      tags: [policymaker]
      permissions: {apps: {configure: .*, read: .*, write: .*}}
"""
SERVICE = """\
broker: {enabled: false}
externalBroker:
  url: amqp://mq.invalid/apps
  existingSecret: platform-mq-broker-user-shop
  management: {url: "http://mq.invalid:15672", existingSecret: platform-mq-broker-user-shop}
producer: {enabled: false}
consumer:
  hostAliases: [{ip: ADDRESS, hostnames: [mq.invalid]}]
  extraPodSpec: {hostname: from-the-values}
  lifecycle:
    preStop:
      exec:
        command: [python3, -c, "import time; open('/tmp/stopping', 'w'); time.sleep(100)"]
  terminationGracePeriodSeconds: 120
schedules:
  nightly: {schedule: "* * * * *", queue: test}
"""


@pytest.fixture(scope="module")
def user(cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    """Provide a broker in a parent chart, and a release that knows it only from hostAliases."""
    user = reader(cluster, "pod-fields", tmp_path_factory.mktemp("pod-fields"))
    folders = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        **storage_class("folders"),
    }
    user.run(f"echo '{json.dumps(folders)}' | kubectl apply -f -")

    (user.folder / "platform").mkdir()
    (user.folder / "platform/Chart.yaml").write_text(PARENT)
    (user.folder / "platform/values.yaml").write_text(PLATFORM)
    user.run("helm dependency update platform")
    user.run("helm install platform platform --wait")

    address = user.run("kubectl get service platform-mq-broker -o jsonpath={.spec.clusterIP}")
    (user.folder / "service.yaml").write_text(SERVICE.replace("ADDRESS", address.strip()))
    user.run(f"helm install demo ./chart -f service.yaml -f {worker_image_values(cluster)} --wait")
    yield user
    delete_namespace(user.target)


def test_helm_test_and_schedule_reach_a_broker_that_is_only_in_host_aliases(user: Reader) -> None:
    user.run("helm test demo")

    wait_for(
        lambda: "Complete" in user.run("kubectl get jobs -l app.kubernetes.io/component=schedule")
    )


def test_worker_gets_its_extra_pod_spec_and_runs_its_pre_stop_hook(user: Reader) -> None:
    pod = user.run("kubectl get pods -l app.kubernetes.io/component=consumer -o name").strip()
    python = f"kubectl exec {pod} -c consumer -- python3 -c"
    assert "from-the-values" in user.run(f"{python} 'import os; print(os.uname())'")

    user.run(f"kubectl delete {pod} --wait=false")

    wait_for(lambda: "stopping" in user.run(f"{python} 'import os; print(os.listdir(\"/tmp\"))'"))


def test_global_storage_class_reaches_the_volume_and_cannot_change(user: Reader) -> None:
    claims = "kubectl get pvc -o 'jsonpath={..uid} {..storageClassName}'"
    before = user.run(claims)

    refusal = user.run("helm upgrade platform platform --set global.storageClass=fast", code=1)

    assert "folders" in before
    assert "runbooks.md#change-the-volumes" in refusal
    assert user.run(claims) == before


def test_mistyped_pod_field_fails_on_helm_4_and_is_dropped_on_helm_3(user: Reader) -> None:
    upgrade = "upgrade demo ./chart --reuse-values --no-hooks --set consumer.extraPodSpec.tpyo=a"

    assert "tpyo: field not declared" in user.run(f"helm {upgrade}", code=1)
    assert "unknown field" in user.run(f"{HELM3.path()} {upgrade}")
    assert "tpyo" not in user.run(f"kubectl get deploy/{FULLNAME}-consumer -o yaml")
