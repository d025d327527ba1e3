"""The chart takes objects over from another tool, and hands objects over to broker.definitions."""

import json

import pytest

from admin.common.findings import FOREIGN, REFUSED
from tests.support.deployment import AUTH, Deployment, Values

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

READER = {"configure": "^$", "write": "^$", "read": "^test$"}
VALUES = {
    "users": {"app": {"password": "pw", "permissions": {"/": READER}}},
    "queues": {"test": {"bindings": {"amq.topic": ["a"]}}},
    "policies": {"short": {"pattern": "^tmp", "definition": {"expires": 1000}}},
}
IMPORT = {"broker": {"definitions": {"existingSecret": "export"}}}
ROUTE = {"source": "amq.topic", "destination": "test", "destination_type": "queue"}
WRITTEN = {
    "users": [{"name": "app", "password": "pw", "tags": []}],
    "permissions": [{"user": "app", "vhost": "/", **READER}],
    "bindings": [{"vhost": "/", "routing_key": "a", "arguments": {}, **ROUTE}],
    "policies": [
        {"vhost": "/", "name": "short", "pattern": "^tmp", "definition": {"expires": 1000}}
    ],
}


def marks(deployment: Deployment, exchange: str = "amq.topic") -> list[Values]:
    found = deployment.get("exchanges", "/", exchange, "bindings", "source")
    return [binding["arguments"] for binding in found]


@pytest.mark.parametrize("source", ["written", "written earlier", "exported"])
def test_user_binding_and_policy_move_from_the_values_to_the_definitions(
    deployment: Deployment, source: str
) -> None:
    deployment.upgrade(VALUES)
    document = deployment.get("definitions") if source == "exported" else WRITTEN
    secrets = {"export": {"definitions.json": json.dumps(document)}}
    if source == "written earlier":
        deployment.upgrade(VALUES | IMPORT, secrets)

    with deployment.broker.connection("app", "pw") as connection:
        assert deployment.upgrade(IMPORT, secrets) == []
        assert deployment.pod.reconciler.deletions.findings() == []
        assert deployment.upgrade({}) == []
        connection.channel().basic_get("test")

    assert marks(deployment) == [{}]
    assert (deployment.policy("short"), deployment.policy("short", prefix="")) == (
        None,
        {"expires": 1000},
    )
    deployment.send("DELETE", "bindings", "/", "e", "amq.topic", "q", "test", "a")


def declare_as_another_tool(deployment: Deployment) -> None:
    deployment.send(
        "PUT", "queues", "/", "jobs", durable=True, arguments={"x-queue-type": "quorum"}
    )
    deployment.send("POST", "bindings", "/", "e", "amq.topic", "q", "jobs", routing_key="a")
    policy = {"pattern": "^jobs$", "definition": {"message-ttl": 600_000}}
    deployment.send("PUT", "policies", "/", "jobs", **policy)
    deployment.send("PUT", "users", "app", password="pw", tags=[])
    deployment.send("PUT", "users", "admin", password=AUTH["password"], tags=["administrator"])


def test_values_take_over_the_queue_and_users_of_another_tool(deployment: Deployment) -> None:
    declare_as_another_tool(deployment)
    deployment.publish("jobs", 3)

    values = VALUES | {"queues": {"jobs": {"adopt": True, "bindings": {"amq.topic": ["a"]}}}}
    assert deployment.upgrade(values) == []
    assert sorted(marks(deployment), key=len) == [{}, {"x-owner": "chart"}]
    assert {each["name"][:6] for each in deployment.get("policies")} == {"chart:"}

    deployment.upgrade({"queues": {"jobs": {"bindings": {}}}})
    assert (marks(deployment), deployment.get("users", "app")) == ([{}], None)
    assert deployment.depth("jobs") == 3


def test_own_queue_that_a_client_has_declared_again_stays_ours(deployment: Deployment) -> None:
    deployment.upgrade({"queues": {"jobs": {"bindings": {"amq.topic": ["a"]}}}})
    quorum = {"x-queue-type": "quorum"}
    for name in ("jobs", "jobs.dead"):
        deployment.send("DELETE", "queues", "/", name)
        deployment.send("PUT", "queues", "/", name, durable=True, arguments=quorum)

    assert deployment.pod.reconcile() == []
    assert deployment.bindings("amq.topic") == {("jobs", "a")}
    assert deployment.bindings("jobs.dead") == {("jobs.dead", "")}


def test_hand_made_queue_on_the_own_broker_needs_adopt(deployment: Deployment) -> None:
    deployment.send(
        "PUT", "queues", "/", "jobs", durable=True, arguments={"x-queue-type": "quorum"}
    )
    (warning,) = deployment.upgrade({"consumer": {"queues": ["test", "jobs"]}})
    assert warning.code == FOREIGN

    refusal = deployment.attempt({"queues": {"jobs": {"maxLength": 1}}})[0]
    assert (refusal.code, deployment.policy("jobs")) == (REFUSED, None)

    deployment.upgrade({"queues": {"jobs": {"maxLength": 1, "adopt": True}}})
    assert (deployment.policy("jobs") or {})["max-length"] == 1


def test_adopted_queue_gets_no_duplicate_binding_from_a_consistent_hash_exchange(
    deployment: Deployment,
) -> None:
    deployment.broker.ctl("eval", "rabbit:start_apps([rabbitmq_consistent_hash_exchange]).")
    declare_as_another_tool(deployment)
    deployment.send("PUT", "exchanges", "/", "ring", type="x-consistent-hash", durable=True)
    deployment.send("POST", "bindings", "/", "e", "ring", "q", "jobs", routing_key="1")

    exchanges = {"ring": {"type": "x-consistent-hash"}}
    try:
        entry = {"adopt": True, "bindings": {"ring": ["1"]}}
        deployment.upgrade({"exchanges": exchanges, "queues": {"jobs": entry}})
        message = {"routing_key": "a", "payload": "x", "payload_encoding": "string"}
        answer = deployment.send(
            "POST", "exchanges", "/", "ring", "publish", properties={}, **message
        )
        assert (answer, marks(deployment, "ring")) == ({"routed": True}, [{}])
    finally:
        deployment.send("DELETE", "exchanges", "/", "ring")
        deployment.broker.ctl("eval", "rabbit:stop_apps([rabbitmq_consistent_hash_exchange]).")
