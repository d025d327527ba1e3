"""No entry of the value `policies` costs one of the chart's queues a message, on a real broker."""

import os
import random
import re

import pytest

from admin.common.definitions import APPLY_TO, UNSUPPORTED_KEYS
from admin.common.errors import ApiError
from admin.common.findings import REFUSED
from admin.reconciler import changes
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
    store_as_0_7_0,
)
from tests.support.deployment import Values
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

ROUTE = {"dead-letter-exchange": "orders.dead"}
BACK_TO_ORDERS = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}
CAP = {"max-length": 5}
DEAD = r"\.dead$"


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
            {"orders": OFF, "failed": {"bindings": {"amq.fanout": [""]}} | OFF},
            {"a": entry("^(orders|failed)$", TTL | {"dead-letter-exchange": "amq.fanout"})},
            "failed",
        ),
        (
            {"orders": OFF, "orders-retry": OFF | {"arguments": BACK_TO_ORDERS}},
            {"a": entry("^orders", {"dead-letter-exchange": "test.dead"})},
            "test.dead",
        ),
        ({}, {"a": entry("^(?!orders$).*", TTL)}, "orders.dead"),
        ({}, {"a": entry("^(?!orders$).*", CAP)}, "orders.dead"),
        ({}, {"a": entry(r"^orders\.", TTL)}, "orders.dead"),
        ({}, {"a": entry("^orders$", {"dead-letter-exchange": "test.dead"})}, "orders.dead"),
        (
            {"orders": {"deadLetter": {"queue": "failed"}}, "failed": {}},
            {"a": entry("^failed$", TTL)},
            "failed",
        ),
    ],
    ids=[
        *("ttl", "all", "unsupported", "custom", "other-type", "no-route", "own-route", "retry"),
        *("others-ttl", "others-length", "prefix", "second-route", "listed-target"),
    ],
)
def test_failed_messages_are_kept_under_an_entry(deployment, queues, policies, target):
    deployment.upgrade({"queues": {"orders": {}} | queues, "policies": policies})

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


def test_queues_own_values_win_and_one_warning_names_the_values_to_use(deployment):
    queues = {
        "jobs": {"timeoutSeconds": 7200, "maxLength": 5},
        "mails": {"arguments": {"x-message-ttl": 90_000}},
    }
    values = {"consumer": {"queues": ["test", "jobs"]}, "queues": queues}
    deployment.upgrade(values)
    own = deployment.policy("jobs")
    keys = {"consumer-timeout": 60_000, "max-length": 99, "message-ttl": 60_000, "expires": 99_000}

    (warning,) = deployment.upgrade(values | {"policies": {"a": entry(".*", keys)}})

    assert obeyed(deployment, "jobs")[1] == own | {"message-ttl": 60_000}
    assert "message-ttl" not in deployment.policy("mails")
    assert (warning.severity, warning.subject) == ("warning", "policy chart:a")
    assert "its max-length doesn't apply to jobs;" in warning.message
    assert "consumerTimeoutSeconds" in warning.next_step
    assert "maxLength" in warning.next_step


@pytest.mark.parametrize(
    "policy",
    [
        entry(".*", CAP),
        entry("^test", TTL),
        entry(r"^test\.", TTL),
        entry("^test$", {"dead-letter-exchange": "test.dead"}),
        entry(".*", {"expires": 600_000, "overflow": "drop-head"}, 0),
    ],
    ids=["all", "prefix", "dead-and-delayed", "same-route", "for-clients"],
)
def test_entry_that_only_leaves_dead_letters_alone_gets_no_warning(deployment, policy):
    assert deployment.upgrade({"policies": {"a": policy}}) == []


def test_entry_that_matches_only_dead_letters_says_how_to_reach_them(deployment):
    (warning,) = deployment.upgrade({"policies": {"a": entry("dead$", TTL)}})

    assert deployment.policy("test.dead") == {"delivery-limit": -1}
    assert DEAD in warning.next_step


@pytest.mark.parametrize("is_an_entry", [True, False])
def test_shadowed_entry_for_dead_letters_stays_asleep_and_says_so(deployment, is_an_entry):
    broad = entry(".*", {"consumer-timeout": 3_600_000}, 2)
    if not is_an_entry:
        deployment.send("PUT", "policies", "/", "broad", **broad)
    others = {"broad": broad} if is_an_entry else {}
    deployment.upgrade(ORDERS)
    send(deployment, "orders.dead")

    findings = deployment.upgrade(ORDERS | {"policies": others | {"a": entry(DEAD, CAP)}})

    assert deployment.policy("orders.dead") == {"delivery-limit": -1}
    assert deployment.depth("orders.dead") == 20
    (warning,) = (finding for finding in findings if finding.subject == "policy chart:a")
    assert "broad outranks it" in warning.message

    deployment.upgrade(ORDERS | {"policies": others | {"a": entry(DEAD, CAP, 3)}})
    wait_until(lambda: deployment.depth("orders.dead") < 20)


def test_narrower_entry_for_dead_letters_outranks_a_broad_one_without_a_warning(deployment):
    policies = {"a": entry(DEAD, CAP), "b": entry(r"^test\.dead$", {"max-length": 9}, 2)}

    assert deployment.upgrade(ORDERS | {"policies": policies}) == []

    limits = [deployment.policy(name)["max-length"] for name in ("orders.dead", "test.dead")]
    assert limits == [5, 9]


@pytest.mark.parametrize(
    "after",
    [
        {},
        ORDERS,
        {"queues": {"orders": {"overflow": "drop-head"}}},
        {
            "queues": {"orders": {"overflow": "drop-head"}},
            "policies": {"a": entry("^orders$", {"max-length": 500})},
        },
    ],
    ids=["with-the-queue", "with-its-settings", "with-its-limit", "raised"],
)
def test_overridden_entry_never_applies_while_it_goes_with_the_override(deployment, after):
    queues = {"orders": {"maxLength": 100, "messageTtlSeconds": 600, "overflow": "drop-head"}}
    deployment.upgrade({"queues": queues, "policies": {"a": entry("^orders$", CAP | TTL)}})
    assert send(deployment, "orders") == 20

    deployment.upgrade(after)

    assert (deployment.depth("orders"), deployment.depth("orders.dead")) == (20, 0)


def test_queue_keeps_its_route_when_it_leaves_with_an_entry_for_streams(deployment):
    deployment.upgrade(ORDERS | {"policies": {"a": entry(".*", {"max-age": "9D"})}})

    deployment.upgrade({})

    assert send(deployment, "orders") == 20
    reject_all(deployment, "orders")
    wait_until(lambda: deployment.depth("orders.dead") == 20)


@pytest.mark.parametrize("after", [{}, {"a": entry(".*", CAP, 999)}], ids=["removed", "lowered"])
def test_entry_that_0_7_0_stored_above_1000_takes_no_dead_letter_as_it_goes(deployment, after):
    deployment.upgrade(ORDERS | {"policies": {"a": entry(".*", CAP)}})
    send(deployment, "orders.dead")
    store_as_0_7_0(deployment, "chart:orders.dead", 5001)
    store_as_0_7_0(deployment, "chart:a", 5000)

    deployment.upgrade(ORDERS | {"policies": after})

    assert deployment.stored_policy("chart:orders.dead")["priority"] == 1000
    assert deployment.depth("orders.dead") == 20


def test_entry_waits_until_the_policies_that_0_7_0_stored_outrank_it(deployment, monkeypatch):
    deployment.upgrade(ORDERS)
    send(deployment, "orders.dead")
    store_as_0_7_0(deployment, "chart:orders.dead", 0)
    apply = changes.apply

    def fail_for_dead_letters(api, change, node):
        if change.key.name == "chart:orders.dead":
            raise ApiError(503, "the broker is restarting")
        apply(api, change, node)

    with monkeypatch.context() as patch:
        patch.setattr(changes, "apply", fail_for_dead_letters)
        deployment.attempt(ORDERS | {"policies": {"a": entry(".*", CAP)}})
    assert deployment.policy("a") is None

    assert deployment.pod.reconcile() == []
    assert deployment.depth("orders.dead") == 20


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
    for priority in (1, 999, 3, 0, 5):
        deployment.upgrade({"policies": {"a": entry(".*", TTL, priority)}})
    deployment.upgrade({})

    assert displaced == []
    assert {each["priority"] for each in deployment.get("policies")} == {1000}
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


def test_policy_of_delay_queues_matches_no_other_queue_of_such_a_name(deployment):
    deployment.send("PUT", "queues", "/", "theirs.delay.5s", durable=True)
    deployment.upgrade({"consumer": {"queues": ["test", "orders"]}})

    deployment.upgrade({"queues": {"orders.delay.1m": {}}})

    for queue, policies in {"theirs.delay.5s": 0, "orders.delay.1m": 1}.items():
        patterns = [policy["pattern"] for policy in deployment.get("policies")]
        assert sum(bool(re.search(pattern, queue)) for pattern in patterns) == policies
    assert obeyed(deployment, "orders.delay.1m")[0] == "chart:orders.delay.1m"


def test_entry_does_not_displace_the_policies_of_a_queue_that_left_the_values(deployment):
    deployment.upgrade({"consumer": {"queues": ["test", "orders"]}})
    harmful = TTL | {"expires": 600_000, "overflow": "drop-head"}

    deployment.upgrade({"policies": {"a": entry(".*", harmful, 9)}})

    assert obeyed(deployment, "orders")[1]["dead-letter-exchange"] == "orders.dead"
    assert obeyed(deployment, "orders.dead")[1] == {"delivery-limit": -1}
    assert obeyed(deployment, "orders.delay.5s")[1] == {"overflow": "reject-publish"}
    assert_settled(deployment)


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


def test_clients_route_leaves_a_stream_its_limits_and_a_queue_without_a_route_a_warning(deployment):
    arguments = {"x-dead-letter-exchange": "amq.topic"}
    deployment.send("PUT", "queues", "/", "retry", durable=True, arguments=arguments)
    bound = {"bindings": {"amq.topic": ["#"]}}
    queues = {"log": bound | {"type": "stream"}, "mails": bound | OFF, "sms": {}}
    policies = {"a": entry("^log", {"max-age": "7D"}), "b": entry("^(mails|sms)$", CAP)}

    (warning,) = deployment.upgrade({"queues": queues, "policies": policies})

    assert deployment.policy("log") == {"max-age": "7D"}
    assert warning.message == "its max-length doesn't apply to mails"


@pytest.mark.parametrize(("limit", "kept"), [(-1, -1), (3, None)])
def test_entry_can_only_turn_off_the_delivery_limit_of_a_dead_letter_target(
    deployment, limit, kept
):
    queues = {"orders": {"deadLetter": {"queue": "failed"}}, "failed": OFF}
    policies = {"a": entry("^(orders|failed)$", {"delivery-limit": limit})}

    deployment.upgrade({"queues": queues, "policies": policies})

    assert deployment.policy("failed").get("delivery-limit") == kept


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
        {"jobs": OFF | {"arguments": {"x-max-length": 5}}, "a": {"deadLetter": {"queue": "jobs"}}},
    ],
    ids=["chosen", "argument", "dead-letter-target", "target-with-argument"],
)
def test_full_queue_keeps_the_newest_messages_on_request_or_as_a_dead_letter_target(
    deployment, queues
):
    deployment.upgrade({"queues": queues})

    assert send(deployment, "jobs") == 20
    wait_until(lambda: deployment.depth("jobs") == 5)


PATTERNS = [".*", "^q", "^q[01]", "^q2$", r"^(?!q1$)", "delay", r"(\.dead|-failed)$", DEAD]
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


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEQUENCES", "6"))))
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
        aimed = [each for each in values["policies"].values() if each["pattern"] == DEAD]
        if limits:
            assert target.endswith(".dead")
            assert any(limits <= each["definition"].keys() for each in aimed)
        else:
            wait_until(lambda: deployment.depth(target) == confirmed)  # noqa: B023

    assert deployment.depth("q0.delay.6h") == 3
    assert not [name for name, row in rows.items() if "entry-" in (row["policy"] or "")]
    assert_settled(deployment)


def test_five_entries_cost_a_queue_one_rename_of_each_policy_that_they_change(deployment):
    values = {"consumer": {"queues": ["test", *(f"q{number}" for number in range(3))]}}
    deployment.upgrade(values)
    policies = {f"e{each}": entry("^q", {"max-length": each}, each) for each in range(1, 6)}

    deployment.upgrade(values | {"policies": policies})

    assert deployment.pod.reconciler.applied == len(policies) + 3
