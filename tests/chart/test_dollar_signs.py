"""A name with a dollar sign stays as the user wrote it, in pods and in alerts."""

import re
from typing import Any

import pytest

from tests.chart.support import metrics
from tests.chart.support.pods import pod_specs
from tests.chart.support.rendering import Render

NAME = "zz$$a$(HOME)$firing$workers"
QUEUES = {
    "producer": {"queue": NAME},
    "consumer": {"queues": [NAME]},
    "queues": {NAME: {"arguments": {"x-delayed-retry-type": "all", "x-own": NAME}}},
    "schedules": {"nightly": {"schedule": "@daily", "queue": NAME}},
    "tests": {"queue": f"{NAME}.test"},
}
SHARED = {"existingSecret": "a", "management": {"existingSecret": "b", "url": f"https://mq/{NAME}"}}


def expand(text: str) -> str:
    """Expand a variable's value or an argument as Kubernetes does, if every variable is defined."""
    return re.sub(r"\$\$|\$\(\w+\)", lambda found: "$" if found[0] == "$$" else "expanded", text)


@pytest.mark.parametrize(
    "broker",
    [
        {"broker": {"auth": {"username": NAME}}},
        {"broker": {"enabled": False}, "externalBroker": SHARED},
    ],
    ids=["own broker", "shared broker"],
)
def test_name_reaches_every_variable_and_argument_unexpanded(
    render: Render, broker: dict[str, Any]
) -> None:
    texts = {
        (pod, text)
        for pod, spec in pod_specs(render(QUEUES | broker))
        for container in (*spec.get("initContainers", []), *spec["containers"])
        for text in (
            *container.get("command", []),
            *container.get("args", []),
            *(variable.get("value", "") for variable in container.get("env", [])),
        )
        if "zz$" in text
    }

    assert len(texts) > 5
    assert [(pod, text) for pod, text in texts if NAME not in expand(text)] == []


def test_name_reaches_an_alerts_query_unchanged(render: Render) -> None:
    selectors = {"broker": 'job="$workers"'}
    monitoring = {"prometheusRule": {"enabled": True, "selectors": selectors}}

    alerts = metrics.alerts(render(QUEUES | {"monitoring": monitoring}))

    [query] = (alert["expr"] for alert in alerts if alert["alert"] == "RabbitMQMessagesStuck")
    assert re.escape(NAME).replace("\\", "\\\\") in query
    assert 'job="$workers"' in query
