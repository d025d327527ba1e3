"""Follows docs/guides/chart/subchart.md on a release with a stand-in for Bitnami's subchart."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from devcluster.engine import Cluster
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.releases import delete_namespace
from tests.support.guide import read_page, section

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("cluster", "helm4")]

PAGE = read_page("guides/chart/subchart.md")
OLD_BROKER = """\
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo-rabbitmq
  labels: {app.kubernetes.io/instance: demo, helm.sh/chart: rabbitmq-16.0.14}
spec:
  replicas: 0
  serviceName: demo-rabbitmq-headless
  selector:
    matchLabels: {app: old}
  template:
    metadata:
      labels: {app: old}
    spec:
      containers: [{name: rabbitmq, image: never-pulled}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: old}}]
"""


@pytest.fixture
def shop(cluster: Cluster, tmp_path: Path) -> Iterator[Reader]:
    """Provide a reader whose release has only the old broker."""
    user = reader(cluster, "subchart", tmp_path)
    (tmp_path / "shop/templates").mkdir(parents=True)
    (tmp_path / "shop/Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 0.1.0\n")
    (tmp_path / "shop/templates/old.yaml").write_text(OLD_BROKER)
    user.run("helm install demo shop")
    yield user
    delete_namespace(user.target)


def test_swap_from_bitnami_needs_consent_and_helm_test_shows_the_warnings(shop: Reader) -> None:
    shop.run_page(section(PAGE, "Add the dependency"))
    file, old = shop.folder / "shop/values.yaml", shop.folder / "shop/templates/old.yaml"
    values = yaml.safe_load(file.read_text())
    values["mq"]["broker"] = {"resources": {"requests": {"cpu": "100m"}}}  # The nodes are shared.
    file.write_text(yaml.safe_dump(values))
    swap, _, side_by_side = section(PAGE, "Replace Bitnami's subchart").partition("Keep both")

    old.unlink()
    assert shop.run_page(swap, code=1)
    shop.run("kubectl get statefulset demo-rabbitmq")

    old.write_text(OLD_BROKER)
    assert shop.run_page(side_by_side)
    shop.run("kubectl get statefulset demo-rabbitmq demo-mq-broker")

    old.unlink()
    *_, doctor = shop.run_page(section(PAGE, "Install and check"))
    assert "orders" in doctor.printed.split()
    assert "NotFound" in shop.run("kubectl get statefulset demo-rabbitmq", code=1)
