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
