"""Each risky value gets exactly one warning in NOTES.txt, and safe values get none."""

from __future__ import annotations

import json
import re

import pytest

from chartproof import Chart, Release, RenderOptions, load_values
from tests.chart.support.rendering import Render

IMAGE = "workerDefaults.image.registry=registry.example.com"
SAFE = ("broker.replicas=3", IMAGE)
"""Values that cause no warning."""
OVERRIDING = ("policies.all.priority=1", "policies.all.definition.dead-letter-exchange=test.dead")
EXPOSED = "broker.service.type=LoadBalancer,broker.tls.enabled=true,broker.tls.plainListeners=true"
MQTT = ("broker.extraPorts[0].name=mqtt", "broker.extraPorts[0].port=8883")


def warnings(release: Release) -> list[str]:
    """Return the text of each warning in the notes."""
    return re.findall(r"^WARNING: (.+)$", release.notes, re.MULTILINE)


def test_safe_values_get_no_warning(render_with: Render) -> None:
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
            ["broker.service.type=NodePort"],
            "broker.service.type is NodePort without broker.tls.enabled",
        ),
        (
            ["broker.tls.enabled=true", *MQTT],
            "broker.extraPorts has mqtt, but broker.tls only covers AMQP, management and metrics",
        ),
        ([EXPOSED], "it exposes amqp, management, metrics unencrypted"),
        (["users.app.password=a"], "users.app has no permissions, tags or workers"),
        (["queues.tset.prefetch=4"], "queues.tset.prefetch has no effect"),
        (["queueDefaults.deadLetter.enabled=false"], "queueDefaults.deadLetter.enabled is false"),
        (
            ["consumer.queues={orders}", "queues.orders.type=classic"],
            "consumer consumes from orders, and queues.orders.type is classic",
        ),
        (
            [
                "policies.all.pattern=.*",
                "policies.all.priority=1",
                "policies.all.definition.message-ttl=9",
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
                "policies.all.priority=1,policies.all.definition.message-ttl=9",
            ],
            "policies.all overrides the chart's policy for the queue rest",
        ),
        (
            [*OVERRIDING, "policies.all.pattern=^test$,queues.test.consumerTimeoutSeconds=3600"],
            "for the queue test and has no consumer-timeout",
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
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_each_risky_value_gets_exactly_one_warning(
    render_with: Render, sets: list[str], warned: str
) -> None:
    (warning,) = warnings(render_with(*SAFE, *sets))
    assert warned in warning


@pytest.mark.parametrize(
    "narrower",
    ["policies.all.priority=0", "policies.all.pattern=^mails", "policies.all.vhost=a,vhosts={a}"],
)
def test_policy_that_does_not_apply_to_a_workers_queue_gets_no_warning(
    render_with: Render, narrower: str
) -> None:
    policy = ("policies.all.pattern=.*", "policies.all.priority=1")
    limits = "policies.all.definition.max-length=9"
    assert warnings(render_with(*SAFE, *policy, limits, narrower)) == []


def test_extra_port_with_a_tls_listener_gets_no_warning(render_with: Render) -> None:
    encrypted = "broker.extraConfig=mqtt.listeners.ssl.default = 8883"
    assert warnings(render_with(*SAFE, "broker.tls.enabled=true", *MQTT, encrypted)) == []


@pytest.mark.parametrize(
    ("more", "username"),
    [({}, "admin, unless the Secret mine has another username"), ({"username": "b3Bz"}, "ops")],
)
def test_notes_name_the_administrator_of_an_existing_secret(
    render: Render, more: dict[str, str], username: str
) -> None:
    data = dict.fromkeys(("password", "worker-password", "erlang-cookie"), "eA==") | more
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}, "data": data}
    options = RenderOptions(objects=(json.dumps(secret),))

    release = render({"broker": {"auth": {"existingSecret": "mine"}}}, options)

    assert f"log in as {username}." in release.notes


@pytest.mark.parametrize(
    ("profile", "warned"),
    [
        ("ha", []),
        ("external-broker", []),
        ("dev", ["broker.replicas is 1"]),
        ("broker-only", ["broker.replicas is 1"]),
    ],
)
def test_only_a_profile_with_one_broker_gets_a_warning(
    render: Render, chart: Chart, profile: str, warned: list[str]
) -> None:
    values = load_values(files=[chart.path / "profiles" / f"{profile}.yaml"], sets=[IMAGE])
    release = render(values)
    assert [each.partition(":")[0] for each in warnings(release)] == warned


def test_a_consumers_classic_queue_without_dead_lettering_is_warned_of(
    render_with: Render,
) -> None:
    classic = "queues.orders.type=classic,queues.orders.deadLetter.enabled=false"
    crashes, drops = warnings(render_with(*SAFE, "consumer.queues={orders}", classic))
    assert "a message that crashes the worker is redelivered forever" in crashes
    assert "queues.orders.deadLetter.enabled is false" in drops


def test_load_balancer_with_only_tls_ports_gets_no_warning_about_plain_listeners(
    render_with: Render,
) -> None:
    assert warnings(render_with(*SAFE, EXPOSED, "broker.service.ports={amqps}")) == []


@pytest.mark.parametrize(
    "access", ["users.app.tags={monitoring}", "users.app.permissions./.read=a", "consumer.user=app"]
)
def test_user_with_some_access_gets_no_warning_and_the_notes_name_its_secret(
    render_with: Render, access: str
) -> None:
    release = render_with(*SAFE, "users.app.password=a", access)
    secret = release.get("Secret", "broker-user-app")

    assert warnings(release) == []
    assert f" {secret.name} " in release.notes
    assert f"amqp://{secret.body['stringData']['host']}:5672" in release.notes
