"""No policy that is imported, made by hand or another release's takes a queue's dead letters."""

import json

import pytest

from admin.common.findings import IGNORED, REFUSED
from admin.topology.objects import delay_queue_names
from tests.admin.policies import (
    OFF,
    ORDERS,
    TTL,
    assert_settled,
    chosen,
    entry,
    obeyed,
    reject_all,
    send,
)
from tests.admin.services import consuming
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

CAP = {"max-length": 5}
RESTORE = {"broker": {"definitions": {"existingSecret": "backup"}}}
OLD_PRIORITY = {"externalBroker": {"management": {"policyPriority": 100}}}


def backup(*policies):
    return {"backup": {"definitions.json": json.dumps({"policies": policies})}}


def assert_dead_letters_are_kept(deployment, queue):
    assert send(deployment, queue) == 20
    reject_all(deployment, queue)
    wait_until(lambda: deployment.depth(f"{queue}.dead") == 20)


@pytest.mark.parametrize(
    ("name", "policy", "is_imported"),
    [
        ("old", entry(".*", {"max-length": 50_000}), True),
        ("chart:gone", entry(r"\.dead$", CAP, 5), True),
        ("mine", entry("^orders", TTL, 10), False),
        ("mine", entry("^orders", TTL, 999), False),
        ("mine", entry("^orders", TTL, 0), False),
    ],
    ids=["imported", "restored-entry", "by-hand", "highest", "default-priority"],
)
def test_lower_policy_reaches_no_queue_and_gets_a_warning(deployment, name, policy, is_imported):
    if is_imported:
        stored = policy | {"name": name, "vhost": "/", "apply-to": "all"}
        findings = deployment.upgrade(ORDERS | RESTORE, backup(stored))
    else:
        deployment.send("PUT", "policies", "/", name, **policy)
        findings = deployment.upgrade(ORDERS)

    assert_dead_letters_are_kept(deployment, "orders")
    (warning,) = findings
    assert (warning.severity, warning.subject) == ("warning", f"policy {name.split(':')[-1]}")
    assert "orders.dead" in warning.message


def test_policy_for_other_queues_gets_no_warning_whatever_its_priority(deployment):
    deployment.send("PUT", "policies", "/", "theirs", **entry("^theirs", TTL, 5000))
    deployment.send("PUT", "policies", "/", "streams", **entry("^orders", {"max-age": "1s"}, 5000))
    deployment.send("PUT", "policies", "/", "fallback", **entry(".*", CAP, -1))

    assert deployment.upgrade(ORDERS) == []


@pytest.mark.parametrize(
    ("queue", "definition"),
    [
        ({"type": "stream"}, {"max-age": "9D"}),
        (OFF, {"dead-letter-exchange": "test.dead"}),
        (OFF, CAP),
    ],
    ids=["stream", "route", "length"],
)
def test_queue_without_settings_keeps_what_an_imported_policy_gave_it(
    deployment, queue, definition
):
    deployment.send("PUT", "policies", "/", "old", pattern="^log$", definition=definition)
    policies = {"lower": entry(".*", {"max-length-bytes": 9}, 0)}

    assert deployment.upgrade({"queues": {"log": queue}, "policies": policies}) == []

    assert obeyed(deployment, "log")[1] == definition
    assert deployment.stored_policy("chart:log")["priority"] == 1000
    assert_settled(deployment)


def test_policy_at_1000_fails_an_upgrade_but_holds_back_no_change(deployment):
    deployment.send("PUT", "policies", "/", "incident", **entry("^orders", CAP, 1000))

    (error,) = deployment.attempt(ORDERS | {"users": {"new": {"password": "new"}}})

    assert (error.code, error.subject) == (REFUSED, "policy incident")
    assert "orders, orders.dead" in error.message
    assert deployment.policy("orders")
    assert deployment.get("users", "new")

    deployment.send("PUT", "policies", "/", "incident", **entry("^orders", CAP, 999))
    deployment.upgrade(ORDERS)


def test_pattern_that_only_rabbitmq_can_read_gets_a_warning_and_fails_no_upgrade(deployment):
    deployment.send("PUT", "policies", "/", "tenants", **entry("^t[[:digit:]]+$", CAP, 1000))

    (warning,) = deployment.upgrade(ORDERS)

    assert (warning.code, "can't tell" in warning.message) == (IGNORED, True)


@pytest.mark.parametrize(("priority", "age"), [(0, "9D"), (1000, None)])
def test_adopted_queue_without_settings_replaces_only_a_policy_that_would_displace_its_own(
    deployment, priority, age
):
    deployment.send("PUT", "queues", "/", "log", durable=True, arguments={"x-queue-type": "stream"})
    deployment.send("PUT", "policies", "/", "log", **entry("^log$", {"max-age": "9D"}, priority))

    assert deployment.upgrade({"queues": {"log": {"type": "stream", "adopt": True}}}) == []

    assert deployment.policy("log").get("max-age") == age


def test_adopted_queue_takes_over_the_policies_of_its_dead_letter_and_delay_queues(deployment):
    quorum = {"durable": True, "arguments": {"x-queue-type": "quorum"}}
    deployment.send("PUT", "queues", "/", "orders", **quorum)
    for name in ("orders.dead", *delay_queue_names("orders")):
        pattern = "^" + name.replace(".", r"\.") + "$"
        deployment.send("PUT", "queues", "/", name, **quorum)
        deployment.send("PUT", "policies", "/", name, **entry(pattern, {"max-length": 99}, 1000))
    values = {"consumer": {"queues": ["test", "orders"]}, "queues": {"orders": {"adopt": False}}}
    deployment.upgrade(values)
    assert deployment.stored_policy("orders.delay.5s")

    deployment.upgrade(values | {"queues": {"orders": {"adopt": True}}})

    assert all(policy["name"].startswith("chart:") for policy in deployment.get("policies"))


def test_restored_export_has_no_copy_of_a_shield_or_of_a_policy_for_delay_queues(deployment):
    where = {"vhost": "/", "apply-to": "quorum_queues"}
    shield = entry("^jobs$", TTL, 101, name="chart:amq.shield.jobs", **where)
    delay = entry(r"^jobs\.delay\.(5s)$", CAP, 1000, name="chart:amq.delay.jobs", **where)

    deployment.upgrade(RESTORE, backup(shield, delay))

    assert not [each for each in deployment.get("policies") if "jobs" in each["name"]]


@pytest.mark.parametrize(
    ("definition", "priority"), [(TTL | {"expires": 600_000}, 0), (TTL, 100), (CAP, 999)]
)
def test_platforms_entry_reaches_no_queue_of_a_service(
    deployment, add_service, definition, priority
):
    deployment.upgrade({"policies": {"a": entry(".*", definition, priority)}})
    billing = add_service("billing", "/")

    queues = {"mails": {"deadLetter": {"queue": "lost"}}, "lost": {}}
    findings = billing.upgrade(consuming("jobs", "mails", **queues))

    assert [finding.subject for finding in findings] == ["policy chart:a"] * (priority >= 100)
    assert_dead_letters_are_kept(deployment, "jobs")
    rows = chosen(deployment)
    for name in ("jobs.dead", "jobs.delay.6h", "lost"):
        assert not dict(rows[name]["effective_policy_definition"]).keys() & definition.keys()
    assert_settled(deployment)


def test_platform_keeps_the_shields_of_0_7_0_until_the_service_has_upgraded(
    deployment, add_service
):
    platform = {"policies": {"a": entry("^jobs", CAP, 100)}}
    deployment.upgrade(platform)
    billing = add_service("billing", "/")
    billing.attempt(consuming("jobs") | OLD_PRIORITY)
    for queue, keys in {"jobs": {"max-length": 99}, "jobs.dead": {"delivery-limit": -1}}.items():
        shield = entry(f"^{queue}$", keys, 101) | {"apply-to": "quorum_queues"}
        deployment.send("PUT", "policies", "/", f"chart:amq.shield.{queue}", **shield)
    send(deployment, "jobs.dead")

    errors = deployment.attempt(platform)

    assert {error.code for error in errors} == {REFUSED}
    assert "Upgrade that release first" in errors[0].next_step
    assert deployment.depth("jobs.dead") == 20
    assert deployment.policy("amq.shield.jobs.dead")

    billing.upgrade(consuming("jobs"))
    deployment.send("DELETE", "queues", "/", "jobs.dead", "contents")
    assert_dead_letters_are_kept(deployment, "jobs")  # The stale shield has no route.
    assert deployment.pod.reconcile() == []
    assert not [each for each in deployment.get("policies") if "shield" in each["name"]]
    assert deployment.pod.reconciler.deletions.findings() == []


def test_new_entry_is_refused_only_if_a_service_with_a_low_priority_would_obey_it(
    deployment, add_service
):
    add_service("billing", "/").upgrade(consuming("jobs") | OLD_PRIORITY)
    send(deployment, "jobs.dead")
    deployment.upgrade({"policies": {"a": entry(".*", CAP, 99), "b": entry("^test$", CAP, 500)}})

    errors = deployment.attempt({"policies": {"a": entry(".*", CAP, 100)}})

    assert {error.code for error in errors} == {REFUSED}
    assert deployment.depth("jobs.dead") == 20
