"""NOTES.txt warns of each risk that the values take, by the value's name, and of no other."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest

from chartproof import Chart, Release, load_values

IMAGE = "workerDefaults.image.registry=registry.example.com"
SAFE = ("broker.replicas=3", "broker.auth.existingSecret=mine", IMAGE)
"""Values that take no risk."""
EXTERNAL = "broker.enabled=false"
OVERRIDING = ("policies.all.priority=1", "policies.all.definition.dead-letter-exchange=test.dead")
MQTT = ("broker.extraPorts[0].name=mqtt", "broker.extraPorts[0].port=8883")


def warnings(release: Release) -> list[str]:
    """Return what each warning begins with."""
    return re.findall(r"^WARNING: (.+)$", release.notes, re.MULTILINE)


def test_values_that_take_no_risk_are_not_warned_of(render_with: Callable[..., Release]) -> None:
    notes = render_with(*SAFE).notes
    assert "WARNING" not in notes
    assert "NOTE" not in notes.replace("NOTES", "")


@pytest.mark.parametrize(
    ("sets", "warned"),
    [
        (["broker.persistence.enabled=false"], "broker.persistence.enabled is false"),
        (
            ["broker.persistence.retentionPolicy.whenDeleted=Delete"],
            "broker.persistence.retentionPolicy.whenDeleted is Delete",
        ),
        (["broker.replicas=1"], "broker.replicas is 1"),
        (
            ["broker.resources.limits.memory=null", "broker.memoryWatermark=512Mi"],
            "broker.resources.limits.memory is not set",
        ),
        (["broker.preflight.enabled=false"], "broker.preflight.enabled is false"),
        (["broker.upgradeGuard.enabled=false"], "broker.upgradeGuard.enabled is false"),
        (["broker.image.tag=nightly"], "upgrades are not guarded"),
        (
            [
                f"broker.persistence.restoreFrom[{n}].{key}=a{n}"
                for n in range(3)
                for key in ("kind", "name")
            ],
            "restoreFrom is set",
        ),
        (
            ["broker.podDisruptionBudget.enabled=false"],
            "broker.podDisruptionBudget.enabled is false",
        ),
        (["broker.podAntiAffinity.preset=none"], "broker.podAntiAffinity.preset is none"),
        (
            ["broker.service.type=NodePort"],
            "broker.service.type is NodePort without broker.tls.enabled",
        ),
        (
            ["broker.tls.enabled=true", "broker.tls.plainListeners=true"],
            "broker.tls.plainListeners is true",
        ),
        (
            ["broker.tls.enabled=true", *MQTT],
            "broker.extraPorts has mqtt, but broker.tls only covers AMQP, management and metrics",
        ),
        (
            ["broker.tls.enabled=true", "broker.service.type=LoadBalancer"],
            "broker.service.loadBalancerSourceRanges is empty",
        ),
        (["queues.tset.prefetch=4"], "queues.tset.prefetch has no effect"),
        (["queueDefaults.deadLetter.enabled=false"], "queueDefaults.deadLetter.enabled is false"),
        (
            ["queues.letters.deadLetter.enabled=false", "queues.orders.deadLetter.queue=letters"],
            "queues.letters receives the dead letters of orders and drops them",
        ),
        (
            [
                "exchanges.returns.type=fanout",
                "queues.letters.deliveryLimit=5,queues.letters.deadLetter.enabled=false",
                "queues.orders.deadLetter.exchange=returns",
                "queues.letters.bindings.returns={failed}",
            ],
            "queues.letters receives the dead letters of orders and drops them",
        ),
        (
            ["consumer.queues={orders}", "queues.orders.type=classic"],
            "consumer consumes from orders, and queues.orders.type is classic",
        ),
        (
            [
                "policies.all.pattern=.*",
                "policies.all.priority=1",
                "policies.all.definition.max-length=9",
            ],
            "policies.all overrides the chart's policy for the queue test",
        ),
        (
            [
                r"policies.most.pattern=^(?!amq\.).*",
                "policies.most.priority=1",
                "policies.most.definition.max-length=9",
            ],
            "policies.most overrides the chart's policy for the queue test",
        ),
        (
            [
                "queues.rest.type=classic,queues.rest.deadLetter.queue=test",
                "policies.all.pattern=.*,policies.all.applyTo=classic_queues",
                "policies.all.priority=1,policies.all.definition.max-length=9",
            ],
            "policies.all overrides the chart's policy for the queue rest",
        ),
        (
            [*OVERRIDING, "policies.all.pattern=^test$,queues.test.consumerTimeoutSeconds=3600"],
            "for the queue test and has no consumer-timeout",
        ),
        (
            [
                "broker.image.tag=4.2.10",
                "consumer.queues={orders}",
                "queues.orders.deadLetter.enabled=false",
            ],
            "queues.orders.deadLetter.enabled is false",
        ),
        (["ingress.enabled=true", "ingress.hosts={a.example.com}"], "ingress.tls is empty"),
        (
            ["httpRoute.enabled=true", "httpRoute.parentRefs[0].name=public"],
            "httpRoute.parentRefs has public without a sectionName",
        ),
        (
            ["workerDefaults.image.registry=", "workerDefaults.image.tag=v1"],
            "workerDefaults.image.registry is empty, so nodes cannot pull rabbitmq-workers:",
        ),
        (["broker.tls.existingSecret=mine"], "broker.tls.enabled is false"),
        (["broker.tls.source=certManager"], "broker.tls.enabled is false"),
        (
            ["consumer.queues={orders}", "queues.orders.deadLetter.enabled=false"],
            "queues.orders.deadLetter.enabled is false",
        ),
        (["audit=true"], "audit is true"),
        (["producer.resources.limits=null"], "producer.resources.limits.memory is not set"),
        (
            ["workers.mails.role=consumer", "workers.mails.resources.limits.memory=null"],
            "workers.mails.resources.limits.memory is not set",
        ),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_each_risk_is_warned_of_alone(
    render_with: Callable[..., Release], sets: list[str], warned: str
) -> None:
    (warning,) = warnings(render_with(*SAFE, *sets))
    assert warned in warning


@pytest.mark.parametrize(
    "letters",
    [
        "queues.letters.deadLetter.enabled=false,queues.letters.deliveryLimit=-1",
        "queues.letters.deadLetter.enabled=false,queues.letters.type=classic",
        "queues.letters.maxLength=9",
    ],
)
def test_where_dead_letters_are_kept_there_is_nothing_to_warn_of(
    render_with: Callable[..., Release], letters: str
) -> None:
    release = render_with(*SAFE, letters, "queues.orders.deadLetter.queue=letters")
    assert warnings(release) == []


@pytest.mark.parametrize(
    "narrower",
    ["policies.all.priority=0", "policies.all.pattern=^mails", "policies.all.vhost=a,vhosts={a}"],
)
def test_a_policy_that_does_not_count_for_a_workers_queue_is_no_risk(
    render_with: Callable[..., Release], narrower: str
) -> None:
    policy = ("policies.all.pattern=.*", "policies.all.priority=1")
    limits = "policies.all.definition.max-length=9"
    assert warnings(render_with(*SAFE, *policy, limits, narrower)) == []


def test_a_plugin_that_listens_by_tls_is_no_risk(render_with: Callable[..., Release]) -> None:
    encrypted = "broker.extraConfig=mqtt.listeners.ssl.default = 8883"
    assert warnings(render_with(*SAFE, "broker.tls.enabled=true", *MQTT, encrypted)) == []


def test_latest_is_warned_of_twice_since_nothing_guards_it(
    render_with: Callable[..., Release],
) -> None:
    found = warnings(render_with(*SAFE, "broker.image.tag=latest"))
    assert [each.partition(":")[0] for each in found] == [
        "broker.image.tag is latest",
        "broker.upgradeGuard.enabled is true, but upgrades are not guarded",
    ]


def test_passwords_in_the_values_are_named_and_not_shown(
    render_with: Callable[..., Release],
) -> None:
    sets = ("broker.auth.password=s3cret", "broker.auth.erlangCookie=S3CRET")
    release = render_with("broker.replicas=3", IMAGE, *sets)
    (warning,) = warnings(release)
    assert warning.startswith("broker.auth.password, broker.auth.erlangCookie are in the values")
    assert "s3cret" not in release.notes.lower()


@pytest.mark.parametrize(
    ("sets", "noted"),
    [
        ([], True),
        ([*SAFE, "users.shop.username=shop"], True),
        ([*SAFE, "users.shop.existingSecret=shop"], False),
        ([*SAFE, "broker.tls.enabled=true"], True),
        (
            [
                *SAFE,
                "broker.tls.enabled=true,broker.tls.source=existingSecret",
                "broker.tls.existingSecret=mine",
            ],
            False,
        ),
        (["broker.auth.password=a", "broker.auth.workerPassword=b"], True),
        (
            [
                "broker.auth.password=a",
                "broker.auth.workerPassword=b",
                "broker.auth.erlangCookie=c",
            ],
            False,
        ),
        ([EXTERNAL, "externalBroker.existingSecret=mine"], False),
    ],
    ids=str,
)
def test_made_up_passwords_are_noted_for_tools_that_only_render(
    render_with: Callable[..., Release], sets: list[str], noted: bool
) -> None:
    assert ("Argo CD" in render_with(*sets).notes) is noted


def test_an_external_broker_in_the_clear_is_warned_of(
    render_with: Callable[..., Release],
) -> None:
    (warning,) = warnings(render_with(EXTERNAL, IMAGE, "externalBroker.url=amqp://u:p@h/"))
    assert warning.startswith("externalBroker.url is amqp://")
    assert warnings(render_with(EXTERNAL, IMAGE, "externalBroker.url=amqps://u:p@h/")) == []


@pytest.mark.parametrize(
    ("profile", "warned"),
    [("ha", []), ("external-broker", []), ("dev", ["broker.replicas is 1"])],
)
def test_a_profile_takes_no_risk_but_the_one_it_is_for(
    render: Callable[..., Release], chart: Chart, profile: str, warned: list[str]
) -> None:
    values = load_values(files=[chart.path / "profiles" / f"{profile}.yaml"], sets=[IMAGE])
    release = render(values)
    assert [each.partition(":")[0] for each in warnings(release)] == warned


def test_a_consumers_classic_queue_without_dead_lettering_is_warned_of(
    render_with: Callable[..., Release],
) -> None:
    classic = "queues.orders.type=classic,queues.orders.deadLetter.enabled=false"
    crashes, drops = warnings(render_with(*SAFE, "consumer.queues={orders}", classic))
    assert "a message that crashes the worker is redelivered forever" in crashes
    assert "queues.orders.deadLetter.enabled is false" in drops
