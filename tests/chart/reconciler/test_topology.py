"""Queues, exchanges, bindings, policies and users, from the values to a broker that has them."""

import json
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

import pytest

from admin.topology.objects import delay_queue_names
from chartproof import Chart, Release, ValuesError, load_values, render
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.running import ChartBroker
from tests.support.reconciler_pod import PAUSE, desired

Named = dict[str, Any]

CASE = Path(__file__).parents[3] / "chart/ci/topology-values.yaml"
BILLING = {"billing-rabbitmq": {"login": "bill", "password": "pay"}}


@pytest.fixture(scope="module")
def release(chart: Chart) -> Release:
    return render(chart, load_values([CASE]))


def named(release: Release, kind: str, name: str) -> Named:
    """Return one of the definitions by its name."""
    definitions: list[Named] = desired(release)[kind]
    (found,) = (each for each in definitions if each["name"] == name)
    return found


@pytest.mark.parametrize(
    ("queue", "type_", "applies_to", "definition"),
    [
        (
            "orders",
            "quorum",
            "quorum_queues",
            {
                "max-length": 1000000,
                "max-length-bytes": 1536 * 2**20,
                "delivery-limit": 3,
                "delayed-retry-type": "failed",
                "delayed-retry-min": 200,
                "delayed-retry-max": 10000,
                "dead-letter-exchange": "orders.dead",
                "dead-letter-strategy": "at-least-once",
                "overflow": "reject-publish",
            },
        ),
        (
            "pause",
            "quorum",
            "quorum_queues",
            {
                **PAUSE,
                "message-ttl": 1000,
                "dead-letter-exchange": "",
                "dead-letter-routing-key": "test",
                "dead-letter-strategy": "at-least-once",
                "overflow": "reject-publish",
            },
        ),
        ("letters", "quorum", "quorum_queues", {"delivery-limit": -1}),
        (
            "mails",
            "classic",
            "classic_queues",
            {
                "message-ttl": 3600000,
                "dead-letter-exchange": "returns",
                "dead-letter-routing-key": "mails",
                "overflow": "reject-publish-dlx",
            },
        ),
        ("clicks", "stream", "streams", {"max-age": "7D", "max-length-bytes": 20000000000}),
    ],
)
def test_queue_limits_become_a_policy_for_that_queue(
    release: Release, queue: str, type_: str, applies_to: str, definition: Named
) -> None:
    assert named(release, "queues", queue)["arguments"]["x-queue-type"] == type_
    policy = named(release, "policies", queue)
    assert policy["pattern"] == f"^{queue}$"
    assert policy["apply-to"] == applies_to
    assert policy["definition"] == definition


def test_queue_without_limits_or_dead_letters_has_no_policy(render: Render) -> None:
    release = render({"queues": {"weekly": {"deadLetter": {"enabled": False}}}})
    assert named(release, "queues", "weekly")["vhost"] == "/"
    assert "weekly" not in [policy["name"] for policy in desired(release)["policies"]]


def test_name_that_is_too_long_only_with_its_suffix_is_refused(render: Render) -> None:
    (message,) = refusals(render, {"producer": {"queue": "ü" * 126}})
    assert "252 bytes, but RabbitMQ allows 255, including a suffix" in message


def test_queues_policies_outrank_every_entry(render: Render) -> None:
    plain = {"pattern": ".*", "definition": {"dead-letter-exchange": "test.dead"}}
    given = {"last": -1, "zero": 0, "first": 999}
    policies = {name: {**plain, "priority": priority} for name, priority in given.items()}
    release = render({"policies": {**policies, "plain": plain}})
    priorities = {each["name"]: each["priority"] for each in desired(release)["policies"]}
    assert priorities["plain"] == priorities["zero"]
    # RabbitMQ applies one policy to a queue, and picks arbitrarily between equal priorities.
    assert priorities["last"] < priorities["zero"] < 0 < priorities["first"] < priorities["test"]
    assert priorities["test"] == priorities["test.dead"] == 1000

    with pytest.raises(ValuesError, match="999"):
        render({"policies": {"above": {**plain, "priority": 1000}}})


def test_policy_named_like_a_workers_queue_is_refused(render: Render) -> None:
    policies = {"orders": {"pattern": "^orders$", "definition": {"max-length": 10}}}
    (refusal,) = refusals(render, {"consumer": {"queues": ["orders"]}, "policies": policies})
    assert refusal.startswith("policies.orders conflicts with the chart's policy")


@pytest.mark.parametrize(
    "path",
    [
        "policies.all.definition.dead-letter-exchange",
        "policies.all.definition.alternate-exchange",
        "queues.orders.arguments.x-dead-letter-exchange",
        "exchanges.events.arguments.alternate-exchange",
    ],
)
def test_missing_dead_letter_or_alternate_exchange_is_refused(
    render_with: Render, path: str
) -> None:
    sets = ("policies.all.pattern=.*", "policies.all.definition.max-length=9", f"{path}=spare")
    (refusal,) = refusals(render_with, *sets)
    assert refusal.startswith(f"{path} is spare, but there is no exchange of that name")
    for way_out in ("exchanges.spare.type=fanout", "broker.definitions.existingSecret=theirs"):
        assert render_with(*sets, way_out).manifests


@pytest.mark.parametrize("type_", ["quorum", "classic", "stream"])
def test_queue_is_declared_in_its_workers_virtual_host(render: Render, type_: str) -> None:
    producer, queues = {"queue": "orders", "vhost": "shop"}, {"orders": {"type": type_}}
    release = render({"vhosts": ["shop"], "producer": producer, "queues": queues})
    assert named(release, "queues", "orders")["vhost"] == "shop"


@pytest.mark.parametrize("vhost", ["workers.orders.vhost=shop", "queues.orders.vhost=shop"])
def test_dead_letters_are_consumed_in_their_queues_virtual_host(
    render_with: Render, vhost: str
) -> None:
    orders = "workers.orders.role=consumer,workers.orders.queues={orders}"
    dead = "workers.dead.role=consumer,workers.dead.queues={orders.dead}"
    release = render_with("vhosts={shop}", vhost, orders, dead)
    assert named(release, "queues", "orders.dead")["vhost"] == "shop"
    assert release.get("Secret", "dead").body["stringData"]["MQ_URL"].endswith("/shop")


def test_dead_letter_exchange_may_come_from_exchanges_or_imported_definitions(
    render: Render,
) -> None:
    queues = {"orders": {"deadLetter": {"exchange": "dlx"}}}
    consumer = {"queues": ["orders"], "vhost": "shop"}
    exchanges = {"dlx": {"vhost": "shop"}}
    render({"vhosts": ["shop"], "consumer": consumer, "queues": queues, "exchanges": exchanges})
    render({"broker": {"definitions": {"existingSecret": "theirs"}}, "queues": queues})


def test_drop_head_queue_gets_no_at_least_once_dead_lettering(render: Render) -> None:
    queues = {"orders": {"overflow": "drop-head", "deadLetter": {"enabled": True}}}
    policy = named(render({"queues": queues}), "policies", "orders")
    assert policy["definition"] == {
        **PAUSE,
        "dead-letter-exchange": "orders.dead",
        "overflow": "drop-head",
    }


def test_entry_for_a_workers_queue_adds_to_the_defaults(render: Render) -> None:
    release = render(
        {"consumer": {"queues": ["orders"]}, "queues": {"orders": {"maxLength": 10}}},
    )
    more = named(release, "policies", "orders")["definition"]
    assert more.pop("max-length") == 10
    assert more.pop("dead-letter-exchange") == "orders.dead"
    plain = named(render({}), "policies", "test")["definition"]
    assert more == {key: plain[key] for key in plain if key != "dead-letter-exchange"}


def test_dead_letter_queue_has_no_delivery_limit(render: Render) -> None:
    queues = {"orders": {"deadLetter": {"enabled": True}, "deliveryLimit": 2}}
    release = render({"queues": queues})
    for dead in ("test.dead", "orders.dead"):
        assert named(release, "queues", dead)["arguments"] == {
            "x-queue-type": "quorum",
            "x-delivery-limit": -1,
        }
        assert named(release, "policies", dead)["definition"] == {"delivery-limit": -1}


def test_consumed_dead_letter_queue_gets_no_defaults(render: Render) -> None:
    release = render(
        {
            "vhosts": ["apart"],
            "queues": {
                "orders": {"deadLetter": {"enabled": True}},
                "bills": {"vhost": "apart", "deadLetter": {"enabled": True}},
            },
            "workers": {
                "mender": {"role": "consumer", "queues": ["test.dead"]},
                "clerk": {"role": "consumer", "queues": ["orders.dead"]},
                "payer": {"role": "consumer", "queues": ["bills.dead"], "vhost": "/"},
            },
        }
    )
    for dead in ("test.dead", "orders.dead"):
        assert named(release, "queues", dead)["arguments"]["x-delivery-limit"] == -1
        assert named(release, "policies", dead)["definition"] == {"delivery-limit": -1}
    # The consumed bills.dead is in another virtual host than bills, so it is an ordinary queue,
    # with a dead-letter queue of its own.
    assert named(release, "queues", "bills.dead.dead")["vhost"] == "/"


def test_users_secret_has_the_keys_of_a_service_binding(render: Render) -> None:
    release = render(
        {"users": {"shop": {"username": "s/hop", "password": "p@ss", "permissions": {"/": {}}}}}
    )
    secret = release.get("Secret", "broker-user-shop").body["stringData"]
    url = urlsplit(secret["connection_string"])
    assert (unquote(url.username or ""), unquote(url.password or "")) == ("s/hop", "p@ss")
    assert (url.scheme, url.hostname, str(url.port)) == ("amqp", secret["host"], secret["port"])
    assert secret["host"] == f"{release.get('Service', 'broker').name}.default.svc"
    assert secret.keys() == {
        *("username", "password", "host", "port", "connection_string", "provider", "type"),
    }


def test_space_in_a_password_is_percent_encoded_in_the_users_url(render: Render) -> None:
    release = render({"users": {"shop": {"password": "a b+c", "permissions": {"/": {}}}}})
    secret = release.get("Secret", "broker-user-shop").body["stringData"]
    assert secret["connection_string"].startswith("amqp://shop:a%20b%2Bc@")


def test_url_of_a_user_with_one_virtual_host_names_it(render: Render) -> None:
    users = {"shop": {"permissions": {"a/b": {"read": ".*"}}}}
    release = render({"vhosts": ["a/b"], "users": users})
    secret = release.get("Secret", "broker-user-shop").body["stringData"]
    assert secret["connection_string"].endswith(":5672/a%2Fb")
    assert len(secret["password"]) >= 32


def test_added_user_restarts_no_broker(render: Render) -> None:
    auth = {"password": "a", "workerPassword": "b", "erlangCookie": "c"}
    values = {"broker": {"auth": auth}}
    more = render({**values, "users": {"shop": {}}}).get("StatefulSet", "broker")
    assert more.body == render(values).get("StatefulSet", "broker").body


@pytest.fixture
def broker(topology_broker: ChartBroker) -> ChartBroker:
    return topology_broker


def list_by_ctl(broker: ChartBroker, *words: str) -> list[Named]:
    """Return what a command of rabbitmqctl lists."""
    found: list[Named] = json.loads(broker.ctl("--formatter=json", *words))
    return found


def list_by_api(broker: ChartBroker, path: str) -> Any:
    """Return what the management API lists, in far less time than rabbitmqctl takes."""
    return broker.answer_to("admin", "admin-password", path)[1]


@pytest.mark.needs("broker", "rabbitmq-4.3")
@pytest.mark.slow
def test_broker_has_every_queue_with_its_limits(broker: ChartBroker) -> None:
    found = {
        queue["name"]: (queue["type"].removeprefix("rabbit_").removesuffix("_queue"), queue)
        for queue in list_by_ctl(
            broker, "list_queues", "name", "type", "effective_policy_definition"
        )
    }
    types = {name: type_ for name, (type_, _) in found.items()}
    assert types == {
        "test": "quorum",
        "test.dead": "quorum",
        "test.helm-test": "quorum",
        "orders": "quorum",
        "orders.dead": "quorum",
        "mails": "classic",
        "clicks": "stream",
        "letters": "quorum",
        "pause": "quorum",
        "thumbnails": "classic",
        "thumbnails.dead": "quorum",
        **dict.fromkeys([*delay_queue_names("test"), *delay_queue_names("thumbnails")], "quorum"),
    }
    limits = found["orders"][1]["effective_policy_definition"]
    assert limits["max-length-bytes"] == 1536 * 2**20
    assert found["letters"][1]["effective_policy_definition"]["delivery-limit"] == -1
    assert found["thumbnails"][1]["effective_policy_definition"]["consumer-timeout"] == 7_200_000
    assert found["clicks"][1]["effective_policy_definition"]["max-age"] == "7D"
    weekly = list_by_ctl(broker, "list_queues", "--vhost=reports", "name")
    assert {queue["name"] for queue in weekly} == {"weekly", "weekly.dead"}


@pytest.mark.needs("broker", "rabbitmq-4.3")
@pytest.mark.slow
def test_broker_has_every_binding_and_policy(broker: ChartBroker) -> None:
    columns = ("source", "destination", "destination_type", "routing_key")
    bindings = {
        tuple(each[column] for column in columns) for each in list_by_api(broker, "bindings/%2F")
    }
    assert {
        ("events", "orders", "queue", "order.*"),
        ("events", "returns", "exchange", "#"),
        ("amq.headers", "clicks", "queue", ""),
        ("orders.dead", "orders.dead", "queue", ""),
    } <= bindings
    policies = {each["name"]: each for each in list_by_api(broker, "policies/%2F")}
    assert policies["chart:returns|max-length=100"]["priority"] == 10


@pytest.mark.needs("broker", "rabbitmq-4.3")
@pytest.mark.slow
def test_application_user_is_limited_to_its_permissions(broker: ChartBroker) -> None:
    with broker.connection("shop", "shop-password") as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("events", "order.new", b"an order")
        with pytest.raises(Exception, match="ACCESS_REFUSED"):
            channel.basic_get("orders")
    with broker.connection("bill", "pay") as connection:
        assert connection.channel().basic_get("orders", auto_ack=True)[2] == b"an order"
        with pytest.raises(Exception, match="ACCESS_REFUSED"):
            connection.channel().queue_delete("orders")
    login = ("prometheus@example.com", "prometheus-password")
    assert broker.answer_to(*login, "overview")[0] == 200
    assert broker.answer_to(*login, "users")[0] == 401


@pytest.mark.needs("broker", "rabbitmq-4.3")
@pytest.mark.slow
def test_running_broker_declares_what_an_upgrade_adds(chart: Chart, broker: ChartBroker) -> None:
    values = load_values([CASE])
    values["vhosts"].append("added")
    values["queues"]["more"] = {"vhost": "added", "maxLength": 5, "deadLetter": {"enabled": False}}
    values["queues"]["letters"]["maxLength"] = 4
    with broker.connection("worker", "worker-password") as connection:
        broker.upgrade(render(chart, values), BILLING)
        connection.process_data_events(0)
    assert [queue["name"] for queue in list_by_api(broker, "queues/added")] == ["more"]
    policies = {each["name"]: each["definition"] for each in list_by_api(broker, "policies")}
    assert policies["chart:more|max-length=5"] == {"max-length": 5, "overflow": "reject-publish"}
    assert policies["chart:letters|delivery-limit=-1,max-length=4"]["max-length"] == 4


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        ({"queues": {"amq.mine": {}}}, "the queue amq.mine has a reserved name"),
        ({"users": {"administrator": {}}}, "users.administrator is reserved"),
        ({"queues": {"test.dead": {"maxLength": 1}}}, "queues.test.dead conflicts with the queue"),
        (
            {"queues": {"a": {"type": "stream", "messageTtlSeconds": 0.001}}},
            "queues.a.messageTtlSeconds is set, but stream queues do not support it",
        ),
        (
            {"queues": {"a": {"type": "classic", "deliveryLimit": 1}}},
            "queues.a.deliveryLimit is set, but classic queues do not support it",
        ),
        (
            {"queues": {"a": {"overflow": "reject-publish-dlx"}}},
            "queues.a.overflow is reject-publish-dlx, which only classic queues support",
        ),
        ({"queues": {"a": {"vhost": "b"}}}, "queues.a.vhost is b, which is not in vhosts"),
        (
            {"queues": {"a": {"deadLetter": {"queue": "b"}}}},
            "queues.a.deadLetter.queue is b, but there is no queue of that name",
        ),
        (
            {"queues": {"a": {"type": "classic", "deadLetter": {"exchange": "b"}}}},
            "queues.a.deadLetter.exchange is b, but there is no exchange of that name",
        ),
        (
            {"queues": {"a": {"deadLetter": {"exchange": "amq.topics"}}}},
            "queues.a.deadLetter.exchange is amq.topics, but there is no exchange of that name",
        ),
        (
            {"policies": {"test": {"pattern": "a", "definition": {"max-length": 1}}}},
            "policies.test conflicts with the chart's policy for the queue test",
        ),
        (
            {"policies": {"test.dead": {"pattern": "a", "definition": {"max-length": 1}}}},
            "policies.test.dead conflicts with the chart's policy for the dead letters of test",
        ),
        (
            {"users": {"a": {"permissions": {"b": {}}}}},
            "users.a.permissions has b, which is not in vhosts",
        ),
        (
            {"users": {"a": {"username": "worker"}}},
            'users.a has the name "worker", which broker.auth.workerUsername already uses',
        ),
        (
            {"users": {"a": {"username": "b"}, "b": {}}},
            'users.b has the name "b", which users.a already uses',
        ),
        ({"exchanges": {"e" * 256: {}}}, "a name of 256 bytes, but RabbitMQ allows 255"),
        ({"queues": {"ü" * 128: {}}}, "a name of 256 bytes, but RabbitMQ allows 255"),
        ({"tests": {"queue": "ü" * 130}}, "a name of 260 bytes, but RabbitMQ allows 255"),
        (
            {
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqps://u:p@h/"},
                "queues": {"a": {"maxLength": 1}},
            },
            "queues.a.maxLength is set, but broker.enabled is false",
        ),
    ],
    ids=str,
)
def test_invalid_topology_is_refused_with_its_path(
    render: Render, values: Named, refusal: str
) -> None:
    (message,) = refusals(render, values)
    assert refusal in message


def test_built_in_exchanges_exist_in_every_virtual_host(render: Render) -> None:
    apart = {"vhost": "apart", "deadLetter": {"exchange": "amq.fanout"}}
    queues = {
        "a": {**apart, "bindings": {"amq.direct": ["a"]}},
        "test": {"bindings": {"amq.rabbitmq.event": ["#"]}},
    }
    assert render({"vhosts": ["apart"], "queues": queues}).manifests


@pytest.mark.parametrize(
    "expression",
    [
        "queues.orders.typ=classic",
        "queues.orders.type=lazy",
        "queues.orders.maxAgeSeconds=7D",
        "queues.orders.deliveryLimit=-2",
        "queues.orders.consumerTimeoutSeconds=1799",
        "queues.orders.retries=-2",
        "queues.orders.backoffSeconds=5",
        "exchanges.events.type=topics",
        "queues.orders.bindings.events=order.*",
        "policies.all.pattern=.*",
        "users.shop.tags[0]=admin",
    ],
)
def test_malformed_topology_is_refused_by_the_schema(render_with: Render, expression: str) -> None:
    with pytest.raises(ValuesError) as refusal:
        render_with(expression)
    assert expression.partition(".")[0] in str(refusal.value)


def test_workers_queue_can_disable_inherited_dead_letters(render: Render) -> None:
    queues = {"orders": {"deadLetter": {"enabled": False}}}
    release = render({"consumer": {"queues": ["orders"]}, "queues": queues})
    declared = [queue["name"] for queue in desired(release)["queues"]]
    assert "orders.dead" not in declared
    assert "test.dead" in declared


@pytest.mark.parametrize("default", [{"exchange": "dlx"}, {"queue": "parked"}, {"enabled": False}])
def test_binding_to_dead_letters_that_go_elsewhere_is_refused_until_the_queue_has_its_own(
    render: Render, default: dict[str, Any]
) -> None:
    """The recipe for long jobs marks a job as failed by a copy of its dead letter."""
    values: dict[str, Any] = {
        "queueDefaults": {"deadLetter": default},
        "exchanges": {"dlx": {"type": "fanout"}},
        "consumer": {"queues": ["reports", "reports.failures"]},
        "queues": {"parked": {}, "reports.failures": {"bindings": {"reports.dead": ["#"]}}},
    }

    (refusal,) = refusals(render, values)
    assert "Set queues.reports.deadLetter to {enabled: true}" in refusal
    assert "add it to exchanges" not in refusal.lower()

    values["queues"] |= {"reports": {"deadLetter": {"enabled": True}}}
    (policy,) = (it for it in desired(render(values))["policies"] if it["pattern"] == "^reports$")
    assert policy["definition"]["dead-letter-exchange"] == "reports.dead"
