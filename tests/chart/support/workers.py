"""Reads a worker's pod and settings from a rendered release."""

import json
from typing import Any

from chartproof import Manifest, Release
from devcluster.engines.pods import read_variables
from rabbitmq_workers.settings import as_text


def pod(release: Release, worker: str) -> dict[str, Any]:
    """Return the spec of a worker's pods."""
    spec: dict[str, Any] = release.get("Deployment", worker).body["spec"]["template"]["spec"]
    return spec


def code_secret(release: Release) -> Manifest:
    """Return the Secret with the workers' code. Its name ends with a hash."""
    [found] = (each for each in release.of_kind("Secret") if "code-files" in each.template)
    return found


def settings(release: Release, worker: str) -> dict[str, str]:
    """Return a worker's MQ_ variables, from its ConfigMap and from the values in its `env`."""
    data: dict[str, str] = release.get("ConfigMap", worker).body["data"]
    env = pod(release, worker)["containers"][0].get("env", [])
    plain = [each for each in env if each["name"].startswith("MQ_") and "value" in each]
    return data | read_variables(release, {"env": plain})


def queue_settings(release: Release, worker: str) -> dict[str, str]:
    """Return a worker's variables, overridden by its only queue's entry in MQ_QUEUES."""
    variables = settings(release, worker)
    entry = json.loads(variables.get("MQ_QUEUES", "{}")).get(variables["MQ_QUEUE"], {})
    for name, value in entry.items():
        variables = variables | {name: as_text(value)}
    return variables
