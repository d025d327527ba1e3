"""Each alert fires on its own failure, and none fires on a healthy release."""

import json
import subprocess
from collections import ChainMap
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Chart, Release
from chartproof import render as render_chart
from rabbitmq_workers.delays import delay_queues
from tests.chart.support import metrics
from tests.chart.support.rendering import Render
from tests.support import promql
from tests.support.tools import PROMTOOL
from tests.support.words import Words

Series = Mapping[str, str]

RUNBOOK = Path(__file__).parents[3] / "docs/operations/alerts.md"
VALUES: dict[str, dict[str, Any]] = {
    "broker": {"replicas": 3},
    "queues": {"theirs.v1": {"arguments": {"x-delayed-retry-type": "all"}}},
    "users": {"app": {}},
    "workers": {
        "own": {
            "role": "consumer",
            "queues": ["own"],
            "framework": "none",
            "user": "app",
            "image": {"repository": "mine", "tag": "1"},
        },
        "import": {
            "role": "producer",
            "kind": "CronJob",
            "source": "shop:rows",
            "image": {"repository": "mine", "tag": "1"},
        },
    },
    "schedules": {"digest": {"schedule": "@daily", "queue": "test"}},
    "monitoring": {
        "prometheusRule": {
            "enabled": True,
            "selectors": {
                "broker": 'job="broker"',
                "workers": 'job="workers"',
                "reconciler": 'job="reconciler"',
            },
        }
    },
}
MINUTES = 120
IMPORT = "release-name-rabbitmq-workers-import"
BROKERS = ("b-0", "b-1", "b-2")


def everywhere(metric: str, values: str, **labels: str) -> Series:
    """Return a metric's series for every broker."""
    return {series(metric, job="broker", pod=pod, **labels): values for pod in BROKERS}


def series(metric: str, **labels: str) -> str:
    """Format a series' name and labels in Prometheus's notation."""
    pairs = ",".join(f'{name}="{value}"' for name, value in labels.items())
    return f"{metric}{{{pairs}}}"


def on_one(metric: str, values: str, **labels: str) -> Series:
    """A series of one broker."""
    return {series(metric, job="broker", pod="b-0", **labels): values}


def queue(metric: str, values: str, name: str = "test") -> Series:
    """A series about one queue."""
    return on_one(f"rabbitmq_detailed_queue_{metric}", values, vhost="/", queue=name)


def worker(metric: str, values: str, name: str = "producer", **labels: str) -> Series:
    """A series of a worker's pod."""
    labels = {"pod": name, **labels}
    if metric != "ready":
        labels.setdefault("queue", "test")
    return {series(f"workers_{metric}", job="workers", worker=name, **labels): values}


def cron_job(**metrics: str) -> Series:
    """Return kube-state-metrics' series for the CronJob. promtool's clock starts at Unix time 0."""
    labels = {"namespace": "default", "cronjob": "release-name-rabbitmq-workers-digest"}
    return {series(f"kube_cronjob_{name}", **labels): values for name, values in metrics.items()}


def failed_job(
    owner: str, condition: str, name: str = "sale", namespace: str = "default"
) -> Series:
    """Return kube-state-metrics' series for a CronJob's Job, whose Failed has this status."""
    labels = {"namespace": namespace, "job_name": name}
    return {
        series("kube_job_owner", **labels, owner_kind="CronJob", owner_name=owner): constant(1)
    } | {
        series("kube_job_failed", **labels, condition=each): constant(int(each == condition))
        for each in ("true", "false", "unknown")
    }


def holding(name: str, *, ready: int = 0, unacked: int = 0, others: int = 0) -> Series:
    """The series of a queue without consumers."""
    return {
        **queue("messages", constant(ready + unacked + others), name),
        **queue("messages_ready", constant(ready), name),
        **queue("messages_unacked", constant(unacked), name),
        **queue("consumers", constant(0), name),
    }


def leaving(name: str, values: str) -> Series:
    """The broker's and the reconciler's series of a queue whose messages have all expired."""
    stuck = series("rabbitmq_reconciler_stuck_messages", job="reconciler", vhost="/", queue=name)
    return {**holding(name), **queue("messages", values, name), stuck: values}


def constant(value: float) -> str:
    """Return a constant series, in promtool's notation."""
    return f"{value}x{MINUTES}"


def growing(by: float) -> str:
    """Return a counter that grows by `by` each minute, in promtool's notation."""
    return f"0+{by}x{MINUTES}"


def flapping(usual: float | str, blip: float | str, every: int = 5) -> str:
    """Return a series that has the value `blip` for one minute in `every`, but not at its end."""
    return " ".join(str(blip if minute % every == 2 else usual) for minute in range(MINUTES + 1))


IDENTITY = {"rabbitmq_endpoint": "aggregated"}
OLD_VERSION = series("rabbitmq_build_info", job="broker", pod="b-0", rabbitmq_version="4.3.6")
DRIFT = series("rabbitmq_reconciler_drift", job="reconciler", reason="refused")
EXPIRY = series("rabbitmq_reconciler_certificate_expiry_timestamp_seconds", job="reconciler")
FORGOTTEN = series("rabbitmq_reconciler_forgotten_messages", job="reconciler", queue="old")
WELL: Series = {
    EXPIRY: constant(8 * 86_400),
    DRIFT: constant(0),
    **everywhere("rabbitmq_identity_info", constant(1), **IDENTITY),
    **everywhere("rabbitmq_build_info", constant(1), rabbitmq_version="4.3.6"),
    **everywhere("rabbitmq_unreachable_cluster_peers_count", constant(0)),
    **everywhere("rabbitmq_alarms_memory_used_watermark", constant(0)),
    **everywhere("rabbitmq_alarms_free_disk_space_watermark", constant(0)),
    **everywhere("rabbitmq_process_resident_memory_bytes", constant(80)),
    **everywhere("rabbitmq_resident_memory_limit_bytes", constant(100)),
    **everywhere("rabbitmq_disk_space_available_bytes", constant(5000)),
    **everywhere("rabbitmq_disk_space_available_limit_bytes", constant(1000)),
    **everywhere("rabbitmq_process_open_fds", constant(79)),
    **everywhere("rabbitmq_process_max_fds", constant(100)),
    **everywhere("rabbitmq_erlang_processes_used", constant(79)),
    **everywhere("rabbitmq_erlang_processes_limit", constant(100)),
    **everywhere("rabbitmq_global_messages_unroutable_dropped_total", constant(7)),
    **everywhere("rabbitmq_auth_attempts_failed_total", constant(70), protocol="amqp091"),
    **everywhere("rabbitmq_connections_opened_total", growing(60)),
    **holding("test", ready=10000, unacked=5),
    **queue("consumers", constant(1)),
    **queue("messages_acked_total", growing(96)),
    **holding("test.dead"),
    **cron_job(
        created=constant(0),
        next_schedule_time=constant(86_400),
        status_last_schedule_time=constant(600),
        status_last_successful_time=constant(605),
    ),
    **worker("consumed_total", constant(2), "consumer", handler="digest", result="skipped"),
    **worker("ready", constant(1)),
    **worker("ready", constant(1), "consumer"),
    **worker("blocked", constant(0)),
    **worker("source_ended", constant(0)),
    **failed_job(IMPORT, "false"),
    **failed_job(f"{IMPORT}-all", "true", name="other-release"),
    **failed_job(IMPORT, "true", namespace="other"),
    **worker("published_total", growing(600)),
    **worker("confirmed_total", growing(600)),
    **worker("returned_total", constant(3)),
    **worker("nacked_total", constant(3)),
    **worker("disconnects_total", constant(9), reason="closed_by_broker"),
    **worker("consumed_total", growing(96), "consumer", result="handled"),
    **worker("consumed_total", growing(4), "consumer", result="failed"),
    **worker("handler_seconds_bucket", growing(100), "consumer", le="10"),
    **worker("handler_seconds_bucket", growing(100), "consumer", le="+Inf"),
}
GONE = f"_x{MINUTES}"
STALLED = queue("messages_acked_total", constant(7))
STREAM = {
    **holding("log", ready=16000),
    **on_one(
        "rabbitmq_detailed_queue_info",
        constant(1),
        vhost="/",
        queue="log",
        queue_type="rabbit_stream_queue",
    ),
}
BLOCKED = {**worker("blocked", constant(1)), **worker("ready", constant(0))}
FAULTS: dict[str, tuple[Series, set[str]]] = {
    "one of three brokers is away": (
        {
            **everywhere("rabbitmq_unreachable_cluster_peers_count", constant(1)),
            **{name: GONE for name in WELL if 'pod="b-0"' in name},
        },
        {"RabbitMQBrokerMissing"},
    ),
    "all brokers are away": (
        {
            **{name: GONE for name in WELL if 'job="broker"' in name},
            **worker("ready", constant(0)),
            **worker("confirmed_total", constant(5)),
            DRIFT: constant(1),
        },
        {"RabbitMQQuorumLost"},
    ),
    "a broker that is leaving still runs": (
        {series("rabbitmq_identity_info", job="broker", pod="b-3", **IDENTITY): constant(1)},
        set(),
    ),
    "the brokers report per-object metrics": (
        {
            **everywhere("rabbitmq_identity_info", GONE, **IDENTITY),
            **everywhere("rabbitmq_identity_info", constant(1), rabbitmq_endpoint="per-object"),
        },
        set(),
    ),
    "a disk alarm blocks the producer": (
        {**on_one("rabbitmq_alarms_free_disk_space_watermark", constant(1)), **BLOCKED},
        {"RabbitMQDiskAlarm", "WorkerBlocked"},
    ),
    "the broker refuses a policy": ({DRIFT: constant(1)}, {"RabbitMQDrift"}),
    "a certificate has six days": ({EXPIRY: constant(6 * 86_400)}, {"RabbitMQCertificateExpires"}),
    "a policy is edited by hand": (
        {series("rabbitmq_reconciler_unmanaged", job="reconciler", reason="edited"): constant(1)},
        {"RabbitMQPolicyEdited"},
    ),
    "a forgotten queue fills": ({FORGOTTEN: growing(1)}, {"RabbitMQForgottenQueueGrows"}),
    "a forgotten queue gets no more messages": ({FORGOTTEN: constant(50)}, set()),
    "the reconciler is paused": (
        {series("rabbitmq_reconciler_paused", job="reconciler"): constant(1)},
        {"RabbitMQReconcilerPaused"},
    ),
    "the reconciler is away": ({DRIFT: GONE}, {"RabbitMQReconcilerMissing"}),
    "a cable is pulled": (
        on_one("rabbitmq_unreachable_cluster_peers_count", constant(2)),
        {"RabbitMQPeerUnreachable"},
    ),
    "memory is used up": (
        {
            **on_one("rabbitmq_alarms_memory_used_watermark", constant(1)),
            **on_one("rabbitmq_process_resident_memory_bytes", constant(101)),
        },
        {"RabbitMQMemoryAlarm"},
    ),
    "the disk is full": (
        {
            **on_one("rabbitmq_alarms_free_disk_space_watermark", constant(1)),
            **on_one("rabbitmq_disk_space_available_bytes", constant(900)),
        },
        {"RabbitMQDiskAlarm"},
    ),
    "memory is nearly used up": (
        on_one("rabbitmq_process_resident_memory_bytes", constant(86)),
        {"RabbitMQMemoryHigh"},
    ),
    "the disk will be full tomorrow": (
        on_one("rabbitmq_disk_space_available_bytes", f"5000-3x{MINUTES}"),
        {"RabbitMQDiskFillsUp"},
    ),
    "file descriptors run out": (
        on_one("rabbitmq_process_open_fds", constant(81)),
        {"RabbitMQFileDescriptorsHigh"},
    ),
    "Erlang processes run out": (
        on_one("rabbitmq_erlang_processes_used", constant(81)),
        {"RabbitMQErlangProcessesHigh"},
    ),
    "messages find no queue": (
        on_one("rabbitmq_global_messages_unroutable_dropped_total", growing(1)),
        {"RabbitMQMessagesUnroutable"},
    ),
    "someone guesses passwords": (
        on_one("rabbitmq_auth_attempts_failed_total", growing(2), protocol="amqp091"),
        {"RabbitMQLoginsFail"},
    ),
    "a client connects for each message": (
        on_one("rabbitmq_connections_opened_total", growing(360)),
        {"RabbitMQConnectionChurn"},
    ),
    "an upgrade has stopped half-way": (
        {
            OLD_VERSION: GONE,
            **on_one("rabbitmq_build_info", constant(1), rabbitmq_version="4.4.0"),
        },
        {"RabbitMQVersionsDiffer"},
    ),
    "messages pile up": (queue("messages_ready", constant(10001)), {"RabbitMQQueueBacklog"}),
    "nobody consumes": (queue("consumers", constant(0)), {"RabbitMQQueueUnconsumed"}),
    "the consumer never acknowledges": (STALLED, {"RabbitMQQueueStalled"}),
    "the consumer hangs, and times out every 30 minutes": (
        {**STALLED, **queue("consumers", "0 1x28 " * 4 + "0")},
        {"RabbitMQQueueStalled"},
    ),
    "the consumer nacks everything": (
        {**holding("own", others=137), **queue("consumers", constant(1), "own")},
        {"RabbitMQQueueStalled"},
    ),
    "a queue is idle": ({**STALLED, **holding("test"), **queue("consumers", constant(1))}, set()),
    "a job has run for 30 minutes": (queue("messages_acked_total", "0+1x90 90x29"), set()),
    "the consumer acknowledges automatically": (
        {**STALLED, **queue("messages_delivered_total", growing(1))},
        set(),
    ),
    "a stream's consumer has caught up": (
        {**STREAM, **queue("consumers", constant(1), "log")},
        set(),
    ),
    "nobody reads a stream": (STREAM, set()),
    "many messages wait in each delay queue": (
        dict(ChainMap(*(dict(holding(name, ready=20000)) for name in delay_queues("test")))),
        set(),
    ),
    "nobody consumes a queue that only sounds like a delay queue": (
        holding("flights.delay.notices", ready=1),
        {"RabbitMQQueueUnconsumed"},
    ),
    "a full queue doesn't take its delayed messages back": (
        holding("test.delay.5s", others=1),
        {"RabbitMQMessagesStuck"},
    ),
    "a dead-letter queue is missing": (holding("mails", others=1), {"RabbitMQMessagesStuck"}),
    "dead letters can't leave a queue with delayed retry": (
        {
            **holding("own", others=1),
            series("rabbitmq_reconciler_stuck_messages", job="reconciler", queue="own"): constant(
                1
            ),
        },
        {"RabbitMQMessagesStuck"},
    ),
    "a worker keeps a message, and tries it again every ten minutes": (
        worker("kept_total", " ".join(f"{count}x9" for count in range(13)), "consumer"),
        {"RabbitMQMessagesStuck"},
    ),
    "a kept message has become a dead letter long ago": (
        worker("kept_total", "0x60 1x59", "consumer"),
        set(),
    ),
    "RabbitMQ's delayed retry holds messages": (holding("theirs.v1", others=1), set()),
    "an own image's retry waits": (holding("own", others=1), set()),
    "Celery's countdowns wait": (holding("celery_delayed_12", ready=20000), set()),
    "a message was given up": (holding("test.dead", ready=1), {"RabbitMQDeadLetters"}),
    "the consumer is gone": (worker("ready", GONE, "consumer"), {"WorkersMissing"}),
    "the consumer cannot connect": (
        worker("ready", constant(0), "consumer"),
        {"WorkersNotReady", "WorkerNotReady"},
    ),
    "one of two consumers cannot connect": (
        {series("workers_ready", job="workers", worker="consumer", pod="other"): constant(0)},
        {"WorkerNotReady"},
    ),
    "the producer is held back": (worker("blocked", constant(1)), {"WorkerBlocked"}),
    "connections end": (
        worker("disconnects_total", growing(1), reason="closed_by_broker"),
        {"WorkerSessionsEnd"},
    ),
    "each of ten queues loses one connection": (
        {
            name: "0x110 1x10"
            for number in range(10)
            for name in worker("disconnects_total", "", queue=f"q{number}", reason="heartbeat")
        },
        set(),
    ),
    "one of two producers gets no confirms": (
        {
            **worker("published_total", growing(1), pod="other"),
            **worker("confirmed_total", constant(5), pod="other"),
        },
        {"ProducerUnconfirmed"},
    ),
    "nothing is confirmed": (worker("confirmed_total", constant(5)), {"ProducerUnconfirmed"}),
    "messages come back": (worker("returned_total", growing(1)), {"ProducerReturned"}),
    "messages are refused": (worker("nacked_total", growing(1)), {"ProducerRefused"}),
    "handlers fail": (
        worker("consumed_total", growing(6), "consumer", result="failed"),
        {"ConsumerFails"},
    ),
    "a quiet queue always fails beside a busy one": (
        worker("consumed_total", growing(0.1), "consumer", queue="quiet", result="timeout"),
        {"ConsumerFails"},
    ),
    "a quiet handler always fails beside a busy one": (
        worker("consumed_total", growing(0.1), "consumer", handler="digest", result="failed"),
        {"ConsumerFails"},
    ),
    "a quiet handler is slow beside a busy one": (
        {
            **worker("handler_seconds_bucket", constant(0), "consumer", handler="pdf", le="10"),
            **worker("handler_seconds_bucket", growing(0.1), "consumer", handler="pdf", le="30"),
            **worker("handler_seconds_bucket", growing(0.1), "consumer", handler="pdf", le="+Inf"),
        },
        {"ConsumerSlow"},
    ),
    "a quiet queue is slow beside a busy one": (
        {
            **worker("handler_seconds_bucket", constant(0), "consumer", queue="quiet", le="10"),
            **worker("handler_seconds_bucket", growing(0.1), "consumer", queue="quiet", le="30"),
            **worker("handler_seconds_bucket", growing(0.1), "consumer", queue="quiet", le="+Inf"),
        },
        {"ConsumerSlow"},
    ),
    "a source has ended in a Deployment": (
        worker("source_ended", constant(1)),
        {"ProducerSourceEnded"},
    ),
    "a run that the user named has failed": (failed_job(IMPORT, "true"), {"ProducerJobFailed"}),
    "a CronJob can't create its Job": (
        cron_job(next_schedule_time=constant(5400)),
        {"PeriodicRunMissed"},
    ),
    "a CronJob's latest Job fails": (
        cron_job(status_last_schedule_time=constant(5400)),
        {"PeriodicRunMissed"},
    ),
    "a CronJob has never succeeded": (
        cron_job(status_last_successful_time=GONE),
        {"PeriodicRunMissed"},
    ),
    "a CronJob has not been due yet": (
        cron_job(status_last_schedule_time=GONE, status_last_successful_time=GONE),
        set(),
    ),
    "a CronJob's Job is under way at each scrape": (
        cron_job(
            next_schedule_time=f"60+60x{MINUTES}",
            status_last_schedule_time=growing(60),
            status_last_successful_time=f"-50+60x{MINUTES}",
        ),
        set(),
    ),
    "a worker skips a run": (
        worker("consumed_total", "2x110 3x10", "consumer", handler="digest", result="skipped"),
        {"PeriodicRunSkipped"},
    ),
    "a new pod has skipped runs before its first scrape": (
        worker("consumed_total", "_x110 2x10", "consumer", pod="new", result="skipped"),
        {"PeriodicRunSkipped"},
    ),
    "kube-state-metrics is missing": (
        {name: GONE for name in WELL if name.startswith("kube_")},
        {"PeriodicRunsUnwatched"},
    ),
    "handlers are slow": (
        {
            **worker("handler_seconds_bucket", growing(98), "consumer", le="10"),
            **worker("handler_seconds_bucket", growing(100), "consumer", le="30"),
        },
        {"ConsumerSlow"},
    ),
}
MEMORY_BLIPS = on_one("rabbitmq_alarms_memory_used_watermark", flapping(0, 1))
PASSING = "3 9 4 4 6 1 " * (MINUTES // 6) + "2"
FLAPPING_FAULTS: dict[str, tuple[Series, set[str]]] = {
    "memory hovers at its watermark": (
        {**MEMORY_BLIPS, **on_one("rabbitmq_process_resident_memory_bytes", flapping(95, 101))},
        {"RabbitMQMemoryHigh"},
    ),
    "the disk hovers at its limit": (
        {
            **on_one("rabbitmq_alarms_free_disk_space_watermark", flapping(0, 1)),
            **on_one("rabbitmq_disk_space_available_bytes", flapping(1100, 990)),
        },
        {"RabbitMQDiskFillsUp"},
    ),
    "memory spikes while the producer and the reconciler fail": (
        {
            **MEMORY_BLIPS,
            **worker("ready", constant(0)),
            **worker("confirmed_total", constant(5)),
            DRIFT: constant(1),
        },
        {
            "RabbitMQMemoryHigh",
            "RabbitMQDrift",
            "WorkersNotReady",
            "WorkerNotReady",
            "ProducerUnconfirmed",
        },
    ),
    "messages pass through a busy delay queue": (leaving("test.delay.5s", PASSING), set()),
    "messages pass through a client's own delay queue": (leaving("pause", PASSING), set()),
    "a busy delay queue's messages have stopped leaving": (
        leaving("test.delay.5s", "3 9 4 " * 33 + "9+9600x21"),
        {"RabbitMQMessagesStuck"},
    ),
    "memory spiked once": (
        on_one("rabbitmq_alarms_memory_used_watermark", "0x110 1 0x8"),
        set(),
    ),
    "one broker is away and another keeps restarting": (
        {
            series("rabbitmq_identity_info", job="broker", pod="b-1", **IDENTITY): GONE,
            **on_one("rabbitmq_identity_info", flapping(1, "stale"), **IDENTITY),
        },
        {"RabbitMQBrokerMissing"},
    ),
    "the consumer crashes after each start": (
        {**STALLED, **queue("consumers", flapping(0, 1, every=10))},
        {"RabbitMQQueueStalled"},
    ),
}


@pytest.fixture(scope="module")
def monitored(chart: Chart) -> Release:
    return render_chart(chart, VALUES)


def firing(folder: Path, release: Release, given: Series, interval: str = "5m") -> set[str]:
    """Return the alerts that fire after two hours of these series, according to promtool."""
    return query_alerts(folder, release, given, 'ALERTS{alertstate="firing"}', interval)


def query_alerts(
    folder: Path, release: Release, given: Series, query: str, interval: str
) -> set[str]:
    """Return the names of the alerts that a PromQL query finds after two hours of these series."""
    (rule,) = release.of_kind("PrometheusRule")
    groups = {"groups": rule.body["spec"]["groups"]}
    (folder / "rules.yaml").write_text(yaml.safe_dump(groups))
    names = sorted({alert["alert"] for alert in metrics.alerts(release)})
    expected = [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in names]
    test = {
        "interval": "1m",
        "input_series": [{"series": name, "values": value} for name, value in given.items()],
        "promql_expr_test": [
            {
                "expr": f"group by (alertname) ({query})",
                "eval_time": f"{MINUTES}m",
                "exp_samples": expected,
            }
        ],
    }
    cases = {
        "rule_files": ["rules.yaml"],
        "evaluation_interval": interval,
        "group_eval_order": [group["name"] for group in groups["groups"]],
        "tests": [test],
    }
    (folder / "tests.yaml").write_text(json.dumps(cases))
    done = subprocess.run(
        [PROMTOOL.path(), "test", "rules", "tests.yaml"],
        cwd=folder,
        capture_output=True,
        text=True,
        check=False,
    )
    # The promtool test expects every alert at once, which is impossible. So it always fails, and
    # prints the alerts that did fire.
    got = done.stderr.partition("got:")[2] if done.returncode else ""
    assert got, done.stdout + done.stderr
    return {name for name in names if f'alertname="{name}"' in got}


@pytest.mark.needs("promtool")
def test_healthy_release_fires_no_alert(monitored: Release, tmp_path: Path) -> None:
    assert firing(tmp_path, monitored, WELL) == set()


@pytest.mark.needs("promtool")
@pytest.mark.parametrize(("fault", "alerts"), FAULTS.values(), ids=FAULTS)
def test_failure_fires_only_its_alert(
    monitored: Release, tmp_path: Path, fault: Series, alerts: set[str]
) -> None:
    assert firing(tmp_path, monitored, {**WELL, **fault}) == alerts


@pytest.mark.needs("promtool")
@pytest.mark.parametrize(("fault", "alerts"), FLAPPING_FAULTS.values(), ids=FLAPPING_FAULTS)
def test_condition_that_comes_and_goes_silences_no_alert(
    monitored: Release, tmp_path: Path, fault: Series, alerts: set[str]
) -> None:
    assert firing(tmp_path, monitored, {**WELL, **fault}, interval="1m") == alerts


@pytest.mark.needs("promtool")
@pytest.mark.parametrize(
    ("metric", "alert"),
    [("memory_used", "RabbitMQMemoryAlarm"), ("free_disk_space", "RabbitMQDiskAlarm")],
)
@pytest.mark.parametrize(("minutes_on", "symptoms"), [(2, set()), (8, {"WorkerBlocked"})])
def test_alarm_that_comes_and_goes_pages_once_and_clears_after_it_has_ended(
    monitored: Release, tmp_path: Path, metric: str, alert: str, minutes_on: int, symptoms: set[str]
) -> None:
    cycle = "1 " * minutes_on + "0 0 "
    for_100_minutes = cycle * (100 // (minutes_on + 2)) + "0x20"
    given = {
        **WELL,
        **on_one(f"rabbitmq_alarms_{metric}_watermark", for_100_minutes),
        **worker("blocked", for_100_minutes),
    }
    # WELL begins with a skipped periodic run, which has nothing to do with the alarm.
    starts_firing = 'ALERTS{alertstate="firing",alertname!~"Periodic.*"} unless ALERTS offset 1m'
    fired_once = f"count_over_time(({starts_firing})[{MINUTES}m:1m]) == 1"

    assert query_alerts(tmp_path, monitored, given, fired_once, "1m") == {alert, *symptoms}
    assert firing(tmp_path, monitored, given, "1m") == set()


@pytest.mark.needs("promtool")
def test_release_on_an_external_broker_alerts_on_the_reconcilers_counts(
    render: Render, tmp_path: Path
) -> None:
    def count(metric: str, value: int, name: str) -> Series:
        labels = {"job": "reconciler", "vhost": "apps", "queue": name}
        return {series(f"rabbitmq_reconciler_queue_{metric}", **labels): f"{value}x{MINUTES}"}

    external = {"existingSecret": "a", "management": {"existingSecret": "b"}}
    values = {"broker": {"enabled": False}, "externalBroker": external}
    release = render(values | {"monitoring": VALUES["monitoring"]})
    backlog = {**count("messages_ready", 20_000, "test"), **count("consumers", 0, "test")}

    before = firing(tmp_path, release, WELL)
    after = firing(tmp_path, release, {**WELL, **backlog, **count("messages", 1, "test.dead")})
    assert before == set()
    assert "WorkersNotReady" in firing(tmp_path, release, {**WELL, **BLOCKED}), "nothing else pages"
    assert after == {"RabbitMQQueueBacklog", "RabbitMQQueueUnconsumed", "RabbitMQDeadLetters"}


@pytest.mark.needs("promtool")
def test_dashboard_counts_neither_delayed_messages_nor_streams_as_ready(
    render: Render, tmp_path: Path
) -> None:
    release = render({"monitoring": {"dashboards": {"enabled": True}}})
    [dashboard] = (it for it in metrics.dashboards(release).values() if "broker" in it["title"])
    panels = {panel["title"]: panel for panel in metrics.panels(dashboard)}

    scraped = {"namespace": "chosen", "service": "chosen"}
    counts = {"test": 1, **dict.fromkeys(delay_queues("test"), 10)}
    given = {series("rabbitmq_queue_messages_ready", **scraped): 16_041}
    for metric in ("rabbitmq_detailed_queue_messages", "rabbitmq_detailed_queue_messages_ready"):
        given |= {series(metric, **scraped, queue=name): count for name, count in counts.items()}

    detailed = partial(series, **scraped)
    given |= {
        detailed("rabbitmq_detailed_queue_messages", queue="own"): 140,
        detailed("rabbitmq_detailed_queue_messages_ready", queue="own"): 0,
        detailed("rabbitmq_detailed_queue_messages_unacked", queue="own"): 3,
        detailed("rabbitmq_detailed_queue_messages_ready", queue="log"): 16_000,
        detailed("rabbitmq_detailed_queue_info", queue="log", queue_type="rabbit_stream_queue"): 1,
    }

    def shows(title: str, labels: str, value: int, chosen: str = "test.*") -> dict[str, Any]:
        expression = panels[title]["targets"][0]["expr"].replace("$queue", chosen)
        samples = [{"labels": labels, "value": value}]
        return {"expr": promql.filled(expression), "exp_samples": samples}

    test = {
        "interval": "1m",
        "input_series": [{"series": name, "values": str(count)} for name, count in given.items()],
        "promql_expr_test": [
            shows("Messages ready", "{}", 1),
            shows("Ready, by queue", '{queue="test"}', 1),
            shows("Delayed, by queue", '{target="test"}', 40),
            shows("Delayed, by queue", '{target="own"}', 137, chosen="own"),
        ],
    }
    assert_promtool_passes(tmp_path, test)


@pytest.mark.needs("promtool")
def test_no_tile_is_green_when_its_pods_are_gone(render: Render, tmp_path: Path) -> None:
    dashboards = metrics.dashboards(render({"monitoring": {"dashboards": {"enabled": True}}}))
    tiles = [it for each in dashboards.values() for it in each["panels"] if it["type"] == "stat"]

    queries = []
    for tile in tiles:
        (target,) = tile["targets"]
        # Grafana also gives "No data" the colour of the first step.
        colour = tile["fieldConfig"]["defaults"]["thresholds"]["steps"][0]["color"]
        assert (target["instant"], target.get("range"), colour != "green") == (True, None, True)

        samples = [{"labels": "{}", "value": 0}] if colour == "red" else []
        queries.append({"expr": promql.filled(target["expr"]), "exp_samples": samples})
    assert_promtool_passes(tmp_path, {"interval": "1m", "promql_expr_test": queries})


def assert_promtool_passes(folder: Path, test: dict[str, Any]) -> None:
    (folder / "tests.yaml").write_text(json.dumps({"tests": [test]}))
    command: Words = [PROMTOOL.path(), "test", "rules", folder / "tests.yaml"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize(
    ("renew_before", "override", "days"),
    [("720h", {}, "7"), ("11h60m", {}, "0.25"), ("12h", {"threshold": 20}, "20")],
)
def test_certificate_alert_waits_for_cert_managers_renewal_unless_it_has_its_own_threshold(
    render: Render, renew_before: str, override: dict[str, int], days: str
) -> None:
    name = "RabbitMQCertificateExpires"
    manager = {"issuerRef": {"name": "ca"}, "renewBefore": renew_before}
    tls = {"enabled": True, "source": "certManager", "certManager": manager}
    rule = VALUES["monitoring"]["prometheusRule"] | {"alerts": {name: override}}
    release = render({"broker": {"tls": tls}, "monitoring": {"prometheusRule": rule}})

    (alert,) = (alert for alert in metrics.alerts(release) if alert["alert"] == name)
    assert alert["expr"].endswith(f" < {days}")


def test_every_alert_has_a_test_scenario(monitored: Release) -> None:
    raised = set().union(*(alerts for _, alerts in FAULTS.values()))
    assert {alert["alert"] for alert in metrics.alerts(monitored)} == raised


@pytest.mark.needs("promtool")
def test_promtool_accepts_every_rule_and_every_panel(render: Render, tmp_path: Path) -> None:
    release = render({"monitoring": {**VALUES["monitoring"], "dashboards": {"enabled": True}}})
    recorded: list[dict[str, Any]] = [
        {"record": f"place:number{number}", "expr": expression}
        for number, (_, expression) in enumerate(metrics.expressions(release))
    ]
    (rule,) = release.of_kind("PrometheusRule")
    groups = [*rule.body["spec"]["groups"], {"name": "panels", "rules": recorded}]
    (tmp_path / "rules.yaml").write_text(yaml.safe_dump({"groups": groups}))
    command: Words = [PROMTOOL.path(), "check", "rules", "--lint=none", tmp_path / "rules.yaml"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_every_alert_links_to_its_runbook_section(monitored: Release) -> None:
    headings = [
        line.removeprefix("### ")
        for line in RUNBOOK.read_text().splitlines()
        if line.startswith("### ")
    ]
    alerts = metrics.alerts(monitored)
    assert sorted(headings) == sorted(alert["alert"] for alert in alerts)
    for alert in alerts:
        page, _, anchor = alert["annotations"]["runbook_url"].partition("#")
        assert (page, anchor) == ("docs/operations/alerts.md", alert["alert"].lower())
