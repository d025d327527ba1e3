"""Autoscalers, KEDA's login, and disruption budgets."""

import json
from base64 import b64encode
from typing import Any

import pytest

from chartproof import Release, RenderOptions, load_values
from tests.chart.support.credentials import secret
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import mounted

KEDA = {"consumer": {"autoscaling": {"type": "keda", "minReplicas": 0}}}


def spec(release: Release, kind: str, name: str) -> dict[str, Any]:
    """Return the spec of an object."""
    found: dict[str, Any] = release.get(kind, name).body["spec"]
    return found


@pytest.mark.parametrize("scaler", ["hpa", "keda"])
def test_autoscaled_deployment_omits_replicas(render: Render, scaler: str) -> None:
    release = render({"consumer": {"autoscaling": {"type": scaler}, "replicas": 5}})
    assert "replicas" not in spec(release, "Deployment", "consumer")
    assert spec(release, "Deployment", "producer")["replicas"] == 1


def test_large_numbers_are_not_printed_with_an_exponent(render: Render) -> None:
    keda = {"pollingInterval": 1000000, "cooldownPeriod": 2000000}
    scaled, alone = {"type": "keda", "maxReplicas": 3000000, "keda": keda}, {"type": "none"}
    release = render(
        {
            "consumer": {"autoscaling": scaled},
            "producer": {"autoscaling": {"type": "hpa", "maxReplicas": 4000000}},
            "workers": {"mails": {"role": "consumer", "replicas": 5000000, "autoscaling": alone}},
        }
    )
    text = str(release)
    for whole in ("1000000", "2000000", "3000000", "4000000", "5000000"):
        assert f": {whole}\n" in text


def test_defaults_create_no_autoscaler_and_no_keda_user(release: Release) -> None:
    kinds = {manifest.kind for manifest in release.manifests}
    assert not kinds & {"HorizontalPodAutoscaler", "ScaledObject", "TriggerAuthentication"}
    assert "scaler" not in str(release.get("Secret", "broker").body)


def test_hpa_scales_on_cpu_or_custom_metrics(render: Render) -> None:
    own = [{"type": "Pods", "pods": {"metric": {"name": "m"}}}]
    hpa = {"type": "hpa", "minReplicas": 2, "maxReplicas": 4, "behavior": {"scaleUp": {}}}
    release = render(
        {
            "producer": {"autoscaling": hpa},
            "consumer": {"autoscaling": {**hpa, "hpa": {"metrics": own}}},
        }
    )
    by_cpu = spec(release, "HorizontalPodAutoscaler", "producer")
    assert by_cpu["scaleTargetRef"]["name"] == release.get("Deployment", "producer").name
    assert (by_cpu["minReplicas"], by_cpu["maxReplicas"]) == (2, 4)
    assert by_cpu["behavior"] == {"scaleUp": {}}
    (metric,) = by_cpu["metrics"]
    assert metric["resource"]["target"]["averageUtilization"] == 80
    assert spec(release, "HorizontalPodAutoscaler", "consumer")["metrics"] == own


def test_keda_polls_the_management_api_for_the_workers_queue(render: Render) -> None:
    release = render(
        {"workers": {"mails": {"role": "consumer", "queues": ["mails"], **KEDA["consumer"]}}}
    )
    scaled = spec(release, "ScaledObject", "mails")
    assert scaled["scaleTargetRef"] == {"name": release.get("Deployment", "mails").name}
    assert (scaled["minReplicaCount"], scaled["maxReplicaCount"]) == (0, 10)
    (trigger,) = scaled["triggers"]
    broker = release.get("Service", "broker")
    assert trigger["metadata"] == {
        "protocol": "http",
        "host": f"http://{broker.name}.default.svc.cluster.local:15672/",
        "vhostName": "/",
        "queueName": "mails",
        "mode": "QueueLength",
        "value": "100",
        "activationValue": "0",
    }
    authentication = release.get("TriggerAuthentication", "scaler")
    assert trigger["authenticationRef"] == {"name": authentication.name}


def test_keda_gets_its_own_user_in_the_brokers_secret(render: Render) -> None:
    release = render(KEDA)
    held = secret(release, "broker")
    parameters = {
        each["parameter"]: held[each["key"]]
        for each in spec(release, "TriggerAuthentication", "scaler")["secretTargetRef"]
    }
    assert parameters == {"username": "scaler", "password": held["scaler-password"]}
    assert held["scaler-password"] not in (held["password"], held["worker-password"])


def test_enabling_keda_later_keeps_the_other_passwords(render: Render) -> None:
    present = {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "release-name-rabbitmq-workers-broker", "namespace": "default"},
        "data": {
            key: b64encode(f"present {key}".encode()).decode()
            for key in ("password", "worker-password", "erlang-cookie")
        },
    }
    options = RenderOptions(is_upgrade=True, objects=(json.dumps(present),))
    held = secret(render(KEDA, options), "broker")
    for key in ("password", "worker-password", "erlang-cookie"):
        assert held[key] == f"present {key}"
    assert len(held["scaler-password"]) >= 32


def test_keda_login_can_come_from_an_existing_secret(render: Render) -> None:
    keys = {"scalerPassword": "keda-word"}
    auth = {"existingSecret": "mine", "secretKeys": keys}
    release = render({**KEDA, "broker": {"auth": auth}})
    references = spec(release, "TriggerAuthentication", "scaler")["secretTargetRef"]
    assert [(each["name"], each["key"]) for each in references] == [
        ("mine", "scaler-username"),
        ("mine", "keda-word"),
    ]
    assert mounted(release, {"mine": {"keda-word": "pw"}})["users/scaler/password"] == "pw"
    assert "keda-word" not in str(render({"broker": {"auth": auth}}))


def test_keda_polls_an_external_broker_with_the_given_authentication(render: Render) -> None:
    keda = {"authentication": "theirs", "managementUrl": "https://rabbit.example.com:15671/orders"}
    release = render(
        {
            "broker": {"enabled": False},
            "externalBroker": {"url": "amqps://u:p@rabbit.example.com/orders"},
            "consumer": {"autoscaling": {"type": "keda", "keda": keda}},
        }
    )
    (trigger,) = spec(release, "ScaledObject", "consumer")["triggers"]
    assert trigger["authenticationRef"] == {"name": "theirs"}
    assert trigger["metadata"]["host"] == keda["managementUrl"]
    assert "vhostName" not in trigger["metadata"]
    assert release.of_kind("TriggerAuthentication") == []


@pytest.mark.parametrize(
    ("budget", "expected"),
    [
        ({}, {"maxUnavailable": 1}),
        ({"maxUnavailable": "25%"}, {"maxUnavailable": "25%"}),
        ({"minAvailable": 2}, {"minAvailable": 2}),
        ({"minAvailable": "50%"}, {"minAvailable": "50%"}),
    ],
)
def test_disruption_budget_sets_min_available_or_max_unavailable(
    render: Render, budget: dict[str, object], expected: dict[str, object]
) -> None:
    values = {"replicas": 3, "podDisruptionBudget": {"enabled": True, **budget}}
    release = render({"consumer": values})
    found = spec(release, "PodDisruptionBudget", "consumer")
    assert found.pop("selector") == spec(release, "Deployment", "consumer")["selector"]
    assert found == expected | {"unhealthyPodEvictionPolicy": "AlwaysAllow"}
    assert len(release.of_kind("PodDisruptionBudget")) == 1


def with_budget(budget: dict[str, object], pods: str) -> dict[str, Any]:
    """Return values with a budget in workerDefaults. `pods` has the consumer's `--set` values."""
    defaults = {"podDisruptionBudget": {"enabled": True, **budget}}
    consumer = load_values(sets=[pods])
    return {"workerDefaults": defaults, "producer": {"enabled": False}, "consumer": consumer}


@pytest.mark.parametrize(
    ("available", "pods", "key", "enough"),
    [
        ("50%", "replicas=1", "replicas", 2),
        ("67%", "replicas=3", "replicas", 4),
        ("80%", "replicas=4", "replicas", 5),
        ("2", "replicas=2", "replicas", 3),
        (1, "autoscaling.type=hpa,replicas=3", "autoscaling.minReplicas", 2),
        (1, "autoscaling.type=keda,autoscaling.minReplicas=0", "autoscaling.minReplicas", 2),
        ("10%", "autoscaling.type=keda,autoscaling.minReplicas=0", "autoscaling.minReplicas", 2),
        (3, "autoscaling.type=keda,autoscaling.minReplicas=2", "autoscaling.minReplicas", 4),
    ],
)
def test_budget_that_can_block_a_drain_is_refused_with_two_cures_that_work(
    render: Render, available: object, pods: str, key: str, enough: int
) -> None:
    budget = {"minAvailable": available}

    (refusal,) = refusals(render, with_budget(budget, pods))

    assert refusal.startswith(f"consumer.podDisruptionBudget.minAvailable is {available}, with")
    assert f"raise consumer.{key} to {enough}" in refusal
    assert render(with_budget(budget, f"{pods},{key}={enough}")).manifests

    assert 'set consumer.podDisruptionBudget.minAvailable to ""' in refusal
    cleared = render(with_budget(budget, f"{pods},podDisruptionBudget.minAvailable="))
    assert spec(cleared, "PodDisruptionBudget", "consumer")["maxUnavailable"] == 1


@pytest.mark.parametrize(
    ("budget", "pods"),
    [
        ({"minAvailable": "66%"}, "replicas=3"),
        ({"minAvailable": "50%"}, "replicas=0"),
        ({"minAvailable": "0%"}, "replicas=1"),
        ({"minAvailable": 0}, "autoscaling.type=keda,autoscaling.minReplicas=0"),
        ({"minAvailable": 1}, "autoscaling.type=hpa,autoscaling.minReplicas=2,replicas=1"),
        ({}, "autoscaling.type=keda,autoscaling.minReplicas=0"),
        # Kubernetes rounds this percentage up too, so one pod may go.
        ({"maxUnavailable": "10%"}, "replicas=1"),
    ],
    ids=str,
)
def test_budget_that_always_lets_one_pod_go_is_accepted(
    render: Render, budget: dict[str, object], pods: str
) -> None:
    assert render(with_budget(budget, pods)).of_kind("PodDisruptionBudget")
