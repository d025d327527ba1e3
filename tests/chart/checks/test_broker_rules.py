"""The few RabbitMQ rules that the chart checks itself. All others are left to the broker."""

from typing import Any

import pytest
from pika.exceptions import AMQPError

from chartproof import ValuesError
from tests.chart.support.rendering import Render
from tests.support.broker import Broker

SILENTLY_ACCEPTED = [
    ("x-overflow", "reject-publish-dlx"),
    ("x-delivery-limit", "-1"),
    ("x-delayed-retry-type", "some"),
    ("x-delayed-retry-min", "5"),
]


@pytest.mark.parametrize(("key", "value"), [*SILENTLY_ACCEPTED, ("x-queue-type", "classic")])
def test_argument_that_silently_drops_messages_is_refused(
    render: Render, key: str, value: str
) -> None:
    with pytest.raises(ValuesError, match=f"queues.a.arguments.{key}"):
        render({"queues": {"a": {"arguments": {key: value}}}})


@pytest.mark.needs("broker")
@pytest.mark.parametrize(("key", "value"), SILENTLY_ACCEPTED)
def test_broker_accepts_argument_that_render_must_refuse(
    broker: Broker, key: str, value: str
) -> None:
    broker.declare(f"silent-{key}", **{"x-queue-type": "quorum", key: value})
    broker.delete(f"silent-{key}")


@pytest.mark.needs("broker")
@pytest.mark.parametrize("type_", ["quorum", "stream"])
@pytest.mark.parametrize(
    ("key", "value"), [("x-max-priority", 100), ("x-queue-mode", "lazy"), ("x-queue-version", 2)]
)
def test_argument_of_classic_queues_is_refused_on_other_types_as_the_broker_does(
    render: Render, broker: Broker, type_: str, key: str, value: object
) -> None:
    with pytest.raises(AMQPError, match="invalid arg"):
        broker.declare("refused", **{"x-queue-type": type_, key: value})

    with pytest.raises(ValuesError, match=f"queues.a.arguments.{key} .* queues.a.type to classic"):
        render({"queues": {"a": {"type": type_, "arguments": {key: value}}}})
    assert render({"queues": {"a": {"type": "classic", "arguments": {key: value}}}}).manifests


@pytest.mark.parametrize(("highest", "advice"), [(31, "Remove it"), (32, "Set queues.test.type")])
def test_classic_queue_is_advised_first_only_for_more_than_32_priorities(
    render: Render, highest: int, advice: str
) -> None:
    with pytest.raises(ValuesError, match=f"test is a quorum queue. {advice}"):
        render({"queueDefaults": {"arguments": {"x-max-priority": highest}}})


@pytest.mark.parametrize(
    "values",
    [
        {"policies": {"a": {"pattern": "a(b", "definition": {"max-lenght": "5"}}}},
        {"queues": {"a": {"arguments": {"x-expires": 0}}}},
        {"exchanges": {"a": {"type": "x-weighted"}}},
        {"users": {"a": {"permissions": {"/": {"read": "*"}}}}},
    ],
)
def test_definition_that_broker_refuses_is_rendered(render: Render, values: Any) -> None:
    assert render(values).manifests


@pytest.mark.needs("broker", "rabbitmq-4.3")
def test_stand_in_refuses_transient_queue_unless_exclusive(broker: Broker) -> None:
    with broker.channel() as channel:
        channel.queue_declare("", exclusive=True)
        with pytest.raises(AMQPError, match="transient_nonexcl_queues"):
            channel.queue_declare("transient")
