"""MemoryBroker routes and refuses like a RabbitMQ with the app's definitions."""

from collections.abc import Iterator
from itertools import product
from typing import TYPE_CHECKING, Any, NamedTuple

import pytest

from rabbitmq_workers import App, ConfigError, Message, Publisher, PublishError, Reject, publish
from rabbitmq_workers.consume.definitions import app_definitions
from rabbitmq_workers.delays import find_owner
from rabbitmq_workers.handlers.dispatch import key_matches
from rabbitmq_workers.message import MAX_BODY_BYTES
from rabbitmq_workers.testing import MemoryBroker
from tests.support.harness import WorkerHarness

if TYPE_CHECKING:
    from tests.support.broker import Broker


def ignore(_message: Message) -> None: ...


SHOP = App()
SHOP.declare_queue("t-receipts")
SHOP.declare_exchange("t-unbound")
SHOP.declare_exchange("t-direct", "direct")
SHOP.declare_exchange("t-fanout", "fanout")
SHOP.consumer("t-orders", exchange="t-direct")(ignore)
SHOP.consumer("t-mails", exchange="t-shop", routing_key=["order.*", "*.placed"])(ignore)
SHOP.consumer("t-mails", type="*")(ignore)  # for what BCC routes here under another key
SHOP.consumer("t-audit", exchange="t-fanout")(ignore)
DEFINITIONS = app_definitions(SHOP, "/", (4, 3))


class Route(NamedTuple):
    """A call of `publish`, and its expected result: an error's name, or the queues that get it."""

    key: str
    exchange: str
    options: dict[str, Any]
    expected: str | list[str]
    size: int = 1


UNROUTABLE, REFUSED = "UnroutableError", "RefusedError"
ROUTES = {
    "a queue": Route("t-orders", "", {}, ["t-orders"]),
    "a misspelled queue": Route("t-ordres", "", {}, UNROUTABLE),
    "a misspelled queue, not mandatory": Route("t-ordres", "", {"mandatory": False}, []),
    "no key": Route("", "", {}, UNROUTABLE),
    "an exchange as a queue": Route("t-shop", "", {}, UNROUTABLE),
    "a queue without a consumer": Route("t-receipts", "", {}, []),
    "a dead-letter queue": Route("t-receipts.dead", "", {}, []),
    "a dead-letter exchange": Route("any", "t-orders.dead", {}, []),
    "a misspelled exchange": Route("order.placed", "t-shpo", {}, REFUSED),
    "a misspelled exchange, not mandatory": Route("a", "t-shpo", {"mandatory": False}, REFUSED),
    "key and exchange swapped": Route("t-shop", "order.placed", {}, REFUSED),
    "two matching keys": Route("order.placed", "t-shop", {}, ["t-mails"]),
    "an unbound key": Route("order.paid.late", "t-shop", {}, UNROUTABLE),
    "an unbound key, not mandatory": Route("user", "t-shop", {"mandatory": False}, []),
    "an exchange without bindings": Route("any", "t-unbound", {}, UNROUTABLE),
    "a built-in exchange": Route("t-none", "amq.direct", {}, UNROUTABLE),
    "a built-in headers exchange": Route("t-none", "amq.match", {}, UNROUTABLE),
    "a direct exchange": Route("t-orders", "t-direct", {}, ["t-orders"]),
    "a wildcard on a direct exchange": Route("#", "t-direct", {}, UNROUTABLE),
    "a fanout exchange": Route("any", "t-fanout", {}, ["t-audit"]),
    "a delay": Route("t-orders", "", {"delay": 900}, ["t-orders"]),
    "a delay without delay queues": Route("t-receipts", "", {"delay": 900}, UNROUTABLE),
    "the same, not mandatory": Route(
        "t-receipts", "", {"delay": 900, "mandatory": False}, UNROUTABLE
    ),
    "a delay for a misspelled queue": Route("t-ordres", "", {"delay": 900}, UNROUTABLE),
    "CC": Route("t-orders", "", {"headers": {"CC": ["t-mails"]}}, ["t-orders", "t-mails"]),
    "BCC": Route("user", "t-shop", {"headers": {"BCC": ["order.paid"]}}, ["t-mails"]),
    "CC that is no list": Route("t-orders", "", {"headers": {"CC": "t-mails"}}, REFUSED),
    "a body that is too large": Route("t-orders", "", {}, REFUSED, MAX_BODY_BYTES + 1),
}


@pytest.fixture(scope="module")
def shop_broker(broker: Broker) -> Iterator[Broker]:
    """Declare what `workers definitions` prints for SHOP."""
    with broker.channel() as channel:
        for exchange in DEFINITIONS["exchanges"]:
            channel.exchange_declare(exchange["name"], exchange["type"])
        for queue in DEFINITIONS["queues"]:
            channel.queue_declare(queue["name"], durable=True, arguments=queue["arguments"])
        for each in DEFINITIONS["bindings"]:
            channel.queue_bind(each["destination"], each["source"], each["routing_key"])

    yield broker

    with broker.channel() as channel:
        for queue in DEFINITIONS["queues"]:
            channel.queue_delete(queue["name"])
        for exchange in DEFINITIONS["exchanges"]:
            channel.exchange_delete(exchange["name"])


def try_route(route: Route, publisher: Publisher) -> PublishError | None:
    try:
        publisher.publish(b"x" * route.size, route.key, route.exchange, **route.options)
    except PublishError as error:
        return error
    return None


def take_arrivals(broker: Broker) -> list[tuple[str, list[str]]]:
    """Empty the consumed queues and their delay queues. Return each message's queue and headers."""
    arrivals = []
    with broker.channel() as channel:
        for name in (queue["name"] for queue in DEFINITIONS["queues"]):
            owner = find_owner(name) or name
            if owner not in SHOP.consumers:
                continue

            _, properties, _ = channel.basic_get(name, auto_ack=True)
            if properties:
                arrivals.append((owner, copy_headers(properties.headers or {})))
    return arrivals


def copy_headers(headers: Any) -> list[str]:
    return [name for name in headers if name in ("CC", "BCC")]


@pytest.mark.needs("broker")
@pytest.mark.parametrize("route", ROUTES.values(), ids=list(ROUTES))
def test_route_has_the_same_result_in_memory_and_on_rabbitmq(
    route: Route, shop_broker: Broker
) -> None:
    with Publisher(shop_broker.url()) as publisher:
        real_error = try_route(route, publisher)
    real_arrivals = take_arrivals(shop_broker)

    with MemoryBroker(SHOP) as memory:
        error = try_route(route, Publisher())
        memory.advance(900)
    arrivals = [
        (queue, copy_headers(message.headers))
        for queue in SHOP.consumers
        for message in memory.consumed(queue).acked
    ]

    assert (type(error), arrivals) == (type(real_error), real_arrivals)
    if error is None:
        assert [queue for queue, _ in arrivals] == route.expected
        return

    assert (type(error).__name__, memory.published()) == (route.expected, [])
    if "headers" not in route.options:  # For those, RabbitMQ's error text has an Erlang term.
        assert str(error) == str(real_error).replace(f"'{shop_broker.vhost}'", "'/'")


def test_handler_that_publishes_to_a_misspelled_queue_fails_its_message() -> None:
    app = App()
    app.declare_queue("receipts")
    app.consumer("orders", retries=1)(lambda message: publish(message, "reciepts"))

    with MemoryBroker(app, raise_errors=False) as broker:
        [result] = broker.deliver("orders", ["one"]).results

    assert result.dead
    assert result.dead.headers["x-exception-message"].startswith(
        "The queue 'reciepts' doesn't exist"
    )


def test_queues_of_other_services_take_what_their_bindings_match() -> None:
    with MemoryBroker(queues={"audit": {"shop": ["order.*"]}}) as broker:
        publish("one", "order.placed", "shop")
        publish("two", "audit", delay=60)
        with pytest.raises(PublishError, match=r"No queue is bound .* key 'user'"):
            publish("three", "user", "shop")

    assert [message.body for message in broker.published()] == [b"one", b"two"]


@pytest.mark.parametrize("queues", ["audit", {"audit": ["shop"]}, {"audit": {"shop": "order.*"}}])
def test_queues_of_the_wrong_shape_are_refused(queues: Any) -> None:
    with pytest.raises(ConfigError, match=r"MemoryBroker can't use queues=.* Pass"):
        MemoryBroker(queues=queues)


def test_consumer_of_a_dead_letter_queue_gets_the_dead_letters() -> None:
    def reject(_message: Message) -> None:
        raise Reject("no")

    with MemoryBroker({"orders": reject, "orders.dead": ignore}) as broker:
        broker.publish("one", "orders")

    [letter] = broker.consumed("orders.dead").acked
    assert (letter.body, letter.headers["x-exception-message"]) == (b"one", "no")


def test_queue_that_is_bound_to_a_dead_letter_exchange_gets_a_copy_of_each_letter() -> None:
    app = App()
    app.consumer("failures", exchange="orders.dead")(ignore)
    app.consumer("orders.dead")(ignore)

    @app.consumer("orders")
    def reject(_message: Message) -> None:
        raise Reject("no")

    with MemoryBroker(app) as broker:
        broker.publish("one", "orders")

    for queue in ("failures", "orders.dead"):
        [letter] = broker.consumed(queue).acked
        assert (letter.body, letter.headers["x-exception-message"]) == (b"one", "no")
        assert (letter.exchange, letter.routing_key) == ("orders.dead", "orders")


@pytest.mark.needs("broker")
def test_topic_matching_agrees_with_rabbitmq(broker: Broker, harness: WorkerHarness) -> None:
    keys = ["", "a", "b", "a.b", "a.", ".", "a.b.c", "a..c", "a+"]
    patterns = ["", "a+", "a.", *map(".".join, product("a*#", repeat=2)), "#", "*", "a.#.c"]
    harness.replace_queue(x_queue_type="classic")
    with broker.channel() as channel:
        channel.confirm_delivery()
        for pattern in patterns:
            channel.queue_bind(harness.queue, "amq.topic", pattern)
            for key in keys:
                channel.basic_publish("amq.topic", key, f"{pattern} {key}".encode())
            channel.queue_unbind(harness.queue, "amq.topic", pattern)
    routed = {body.decode() for _, body in harness.fetch(harness.queue)}
    assert routed == {
        f"{it} {key}" for it in patterns for key in keys if key_matches("topic", it, key)
    }
