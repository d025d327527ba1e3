"""The chart refuses an argument on exactly those queue types on which RabbitMQ refuses it."""

import re
from itertools import product
from typing import Any

import pytest

from devcluster.host.broker import NEWEST_ON_CONDA_FORGE, install_from_conda_forge
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.broker import Broker, OldBroker

TYPES = ("classic", "quorum", "stream")
ARGUMENTS = {
    "x-consumer-disconnected-timeout": 60_000,
    "x-consumer-timeout": 1_800_000,
    "x-dead-letter-exchange": "amq.fanout",
    "x-dead-letter-routing-key": "failed",
    "x-dead-letter-strategy": "at-most-once",
    "x-delayed-retry-max": 2000,
    "x-delayed-retry-min": 1000,
    "x-delivery-limit": 9,
    "x-expires": 600_000,
    "x-initial-cluster-size": 1,
    "x-max-age": "1D",
    "x-max-in-memory-bytes": 5,
    "x-max-in-memory-length": 5,
    "x-max-length": 5,
    "x-max-length-bytes": 500_000,
    "x-max-priority": 5,
    "x-message-ttl": 1000,
    "x-overflow": "reject-publish",
    "x-own": 1,
    "x-queue-leader-locator": "balanced",
    "x-queue-master-locator": "client-local",
    "x-queue-mode": "lazy",
    "x-queue-version": 2,
    "x-quorum-initial-group-size": 1,
    "x-single-active-consumer": True,
    "x-stream-filter-size-bytes": 32,
    "x-stream-max-segment-size-bytes": 500_000,
}
QUEUES = {
    f"{type_}.{argument}": {"type": type_, "arguments": {argument: value}}
    for type_, (argument, value) in product(TYPES, ARGUMENTS.items())
}
SHARED = {
    "broker": {"enabled": False},
    "externalBroker": {
        "url": "amqp://rabbit/shop",
        "existingSecret": "shop",
        "management": {"url": "http://rabbit:15672", "existingSecret": "deployer"},
    },
}


def refused_by_chart(render: Render, values: dict[str, Any]) -> set[str]:
    errors = "\n".join(refusals(render, values | {"queues": QUEUES}))
    return set(re.findall(r"accepts it only for .*, and (\S+) is a", errors))


def refused_by_broker(broker: Broker) -> set[str]:
    """Declare each of QUEUES, and return those that the broker refuses."""
    refused = set()
    for name, queue in QUEUES.items():
        arguments = {"x-queue-type": queue["type"], **queue["arguments"]}
        if name.endswith("routing-key"):
            arguments["x-dead-letter-exchange"] = ""

        path = f"/api/queues/%2F/{name}"
        status, answer = broker.ask(path, "PUT", {"durable": True, "arguments": arguments})
        if status == 201:
            broker.ask(path, "DELETE")
        # Unlike the tests' broker, the chart's broker permits this deprecated feature.
        elif not (queue["type"] == "classic" and "`queue_master_locator` is deprecated" in answer):
            refused.add(name)
    return refused


def on_version(version: str) -> dict[str, Any]:
    return {"broker": {"image": {"tag": f"{version}-management"}}}


@pytest.mark.needs("broker")
def test_chart_refuses_what_the_broker_refuses(render: Render, broker: Broker) -> None:
    assert refused_by_chart(render, on_version(broker.version)) == refused_by_broker(broker)


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_every_argument_that_the_broker_knows_is_tried(broker: Broker) -> None:
    modules = ", ".join(f"rabbit_{type_}_queue" for type_ in TYPES)
    known = broker.ctl(
        "eval", f"[maps:get(queue_arguments, M:capabilities()) || M <- [{modules}]]."
    )

    untried = set(re.findall(r"x-[-a-z]+", known)) - ARGUMENTS.keys()
    assert untried - {"x-delayed-retry-type"} == {"x-queue-type"}


@pytest.mark.slow
@pytest.mark.extended
@pytest.mark.needs("broker")
def test_chart_refuses_what_rabbitmq_4_2_refuses(render: Render) -> None:
    with Broker(install_from_conda_forge(NEWEST_ON_CONDA_FORGE)) as broker:
        assert refused_by_chart(render, on_version(broker.version)) == refused_by_broker(broker)


@pytest.mark.slow
@pytest.mark.extended
@pytest.mark.needs("broker")
def test_on_a_shared_broker_chart_refuses_nothing_that_rabbitmq_3_13_takes(render: Render) -> None:
    with OldBroker() as broker:
        only_before_4 = {"classic.x-queue-leader-locator"}
        assert refused_by_chart(render, SHARED) == refused_by_broker(broker) - only_before_4


@pytest.mark.parametrize(
    ("values", "is_refused"),
    [({}, True), (on_version("4.2.5"), False), (on_version("custom"), False), (SHARED, False)],
    ids=["default", "4.2", "unknown", "shared"],
)
def test_consumer_timeout_of_a_classic_queue_is_refused_only_on_4_3(
    render: Render, values: dict[str, Any], is_refused: bool
) -> None:
    refused = refused_by_chart(render, values)

    assert ("classic.x-consumer-timeout" in refused) == is_refused
    assert {"quorum.x-max-age", "classic.x-delivery-limit", "stream.x-max-length"} <= refused


def test_retry_type_alone_is_taken_on_any_queue_because_it_is_not_declared(render: Render) -> None:
    defaults = {"arguments": {"x-delayed-retry-type": "disabled"}}
    queues = {type_: {"type": type_} for type_ in TYPES}

    assert render({"queueDefaults": defaults, "queues": queues}).manifests


def test_inherited_argument_can_be_cancelled_as_the_error_says(render: Render) -> None:
    defaults = {"queueDefaults": {"arguments": {"x-message-ttl": 1000}}}

    (error,) = refusals(render, defaults | {"queues": {"log": {"type": "stream"}}})

    assert error.startswith("queueDefaults.arguments.x-message-ttl is set")
    assert "set queues.log.arguments.x-message-ttl to null" in error
    cancelled = {"type": "stream", "arguments": {"x-message-ttl": None}}
    assert render(defaults | {"queues": {"log": cancelled}}).manifests


@pytest.mark.parametrize(("highest", "advice"), [(31, "Remove it"), (32, "Set queues.test.type")])
def test_classic_queue_is_advised_first_only_for_more_than_32_priorities(
    render: Render, highest: int, advice: str
) -> None:
    (error,) = refusals(render, {"queueDefaults": {"arguments": {"x-max-priority": highest}}})

    assert f"test is a quorum queue. {advice}" in error


@pytest.mark.parametrize(
    ("values", "advice"),
    [
        ({}, "Remove it, since a quorum queue has 32 priorities without it."),
        (on_version("4.2.5"), "to classic, because a quorum queue has only two priorities"),
        (on_version("custom"), "32 priorities from RabbitMQ 4.3, two on 4.0 to 4.2, and none"),
        (SHARED, "32 priorities from RabbitMQ 4.3, two on 4.0 to 4.2, and none"),
    ],
    ids=["default", "4.2", "unknown", "shared"],
)
def test_advice_on_priorities_fits_the_version(
    render: Render, values: dict[str, Any], advice: str
) -> None:
    queues = {"queues": {"jobs": {"arguments": {"x-max-priority": 10}}}}
    (error,) = refusals(render, values | queues)

    assert advice in error
