"""What the chart renders for Argo CD, which has no `lookup`. tests/cluster runs a real one."""

from __future__ import annotations

from collections.abc import Callable

from chartproof import Release, RenderOptions

Render = Callable[..., Release]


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
