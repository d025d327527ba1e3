"""The chart under a real Argo CD. drills/gitops.py goes on to changes and mistakes."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.application import PAGE, application
from tests.cluster.support.operators import Operator
from tests.cluster.support.reader import reader
from tests.cluster.support.releases import end, worker_image
from tests.docs.guide import section
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4", "argocd")]


def test_defaults_are_refused_until_the_pages_secrets_exist_which_no_commit_changes(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(cluster, "gitops", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image(cluster).read_text()))
        app.apply()
        app.wait_until_refused()
        assert app.operator.kubectl("get", "secrets,statefulsets", "--output=name") == ""

        app.follows("Create the Secrets")
        app.wait_until_healthy()
        app.operator.doctor()
        secrets = app.secrets()

        app.commit_file("README.md", "Our values.\n")
        app.wait_until_healthy()
        assert app.secrets() == secrets


def test_pages_secrets_have_every_key_that_the_chart_needs_with_keda(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    user = reader(cluster, "gitops-secrets", tmp_path)
    user.types(section(PAGE, "Create the Secrets").replace(" --namespace shop", ""))

    # The chart checks the keys of existing Secrets. Helm 4 would also want KEDA's CRDs.
    values = (f"--values={tmp_path / 'values.yaml'}", "--set=consumer.autoscaling.type=keda")
    Operator(user.target, HELM3).helm("template", CHART, *values, "--dry-run=server")
    end(user.target)
