"""A producer whose source ends is a Job."""

from __future__ import annotations

from typing import Any

from chartproof import Release
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

SOURCE = {"kind": "Job", "source": "orders:read"}


def job(release: Release) -> Any:
    """Return the Job that isn't a hook."""
    (found,) = (each for each in release.of_kind("Job") if not each.is_hook)
    return found


def test_job_producer_runs_to_completion_without_a_deployment(render: Render) -> None:
    release = render({"producer": {**SOURCE, "replicas": 2}})
    spec = job(release).body["spec"]
    assert (spec["completions"], spec["parallelism"]) == (2, 2)
    assert spec["template"]["spec"]["restartPolicy"] == "OnFailure"
    assert {each.short_name for each in release.of_kind("Deployment")} == {"consumer", "reconciler"}


def test_job_name_changes_with_its_pods(render: Render) -> None:
    one, same, other = (
        job(render({"workers": {"import": {"role": "producer", **SOURCE, "rate": rate}}})).name
        for rate in (0, 0, 5)
    )
    assert one == same != other


def test_workers_missing_alert_ignores_jobs(render: Render) -> None:
    release = render({"producer": SOURCE, "monitoring": {"prometheusRule": {"enabled": True}}})
    rules = str([each.body for each in release.of_kind("PrometheusRule")])
    assert 'worker="consumer"' in rules
    assert 'worker="producer"' not in rules


def test_job_with_endless_source_autoscaler_or_budget_is_refused(render: Render) -> None:
    producer = {
        "kind": "Job",
        "autoscaling": {"type": "hpa"},
        "podDisruptionBudget": {"enabled": True},
    }
    errors = refusals(render, {"producer": producer})
    assert [line.partition(", but ")[0] for line in errors] == ["producer.kind is Job"] * 3
