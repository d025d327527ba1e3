"""The chart refuses an existing Secret that lacks keys, and a competing MQ_URL."""

from typing import Any

import pytest

from chartproof import load_values
from tests.chart.support.credentials import cluster_with
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

OTHER_BROKER = "amqp://anna:s3cret@elsewhere/"
OWN_BROKER = "amqp://anna:s3cret@release-name-rabbitmq-workers-broker:5672/"
FROM_SECRET = {"envFrom": [{"secretRef": {"name": "mine"}}]}


@pytest.mark.parametrize("has_workers", [True, False])
def test_broker_secret_with_only_a_login_is_refused_with_the_keys_to_add(
    render: Render, has_workers: bool
) -> None:
    values: dict[str, Any] = {"broker": {"auth": {"existingSecret": "mine"}}}
    values["workerDefaults"] = {"enabled": has_workers}

    assert refusals(render, values, cluster_with({"username": "a", "password": "b"})) == [
        f"broker.auth.existingSecret is mine, which has no key {key}: add it, with 32 random"
        " letters and digits"
        for key in ("worker-password", "erlang-cookie")
    ]


@pytest.mark.parametrize("data", [{}, {"username": "a", "tls.crt": "b"}])
@pytest.mark.parametrize(
    ("path", "key", "more"),
    [
        ("users.app.existingSecret", "password", []),
        ("consumer.existingSecret", "MQ_URL", []),
        ("broker.definitions.existingSecret", "definitions.json", []),
        (
            "workerDefaults.packageIndex.existingSecret",
            "password",
            ["workerDefaults.packageIndex.url=https://index/simple"],
        ),
        (
            "broker.tls.existingClientSecret",
            "tls.key",
            [
                "broker.tls.enabled=true,broker.tls.verifyClients=true",
                "broker.tls.source=existingSecret,broker.tls.existingSecret=server",
            ],
        ),
    ],
)
def test_other_secret_without_a_key_is_refused_with_the_key_to_add(
    render: Render, path: str, key: str, more: list[str], data: dict[str, str]
) -> None:
    found = refusals(render, load_values(sets=[f"{path}=mine", *more]), cluster_with(data))
    assert found[-1].startswith(f"{path} is mine, which has no key {key}: add it")


@pytest.mark.parametrize("path", ["producer", "consumer", "workerDefaults"])
@pytest.mark.parametrize(
    ("worker", "kind", "key"),
    [
        (FROM_SECRET, "Secret", "MQ_URL"),
        ({"envFrom": [{"configMapRef": {"name": "mine"}}]}, "ConfigMap", "MQ_URL"),
        ({"envFrom": [{"prefix": "MQ_", "secretRef": {"name": "mine"}}]}, "Secret", "URL"),
        ({"env": {"MQ_URL": OTHER_BROKER}}, "Secret", "url"),
        ({"env": {"MQ_URL": {"secretKeyRef": {"name": "mine", "key": "url"}}}}, "Secret", "url"),
    ],
)
def test_url_of_another_broker_in_a_variable_is_refused_with_existing_secret_as_the_cure(
    render: Render, path: str, worker: dict[str, Any], kind: str, key: str
) -> None:
    refusal = refusals(render, {path: worker}, cluster_with({key: OTHER_BROKER}, kind))[0]
    assert "MQ_URL" in refusal
    assert ".existingSecret" in refusal
    assert "s3cret" not in refusal


@pytest.mark.parametrize(
    ("worker", "data"),
    [
        (FROM_SECRET, {"DATABASE_URL": "sqlite://"}),
        (FROM_SECRET, {"MQ_URL": OWN_BROKER}),
        (FROM_SECRET | {"env": {"MQ_URL": ""}}, {"MQ_URL": OTHER_BROKER}),
        (FROM_SECRET | {"existingSecret": "mine"}, {"MQ_URL": OTHER_BROKER}),
        (
            {"envFrom": [{"prefix": "OLD_", "secretRef": {"name": "mine"}}]},
            {"MQ_URL": OTHER_BROKER},
        ),
        ({"envFrom": [{"secretRef": {"name": "created-later"}}]}, {}),
    ],
)
def test_env_from_without_a_second_broker_is_accepted(
    render: Render, worker: dict[str, Any], data: dict[str, str]
) -> None:
    assert render({"producer": worker}, cluster_with(data)).manifests


def test_env_from_with_the_secret_of_the_external_broker_is_accepted(render: Render) -> None:
    values = {"broker": {"enabled": False}, "externalBroker": {"existingSecret": "mine"}}
    cluster = cluster_with({"MQ_URL": OTHER_BROKER})
    assert render({**values, "producer": FROM_SECRET}, cluster).manifests


@pytest.mark.parametrize(
    ("key", "error"),
    [("password", "the administrator's password"), ("erlang-cookie", "the Erlang cookie")],
)
def test_user_whose_password_gives_administrator_access_is_refused_until_it_has_its_own(
    render_with: Render, key: str, error: str
) -> None:
    shared = (
        "broker.auth.existingSecret=shop,users.app.existingSecret=shop,consumer.user=app",
        f"users.app.secretKeys.password={key}",
    )

    (refusal,) = refusals(render_with, *shared)

    assert refusal.startswith(f"users.app would get {error}")
    for cure in (
        "users.app.existingSecret=app",
        "users.app.secretKeys.password=app-password",
        "broker.auth.secretKeys.password=admin-password,broker.auth.secretKeys.erlangCookie=cookie",
    ):
        assert render_with(*shared, cure).manifests


@pytest.mark.parametrize("key", ["password", "erlang-cookie"])
def test_workers_password_that_gives_administrator_access_is_refused(
    render_with: Render, key: str
) -> None:
    sets = f"broker.auth.existingSecret=shop,broker.auth.secretKeys.workerPassword={key}"

    (refusal,) = refusals(render_with, sets)

    assert refusal.startswith("broker.auth.secretKeys.workerPassword is ")


def test_workers_may_connect_as_the_administrator_on_purpose(render_with: Render) -> None:
    assert render_with(
        "broker.auth.existingSecret=shop",
        "broker.auth.secretKeys.workerUsername=username",
        "broker.auth.secretKeys.workerPassword=password",
    ).manifests
