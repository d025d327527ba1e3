"""A long `timeoutSeconds` raises the time for which RabbitMQ waits for an acknowledgement."""

import json
from typing import Any

import pytest

from chartproof import Release
from tests.chart.support.rendering import Render

LONG_JOB = "consumer.timeoutSeconds=3600"
SHARED = (
    "broker.enabled=false,externalBroker.existingSecret=login,"
    "externalBroker.management.existingSecret=management"
)


def queues(release: Release) -> dict[str, Any]:
    """Return the queues in the reconciler's input, by name."""
    text = release.get("ConfigMap", "reconciler-state").body["data"]["desired.json"]
    return {queue["name"]: queue for queue in json.loads(text)["queues"]}


@pytest.mark.parametrize(
    ("sets", "seconds"),
    [
        ([LONG_JOB], 7500),
        ([LONG_JOB, SHARED], 7500),
        (["workerDefaults.timeoutSeconds=3600"], 7500),
        (["consumer.timeoutSeconds=60,queues.test.timeoutSeconds=3600"], 7500),
        ([LONG_JOB, "broker.extraConfig=# consumer_timeout = 9000000"], 7500),
        ([LONG_JOB, "workers.slow.role=consumer,workers.slow.timeoutSeconds=7200"], 14700),
        ([LONG_JOB, "workers.quick.role=consumer,workers.quick.timeoutSeconds=2000"], 7500),
        ([LONG_JOB, "consumer.prefetch=4,queues.test.concurrency=2"], 11100),
        ([LONG_JOB, "consumer.batch=3"], 18300),
    ],
    ids=str,
)
def test_long_timeout_raises_the_consumer_timeout_without_a_warning(
    render_with: Render, sets: list[str], seconds: int
) -> None:
    release = render_with(*sets)

    assert queues(release)["test"]["consumerTimeoutSeconds"] == seconds
    assert "timeoutSeconds" not in release.notes


@pytest.mark.parametrize(
    "sets",
    [
        "consumer.timeoutSeconds=1800",
        "queues.test.timeoutSeconds=60",
        "queues.test.adopt=false",
        "queues.test.arguments.x-consumer-timeout=9000000",
        "broker.extraConfig=consumer_timeout = 9000000",
    ],
)
def test_consumer_timeout_stays_unset_if_it_suffices_or_is_not_the_charts_to_set(
    render_with: Render, sets: str
) -> None:
    assert "consumerTimeoutSeconds" not in queues(render_with(LONG_JOB, sets))["test"]


@pytest.mark.parametrize("section", ["queues.test", "queueDefaults"])
def test_consumer_timeout_in_the_values_is_kept(render_with: Render, section: str) -> None:
    release = render_with(LONG_JOB, f"{section}.consumerTimeoutSeconds=4000")
    assert queues(release)["test"]["consumerTimeoutSeconds"] == 4000


def test_raised_consumer_timeout_asks_for_no_queue_that_somebody_else_owns(
    render_with: Render,
) -> None:
    assert "described" not in queues(render_with(LONG_JOB))["test"]
