"""The chart under a real Argo CD. gitops_drills.py goes on to changes and mistakes."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from chartproof import Release, RenderOptions, merge
from devcluster import CHART
from devcluster.node.cluster import NodeCluster
from tests.chart.credentials_guard import ALL_GENERATED, run_guard
from tests.cluster.application import application
from tests.cluster.operators import Operator
from tests.cluster.reader import FULLNAME, RELEASE, reader
from tests.cluster.releases import end, worker_image
from tests.support.tools import HELM3

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4", "argocd")]


def test_defaults_are_refused_until_the_printed_secrets_exist_which_no_commit_changes(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(cluster, "gitops", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image(cluster).read_text()))
        app.apply()
        app.wait_until_refused()
        assert app.operator.kubectl("get", "secrets,statefulsets", "--output=name") == ""

        app.follow_credentials_advice()
        app.wait_until_healthy()
        app.operator.doctor()
        secrets = app.secrets()

        app.commit_file("README.md", "Our values.\n")
        app.wait_until_healthy()
        assert app.secrets() == secrets


def test_printed_commands_create_every_key_that_the_chart_needs_and_valid_certificates(
    cluster: NodeCluster, render: Callable[..., Release], tmp_path: Path
) -> None:
    user = reader(cluster, "gitops-secrets", tmp_path)
    options = RenderOptions(release=RELEASE, namespace=user.target.namespace)
    advice = run_guard(render(ALL_GENERATED, options=options))
    (tmp_path / "advice.sh").write_text(advice.commands)
    (tmp_path / "values.yaml").write_text(yaml.safe_dump(merge(ALL_GENERATED, advice.values)))

    user.runs("sh -e advice.sh")
    # The chart checks the keys of existing Secrets. Helm 4 would also want KEDA's CRDs.
    values = f"--values={tmp_path / 'values.yaml'}"
    Operator(user.target, HELM3).helm("template", CHART, values, "--dry-run=server")

    for secret, checks in {
        "tls": f"-purpose sslserver -verify_hostname {FULLNAME}-broker",
        "client-tls": "-purpose sslclient",
    }.items():
        for name in ("ca", "tls"):
            read = f"kubectl get secret {FULLNAME}-broker-{secret}"
            user.runs(f"{read} -o 'jsonpath={{.data.{name}\\.crt}}' | base64 -d > {name}.crt")
        user.runs(f"openssl verify -x509_strict -CAfile ca.crt {checks} tls.crt")
    end(user.target)
