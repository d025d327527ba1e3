"""An error's advice is safe to follow, or it says what following it costs."""

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

TLS = "broker.tls.enabled=true"
ISSUER = "broker.tls.source=certManager,broker.tls.certManager.issuerRef.name=ca"
OWN_CERTIFICATE = "broker.tls.source=existingSecret,broker.tls.existingSecret=mine"
EXPOSED = "broker.service.type=LoadBalancer"
BACKUP = "broker.persistence.restoreFrom[0].kind=a,broker.persistence.restoreFrom[0].name=b"


@pytest.mark.parametrize(
    ("sets", "advice"),
    [
        (
            [TLS, ISSUER, "broker.tls.existingSecret=mine"],
            "To keep the source certManager, remove broker.tls.existingSecret",
        ),
        (
            [BACKUP, "broker.persistence.existingClaim=mine"],
            "To keep the messages on mine, remove restoreFrom",
        ),
        (
            ["broker.auth.existingSecret=mine", "broker.auth.erlangCookie=secret"],
            "Put the value into the Secret mine",
        ),
        (
            ["broker.persistence.existingClaim=mine", "broker.replicas=3"],
            "To start without them, remove existingClaim",
        ),
        (["broker.auth.username=guest"], "which lets guest log in from anywhere"),
        (["externalBroker.existingSecret=theirs"], "That removes any brokers of this release"),
        ([EXPOSED, "broker.service.ports={amqps}"], "set broker.tls.enabled to true"),
        (
            [EXPOSED, "broker.service.ports={amqp}", "broker.service.nodePorts.management=30001"],
            "Remove the node port, unless you want to expose management",
        ),
        ([TLS, OWN_CERTIFICATE, "broker.tls.secretKeys.ca="], "between brokers unencrypted"),
        ([TLS, "broker.extraConfig=ssl_options.verify = verify_none"], "Remove the line"),
        (["broker.extraConfig=listeners.tcp = none"], "broker.tls.enabled closes"),
        (["broker.env.RABBITMQ_DEFAULT_PASS=a"], "broker.auth.existingSecret"),
        (["broker.extraConfig=default_vhost = shop"], "workerDefaults.vhost"),
        (["networkPolicy.enabled=true"], "opens that port to every address"),
        (
            [EXPOSED, "networkPolicy.enabled=true,workerDefaults.image.registry=example.com"],
            "set broker.service.externalTrafficPolicy to Local",
        ),
        (["queues.test.deadLetter.exchange=dlx"], "bind a queue to it"),
        (["queues.test.overflow=reject-publish-dlx"], "oldest ones to the dead-letter queue"),
        (["producer.autoscaling.type=hpa,producer.autoscaling.minReplicas=0"], "Only a consumer"),
        (
            ["producer.kind=CronJob,producer.source=a:b", "producer.autoscaling.type=hpa"],
            "Set producer.autoscaling.type to none",
        ),
    ],
    ids=lambda value: value[-1] if isinstance(value, list) else "advice",
)
def test_error_says_what_its_advice_keeps_or_costs(
    render_with: Render, sets: list[str], advice: str
) -> None:
    (refusal,) = refusals(render_with, *sets)
    assert advice in refusal


@pytest.mark.parametrize("component", ["broker", "consumer"])
def test_host_network_is_refused_until_its_pods_can_resolve_the_brokers(
    render_with: Render, component: str
) -> None:
    host_network = f"{component}.extraPodSpec.hostNetwork=true"

    (refusal,) = refusals(render_with, host_network)

    assert f"Set {component}.dnsPolicy to ClusterFirstWithHostNet" in refusal
    assert render_with(host_network, f"{component}.dnsPolicy=ClusterFirstWithHostNet").manifests


def test_host_network_needs_no_dns_policy_with_an_external_broker(render_with: Render) -> None:
    external = ("broker.enabled=false", "externalBroker.url=amqp://u:p@mq.example.com/")
    assert render_with(*external, "consumer.extraPodSpec.hostNetwork=true").manifests


def test_every_fixed_port_in_extra_config_is_reported_at_once(render: Render) -> None:
    keys = ["listeners.tcp.default", "management.tcp.port", "management.ssl.port"]
    lines = "\n".join(f"{key} = 1234" for key in keys)

    errors = refusals(render, {"broker": {"extraConfig": lines}})

    assert [error.partition(",")[0] for error in errors] == [
        f"broker.extraConfig has {key}" for key in keys
    ]


def test_certificate_in_bitnamis_folder_is_refused_and_the_advised_file_is_accepted(
    render_with: Render,
) -> None:
    setting = "broker.extraConfig=web_mqtt.ssl.certfile = "

    (refusal,) = refusals(render_with, TLS, setting + "/opt/bitnami/rabbitmq/certs/server.pem")

    assert "tls.crt, tls.key and ca.crt in /run/secrets/rabbitmq-tls" in refusal
    assert render_with(TLS, setting + "/run/secrets/rabbitmq-tls/tls.crt").manifests


def test_mirroring_policy_is_refused_with_how_to_keep_queues_replicated(render: Render) -> None:
    policy = {"pattern": ".*", "definition": {"ha-mode": "all", "ha-sync-mode": "automatic"}}

    (refusal,) = refusals(render, {"policies": {"ha-all": policy}})

    assert refusal.startswith("policies.ha-all has ha-mode, ")
    assert "list them in queues" in refusal
