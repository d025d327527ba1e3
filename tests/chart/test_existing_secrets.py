"""What the chart says about a Secret that lacks keys, or that names a second broker."""

from __future__ import annotations

import json
from base64 import b64encode
from collections.abc import Callable
from typing import Any

import pytest

from chartproof import Release, RenderOptions, load_values
from tests.chart.refusals import faults

Render = Callable[..., Release]


def cluster_with(data: dict[str, str], kind: str = "Secret") -> RenderOptions:
    """Return a cluster that has a Secret or ConfigMap named mine."""
    if kind == "Secret":
        data = {key: b64encode(text.encode()).decode() for key, text in data.items()}
    found = {"apiVersion": "v1", "kind": kind, "metadata": {"name": "mine"}, "data": data}
    return RenderOptions(objects=(json.dumps(found),))


@pytest.mark.parametrize("has_workers", [True, False])
def test_broker_secret_with_only_a_login_is_refused_with_the_keys_to_add(
    render: Render, has_workers: bool
) -> None:
    values: dict[str, Any] = {"broker": {"auth": {"existingSecret": "mine"}}}
    values["workerDefaults"] = {"enabled": has_workers}

    assert faults(render, values, cluster_with({"username": "a", "password": "b"})) == [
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
    found = faults(render, load_values(sets=[f"{path}=mine", *more]), cluster_with(data))
    assert found[-1].startswith(f"{path} is mine, which has no key {key}: add it")
