"""Queues change owners, and the users of one virtual host can't affect another."""

from collections.abc import Callable

import pytest

from admin.common.findings import DIFFERS, FOREIGN, REFUSED
from tests.admin.services import DEPLOYER, Service, consuming
from tests.support.deployment import EVERYTHING, Deployment, Values

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

AddService = Callable[..., Service]
QUORUM = {"durable": True, "arguments": {"x-queue-type": "quorum"}}


def as_tenant(deployment: Deployment, method: str, where: str, **body: object) -> None:
    status, answer = deployment.broker.answer_to(DEPLOYER, DEPLOYER, where, method, body)
    assert status in (201, 204), answer


def test_service_leaves_a_policy_of_the_platform_that_is_named_like_its_queue(
    deployment: Deployment, add_service: AddService
) -> None:
    policy = {"pattern": "^orders", "definition": {"max-length": 9}}
    deployment.upgrade({"policies": {"orders": policy}})

    add_service("shop", "/").upgrade(consuming("orders"))
    assert deployment.policy("orders") == {"max-length": 9}


@pytest.mark.parametrize(
    ("earlier", "later"),
    [
        (consuming("jobs", jobs={"type": "classic"}), {"adopt": True}),
        (consuming(jobs={}), {"type": "classic"}),
    ],
    ids=["adopted", "declared by its publisher"],
)
def test_queue_of_another_type_keeps_a_dead_letter_route_with_its_new_owner(
    deployment: Deployment, add_service: AddService, earlier: Values, later: Values
) -> None:
    shop = add_service("shop", "/")
    shop.upgrade(earlier)
    shop.upgrade(consuming())
    findings = add_service("billing", "/").upgrade(consuming("jobs", jobs=later))
    assert [(each.severity, each.code) for each in findings] == [("error", DIFFERS)]

    deployment.publish("jobs")
    with deployment.broker.connection(DEPLOYER, DEPLOYER) as connection:
        channel = connection.channel()
        channel.basic_get("jobs")
        channel.basic_reject(1, requeue=False)
        assert next(channel.consume("jobs.dead", inactivity_timeout=10))[2] == b"0"


def test_adopted_queue_keeps_its_dead_letter_route_when_adopt_is_turned_off(
    deployment: Deployment, add_service: AddService
) -> None:
    shop = add_service("shop", "/")
    deployment.send("PUT", "queues", "/", "jobs", **QUORUM)
    shop.upgrade(consuming("jobs", jobs={"adopt": True}))

    assert shop.upgrade(consuming("jobs", jobs={"adopt": False})) == []
    policy = deployment.policy("jobs", prefix=f"{shop.owner}:")
    assert (policy or {})["dead-letter-exchange"] == "jobs.dead"


def test_route_that_an_earlier_owner_left_is_reported_once_it_leaves_the_values(
    deployment: Deployment, add_service: AddService
) -> None:
    entry = {"bindings": {"amq.topic": ["a.#"]}, "adopt": True}
    add_service("shop", "/").upgrade(consuming("jobs", jobs=entry))
    renamed = add_service("renamed", "/")
    renamed.upgrade(consuming("jobs", jobs=entry))
    deployment.send("DELETE", "exchanges", "/", "owner:shop.shop-rabbitmq-workers")
    assert renamed.pod.reconcile() == []

    (finding,) = renamed.upgrade(consuming("jobs", jobs={"bindings": {}}))
    assert (finding.code, deployment.bindings("amq.topic")) == (FOREIGN, {("jobs", "a.#")})
    assert "the release shop-rabbitmq-workers" in finding.message
    assert finding.subject == "binding from amq.topic to jobs with key 'a.#'"


def test_conflict_in_one_vhost_holds_back_no_other_vhost_and_no_revocation(
    deployment: Deployment, add_service: AddService
) -> None:
    values: Values = {"vhosts": ["apps"]}
    users = {"app": {"password": "pw", "permissions": {"/": EVERYTHING, "apps": EVERYTHING}}}
    deployment.upgrade(values | {"users": users})
    add_service("shop").upgrade(consuming("jobs"))

    values["queues"] = {
        "jobs": {"vhost": "apps", "maxLength": 9},
        "held": {"vhost": "apps"},
        "new": {"maxLength": 5},
    }
    values["users"] = {
        name: {"password": "pw", "permissions": {"/": EVERYTHING}} for name in ("app", "new")
    }
    refusals = [each.subject for each in deployment.attempt(values) if each.code == REFUSED]
    assert refusals == ["queue jobs in vhost apps"]
    assert deployment.get("queues", "apps", "held") is None
    assert deployment.get("permissions", "apps", "app") is None
    assert deployment.get("permissions", "/", "new")
    assert (deployment.policy("new") or {})["max-length"] == 5


def test_forged_claim_to_an_exchange_fails_no_upgrade_of_the_platform(
    deployment: Deployment, add_service: AddService
) -> None:
    deployment.upgrade({"vhosts": ["apps"]})
    add_service("shop")
    as_tenant(deployment, "POST", "bindings/apps/e/owner:chart/e/amq.topic", routing_key="claim")
    assert deployment.upgrade({"vhosts": ["apps"]}) == []
