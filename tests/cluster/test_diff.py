"""A real API server refuses exactly the upgrades that `chartproof diff` predicts will fail."""

import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

import pytest
from kr8s.objects import Deployment, PersistentVolumeClaim

from devcluster.engine import Cluster
from devcluster.host.programs import Program
from devcluster.release.helm import Target
from devcluster.release.watch import connect
from tests.chartproof.diff.planted import planted
from tests.cluster.support.releases import create_target
from tests.support.inline import write_chart
from tests.support.tools import HELM3, HELM4
from tests.support.words import Words

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm3", "helm4")]

HELMS = (
    pytest.param(HELM3, id="helm3", marks=pytest.mark.extended),
    pytest.param(HELM4, id="helm4"),
)
REFUSAL_WORDS = ("immutable", "forbidden", "may not change", "cannot change")
REFUSED = (
    *("immutable-selector", "immutable-claim-templates", "immutable-service-name"),
    *("immutable-role", "immutable-job", "immutable-storage-class", "sealed-secret"),
    *("volume-shrinks", "service-gets-an-address"),
)
ACCEPTED = (
    *("renamed-statefulset", "deployment-becomes-statefulset", "statefulset-on-delete"),
    *("lost-addresses", "scaled-down-volumes", "what-is-filled-in"),
)


Done = subprocess.CompletedProcess[str]


@contextmanager
def upgraded(
    tool: Program, cluster: Cluster, name: str, folder: Path
) -> Iterator[tuple[Done, Target]]:
    """Install a sample's old chart, and upgrade to its new one. Uninstall it afterwards."""
    target = create_target(cluster, f"diff-{name}-{tool.version[0]}")
    upgrade = planted(name)
    where: Words = ["--kubeconfig", cluster.kubeconfig]
    where += ["--namespace", target.namespace]

    def helm(*words: str | Path) -> Done:
        command: Words = [tool.path(), *words, *where]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def chart(side: str, files: Mapping[str, str]) -> Path:
        return write_chart(folder / side, files).path

    installed = helm("install", "release-name", chart("old", upgrade.old))
    assert installed.returncode == 0, installed.stderr
    try:
        yield helm("upgrade", "release-name", chart("new", upgrade.new)), target
    finally:
        helm("uninstall", "release-name")  # Cluster-scoped objects would block the next test.


@pytest.mark.parametrize("tool", HELMS)
@pytest.mark.parametrize("name", REFUSED)
def test_upgrade_that_diff_rejects_is_refused_by_the_api_server(
    tool: Program, cluster: Cluster, name: str, tmp_path: Path
) -> None:
    assert planted(name).compare(tmp_path / "judged").is_refused
    with upgraded(tool, cluster, name, tmp_path) as (done, _):
        assert done.returncode != 0
        assert any(word in done.stderr.lower() for word in REFUSAL_WORDS), done.stderr


@pytest.mark.parametrize("tool", HELMS)
@pytest.mark.parametrize("name", ACCEPTED)
def test_upgrade_that_diff_accepts_is_accepted_by_the_api_server(
    tool: Program, cluster: Cluster, name: str, tmp_path: Path
) -> None:
    assert not planted(name).compare(tmp_path / "judged").is_refused
    with upgraded(tool, cluster, name, tmp_path) as (done, _):
        assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("tool", HELMS)
def test_upgrade_that_removes_replicas_leaves_one_pod(
    tool: Program, cluster: Cluster, tmp_path: Path
) -> None:
    with upgraded(tool, cluster, "autoscaler-comes", tmp_path) as (done, target):
        assert done.returncode == 0, done.stderr
        api = connect(cluster.kubeconfig, None)
        assert Deployment.get("web", namespace=target.namespace, api=api).spec.replicas == 1


@pytest.mark.extended
@pytest.mark.parametrize("tool", [HELM3, HELM4], ids=["helm3", "helm4"])
def test_upgrade_keeps_only_the_claim_whose_policy_is_exactly_keep(
    tool: Program, cluster: Cluster, tmp_path: Path
) -> None:
    with upgraded(tool, cluster, "deleted-claim", tmp_path) as (done, target):
        assert done.returncode == 0, done.stderr
        api = connect(cluster.kubeconfig, None)
        claims = PersistentVolumeClaim.list(namespace=target.namespace, api=api)
        assert [it.name for it in claims if "deletionTimestamp" not in it.metadata] == ["kept"]
