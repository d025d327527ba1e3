"""An error's advice is safe to follow, or it says what following it costs."""

from __future__ import annotations

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

TLS = "broker.tls.enabled=true"
ISSUER = "broker.tls.source=certManager,broker.tls.certManager.issuerRef.name=ca"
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
    ],
    ids=lambda value: value[-1] if isinstance(value, list) else "",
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
