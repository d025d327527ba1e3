"""What the health port reports: the state behind the probes, our metrics, and the user's own."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from time import monotonic
from typing import Any

from prometheus_client import (
    GC_COLLECTOR,
    PLATFORM_COLLECTOR,
    PROCESS_COLLECTOR,
    REGISTRY,
    CollectorRegistry,
    Counter,
    Gauge,
    Histogram,
    Metric,
)
from prometheus_client.registry import Collector
from prometheus_client.samples import Sample

from rabbitmq_workers.message import Result

LIVE_WITHIN = 10.0
"""Seconds without a tick of the I/O loop before liveness fails."""

NAMESPACE = "workers"
LATENCIES = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60)

CUMULATIVE_TYPES = ("counter", "histogram", "summary")
BUILT_IN_COLLECTORS = (GC_COLLECTOR, PLATFORM_COLLECTOR, PROCESS_COLLECTOR)


class Status:
    """The state of one queue's worker. Only the I/O thread writes it."""

    def __init__(self) -> None:
        self.ticked_at = monotonic()
        self.connected = False
        self.blocked = False
        self.draining = False
        self.has_ended = False
        self.not_ready_reason: str | None = None
        """Any other reason why messages don't flow."""

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart. Broker outages never count."""
        silent_seconds = monotonic() - self.ticked_at
        if silent_seconds > LIVE_WITHIN:
            return f"the I/O loop has not run for {silent_seconds:.0f} s"
        return None

    @property
    def unready(self) -> str | None:
        """Why messages can't flow, or None."""
        if self.draining:
            return "draining"
        if not self.connected:
            return "not connected"
        if self.blocked:
            return "blocked by the broker"
        return self.not_ready_reason


class ProcessStatus:
    """The state of all queues of a process. Each reason names its queue if there are several."""

    def __init__(self, by_queue: Mapping[str, Status]) -> None:
        self.is_idle = False
        """True if the process has done its work, and stays ready without a connection."""
        self._by_queue = by_queue

    @property
    def stuck(self) -> str | None:
        """Why the process needs a restart, or None."""
        return self._join({queue: status.stuck for queue, status in self._running.items()})

    @property
    def unready(self) -> str | None:
        """Why messages can't flow on one or more queues, or None."""
        if self.is_idle:
            return None

        reasons = {queue: status.unready for queue, status in self._running.items()}
        return self._join(reasons) if reasons else "draining"

    @property
    def _running(self) -> dict[str, Status]:
        return {queue: status for queue, status in self._by_queue.items() if not status.has_ended}

    def _join(self, reasons: Mapping[str, str | None]) -> str | None:
        if len(self._by_queue) == 1:
            return next(iter(reasons.values()), None)

        lines = [f"queue {queue!r}: {reason}" for queue, reason in reasons.items() if reason]
        return "; ".join(lines) or None


class Metrics:
    """The connection metrics of producers and consumers."""

    def __init__(self) -> None:
        self.status = Status()
        """The state behind the probes."""
        self.registry = CollectorRegistry()
        self._common: dict[str, Any] = {"namespace": NAMESPACE, "registry": self.registry}
        self.disconnects = self._counter(
            "disconnects_total", "Connections that ended with an error", "reason"
        )
        self.gauge("connected", "1 while a session is open", lambda: self.status.connected)
        self.gauge("blocked", "1 while the broker blocks publishers", lambda: self.status.blocked)

    def gauge(self, name: str, text: str, value: Callable[[], float]) -> None:
        """Register a gauge that calls `value` at each scrape."""
        Gauge(name, text, **self._common).set_function(value)

    def _counter(self, name: str, text: str, *labels: str) -> Counter:
        return Counter(name, text, labels, **self._common)


class PublishMetrics:
    """What `publish` sends, and what the broker answers.

    They have no labels, since a program can have any number of routing keys.
    """

    def __init__(self) -> None:
        counter = partial(Counter, namespace=NAMESPACE)
        self.published = counter("published_total", "Messages sent, including resends")
        self.republished = counter("republished_total", "Messages sent again")
        self.confirmed = counter("confirmed_total", "Messages the broker confirmed")
        self.nacked = counter("nacked_total", "Messages the broker refused")
        self.returned = counter("returned_total", "Messages that reached no queue")
        self.confirm_seconds = Histogram(
            "confirm_seconds",
            "Confirm latency, for the oldest message in each confirm",
            namespace=NAMESPACE,
            buckets=LATENCIES,
        )

    def count_confirmed(self) -> int:
        """Return how many messages the broker has confirmed to this process."""
        [metric] = self.confirmed.collect()
        return int(metric.samples[0].value)


PUBLISH_METRICS = PublishMetrics()
"""Registered in the default registry, so that a web app or a handler's process exports them too."""


class ProducerMetrics(Metrics):
    """What `workers produce` adds to PublishMetrics."""

    def __init__(self) -> None:
        super().__init__()
        self.expected = self._counter(
            "expected_published_total", "Messages expected at MQ_RATE; 0 without a limit"
        )
        self.backpressure_seconds = self._counter(
            "backpressure_seconds_total",
            "Time spent blocked by an alarm or backing off",
            "reason",
        )
        self.source_ended = Gauge(
            "source_ended", "1 if the source has ended in a Deployment", **self._common
        )


class ConsumerMetrics(Metrics):
    """A consumer's metrics."""

    def __init__(self) -> None:
        super().__init__()
        self.consumed = self._counter("consumed_total", "Messages by result", "handler", "result")
        self.redelivered = self._counter("redelivered_total", "Redelivered messages")
        self.retried = self._counter(
            "retried_total", "Failed messages that get another attempt", "handler"
        )
        self.dead_lettered = self._counter(
            "dead_lettered_total", "Dead letters that the broker confirmed", "handler"
        )
        self.given_up = self._counter(
            "given_up_total", "Messages left to the broker without a confirmed copy"
        )
        self.kept = self._counter("kept_total", "Failed messages that couldn't become dead letters")
        self.stale = self._counter("stale_acks_total", "Messages finished too late for an ack")
        self.restarts = self._counter("restarts_total", "Restarts because of a stuck handler")
        self.handler_seconds = Histogram(
            "handler_seconds",
            "How long a handler ran",
            ["handler"],
            buckets=LATENCIES,
            **self._common,
        )

        self._results: dict[str, dict[Result, Counter]] = {}
        self._durations: dict[str, Histogram] = {}

    def add_handlers(self, names: Iterable[str]) -> None:
        """Start these handlers' series at 0, or PromQL's `rate` would miss their first failure."""
        for name in names:
            self.retried.labels(name)
            self.dead_lettered.labels(name)
            self._durations[name] = self.handler_seconds.labels(name)
            self._results[name] = {
                result: self.consumed.labels(name, result.value) for result in Result
            }

    def count(self, handler: str, result: Result, seconds: float) -> None:
        """Count a result and the handler's duration."""
        self._results[handler][result].inc()
        self._durations[handler].observe(seconds)


class ProcessMetrics(Collector):
    """The metrics of all queues of a process, with the label `queue`, and its readiness."""

    def __init__(
        self, by_queue: Mapping[str, Metrics], earlier: Mapping[str, float] | None = None
    ) -> None:
        """`earlier` are the `counts` from before a restart."""
        self._by_queue = by_queue
        self._earlier = earlier or {}
        self.status = ProcessStatus({queue: metrics.status for queue, metrics in by_queue.items()})
        self.registry = CollectorRegistry()
        self.registry.register(self)

        text = "1 while messages can flow on every queue"
        ready = Gauge("ready", text, namespace=NAMESPACE, registry=self.registry)
        ready.set_function(lambda: self.status.unready is None)

    @property
    def counts(self) -> dict[str, float]:
        """The counters that aren't 0, by series."""
        return {
            _series(sample.name, sample.labels): sample.value
            for metric in self.collect()
            for sample in metric.samples
            if sample.value and sample.name.endswith("_total")
        }

    def collect(self) -> Iterator[Metric]:
        """Yield each metric once, with the samples of every queue."""
        merged: dict[str, Metric] = {}
        for queue, metrics in self._by_queue.items():
            for source in metrics.registry.collect():
                metric = merged.setdefault(source.name, _empty_copy(source))
                for sample in _without_start_times(source):
                    labels = {**sample.labels, "queue": queue}
                    earlier = self._earlier.get(_series(sample.name, labels), 0.0)
                    metric.add_sample(sample.name, labels, earlier + sample.value)

        yield from merged.values()


def _without_start_times(metric: Metric) -> list[Sample]:
    return [sample for sample in metric.samples if sample.name != f"{metric.name}_created"]


def _series(name: str, labels: Mapping[str, str]) -> str:
    return " ".join([name, *labels.values()])


class UserMetrics(Collector):
    """The user's metrics: the default registry, merged with those of the child processes."""

    def __init__(self, processes: Mapping[str, Collector]) -> None:
        self._processes = processes

    def collect(self) -> Iterable[Metric]:
        """Sum counters, histograms and summaries over processes. Label other metrics by process."""
        metrics = list(REGISTRY.collect())
        for metric in metrics:
            if metric.name.startswith(f"{NAMESPACE}_"):  # PUBLISH_METRICS
                metric.samples = _without_start_times(metric)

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
        for sample in _without_start_times(metric):
            key = metric.name, sample.name, frozenset(sample.labels.items())
            totals[key] = totals.get(key, 0.0) + sample.value

    for (name, sample_name, labels), total in totals.items():
        merged[name].add_sample(sample_name, dict(labels), total)
    return list(merged.values())


def only_cumulative(metrics: Iterable[Metric]) -> Iterator[Metric]:
    """Yield the counters, histograms and summaries, which stay valid after their process ends."""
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
