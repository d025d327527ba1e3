"""No entry of the value `policies` costs one of the chart's queues a message, on a real broker."""

import json
import random
import re
from contextlib import suppress

import pytest
from pika.exceptions import NackError

from admin.common.definitions import APPLY_TO, UNSUPPORTED_KEYS
from admin.common.findings import REFUSED
from admin.reconciler import changes
from admin.topology.objects import delay_queue_names
from tests.admin.services import consuming
from tests.support.deployment import OPERATOR, Values
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

TTL = {"message-ttl": 1}
ROUTE = {"dead-letter-exchange": "orders.dead"}
OFF = {"deadLetter": {"enabled": False}}
BACK_TO_ORDERS = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}
ORDERS = {"queues": {"orders": {}}}


def entry(pattern, definition, priority=1, **more):
    return {"pattern": pattern, "priority": priority, "definition": definition, **more}


def obeyed(deployment, queue):
    """Return the name and the definition of the policy that the broker has chosen for a queue."""
    row = chosen(deployment)[queue]
    return row["policy"], dict(row["effective_policy_definition"])


def chosen(deployment):
    """Ask the broker itself, because the management API's statistics lag."""
    columns = ("name", "policy", "effective_policy_definition")
    rows = json.loads(deployment.broker.ctl("list_queues", "--formatter=json", *columns))
    return {row["name"]: row for row in rows}


def send(deployment, queue, count=20):
    """Publish messages, and return how many the broker confirmed."""
    confirmed = 0
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for _ in range(count):
            with suppress(NackError):
                channel.basic_publish("", queue, b"{}", mandatory=True)
                confirmed += 1
    return confirmed


def reject_all(deployment, queue):
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        while method := channel.basic_get(queue)[0]:
            channel.basic_reject(method.delivery_tag, requeue=False)


def assert_settled(deployment):
    applied = deployment.pod.reconciler.applied
    deployment.pod.reconcile()
    assert deployment.pod.reconciler.applied == applied


@pytest.mark.parametrize(
    ("queues", "policies", "target"),
    [
        ({}, {"a": entry("^orders", TTL | ROUTE)}, "orders.dead"),
        ({}, {"a": entry(".*", TTL | {"expires": 1, "delivery-limit": 0})}, "orders.dead"),
        (
            {},
            {
                "a": entry("^orders$", {"queue-mode": "lazy"} | ROUTE, 2),
                "b": entry("^orders$", {"consumer-timeout": 3_600_000}),
            },
            "orders.dead",
        ),
        (
            {"orders": {"deadLetter": {"queue": "orders-failed"}}, "orders-failed": OFF},
            {"a": entry("^orders", TTL, 0)},
            "orders-failed",
        ),
        (
            {"orders": {"type": "classic"}},
            {"a": entry("^orders", {"max-length": 5}, applyTo="quorum_queues")},
            "orders.dead",
        ),
        (
            {"orders": {"type": "classic"}},
            {"a": entry("^orders$", {"dead-letter-exchange": "amq.fanout"})},
            "orders.dead",
        ),
        (
            {"failed": {"bindings": {"amq.fanout": [""]}} | OFF},
            {"a": entry("^(orders|failed)$", TTL | {"dead-letter-exchange": "amq.fanout"})},
            "failed",
        ),
        (
            {"orders": OFF, "orders-retry": OFF | {"arguments": BACK_TO_ORDERS}},
            {"a": entry("^orders", {"dead-letter-exchange": "test.dead"})},
            "test.dead",
        ),
    ],
    ids=["ttl", "all", "unsupported", "custom", "other-type", "no-route", "own-route", "retry"],
)
def test_failed_messages_are_kept_under_an_entry(deployment, queues, policies, target):
    assert deployment.upgrade({"queues": {"orders": {}} | queues, "policies": policies}) == []

    assert send(deployment, "orders") == 20
    reject_all(deployment, "orders")

    wait_until(lambda: deployment.depth(target) == 20)
    assert not obeyed(deployment, target)[1].keys() & {"message-ttl", "max-length", "expires"}
    assert_settled(deployment)


def test_queue_has_both_its_own_settings_and_those_of_the_entry_that_wins(deployment):
    policies = {
        "loses": entry("^orders$", {"max-length-bytes": 1}),
        "wins": entry("^orders$", ROUTE | {"consumer-timeout": 3_600_000}, 2),
        "skipped": entry("^orders$", {"max-age": "1s"}, 3),
    }
    deployment.upgrade({"queues": {"orders": {"maxLength": 5}}, "policies": policies})

    assert send(deployment, "orders") == deployment.depth("orders") < 20
    definition = obeyed(deployment, "orders")[1]
    assert (definition["consumer-timeout"], definition["max-length"]) == (3_600_000, 5)
    assert "max-length-bytes" not in definition


def test_entry_without_a_priority_leaves_a_queues_own_settings_alone(deployment):
    deployment.upgrade(ORDERS)
    own = deployment.stored_policy("chart:orders")

    deployment.upgrade(ORDERS | {"policies": {"a": entry("^orders", TTL, 0)}})

    assert deployment.stored_policy("chart:orders") == own


def test_retention_policy_for_dead_letters_applies(deployment):
    deployment.upgrade(ORDERS | {"policies": {"a": entry(r"\.dead$", {"max-length": 5})}})

    assert send(deployment, "orders.dead") == 20

    wait_until(lambda: deployment.depth("orders.dead") == 5)
    assert obeyed(deployment, "orders.dead")[1] == {"max-length": 5, "delivery-limit": -1}


def test_clients_queue_obeys_the_entry_rather_than_an_imported_policy(deployment):
    deployment.send("PUT", "policies", "/", "imported", pattern="^theirs", definition=TTL)
    deployment.send("PUT", "queues", "/", "theirs.delay.5s", durable=True)
    definition = {"dead-letter-exchange": "test.dead", "expires": 600_000}

    deployment.upgrade({"policies": {"a": entry(".*", definition)}})

    assert obeyed(deployment, "theirs.delay.5s") == ("chart:a", definition)


def test_queue_without_settings_keeps_an_imported_policy_that_outranks_the_entry(deployment):
    deployment.send("PUT", "policies", "/", "old", pattern="^log$", definition={"max-age": "9D"})
    policies = {"a": entry(".*", {"max-length-bytes": 9}, 0)}

    deployment.upgrade({"queues": {"log": {"type": "stream"}}, "policies": policies})

    assert deployment.policy("log") is None


def test_entry_that_the_queues_type_ignores_leaves_it_its_imported_policy(deployment):
    route = {"dead-letter-exchange": "test.dead"}
    deployment.send("PUT", "policies", "/", "old", pattern="^jobs$", definition=route)
    policies = {"for-streams": entry(".*", {"max-age": "9D"})}

    deployment.upgrade({"queues": {"jobs": OFF}, "policies": policies})

    assert obeyed(deployment, "jobs") == ("old", route)


def test_leftover_without_a_policy_keeps_the_route_that_an_entry_gave_it(deployment):
    values = {"policies": {"a": entry("^jobs$", TTL | {"dead-letter-exchange": "test.dead"}, 0)}}
    deployment.upgrade(values | {"queues": {"jobs": OFF}})
    deployment.upgrade(values)
    deployment.delete_policy("jobs")  # As 0.6.0 left it.

    deployment.upgrade(values)

    assert obeyed(deployment, "jobs")[1] == {"dead-letter-exchange": "test.dead"}
    assert_settled(deployment)


def test_dead_letters_of_a_clients_queue_are_kept_under_the_entry_that_routes_them(deployment):
    deployment.send("PUT", "queues", "/", "theirs", durable=True)
    queues = {"theirs-failed": OFF | {"bindings": {"amq.fanout": [""]}}}
    policies = {"a": entry("^theirs", TTL | {"dead-letter-exchange": "amq.fanout"})}

    deployment.upgrade({"queues": queues, "policies": policies})

    assert "message-ttl" not in obeyed(deployment, "theirs-failed")[1]
    assert send(deployment, "theirs") == 20
    wait_until(lambda: deployment.depth("theirs-failed") == 20)
    assert_settled(deployment)


@pytest.mark.parametrize("queue", ["test", "test.dead"])
def test_entry_may_route_dead_letters_to_a_clients_queue(deployment, queue):
    deployment.send("PUT", "queues", "/", "theirs", durable=True)
    route = {"dead-letter-exchange": "", "dead-letter-routing-key": "theirs"}

    deployment.upgrade({"policies": {"a": entry(f"^{queue}$", route)}})

    assert obeyed(deployment, queue)[1].items() >= route.items()


def test_entry_never_outranks_a_queues_policy_while_it_comes_changes_and_goes(
    deployment, monkeypatch
):
    protected = ["test", "test.dead", *delay_queue_names("test")]
    apply = changes.apply
    displaced = []

    def apply_and_check(*arguments):
        apply(*arguments)
        policies = deployment.get("policies")
        for queue in protected:
            matching = [each for each in policies if re.search(each["pattern"], queue)]
            highest = max((each["priority"] for each in matching), default=0)
            winners = [each["pattern"] for each in matching if each["priority"] == highest]
            displaced.extend(queue for pattern in winners if pattern == ".*")

    monkeypatch.setattr(changes, "apply", apply_and_check)
    for priority in (1, 7, 3, 0, 5):
        deployment.upgrade({"policies": {"a": entry(".*", TTL, priority)}})
    deployment.upgrade({})

    assert displaced == []
    assert [each["priority"] for each in deployment.get("policies")] == [0, 0]
    assert [each.subject for each in deployment.pod.reconciler.deletions.findings()] == [
        "policy chart:a"
    ]


def test_delay_queues_of_a_queue_share_one_policy_and_stay_protected_as_leftovers(deployment):
    policies = {"a": entry(".*", {"expires": 600_000, "overflow": "drop-head"}, 0)}

    for queues in (["test"], ["test", "orders"], ["test"]):
        deployment.upgrade({"consumer": {"queues": queues}, "policies": policies})

        rows = chosen(deployment)
        for queue in queues:
            found = {rows[name]["policy"] for name in delay_queue_names(queue)}
            assert found == {f"chart:amq.delay.{queue}"}
        assert_settled(deployment)

    assert obeyed(deployment, "orders.delay.6h")[1] == {"overflow": "reject-publish"}


def test_entry_does_not_displace_the_policies_of_a_queue_that_left_the_values(deployment):
    deployment.upgrade({"consumer": {"queues": ["test", "orders"]}})
    harmful = TTL | {"expires": 600_000, "overflow": "drop-head"}

    deployment.upgrade({"policies": {"a": entry(".*", harmful, 9)}})

    assert obeyed(deployment, "orders")[1]["dead-letter-exchange"] == "orders.dead"
    assert obeyed(deployment, "orders.dead")[1] == {"delivery-limit": -1}
    assert obeyed(deployment, "orders.delay.5s")[1] == {"overflow": "reject-publish"}
    assert_settled(deployment)


@pytest.mark.parametrize(
    ("definition", "priority"),
    [(TTL | {"expires": 600_000}, 0), (TTL, 100), ({"max-length": 5}, 1)],
)
def test_entry_loses_no_failed_message_of_another_release(
    deployment, add_service, definition, priority
):
    billing = add_service("billing", "/")
    billing.upgrade(consuming("jobs", "mails", mails={"deadLetter": {"queue": "lost"}}, lost=OFF))
    stores = ("jobs.dead", "jobs.delay.6h", "lost")
    assert [send(deployment, name) for name in stores] == [20, 20, 20]
    before = deployment.get("policies")

    deployment.upgrade({"policies": {"a": entry(".*", definition, priority)}})

    rows = chosen(deployment)
    for name in stores:
        assert not dict(rows[name]["effective_policy_definition"]).keys() & definition.keys()
        assert deployment.depth(name) == 20
    assert dict(rows["jobs"]["effective_policy_definition"])["dead-letter-exchange"] == "jobs.dead"
    assert "expires" not in json.dumps(rows)
    assert billing.pod.reconcile() == []
    assert_settled(deployment)

    deployment.upgrade({})
    assert sorted(deployment.get("policies"), key=str) == sorted(before, key=str)
    assert len(deployment.pod.reconciler.deletions.findings()) == 1


def test_route_in_an_entry_that_a_queue_outranks_does_not_hide_its_target(deployment, add_service):
    queues = {"mails": {"deadLetter": {"queue": "mails-lost"}}, "mails-lost": OFF}
    add_service("billing", "/").upgrade(consuming("mails", **queues))
    route = {"dead-letter-exchange": "test.dead"}

    deployment.upgrade({"policies": {"a": entry("^mails$", route, 2), "b": entry("^mails", TTL)}})

    assert "message-ttl" not in obeyed(deployment, "mails-lost")[1]


def test_retention_policy_applies_to_the_dead_letters_of_another_release(deployment, add_service):
    add_service("billing", "/").upgrade(consuming("jobs"))

    deployment.upgrade({"policies": {"a": entry(r"\.dead$", {"max-length": 5}, 101)}})

    assert obeyed(deployment, "jobs.dead")[1] == {"max-length": 5, "delivery-limit": -1}


def test_another_release_can_change_a_shielded_queue(deployment, add_service):
    billing = add_service("billing", "/")
    billing.upgrade(consuming("jobs", jobs={"maxLength": 5}))
    deployment.upgrade({"policies": {"a": entry("^jobs$", {"consumer-timeout": 3_600_000}, 101)}})

    billing.upgrade(consuming("jobs", jobs={"deadLetter": {"queue": "lost"}}, lost=OFF))
    deployment.pod.reconcile()

    own = deployment.policy("jobs", prefix=f"{billing.owner}:")
    assert obeyed(deployment, "jobs")[1] == own | {"consumer-timeout": 3_600_000}


def test_restored_export_has_no_copy_of_a_shield(deployment, add_service):
    add_service("billing", "/").upgrade(consuming("jobs"))
    deployment.upgrade({"policies": {"a": entry("^jobs$", TTL, 101)}})
    export = json.dumps({"policies": [deployment.stored_policy("chart:amq.shield.jobs")]})
    deployment.upgrade({})

    restore = {"broker": {"definitions": {"existingSecret": "backup"}}}
    deployment.upgrade(restore, {"backup": {"definitions.json": export}})

    assert not [each for each in deployment.get("policies") if "shield" in each["name"]]


def test_dead_letters_are_kept_if_only_an_argument_of_a_clients_queue_routes_them(deployment):
    arguments = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "theirs-failed"}
    deployment.send("PUT", "queues", "/", "theirs", durable=True, arguments=arguments)

    deployment.upgrade({"queues": {"theirs-failed": OFF}, "policies": {"a": entry("^theirs", TTL)}})

    assert "message-ttl" not in obeyed(deployment, "theirs-failed")[1]
    assert send(deployment, "theirs") == 20
    wait_until(lambda: deployment.depth("theirs-failed") == 20)
    assert_settled(deployment)


@pytest.mark.parametrize(
    "values",
    [
        ORDERS | {"policies": {"a": entry("^orders", {"max-length": 5})}},
        {"queues": {"orders": OFF | {"maxLength": 5}}},
    ],
    ids=["entry", "own"],
)
def test_queue_keeps_its_limit_beside_a_clients_retry_queue(deployment, values):
    deployment.send("PUT", "queues", "/", "orders-retry", durable=True, arguments=BACK_TO_ORDERS)

    deployment.upgrade(values)

    assert send(deployment, "orders") == deployment.depth("orders") < 20


@pytest.mark.parametrize(("limit", "kept"), [(1000, 1000), (3, None)])
def test_entry_can_only_raise_the_delivery_limit_of_a_dead_letter_target(deployment, limit, kept):
    deployment.send("PUT", "queues", "/", "orders-retry", durable=True, arguments=BACK_TO_ORDERS)
    policies = {"a": entry("^orders$", {"delivery-limit": limit})}

    deployment.upgrade({"queues": {"orders": OFF}, "policies": policies})

    assert obeyed(deployment, "orders")[1].get("delivery-limit") == kept


def test_imported_policy_just_above_an_entry_still_outranks_a_queues_policy(deployment):
    deployment.send("PUT", "policies", "/", "old", **entry("^orders$", ROUTE, 2))

    deployment.upgrade(ORDERS | {"policies": {"a": entry("^orders$", {"max-length": 5})}})

    assert deployment.stored_policy("chart:orders")["priority"] < 2
    assert obeyed(deployment, "orders") == ("old", ROUTE)


def test_advice_undoes_an_edit_of_a_policy_between_an_entry_and_an_imported_one(deployment):
    deployment.send("PUT", "policies", "/", "old", **entry("^orders$", ROUTE, 2))
    deployment.upgrade(ORDERS | {"policies": {"a": entry("^orders$", {"max-length": 5})}})
    deployment.edit_policy("orders", {"max-length": 9})
    (finding,) = deployment.pod.reconcile()

    deployment.follow(finding)

    assert deployment.policy("orders")["max-length"] == 5


@pytest.mark.parametrize("priority", [2, 50])
def test_queues_policy_outranks_an_entry_as_soon_as_an_operators_policy_is_gone(
    deployment, priority
):
    deployment.send("PUT", "policies", "/", "incident", **entry(".*", {"max-length": 99}, priority))
    deployment.upgrade({"policies": {"a": entry(".*", TTL)}})
    assert_settled(deployment)

    deployment.send("DELETE", "policies", "/", "incident")

    assert obeyed(deployment, "test.dead")[1] == {"delivery-limit": -1}


def test_refused_entry_fails_the_upgrade_and_the_queues_get_their_own_settings(deployment):
    deployment.upgrade(ORDERS)
    queues = {"orders": {"maxLength": 7}, "new": {"bindings": {"amq.topic": ["#"]}}}
    policies = {"typo": entry(".*", {"mesage-ttl": 5})}

    (finding,) = deployment.attempt({"queues": queues, "policies": policies})

    assert (finding.code, finding.subject) == (REFUSED, "policy chart:typo")
    assert obeyed(deployment, "orders")[1]["max-length"] == 7
    assert obeyed(deployment, "new")[1]["dead-letter-exchange"] == "new.dead"
    assert deployment.bindings("amq.topic") == {("new", "#")}


def test_pattern_that_only_rabbitmq_can_read_is_refused_and_not_merged(deployment):
    (finding,) = deployment.attempt(ORDERS | {"policies": {"a": entry("^tmp[[:digit:]]+$", TTL)}})

    assert (finding.code, finding.subject) == (REFUSED, "policy chart:a")
    assert "message-ttl" not in obeyed(deployment, "orders")[1]

    assert deployment.upgrade(ORDERS | {"policies": {"a": entry("^tmp[0-9]+$", TTL)}}) == []
    for_exchanges = entry("[[:digit:]]", {"alternate-exchange": "amq.fanout"}, applyTo="exchanges")
    assert deployment.upgrade(ORDERS | {"policies": {"a": for_exchanges}}) == []


def test_pattern_is_matched_byte_by_byte_as_rabbitmq_does(deployment):
    deployment.send("PUT", "queues", "/", "ü", durable=True)

    deployment.upgrade({"queues": {"é": {}}, "policies": {"a": entry("^.$", TTL)}})

    assert not obeyed(deployment, "ü")[0]
    assert "message-ttl" not in obeyed(deployment, "é")[1]


@pytest.mark.needs("rabbitmq-4.3")
def test_table_has_the_keys_that_each_type_of_queue_does_not_support(deployment):
    for type_ in APPLY_TO:
        call = f"maps:get(unsupported_policies, rabbit_{type_}_queue:capabilities())."
        keys = re.findall(r'<<"(.*?)">>', deployment.broker.ctl("eval", call))

        assert UNSUPPORTED_KEYS[type_] == set(keys)


@pytest.mark.parametrize(
    "values",
    [
        {"queues": {"jobs": OFF | {"maxLength": 5}}},
        {"queues": {"jobs": OFF | {"maxLengthBytes": 10, "type": "classic"}}},
        {"queues": {"jobs": OFF | {"arguments": {"x-max-length": 5}}}},
        {"queues": {"jobs": OFF}, "policies": {"a": entry("^jobs$", {"max-length": 5}, 0)}},
    ],
    ids=["length", "bytes", "argument", "entry"],
)
def test_full_queue_without_dead_letters_refuses_messages(deployment, values):
    deployment.upgrade(values)

    assert send(deployment, "jobs") == deployment.depth("jobs") < 20


@pytest.mark.parametrize(
    "queues",
    [
        {"jobs": OFF | {"maxLength": 5, "overflow": "drop-head"}},
        {"jobs": OFF | {"maxLength": 5, "arguments": {"x-overflow": "drop-head"}}},
        {"jobs": OFF | {"maxLength": 5}, "orders": {"deadLetter": {"queue": "jobs"}}},
    ],
    ids=["chosen", "argument", "dead-letter-target"],
)
def test_full_queue_keeps_the_newest_messages_on_request_or_as_a_dead_letter_target(
    deployment, queues
):
    deployment.upgrade({"queues": queues})

    assert send(deployment, "jobs") == 20
    wait_until(lambda: deployment.depth("jobs") == 5)


RETENTION = r"(\.dead|-failed)$"
PATTERNS = [".*", "^q", "^q[01]", "^q2$", r"^(?!amq\.)", "delay", r"^q\d(?!\.dead)", RETENTION]
SETTINGS = {
    "message-ttl": 1,
    "expires": 1,
    "max-length": 1,
    "max-length-bytes": 1,
    "max-age": "1s",
    "overflow": "drop-head",
    "delivery-limit": 0,
    "queue-mode": "lazy",
    "consumer-timeout": 3_600_000,
    "dead-letter-exchange": "amq.direct",
    "dead-letter-routing-key": "nowhere",
}


def generate(choose: random.Random) -> Values:
    """Return entries, and queues of all three types with default and custom dead-letter targets."""
    queues = {"q-log": {"type": "stream"}}
    for name, type_ in zip(("q0", "q1", "q2"), ("quorum", "classic", None), strict=True):
        queues[name] = {"type": type_ or choose.choice(["quorum", "classic"])}
        if choose.random() < 0.5:
            queues[name]["deadLetter"] = {"queue": f"{name}-failed"}
            queues[f"{name}-failed"] = OFF | {"type": choose.choice(["quorum", "classic"])}

    policies = {
        f"entry-{number}": entry(
            choose.choice(PATTERNS),
            dict(choose.sample(sorted(SETTINGS.items()), choose.randint(1, 3))),
            choose.randint(-1, 3),
            applyTo=choose.choice(["all", "all", "queues", *APPLY_TO.values()]),
        )
        for number in range(choose.randint(2, 4))
    }
    return {"queues": queues, "policies": policies, "consumer": {"queues": ["test", "q0"]}}


@pytest.mark.parametrize("seed", range(6))
def test_generated_entries_lose_no_dead_letter_and_no_waiting_retry(deployment, seed):
    values = generate(random.Random(seed))  # noqa: S311
    deployment.upgrade(values)
    rows = chosen(deployment)

    assert send(deployment, "q0.delay.6h", 3) == 3
    for name in ("q0", "q1", "q2"):
        target = values["queues"][name].get("deadLetter", {}).get("queue", f"{name}.dead")
        confirmed = send(deployment, name, 5)
        reject_all(deployment, name)

        found = dict(rows[target]["effective_policy_definition"])
        limits = found.keys() & {"message-ttl", "max-length", "max-length-bytes"}
        aimed = [
            each["definition"]
            for each in values["policies"].values()
            if re.search(each["pattern"], target) and not re.search(each["pattern"], name)
        ]
        if limits:
            assert any(limits <= definition.keys() for definition in aimed)
        else:
            wait_until(lambda: deployment.depth(target) == confirmed)  # noqa: B023

    assert deployment.depth("q0.delay.6h") == 3
    assert not [name for name, row in rows.items() if "entry-" in (row["policy"] or "")]
    assert_settled(deployment)


def test_deleted_limits_are_reported_if_their_queue_has_left_the_values(deployment):
    deployment.upgrade({"queues": {"audit": {"messageTtlSeconds": 3, **OFF}}})

    deployment.upgrade({})

    deleted = deployment.pod.reconciler.deletions.findings()
    assert [each.subject for each in deleted] == ["policy chart:audit"]
