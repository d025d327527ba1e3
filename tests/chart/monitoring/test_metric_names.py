"""Alerts and dashboards query only metrics and labels that a real broker and workers export."""

from pathlib import Path

import pytest

from chartproof import Chart, Release, render
from tests.chart.support import metrics
from tests.support.promql import query

CHART = Path(__file__).parents[3] / "chart"
ON = {"enabled": True}
EVERYTHING = {"serviceMonitor": ON, "podMonitor": ON, "prometheusRule": ON, "dashboards": ON}
# What the Prometheus operator and the PodMonitor add to every metric.
SCRAPED = {"namespace", "service", "pod", "job", "worker"}
# Copied from kube-state-metrics' documentation, because the tests don't run it.
KUBE_STATE_METRICS = {
    "kube_cronjob_created": {"cronjob"},
    "kube_cronjob_next_schedule_time": {"cronjob"},
    "kube_cronjob_status_last_schedule_time": {"cronjob"},
    "kube_cronjob_status_last_successful_time": {"cronjob"},
    "kube_job_failed": {"job_name", "condition"},
    "kube_job_owner": {"job_name", "owner_kind", "owner_name"},
}
PROMETHEUS = {"ALERTS": {"alertname", "alertstate", "severity", "release"}}


@pytest.fixture(scope="module")
def watched() -> Release:
    schedules = {"digest": {"schedule": "@daily", "queue": "test"}}
    workers = {"import": {"role": "producer", "kind": "CronJob", "source": "shop:rows"}}
    values = {"monitoring": EVERYTHING, "schedules": schedules, "workers": workers}
    return render(Chart.load(CHART), values)


@pytest.fixture(scope="module")
def exported(watched: Release) -> metrics.LabelsByMetric:
    return (
        metrics.exported_metrics(metrics.scraped_paths(watched)) | KUBE_STATE_METRICS | PROMETHEUS
    )


@pytest.mark.needs("broker")
def test_every_queried_metric_is_exported(
    watched: Release, exported: metrics.LabelsByMetric
) -> None:
    unknown = {
        place: missing
        for place, expression in metrics.expressions(watched)
        if (missing := query(expression).metrics - exported.keys())
    }
    assert unknown == {}


@pytest.mark.needs("broker")
def test_every_queried_label_exists_on_its_metric(
    watched: Release, exported: metrics.LabelsByMetric
) -> None:
    unknown = {
        place: missing
        for place, expression in metrics.expressions(watched)
        if (missing := query(expression).labels - SCRAPED - _labels(expression, exported))
    }
    assert unknown == {}


def test_unknown_metric_is_detected() -> None:
    assert query('sum by (pod) (rate(rabbitmq_old_name{queue="q"}[5m]))').metrics == {
        "rabbitmq_old_name"
    }


def _labels(expression: str, exported: metrics.LabelsByMetric) -> set[str]:
    return set().union(*(exported.get(metric, set()) for metric in query(expression).metrics))
