"""Upgrades of a release, applied to a real broker."""

import json
from typing import Any

import pytest
from pika.exceptions import AMQPError

from admin.common.errors import ApiError, InputError, LoginError, UnreachableError
from admin.common.findings import DIFFERS, LEFTOVER, REFUSED, WAITING, Finding
from admin.common.management import Management
from admin.common.settings import RECONCILER_USER
from admin.reconciler import reconciler
from tests.support.deployment import AUTH, EVERYTHING, OPERATOR, Deployment, Values, expected_pause
from tests.support.reconciler_pod import mounted
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

READER = {"/": {"read": "^test$"}}
ONLY_LIMITS = {"deadLetter": {"enabled": False}}
"""Turns dead-lettering off, so that a queue's policy has only the limits that a test adds."""
BAD_POLICY = {"pattern": "^nothing$", "definition": {"bogus": 1}}


def app(password: str = "one", **more: Any) -> Values:  # noqa: S107 - a test login
    return {"users": {"app": {"password": password, "permissions": READER, **more}}}


def auth(**fields: str) -> Values:
    return {"broker": {"auth": fields}}


def subjects(findings: list[Finding], code: str) -> list[str]:
    return [finding.subject for finding in findings if finding.code == code]


def test_every_password_change_arrives_and_keeps_connections(deployment: Deployment) -> None:
    broker = deployment.broker
    deployment.upgrade(app("one"))
    with broker.connection("app", "one") as connection:
        for old, new in [("one", "two"), ("two", "three"), ("three", "one")]:
            deployment.upgrade(app(new) | auth(workerPassword=new, password=new))
            assert [broker.accepts(user, new) for user in ("app", "worker", "admin")] == [True] * 3
            assert not broker.accepts("app", old)
        connection.channel()


@pytest.mark.parametrize(
    "password", ["a\x01b\x1b", 'q"\\ #\t', "ü€𝄞", "$(x) @password@", "a\x7fb", "a\x85\x9b\u2028b"]
)
def test_password_may_have_any_character(deployment: Deployment, password: str) -> None:
    deployment.upgrade(auth(password=password) | app(password))
    assert deployment.broker.accepts("app", password)
    assert deployment.broker.answer_to("admin", password, "users")[0] == 200


def test_unchanged_release_sends_no_change(
    deployment: Deployment, capsys: pytest.CaptureFixture[str]
) -> None:
    values = app(tags=["monitoring", "policymaker"]) | {
        "vhosts": ["a b/c"],
        "queues": {
            "ü/%": {"vhost": "a b/c", "maxLengthBytes": "20Gi", "messageTtlSeconds": 315_360_000},
            "test": {"bindings": {"amq.headers": [{"arguments": {"n": 1}}]}},
        },
    }
    deployment.upgrade(values)
    assert "created queue ü/% in vhost a b/c\n" in capsys.readouterr().out
    assert deployment.upgrade(values) == []
    assert capsys.readouterr().out == ""


def test_removed_ttl_stops_deleting_messages(deployment: Deployment) -> None:
    deployment.upgrade({"queues": {"audit": ONLY_LIMITS | {"messageTtlSeconds": 0.001}}})
    deployment.upgrade({"queues": {"audit": ONLY_LIMITS}})
    assert deployment.policy("audit") == {"overflow": "reject-publish"}
    deployment.publish("audit", 20)
    assert deployment.depth("audit") == 20


def test_removed_user_policy_and_binding_are_deleted_but_the_exchange_stays(
    deployment: Deployment,
) -> None:
    before = deployment.get("definitions")
    headers = {"x-match": "any", "colour": "red"}
    bindings = {"events": [{"arguments": headers}], "amq.topic": ["a/b %.#"]}
    deployment.upgrade(
        app()
        | {
            "exchanges": {"events": {"type": "headers", "bindings": {"amq.fanout": [""]}}},
            "policies": {"short": {"pattern": "^tmp", "definition": {"expires": 1000}}},
            "queues": {"test": {"bindings": bindings}},
        }
    )
    unbound = {"bindings": {}}
    emptied = {"exchanges": {"events": {"type": "headers"} | unbound}, "queues": {"test": unbound}}
    assert deployment.upgrade(emptied) == []
    assert deployment.upgrade({}) == []
    assert not deployment.broker.accepts("app", "one")
    deployment.send("DELETE", "exchanges", "/", "events")
    assert deployment.get("definitions") == before


def test_foreign_objects_survive_every_upgrade(deployment: Deployment) -> None:
    deployment.upgrade({"exchanges": {"events": {}}})
    deployment.send("PUT", "users", "theirs", password="x", tags=[])
    deployment.send("PUT", "permissions", "/", "theirs", **EVERYTHING)
    deployment.send("PUT", "policies", "/", "theirs", pattern="^x", definition={"expires": 9000})
    deployment.send("POST", "bindings", "/", "e", "events", "q", "test", routing_key="theirs")
    assert deployment.upgrade({}) == []
    assert deployment.broker.accepts("theirs", "x")
    assert deployment.policy("theirs", prefix="") == {"expires": 9000}
    assert deployment.bindings("events") == {("test", "theirs")}


def test_manual_changes_to_users_and_queues_are_undone(deployment: Deployment) -> None:
    deployment.send("PUT", "users", "worker", password="stolen", tags=["administrator"])
    deployment.send("DELETE", "queues", "/", "test.dead")
    assert deployment.pod.reconcile() == []
    assert deployment.get("users", "worker")["tags"] == ["owner:chart:worker"]
    assert deployment.broker.accepts("worker", AUTH["workerPassword"])
    assert deployment.bindings("test.dead") == {("test.dead", "")}


def test_leftover_queue_keeps_messages_and_route_but_loses_limits(deployment: Deployment) -> None:
    limits = {"messageTtlSeconds": 600, "maxLength": 9, "deliveryLimit": 1}
    deployment.upgrade({"queues": {"old": {**limits, "deadLetter": {"enabled": True}}}})
    deployment.publish("old", 5)
    assert subjects(deployment.upgrade({}), LEFTOVER) == ["queue old"]
    assert deployment.policy("old") == {
        **expected_pause(),
        "delivery-limit": 1,
        "dead-letter-exchange": "old.dead",
        "dead-letter-strategy": "at-least-once",
        "overflow": "reject-publish",
    }
    assert deployment.policy("old.dead") == {"delivery-limit": -1}
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.basic_get("old")
        channel.basic_reject(1, requeue=False)
    wait_until(lambda: (deployment.depth("old"), deployment.depth("old.dead")) == (4, 1))


@pytest.mark.slow
def test_leftover_is_counted_and_its_command_removes_every_trace(deployment: Deployment) -> None:
    before = deployment.get("definitions")
    deployment.upgrade({"vhosts": ["v"], "queues": {"-o ld": {"deadLetter": {"enabled": True}}}})
    deployment.publish("-o ld", 5)
    deployment.upgrade({})
    wait_until(lambda: "holds 5 messages" in deployment.pod.reconcile()[0].message, every_s=0.5)
    for finding in deployment.pod.reconcile():
        deployment.follow(finding)
    assert deployment.pod.reconcile() == []
    (listed,) = deployment.pod.reconciler.deletions.findings()
    assert listed.subject == "permissions of admin in vhost v", "nobody misses its policies"
    deployment.send("DELETE", "exchanges", "/", "-o ld.dead")
    assert deployment.get("definitions") == before


@pytest.mark.slow
def test_leftover_with_delayed_messages_is_one_finding_that_counts_them(
    deployment: Deployment,
) -> None:
    deployment.upgrade({"consumer": {"queues": ["test", "jobs"]}})
    deployment.publish("jobs.delay.10m", 40)
    deployment.upgrade({})
    wait_until(lambda: "holds 40" in deployment.pod.reconcile()[0].message, 30, every_s=0.5)

    (finding,) = deployment.pod.reconcile()
    assert (finding.severity, finding.subject) == ("warning", "queue jobs")
    assert finding.message.endswith("holds 40 messages: 40 in jobs.delay.10m")


def test_leftover_keeps_its_route_through_a_shared_dead_letter_exchange(
    deployment: Deployment,
) -> None:
    def values(*names: str) -> Values:
        queues = {name: {"deadLetter": {"exchange": "dlx", "routingKey": name}} for name in names}
        target = {"test": {"bindings": {"dlx": list(names)}}}
        return {"exchanges": {"dlx": {}}, "queues": {**queues, **target}}

    deployment.upgrade(values("a", "b"))
    deployment.upgrade(values("b"))
    assert deployment.bindings("dlx") == {("test", "a"), ("test", "b")}


def test_leftover_keeps_the_protective_keys_of_a_removed_policy(deployment: Deployment) -> None:
    protection = {"delivery-limit": -1, "overflow": "reject-publish"}
    safe = {"pattern": "^jo", "priority": 3, "definition": protection | {"max-length": 9}}
    jobs = {"maxLength": 5, "deadLetter": {"enabled": False}}
    deployment.upgrade({"queues": {"jobs": jobs}, "policies": {"safe": safe}})
    deployment.upgrade({})
    assert (deployment.policy("safe"), deployment.policy("jobs")) == (None, protection)
    applied = deployment.pod.reconciler.applied
    deployment.pod.reconcile()
    assert deployment.pod.reconciler.applied == applied


@pytest.mark.parametrize(
    "queue",
    [
        {"type": "classic", "maxLength": 9},
        {"maxLength": 9},
        {"type": "stream", "maxAgeSeconds": 777600},
    ],
)
@pytest.mark.slow
def test_leftover_gets_no_limits_from_a_broader_policy(
    deployment: Deployment, queue: Values
) -> None:
    broad = {"policies": {"all": {"pattern": "^au", "definition": {"max-length-bytes": 1}}}}
    deployment.upgrade(broad | {"queues": {"audit": queue}})
    deployment.upgrade(broad)
    policy = deployment.policy("audit")
    assert policy
    assert not policy.keys() & {"max-length", "max-age"}
    wait_until(
        lambda: deployment.get("queues", "/", "audit").get("effective_policy_definition") == policy,
        20,
    )


def test_changed_exchange_type_is_refused_and_keeps_the_old_bindings(
    deployment: Deployment,
) -> None:
    def values(type_: str, key: str) -> Values:
        queues = {"test": {"bindings": {"shop": [key]}}}
        return {"exchanges": {"shop": {"type": type_}}, "queues": queues}

    deployment.upgrade(values("direct", "order.placed"))
    assert subjects(deployment.attempt(values("topic", "order.*")), REFUSED) == ["exchange shop"]
    assert ("test", "order.placed") in deployment.bindings("shop")


def test_refused_dead_letter_queue_keeps_the_old_route(deployment: Deployment) -> None:
    deployment.upgrade({"queues": {"a": {"deadLetter": {"queue": "test"}}}})
    deployment.send("PUT", "vhost-limits", "/", "max-queues", value=1)
    findings = deployment.attempt({"queues": {"a": {"deadLetter": {"enabled": True}}}})
    deployment.send("DELETE", "vhost-limits", "/", "max-queues")
    assert subjects(findings, REFUSED) == ["queue a.dead"]
    assert (deployment.policy("a") or {})["dead-letter-routing-key"] == "test"


def test_queue_back_in_the_values_gets_its_limits_back(deployment: Deployment) -> None:
    values = {"queues": {"audit": ONLY_LIMITS | {"maxLength": 3, "deliveryLimit": 7}}}
    deployment.upgrade(values)
    deployment.upgrade({})
    assert deployment.upgrade(values) == []
    assert deployment.policy("audit") == {
        "max-length": 3,
        "delivery-limit": 7,
        "overflow": "reject-publish",
    }


def test_changed_queue_argument_is_reported_and_the_queue_kept(deployment: Deployment) -> None:
    deployment.upgrade({"queues": {"audit": {"arguments": {"x-max-length": 5}}}})
    deployment.publish("audit")
    (finding,) = deployment.upgrade({"queues": {"audit": {"arguments": {"x-max-length": 6}}}})
    assert (finding.code, finding.severity) == (DIFFERS, "warning")
    assert finding.message == "its x-max-length is 5 and can't change; the values say 6"
    assert deployment.depth("audit") == 1


def test_queue_of_another_type_keeps_a_policy_that_applies(deployment: Deployment) -> None:
    queue = {"deadLetter": {"queue": "test"}, "maxLength": 5}
    deployment.upgrade(
        {"queues": {"audit": {**queue, "type": "classic", "messageTtlSeconds": 0.009}}}
    )
    (finding,) = deployment.upgrade({"queues": {"audit": {**queue, "deliveryLimit": 3}}})
    assert (finding.code, finding.severity) == (DIFFERS, "error")
    policy = deployment.stored_policy("chart:audit")
    assert policy["apply-to"] == "classic_queues"
    assert {"dead-letter-routing-key", "max-length"} <= policy["definition"].keys()
    assert not {"message-ttl", "delivery-limit"} & policy["definition"].keys()


def test_refused_definition_has_the_brokers_reason_and_blocks_nothing_else(
    deployment: Deployment,
) -> None:
    deployment.upgrade(app() | {"queues": {"audit": ONLY_LIMITS | {"messageTtlSeconds": 0.005}}})
    values = {"policies": {"bad": BAD_POLICY}, "queues": {"audit": ONLY_LIMITS, "new": {}}}
    (finding,) = deployment.attempt(values | auth(workerPassword="new"))
    assert (finding.code, finding.subject) == (REFUSED, "policy chart:bad")
    assert "are not recognised policy settings" in finding.message
    assert deployment.get("queues", "/", "new")
    assert deployment.policy("audit") == {"overflow": "reject-publish"}
    assert deployment.broker.accepts("worker", "new")
    assert not deployment.broker.accepts("app", "one")


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        (
            {"policies": {"a": {"pattern": "*", "definition": {"max-length": 5}}}},
            "regular expression",
        ),
        ({"policies": {"a": {"pattern": "a", "definition": {"max-size": 5}}}}, "max-size"),
        ({"policies": {"a": {"pattern": "a", "definition": {"max-age": 5}}}}, "HTTP status 500"),
        ({"exchanges": {"a": {"type": "x-consistent-hash"}}}, "exchange type 'x-consistent-hash'"),
        ({"queues": {"a": {"arguments": {"x-expires": 0}}}}, "invalid arg 'x-expires'"),
        (
            {"queues": {"test": {"bindings": {"amq.match": [{"arguments": {"x-match": "a"}}]}}}},
            "Invalid x-match",
        ),
    ],
)
def test_invalid_definition_is_refused_with_the_brokers_reason(
    deployment: Deployment, values: Values, reason: str
) -> None:
    (finding,) = deployment.attempt(values)
    assert finding.code == REFUSED
    assert reason in finding.message


def test_refused_user_does_not_displace_its_predecessor(deployment: Deployment) -> None:
    deployment.upgrade(app())
    findings = deployment.attempt({"users": {"next": {"permissions": {"/": {"read": "(?<"}}}}})
    assert subjects(findings, REFUSED) == ["permissions of next"]
    assert "invalid_regexp (?<" in findings[0].message
    assert deployment.broker.accepts("app", "one")
    deployment.upgrade(app())
    assert deployment.get("users", "next") is None


def test_refused_policy_does_not_displace_its_predecessor(deployment: Deployment) -> None:
    good = {"pattern": "^nothing$", "definition": {"max-length": 1}}
    deployment.upgrade({"policies": {"old": good}})
    findings = deployment.attempt({"policies": {"new": BAD_POLICY}})
    assert (subjects(findings, REFUSED), subjects(findings, WAITING)) == (
        ["policy chart:new"],
        ["policy chart:old"],
    )
    assert deployment.policy("old") == {"max-length": 1}


def test_refused_queue_leaves_workers_their_old_queue_and_binding(deployment: Deployment) -> None:
    def values(queue: str, **fields: Any) -> Values:
        entry = {**fields, "bindings": {"amq.topic": ["#"]}}
        return {"consumer": {"queues": [queue]}, "queues": {queue: entry}}

    deployment.upgrade(values("old"))
    permissions = deployment.get("permissions", "/", "worker")
    findings = deployment.attempt(values("new", arguments={"x-max-length": "many"}))
    assert subjects(findings, REFUSED) == ["queue new"]
    assert deployment.bindings("amq.topic") == {("old", "#")}
    assert deployment.get("permissions", "/", "worker") == permissions


def test_renamed_user_is_deleted_only_after_its_clients_left(deployment: Deployment) -> None:
    with deployment.broker.connection("worker", AUTH["workerPassword"]) as connection:
        assert subjects(deployment.attempt(auth(workerUsername="next")), WAITING) == ["user worker"]
        assert deployment.broker.accepts("next", AUTH["workerPassword"])
        connection.channel()
    wait_until(lambda: deployment.pod.reconcile() == [])
    assert deployment.get("users", "worker") is None


def test_renamed_user_whose_clients_stay_is_deleted_after_the_handover(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(reconciler, "HANDOVER_SECONDS", 0)
    connected = deployment.broker.connection("worker", AUTH["workerPassword"])
    # The connection must be open during the upgrade, and be broken by the end of the block.
    with pytest.raises(AMQPError), connected as connection:  # noqa: PT012
        deployment.upgrade(auth(workerUsername="next"))
        connection.process_data_events(30)


def test_second_rename_in_a_secret_also_waits_for_clients(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    def rename(username: str, now: float) -> None:
        monkeypatch.setattr(reconciler, "monotonic", lambda: now)
        deployment.pod.mount(mounted(release, {"crm": {"username": username, "password": "pw"}}))
        deployment.pod.reconcile()

    release = deployment.render(
        {"users": {"crm": {"existingSecret": "crm", "permissions": READER}}}
    )
    deployment.pod.deploy(release)
    for username in ("blue", "green", "blue"):
        rename(username, now=0)
    with deployment.broker.connection("blue", "pw"):
        rename("green", now=3600)
        assert deployment.broker.accepts("blue", "pw")


def test_user_stays_while_the_secret_of_a_possible_successor_is_missing(
    deployment: Deployment,
) -> None:
    deployment.upgrade(app())
    findings = deployment.attempt(
        {"users": {"shop": {"username": "app", "existingSecret": "later"}}}
    )
    assert subjects(findings, WAITING) == ["users.shop", "user app"]
    assert deployment.broker.accepts("app", "one")


def test_renamed_administrator_replaces_the_old_one(deployment: Deployment) -> None:
    deployment.upgrade(auth(username="root"))
    assert deployment.broker.answer_to("root", AUTH["password"], "users")[0] == 200
    assert deployment.get("users", "admin") is None


@pytest.mark.parametrize(
    ("username", "reason"),
    [("ops:admin", "has a colon"), (RECONCILER_USER, "is the reconciler's")],
)
def test_unusable_administrator_name_in_a_secret_keeps_the_old_one(
    deployment: Deployment, username: str, reason: str
) -> None:
    secret = {"username": username, "password": "new", "erlang-cookie": AUTH["erlangCookie"]}
    secrets = {"mine": secret | {"worker-password": "w"}}
    (finding,) = deployment.attempt(auth(existingSecret="mine"), secrets)
    assert finding.code == REFUSED
    assert reason in finding.message
    assert deployment.broker.answer_to("admin", AUTH["password"], "users")[0] == 200


def test_secret_with_one_login_makes_the_worker_the_administrator(deployment: Deployment) -> None:
    keys = {"workerUsername": "username", "workerPassword": "password"}
    secret = {"username": "all", "password": "pw", "erlang-cookie": AUTH["erlangCookie"]}
    values = {"broker": {"auth": {"existingSecret": "mine", "secretKeys": keys}}}
    deployment.upgrade(values, {"mine": secret})
    assert deployment.get("users", "all")["tags"] == ["administrator", "owner:chart:administrator"]


@pytest.mark.parametrize("secrets", [{}, {"crm": {"username": "other", "password": ""}}])
def test_missing_or_empty_secret_changes_nothing_for_its_user(
    deployment: Deployment, secrets: dict[str, dict[str, str]]
) -> None:
    values = {"users": {"crm": {"existingSecret": "crm", "permissions": READER}}}
    deployment.upgrade(values, {"crm": {"username": "sales", "password": "pw"}})
    (finding,) = deployment.attempt(values, secrets)
    assert (finding.code, finding.subject) == (WAITING, "users.crm")
    assert "the Secret crm is missing" in finding.message
    assert deployment.broker.accepts("sales", "pw")
    deployment.upgrade({})
    assert deployment.get("users", "sales") is None


@pytest.mark.parametrize(
    ("username", "password", "reason"),
    [
        ("keda", "s3cret\n", "password begins or ends with a newline or space, which KEDA drops"),
        ("keda\n", "s3cret", "username begins or ends with a newline or space, which KEDA drops"),
        ("ops:keda", "s3cret", "has a colon"),
    ],
)
def test_login_that_keda_cannot_use_is_refused_and_the_old_one_kept(
    deployment: Deployment, username: str, password: str, reason: str
) -> None:
    values = {"consumer": {"autoscaling": {"type": "keda"}}} | auth(existingSecret="mine")
    secret = {"password": "a", "worker-password": "w", "erlang-cookie": AUTH["erlangCookie"]}
    usable = secret | {"scaler-username": "keda", "scaler-password": "old: one"}
    assert deployment.upgrade(values, {"mine": usable}) == []

    unusable = secret | {"scaler-username": username, "scaler-password": password}
    (finding,) = deployment.attempt(values, {"mine": unusable})

    assert (finding.severity, finding.subject) == ("error", "broker.auth (scaler)")
    assert reason in finding.message
    assert "s3cret" not in repr(finding)
    assert deployment.broker.answer_to("keda", "old: one", "queues/%2F/test")[0] == 200


def test_edited_secret_arrives_without_an_upgrade_and_a_newline_is_reported(
    deployment: Deployment,
) -> None:
    values = {"users": {"crm": {"existingSecret": "crm", "permissions": READER}}}
    deployment.upgrade(values, {"crm": {"password": "one"}})
    deployment.pod.mount(mounted(deployment.render(values), {"crm": {"password": "s3cret\n"}}))
    (finding,) = deployment.pod.reconcile()
    assert "password begins or ends with a newline" in finding.message
    assert "s3cret" not in repr(finding)
    assert deployment.broker.accepts("crm", "s3cret\n")


def test_files_of_another_revision_are_not_applied(deployment: Deployment) -> None:
    deployment.pod.mount(mounted(deployment.render(app())))
    with pytest.raises(InputError, match="not those of this pod's revision"):
        deployment.pod.reconcile()
    assert deployment.get("users", "app") is None


def test_incomplete_cluster_delays_queues_and_new_users_but_no_password(
    deployment: Deployment,
) -> None:
    three = {"broker": {"replicas": 3, "auth": {"workerPassword": "new"}}}
    (finding,) = deployment.attempt(app() | three | {"queues": {"new": {"maxLength": 1}}})
    assert finding.code == WAITING
    assert finding.message.startswith("1 of 3 have joined")
    assert deployment.get("queues", "/", "new") is None
    assert deployment.get("users", "app") is None
    assert deployment.broker.accepts("worker", "new")


def test_refusal_is_not_final_while_a_broker_lacks_a_new_plugin(deployment: Deployment) -> None:
    values = {
        "broker": {"plugins": ["rabbitmq_random_exchange"]},
        "exchanges": {"dice": {"type": "x-random"}},
    }
    (finding,) = deployment.attempt(values)
    assert finding.code == WAITING
    assert "does not run rabbitmq_random_exchange" in finding.next_step


def test_deleted_login_is_restored_through_the_administrator(
    deployment: Deployment,
) -> None:
    deployment.upgrade(app() | {"queues": {"audit": ONLY_LIMITS | {"messageTtlSeconds": 600}}})
    deployment.publish("audit")
    deployment.send("DELETE", "users", RECONCILER_USER)
    assert deployment.upgrade({"queues": {"audit": ONLY_LIMITS | {"maxLength": 9}}}) == []
    assert deployment.policy("audit") == {"max-length": 9, "overflow": "reject-publish"}
    assert deployment.depth("audit") == 1
    assert not deployment.broker.accepts("app", "one")


def test_new_cookie_works_before_the_broker_restarts(deployment: Deployment) -> None:
    deployment.upgrade(auth(erlangCookie="ANOTHER-COOKIE-OF-ENOUGH-CHARACTERS"))
    with pytest.raises(LoginError, match=f"{RECONCILER_USER} and admin"):
        deployment.attempt(auth(erlangCookie="A-THIRD-COOKIE-AND-A-NEW-PASSWORD", password="new"))


def test_imported_definitions_join_the_values_and_override_nothing(deployment: Deployment) -> None:
    exported = deployment.get("definitions")
    for user in exported["users"]:
        user["password_hash"] = user["password_hash"] if user["name"] == OPERATOR else ""
    exported["users"].append({"name": "old", "password": "pw", "tags": []})
    exported["permissions"].append({"user": "old", "vhost": "theirs", **EVERYTHING})
    exported["vhosts"].append({"name": "theirs"})
    queue = {"name": "letters", "vhost": "theirs", "durable": True, "auto_delete": False}
    exported["queues"].append({**queue, "arguments": {}})
    values = {"broker": {"definitions": {"existingSecret": "export"}}}
    secrets = {"export": {"definitions.json": json.dumps(exported)}}
    deployment.upgrade(app() | values, secrets)
    assert deployment.broker.accepts("admin", AUTH["password"])
    deployment.upgrade(values, secrets)
    assert deployment.pod.reconciler.applied == 1, "it deleted app, and imported nothing again"
    deployment.upgrade({})
    assert deployment.broker.answer_to("admin", AUTH["password"], "users/old")[0] == 200
    assert "letters" in {each["name"] for each in deployment.get("definitions")["queues"]}


@pytest.mark.slow
def test_old_export_brings_back_no_removed_user_or_limit(deployment: Deployment) -> None:
    deployment.upgrade(
        app("leaked") | {"queues": {"audit": ONLY_LIMITS | {"messageTtlSeconds": 0.001}}}
    )
    secrets = {"export": {"definitions.json": json.dumps(deployment.get("definitions"))}}
    values = {"broker": {"definitions": {"existingSecret": "export"}}}
    deployment.upgrade(
        values | app("new") | {"queues": {"audit": ONLY_LIMITS | {"messageTtlSeconds": 0.009}}},
        secrets,
    )
    assert deployment.broker.accepts("app", "new")
    deployment.upgrade(values | {"queues": {"audit": ONLY_LIMITS}}, secrets)
    assert deployment.get("users", "app") is None
    assert deployment.policy("audit") == {"overflow": "reject-publish"}


def test_imported_settings_of_a_vhost_in_the_values_arrive(deployment: Deployment) -> None:
    exported = {"vhosts": [{"name": "v", "metadata": {"default_queue_type": "quorum"}}]}
    values = {"vhosts": ["v"], "broker": {"definitions": {"existingSecret": "export"}}}
    deployment.upgrade(values, {"export": {"definitions.json": json.dumps(exported)}})
    assert deployment.get("vhosts", "v")["default_queue_type"] == "quorum"


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("{", "is not JSON: line 1"),
        ("[]", "holds no valid definitions"),
        (json.dumps({"users": [{"name": "u", "password_hash": "s3cret!", "tags": []}]}), "***"),
        (json.dumps({"parameters": [5]}), "holds no valid definitions"),
        (json.dumps({"policies": [{"name": "p", "vhost": "/", **BAD_POLICY}]}), "not recognised"),
    ],
)
def test_invalid_import_is_refused_and_blocks_no_user(
    deployment: Deployment, text: str, reason: str
) -> None:
    values = app() | {"broker": {"definitions": {"existingSecret": "export"}}}
    findings = deployment.attempt(values, {"export": {"definitions.json": text}})
    assert findings[0].code == REFUSED
    assert reason in findings[0].message
    assert "s3cret" not in repr(findings)
    assert deployment.broker.accepts("app", "one")


def test_refused_handover_of_a_user_to_the_definitions_hides_the_password(
    deployment: Deployment, capsys: pytest.CaptureFixture[str]
) -> None:
    deployment.upgrade(app())
    export = json.dumps({"users": [{"name": "app", "password_hash": "s3cret!", "tags": []}]})
    values = {"broker": {"definitions": {"existingSecret": "export"}}}

    findings = deployment.attempt(values, {"export": {"definitions.json": export}})

    assert "user app" in subjects(findings, REFUSED)
    assert "s3cret" not in repr(findings) + capsys.readouterr().out


@pytest.mark.slow
def test_refused_shovel_or_upstream_is_named_without_any_part_of_its_password(
    deployment: Deployment, capsys: pytest.CaptureFixture[str]
) -> None:
    plugins = "[amqp10_client, rabbitmq_shovel, rabbitmq_federation_common]"
    deployment.broker.ctl("eval", f"rabbit:start_apps({plugins}).")
    values = {"broker": {"definitions": {"existingSecret": "export"}}}

    for password in ("Zq1@Zq2/Zq3", "Zq1/Zq2@Zq3", "Zq1  ü%Zq2", "Zq1?Zq2", "Zq/" * 300):
        uri = f"amqp://user:{password}@old/v"
        shovel = {"src-uri": uri, "src-queue": "a", "dest-uri": "amqp://", "dest-queue": "b"}
        for component, value in [
            ("shovel", shovel),
            ("federation-upstream", {"uri": uri}),
            ("federation-upstream", {"url": uri, "password": password}),
        ]:
            parameter = {"component": component, "vhost": "/", "name": "old", "value": value}
            export = {"definitions.json": json.dumps({"parameters": [parameter]})}

            (finding,) = deployment.attempt(values, {"export": export})
            assert f"{component} old: " in finding.message
            assert "not found" not in finding.message, "the plugin must have read it"
            assert "Zq" not in repr(finding) + capsys.readouterr().out


def test_workers_user_in_release_without_workers_has_no_permissions(deployment: Deployment) -> None:
    deployment.upgrade({"producer": {"enabled": False}, "consumer": {"enabled": False}})
    assert deployment.get("users", "worker", "permissions") == []


def test_keda_user_sees_queue_lengths_and_can_change_nothing(deployment: Deployment) -> None:
    deployment.upgrade({"consumer": {"autoscaling": {"type": "keda"}}} | auth(scalerPassword="s"))
    assert deployment.broker.answer_to("scaler", "s", "queues/%2F/test")[0] == 200
    assert deployment.broker.answer_to("scaler", "s", "queues/%2F/test", "DELETE")[0] == 401
    connected = deployment.broker.connection("scaler", "s")
    with pytest.raises(AMQPError, match="ACCESS_REFUSED"), connected as connection:
        connection.channel().basic_get("test")


@pytest.mark.parametrize("error", [ApiError(500, "crashed"), UnreachableError("timed out")])
def test_upgrade_passes_even_if_the_queues_statistics_cannot_be_read(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch, error: Exception
) -> None:
    get = Management.get

    def get_without_statistics(api: Management, path: str) -> Any:
        if "messages_dlx" in path:
            raise error
        return get(api, path)

    monkeypatch.setattr(Management, "get", get_without_statistics)

    assert deployment.upgrade(app()) == []
