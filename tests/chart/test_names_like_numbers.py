"""A name that looks like a number is rendered as a string, because Kubernetes requires one."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest

from chartproof import RenderOptions
from tests.chart.support.rendering import Render

# Valid Kubernetes names that YAML reads as a number and as a boolean unless they are quoted.
NUMBER, BOOLEAN = "1e3", "true"


def types(body: Any, path: str = "") -> Iterator[tuple[str, type]]:
    """Yield each scalar's dotted path, without list indexes, and its type."""
    if isinstance(body, dict):
        for key, value in body.items():
            yield from types(value, f"{path}.{key}")
    elif isinstance(body, list):
        for value in body:
            yield from types(value, path)
    else:
        yield path, type(body)


def created_objects(name: str, worker: str) -> dict[str, Any]:
    """Return values that use `name` for what the release creates, and for classes and issuers."""
    pod = {"priorityClassName": name, "serviceAccount": {"name": name}}
    autoscaling = {"type": "keda", "keda": {"authentication": name}}
    return {
        "nameOverride": name,
        "imagePullSecrets": [name],
        "vhosts": [name],
        "broker": {
            **pod,
            "persistence": {"storageClass": name},
            "extraPorts": [{"name": name, "port": 1883}],
            "service": {"type": "LoadBalancer", "loadBalancerClass": name},
            "tls": {
                "enabled": True,
                "source": "certManager",
                "certManager": {"issuerRef": {"name": name}},
            },
        },
        "workers": {
            worker: {
                "role": "consumer",
                "queues": [name],
                "vhost": name,
                "autoscaling": autoscaling,
            }
        },
        "monitoring": {"podMonitor": {"enabled": True}},
        "ingress": {"enabled": True, "className": name, "hosts": ["a.example.com"]},
    }


def existing_objects(name: str, _: str) -> dict[str, Any]:
    """Return values that use `name` for existing Secrets and claims, and for the Secrets' keys."""
    keys = ("username", "workerUsername", "scalerUsername", "erlangCookie")
    passwords = ("password", "workerPassword", "scalerPassword")
    return {
        "broker": {
            "auth": {
                "existingSecret": name,
                "secretKeys": dict.fromkeys(keys + passwords, name),
            },
            "persistence": {"existingClaim": name},
            "definitions": {"existingSecret": name, "secretKey": name},
            "tls": {
                "enabled": True,
                "source": "existingSecret",
                "existingSecret": name,
                "existingClientSecret": name,
                "verifyClients": True,
                "secretKeys": {"certificate": name, "key": name, "ca": name},
            },
        },
        "producer": {
            "existingSecret": name,
            "source": "orders:read",
        },
        "consumer": {"autoscaling": {"type": "keda"}},
        "monitoring": {"serviceMonitor": {"enabled": True}},
    }


def external_broker(name: str, _: str) -> dict[str, Any]:
    """Return values that use `name` for an external broker's Secret and its keys."""
    keys = dict.fromkeys(("ca", "certificate", "key"), name)
    return {
        "broker": {"enabled": False},
        "externalBroker": {
            "existingSecret": name,
            "secretKeys": {"url": name},
            "tls": {"existingSecret": name, "secretKeys": keys},
        },
    }


@pytest.mark.parametrize("values", [created_objects, existing_objects, external_broker])
def test_a_name_that_reads_as_a_number_stays_a_text(
    render: Render, values: Callable[[str, str], dict[str, Any]]
) -> None:
    def found(name: str, worker: str) -> set[tuple[str, type]]:
        given = {"fullnameOverride": "shop", **values(name, worker)}
        release = render(given, options=RenderOptions(release=name))
        return {
            each for manifest in release.manifests for each in types(manifest.body, manifest.kind)
        }

    assert found(NUMBER, BOOLEAN) - found("name", "worker") == set()
