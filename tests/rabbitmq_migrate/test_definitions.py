"""`rabbitmq-migrate definitions`. exports/ holds what real brokers of each version exported."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pika
import pytest

from tests.rabbitmq_migrate.conftest import Migrate
from tests.support.broker import Broker

EXPORTS = Path(__file__).parent / "exports"
VHOST = "migrated"
MIRRORED = {"ha-mode": "all"}
QUORUM = {"x-queue-type": "quorum", "x-delivery-limit": -1}


def export(**sections: list[dict[str, Any]]) -> str:
    """Write an export whose entries are named "a" by default."""
    common = {"vhost": VHOST, "name": "a"}
    filled = {key: [common | it for it in entries] for key, entries in sections.items()}
    return json.dumps({"vhosts": [{"name": VHOST}], **filled})


def policy(definition: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {"pattern": ".*", "priority": 0, "definition": definition, **more}


@pytest.fixture
def target(broker: Broker) -> Iterator[Broker]:
    """Give the shared broker, and remove what the test imports."""
    yield broker
    for path in (f"vhosts/{VHOST}", "users/migrated"):
        broker.ask(f"/api/{path}", "DELETE")


@pytest.mark.needs("broker")
@pytest.mark.parametrize("file", sorted(EXPORTS.iterdir()), ids=lambda it: it.stem)
def test_real_export_imports_with_its_users_limits_and_routes(
    migrate: Migrate, target: Broker, file: Path
) -> None:
    def get(path: str) -> Any:
        return json.loads(target.ask(f"/api/{path}")[1])

    old, cluster = json.loads(file.read_text()), get("cluster-name")
    _, new, findings = migrate("definitions", file.read_text(), "--quorum=mail", "--skip=scratch")
    assert ("after 20 failures" in findings) == file.name.startswith("3")
    assert target.ask("/api/definitions", "POST", new) == (204, "")

    imported = get(f"definitions/{VHOST}")
    types = {it["name"]: it["arguments"]["x-queue-type"] for it in imported["queues"]}
    assert types.pop("orders") == ("quorum" if file.name.startswith("3") else "classic")
    assert types == {"mail": "quorum", "local": "classic", "audit": "quorum", "log": "stream"}
    assert [it["definition"] for it in imported["policies"]] == [{"max-length": 1000}]
    assert get(f"operator-policies/{VHOST}/cap")["definition"] == {"max-length-bytes": 1000000}
    assert get(f"vhost-limits/{VHOST}")[0]["value"] == {"max-queues": 50}
    assert get("users/migrated")["limits"] == old["users"][0].get("limits", {})
    assert get("users/migrated")["tags"] == ["administrator", "monitoring"]
    assert get("users/migrated/topic-permissions") == old["topic_permissions"]
    assert get("cluster-name") == cluster
    url = target.url("migrated", "hush", VHOST)
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("events", "order.paid", b"paid")
        assert channel.basic_get("orders")[2] == b"paid"


def test_feature_that_quorum_queues_lack_needs_a_choice(migrate: Migrate) -> None:
    queues: list[dict[str, Any]] = [
        {"name": "x-queue-mode", "arguments": {"x-queue-mode": "lazy"}},
        {"name": "x-max-priority", "arguments": {"x-max-priority": 5}},
        {"name": "reject-publish-dlx", "arguments": {"x-overflow": "reject-publish-dlx"}},
        {"name": "exclusive", "exclusive": True},
        {"name": "auto_delete", "auto_delete": True},
        {"name": "durable=false", "durable": False},
    ]
    old = export(queues=queues, policies=[policy(MIRRORED)])
    code, new, findings = migrate("definitions", old)
    assert (code, new) == (1, None)
    for name in (it["name"] for it in queues):
        assert f"'{name}' in '{VHOST}': quorum queues don't support {name};" in findings

    _, new, _ = migrate("definitions", old, "--quorum=*", "--classic=x-max*", "--skip=exclusive")
    assert {it["name"]: it["arguments"] for it in new["queues"]} == {
        "x-queue-mode": QUORUM,
        "x-max-priority": {"x-max-priority": 5, "x-queue-type": "classic"},
        "reject-publish-dlx": QUORUM | {"x-overflow": "reject-publish"},
        "auto_delete": QUORUM,
        "durable=false": QUORUM,
    }
    assert all(it.get("durable", True) and not it.get("auto_delete") for it in new["queues"])


@pytest.mark.parametrize(
    ("sections", "kind"),
    [
        ({"policies": [policy(MIRRORED), policy({"expires": 1}, name="b", priority=1)]}, "classic"),
        ({"policies": [policy(MIRRORED, vhost="other")]}, "classic"),
        ({"policies": [policy(MIRRORED) | {"apply-to": "exchanges"}]}, "classic"),
        (
            {"policies": [policy(MIRRORED | {"expires": 1}) | {"apply-to": "classic_queues"}]},
            "quorum",
        ),
        ({"parameters": [{"component": "operator_policy", "value": policy(MIRRORED)}]}, "quorum"),
    ],
)
def test_only_a_queue_that_obeyed_a_mirroring_policy_is_converted(
    migrate: Migrate, sections: dict[str, Any], kind: str
) -> None:
    _, new, _ = migrate("definitions", export(queues=[{}], **sections))
    assert new["queues"][0]["arguments"]["x-queue-type"] == kind


def test_queue_that_would_fall_under_another_policy_is_refused(migrate: Migrate) -> None:
    policies = [policy(MIRRORED, name="ha", priority=1), policy({"message-ttl": 1}, name="ttl")]
    code, _, findings = migrate("definitions", export(queues=[{}], policies=policies))
    assert code == 1
    assert "its policy would change from 'ha' to 'ttl'" in findings


RIGHTS = {"user": "migrated", "configure": "", "write": "", "read": ""}
USER = {"name": "migrated", "password": "hush", "tags": ""}
BINDING = {"source": "inner", "destination": "a", "destination_type": "queue", "routing_key": ""}
SHOVEL = {"component": "shovel", "value": {"src-uri": "amqp://a:hush@old"}}


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("sections", "error"),
    [
        ({"queues": [{"arguments": {"x-expires": 0}}]}, "'a' in 'migrated': arguments.x-expires"),
        ({"exchanges": [{"type": "x-consistent-hash"}]}, "rabbitmq_consistent_hash_exchange"),
        ({"policies": [policy({"overflow": "drop"})]}, "drop-head"),
        ({"parameters": [SHOVEL]}, "add rabbitmq_shovel"),
        ({"permissions": [RIGHTS]}, "add the user 'migrated'"),
        ({"users": [USER], "permissions": [RIGHTS | {"vhost": "gone"}]}, "add the vhost 'gone'"),
        ({"users": [USER], "permissions": [RIGHTS | {"read": "*"}]}, "regular expression"),
        ({"queues": [{}], "bindings": [BINDING]}, "exchange 'inner' is missing"),
        ({"queues": [{"arguments": {"x-message-ttl": "5"}}]}, "without quotes"),
        ({"queues": [{"arguments": {"x-max-priority": 256}}]}, "at most 255"),
        ({"queues": [{"arguments": {"x-single-active-consumer": "yes"}}]}, "true or false"),
        ({"queues": [{"arguments": {"x-max-age": "7D"}}]}, "it is for stream queues"),
        ({"queues": [{"arguments": {"x-dead-letter-routing-key": "b"}}]}, "x-dead-letter-exchange"),
        ({"exchanges": [{"type": "x-weighted"}]}, "x-local-random"),
        ({"policies": [policy({"max-lenght": 1})]}, "max-length"),
        ({"policies": [policy({"max-age": "7d"})]}, "7D"),
        ({"policies": [policy({"dead-letter-exchange": 1})]}, "a string"),
        ({"policies": [policy({"delayed-retry-type": "all"})]}, "delayed-retry-min"),
        ({"policies": [policy({"shards-per-node": 2})]}, "needs the plugin rabbitmq_sharding"),
        pytest.param(
            {"policies": [policy({"expires": 5}, pattern=r"[\w-.]")]},
            "regular expression",
            marks=pytest.mark.needs("rabbitmq-4.3"),
        ),
    ],
)
def test_definition_that_the_broker_refuses_is_refused_with_a_reason(
    migrate: Migrate, target: Broker, sections: dict[str, Any], error: str
) -> None:
    code, new, findings = migrate("definitions", export(**sections))
    assert (code, new) == (1, None)
    assert error in findings
    assert target.ask("/api/definitions", "POST", json.loads(export(**sections)))[0] == 400


@pytest.mark.needs("broker")
def test_unconverted_queues_keep_what_the_broker_accepts(migrate: Migrate, target: Broker) -> None:
    arguments = [
        {"x-queue-type": "classic", "x-queue-version": 2},
        {"x-queue-type": "classic", "x-queue-leader-locator": "random"},
        {"x-queue-type": "stream", "x-queue-leader-locator": "least-leaders"},
        {"x-queue-type": "quorum", "x-overflow": "reject-publish-dlx"},
    ]
    queues = [{"name": str(i), "arguments": it} for i, it in enumerate(arguments)]
    old_version = {"arguments": {"x-queue-version": 1}}
    _, new, findings = migrate("definitions", export(queues=[*queues, old_version]))
    assert "removed x-queue-version" in findings
    assert target.ask("/api/definitions", "POST", new) == (204, "")
    imported = json.loads(target.ask(f"/api/queues/{VHOST}?sort=name")[1])
    assert [it["arguments"] for it in imported] == [*arguments, {"x-queue-type": "classic"}]


def test_transient_queue_is_refused_until_the_values_permit_it(
    migrate: Migrate, tmp_path: Path
) -> None:
    old = export(queues=[{"durable": False}])
    permit = "deprecated_features.permit.transient_nonexcl_queues = true"
    code, _, findings = migrate("definitions", old)
    assert code == 1
    assert permit in findings
    (tmp_path / "values.yaml").write_text(json.dumps({"broker": {"extraConfig": permit}}))
    _, new, findings = migrate("definitions", old, f"--values={tmp_path / 'values.yaml'}")
    assert new["queues"][0]["durable"] is False
    assert "deprecated non-durable queues" in findings


def test_result_too_big_for_a_secret_gets_a_note(migrate: Migrate) -> None:
    _, _, findings = migrate("definitions", export(global_parameters=[{"value": "a" * 2**20}]))
    assert "too big for a Secret" in findings


def test_plugins_come_from_the_new_values(migrate: Migrate, tmp_path: Path) -> None:
    broker = {"plugins": ["rabbitmq_shovel", "rabbitmq_random_exchange"]}
    (tmp_path / "values").write_text(json.dumps({"broker": broker}))
    old = export(exchanges=[{"type": "x-random"}], parameters=[SHOVEL])
    code, _, findings = migrate("definitions", old, f"--values={tmp_path}/values")
    assert code == 0
    assert "will run on both brokers" in findings


@pytest.mark.parametrize(("password", "replaced"), [("hush", 0), ("hush-stale", 1), ("", 1)])
def test_user_whose_password_the_chart_would_replace_is_refused(
    migrate: Migrate, tmp_path: Path, password: str, replaced: int
) -> None:
    auth = {"username": "migrated", "password": password}
    (tmp_path / "values").write_text(json.dumps({"broker": {"auth": auth}}))
    old = export(users=json.loads((EXPORTS / "3.10-ctl.json").read_text())["users"])
    code, _, findings = migrate("definitions", old, f"--values={tmp_path}/values")
    assert code == findings.count("would replace its password") == replaced


@pytest.mark.parametrize(
    ("old", "error"),
    [
        ('{\n"hush"', "old:2: invalid JSON"),
        (export(users=[{"limits": {"max-channels": "few"}}]), "expected integer"),
        ('{"queues": []}', "export the whole broker"),
        ('{"vhosts": [], "users": ["hush"]}', "users[0]: expected object"),
        (export(queues=[{}], policies=[policy(MIRRORED, pattern="[[:alpha:]]")]), "its pattern"),
    ],
)
def test_malformed_export_exits_with_2_and_a_reason(migrate: Migrate, old: str, error: str) -> None:
    code, new, findings = migrate("definitions", old)
    assert (code, new) == (2, None)
    assert error in findings
