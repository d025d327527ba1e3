"""What the chart renders and refuses for a release that declares queues on a shared broker."""

import base64
import json
from typing import Any

import pytest

from chartproof import RenderOptions
from chartproof.chart.values import merge
from tests.chart.support.pods import pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import described

Values = dict[str, Any]

SHARED: Values = {
    "broker": {"enabled": False},
    "externalBroker": {"existingSecret": "workers", "management": {"existingSecret": "deployer"}},
}
KEDA = {"consumer": {"autoscaling": {"type": "keda"}}}
POLICIES = {"networkPolicy": {"enabled": True, "egress": {"workers": [{}]}}}


def external(**settings: object) -> Values:
    return merge(SHARED, {"externalBroker": settings})


def test_only_the_reconciler_and_its_hooks_get_the_management_login(render: Render) -> None:
    release = render(SHARED)
    holders = {name for name, pod in pod_specs(release) if "deployer" in str(pod)}
    assert {name.split("-")[4] for name in holders} == {"reconciler", "guard", "rollback", "doctor"}


def test_two_releases_of_one_name_share_no_mark_and_no_test_queue(render: Render) -> None:
    one, other = (described(render(SHARED, RenderOptions(namespace=name))) for name in "ab")
    assert one["owner"] != other["owner"]
    assert set(one["queues"]) & set(other["queues"]) == {"test"}


@pytest.mark.parametrize(
    ("url", "vhost"),
    [
        ("amqps://a", "/"),
        ("amqps://a:1,b:2/", "/"),
        ("amqps://a/%2F", "/"),
        ("amqps://u@a/shop%2F%C3%BC+%20", "shop/ü+ "),
    ],
)
def test_reconciler_and_keda_use_the_virtual_host_of_the_workers(
    render: Render, url: str, vhost: str
) -> None:
    release = render(external(url=url, management={"url": "https://a/mq/api/"}) | KEDA)
    (trigger,) = release.get("ScaledObject", "consumer").body["spec"]["triggers"]
    assert (trigger["metadata"]["vhostName"], described(release)["vhost"]) == (vhost, vhost)
    assert trigger["metadata"]["host"] == "https://a/mq/"


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        ({"vhosts": ["a"]}, "vhosts is set, but on an external broker a release has one"),
        ({"queues": {"a": {"vhost": "b"}}}, "queues.a.vhost is set"),
        (
            {"policies": {"a": {"pattern": ".*", "definition": {"expires": 1}}}},
            "policies.a is set, but on an external broker its pattern could match",
        ),
        ({"users": {"a": {"password": "b"}}}, "users.a has more than permissions"),
        (KEDA, "consumer.autoscaling.type is keda, which needs the virtual host"),
        (
            POLICIES | {"externalBroker": {"management": {"url": "http://a"}}},
            "networkPolicy.externalBroker.managementPorts lacks 80",
        ),
        ({"exchanges": {"owner:a": {}}}, "the exchange owner:a has a reserved name"),
        (
            {"queues": {"a": {"bindings": {"amq.topic": ["a~b"]}}}},
            'queues.a.bindings.amq.topic has the routing key "a~b"',
        ),
        (
            {
                "queues": {
                    "a": {"bindings": {"amq.match": [{"arguments": {"x-match": "any-with-x"}}]}}
                }
            },
            "queues.a.bindings.amq.match has the argument x-owner, or an x-match that ends in",
        ),
    ],
)
def test_values_that_could_disturb_others_are_refused(
    render: Render, values: Values, refusal: str
) -> None:
    (found,) = refusals(render, merge(SHARED, values))
    assert found.startswith(refusal)


def test_topology_without_a_management_login_is_one_error_with_the_next_step(
    render: Render,
) -> None:
    topology = {"exchanges": {"a": {}}, "queues": {"test": {"bindings": {"a": [""]}}}}
    user = {"users": {"app": {}}, "consumer": {"user": "app"}}
    (found,) = refusals(render, external(management={"existingSecret": ""}) | topology | user)
    assert found.startswith("exchanges, users, queues.test.bindings, consumer.user are set")
    assert "externalBroker.management.existingSecret" in found


def test_users_secret_has_the_generated_ca_and_the_management_url(render: Render) -> None:
    users = {"app": {}, "deployer": {"tags": ["policymaker"]}}
    release = render({"broker": {"tls": {"enabled": True}}, "users": users})
    ca, app, deployer = (
        release.get("Secret", f"broker-{name}").body["stringData"]
        for name in ("ca", "user-app", "user-deployer")
    )

    assert app["ca.crt"] == deployer["ca.crt"] == ca["tls.crt"]
    assert "PRIVATE" not in str(app)
    assert "management_url" not in app
    assert deployer["management_url"].endswith("-broker.default.svc:15671/")


def test_users_secret_has_the_ca_of_an_existing_certificate(render: Render) -> None:
    data = dict.fromkeys(("tls.crt", "tls.key"), "") | {"ca.crt": base64.b64encode(b"CA").decode()}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}, "data": data}
    tls = {"enabled": True, "source": "existingSecret", "existingSecret": "mine"}
    values = {"broker": {"tls": tls}, "users": {"app": {}}}

    release = render(values, RenderOptions(objects=(json.dumps(secret),)))
    assert release.get("Secret", "broker-user-app").body["stringData"]["ca.crt"] == "CA"
