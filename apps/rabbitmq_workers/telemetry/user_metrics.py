"""Merges what users register with prometheus_client, in the worker and in handlers' processes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from threading import Lock
from typing import Protocol

from prometheus_client import GC_COLLECTOR, PLATFORM_COLLECTOR, PROCESS_COLLECTOR, REGISTRY, Metric
from prometheus_client.registry import Collector

CUMULATIVE_TYPES = ("counter", "histogram", "summary")
BUILT_IN_COLLECTORS = (GC_COLLECTOR, PLATFORM_COLLECTOR, PROCESS_COLLECTOR)


class Source(Protocol):
    """A handler's process."""

    def collect(self) -> list[Metric]:
        """Return its metrics."""


class UserMetrics(Collector):
    """The default registry, with the metrics of handlers' processes by their names."""

    def __init__(self, processes: dict[str, Source]) -> None:
        self._processes = processes
        self._lock = Lock()

    def collect(self) -> Iterable[Metric]:
        """Add up what counts. A gauge has no true sum, so it gets the label `process`."""
        metrics = list(REGISTRY.collect())
        if not self._processes:
            return metrics

        for name, process in self._processes.items():
            metrics += (_label_gauge(metric, name) for metric in process.collect())
        return add_up(metrics)


def add_up(metrics: Iterable[Metric]) -> list[Metric]:
    """Return each metric once, with the sum of the samples that have the same labels."""
    merged: dict[str, Metric] = {}
    totals: dict[tuple[str, str, frozenset[tuple[str, str]]], float] = {}

    for metric in metrics:
        merged.setdefault(metric.name, _empty_copy(metric))
        for sample in metric.samples:
            is_start_time = sample.name == f"{metric.name}_created"
            if not is_start_time:
                key = metric.name, sample.name, frozenset(sample.labels.items())
                totals[key] = totals.get(key, 0.0) + sample.value

    for (name, sample_name, labels), total in totals.items():
        merged[name].add_sample(sample_name, dict(labels), total)
    return list(merged.values())


def only_cumulative(metrics: Iterable[Metric]) -> Iterator[Metric]:
    """Yield the metrics that still hold after their process has ended."""
    return (metric for metric in metrics if metric.type in CUMULATIVE_TYPES)


def _label_gauge(metric: Metric, process: str) -> Metric:
    if metric.type in CUMULATIVE_TYPES:
        return metric

    labelled = _empty_copy(metric)
    for sample in metric.samples:
        labelled.add_sample(sample.name, {"process": process, **sample.labels}, sample.value)
    return labelled


def _empty_copy(metric: Metric) -> Metric:
    return Metric(metric.name, metric.documentation, metric.type, metric.unit)
