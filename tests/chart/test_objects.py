"""Every object of every case is valid for Kubernetes, even under PodSecurity "restricted"."""

from pathlib import Path

import pytest

from chartproof import Chart, Release, RenderOptions
from chartproof import render as render_chart
from chartproof.kubernetes.schemas import parse_version, schemas_for
from chartproof.lint.rules import url_names_a_service
from tests.chart.support.pods import containers, pod_specs, violations
from tests.chart.support.rendering import Render
from tests.chart.support.sizes import spare_bytes
from tests.support import custom_resources
from tests.support.charts import rendering_cases

CASES = rendering_cases(Path(__file__).parents[2] / "chart")
OLDEST, NEWEST = "1.29", "1.37"
SPARE_BYTES = 8 * 1024
"""Room for a user's labels and annotations."""


@pytest.fixture(scope="module", params=CASES, ids=lambda case: case.name)
def release(request: pytest.FixtureRequest, chart: Chart) -> Release:
    return render_chart(chart, request.param.values)


@pytest.mark.parametrize("version", [OLDEST, NEWEST])
def test_kubernetes_knows_every_field(release: Release, version: str) -> None:
    """test_parity.py also checks the objects with kubeconform."""
    schemas = schemas_for(parse_version(version))
    for manifest in release.manifests:
        if not custom_resources.is_custom(manifest):
            api_version = manifest.body["apiVersion"]
            assert api_version in schemas.api_versions_of(manifest.kind)
            assert schemas.validate(api_version, manifest.kind, manifest.body) == []


@pytest.mark.needs("go")
def test_custom_resources_have_no_field_that_their_definitions_lack(release: Release) -> None:
    for manifest in filter(custom_resources.is_custom, release.manifests):
        custom_resources.validate(manifest)


def test_every_object_fits_the_annotation_of_a_client_side_apply(release: Release) -> None:
    for manifest in release.manifests:
        assert spare_bytes(manifest) > SPARE_BYTES, f"{manifest.kind}/{manifest.name}"


def test_pods_meet_pod_security_restricted(release: Release) -> None:
    assert [
        (name, violation) for name, pod in pod_specs(release) for violation in violations(pod)
    ] == []


def test_no_pod_gets_a_token_or_a_writable_root_file_system(release: Release) -> None:
    for name, pod in pod_specs(release):
        account = release.all_values.get(name.rpartition("-")[2], {}).get("serviceAccount", {})
        assert pod["automountServiceAccountToken"] is account.get("automount", False)
        assert all(each["securityContext"]["readOnlyRootFilesystem"] for each in containers(pod))


def test_pods_run_as_a_service_account_that_the_release_makes_or_the_values_name(
    release: Release,
) -> None:
    made = {account.name for account in release.of_kind("ServiceAccount")}
    values = release.all_values
    components = [values[name] for name in ("broker", "producer", "consumer")]
    accounts = [
        each.get("serviceAccount", {}) for each in (*components, *values["workers"].values())
    ]
    there = {each.get("name") or "default" for each in accounts if not each.get("create", True)}
    # Pre-upgrade hooks run before Helm creates the release's ServiceAccounts.
    before = {
        it.name for it in release.of_kind("Job") if "pre-" in it.annotations.get("helm.sh/hook", "")
    }
    pods = {name: pod["serviceAccountName"] for name, pod in pod_specs(release)}
    assert {account for name, account in pods.items() if name not in before} <= made | there
    assert {pods[name] for name in before} <= {"default"}


@pytest.mark.parametrize("component", ["broker", "producer", "consumer"])
def test_a_service_account_can_be_given_a_name(render: Render, component: str) -> None:
    release = render({component: {"serviceAccount": {"name": "mine"}}})
    pods = dict(pod_specs(release))
    (workload,) = (name for name in pods if name.endswith(f"-{component}"))
    assert pods[workload]["serviceAccountName"] == "mine"
    names = {account.name for account in release.of_kind("ServiceAccount")}
    assert "mine" in names
    assert workload not in names


@pytest.mark.parametrize("component", ["broker", "producer", "consumer"])
def test_a_token_is_mounted_for_code_that_asks_the_api(render: Render, component: str) -> None:
    release = render({component: {"serviceAccount": {"automount": True}}})
    mounted = {name for name, pod in pod_specs(release) if pod["automountServiceAccountToken"]}
    assert [name for name in mounted if name.endswith(f"-{component}")]
    assert len(mounted - {name for name in mounted if "-test-" in name}) == 1


def test_argo_cd_keeps_what_helm_keeps(release: Release) -> None:
    for manifest in release.manifests:
        if manifest.is_kept:
            options = manifest.annotations["argocd.argoproj.io/sync-options"]
            assert options == "Prune=false,Delete=false"


def test_argo_cd_skips_the_hooks_that_would_keep_a_bad_sync_running(release: Release) -> None:
    for manifest in release.manifests:
        runs_afterwards = "post-" in manifest.annotations.get("helm.sh/hook", "")
        assert (manifest.annotations.get("argocd.argoproj.io/hook") == "Skip") is runs_afterwards


def test_failed_sync_leaves_no_hook_config_map_for_its_retry_to_lose(release: Release) -> None:
    for manifest in release.of_kind("ConfigMap"):
        policy = manifest.annotations.get("argocd.argoproj.io/hook-delete-policy")
        assert (policy == "HookFailed") is manifest.is_hook


def test_release_has_no_rbac_objects(release: Release) -> None:
    kinds = {manifest.kind for manifest in release.manifests}
    assert not kinds & {"Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"}


@pytest.mark.parametrize("name", ["demo", "shop"])
def test_release_named_as_in_the_docs_has_no_address_that_lint_refuses(
    render: Render, name: str
) -> None:
    """The runtime's docstrings ship in ConfigMaps, where lint takes an example for an address."""
    release = render({"broker": {"replicas": 3}}, RenderOptions(release=name, namespace="shop"))
    assert [finding.message for finding in url_names_a_service.check(release)] == []


def test_the_longest_release_name_leaves_room_for_what_kubernetes_appends(render: Render) -> None:
    release = render(options=RenderOptions(release="a" * 53))
    (broker,) = release.of_kind("StatefulSet")
    # The pods' label controller-revision-hash is <name>-<10 characters>, at most 63.
    assert len(broker.name) <= 52
    assert all(len(service.name) <= 63 for service in release.of_kind("Service"))
