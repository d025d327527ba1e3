"""`queueDefaults`, the entries of `queues`, and their bindings."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Release, load_values
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import queue_settings, settings
from tests.support.reconciler_pod import described, desired

Values = dict[str, Any]

EXTERNAL = {"broker": {"enabled": False}, "externalBroker": {"url": "amqps://user:secret@host/"}}


def queue_types(release: Release) -> dict[str, str]:
    """Return the type of each queue, except the delay queues."""
    queues = [queue for queue in desired(release)["queues"] if ".delay." not in queue["name"]]
    return {queue["name"]: queue["arguments"]["x-queue-type"] for queue in queues}


def policy_values(release: Release, key: str) -> Values:
    """Return one key of each queue's policy, if it has it."""
    definitions = {policy["name"]: policy["definition"] for policy in desired(release)["policies"]}
    return {name: definition[key] for name, definition in definitions.items() if key in definition}


def bindings(release: Release) -> list[tuple[Any, ...]]:
    """Return the bindings, except the chart's own for test.dead."""
    columns = ("vhost", "source", "destination_type", "destination", "routing_key", "arguments")
    listed = [each for each in desired(release)["bindings"] if each["source"] != "test.dead"]
    return [tuple(binding[column] for column in columns) for binding in listed]


def test_queues_that_enabled_workers_name_exist_and_no_others(render: Render) -> None:
    values = {"producer": {"enabled": False}, "consumer": {"queues": ["a", "b"]}}
    assert queue_types(render(values)).keys() == {"a", "a.dead", "b", "b.dead", "test.helm-test"}


def test_default_type_applies_unless_a_queue_has_its_own(render: Render) -> None:
    values = {"queueDefaults": {"type": "classic"}, "queues": {"a": {}, "b": {"type": "stream"}}}
    assert queue_types(render(values)) == {
        "a": "classic",
        "b": "stream",
        "test": "classic",
        "test.dead": "quorum",
        "a.dead": "quorum",
        "test.helm-test": "quorum",
    }


def test_default_limits_spare_dead_letters_other_types_and_queues_with_null(render: Render) -> None:
    queues = {
        "plain": {},
        "own": {"messageTtlSeconds": 0.007},
        "forever": {"messageTtlSeconds": None},
        "log": {"type": "stream"},
    }
    defaults = {"messageTtlSeconds": 60, "maxAgeSeconds": 3600}
    release = render({"queueDefaults": defaults, "queues": queues})

    assert policy_values(release, "message-ttl") == {"test": 60_000, "plain": 60_000, "own": 7}
    assert policy_values(release, "max-age") == {"log": "1h"}


def test_null_removes_one_inherited_argument_or_all(render: Render) -> None:
    defaults = {"type": "classic", "arguments": {"x-max-priority": 5, "x-queue-version": 2}}
    queues: Values = {
        "a": {"arguments": {"x-max-priority": None}},
        "b": {"arguments": None},
        "c": {"arguments": {"x-max-priority": 0}},
        "d": {},
    }
    declared = desired(render({"queueDefaults": defaults, "queues": queues}))["queues"]

    arguments = {queue["name"]: queue["arguments"] for queue in declared}
    priorities = [arguments[name].get("x-max-priority") for name in queues]
    versions = [arguments[name].get("x-queue-version") for name in queues]
    assert priorities == [None, None, 0, 5]
    assert versions == [2, None, 2, 2]


@pytest.mark.parametrize(("seconds", "age"), [(61, "61s"), (5400, "90m"), (31_536_000, "365D")])
def test_maximum_age_uses_the_largest_whole_unit(render: Render, seconds: int, age: str) -> None:
    release = render({"queues": {"log": {"type": "stream", "maxAgeSeconds": seconds}}})
    assert policy_values(release, "max-age") == {"log": age}


def dead_lettering_to_shop(kind: str, key: str, bound: str) -> Values:
    """Return a queue that is bound to the exchange `shop`, and sends its dead letters there."""
    target = {"exchange": "shop", "routingKey": key} if key else {"exchange": "shop"}
    queue = {"deadLetter": target, "bindings": {"shop": [bound]}}
    return {"exchanges": {"shop": {"type": kind}}, "queues": {"test": queue}}


@pytest.mark.parametrize(
    "values",
    [
        {"queues": {"test": {"bindings": {"test.dead": ["", "twice"]}}}},
        {"queues": {"test": {"deadLetter": {"queue": "test"}}}},
        dead_lettering_to_shop("fanout", "failed", bound="placed"),
        dead_lettering_to_shop("direct", "placed", bound="placed"),
        dead_lettering_to_shop("direct", "", bound="placed"),
        dead_lettering_to_shop("topic", "order.failed", bound="order.*"),
        dead_lettering_to_shop("topic", "order", bound="#.order.#"),
    ],
    ids=str,
)
def test_queue_that_would_get_its_own_dead_letters_is_refused(
    render: Render, values: Values
) -> None:
    (refusal,) = refusals(render, values)
    assert refusal.startswith("queues.test.")
    assert "would get its own dead letters" in refusal


@pytest.mark.parametrize(
    "values",
    [
        {"queues": {"failures": {"bindings": {"test.dead": [""]}}}},
        dead_lettering_to_shop("direct", "failed", bound="#"),
        dead_lettering_to_shop("topic", "failed.order", bound="order.*"),
        dead_lettering_to_shop("topic", "order.failed.twice", bound="order.*"),
    ],
    ids=str,
)
def test_binding_that_returns_no_dead_letter_to_its_queue_is_accepted(
    render: Render, values: Values
) -> None:
    assert "test" in queue_types(render(values))


def test_default_dead_letter_target_yields_to_a_queues_own_and_never_loops(render: Render) -> None:
    release = render(
        {
            "queueDefaults": {"deadLetter": {"queue": "letters"}},
            "consumer": {"queues": ["test", "letters", "own", "off"]},
            "queues": {
                "own": {"deadLetter": {"exchange": "amq.fanout"}},
                "off": {"deadLetter": {"enabled": False}},
            },
        }
    )

    exchanges = policy_values(release, "dead-letter-exchange")
    assert exchanges == {"test": "", "letters": "letters.dead", "own": "amq.fanout"}
    assert policy_values(release, "dead-letter-routing-key") == {"test": "letters"}


def test_bindings_of_several_files_merge_and_null_removes(render: Render, tmp_path: Path) -> None:
    layers = [
        {"amq.topic": ["order.*"], "amq.direct": ["old"]},
        {"amq.fanout": [""]},
        {"amq.direct": None},
    ]
    files = [tmp_path / f"{number}.yaml" for number in range(len(layers))]
    for file, layer in zip(files, layers, strict=True):
        file.write_text(yaml.safe_dump({"queues": {"test": {"bindings": layer}}}))

    assert bindings(render(load_values(files))) == [
        ("/", "amq.fanout", "queue", "test", "", {}),
        ("/", "amq.topic", "queue", "test", "order.*", {}),
    ]


def test_bindings_take_arguments_and_can_end_at_an_exchange(render: Render) -> None:
    headers = {"x-match": "any", "colour": "red"}
    exchanges = {
        "events": {"bindings": {"amq.headers": [{"arguments": headers}]}},
        "amq.topic": {"bindings": {"events": [{"routingKey": "007"}, "yes"]}},
    }
    release = render({"exchanges": exchanges})

    assert bindings(release) == [
        ("/", "events", "exchange", "amq.topic", "007", {}),
        ("/", "events", "exchange", "amq.topic", "yes", {}),
        ("/", "amq.headers", "exchange", "events", "", headers),
    ]
    assert [each["name"] for each in desired(release)["exchanges"]] == ["events", "test.dead"]


def test_entry_of_a_dead_letter_queue_binds_and_tunes_it_in_its_sources_vhost(
    render: Render,
) -> None:
    release = render(
        {
            "vhosts": ["shop"],
            "consumer": {"queues": ["test.dead"]},
            "queues": {
                "test": {"vhost": "shop"},
                "test.dead": {"concurrency": 2, "bindings": {"amq.fanout": [""]}},
            },
        }
    )

    assert bindings(release) == [("shop", "amq.fanout", "queue", "test.dead", "", {})]
    assert [each["name"] for each in desired(release)["queues"]].count("test.dead") == 1
    assert queue_settings(release, "consumer")["MQ_CONCURRENCY"] == "2"


@pytest.mark.parametrize("broker", [{}, EXTERNAL], ids=["own", "external"])
def test_consumer_settings_of_a_queue_reach_only_its_entry_in_mq_queues(
    render: Render, broker: Values
) -> None:
    own = {
        "concurrency": 2,
        "prefetch": 30,
        "pool": "processes",
        "batch": 10,
        "batchWaitSeconds": 0.5,
        "timeoutSeconds": 60,
    }
    consumer = {"queues": ["a", "b"], "concurrency": 8}
    variables = settings(render({**broker, "consumer": consumer, "queues": {"a": own}}), "consumer")

    entries = json.loads(variables["MQ_QUEUES"])
    assert {name: value for name, value in entries["a"].items() if name not in entries["b"]} == {
        "MQ_CONCURRENCY": 2,
        "MQ_PREFETCH": 30,
        "MQ_POOL": "processes",
        "MQ_BATCH": 10,
        "MQ_BATCH_WAIT": 0.5,
        "MQ_TIMEOUT": 60,
    }
    assert variables["MQ_CONCURRENCY"] == "8"


def test_retry_variable_in_a_workers_env_is_left_out_of_mq_queues(render: Render) -> None:
    consumer = {"queues": ["test.dead"], "env": {"MQ_RETRIES": 3}}
    assert queue_settings(render({"consumer": consumer}), "consumer")["MQ_RETRIES"] == "3"


@pytest.mark.parametrize(
    ("expression", "error"),
    [
        ("consumer.queue=a", "replace it with consumer.queues: [a]"),
        ("consumer.queues={test.helm-test}", "has test.helm-test, which is tests.queue"),
        ("tests.queue=amq.a", "the queue amq.a has a reserved name"),
        ("tests.queue=a,queues.a.maxLength=1", "queues.a conflicts with the queue that the chart"),
        ("queueDefaults.concurrency=2", "move it to workerDefaults.concurrency"),
        ("queueDefaults.type=stream", "has test, but queueDefaults.type is stream"),
        ("queueDefaults.overflow=reject-publish-dlx", "queueDefaults.overflow is reject-publish"),
        ("queueDefaults.deadLetter.queue=a", "queueDefaults.deadLetter.queue is a, but there is"),
        ("queues.test.prefetch=1,queues.test.concurrency=2", "less than queues.test.concurrency"),
        ("queues.test.bindings.evnets={a}", "queues.test.bindings has evnets, but there is no"),
        (r"exchanges.a.bindings.amq\.topics={a}", "exchanges.a.bindings has amq.topics, but there"),
        (r"queues.test.bindings.amq\.topic={..}", 'has the routing key ".."'),
    ],
)
def test_invalid_queue_value_is_refused_with_its_path(
    render_with: Render, expression: str, error: str
) -> None:
    (message,) = refusals(render_with, expression)
    assert error in message


def test_queue_with_non_ascii_text_has_a_line_of_its_own_for_helm_diff(render: Render) -> None:
    release = render({"queues": {"a": {"arguments": {"x-note": "Büro 😀"}}}})

    lines = release.get("ConfigMap", "reconciler-state").text.splitlines()
    assert any(line.strip().startswith('{"arguments":{"x-note":"Büro 😀"}') for line in lines)


def test_control_character_in_an_argument_reaches_the_reconciler(render: Render) -> None:
    queues = desired(render({"queues": {"a": {"arguments": {"x-note": "\x7f"}}}}))["queues"]
    assert queues[0]["arguments"]["x-note"] == "\x7f"


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ("consumer.queues={order}", [["/", "orders"]]),
        ("consumer.enabled=false,vhosts={shop},producer.vhost=shop", [["shop", "orders"]]),
        ("consumer.queues={mails,orders},queues.parked.maxLength=9", None),
        ("consumer.queues={orders},consumer.replicas=0", None),
        ("workers.packer.role=consumer,workers.packer.queues={orders}", None),
        ("producer.enabled=false", None),
    ],
)
def test_doctor_is_told_of_a_producers_queue_only_if_no_consumer_lists_it(
    render_with: Render, sets: str, expected: list[list[str]] | None
) -> None:
    release = render_with(f"producer.queue=orders,{sets}")

    assert described(release).get("unconsumed_queues") == expected
