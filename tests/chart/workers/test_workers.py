"""The settings, image and virtual host that the values give a worker."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from chartproof import Release
from rabbitmq_workers.settings import (
    ConsumerSettings,
    ProducerSettings,
    load_settings,
    variables,
)
from tests.chart.support.pods import container, helm_test_pod
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod, queue_settings, settings
from tests.support.charts import rendering_cases
from tests.support.reconciler_pod import desired

ROLES = ("producer", "consumer")

CASES = rendering_cases(Path(__file__).parents[3] / "chart")
LEFT_OUT = {
    "MQ_HEALTH_HOST": "the kubelet probes the address of the pod",
    "MQ_COUNT": "the pods of a Deployment are to run on; `helm test` sets it",
    "MQ_IDLE_EXIT": "a Deployment would start the consumer again; it is for Jobs of your own",
    "MQ_DEAD_LETTERS": "a hint says it, unless the chart doesn't manage the queue",
    "MQ_PREFETCH_BYTES": "the default fits the default memory limit",
    "MQ_CONFIRM_TIMEOUT": "the default suits all but very slow disks",
    "MQ_RECONNECT_WAIT": "the backoff starts short, so its maximum rarely matters",
}
"""Variables without a key in values.yaml, each with the reason. Users set them through `env`."""


def worker_environments(release: Release) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield each worker of a release with its environment variables.

    A variable that Kubernetes fills in, or that comes from a login file, is None.
    """
    for deployment in release.of_kind("Deployment"):
        spec = deployment.body["spec"]["template"]["spec"]
        if "workers" not in spec["containers"][0].get("command", []):
            continue
        name = spec["containers"][0]["name"]
        (login,) = (volume for volume in spec["volumes"] if volume["name"] == "login")
        sources = login["projected"]["sources"]
        yield (
            name,
            {
                **{item["path"]: None for each in sources for item in each["secret"]["items"]},
                **settings(release, name),
                **{each["name"]: each.get("value") for each in container(spec, name)["env"]},
            },
        )


def test_every_setting_has_a_value_or_a_reason_to_lack_one(
    render: Render,
) -> None:
    to_exchange = {
        "queues": {"a": {"deadLetter": {"exchange": "amq.topic"}}},
        "consumer": {"queues": ["a"]},
    }
    found: set[str] = set()
    for values in (to_exchange, *(case.values for case in CASES)):
        for _, environment in worker_environments(render(values)):
            found.update(environment, *json.loads(environment.get("MQ_QUEUES", "{}")).values())

    advice = "set its chart value in chart/ci/everything-on-values.yaml, or add it to LEFT_OUT"
    assert set(variables()) - found == LEFT_OUT.keys(), advice
    assert all(LEFT_OUT.values())


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_workers_accept_the_settings_of_every_case(case: Any, render: Render) -> None:
    # Skip the variables that name files, which exist only in a pod.
    in_files = ("MQ_SECRETS_DIR", "MQ_TLS_")
    for _, given in worker_environments(render(case.values)):
        environ = {
            name: text
            for name, text in given.items()
            if name.startswith("MQ_") and not name.startswith(in_files) and text is not None
        }
        environ["MQ_URL"] = "amqp://user:password@host/"
        load_settings(ConsumerSettings if "MQ_QUEUES" in environ else ProducerSettings, environ)


@pytest.mark.parametrize(
    ("worker", "values", "expected"),
    [
        ("producer", {"source": "orders:read"}, {"MQ_SOURCE": "orders:read"}),
        ("producer", {"rate": 0}, {"MQ_RATE": "0"}),
        ("producer", {"rate": 0.25}, {"MQ_RATE": "0.25"}),
        ("producer", {"rate": 1000000}, {"MQ_RATE": "1000000"}),
        ("producer", {"maxUnconfirmed": 50000000}, {"MQ_MAX_UNCONFIRMED": "50000000"}),
        ("producer", {"maxBody": "2Mi"}, {"MQ_MAX_BODY": "2097152"}),
        ("producer", {"maxBody": 12800000}, {"MQ_MAX_BODY": "12800000"}),
        ("consumer", {"prefetch": 300}, {"MQ_PREFETCH": "300"}),
        ("consumer", {"concurrency": 8}, {"MQ_CONCURRENCY": "8"}),
        ("consumer", {"pool": "processes"}, {"MQ_POOL": "processes"}),
        ("consumer", {"batch": 10}, {"MQ_BATCH": "10"}),
        ("consumer", {"batchWaitSeconds": 2}, {"MQ_BATCH_WAIT": "2"}),
        ("consumer", {"timeoutSeconds": 0.5}, {"MQ_TIMEOUT": "0.5"}),
    ],
    ids=str,
)
def test_value_sets_the_workers_variable(
    render: Render, worker: str, values: dict[str, Any], expected: dict[str, str]
) -> None:
    found = queue_settings(render({worker: values}), worker)
    assert {name: found[name] for name in expected} == expected


def test_shared_log_and_connection_values_reach_both_roles(render: Render) -> None:
    shared = {
        "logLevel": "warning",
        "logFormat": "human",
        "heartbeatSeconds": 25,
        "connectTimeoutSeconds": 2.5,
    }
    release = render({"workerDefaults": shared})
    for worker in ("producer", "consumer"):
        found = settings(release, worker)
        assert (found["MQ_LOG_LEVEL"], found["MQ_LOG_FORMAT"]) == ("warning", "human")
        assert found["MQ_HEARTBEAT"] == "25"
        assert found["MQ_CONNECT_TIMEOUT"] == "2.5"


def test_unset_limits_set_no_variable(release: Release) -> None:
    unset = {"MQ_BATCH", "MQ_TIMEOUT", "MQ_RETRIES"}
    unset |= {"MQ_CONCURRENCY", "MQ_PREFETCH"}
    assert not unset & {name for _, given in worker_environments(release) for name in given}


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_chart_sets_no_unknown_variable(release: Release, worker: str) -> None:
    set_by_chart = {
        *settings(release, worker),
        *release.get("Secret", worker).body["stringData"],
        *(variable["name"] for variable in container(pod(release, worker), worker)["env"]),
    }
    known = {*variables(), "MQ_HINT_KIND"}  # variables() leaves out the chart's hints.
    assert set_by_chart - {"PATH", "PYTHONPATH", "PYTHONPYCACHEPREFIX"} <= known


def test_audit_applies_to_producer_and_consumer(render: Render) -> None:
    release = render({"audit": True})
    assert settings(release, "producer")["MQ_AUDIT"] == "true"
    assert settings(release, "consumer")["MQ_AUDIT"] == "true"


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_shutdown_timeout_ends_before_the_grace_period(render: Render, worker: str) -> None:
    release = render({worker: {"terminationGracePeriodSeconds": 60}})
    assert pod(release, worker)["terminationGracePeriodSeconds"] == 60
    assert settings(release, worker)["MQ_SHUTDOWN_TIMEOUT"] == "55"


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_wait_container_has_the_workers_image_and_login(release: Release, worker: str) -> None:
    spec = pod(release, worker)
    wait, work = container(spec, "wait-for-broker"), container(spec, worker)
    assert wait["command"] == ["workers", "wait"]
    assert (wait["image"], wait["env"], wait["envFrom"]) == (
        work["image"],
        work["env"],
        work["envFrom"],
    )


def test_env_takes_values_and_references(render: Render) -> None:
    reference = {"secretKeyRef": {"name": "tokens", "key": "orders"}}
    as_in_a_pod = {"valueFrom": reference}
    own = {"MQ_HEARTBEAT": 30, "TOKEN": reference, "COPIED": as_in_a_pod}
    env = container(pod(render({"consumer": {"env": own}}), "consumer"), "consumer")["env"]
    assert {"name": "MQ_HEARTBEAT", "value": "30"} in env
    assert {"name": "TOKEN", "valueFrom": reference} in env
    assert {"name": "COPIED", "valueFrom": reference} in env


@pytest.mark.parametrize(
    ("image", "expected"),
    [
        ({"repository": "mine", "tag": "1"}, "mine:1"),
        ({"registry": "ghcr.io", "repository": "me/mine", "tag": "1"}, "ghcr.io/me/mine:1"),
        (
            {"repository": "mine", "tag": "1", "digest": f"sha256:{'0' * 64}"},
            f"mine:1@sha256:{'0' * 64}",
        ),
    ],
)
def test_image_reference_joins_registry_repository_tag_and_digest(
    render: Render, image: dict[str, str], expected: str
) -> None:
    release = render({"workerDefaults": {"image": image}})
    assert container(pod(release, "producer"), "producer")["image"] == expected


def test_helm_test_uses_its_own_queue(release: Release) -> None:
    test = helm_test_pod(release).body["spec"]
    publish, consume = container(test, "publish"), container(test, "consume")
    assert (publish["command"], consume["command"]) == (
        ["workers", "produce"],
        ["workers", "run"],
    )
    assert publish["env"] == consume["env"]
    env = {variable["name"]: variable.get("value") for variable in publish["env"]}
    assert env["MQ_COUNT"] == "1"
    assert env["MQ_CH"] == ""  # An MQ_CH in a user's Secret would contradict MQ_QUEUE.
    assert env["MQ_QUEUE"] != settings(release, "consumer")["MQ_QUEUE"]
    topology = release.get("ConfigMap", "reconciler-state").body["data"]["desired.json"]
    assert f'"{env["MQ_QUEUE"]}"' in topology


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_helm_test_needs_only_one_of_the_workers(render: Render, worker: str) -> None:
    release = render({worker: {"enabled": False}})
    assert helm_test_pod(release).is_hook
    names = {manifest.name for manifest in release.manifests}
    volumes = helm_test_pod(release).body["spec"]["volumes"]
    (login,) = (volume for volume in volumes if volume["name"] == "login")
    assert {source["secret"]["name"] for source in login["projected"]["sources"]} <= names


def test_disabled_tests_leave_no_pod_queue_or_note(render: Render) -> None:
    release = render({"tests": {"enabled": False}})
    assert release.of_kind("Pod") == []
    assert "helm-test" not in str(release)
    assert "helm test" not in release.notes


def test_worker_connects_to_the_vhost_of_its_queue(render: Render) -> None:
    """The worker's permissions and KEDA's trigger use the queue's virtual host too."""
    release = render(
        {
            "vhosts": ["shop/eu"],
            "queues": {"orders": {"vhost": "shop/eu"}},
            "consumer": {"queues": ["orders"], "autoscaling": {"type": "keda"}},
            "workers": {"mails": {"role": "producer", "queue": "mails", "vhost": "shop/eu"}},
        }
    )
    for name, path in (("consumer", "/shop%2Feu"), ("mails", "/shop%2Feu"), ("producer", "")):
        url = release.get("Secret", name).body["stringData"]["MQ_URL"]
        assert url.endswith(f":5672{path}")
    queues = {each["name"]: each["vhost"] for each in desired(release)["queues"]}
    assert (queues["orders"], queues["mails"], queues["test"]) == ("shop/eu", "shop/eu", "/")
    (worker,) = (user for user in desired(release)["users"] if user["role"] == "worker")
    assert worker["permissions"].keys() == {"/", "shop/eu"}
    scaled = release.get("ScaledObject", "consumer").body["spec"]["triggers"][0]["metadata"]
    assert scaled["vhostName"] == "shop/eu"


def test_helm_test_queue_follows_the_workers_vhost(render: Render) -> None:
    there = {"vhost": "shop"}
    release = render({"vhosts": ["shop"], "producer": there, "consumer": there})
    text = release.get("ConfigMap", "reconciler-state").body["data"]["desired.json"]
    assert {each["vhost"] for each in json.loads(text)["queues"]} == {"shop"}


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        ({"consumer": {"vhost": "shop"}}, "consumer.vhost is shop, which is not in vhosts"),
        (
            {"vhosts": ["shop"], "consumer": {"vhost": "shop"}},
            "consumer.vhost is shop, but its queue test is in the virtual host /",
        ),
        (
            {
                "broker": {"enabled": False},
                "externalBroker": {"existingSecret": "theirs"},
                "consumer": {"vhost": "shop"},
            },
            "the URL comes from externalBroker.existingSecret",
        ),
    ],
    ids=str,
)
def test_vhost_without_the_workers_queue_is_refused(
    render: Render, values: dict[str, Any], refusal: str
) -> None:
    (error,) = refusals(render, values)
    assert refusal in error
