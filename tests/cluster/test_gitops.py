"""The chart under a real Argo CD. drills/gitops.py also covers changes and mistakes."""

from pathlib import Path

import pytest
import yaml

from devcluster import CHART
from devcluster.engine import Cluster
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.application import PAGE, application
from tests.cluster.support.reader import reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import delete_namespace, worker_image_values
from tests.support.guide import section
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4", "argocd")]


@pytest.mark.extended
def test_sync_needs_the_guides_secrets_and_later_commits_leave_them_unchanged(
    node_cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(node_cluster, "gitops", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image_values(node_cluster).read_text()))
        app.apply()
        app.wait_until_refused()
        assert app.client.kubectl("get", "secrets,statefulsets", "--output=name") == ""

        app.follow_section("Create the Secrets")
        app.wait_until_healthy()
        app.client.doctor()
        secrets = app.secrets()

        app.commit_file("README.md", "Our values.\n")
        app.wait_until_healthy()
        assert app.secrets() == secrets


def test_pages_secrets_have_every_key_that_the_chart_needs_with_keda(
    cluster: Cluster, tmp_path: Path
) -> None:
    user = reader(cluster, "gitops-secrets", tmp_path)
    user.run_page(section(PAGE, "Create the Secrets").replace(" --namespace shop", ""))

    # A server dry run makes the chart check the Secrets' keys. Use Helm 3: 4 needs KEDA's CRDs.
    values = (f"--values={tmp_path / 'values.yaml'}", "--set=consumer.autoscaling.type=keda")
    ReleaseClient(user.target, HELM3).helm("template", CHART, *values, "--dry-run=server")
    delete_namespace(user.target)
