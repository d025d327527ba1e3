"""Releases that use a shared broker, where they have only a policymaker's login."""

import re
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pika
import pytest
import yaml
from pika.adapters.blocking_connection import BlockingChannel
from pika.exceptions import ChannelClosedByBroker
from prometheus_client.parser import text_string_to_metric_families

from admin.commands.doctor import examine
from admin.common.findings import EDITED, FOREIGN, IGNORED, LEFTOVER, REFUSED
from admin.common.management import Management
from admin.reconciler import changes
from admin.reconciler.pause import pause, resume
from admin.topology import notes
from admin.topology.plan import Change
from admin.topology.policies import group_by_name
from chartproof import Chart
from tests.admin.services import DEPLOYER, Service, add_deployer, consuming, topology
from tests.support import program
from tests.support.broker import OldBroker
from tests.support.deployment import EVERYTHING, OPERATOR, Deployment, Values
from tests.support.guide import read_files
from tests.support.waiting import wait_until
from tests.support.worker_process import ask

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

AddService = Callable[..., Service]
VHOST = "apps"
BILLING = """\
from rabbitmq_workers import App

app = App()
app.declare_queue("receipts")


@app.consumer("invoices", exchange="orders", routing_key="order.*", retries=1, backoff=0.05)
def invoice(body: bytes) -> None:
    raise ValueError("the ledger is closed")
"""
CATCH_ALL = {"pattern": ".*", "priority": 1, "definition": {"max-length": 8_000_000}}
"""A policy that matches every queue, like the default on Amazon MQ."""


@pytest.fixture
def shop(add_service: AddService) -> Service:
    return add_service("shop")


@pytest.fixture
def billing(add_service: AddService) -> Service:
    return add_service("billing")


@pytest.fixture
def channel(shop: Service) -> Iterator[BlockingChannel]:
    with pika.BlockingConnection(pika.URLParameters(shop.url)) as connection:
        yield connection.channel()


def bound(*keys: str, **entry: object) -> Values:
    return {"bindings": {"amq.topic": list(keys)}, **entry}


def policies(deployment: Deployment, queue: str) -> dict[str, Values]:
    """Return the definitions of the policies that are for just this queue, by their names."""
    found = group_by_name(deployment.get("policies", VHOST))
    return {each["name"]: each["definition"] for each in found if each["pattern"] == f"^{queue}$"}


def routes(deployment: Deployment) -> set[tuple[str, str, str]]:
    """Return the queue, routing key and owner of each binding of amq.topic."""
    found = deployment.get("exchanges", VHOST, "amq.topic", "bindings", "source")
    return {
        (each["destination"], each["routing_key"], each["arguments"].get("x-owner", ""))
        for each in found
    }


def depth(url: str, queue: str) -> int:
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        return connection.channel().queue_declare(queue, passive=True).method.message_count or 0


def assert_billing_loses_no_failing_message(service: Service, folder: Path) -> None:
    """Install what `workers values` prints, fail 20 messages, and have the broker reject one."""
    (folder / "billing.py").write_text(BILLING)
    printed = program.run("values", "billing:app", "--no-code", PYTHONPATH=folder)
    assert service.upgrade(yaml.safe_load(printed.stdout)) == []

    with pika.BlockingConnection(pika.URLParameters(service.url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for _ in range(21):
            channel.basic_publish("orders", "order.placed", b"x", mandatory=True)
        channel.basic_get("invoices")
        channel.basic_reject(1, requeue=False)

    worker = {"MQ_HANDLER": "billing:app", "MQ_HEALTH_PORT": 0, "MQ_IDLE_EXIT": 1}

    def is_done() -> bool:
        program.run("run", MQ_URL=service.url, PYTHONPATH=folder, **worker)
        return depth(service.url, "invoices.dead") == 21

    wait_until(is_done, 60)
    assert depth(service.url, "receipts") == 0


def test_output_of_workers_values_installs_and_loses_no_failing_message(
    deployment: Deployment, billing: Service, tmp_path: Path
) -> None:
    deployment.send("PUT", "policies", VHOST, "default", **CATCH_ALL)
    assert_billing_loses_no_failing_message(billing, tmp_path)


def test_rabbitmq_3_13_with_a_catch_all_policy_needs_no_administrator(
    chart: Chart, tmp_path: Path
) -> None:
    with OldBroker() as broker:
        add_deployer(broker, "guest:guest", VHOST)
        assert broker.ask(f"/api/policies/{VHOST}/default", "PUT", CATCH_ALL)[0] == 201
        # On RabbitMQ 3 a dead-letter queue needs no setting. It still needs its own policy, or a
        # broader policy such as `short` would drop its oldest messages.
        short = {"pattern": "dead$", "priority": 2, "definition": {"max-length": 5}}
        assert broker.ask(f"/api/policies/{VHOST}/short", "PUT", short)[0] == 201
        service = Service(chart, broker, VHOST, "billing")

        with closing(service.pod):
            broker.permit(DEPLOYER, ".*", "^(?!orders)", VHOST)
            values = consuming("invoices", invoices={"bindings": {"orders": ["#"]}}) | {
                "exchanges": {"orders": {"type": "topic"}}
            }
            (finding,) = service.attempt(values)
            assert finding.subject.startswith("binding from orders to invoices ")
            assert "ask the broker's owner" in finding.next_step

            broker.permit(DEPLOYER, ".*", ".*", VHOST)
            broker.delete_user("guest")
            assert_billing_loses_no_failing_message(service, tmp_path)

            service.pod.start()
            code, output = service.pod.run("doctor")
            assert (code, "3.13.7" in output) == (0, True), output


def test_login_of_the_guide_renames_its_queue_and_reads_no_other_services(
    deployment: Deployment, shop: Service
) -> None:
    platform = yaml.safe_load(read_files("guides/chart/shared-broker.md")["platform.yaml"])
    deployment.upgrade({name: platform[name] for name in ("vhosts", "exchanges", "queues")})
    rights = platform["users"]["shop-management"]["permissions"][VHOST]
    deployment.send("PUT", "permissions", VHOST, DEPLOYER, **rights)

    for queue in ("shop-timeline", "shop-history"):
        values = consuming(queue, **{queue: {"bindings": {"events": ["#"]}}})
        shop.upgrade(values | {"exchanges": {"events": {"type": "topic"}}})

    with (
        pika.BlockingConnection(pika.URLParameters(shop.url)) as connection,
        pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"),
    ):
        connection.channel().basic_get("billing-invoices")


def test_unchanged_service_sends_no_change(shop: Service) -> None:
    values = consuming("orders", orders=bound("a", maxLength=5), receipts={})
    shop.upgrade(values)
    assert shop.upgrade(values) == []
    assert shop.pod.reconciler.applied == 0


def test_changing_one_service_keeps_equal_bindings_of_another_service_or_a_client(
    deployment: Deployment, shop: Service, billing: Service, channel: BlockingChannel
) -> None:
    shop.upgrade(consuming("orders", orders=bound("a")))
    billing.upgrade(consuming("invoices", invoices=bound("a")))
    channel.queue_bind("invoices", "amq.topic", "a")

    billing.upgrade(consuming("invoices", invoices=bound("a", "b")))
    billing.upgrade(consuming("invoices", invoices={"bindings": {}}))
    assert routes(deployment) == {("orders", "a", shop.owner), ("invoices", "a", "")}
    assert shop.pod.reconcile() == []


@pytest.mark.parametrize("values", [consuming("orders"), consuming(orders={"maxLength": 1})])
def test_queue_of_another_release_is_refused_before_anything_changes(
    deployment: Deployment, shop: Service, billing: Service, values: Values
) -> None:
    shop.upgrade(consuming("orders"))
    before = deployment.get("definitions")
    values = values | {"exchanges": {"new": {}}}

    output = billing.refusal(values)
    assert "it belongs to the release shop-rabbitmq-workers in the namespace shop" in output
    assert "queues.orders.adopt: true" in output

    (finding,) = billing.attempt(values)
    assert (finding.code, finding.subject) == (REFUSED, "queue orders in vhost apps")
    assert deployment.get("definitions") == before


def test_conflict_in_the_release_with_the_broker_delays_no_revocation(
    deployment: Deployment, add_service: AddService
) -> None:
    add_service("shop", "/").upgrade(consuming("orders"))
    deployment.upgrade({"users": {"app": {"password": "leaked"}}})
    permissions = deployment.get("permissions", "/", "worker")

    values = {"consumer": {"queues": ["orders"]}, "broker": {"auth": {"workerPassword": "new"}}}
    assert "queue orders" in {finding.subject for finding in deployment.attempt(values)}
    assert deployment.get("users", "app") is None
    assert deployment.broker.accepts("worker", "new")
    assert deployment.get("permissions", "/", "worker") == permissions


@pytest.mark.parametrize("is_publisher_first", [True, False])
def test_queue_goes_to_its_consumer_in_any_order_of_installation(
    deployment: Deployment, shop: Service, billing: Service, is_publisher_first: bool
) -> None:
    installs = [(shop, consuming(invoices={})), (billing, consuming("invoices"))]
    for service, values in installs if is_publisher_first else reversed(installs):
        service.upgrade(values)

    assert (shop.pod.reconcile(), billing.pod.reconcile()) == ([], [])
    (name,) = policies(deployment, "invoices")
    assert name == f"{billing.owner}:invoices"


def test_hand_made_queue_is_consumed_as_it_is_with_delay_queues_and_a_warning(
    deployment: Deployment, billing: Service, channel: BlockingChannel
) -> None:
    channel.queue_declare("legacy", durable=True)
    (finding,) = billing.upgrade(consuming("legacy"))
    assert (finding.code, finding.subject) == (FOREIGN, "queue legacy in vhost apps")
    assert policies(deployment, "legacy") == {}
    assert deployment.get("queues", VHOST, "legacy.delay.5s")
    assert deployment.get("queues", VHOST, "legacy.dead")

    assert billing.upgrade(consuming("legacy", legacy={"adopt": False})) == []
    assert "declared by hand" in billing.refusal(consuming("legacy", legacy=bound("a")))


def test_adopted_queue_keeps_its_messages_and_bindings_and_gets_our_policy(
    deployment: Deployment, billing: Service, channel: BlockingChannel
) -> None:
    channel.queue_declare("legacy", durable=True, arguments={"x-queue-type": "quorum"})
    for key in ("a", "theirs"):
        channel.queue_bind("legacy", "amq.topic", key)
    old = {"pattern": "^legacy$", "definition": {"max-length": 9}}
    deployment.send("PUT", "policies", VHOST, "legacy", **old)
    channel.confirm_delivery()
    channel.basic_publish("amq.topic", "a", b"x")

    assert billing.upgrade(consuming("legacy", legacy=bound("a", adopt=True))) == []
    assert billing.upgrade(consuming("legacy", legacy=bound("a"))) == []
    assert routes(deployment) == {
        ("legacy", "a", billing.owner),
        ("legacy", "a", ""),
        ("legacy", "theirs", ""),
    }
    assert list(policies(deployment, "legacy")) == [f"{billing.owner}:legacy"]
    assert depth(billing.url, "legacy") == 1


def test_binding_and_policy_of_another_client_stay_while_adopt_is_set(
    deployment: Deployment, billing: Service, channel: BlockingChannel
) -> None:
    billing.upgrade(consuming("orders", orders=bound("a", adopt=True)))
    channel.queue_bind("orders", "amq.topic", "a")
    theirs = {"pattern": "^orders$", "definition": {"max-length": 9}}
    deployment.send("PUT", "policies", VHOST, "orders", **theirs)

    assert billing.upgrade(consuming("orders", orders=bound("a", adopt=True, maxLength=5))) == []
    assert routes(deployment) == {("orders", "a", billing.owner), ("orders", "a", "")}
    assert "orders" in policies(deployment, "orders")

    channel.confirm_delivery()
    channel.basic_publish("amq.topic", "a", b"x")
    assert depth(billing.url, "orders") == 1


def test_queue_of_a_producer_is_left_to_the_client_that_starts_later(
    deployment: Deployment, shop: Service, channel: BlockingChannel
) -> None:
    assert shop.upgrade(consuming() | {"producer": {"queue": "theirs"}}) == []
    assert "theirs" not in str(deployment.get("definitions"))

    channel.queue_declare("theirs", durable=True)
    assert shop.pod.reconcile() == []


def test_queue_of_a_producer_is_declared_if_it_has_an_empty_entry(shop: Service) -> None:
    shop.upgrade(consuming(receipts={}) | {"producer": {"queue": "receipts"}})
    assert depth(shop.url, "receipts") == 0


def test_loser_of_a_race_for_a_new_queue_stops_before_its_policy_and_bindings(
    deployment: Deployment, shop: Service, billing: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    apply = changes.apply

    def apply_after_shop(api: Management, change: Change, node: str) -> None:
        monkeypatch.undo()
        shop.upgrade(consuming("orders"))
        apply(api, change, node)

    monkeypatch.setattr(changes, "apply", apply_after_shop)
    findings = billing.attempt(consuming("orders", orders=bound("a")))
    assert [each.subject for each in findings if each.code == REFUSED] == [
        "queue orders in vhost apps"
    ]

    assert list(policies(deployment, "orders")) == [f"{shop.owner}:orders"]
    assert routes(deployment) == set()
    claims = deployment.get("exchanges", VHOST, f"owner:{billing.owner}", "bindings", "source")
    assert "orders" not in {each["destination"] for each in claims}
    assert shop.pod.reconcile() == []


def test_queue_that_left_the_values_is_a_leftover_only_for_its_owner(
    shop: Service, billing: Service
) -> None:
    shop.upgrade(consuming(orders={"maxLength": 9}))
    billing.upgrade(consuming(orders={}))
    assert billing.upgrade(consuming()) == []

    findings = shop.upgrade(consuming())
    assert [(each.code, each.subject) for each in findings] == [
        (LEFTOVER, "queue orders in vhost apps"),
    ]
    assert "kubectl" not in findings[0].next_step


def test_exchange_of_another_type_is_refused(shop: Service, billing: Service) -> None:
    shop.upgrade(consuming() | {"exchanges": {"orders": {"type": "topic"}}})
    output = billing.refusal(consuming() | {"exchanges": {"orders": {"type": "fanout"}}})
    assert "exchange orders in vhost apps: its type is topic" in output


def test_policy_that_outranks_ours_is_refused_until_the_advice_is_followed(
    deployment: Deployment, shop: Service
) -> None:
    deployment.send("PUT", "policies", VHOST, "default", **CATCH_ALL | {"priority": 1000})
    assert "policy default in vhost apps: it displaces" in shop.refusal(consuming("a"))

    higher = {"externalBroker": {"management": {"policyPriority": 1001}}}
    assert [finding.code for finding in shop.upgrade(consuming("a") | higher)] == [IGNORED]

    deployment.send("PUT", "policies", VHOST, "default", **CATCH_ALL | {"priority": 5000})
    assert "policyPriority above" in shop.refusal(consuming("a") | higher)


@pytest.mark.parametrize(
    ("right", "name"),
    [
        ("configure", "orders.delay.5s"),
        ("configure", "orders.dead"),
        ("configure", "owner:shop.shop-rabbitmq-workers"),
        ("write", "orders"),
        ("write", "amq.default"),
        ("read", "amq.topic"),
    ],
)
def test_missing_permission_is_named_and_binds_no_queue_without_its_policy(
    deployment: Deployment, shop: Service, right: str, name: str
) -> None:
    rights = EVERYTHING | {right: f"^(?!{name}$)"}
    deployment.send("PUT", "permissions", VHOST, DEPLOYER, **rights)

    findings = shop.attempt(consuming("orders", orders=bound("a")))
    refusal = next(finding for finding in findings if finding.code == REFUSED)
    assert re.search(f"{DEPLOYER} needs .*{right}( and read)? on {name}[,.] ", refusal.next_step)
    assert policies(deployment, "orders") or not routes(deployment)

    deployment.send("PUT", "permissions", VHOST, DEPLOYER, **EVERYTHING)
    assert shop.pod.reconcile() == []


@pytest.mark.parametrize(
    ("tags", "secret", "reason"),
    [
        (["management"], {}, "lacks the tag policymaker"),
        ([], {}, "a wrong password, or no policymaker tag"),
        (["policymaker"], {"password": "s3cret"}, "a wrong password"),
        (
            ["policymaker"],
            {"MQ_URL": "amqp://a:s3cret@b/%2F"},
            "no permissions in the virtual host /",
        ),
    ],
)
def test_insufficient_login_is_refused_with_what_it_lacks(
    deployment: Deployment, shop: Service, tags: list[str], secret: dict[str, str], reason: str
) -> None:
    add_deployer(deployment.broker, f"{OPERATOR}:{OPERATOR}", VHOST, tags)
    for content in shop.secrets.values():
        content.update(secret)

    output = shop.refusal(consuming("a"))
    assert reason in output
    assert "s3cret" not in output


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("", "is missing, or has no url"),
        ("http://127.0.0.1:1", "Connection refused"),
        ("a:s3cret@broker", "the management URL is invalid"),
    ],
)
def test_broker_out_of_reach_blocks_no_upgrade_and_the_reconciler_says_why(
    shop: Service, url: str, reason: str
) -> None:
    shop.secrets["rabbitmq-management"]["management_url"] = url
    release = shop.render(consuming("a"))
    is_admitted, output = shop.admit(release)
    assert (is_admitted, output.startswith("not checked: ")) == (True, True)

    shop.pod.deploy(release, shop.secrets)
    shop.pod.start()
    (finding,) = shop.pod.status().drift
    assert reason in finding.message
    assert "s3cret" not in output + repr(finding)


def test_limit_raised_by_hand_stays_until_its_value_changes(
    deployment: Deployment, shop: Service
) -> None:
    shop.upgrade(consuming(a={"maxLength": 3}))
    policy = deployment.stored_policy(f"{shop.owner}:a", VHOST)
    policy["definition"]["max-length"] = 100
    deployment.send("PUT", "policies", VHOST, policy["name"], **policy)
    assert [finding.code for finding in shop.upgrade(consuming(a={"maxLength": 3}))] == [EDITED]
    assert policies(deployment, "a")[f"{shop.owner}:a"]["max-length"] == 100

    assert shop.upgrade(consuming(a={"maxLength": 5})) == []
    assert policies(deployment, "a")[f"{shop.owner}:a"]["max-length"] == 5


def test_untagged_login_cannot_pause_a_service(deployment: Deployment, shop: Service) -> None:
    shop.upgrade(consuming("a"))
    deployment.send("PUT", "users", "app", password="pw", tags=[])
    deployment.send("PUT", "permissions", VHOST, "app", **EVERYTHING)
    url = deployment.broker.url("app", "pw", VHOST)
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        for exchange in (f"owner:{shop.owner}", "amq.direct"):
            connection.channel().exchange_bind(exchange, exchange, "paused", {"value": "1"})

    assert shop.upgrade(consuming("a", "b")) == []
    assert deployment.get("queues", VHOST, "b")


def test_pause_of_a_service_says_to_scale_its_reconciler(shop: Service) -> None:
    shop.upgrade(consuming())
    reconciler = shop.render(consuming()).get("Deployment", "reconciler").name

    code, output = shop.pod.run("pause")
    assert code == 2
    assert output.endswith(f"kubectl scale --namespace shop deploy/{reconciler} --replicas=0\n")


def test_pause_of_the_platform_stops_no_service(deployment: Deployment, shop: Service) -> None:
    assert pause(deployment.pod.settings)
    assert shop.upgrade(consuming("a")) == []


def test_doctor_and_metrics_cover_own_queues_and_name_an_abandoned_one(
    shop: Service, billing: Service, channel: BlockingChannel
) -> None:
    odd = 'a"\\b'
    values = consuming(log={"type": "stream"}, **{odd: {"maxLength": 9}})
    shop.upgrade(values)
    billing.upgrade(consuming("invoices", invoices=bound("#")))
    channel.basic_publish("amq.topic", "a", b"x")
    for queue in (f"{odd}.dead", "invoices.dead"):
        channel.basic_publish("", queue, b"x")
    shop.pod.start()

    def subjects() -> set[tuple[str, str]]:
        return {(each.code, each.subject) for each in examine(shop.pod.settings).findings}

    wanted = {
        ("abandoned", "queue invoices in vhost apps"),
        ("dead-letters", f"queue {odd} in vhost apps"),
    }
    wait_until(lambda: subjects() == wanted, 30, every_s=1)
    code, output = shop.pod.run("doctor")
    assert (code, "invoices.dead" in output) == (0, False)

    families = text_string_to_metric_families(ask(shop.pod.port, "/metrics")[1])
    (counts,) = (each for each in families if each.name == "rabbitmq_reconciler_queue_messages")
    assert {each.labels["queue"]: each.value for each in counts.samples} == {
        odd: 0,
        f"{odd}.dead": 1,
        f"{shop.owner}.helm-test": 0,
    }

    shop.secrets["rabbitmq-management"]["management_url"] = "http://127.0.0.1:1"
    shop.pod.deploy(shop.render(values), shop.secrets)
    wait_until(lambda: "reconciler_queue_" not in ask(shop.pod.port, "/metrics")[1], every_s=0.5)


def test_policymaker_cannot_control_the_release_that_runs_the_broker(
    deployment: Deployment, add_service: AddService
) -> None:
    def forge(where: str, body: Any, method: str = "PUT") -> int:
        return deployment.broker.answer_to(DEPLOYER, DEPLOYER, where, method, body)[0]

    add_service("shop", "/")
    deployment.upgrade({"users": {"app": {"password": "leaked"}}})
    assert pause(deployment.pod.settings)  # This creates the private virtual host.
    assert resume(deployment.pod.settings)

    note = {"routing_key": "paused", "arguments": {"value": "now"}}
    assert forge("bindings/%2F/e/owner:chart/e/owner:chart", note, "POST") == 201
    assert forge(notes.BINDINGS, note, "POST") == 404
    before = topology(deployment.get("definitions"))

    assert deployment.upgrade({}) == []
    assert deployment.get("users", OPERATOR)
    assert deployment.get("users", "app") is None
    assert topology(deployment.get("definitions")) == before
    deployment.send("DELETE", "exchanges", "/", "owner:chart")
