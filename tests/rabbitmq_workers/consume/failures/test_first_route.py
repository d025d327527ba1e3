"""A handler sees the exchange and the routing key of the first publish, in every attempt."""

import pytest
from pika import BasicProperties, spec

from rabbitmq_workers import App, Message, Reject, Retry, publish
from rabbitmq_workers.amqp.properties import ReceivedProperties, copy_for_new_attempt
from rabbitmq_workers.testing import MemoryBroker

ORIGIN = {"x-original-exchange": "shop", "x-original-routing-key": "order.cancelled"}


def route_of(message: Message) -> tuple[str, str]:
    route = message.exchange, message.routing_key
    assert (message.original_exchange, message.original_routing_key) == route
    return route


@pytest.mark.parametrize("route", [("shop", "order.cancelled"), ("", "orders")])
def test_retry_and_dead_letter_have_the_route_of_the_first_attempt(route: tuple[str, str]) -> None:
    app, seen = App(), []

    @app.consumer("orders", exchange="shop", routing_key="order.*", retries=2)
    def book(message: Message) -> None:
        seen.append(route_of(message))
        raise Reject("no such order") if message.is_last_attempt else Retry

    @app.consumer("orders.dead")
    def report(message: Message) -> None:
        seen.append(route_of(message))

    with MemoryBroker(app) as broker:
        broker.publish("1", route[1], route[0])
    assert seen == [route] * 4


def test_each_message_of_a_split_batch_keeps_its_own_route() -> None:
    app, seen = App(), set()

    @app.consumer("orders", exchange="shop", routing_key="order.*", batch=2, retries=2)
    def book(keys: list[str], messages: list[Message]) -> None:
        routes = [(each.exchange, each.routing_key) for each in messages]
        seen.update(zip(keys, routes, strict=True))
        raise OSError

    with MemoryBroker(app, raise_errors=False) as broker:
        for key in ("order.paid", "order.cancelled"):
            publish(key, key, "shop")
        assert len(broker.consumed("orders").retried) == 2
    assert seen == {(key, ("shop", key)) for key in ("order.paid", "order.cancelled")}


def test_stored_copy_with_a_carried_count_has_its_first_route() -> None:
    properties = BasicProperties(headers=ORIGIN | {"x-carried-delivery-count": 1})
    method = spec.Basic.Deliver(exchange="", routing_key="orders")

    assert route_of(Message.delivered(method, properties, b"")) == ("shop", "order.cancelled")


def test_retry_of_a_carbon_copy_keeps_the_key_of_the_other_queue() -> None:
    encoded = b"".join(BasicProperties(headers={"CC": ["audit"]}).encode())
    copy = copy_for_new_attempt(spec.Basic.Deliver(exchange="", routing_key="orders"), encoded)

    properties = ReceivedProperties().decode(b"".join(copy.encode()))
    retry = Message.delivered(spec.Basic.Deliver(exchange="", routing_key="audit"), properties, b"")
    assert route_of(retry) == ("", "orders")


@pytest.mark.parametrize(
    ("more", "route"),
    [
        ({"x-retries": 1}, ("", "audit")),
        ({"x-failed-queue": "audit"}, ("shop", "order.cancelled")),
    ],
    ids=["of a retry", "of a dead letter"],
)
def test_forwarded_headers_pass_on_only_the_route_of_a_dead_letter(more, route) -> None:
    seen = []

    def audit(message: Message) -> None:
        seen.append(route_of(message))

    with MemoryBroker({"audit": audit}) as broker:
        publish("1", "audit", headers=ORIGIN | more)

    assert seen == [route]
    assert len(broker.published("audit")) == 1
