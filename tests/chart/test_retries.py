"""A queue's policy and its consumer's variables agree on what happens to a failed message."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest

from chartproof import Release
from tests.chart.refusals import faults
from tests.chart.workers import queue_settings

Render = Callable[..., Release]
Values = dict[str, Any]

CLASSIC = {"type": "classic"}
SINGLE_ACTIVE = {"arguments": {"x-single-active-consumer": True}}
OLD_BROKER = {"image": {"tag": "4.2.10-management"}}
EXTERNAL = {"broker": {"enabled": False}, "externalBroker": {"url": "amqp://user:secret@host/"}}
DEFAULT_DELAYS = {"MQ_RETRY_DELAY": "10", "MQ_RETRY_MAX_DELAY": "300"}
DELAYS = ("MQ_RETRY_", "MQ_DELAYED_", "MQ_SINGLE_")
TARGET = ("MQ_DEAD_LETTER_EXCHANGE", "MQ_DEAD_LETTER_ROUTING_KEY")
EVERYTHING = ("MQ_RETRIES", *DELAYS, *TARGET)


def consuming(queue: Values, **values: Any) -> Values:
    """Return values in which the consumer consumes from `orders`, described by `queue`."""
    return {"consumer": {"queues": ["orders"]}, "queues": {"orders": queue}, **values}


def variables(release: Release, prefixes: tuple[str, ...], worker: str = "consumer") -> Values:
    """Return those of a worker's variables that begin with one of the prefixes."""
    return {
        name: it
        for name, it in queue_settings(release, worker).items()
        if name.startswith(prefixes)
    }


def declared(release: Release, kind: str) -> dict[str, Values]:
    """Return the chart's definitions of one kind, by name."""
    text = release.get("Secret", "reconciler").body["stringData"]["desired.json"]
    return {each["name"]: each for each in json.loads(text)[kind]}


def policy(release: Release, queue: str, prefix: str = "") -> Values:
    """Return those keys of a queue's policy that begin with the prefix."""
    definition = declared(release, "policies")[queue]["definition"]
    return {key: it for key, it in definition.items() if key.startswith(prefix)}


def waits_in(queue: str, seconds: str) -> Values:
    """Return the variables for a retry queue."""
    return {"MQ_RETRY_QUEUE": queue, "MQ_RETRY_DELAY": seconds, "MQ_RETRY_MAX_DELAY": seconds}


@pytest.mark.parametrize("tag", ["", "4.3.0", "5.0.1-management", "nightly"])
def test_a_quorum_queue_delays_retries_itself_unless_the_broker_is_known_to_be_old(
    render: Render, tag: str
) -> None:
    release = render({"broker": {"image": {"tag": tag}}})
    assert variables(release, EVERYTHING) == {
        "MQ_RETRIES": "20",
        "MQ_DELAYED_RETRY": "true",
        "MQ_DEAD_LETTER_ROUTING_KEY": "test.dead",
        **DEFAULT_DELAYS,
    }
    assert policy(release, "test")["delayed-retry-type"] == "failed"
    assert "test.retry" not in declared(release, "queues")
    assert variables(release, EVERYTHING, "producer") == {}


@pytest.mark.parametrize(
    ("queue", "retries", "limit"),
    [
        ({}, "20", 25),
        ({"deliveryLimit": 2000000}, "2000000", 2000005),
        ({"deliveryLimit": -1}, "-1", -1),
        ({"arguments": {"x-delivery-limit": 50}}, "50", 55),
        ({"arguments": {"x-delivery-limit": 0}}, "0", 5),
        ({"deliveryLimit": 3, "arguments": {"x-delivery-limit": -1}}, "-1", -1),
    ],
    ids=str,
)
def test_the_policy_of_a_consumed_queue_allows_five_more_deliveries_than_the_worker(
    render: Render, queue: Values, retries: str, limit: int
) -> None:
    release = render(consuming(queue))
    assert queue_settings(release, "consumer")["MQ_RETRIES"] == retries
    assert policy(release, "orders")["delivery-limit"] == limit


def test_a_queue_without_a_consumer_gets_the_literal_delivery_limit(render: Render) -> None:
    assert policy(render({"consumer": {"enabled": False}}), "test")["delivery-limit"] == 20


@pytest.mark.parametrize("type_", ["disabled", "returned"])
def test_retries_are_immediate_if_the_retry_type_leaves_out_failures(
    render: Render, type_: str
) -> None:
    release = render({"queueDefaults": {"retry": {"type": type_}}})
    assert variables(release, DELAYS) == {"MQ_RETRY_DELAY": "0"}


@pytest.mark.parametrize(
    ("arguments", "expected", "seconds"),
    [
        ({"type": "all", "min": 250, "max": 900000}, ("all", 250, 900000), ("0.25", "900")),
        ({"type": "failed", "min": 20000}, ("failed", 20000, 20000), ("20", "20")),
    ],
    ids=str,
)
def test_retry_arguments_override_the_values_in_the_policy_and_the_worker(
    render: Render, arguments: Values, expected: tuple[str, int, int], seconds: tuple[str, str]
) -> None:
    given = {f"x-delayed-retry-{key}": it for key, it in arguments.items()}
    release = render(consuming({"arguments": given}))
    found = policy(release, "orders")
    assert tuple(found[f"delayed-retry-{key}"] for key in ("type", "min", "max")) == expected
    told = queue_settings(release, "consumer")
    assert (told["MQ_RETRY_DELAY"], told["MQ_RETRY_MAX_DELAY"]) == seconds


def test_an_argument_that_disables_delays_keeps_them_out_of_the_policy(render: Render) -> None:
    release = render(consuming({"arguments": {"x-delayed-retry-type": "disabled"}}))
    assert policy(release, "orders", "delayed-retry") == {}
    assert variables(release, DELAYS) == {"MQ_RETRY_DELAY": "0"}


def test_an_argument_for_a_maximum_below_the_first_delay_is_refused(render: Render) -> None:
    (fault,) = faults(render, consuming({"arguments": {"x-delayed-retry-max": 50}}))
    assert fault.startswith("queues.orders.retry.maxDelay is 50, less than")


@pytest.mark.parametrize(
    "values",
    [
        consuming({**CLASSIC, "vhost": "shop"}),
        consuming({"vhost": "shop"}, broker=OLD_BROKER),
        consuming({"vhost": "shop", "retry": {"type": "all"}}, broker=OLD_BROKER),
        consuming({"vhost": "shop"}, broker={"image": {"tag": "3.13.7"}}),
    ],
    ids=["classic", "4.2", "4.2 with its own retry", "3.13"],
)
def test_a_consumed_queue_that_cannot_delay_gets_a_retry_queue(
    render: Render, values: Values
) -> None:
    release = render({**values, "vhosts": ["shop"]})
    assert variables(release, DELAYS) == waits_in("orders.retry", "105")
    queue = declared(release, "queues")["orders.retry"]
    assert (queue["vhost"], queue["arguments"]) == ("shop", {"x-queue-type": "quorum"})
    assert policy(release, "orders.retry") == {
        "message-ttl": 105000,
        "dead-letter-exchange": "",
        "dead-letter-routing-key": "orders",
        "dead-letter-strategy": "at-least-once",
        "overflow": "reject-publish",
    }
    assert policy(release, "orders", "delayed-retry") == {}


@pytest.mark.parametrize(
    ("limit", "first", "longest"), [(1, 500, 900), (7, 300, 1000), (50, 10000, 300000), (4, 9, 9)]
)
def test_retries_through_a_retry_queue_last_as_long_as_delayed_ones(
    render: Render, limit: int, first: int, longest: int
) -> None:
    retry = {"minDelay": first, "maxDelay": longest}
    release = render(consuming({**CLASSIC, "deliveryLimit": limit, "retry": retry}))
    total = sum(min(first * n, longest) for n in range(1, limit + 1))
    assert policy(release, "orders.retry")["message-ttl"] == total // limit


def test_unlimited_retries_wait_for_the_mean_of_the_first_twenty(render: Render) -> None:
    release = render(consuming({**CLASSIC, "deliveryLimit": -1}))
    assert policy(release, "orders.retry")["message-ttl"] == 105000


def test_a_consumed_classic_queue_gets_dead_letters_but_no_quorum_keys(render: Render) -> None:
    release = render(consuming({**CLASSIC, "deliveryLimit": 3}))
    expected = {"dead-letter-exchange": "orders.dead", "overflow": "reject-publish"}
    assert policy(release, "orders") == expected
    assert queue_settings(release, "consumer")["MQ_RETRIES"] == "3"


@pytest.mark.parametrize(
    "values",
    [{"queueDefaults": {"retry": {"type": "disabled"}}}, {"consumer": {"enabled": False}}],
    ids=str,
)
def test_an_old_broker_gets_no_retry_queue_that_nobody_uses(render: Render, values: Values) -> None:
    release = render({**values, "broker": OLD_BROKER})
    assert "test.retry" not in declared(release, "queues")
    assert policy(release, "test", "delayed-retry") == {}


def test_rabbitmq_3_is_never_given_a_negative_delivery_limit(render: Render) -> None:
    release = render(consuming({"deliveryLimit": -1}, broker={"image": {"tag": "3.13.7"}}))
    assert policy(release, "orders", "delivery-limit") == {}
    assert "orders.dead" not in declared(release, "policies")
    assert declared(release, "queues")["orders.dead"]["arguments"] == {"x-queue-type": "quorum"}


@pytest.mark.parametrize("broker", [{}, OLD_BROKER], ids=["4.3", "4.2"])
@pytest.mark.parametrize(
    "ttl",
    [
        {"messageTtlSeconds": 1.5},
        {"arguments": {"x-message-ttl": 1500}},
        {"messageTtlSeconds": 1.5, "arguments": {"x-message-ttl": 9000}},
    ],
    ids=str,
)
def test_a_consumers_own_retry_queue_replaces_the_charts_delays(
    render: Render, broker: Values, ttl: Values
) -> None:
    queues = {"pause": {**ttl, "deadLetter": {"queue": "test"}}}
    release = render({"broker": broker, "consumer": {"retryQueue": "pause"}, "queues": queues})
    assert variables(release, DELAYS) == waits_in("pause", "1.5")
    assert "test.retry" not in declared(release, "queues")


@pytest.mark.parametrize(
    ("values", "begins"),
    [
        ({"queues": {"test.retry": {}}}, "queues.test.retry conflicts with the queue"),
        ({"producer": {"queue": "test.retry"}}, "a worker's queue is test.retry"),
        (
            {"policies": {"test.retry": {"pattern": "a", "definition": {"max-length": 1}}}},
            "policies.test.retry conflicts with the chart's policy",
        ),
    ],
    ids=["queues", "worker", "policies"],
)
def test_the_name_of_a_retry_queue_is_refused_for_anything_else(
    render: Render, values: Values, begins: str
) -> None:
    (fault,) = faults(render, {**values, "broker": OLD_BROKER})
    assert fault.startswith(begins)


@pytest.mark.parametrize("type_", ["quorum", "classic"])
def test_retries_of_a_single_active_queue_wait_in_the_worker(render: Render, type_: str) -> None:
    release = render(consuming({**SINGLE_ACTIVE, "type": type_}))
    assert variables(release, DELAYS) == {"MQ_SINGLE_ACTIVE_CONSUMER": "true", **DEFAULT_DELAYS}
    assert policy(release, "orders", "delayed-retry") == {}
    assert "orders.retry" not in declared(release, "queues")


@pytest.mark.parametrize(
    ("type_", "variable"), [("quorum", "MQ_DELAYED_RETRY"), ("classic", "MQ_RETRY_QUEUE")]
)
def test_a_single_active_queue_with_its_own_retry_type_delays_in_the_broker(
    render: Render, type_: str, variable: str
) -> None:
    release = render(consuming({**SINGLE_ACTIVE, "type": type_, "retry": {"type": "failed"}}))
    assert {"MQ_SINGLE_ACTIVE_CONSUMER", variable} <= queue_settings(release, "consumer").keys()


@pytest.mark.parametrize(
    ("queue", "target"),
    [
        ({}, (None, "orders.dead")),
        ({"deadLetter": {"enabled": False}}, (None, None)),
        ({"deadLetter": {"queue": "test.dead"}}, (None, "test.dead")),
        ({"deadLetter": {"queue": "orders"}}, (None, None)),
        ({"deadLetter": {"exchange": "amq.topic"}}, ("amq.topic", None)),
        ({"deadLetter": {"exchange": "amq.topic", "routingKey": "007"}}, ("amq.topic", "007")),
        (
            {
                "deadLetter": {"exchange": "amq.topic", "routingKey": "orders"},
                "arguments": {"x-dead-letter-exchange": "amq.direct"},
            },
            ("amq.direct", "orders"),
        ),
        (
            {"arguments": {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "test"}},
            (None, "test"),
        ),
    ],
    ids=str,
)
def test_a_consumer_dead_letters_to_where_the_broker_would(
    render: Render, queue: Values, target: tuple[str | None, str | None]
) -> None:
    assert tuple(map(queue_settings(render(consuming(queue)), "consumer").get, TARGET)) == target


def test_a_consumer_of_dead_letters_retries_forever(render: Render) -> None:
    release = render({"consumer": {"queues": ["test.dead"]}})
    assert variables(release, EVERYTHING) == {"MQ_RETRIES": "-1"}


def test_consumer_of_an_external_broker_gets_retry_variables_only_with_a_retry_queue(
    render: Render,
) -> None:
    assert variables(render(EXTERNAL), EVERYTHING) == {}
    values = {
        **EXTERNAL,
        "queueDefaults": {"deliveryLimit": 5},
        "consumer": {"retryQueue": "pause"},
    }
    assert variables(render(values), EVERYTHING) == {"MQ_RETRIES": "5", "MQ_RETRY_QUEUE": "pause"}
