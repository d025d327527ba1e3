"""What the chart renders for Argo CD, which has no `lookup`. tests/cluster runs a real one."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest

from chartproof import Release, RenderOptions, load_values, merge
from tests.chart.credentials_guard import ALL_GENERATED, run_guard

Render = Callable[..., Release]

BROKER = "release-name-rabbitmq-workers-broker"
PINNED = "broker.auth.password=a,broker.auth.workerPassword=b,broker.auth.erlangCookie=c"


def guard_events(release: Release) -> list[str]:
    """Return the events of the credentials guard, if there is one."""
    guards = (job for job in release.of_kind("Job") if job.short_name == "credentials-guard")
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
        "broker.auth.existingSecret=mine,users.app.existingSecret=mine",
        "broker.enabled=false,externalBroker.existingSecret=mine",
    ],
)
def test_guard_runs_before_an_upgrade_exactly_if_two_renders_differ(
    render: Render, sets: str
) -> None:
    first, second = (render(load_values(sets=[sets])) for _ in range(2))
    is_repeatable = [it.body for it in first.manifests] == [it.body for it in second.manifests]
    assert guard_events(first) == ([] if is_repeatable else ["pre-upgrade"])


def test_upgrade_under_helm_has_no_guard(render: Render) -> None:
    assert guard_events(render(options=RenderOptions(is_upgrade=True))) == []


def test_guard_prints_values_that_generate_nothing_and_no_password(render: Render) -> None:
    advice = run_guard(render(ALL_GENERATED))
    assert guard_events(render(merge(ALL_GENERATED, advice.values))) == []
    assert "pinned" not in str(advice)


def test_guard_keeps_every_live_secret_and_creates_only_what_is_new(render: Render) -> None:
    live = {f"{BROKER}/password", f"{BROKER}-user-app/password"}
    live |= {f"{BROKER}-ca/tls.crt", f"{BROKER}-tls/tls.crt"}
    commands = run_guard(render(ALL_GENERATED), live).commands

    assert set(re.findall(r"annotate --overwrite secret (\S+)", commands)) == {
        key.partition("/")[0] for key in live
    }
    assert re.findall(r"create secret \w+ (\S+)", commands) == [f"{BROKER}-client-tls"]
    assert re.findall(r"patch secret (\S+)", commands) == [BROKER]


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
