"""The guard hooks of upgrades, rollbacks and scale-downs, and other safety settings."""

import json
import re
import subprocess
import sys
from collections.abc import Callable
from copy import deepcopy
from dataclasses import replace
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from chartproof import Release, RenderOptions, ValuesError
from chartproof.kubernetes.quantities import quantity
from tests.chart.support.pods import container, helm_test_pod, pod_specs
from tests.chart.support.rendering import Render
from tests.support.default_images import default_image
from tests.support.reconciler_pod import mounted, mounted_code, pod_spec, variables, write_files

Running = Callable[..., RenderOptions]

IMAGE = default_image("rabbitmq")
EXTERNAL = {
    "broker": {"enabled": False},
    "externalBroker": {"url": "amqps://u:p@broker.example.com/"},
}
ONE_BROKER = {"broker": {"replicas": 1}}
TLS = {"broker": {"tls": {"enabled": True}}}


@pytest.fixture
def running(render: Render) -> Callable[..., RenderOptions]:
    """Return a function that describes an upgrade of `replicas` live brokers running `image`."""
    (there,) = render().of_kind("StatefulSet")

    def upgrade(replicas: int, image: str = IMAGE) -> RenderOptions:
        statefulset = deepcopy(there.body)
        statefulset["metadata"]["namespace"] = "default"
        statefulset["spec"]["replicas"] = replicas
        container(statefulset["spec"]["template"]["spec"], "rabbitmq")["image"] = image
        return RenderOptions(is_upgrade=True, objects=(json.dumps(statefulset),))

    return upgrade


def guard(release: Release, hook: str = "pre-upgrade") -> list[dict[str, Any]]:
    """Return the pod specs of the guard Jobs that run on a hook event."""
    jobs = (job for job in release.of_kind("Job") if job.annotations["helm.sh/hook"] == hook)
    return [job.body["spec"]["template"]["spec"] for job in jobs if "-guard-" in job.name]


def command(pod: dict[str, Any], name: str) -> list[str]:
    words: list[str] = container(pod, name)["command"]
    return words


def test_release_without_workers_has_both_guards_and_a_test(render: Render) -> None:
    release = render({"producer": {"enabled": False}, "consumer": {"enabled": False}})
    (upgrade,), (rollback,) = guard(release), guard(release, "pre-rollback")
    version = f"--version={release.chart.metadata['appVersion']}"
    assert {"upgrade", version} <= set(command(upgrade, "guard"))
    assert command(rollback, "guard")[3:6] == ["rollback", version, "--replicas=1"]
    service = release.get("Service", "broker").name
    assert (
        variables(upgrade)["MANAGEMENT_URL"] == f"http://{service}.default.svc.cluster.local.:15672"
    )
    assert command(pod_spec(release, "doctor"), "doctor")[3] == "doctor"
    assert "helm test" in release.notes


def test_guards_need_no_object_that_the_upgrade_creates(release: Release) -> None:
    hooks = {each.name for each in release.of_kind("ConfigMap") if each.is_hook}
    for pod in (*guard(release), *guard(release, "pre-rollback")):
        code, secrets, *_ = pod["volumes"]
        assert pod["serviceAccountName"] == "default"
        assert {source["configMap"]["name"] for source in code["projected"]["sources"]} <= hooks
        sources = [each for source in secrets["projected"]["sources"] for each in source.values()]
        assert all(each.get("optional") or each["name"] in hooks for each in sources)


def test_cookie_is_mounted_only_by_brokers_reconciler_and_guards(release: Release) -> None:
    holders = {name for name, pod in pod_specs(release) if "'erlang-cookie'" in str(pod)}
    kinds = {re.sub(r"^release-name-rabbitmq-workers-|-\w{8}$", "", name) for name in holders}
    assert kinds == {"broker", "reconciler", "guard", "rollback-guard"}


def test_only_one_reconciler_runs_at_a_time(release: Release) -> None:
    spec = release.get("Deployment", "reconciler").body["spec"]
    assert (spec["replicas"], spec["strategy"]) == (1, {"type": "Recreate"})


@pytest.mark.parametrize(
    ("image", "upgrade_guard", "version"),
    [
        ({"tag": "4.4.0-management-alpine"}, {}, "4.4.0"),
        ({"tag": "v4.3"}, {}, "v4.3"),
        ({"tag": "nightly"}, {"version": "4.4.1"}, "4.4.1"),
    ],
)
def test_guard_gets_the_target_version(
    render: Render, image: dict[str, Any], upgrade_guard: dict[str, Any], version: str
) -> None:
    (pod,) = guard(render({"broker": {"image": image, "upgradeGuard": upgrade_guard}}))
    assert f"--version={version}" in command(pod, "guard")


def test_the_guard_verifies_brokers_that_speak_tls(render: Render) -> None:
    release = render(TLS)
    (pod,) = guard(release)
    assert re.fullmatch(r"https://.*:15671", variables(pod)["MANAGEMENT_URL"])
    assert "CERTIFICATE" in mounted(release, name="guard")["ca.crt"]


def test_revision_records_the_address_and_version_for_the_next_guard(render: Render) -> None:
    release = render(TLS)
    record = release.get("ConfigMap", "broker").body["data"]
    (pod,) = guard(release)
    sources = (it.get("configMap", {}) for it in pod["volumes"][1]["projected"]["sources"])
    (source,) = (it for it in sources if it.get("name", "").endswith("-broker"))
    assert {item["path"]: record[item["key"]] for item in source["items"]} == {
        "management-url": variables(pod)["MANAGEMENT_URL"],
        "replicas": "1",
        "version": release.chart.metadata["appVersion"],
    }


def amount(text: str) -> Decimal:
    parsed = quantity(text)
    assert parsed is not None
    return parsed


def hook_containers(render: Render, resources: dict[str, Any]) -> list[list[dict[str, Any]]]:
    release = render({**ONE_BROKER, "reconciler": {"resources": resources}})
    pods = [job.body["spec"]["template"]["spec"] for job in release.of_kind("Job")]
    assert len(pods) >= 4
    return [[*pod["containers"], *pod.get("initContainers", [])] for pod in pods]


def test_no_hook_needs_more_of_a_quota_on_limits_than_another(render: Render) -> None:
    limits = {"cpu": "1", "memory": "0.5Gi", "ephemeral-storage": "1Gi"}
    for containers in hook_containers(render, {"limits": limits}):
        for name, limit in limits.items():
            total = sum(amount(each["resources"]["limits"][name]) for each in containers)
            assert total == amount(limit)


def test_no_hook_container_gets_less_than_the_requests_that_a_limit_range_may_demand(
    render: Render,
) -> None:
    least = {"cpu": "100m", "memory": "128Mi"}
    resources = {"requests": least, "limits": {"cpu": "200m"}}
    for containers in hook_containers(render, resources):
        for amounts in (it for each in containers for it in each["resources"].values()):
            assert all(amount(amounts[name]) >= amount(least[name]) for name in least)


@pytest.mark.parametrize(("name", "module"), [("reconciler", "admin"), ("guard", "admin.guard")])
def test_config_map_has_every_module_that_its_program_imports(
    release: Release, tmp_path: Path, name: str, module: str
) -> None:
    write_files(tmp_path / "admin", mounted_code(release, name))
    subprocess.run([sys.executable, "-ESm", module, "--help"], cwd=tmp_path, check=True)


def test_the_guard_logs_in_with_the_existing_secrets_keys(render: Render) -> None:
    auth = {"existingSecret": "mine", "secretKeys": {"username": "admin", "password": "word"}}
    secrets = {"mine": {"admin": "name", "word": "pw"}}
    files = mounted(render({"broker": {"auth": auth}}), secrets, "guard")
    assert {path: text for path, text in files.items() if path.startswith("users/")} == {
        "users/administrator/username": "name",
        "users/administrator/password": "pw",
    }


def test_brokers_that_keep_their_image_need_no_guard(render: Render, running: Running) -> None:
    assert guard(render(options=running(1))) == []
    assert guard(render(options=running(1)), "pre-rollback"), "a later revision may change it"
    assert guard(render(options=running(1, image="docker.io/library/rabbitmq:4.2.10-management")))


@pytest.mark.parametrize(
    "broker", [{"upgradeGuard": {"enabled": False}}, {"image": {"tag": "latest"}}], ids=str
)
def test_version_is_not_guarded_if_unknown_or_turned_off(
    render: Render, broker: dict[str, Any]
) -> None:
    assert "--version" not in str(guard(render({"broker": broker})))


def test_external_broker_gets_no_guard(render: Render) -> None:
    release = render(EXTERNAL)
    assert guard(release) == []
    assert "upgradeGuard" not in release.notes


def test_brokers_that_are_being_deleted_are_not_taken_over(
    render: Render, running: Running
) -> None:
    there = json.loads(running(3).objects[0])
    there["metadata"]["deletionTimestamp"] = "2026-12-20T12:00:00Z"
    with pytest.raises(ValuesError) as refusal:
        render(TLS, options=RenderOptions(objects=(json.dumps(there),)))
    assert str(refusal.value).count("\n- ") == 1
    assert "is still being deleted" in str(refusal.value)


@pytest.mark.parametrize(
    ("present", "wanted", "shrinks"), [(3, 1, True), (5, 3, True), (3, 3, False), (3, 5, False)]
)
def test_scale_down_hook_is_rendered_only_for_fewer_brokers(
    render: Render, running: Running, present: int, wanted: int, shrinks: bool
) -> None:
    release = render({"broker": {"replicas": wanted}}, options=running(present))
    assert bool(scale_down(release)) is shrinks


def with_object(options: RenderOptions, kind: str, name: str, **body: Any) -> RenderOptions:
    metadata = {"name": name, "namespace": "default", **body.pop("metadata", {})}
    version = "batch/v1" if kind == "Job" else "v1"
    added = json.dumps({"apiVersion": version, "kind": kind, "metadata": metadata, **body})
    return replace(options, objects=(*options.objects, added))


def test_scale_down_hook_is_rendered_for_brokers_that_were_stopped_by_hand(
    render: Render, running: Running, release: Release
) -> None:
    name = release.get("ConfigMap", "broker").name
    options = with_object(running(0), "ConfigMap", name, data={"replicas": "3"})
    assert scale_down(render({"broker": {"replicas": 1}}, options=options))


def test_scale_down_hook_is_rendered_to_stop_one_that_still_runs(
    render: Render, running: Running
) -> None:
    (job,) = (it for it in render(ONE_BROKER).of_kind("Job") if it.short_name.startswith("guard-"))
    metadata = job.body["metadata"]
    options = with_object(running(3), "Job", job.name, metadata=metadata, status={"active": 1})
    assert scale_down(render({"broker": {"replicas": 3}}, options=options))


def test_unset_replicas_without_a_cluster_are_checked_and_never_shrink(release: Release) -> None:
    assert scale_down(release) == []
    assert "--keep-size" in command(pod_spec(release, "guard"), "guard")


def test_scale_down_hook_is_always_rendered_without_a_cluster(render: Render) -> None:
    (pod,) = scale_down(render(ONE_BROKER))
    assert "--replicas=1" in command(pod, "guard")
    assert [each["name"] for each in pod["initContainers"]] == ["tools"]


def test_reconciler_starts_without_waiting_for_the_brokers_image(render: Render) -> None:
    deployment = render({"broker": {"replicas": 3}}).get("Deployment", "reconciler")
    pod = deployment.body["spec"]["template"]["spec"]
    assert "initContainers" not in pod
    assert [each["name"] for each in pod["containers"]] == ["reconciler", "tools"]


def scale_down(release: Release) -> list[dict[str, Any]]:
    return [pod for pod in guard(release) if "--replicas" in str(pod)]


def helm_test(release: Release) -> dict[str, Any]:
    pod: dict[str, Any] = helm_test_pod(release).body["spec"]
    return pod


def test_no_probe_kills_a_busy_broker(release: Release) -> None:
    pod = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    broker = container(pod, "rabbitmq")
    assert "livenessProbe" not in broker
    assert {"startupProbe", "readinessProbe"} <= broker.keys()


def test_broker_allows_no_anonymous_login(release: Release) -> None:
    conf = "\n".join(release.get("ConfigMap", "broker").body["data"].values())
    assert "anonymous_login_user = none" in conf
    assert re.findall(r"^auth_mechanisms\.\d = (\w+)$", conf, re.MULTILINE) == ["PLAIN", "AMQPLAIN"]


def test_helm_test_pod_has_no_spread_constraints(render: Render) -> None:
    spread = [{"topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]
    release = render({"producer": {"topologySpreadConstraints": spread}})
    assert "topologySpreadConstraints" not in helm_test(release)
