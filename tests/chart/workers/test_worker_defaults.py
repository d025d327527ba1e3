"""How a worker's own values combine with workerDefaults."""

from typing import Any

import pytest

from chartproof import Release, ValuesError
from tests.chart.support.pods import container
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod, settings

MAILS = {"workers": {"mails": {"role": "consumer"}}}
DIGEST = f"sha256:{'0' * 64}"

each_worker = pytest.mark.parametrize("worker", ["producer", "consumer", "mails"])


def layered(worker: str, defaults: dict[str, Any], own: dict[str, Any]) -> dict[str, Any]:
    """Return values with three workers, in which `worker` has the values `own`."""
    if worker == "mails":
        return {"workerDefaults": defaults, "workers": {"mails": {"role": "consumer", **own}}}
    return {"workerDefaults": defaults, worker: own, **MAILS}


def main_container(release: Release, worker: str) -> dict[str, Any]:
    return container(pod(release, worker), worker)


def replicas(release: Release, worker: str) -> int:
    return int(release.get("Deployment", worker).body["spec"]["replicas"])


@each_worker
def test_defaults_reach_every_worker(render: Render, worker: str) -> None:
    resources = {"requests": {"cpu": "1", "memory": "1Gi"}, "limits": {"memory": "2Gi"}}
    defaults = {"replicas": 4, "resources": resources, "nodeSelector": {"disk": "ssd"}}
    release = render(layered(worker, defaults, {}))

    assert replicas(release, worker) == 4
    assert main_container(release, worker)["resources"] == resources
    assert pod(release, worker)["nodeSelector"] == {"disk": "ssd"}


def test_defaults_can_disable_every_worker_but_one(render_with: Render) -> None:
    release = render_with("workerDefaults.enabled=false", "consumer.enabled=true")
    assert {each.short_name for each in release.of_kind("Deployment")} == {"consumer", "reconciler"}


@each_worker
def test_own_value_beats_the_default_for_that_worker_only(render: Render, worker: str) -> None:
    own = {"replicas": 0, "logLevel": "debug", "resources": {"limits": {"memory": "1Gi"}}}
    release = render(layered(worker, {"replicas": 4}, own))

    assert (replicas(release, worker), settings(release, worker)["MQ_LOG_LEVEL"]) == (0, "debug")
    assert main_container(release, worker)["resources"] == {
        "requests": {"cpu": "50m", "memory": "1Gi"},
        "limits": {"memory": "1Gi"},
    }
    for other in {"producer", "consumer", "mails"} - {worker}:
        assert (replicas(release, other), settings(release, other)["MQ_LOG_LEVEL"]) == (4, "info")


def test_extra_worker_inherits_nothing_from_consumer(render: Render) -> None:
    consumer = {"enabled": False, "replicas": 3, "prefetch": 7, "env": {"TOKEN": "a"}}
    changed = render(MAILS | {"consumer": consumer})
    assert changed.get("Deployment", "mails").body == render(MAILS).get("Deployment", "mails").body


@pytest.mark.parametrize(
    ("role", "key", "built_in"),
    [
        ("consumer", "handler", "sample_workers.consumer:handle"),
        ("producer", "source", "sample_workers.producer:greetings"),
    ],
)
def test_extra_worker_that_would_fall_back_to_built_in_code_is_refused(
    render_with: Render, role: str, key: str, built_in: str
) -> None:
    sets = (f"{role}.{key}=shop:work", f"workers.more.role={role}")
    (error,) = refusals(render_with, *sets)
    assert error.endswith(f"set workers.more.{key} or workerDefaults.{key}")

    assert render_with(*sets, f"workers.more.{key}={built_in}").manifests
    assert render_with(*sets, f"workerDefaults.{key}=shop:other").manifests


@pytest.mark.parametrize(
    ("role", "key", "value"), [("consumer", "queues", "{orders}"), ("producer", "queue", "orders")]
)
def test_extra_worker_that_would_fall_back_to_the_queue_test_is_refused(
    render_with: Render, role: str, key: str, value: str
) -> None:
    sets = (f"{role}.{key}={value}", f"workers.more.role={role}")
    (error,) = refusals(render_with, *sets)
    assert error.endswith(f"set workers.more.{key} or workerDefaults.{key}")

    assert render_with(*sets, f"workers.more.{key}={value}").manifests
    assert render_with(*sets, f"workerDefaults.{key}={value}").manifests


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_null_resources_that_helm_would_ignore_are_refused(
    render_with: Render, worker: str
) -> None:
    with pytest.raises(ValuesError, match="resources"):
        render_with(f"{worker}.resources=null")


@each_worker
def test_own_env_from_follows_the_shared_one(render: Render, worker: str) -> None:
    shared, own = {"secretRef": {"name": "shop"}}, {"secretRef": {"name": "own"}}
    release = render(layered(worker, {"envFrom": [shared]}, {"envFrom": [own]}))
    assert main_container(release, worker)["envFrom"][1:] == [shared, own]


@each_worker
def test_own_repository_inherits_nothing_from_the_shared_image(render: Render, worker: str) -> None:
    shared = {"registry": "ghcr.io", "repository": "shop", "digest": DIGEST, "pullPolicy": "Never"}
    own = {"repository": "mine", "tag": "7"}
    release = render(layered(worker, {"image": shared}, {"image": own}))

    main = main_container(release, worker)
    assert (main["image"], main["imagePullPolicy"]) == ("mine:7", "IfNotPresent")


@each_worker
def test_null_removes_an_inherited_key(render: Render, worker: str) -> None:
    own = {
        "env": {"INHERITED": None},
        "livenessProbe": None,
        "resources": {"limits": None, "requests": {"cpu": None}},
        "podSecurityContext": {"runAsUser": None, "runAsGroup": None},
    }
    release = render(layered(worker, {"env": {"INHERITED": "a"}}, own))

    main = main_container(release, worker)
    assert "INHERITED" not in str(main)
    assert "livenessProbe" not in main
    assert main["resources"] == {"requests": {"memory": "64Mi"}}
    assert pod(release, worker)["securityContext"].keys() == {"runAsNonRoot", "seccompProfile"}


@pytest.mark.parametrize(
    ("shared", "own"),
    [
        ("strategy.rollingUpdate.maxSurge=1", "strategy.type=Recreate"),
        ("livenessProbe.httpGet.port=80", "livenessProbe.exec.command={ls}"),
        ("env.A.secretKeyRef.name=a", "env.A.configMapKeyRef.name=a"),
        ("env.A.valueFrom.secretKeyRef.name=a", "env.A.secretKeyRef.name=b"),
        ("existingSecret=login", "user=app"),
        ("user=app", "existingSecret=login"),
    ],
)
def test_own_choice_replaces_the_shared_alternative(
    render_with: Render, shared: str, own: str
) -> None:
    sets = ("users.app.password=a", f"consumer.{own}")
    inheriting = render_with(*sets, f"workerDefaults.{shared}").get("Deployment", "consumer")
    assert inheriting.body == render_with(*sets).get("Deployment", "consumer").body


def test_job_ignores_the_shared_autoscaler_and_budget(render: Render) -> None:
    defaults = {
        "autoscaling": {"type": "hpa"},
        "podDisruptionBudget": {"enabled": True},
    }
    release = render(layered("producer", defaults, {"kind": "CronJob", "source": "shop:read"}))

    scalers = release.of_kind("HorizontalPodAutoscaler", "PodDisruptionBudget")
    assert {each.short_name for each in scalers} == {"consumer", "mails"}


def test_default_for_one_role_leaves_the_other_alone(render_with: Render) -> None:
    for role, default in (("consumer", "rate=5"), ("producer", "concurrency=8")):
        changed = render_with(f"workerDefaults.{default}").get("Deployment", role)
        assert changed.body == render_with().get("Deployment", role).body


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("producer.prefetch=5", "producer.prefetch is set, but only a consumer"),
        ("workers.mails.kind=CronJob", "workers.mails.kind is set, but only a producer"),
        ("consumer.code.files.a=b", "move it to workerDefaults.code"),
        ("workerDefaults.autoscaling.type=keda", "set producer.autoscaling.type to hpa or none"),
    ],
)
def test_key_on_the_wrong_worker_is_refused(
    render_with: Render, expression: str, expected: str
) -> None:
    (error,) = refusals(render_with, "workers.mails.role=consumer", expression)
    assert expected in error


@pytest.mark.parametrize(
    "expression",
    [
        "workers.mails.replicas=2",
        "workers.mails.role=publisher",
        "workers.mails.role=consumer,workers.mails.tpyo=1",
        "workers.mails.role=consumer,workers.mails.autoscaling.type=vpa",
        "workers.mails.role=consumer,workers.mails.concurrency=-1",
    ],
)
def test_invalid_extra_worker_fails_with_its_path(render_with: Render, expression: str) -> None:
    with pytest.raises(ValuesError, match=r"workers\.mails"):
        render_with(expression)


def test_main_workers_inherit_the_shared_secret(render_with: Render) -> None:
    inheriting = render_with("workerDefaults.existingSecret=login")
    own = render_with("consumer.existingSecret=login", "producer.existingSecret=login")
    for worker in ("producer", "consumer"):
        assert inheriting.get("Deployment", worker).body == own.get("Deployment", worker).body
