"""A queue's policy and its consumer's variables agree on what happens to a failed message."""

from typing import Any

import pytest

from chartproof import Release
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import queue_settings
from tests.support.reconciler_pod import desired

Values = dict[str, Any]

CLASSIC = {"type": "classic"}
SINGLE_ACTIVE = {"arguments": {"x-single-active-consumer": True}}
OLD_BROKER = {"image": {"tag": "4.2.10-management"}}
EXTERNAL = {"broker": {"enabled": False}, "externalBroker": {"url": "amqp://user:secret@host/"}}
TARGET = ("MQ_DEAD_LETTER_EXCHANGE", "MQ_DEAD_LETTER_ROUTING_KEY")
EVERYTHING = ("MQ_RETRIES", "MQ_BACKOFF", "MQ_MAX_MESSAGES_", "MQ_SINGLE_", *TARGET)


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
    return {each["name"]: each for each in desired(release)[kind]}


def policy(release: Release, queue: str, prefix: str = "") -> Values:
    """Return those keys of a queue's policy that begin with the prefix."""
    definition = declared(release, "policies")[queue]["definition"]
    return {key: it for key, it in definition.items() if key.startswith(prefix)}


@pytest.mark.parametrize("broker", [{}, OLD_BROKER], ids=["4.3", "4.2"])
@pytest.mark.parametrize("queue", [{}, CLASSIC, SINGLE_ACTIVE], ids=str)
def test_consumed_queue_gets_four_delay_queues_that_lead_back(
    render: Render, queue: Values, broker: Values
) -> None:
    release = render(consuming({**queue, "vhost": "shop"}, vhosts=["shop"], broker=broker))
    queues = declared(release, "queues")

    for suffix, seconds in {"5s": 5, "1m": 60, "10m": 600, "6h": 21600}.items():
        delay_queue = queues.pop(f"orders.delay.{suffix}")
        assert delay_queue["vhost"] == "shop"
        assert delay_queue["arguments"] == {
            "x-queue-type": "quorum",
            "x-message-ttl": seconds * 1000,
            "x-dead-letter-exchange": "",
            "x-dead-letter-routing-key": "orders",
            "x-dead-letter-strategy": "at-least-once",
            "x-overflow": "reject-publish",
        }
    assert queues.keys() == {"orders", "orders.dead", "test", "test.dead", "test.helm-test"}


def test_default_values_leave_retries_to_the_worker(render: Render) -> None:
    release = render({})
    assert variables(release, EVERYTHING) == {}


@pytest.mark.parametrize("broker", [{}, EXTERNAL], ids=["own", "external"])
@pytest.mark.parametrize("place", ["worker", "queue"])
def test_retries_backoff_and_recycling_reach_the_consumer_unchanged(
    render: Render, broker: Values, place: str
) -> None:
    own = {"retries": 0, "backoffSeconds": [0.5, 2000000], "maxMessagesPerProcess": 7}
    values = {"consumer": own} if place == "worker" else {"queues": {"test": own}}
    release = render({**broker, **values, "workerDefaults": {"retries": 3}})

    assert variables(release, EVERYTHING) == {
        "MQ_RETRIES": "0",
        "MQ_BACKOFF": "0.5,2000000",
        "MQ_MAX_MESSAGES_PER_PROCESS": "7",
    }
    assert variables(release, EVERYTHING, "producer") == {}


@pytest.mark.parametrize(
    ("queue", "tag", "limit"),
    [
        ({}, "", 5),
        ({}, "nightly", 5),
        ({}, "4.2.10-management", 10),
        ({}, "4.1.3", 10),
        ({"retries": 50}, "", 5),
        ({"deliveryLimit": 2000000}, "", 2000000),
        ({"deliveryLimit": -1}, "", -1),
        ({"arguments": {"x-delivery-limit": 50}}, "", 50),
        ({"deliveryLimit": 5, "arguments": {"x-delivery-limit": -1}}, "", -1),
    ],
    ids=str,
)
def test_delivery_limit_of_a_consumed_queue_is_literal_or_follows_the_version(
    render: Render, queue: Values, tag: str, limit: int
) -> None:
    release = render(consuming(queue, broker={"image": {"tag": tag}}))
    assert policy(release, "orders")["delivery-limit"] == limit


@pytest.mark.parametrize(
    ("values", "path"),
    [
        (consuming({"deliveryLimit": 4}), "queues.orders.deliveryLimit"),
        (consuming({}, queueDefaults={"deliveryLimit": 0}), "queueDefaults.deliveryLimit"),
        (consuming({"arguments": {"x-delivery-limit": 1}}), "queues.orders.arguments.x-delivery"),
        (consuming({**CLASSIC, "deliveryLimit": 9}), "queues.orders.deliveryLimit"),
    ],
    ids=["own", "default", "argument", "classic"],
)
def test_delivery_limit_that_was_meant_as_retries_is_refused(
    render: Render, values: Values, path: str
) -> None:
    (refusal,) = refusals(render, values)
    assert refusal.startswith(path)
    assert refusal.endswith("queues.orders.retries")


def test_low_delivery_limit_is_allowed_for_a_consumer_without_our_framework(render: Render) -> None:
    consumer = {
        "framework": "none",
        "user": "app",
        "image": {"repository": "my-consumer", "tag": "1"},
        "queues": ["orders"],
    }
    release = render(consuming({"deliveryLimit": 1}, consumer=consumer, users={"app": {}}))
    assert policy(release, "orders")["delivery-limit"] == 1


@pytest.mark.parametrize("type_", ["quorum", "classic"])
def test_queue_that_no_worker_uses_keeps_its_failures(render: Render, type_: str) -> None:
    release = render({"queues": {"theirs": {"type": type_}}})
    assert policy(release, "theirs")["dead-letter-exchange"] == "theirs.dead"
    assert policy(release, "theirs", "delivery-limit") == {}

    names = {name for name in declared(release, "queues") if name.startswith("theirs.")}
    assert names == {"theirs.dead"}


@pytest.mark.parametrize("target", [{"queue": "letters"}, {"exchange": "amq.fanout"}], ids=str)
def test_shared_dead_letter_queue_does_not_dead_letter_to_itself(
    render: Render, target: Values
) -> None:
    letters = {"bindings": {"amq.fanout": [""]}}
    release = render({"queueDefaults": {"deadLetter": target}, "queues": {"letters": letters}})
    assert policy(release, "letters")["dead-letter-exchange"] == "letters.dead"
    assert policy(release, "test")["dead-letter-exchange"] == target.get("exchange", "")


def test_consumed_classic_queue_gets_dead_letters_but_no_quorum_keys(render: Render) -> None:
    release = render(consuming({**CLASSIC, "consumerTimeoutSeconds": 7200}))
    assert policy(release, "orders") == {
        "consumer-timeout": 7_200_000,
        "dead-letter-exchange": "orders.dead",
        "overflow": "reject-publish",
    }


def test_rabbitmq_3_is_never_given_a_negative_delivery_limit(render: Render) -> None:
    """Only an external broker can be that old. A custom image's tag sets the same version here."""
    image = {"repository": "shop/broker", "tag": "3.13.7"}
    release = render(consuming({"deliveryLimit": -1}, broker={"image": image}))
    assert policy(release, "orders", "delivery-limit") == {}
    assert policy(release, "orders.dead", "delivery-limit") == {}
    assert declared(release, "queues")["orders.dead"]["arguments"] == {"x-queue-type": "quorum"}


@pytest.mark.parametrize(
    "values", [{"queues": {"test.delay.1m": {}}}, {"producer": {"queue": "test.delay.1m"}}], ids=str
)
def test_name_of_a_delay_queue_is_refused_for_anything_else(render: Render, values: Values) -> None:
    (refusal,) = refusals(render, values)
    assert refusal.startswith("the queue test.delay.1m conflicts with a delay queue")


@pytest.mark.parametrize("type_", ["quorum", "classic"])
def test_retries_of_a_single_active_queue_wait_in_the_worker(render: Render, type_: str) -> None:
    release = render(consuming({**SINGLE_ACTIVE, "type": type_}))
    assert variables(release, EVERYTHING) == {"MQ_SINGLE_ACTIVE_CONSUMER": "true"}


@pytest.mark.parametrize(
    ("queue", "target"),
    [
        ({}, (None, None)),
        ({"deadLetter": {"enabled": False}}, (None, None)),
        ({"deadLetter": {"queue": "test.dead"}}, (None, "test.dead")),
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


def test_a_consumer_uses_the_dead_letter_exchange_if_another_queue_is_bound_to_it(
    render: Render,
) -> None:
    values = consuming({})
    values["queues"]["failures"] = {"bindings": {"orders.dead": [""]}}
    settings = queue_settings(render(values), "consumer")
    assert tuple(map(settings.get, TARGET)) == ("orders.dead", None)


def test_a_consumer_of_dead_letters_retries_forever(render: Render) -> None:
    release = render({"consumer": {"queues": ["test.dead"]}})
    assert variables(release, EVERYTHING) == {"MQ_RETRIES": "-1"}


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({}, {"MQ_INSPECT_QUEUE": "false"}),
        ({"queues": {"test": {"adopt": False}}}, {}),
        ({"broker": {"enabled": False}, "externalBroker": {"existingSecret": "mine"}}, {}),
    ],
)
def test_worker_inspects_only_a_queue_that_the_chart_does_not_manage(
    render: Render, values: Values, expected: Values
) -> None:
    assert variables(render(values), ("MQ_INSPECT_",)) == expected


OFF = {"deadLetter": {"enabled": False}}


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        (consuming({}), "policy"),
        (consuming({"deadLetter": {"enabled": False, "exchange": "amq.topic"}}), "policy"),
        (consuming({**OFF, "arguments": {"x-dead-letter-exchange": "amq.topic"}}), "policy"),
        (consuming(OFF), "off"),
        (consuming({}, queueDefaults=OFF), "off"),
        (consuming({"adopt": False}, queueDefaults=OFF), "provided"),
        ({"consumer": {"queues": ["test.dead"]}}, "provided"),
        (EXTERNAL, None),
    ],
)
def test_consumer_gets_a_hint_about_dead_letters_only_in_a_release_with_a_reconciler(
    render: Render, values: Values, expected: str | None
) -> None:
    assert queue_settings(render(values), "consumer").get("MQ_HINT_DEAD_LETTERS") == expected
