"""What the documentation of Istio and Linkerd asks for under strict mTLS. No mesh runs here."""

import pytest

from chartproof import Release
from chartproof.kubernetes.pods import pods
from chartproof.paths import fields
from tests.chart.support.rendering import Render

ISTIO = "sidecar.istio.io/nativeSidecar"
LINKERD = "config.alpha.linkerd.io/proxy-enable-native-sidecar"


def annotations_by_pod(release: Release) -> dict[str, dict[str, str]]:
    """Return the annotations of each pod, by the name of the object that makes it."""
    return {
        pod.owner.name: fields(pod.owner.body, *pod.path, "metadata", "annotations")
        for pod in pods(release)
    }


def test_every_pod_asks_for_a_sidecar_that_starts_before_its_init_containers(
    render: Render,
) -> None:
    own = {"podAnnotations": {"team": "shop"}}
    release = render({"broker": own, "reconciler": own, "consumer": own})

    for name, given in annotations_by_pod(release).items():
        is_outside_the_mesh = given.get("linkerd.io/inject") == "disabled"
        assert is_outside_the_mesh or given[ISTIO] == given[LINKERD] == "true", name


def test_worker_can_do_without_the_native_sidecar(render: Render) -> None:
    release = render({"consumer": {"podAnnotations": {ISTIO: None}}})
    consumer = release.get("Deployment", "consumer").name
    assert ISTIO not in annotations_by_pod(release)[consumer]


@pytest.mark.parametrize(
    ("tls", "management"),
    [
        ({}, {15672}),
        ({"enabled": True}, {15671}),
        ({"enabled": True, "plainListeners": True}, {15671, 15672}),
    ],
)
def test_headless_service_lists_the_open_management_ports(
    render: Render, tls: dict[str, bool], management: set[int]
) -> None:
    service = render({"broker": {"tls": tls}}).get("Service", "broker-nodes")
    assert {port["port"] for port in service.body["spec"]["ports"]} == {4369, 25672, *management}
