"""What the chart renders for Argo CD, which has no `lookup`. tests/cluster runs a real one."""

import pytest

from admin.guard.__main__ import main
from chartproof import Release, RenderOptions, load_values
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import pod_spec

PINNED = "broker.auth.password=a,broker.auth.workerPassword=b,broker.auth.erlangCookie=c"


def guard_events(release: Release) -> list[str]:
    """Return the events of the Job that refuses generated credentials, if there is one."""
    guards = (job for job in release.of_kind("Job") if "--generated" in str(job.body))
    return [event for job in guards for event in job.hook_events]


@pytest.mark.parametrize(
    "sets",
    [
        PINNED,
        f"{PINNED},broker.auth.password=",
        f"{PINNED},broker.auth.workerPassword=",
        f"{PINNED},broker.auth.erlangCookie=",
        f"{PINNED},consumer.autoscaling.type=keda",
        f"{PINNED},users.app.tags={{management}}",
        f"{PINNED},users.app.password=d",
        f"{PINNED},broker.tls.enabled=true",
        "broker.auth.existingSecret=mine,users.app.existingSecret=app",
        "broker.enabled=false,externalBroker.existingSecret=mine",
    ],
)
def test_guard_refuses_a_sync_exactly_if_two_renders_differ(render: Render, sets: str) -> None:
    first, second = (render(load_values(sets=[sets])) for _ in range(2))
    is_repeatable = [it.body for it in first.manifests] == [it.body for it in second.manifests]
    assert guard_events(first) == ([] if is_repeatable else ["pre-upgrade"])


def test_upgrade_under_helm_may_generate_credentials(render: Render) -> None:
    assert guard_events(render(options=RenderOptions(is_upgrade=True))) == []


def test_refused_sync_lists_the_values_to_set_and_no_password(
    render: Render, capsys: pytest.CaptureFixture[str]
) -> None:
    broker = {"auth": {"password": "pinned"}, "tls": {"enabled": True}}
    users = {"app": {"tags": []}, "pinned": {"password": "pinned"}}
    (guard,) = pod_spec(render({"broker": broker, "users": users}), "guard")["containers"]

    assert main(guard["command"][3:]) == 1

    output = capsys.readouterr().out
    for path in ("broker.auth.existingSecret", "users.app.existingSecret", "broker.tls.source"):
        assert f"- set {path}\n" in output
    assert "gitops.md#credentials" in output
    assert "pinned" not in output


def readiness(release: Release) -> tuple[str, int | None]:
    """Return the path of the reconciler's readiness probe, and its Deployment's deadline."""
    spec = release.get("Deployment", "reconciler").body["spec"]
    (container,) = spec["template"]["spec"]["containers"]
    return container["readinessProbe"]["httpGet"]["path"], spec.get("progressDeadlineSeconds")


def test_reconciler_without_helm_is_unready_until_its_first_match(render: Render) -> None:
    assert readiness(render({"reconciler": {"timeoutSeconds": 30}})) == ("/matched", 30)


def test_reconciler_under_helm_is_ready_for_the_hook_that_reports_a_refusal(
    render: Render, install: RenderOptions
) -> None:
    assert readiness(render(options=install)) == ("/readyz", None)
