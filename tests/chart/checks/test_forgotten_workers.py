"""An upgrade that omits a values file doesn't start the samples in place of the user's workers."""

import json
import re
from typing import Any

import pytest

from chartproof import RenderOptions, load_values
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

APP = "producer.enabled=false,consumer.handler=shop:app,consumer.queues={orders}"
PER_QUEUE = (
    "producer.enabled=false,consumer.enabled=false,"
    "workers.on-orders.role=consumer,workers.on-orders.handler=shop:app"
)
CUSTOM_IMAGE = (
    "consumer.framework=none,consumer.existingSecret=login,"
    "consumer.image.repository=shop,consumer.image.tag=v1"
)
EXTERNAL = "broker.enabled=false,externalBroker.existingSecret=login"
EXTRA = "workers.extra.role=consumer"
BROKER_ONLY = "producer.enabled=false,consumer.enabled=false"
ALL_KINDS = ("ConfigMap", "StatefulSet", "Deployment", "CronJob")


def values(sets: str) -> dict[str, Any]:
    return dict(load_values(sets=[sets] if sets else []))


def upgrade_of(
    render: Render, sets: str, kinds: tuple[str, ...] = ALL_KINDS, **options: Any
) -> RenderOptions:
    """Describe an upgrade in a cluster that has these kinds of a release's objects."""
    manifests = render(values(sets), RenderOptions(**options)).manifests
    live = [each.body for each in manifests if each.kind in kinds and not each.is_hook]
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, live)))


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (APP, "", ["producer is off", "consumer runs shop:app"]),
        (APP, "producer.enabled=false", ["consumer runs shop:app"]),
        (APP, "producer.enabled=false,consumer.enabled=true", ["consumer runs shop:app"]),
        (PER_QUEUE, "consumer.replicas=3", ["producer is off", "consumer is off"]),
        ("producer.enabled=false,consumer.enabled=false", "", ["producer is", "consumer is off"]),
        (CUSTOM_IMAGE, "", ["consumer runs shop:v1"]),
        ("producer.source=shop:rows", "", ["producer runs shop:rows"]),
        ("producer.source=shop:rows,producer.kind=CronJob", "", ["producer runs shop:rows"]),
        (f"{EXTERNAL},{APP}", EXTERNAL, ["producer is off", "consumer runs shop:app"]),
        (f"{EXTERNAL},{APP},nameOverride=shop", "", ["producer is off", "consumer runs shop:app"]),
        (f"{EXTRA},workers.extra.handler=shop:app", EXTRA, ["workers.extra runs shop:app"]),
    ],
)
def test_upgrade_that_would_start_a_sample_is_refused_until_it_asks_for_the_sample(
    render: Render, before: str, after: str, expected: list[str]
) -> None:
    options = upgrade_of(render, before)

    errors = refusals(render, values(after), options)

    assert len(errors) == len(expected)
    for error, start in zip(errors, expected, strict=True):
        assert error.startswith(start)
        assert "A values file is probably missing, or the pipe" in error

    advice = re.findall(r"on purpose, add `--set (\S+)`", "\n".join(errors))
    assert render(load_values(sets=[each for each in (after, *advice) if each]), options).manifests


@pytest.mark.parametrize("before", [BROKER_ONLY, APP])
def test_refusal_of_a_consumer_names_its_handler(render: Render, before: str) -> None:
    forgetful = values("producer.enabled=false,consumer.queues={orders}")

    (error,) = refusals(render, forgetful, upgrade_of(render, before))

    assert "To run your own code, set consumer.handler." in error


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("", ""),
        (APP, APP),
        (PER_QUEUE, APP),
        (APP, PER_QUEUE),
        ("", APP),
        ("", CUSTOM_IMAGE),
        (CUSTOM_IMAGE, "workerDefaults.handler=shop:app"),
        ("", EXTRA),
        ("producer.replicas=0", ""),
        ("consumer.enabled=false", "consumer.enabled=true"),
        ("consumer.env.MQ_HANDLER=shop:app", "consumer.env.MQ_HANDLER=shop:app"),
    ],
)
def test_upgrade_that_starts_no_sample_by_accident_passes(
    render: Render, before: str, after: str
) -> None:
    assert render(values(after), upgrade_of(render, before)).manifests


@pytest.mark.parametrize("kinds", [(), ("ConfigMap",), ("ConfigMap", "StatefulSet")], ids=str)
def test_upgrade_after_an_install_that_created_no_worker_passes(
    render: Render, kinds: tuple[str, ...]
) -> None:
    assert render({}, upgrade_of(render, APP, kinds)).manifests


def test_sample_whose_deployment_is_missing_is_created_again(render: Render) -> None:
    objects = [json.loads(text) for text in upgrade_of(render, "").objects]
    others = [each for each in objects if each["kind"] != "Deployment"]
    reconciler = render({}).get("Deployment", "reconciler").body

    options = RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, [*others, reconciler])))

    assert render({}, options).manifests


@pytest.mark.parametrize(
    ("old", "ready", "passes"), [("", 1, True), ("", 0, False), (APP, 1, False)]
)
def test_failed_rollout_is_undone_without_asking_only_while_the_old_sample_still_runs(
    render: Render, old: str, ready: int, passes: bool
) -> None:
    pod = render(values(old)).get("Deployment", "consumer").body["spec"]["template"]
    replica_set = {
        "apiVersion": "apps/v1",
        "kind": "ReplicaSet",
        "metadata": {"name": "old", "labels": pod["metadata"]["labels"]},
        "spec": {"template": pod},
        "status": {"readyReplicas": ready},
    }
    live = upgrade_of(render, "consumer.handler=shop:mistyped").objects
    options = RenderOptions(is_upgrade=True, objects=(*live, json.dumps(replica_set)))

    assert render({}, options).manifests if passes else refusals(render, {}, options)


def test_workers_of_another_release_are_no_evidence(render: Render) -> None:
    assert render({}, upgrade_of(render, APP, release="other")).manifests
