"""A producer whose source ends is a Job."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from chartproof import Release
from tests.chart.refusals import faults

Render = Callable[..., Release]

SOURCE = {"kind": "Job", "source": "lines:/orders"}


def job(release: Release) -> Any:
    """Return the one that is no hook's."""
    (found,) = (each for each in release.of_kind("Job") if not each.is_hook)
    return found


def test_a_producer_that_ends_is_not_started_again(render: Render) -> None:
    release = render({"producer": {**SOURCE, "replicas": 2}})
    spec = job(release).body["spec"]
    assert (spec["completions"], spec["parallelism"]) == (2, 2)
    assert spec["template"]["spec"]["restartPolicy"] == "OnFailure"
    assert {each.short_name for each in release.of_kind("Deployment")} == {"consumer", "reconciler"}


def test_what_changes_its_pods_is_another_job_as_none_can_be_changed(render: Render) -> None:
    one, same, other = (
        job(render({"workers": {"import": {"role": "producer", **SOURCE, "rate": rate}}})).name
        for rate in (0, 0, 5)
    )
    assert one == same != other


def test_an_alert_does_not_miss_it_when_it_has_ended(render: Render) -> None:
    release = render({"producer": SOURCE, "monitoring": {"prometheusRule": {"enabled": True}}})
    rules = str([each.body for each in release.of_kind("PrometheusRule")])
    assert 'worker="consumer"' in rules
    assert 'worker="producer"' not in rules


def test_what_a_job_cannot_be_is_refused(render: Render) -> None:
    producer = {
        "kind": "Job",
        "autoscaling": {"type": "hpa"},
        "podDisruptionBudget": {"enabled": True},
    }
    told = faults(render, {"producer": producer})
    assert [line.partition(", but ")[0] for line in told] == ["producer.kind is Job"] * 3
