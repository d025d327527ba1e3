"""What holds for all hooks: their order, their names, and which ones a rollback runs."""

import json
from pathlib import Path

import pytest
import yaml

from chartproof import Manifest, Release, RenderOptions, load_values
from devcluster import CHART
from tests.chart.support.rendering import Render
from tests.support.helm import HELMS, Helm
from tests.support.reconciler_pod import pod_spec

LOG_POLICY = "helm.sh/hook-output-log-policy"
CODE = r"workerDefaults.code.files.shop\.py=pass"
OWN = f"{CODE},broker.replicas=3,broker.auth.existingSecret=mine"
SHARED = (
    f"{CODE},broker.enabled=false,"
    "externalBroker.existingSecret=mine,externalBroker.management.existingSecret=mine"
)


def jobs(release: Release, event: str) -> list[Manifest]:
    """Return the Jobs of an event, in the order in which Helm runs them."""
    found = (job for job in release.of_kind("Job") if event in job.hook_events)
    return sorted(found, key=lambda job: int(job.annotations.get("helm.sh/hook-weight", 0)))


@pytest.mark.parametrize(
    ("sets", "action", "kinds"),
    [
        (OWN, "install", ["code-check", "await"]),
        (OWN, "upgrade", ["preflight", "code-check", "guard", "await"]),
        (OWN, "rollback", ["guard", "await"]),
        (SHARED, "install", ["code-check", "guard", "await"]),
        (SHARED, "upgrade", ["code-check", "guard", "await"]),
        (SHARED, "rollback", ["guard", "await"]),
    ],
)
def test_each_action_runs_its_hooks_in_order(
    render: Render, sets: str, action: str, kinds: list[str]
) -> None:
    release = render(load_values(sets=[sets]))
    found = [*jobs(release, f"pre-{action}"), *jobs(release, f"post-{action}")]
    labels = [job.body["spec"]["template"]["metadata"]["labels"] for job in found]
    assert [each["app.kubernetes.io/component"] for each in labels] == kinds


@pytest.mark.parametrize("sets", [OWN, SHARED])
def test_evicted_pod_of_every_hook_is_replaced_but_a_failed_one_is_not(
    render: Render, sets: str
) -> None:
    specs = [job.body["spec"] for job in render(load_values(sets=[sets])).of_kind("Job")]

    evicted = {"type": "DisruptionTarget", "status": "True"}
    policy = {"rules": [{"action": "Ignore", "onPodConditions": [evicted]}]}
    assert len(specs) >= 4
    for spec in specs:
        assert (spec["backoffLimit"], spec.get("podFailurePolicy")) == (0, policy)


@pytest.mark.parametrize("sets", [OWN, SHARED])
def test_embedded_helm_as_in_flux_gets_no_log_policy(render: Render, sets: str) -> None:
    assert LOG_POLICY not in str(render(load_values(sets=[sets])))


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("helm", HELMS)
def test_helm_command_is_told_to_print_the_log_of_every_hook(helm: str, tmp_path: Path) -> None:
    output = Helm(HELMS[helm], tmp_path)("template", CHART, f"--set={OWN}", "--kube-version=1.34.0")
    objects = filter(None, yaml.load_all(output, yaml.CSafeLoader))
    hooks = [each["metadata"] for each in objects if each["kind"] == "Job"]

    policies = {
        hook["labels"]["app.kubernetes.io/component"]: hook["annotations"][LOG_POLICY]
        for hook in hooks
    }
    always = dict.fromkeys(["preflight", "guard", "await"], "hook-succeeded,hook-failed")
    assert policies == always | {"code-check": "hook-failed"}


def test_first_revision_stores_the_same_rollback_guard_as_a_later_one(
    render: Render, release: Release
) -> None:
    live = json.dumps(release.get("StatefulSet", "broker").body)
    later = render(options=RenderOptions(is_upgrade=True, objects=(live,)))
    assert pod_spec(render(), "rollback-guard") == pod_spec(later, "rollback-guard")


def test_only_the_await_of_a_rollback_is_brief_and_cannot_fail(render: Render) -> None:
    release = render({"reconciler": {"timeoutSeconds": 900}})
    upgrade = pod_spec(release, "await")["containers"][0]["command"]
    rollback = pod_spec(release, "rollback-await")["containers"][0]["command"]
    assert set(rollback) - set(upgrade) == {"--timeout=120", "--report-only"}


@pytest.mark.parametrize(
    ("sets", "change"),
    [
        (OWN, "broker.auth.existingSecret=other"),
        (OWN, "broker.env.RABBITMQ_PLUGINS_DIR=/plugins"),
        (OWN, "broker.image.pullPolicy=Always"),
        (OWN, "broker.replicas=5"),
        (OWN, "broker.tls.enabled=true"),
        (OWN, "clusterDomain=example.com"),
        (OWN, "commonLabels.team=shop"),
        (OWN, "imagePullSecrets[0].name=registry"),
        (OWN, "reconciler.image.pullPolicy=Always"),
        (OWN, "reconciler.resources.limits.memory=200Mi"),
        (OWN, "reconciler.timeoutSeconds=60"),
        (OWN, "workerDefaults.resources.limits.memory=400Mi"),
        (SHARED, "externalBroker.management.url=https://mq.example.com"),
        (SHARED, "queues.orders.maxLength=5"),
    ],
)
def test_hook_whose_pod_changes_gets_a_new_name_for_kubectl_apply(
    render: Render, sets: str, change: str
) -> None:
    def specs(*sets: str) -> dict[str, object]:
        manifests = render(load_values(sets=list(sets))).manifests
        return {it.name: it.body["spec"] for it in manifests if it.kind in ("Job", "Pod")}

    before, after = specs(sets), specs(sets, change)

    assert before != after
    assert [name for name in before.keys() & after.keys() if before[name] != after[name]] == []


@pytest.mark.parametrize("sets", [OWN, SHARED], ids=["own broker", "shared broker"])
def test_hooks_keep_their_names_if_nothing_changes(render: Render, sets: str) -> None:
    values = load_values(sets=[sets])
    first, second = ([hook.name for hook in render(values).hooks] for _ in range(2))
    assert first == second
