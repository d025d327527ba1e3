"""A user's image may have an older or a newer library than the chart. See CONTRIBUTING.md."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Release
from chartproof.kubernetes.pods import pods
from devcluster import CHART
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.settings import HINT_PREFIX, PREFIX, QUEUE_ALIAS, variable, variables
from tests.chart.support.rendering import Render
from tests.support.charts import rendering_cases

OLDEST = yaml.safe_load(Path(__file__).with_name("oldest-library.yaml").read_text("utf-8"))
ON_REQUEST: set[str] = set()
"""Newer variables and flags, which the chart passes only if the user sets their value.

Only the case everything-on may set such a value.
"""


def environment(release: Release, container: Any) -> dict[str, str]:
    """Return a container's variables from its `env` and from the release's own ConfigMaps."""
    config_maps = {each.name: each.body.get("data") for each in release.of_kind("ConfigMap")}
    found: dict[str, str] = {}
    for source in container.get("envFrom", []):
        found |= config_maps.get(source.get("configMapRef", {}).get("name")) or {}
    return found | {each["name"]: each.get("value", "") for each in container["env"]}


def unknown_to_the_oldest(release: Release, container: Any) -> Iterator[str]:
    """Yield the variables and flags of a `workers` container that the oldest library lacks."""
    given = environment(release, container)
    ours = {name for name in given if name.startswith(PREFIX)}
    yield from ours - {*OLDEST["variables"], *OLDEST["queueOptions"]}

    for entry in json.loads(given.get("MQ_QUEUES") or "{}").values():
        yield from entry.keys() - OLDEST["queueOptions"]

    _, command, *words = container["command"] + container.get("args", [])
    flags = {word.partition("=")[0] for word in words if word.startswith("-")}
    yield from {command} - OLDEST["commands"].keys()
    yield from flags - {"--", *OLDEST["commands"].get(command, [])}


@pytest.mark.parametrize("case", rendering_cases(CHART), ids=lambda case: case.name)
def test_chart_passes_nothing_unasked_that_the_oldest_library_refuses(
    render: Render, case: Any
) -> None:
    release = render(case.values)
    refused = {
        name
        for pod in pods(release)
        for _, container in pod.containers()
        if container.get("command", [])[:1] == ["workers"]
        for name in unknown_to_the_oldest(release, container)
        if not name.startswith(HINT_PREFIX)
    }

    asked_for = ON_REQUEST if case.name == "everything-on" else set()
    assert refused == asked_for, "see 'Keep old images working' in CONTRIBUTING.md"


def test_library_still_accepts_every_variable_of_the_oldest() -> None:
    assert set(OLDEST["variables"]) <= {*variables(), QUEUE_ALIAS}
    assert set(OLDEST["queueOptions"]) <= set(map(variable, QueueOptions.__annotations__))
