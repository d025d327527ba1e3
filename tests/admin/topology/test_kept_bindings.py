"""A forgotten values file deletes no binding, while an app's bindings follow its code."""

import json

import pytest

from admin.common.findings import KEPT
from chartproof.chart.values import merge
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.generate import chart_values
from tests.admin.services import consuming
from tests.support.deployment import OPERATOR, metric
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

FIRST_FILE = {"exchanges": {"events": {"type": "topic"}}, "queues": {"orders": {}}}
SECOND_FILE = {"queues": {"orders": {"bindings": {"events": ["order.*", "refund.*"]}}}}


def generated(name="shop:app", **routing_keys):
    """Return what `workers values` prints for handlers with these queues and routing keys."""
    app = App()
    app.consumer("test")(lambda _event: None)  # Otherwise the sample's queue would be a leftover.
    for queue, key in routing_keys.items():
        binding = {"exchange": "events", "routing_key": key} if key else {}
        app.consumer(queue, **binding)(lambda _event: None)
    return chart_values(app, name, per_queue=True)


def send_events(deployment, count=20):
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for _ in range(count):
            channel.basic_publish("events", "order.placed", b"{}")


def test_forgotten_second_file_loses_no_event_and_the_warning_says_how_to_unbind(deployment):
    deployment.upgrade(merge(FIRST_FILE, SECOND_FILE))

    findings = deployment.upgrade(FIRST_FILE)

    send_events(deployment)
    assert deployment.depth("orders") == 20
    (warning,) = findings
    assert (warning.severity, warning.subject) == ("warning", "queue orders")
    assert "set queues.orders.bindings to {}" in warning.next_step

    assert deployment.upgrade(FIRST_FILE | {"queues": {"orders": {"bindings": {}}}}) == []
    assert deployment.bindings("events") == set()


def test_forgotten_virtual_host_keeps_its_bindings_although_another_file_states_them(deployment):
    bound = merge(FIRST_FILE, SECOND_FILE)
    place = {"vhost": "shop"}
    third_file = {"vhosts": ["shop"], "exchanges": {"events": place}, "queues": {"orders": place}}
    deployment.upgrade(merge(bound, third_file))

    findings = deployment.upgrade(bound)

    assert len(deployment.get("exchanges", "shop", "events", "bindings", "source")) == 2
    (warning,) = (finding for finding in findings if finding.code == KEPT)
    assert warning.subject == "queue orders in vhost shop"
    assert "{}" not in warning.next_step  # That would unbind the new queue too.

    deployment.upgrade(FIRST_FILE | {"queues": {"orders": {"bindings": {}}}})
    assert deployment.get("exchanges", "shop", "events", "bindings", "source") == []


def test_stated_bindings_replace_the_old_ones(deployment):
    deployment.upgrade(merge(FIRST_FILE, SECOND_FILE))

    edited = {"queues": {"orders": {"bindings": {"events": ["order.*"]}}}}

    assert deployment.upgrade(merge(FIRST_FILE, edited)) == []
    assert deployment.bindings("events") == {("orders", "order.*")}


def test_forgotten_exchange_stays_bound_until_its_bindings_are_stated(deployment):
    deployment.upgrade({"exchanges": {"events": {"bindings": {"amq.fanout": [""]}}}})

    (warning,) = deployment.upgrade({})

    assert deployment.bindings("amq.fanout") == {("events", "")}
    assert "set exchanges.events.bindings to {}" in warning.next_step
    assert deployment.upgrade({"exchanges": {"events": {"bindings": {}}}}) == []
    assert deployment.bindings("amq.fanout") == set()


def test_forgotten_binding_of_a_dead_letter_exchange_stays_whatever_its_name(deployment):
    first_file = {
        "exchanges": {"shop.dead": {"type": "fanout"}},
        "queues": {"orders": {"deadLetter": {"exchange": "shop.dead"}}},
    }
    second_file = {"queues": {"shop.dead": {"bindings": {"shop.dead": [""]}}}}
    deployment.upgrade(merge(first_file, second_file))

    findings = deployment.upgrade(first_file)

    assert deployment.bindings("shop.dead") == {("shop.dead", "")}
    assert KEPT in {finding.code for finding in findings}


def test_forgotten_queue_fills_is_measured_and_goes_with_the_command_in_its_warning(deployment):
    deployment.upgrade(generated(orders="order.*"))

    (warning,) = deployment.upgrade({})

    send_events(deployment)
    assert deployment.depth("orders") == 20
    assert (warning.code, warning.subject) == (KEPT, "queue orders")
    assert "set appBindings.shop-app to {}" in warning.next_step

    deployment.pod.start()
    name, labels = "rabbitmq_reconciler_forgotten_messages", {"vhost": "/", "queue": "orders"}
    wait_until(lambda: deployment.pod.status() and metric(deployment, name, **labels) == 20)
    deployment.pod.stop()

    deployment.follow(warning)
    assert deployment.pod.reconcile() == []


@pytest.mark.parametrize(
    ("after", "bindings"),
    [
        ({"orders": "", "mails": ""}, set()),
        ({"orders": "", "mails": "order.*"}, {("mails", "order.*")}),
        ({"mails": ""}, set()),
    ],
    ids=["last-binding-removed", "moved", "handler-deleted"],
)
def test_bindings_of_an_app_follow_its_code_forwards_and_back(deployment, after, bindings):
    before = generated(orders="order.*", mails="")
    deployment.upgrade(before)

    findings = deployment.upgrade(generated(**after))

    assert deployment.bindings("events") == bindings
    assert KEPT not in {finding.code for finding in findings}

    assert deployment.upgrade(before) == []
    assert deployment.bindings("events") == {("orders", "order.*")}


def test_app_and_a_second_file_that_bind_one_queue_keep_each_others_bindings(deployment):
    app = generated(orders=["mail.*", "order.*"])
    everything = {("orders", "mail.*"), ("orders", "order.*"), ("orders", "refund.*")}

    for remembered in (app, merge(FIRST_FILE, SECOND_FILE)):
        deployment.upgrade(merge(app, SECOND_FILE))

        findings = deployment.upgrade(remembered)

        assert [finding.code for finding in findings].count(KEPT) == 1
        assert deployment.bindings("events") == everything


def test_forgotten_app_keeps_its_bindings_beside_another_app(deployment):
    shop, crm = generated(orders="order.*"), generated("crm:app", mails="order.*")
    deployment.upgrade(merge(shop, crm))

    deployment.upgrade(shop)

    assert deployment.bindings("events") == {("orders", "order.*"), ("mails", "order.*")}


@pytest.mark.parametrize("earlier", ["0.6.0", "another module"])
def test_app_takes_over_its_bindings_from_earlier_values(deployment, earlier):
    values = generated("store:app", orders=["order.*", "retired.*"])
    if earlier == "0.6.0":
        values["queues"]["orders"]["bindings"] = values.pop("appBindings")["store-app"]["orders"]
    deployment.upgrade(values)
    assert deployment.bindings("events") == {("orders", "order.*"), ("orders", "retired.*")}

    assert deployment.upgrade(generated(orders="order.*")) == []
    deleted = [finding.subject for finding in deployment.pod.reconciler.deletions.findings()]
    (unbound,) = (subject for subject in deleted if "binding" in subject)
    assert "retired.*" in unbound

    assert deployment.upgrade(generated(orders="")) == []
    assert deployment.bindings("events") == set()


@pytest.mark.parametrize(
    ("arguments", "remaining"),
    [({"x-owner": "chart"}, set()), ({}, {("orders", "order.*")})],
    ids=["exported-by-0.6.0", "written-by-hand"],
)
def test_restored_binding_of_an_app_follows_its_code(deployment, arguments, remaining):
    ends = {"source": "events", "destination": "orders", "destination_type": "queue"}
    binding = {"vhost": "/", "routing_key": "order.*", "arguments": arguments, **ends}
    secrets = {"backup": {"definitions.json": json.dumps({"bindings": [binding]})}}
    restore = {"broker": {"definitions": {"existingSecret": "backup"}}}
    deployment.upgrade(generated(orders="order.*") | restore, secrets)

    deployment.upgrade(generated(orders="") | restore, secrets)

    assert deployment.bindings("events") == remaining


def test_queue_that_another_release_takes_later_keeps_no_binding_of_the_old_one(
    deployment, add_service
):
    billing = add_service("billing", "/")
    deployment.upgrade({"queues": {"jobs": {"bindings": {"amq.topic": ["old"]}}}})
    deployment.upgrade({})

    billing.upgrade(consuming("jobs", jobs={"bindings": {"amq.topic": ["new"]}}))

    assert deployment.pod.reconcile() == []
    assert deployment.bindings("amq.topic") == {("jobs", "new")}
